from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("press", "0009_current_choices")]

    operations = [
        migrations.AddField(model_name="article", name="about", field=models.CharField(max_length=32, blank=True, default="", db_default="")),
        migrations.AddField(model_name="slot", name="photo", field=models.UUIDField(null=True, blank=True)),
    ]
