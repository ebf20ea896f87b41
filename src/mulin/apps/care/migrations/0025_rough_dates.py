from django.db import migrations, models

from mulin.core.db.choices import CurrentChoices


class Migration(migrations.Migration):
    dependencies = [
        ("care", "0024_late_call_backs"),
    ]

    operations = [
        migrations.AddField(
            model_name="pair",
            name="start_precision",
            field=models.CharField(blank=True, choices=CurrentChoices(), db_default="", default="", max_length=7),
        ),
        migrations.AlterField(
            model_name="assessment",
            name="expires_on",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.AlterField(
            model_name="helper",
            name="trained_until",
            field=models.DateField(blank=True, null=True),
        ),
    ]
