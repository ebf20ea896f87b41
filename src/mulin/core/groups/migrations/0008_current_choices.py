"""Take the choices out of the migrations; no table changes."""

from django.db import migrations

from mulin.core.db.choices import UseCurrentChoices


class Migration(migrations.Migration):
    dependencies = [
        ("groups", "0007_reword_labels"),
    ]

    operations = [UseCurrentChoices()]
