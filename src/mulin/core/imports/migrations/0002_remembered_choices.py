from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("imports", "0001_initial")]

    operations = [
        migrations.AddField(model_name="import", name="headings", field=models.CharField(blank=True, max_length=64)),
        migrations.AddField(model_name="import", name="choices", field=models.TextField(blank=True)),
    ]
