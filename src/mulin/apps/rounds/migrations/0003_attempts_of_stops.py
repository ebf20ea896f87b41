"""Turns each stop's result into an attempt, and into a contact if somebody was tried. No alarm is raised."""

from hashlib import sha256
from uuid import uuid5

from django.db import migrations


def write_attempts(apps, editor):
    database = editor.connection.alias
    Attempt = apps.get_model("rounds", "Attempt")
    ContactRecord = apps.get_model("people", "ContactRecord")
    stops = apps.get_model("rounds", "Stop").objects.using(database).exclude(outcome="").select_related("round")

    attempts = []
    contacts = []
    for stop in stops.iterator():
        # The uuids are the same in every restore, so that a newer keys file lists them.
        shared = {"at": stop.noted_at or stop.round.made_at, "channel": "call" if stop.round.kind == "call" else "visit"}
        attempts.append(
            Attempt(
                uuid=uuid5(stop.uuid, "attempt"),
                stop=stop,
                visit=stop.uuid,
                outcome=stop.outcome,
                recorded_by=stop.noted_by,
                **shared,
            )
        )
        if stop.outcome != "skipped":
            contacts.append(
                ContactRecord(
                    uuid=uuid5(stop.uuid, "contact"),
                    person_id=stop.person_id,
                    finding=stop.outcome,
                    actor=stop.noted_by,
                    source="rounds",
                    source_uuid=stop.uuid,
                    **shared,
                )
            )
    Attempt.objects.using(database).bulk_create(attempts, batch_size=500)
    ContactRecord.objects.using(database).bulk_create(contacts, batch_size=500)


def delete_attempts(apps, editor):
    """Keep only what the earlier tables can hold: a person's stop with its last result."""
    database = editor.connection.alias
    apps.get_model("people", "ContactRecord").objects.using(database).filter(source="rounds").delete()
    apps.get_model("rounds", "Attempt").objects.using(database).all().delete()
    rounds = apps.get_model("rounds", "Round").objects.using(database)
    rounds.exclude(target="people").delete()
    rounds.exclude(kind__in=["call", "pairing"]).update(kind="visit")
    stops = apps.get_model("rounds", "Stop").objects.using(database)
    stops.filter(outcome="partial").update(outcome="reached")
    stops.filter(outcome="unanswered").update(outcome="missed")


def move_claims(apps, editor):
    """Keep a call with the worker who had taken it; its task now has the type of the visits."""
    database = editor.connection.alias
    claims = apps.get_model("access", "TakenTask").objects.using(database)
    marks = set(claims.values_list("mark", flat=True))
    calls = apps.get_model("rounds", "Stop").objects.using(database).filter(round__kind="call")
    for round_uuid, stop_uuid in calls.values_list("round__uuid", "uuid"):
        for key in (f"{round_uuid}/{stop_uuid}", f"{round_uuid.hex}/{stop_uuid.hex}"):  # by PostgreSQL, by SQLite
            old, new = (sha256(f"rounds.{kind} {key}".encode()).hexdigest() for kind in ("call", "visit"))
            if old in marks:
                claims.filter(mark=old).update(mark=new)


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0002_questions_and_answers"),
        ("people", "0014_contact_records"),
        ("access", "0007_taken_task"),
    ]

    operations = [
        migrations.RunPython(write_attempts, delete_attempts),
        migrations.RunPython(move_claims, migrations.RunPython.noop),
    ]
