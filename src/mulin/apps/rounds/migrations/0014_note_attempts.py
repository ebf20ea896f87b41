"""Mark the attempts whose contact is written by a note."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("rounds", "0013_ways_back")]

    operations = [
        migrations.AddField(
            model_name="attempt", name="from_note", field=models.BooleanField(db_default=False, default=False)
        ),
    ]
