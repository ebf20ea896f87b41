"""Keeps each earlier note at a door as a visit that only its author sees. No text is read."""

from collections import defaultdict
from uuid import uuid5

from django.db import migrations


def write_contacts(apps, editor):
    database = editor.connection.alias
    ContactRecord = apps.get_model("people", "ContactRecord")
    entries = apps.get_model("diary", "DiaryEntry").objects.using(database)
    people = apps.get_model("people", "Person")._base_manager.using(database).filter(merged_into=None)

    residents = defaultdict(list)
    at_doors = people.filter(place__in=entries.filter(place__kind="door").values("place"))
    for place_id, person_id, left_on in at_doors.values_list("place", "pk", "left_on"):
        residents[place_id].append((person_id, left_on))

    tagged = defaultdict(list)
    for entry_id, place_id, person_id, home_id in entries.values_list("pk", "place", "people", "people__place"):
        if home_id == place_id:
            tagged[entry_id].append(person_id)

    records = []
    for entry_id, uuid, author, heard_at, place_id in entries.values_list("pk", "uuid", "author", "heard_at", "place"):
        present = [person_id for person_id, left_on in residents[place_id] if not left_on or left_on >= heard_at.date()]
        records += [
            ContactRecord(
                uuid=uuid5(uuid, str(person_id)),  # the same in every restore, so that a newer keys file lists it
                person_id=person_id,
                at=heard_at,
                channel="visit",
                finding="reached",
                actor=author,
                source="diary",
                source_uuid=uuid,
                private=True,
            )
            for person_id in tagged[entry_id] or present
        ]
    ContactRecord.objects.using(database).bulk_create(records, batch_size=500)


def delete_contacts(apps, editor):
    apps.get_model("people", "ContactRecord").objects.using(editor.connection.alias).filter(source="diary").delete()


class Migration(migrations.Migration):
    dependencies = [("diary", "0004_contact_records"), ("people", "0014_contact_records")]

    operations = [migrations.RunPython(write_contacts, delete_contacts)]
