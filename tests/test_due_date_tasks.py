"""Every stored due day is watched by a kind of task, or is listed here with the reason why it needs none."""

from __future__ import annotations

import re

from django.apps import apps
from django.db.models import DateField

from mulin.core.records import tasks

DUE_FIELD_NAME = re.compile(r"due|until|deadline|expir|ends|closes|next_|follow_on|_by$")
UNWATCHED = {
    "copies of a day that is watched": {
        "collective.Contract.first_due_on",
        "election.Pledge.due_on",
        "records.Thread.due",
        "voice.Round.answer_due",
        "voice.Voice.shown_due_at",
    },
    "the tick or the job queue acts on it": {
        "culture.Activity.closes_at",
        "culture.SignUp.offer_until",
        "jobs.Job.due_at",
        "jobs.Job.lease_until",
        "notifications.Notification.receipt_due_at",
        "voice.Matter.paused_until",
        "voice.Voice.overdue_notice_at",
        "care.Helper.away_until",
        "care.Visit.ends_at",
        "sharing.Loan.confirm_by",
        "rounds.Table.keep_until",
        "sheets.Fill.kept_until",
    },
    "it runs out and nobody owes anything": {
        "sessions.Session.expire_date",
        "access.Login.first_until",
        "access.OneTimeLink.expires_at",
        "access.Attempt.window_ends_at",
        "groups.Membership.status_until",
        "press.Article.expire_at",
        "records.Appraisal.until",
        "voice.FormerPlace.until",
    },
    "the last day of a lease, as it was or is to be": {
        "collective.Amendment.ends_on",
        "collective.Contract.agreed_until",
    },
}


def list_due_day_fields() -> set[str]:
    """List the deadline fields; `ends_on` beside `starts_on` ends a rule's or office's period and is not one."""
    due_fields = set()
    for model in apps.get_models():
        names = {field.name for field in model._meta.fields if isinstance(field, DateField)}
        if "starts_on" in names:
            names.discard("ends_on")
        due_fields |= {f"{model._meta.label}.{name}" for name in names if DUE_FIELD_NAME.search(name)}
    return due_fields


def list_covered_fields() -> set[str]:
    return {name for kind in tasks.list_task_types() for name in kind.covers}


def test_every_due_day_field_has_a_task_type_or_a_reason() -> None:
    fields_with_a_reason = set().union(*UNWATCHED.values())
    assert list_due_day_fields() - list_covered_fields() == fields_with_a_reason


def test_task_types_cover_only_existing_date_fields() -> None:
    for name in sorted(list_covered_fields()):
        model, _dot, field = name.rpartition(".")
        assert isinstance(apps.get_model(model)._meta.get_field(field), DateField), name
