"""The day on which a new facility opened."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("places", "0013_changes"),
    ]

    operations = [
        migrations.AddField(
            model_name="facility",
            name="opened_on",
            field=models.DateField(blank=True, null=True),
        ),
    ]
