"""A table that planned contacts gets a hand-out, in which the same rows wait; any other becomes plain."""

import json
from datetime import timedelta

from django.db import migrations
from django.db.models import Exists, F, Max, OuterRef, Q, Subquery
from django.utils import timezone

SETTLED = ("reached", "skipped")
FAILED = ("missed", "unanswered")
DEPARTED = ("left", "died", "merged")
USUAL_DURATION = timedelta(days=3)


def list_asked_columns(table):
    """Return a table's columns with the required ones first; its own columns come before the roll's."""
    columns = json.loads(table.stored_columns)
    return sorted(columns, key=lambda column: (bool(column.get("optional")), bool(column.get("fact"))))


def build_lasting_filter(apps, table, columns):
    """Match the rows that are done by today's rule too. Any other would start to wait when it is next computed."""
    visits = apps.get_model("rounds", "Attempt").objects.filter(row=OuterRef("pk"), from_table=False)
    is_met = Q(outcome="reached") & ~Q(channel="noted")
    is_lasting = Q(Exists(visits.filter(is_met | Q(outcome="skipped"))))
    if table.checks_safety:
        return is_lasting

    if all(column.get("fact") and not column.get("column") for column in columns):
        is_lasting |= Q(Exists(visits.filter(outcome="reached")))
    if columns:
        answers = apps.get_model("rounds", "Answer").objects.filter(attempt__row=OuterRef("pk"), replaced=False)
        answers = answers.exclude(state="refused").exclude(attempt__from_table=True, attempt__visit=F("attempt__uuid"))
        is_lasting |= Q(Exists(answers.filter(column=columns[0]["key"]))) | ~Q(prefilled="")
    return is_lasting


def set_waiting_times(apps, waiting_rows):
    """Let nothing count that a waiting row holds already, but whatever was heard later and is still on a phone."""
    attempts = apps.get_model("rounds", "Attempt").objects.filter(row=OuterRef("pk"), outcome__in=SETTLED)
    answers = apps.get_model("rounds", "Answer").objects.filter(attempt__row=OuterRef("pk"))
    for entries in (attempts, answers):
        last_at = Subquery(entries.order_by("-at").values("at")[:1])
        rows = waiting_rows.alias(last_at=last_at).filter(Q(asked_since=None) | Q(asked_since__lt=F("last_at")))
        rows.update(asked_since=last_at)


def convert_rows(apps, table, first_hand_out, columns):
    rows = table.rows.all()
    rows.filter(hand_out=None, outcome__in=SETTLED).exclude(turn_outcome="reached").update(turn_outcome="reached")
    rows.filter(hand_out=None, outcome__in=FAILED, turn_outcome="").update(turn_outcome=F("outcome"))
    rows.filter(outcome="skipped", turn_outcome="reached").update(turn_outcome="skipped")

    for hand_out in table.hand_outs.all():
        former_id = hand_out.previous_id or (first_hand_out and first_hand_out.pk)
        hand_out.rows.update(asked_since=hand_out.made_at, former_hand_out=former_id)
    if first_hand_out:
        rows.filter(hand_out=None).update(hand_out=first_hand_out)

    if table.closed_at:  # it keeps its figure of complete rows
        rows.filter(outcome__in=SETTLED).update(turn_outcome=F("outcome"))
        rows.filter(turn_outcome__in=SETTLED).exclude(outcome__in=SETTLED).update(turn_outcome="")
    else:
        done_rows = rows.filter(turn_outcome__in=SETTLED)
        done_rows.update(asked_since=None)
        done_rows.exclude(build_lasting_filter(apps, table, columns)).update(hand_out=None)
        set_waiting_times(apps, rows.exclude(hand_out=None).exclude(turn_outcome__in=SETTLED))
    rows.filter(hand_out=None).update(turn_outcome="", former_hand_out=None)


def drop_deadline(table, now):
    """Ask on a plain table's deadline whether it is still needed; one that was over is ended."""
    if table.keep_until is None:  # it had the common period of two years
        table.keep_until = table.due_on + timedelta(days=731)

    if table.closed_at is None:
        open_rows = table.rows.filter(deleted_at=None).exclude(change__in=(*DEPARTED, "unfit"))
        is_over = table.due_on < timezone.localdate(now) and not open_rows.exclude(outcome__in=SETTLED).exists()
        if is_over:
            table.closed_at = now
        else:
            table.review_due_on = table.due_on
    table.save(update_fields=["keep_until", "closed_at", "review_due_on"])


def convert_table(apps, table, now):
    columns = list_asked_columns(table)
    terms = {"asked_keys": " ".join(column["key"] for column in columns), "checks_safety": table.checks_safety}
    table.hand_outs.update(**terms)
    table.hand_outs.filter(handler="").update(handler=table.handler)

    # Residents can answer only what is handed out, so a table that was opened to them needs a hand-out too.
    is_planned = table.way != "none" and table.target != "free"
    first_hand_out = None
    if is_planned or (table.opened_columns and table.closed_at is None):
        first_hand_out = table.hand_outs.create(
            way=table.way,
            handler=table.handler,
            due_on=table.due_on,
            takes_newcomers=True,
            made_at=table.made_at,
            made_by=table.made_by,
            **terms,
        )
    convert_rows(apps, table, first_hand_out, columns)

    table.hand_outs.filter(takes_newcomers=False, rows=None).update(ended_at=now)
    if table.due_on and not first_hand_out:
        drop_deadline(table, now)
    if table.closed_at:  # somebody who was listed by hand now stays after leaving, but an ended table keeps its count
        gone_rows = table.rows.filter(change__in=DEPARTED, matched_at=None)
        gone_rows.exclude(outcome__in=(*SETTLED, "partial")).update(matched_at=table.made_at)


def hand_out_rounds(apps, schema_editor):
    now = timezone.now()
    for table in apps.get_model("rounds", "Table").objects.using(schema_editor.connection.alias).order_by("pk"):
        convert_table(apps, table, now)


def restore_rounds(apps, schema_editor):
    """Give each table the terms of the hand-out that it was started with; later ones become further rounds."""
    for table in apps.get_model("rounds", "Table").objects.using(schema_editor.connection.alias).order_by("pk"):
        table.way = "none"
        table.checks_safety = table.hand_outs.filter(checks_safety=True).exists()
        if table.review_due_on is None:
            table.due_on = table.hand_outs.aggregate(last=Max("due_on"))["last"]

        table.hand_outs.exclude(ended_at=None).delete()
        if first := table.hand_outs.filter(made_at=table.made_at).first():
            table.way, table.handler, table.due_on = first.way, first.handler, first.due_on
            first.delete()
        table.save(update_fields=["way", "handler", "due_on", "checks_safety"])

        for number, hand_out in enumerate(table.hand_outs.order_by("pk"), start=2):
            hand_out.number = number
            hand_out.due_on = hand_out.due_on or timezone.localdate(hand_out.made_at) + USUAL_DURATION
            hand_out.save(update_fields=["number", "due_on"])
        table.rows.filter(turn_outcome="skipped").update(turn_outcome="reached")


class Migration(migrations.Migration):
    dependencies = [("rounds", "0021_hand_out_terms")]

    operations = [migrations.RunPython(hand_out_rounds, restore_rounds)]
