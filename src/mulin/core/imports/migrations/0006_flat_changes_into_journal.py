"""Hand what earlier imports changed about flats to the roll's journal. They recorded no day, so the changes get none."""

import json
from uuid import uuid5

from django.db import migrations

CHUNK = 500


def describe_changes(row, people):
    old = json.loads(row.old)
    new = json.loads(row.new)
    if "use" in new:
        yield {"field": "use", "old": old["use"], "new": new["use"]}
    if "owner_id" in new:
        values = {"field": "owner"}
        for side, owner_id in (("old", old["owner_id"]), ("new", new["owner_id"])):
            owner = people.filter(pk=owner_id).first()
            values[side] = "somebody" if owner_id else ""
            values[f"{side}_owner_id"] = (owner.merged_into_id or owner.pk) if owner else None
        yield values


def move_flat_changes(apps, schema_editor):
    def select(label):
        return apps.get_model(label)._base_manager.using(schema_editor.connection.alias)

    rows = select("imports.Changed").filter(model="people.Dwelling")
    for source in select("imports.Import").filter(pk__in=rows.values("source")).order_by("pk"):
        edit = select("people.Edit").create(source="import", by=source.by, at=source.at)
        keys = []
        for row in rows.filter(source=source, key__in=select("people.Dwelling").values("pk")).order_by("pk"):
            for values in describe_changes(row, select("people.Person")):
                change = select("people.DwellingChange").create(
                    uuid=uuid5(row.uuid, values["field"]),  # a restore knows a row by it, so every run gives the same
                    edit=edit,
                    dwelling_id=row.key,
                    day_unknown=True,
                    was_corrected_by_hand=json.loads(row.old).get("corrected_by_hand", False),
                    **values,
                )
                keys.append(change.pk)

        for start in range(0, len(keys), CHUNK):
            batch = {key: ["", ""] for key in keys[start : start + CHUNK]}
            select("imports.Made").create(source=source, model="people.DwellingChange", rows=json.dumps(batch))
    rows.delete()


class Migration(migrations.Migration):
    dependencies = [
        ("imports", "0005_roll_changes_into_journal"),
        ("people", "0026_dwelling_changes"),
    ]

    operations = [migrations.RunPython(move_flat_changes, migrations.RunPython.noop)]
