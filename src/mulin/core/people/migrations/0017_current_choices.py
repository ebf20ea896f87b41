"""Take the choices out of the migrations; no table changes."""

from django.db import migrations

from mulin.core.db.choices import UseCurrentChoices


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0016_reword_more_labels"),
    ]

    operations = [UseCurrentChoices()]
