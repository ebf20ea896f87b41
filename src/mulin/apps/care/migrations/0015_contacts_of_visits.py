"""Writes the contact record of every helper's visit that has ended."""

from uuid import uuid5

from django.db import migrations

FINDINGS = {"nobody": "missed", "danger": "help"}


def write_contacts(apps, editor):
    database = editor.connection.alias
    ContactRecord = apps.get_model("people", "ContactRecord")
    visits = apps.get_model("care", "Visit").objects.using(database).filter(began_at__isnull=False)
    columns = ("uuid", "began_at", "outcome", "pair__person", "pair__helper__person__uuid")
    records = [
        ContactRecord(
            uuid=uuid5(uuid, "contact"),  # the same in every restore, so that a newer keys file lists it
            person_id=person_id,
            at=began_at,
            channel="helper",
            finding=FINDINGS.get(outcome, "reached"),
            actor=str(helper),
            source="care",
            source_uuid=uuid,
        )
        for uuid, began_at, outcome, person_id, helper in visits.exclude(outcome="")
        .exclude(state="denied")
        .values_list(*columns)
    ]
    ContactRecord.objects.using(database).bulk_create(records, batch_size=500)


def delete_contacts(apps, editor):
    database = editor.connection.alias
    apps.get_model("care", "FollowUp").objects.using(database).filter(pair=None).delete()
    apps.get_model("people", "ContactRecord").objects.using(database).filter(source="care").delete()


class Migration(migrations.Migration):
    dependencies = [("care", "0014_contact_records")]

    operations = [migrations.RunPython(write_contacts, delete_contacts)]
