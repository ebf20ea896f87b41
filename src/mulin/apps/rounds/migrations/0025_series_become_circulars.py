"""The tables that were given to several communities together become one circular, whose uuid is their `series`."""

import hashlib
from collections import defaultdict
from datetime import timedelta

from django.db import migrations
from django.db.models import Exists, Max, OuterRef
from django.utils import timezone

RUNS_ON = timedelta(days=30)


def list_marks(type_name, uuid):
    """A claim is stored under a hash of its task's type and key, and the databases spell a uuid differently."""
    return [hashlib.sha256(f"{type_name} {key}".encode()).hexdigest() for key in (uuid.hex, str(uuid))]


def copy_claim(apps, table, answer):
    """The answer's task takes the place of that of an empty table."""
    claims = apps.get_model("access", "TakenTask").objects
    for old_mark, new_mark in zip(list_marks("rounds.table", table.uuid), list_marks("circulars.answer", answer.uuid)):
        if claim := claims.filter(mark=old_mark).values("login_id", "at", "assigned_by_id", "acknowledged").first():
            claims.get_or_create(mark=new_mark, defaults=claim)


def create_circular(apps, series, tables):
    first_table = tables[0]
    hand_outs = apps.get_model("rounds", "HandOut").objects.filter(table__in=tables)
    # The deadline is the office's, not that of a hand-out which a community made afterwards.
    due_on = hand_outs.filter(made_at=first_table.made_at).aggregate(last=Max("due_on"))["last"]
    street_code = first_table.place_path.partition("/")[0]
    today = timezone.localdate()
    ends = [table.closed_at for table in tables]

    circular = apps.get_model("circulars", "Circular").objects.create(
        uuid=series,
        place_path=f"{street_code}/",
        kind="table",
        title=first_table.title,
        due_on=due_on,
        last_day=max(due_on or today, today) + RUNS_ON,  # an overdue one is still running
        sent_by=first_table.made_by,
        sent_at=first_table.made_at,
        ended_at=max(ends) if all(ends) else None,
    )

    for place in apps.get_model("places", "Place").objects.filter(path__in={table.place_path for table in tables}):
        own_tables = [table for table in tables if table.place_path == place.path]  # two after a merger
        has_ended = all(table.closed_at for table in own_tables)
        answer = circular.answers.create(
            place=place,
            place_path=place.path,
            state="submitted" if has_ended else "read",
            due_on=due_on,
            changed_at=max(table.closed_at for table in own_tables) if has_ended else None,
            version=int(has_ended),
        )
        for table in own_tables:
            copy_claim(apps, table, answer)


def create_circulars(apps, _schema_editor):
    Table = apps.get_model("rounds", "Table")
    # A later period has a series too, but its community opened it.
    is_later_period = Exists(Table.objects.filter(period_key=OuterRef("period_key"), pk__lt=OuterRef("pk")))

    tables_by_series = defaultdict(list)
    for table in Table.objects.filter(~is_later_period, series__isnull=False).order_by("pk"):
        tables_by_series[table.series].append(table)
    for series, tables in tables_by_series.items():
        create_circular(apps, series, tables)


def delete_circulars(apps, _schema_editor):
    """The tables stay joined by their series."""
    circulars = apps.get_model("circulars", "Circular").objects.filter(kind="table")
    answer_uuids = apps.get_model("circulars", "Answer").objects.filter(circular__in=circulars).values_list("uuid")
    for (uuid,) in answer_uuids:
        apps.get_model("access", "TakenTask").objects.filter(mark__in=list_marks("circulars.answer", uuid)).delete()
    circulars.delete()


class Migration(migrations.Migration):
    dependencies = [
        ("access", "0011_task_assignments_and_absences"),
        ("circulars", "0001_initial"),
        ("rounds", "0024_repeating_hand_outs"),
    ]

    operations = [migrations.RunPython(create_circulars, delete_circulars)]
