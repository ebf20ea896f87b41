from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("sheets", "0006_handed_counts")]

    operations = [
        migrations.AddField(model_name="listed", name="written", field=models.TextField(blank=True, db_default="", default="")),
        migrations.AddField(model_name="listed", name="on_first_sheet", field=models.BooleanField(db_default=True, default=True)),
    ]
