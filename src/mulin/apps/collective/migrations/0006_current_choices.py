"""Take the choices out of the migrations; no table changes."""

from django.db import migrations

from mulin.core.db.choices import UseCurrentChoices


class Migration(migrations.Migration):
    dependencies = [
        ("collective", "0005_reword_other_labels"),
    ]

    operations = [UseCurrentChoices()]
