"""Note when the journal began, and move the former values into it.

They say neither who replaced a value, nor by what, nor on which day that happened. So they become changes without an
author, a new value or a day.
"""

from itertools import groupby

from django.db import migrations
from django.utils import timezone

FIELDS = {"place_path": "place", "birth": "birth_date"}
READABLE = ("name", "birth_year")


def move_former_values(apps, schema_editor):
    database = schema_editor.connection.alias
    Change = apps.get_model("people", "Change")
    edits = apps.get_model("people", "Edit").objects.using(database)
    if not apps.get_model("people", "Person")._base_manager.using(database).exists():
        return
    edits.create(source="upgrade", at=timezone.now())

    place_ids = dict(apps.get_model("places", "Place")._base_manager.using(database).values_list("path", "pk"))
    former_values = apps.get_model("people", "FormerValue").objects.using(database).order_by("pk")
    for (at, by_hand), rows in groupby(former_values, key=lambda row: (row.replaced_at, row.by_hand)):
        edit = edits.create(source="form" if by_hand else "import", at=at)
        Change.objects.using(database).bulk_create(
            Change(
                uuid=row.uuid,  # by which a restore knows that the row was not erased
                edit=edit,
                person_id=row.person_id,
                field=FIELDS.get(row.field, row.field),
                old=row.value if row.field in READABLE else "",
                old_place_id=place_ids.get(row.value) if row.field == "place_path" else None,
                old_key=row.value,
            )
            for row in rows
        )


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0018_journal"),
    ]

    operations = [migrations.RunPython(move_former_values, migrations.RunPython.noop)]
