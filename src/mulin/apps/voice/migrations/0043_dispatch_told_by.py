from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("voice", "0042_unit_warning"),
    ]

    operations = [
        migrations.AddField(
            model_name="dispatch",
            name="told_by",
            field=models.CharField(blank=True, db_default="", default="", max_length=60),
        ),
    ]
