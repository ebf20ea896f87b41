from django.db import migrations, models

from mulin.core.db.choices import CurrentChoices


class Migration(migrations.Migration):
    dependencies = [
        ("groups", "0012_late_dissolutions"),
    ]

    operations = [
        migrations.AddField(
            model_name="membership",
            name="start_precision",
            field=models.CharField(blank=True, choices=CurrentChoices(), db_default="", default="", max_length=7),
        ),
        migrations.AddField(
            model_name="office",
            name="end_precision",
            field=models.CharField(blank=True, choices=CurrentChoices(), db_default="", default="", max_length=7),
        ),
        migrations.AddField(
            model_name="office",
            name="start_precision",
            field=models.CharField(blank=True, choices=CurrentChoices(), db_default="", default="", max_length=7),
        ),
    ]
