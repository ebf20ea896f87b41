"""Note when the journal began, and move the former values into it.

They say neither who replaced a value, nor by what, nor on which day that happened. So they become changes without an
author, a new value or a day.
"""

import json
from itertools import groupby

from django.db import migrations
from django.utils import timezone

FIELDS = {"place_path": "place", "birth": "birth_date"}
OLD_TABLE = "people.FormerValue"
READABLE = ("name", "birth_year")


def take_former_values_out_of_merges(merges):
    """Drop the merges' steps on the old table, and return by row the record that a former value came from."""
    first_owners = {}
    for merge in merges.filter(steps__contains=OLD_TABLE).order_by("pk"):
        steps = json.loads(merge.steps)
        for label, _field, _new_value, keys_by_old_value in steps:
            if label == OLD_TABLE:
                moved = {key: int(person_id) for person_id, keys in keys_by_old_value for key in keys}
                first_owners = moved | first_owners

        merge.steps = json.dumps([step for step in steps if step[0] != OLD_TABLE], ensure_ascii=False)
        merge.save(update_fields=["steps"])
    return first_owners


def move_former_values(apps, schema_editor):
    database = schema_editor.connection.alias
    Change = apps.get_model("people", "Change")
    edits = apps.get_model("people", "Edit").objects.using(database)
    if not apps.get_model("people", "Person")._base_manager.using(database).exists():
        return
    edits.create(source="upgrade", at=timezone.now())

    first_owners = take_former_values_out_of_merges(apps.get_model("people", "Merge").objects.using(database))
    place_ids = dict(apps.get_model("places", "Place")._base_manager.using(database).values_list("path", "pk"))
    former_values = apps.get_model("people", "FormerValue").objects.using(database).order_by("pk")
    for (at, by_hand), rows in groupby(former_values, key=lambda row: (row.replaced_at, row.by_hand)):
        edit = edits.create(source="form" if by_hand else "import", at=at)
        Change.objects.using(database).bulk_create(
            Change(
                uuid=row.uuid,  # by which a restore knows that the row was not erased
                edit=edit,
                person_id=first_owners.get(row.pk, row.person_id),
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
