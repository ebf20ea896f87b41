from typing import Any

from django.db import migrations
from django.db.models import F


def mark_problems_at_home(apps: Any, schema_editor: Any) -> None:
    """Mark the reports whose speaker made her own door, known or as typed, the place of the problem."""
    voices = apps.get_model("voice", "Voice").objects.using(schema_editor.connection.alias)
    voices.filter(place__kind="door", spot=F("place")).update(at_home=True)

    with_typed_door = voices.exclude(place__kind="door").exclude(address="")
    with_typed_door.filter(where__startswith=F("address")).update(at_home=True)


class Migration(migrations.Migration):
    dependencies = [("voice", "0053_problems_at_home")]

    operations = [migrations.RunPython(mark_problems_at_home, migrations.RunPython.noop)]
