from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("sheets", "0006_handed_counts")]

    operations = [
        migrations.AddField("listed", "written", models.TextField(blank=True, db_default="", default="")),
        migrations.AddField("listed", "on_first_sheet", models.BooleanField(db_default=True, default=True)),
    ]
