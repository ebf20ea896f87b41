"""Sign-ups, attendance and certificates in a person's data export, history, erasure and merge.

Rows stay when a name is erased, because published lists and the register's totals must still add up.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions import sign_ups
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.life_events import (
    drop_merged_duplicate_sign_ups,
    offer_seats_freed_by_merge,
    restore_sign_ups_after_unmerge,
)
from mulin.apps.culture.models import Activity, Presence, SignUp
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications import private_notices
from mulin.core.people import history, merging, personal_data
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person, Proof
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow


def anonymize_participation(sign_ups: QuerySet[SignUp], presences: QuerySet[Presence]) -> int:
    """Remove the personal data from sign-ups and attendance rows; return how many rows were changed."""
    private_notices.delete_notifications_about([format_sign_up_reference(sign_up) for sign_up in sign_ups])
    presence_count = presences.update(person=None, name="", sign_up=None, confirmer="")
    sign_ups.filter(state=SignUp.State.PENDING).update(state=SignUp.State.GONE)

    # A pasted line may name several people, and each of their rows holds it.
    same_line = sign_ups.filter(activity=OuterRef("activity"), code=OuterRef("code"))
    SignUp.objects.exclude(line_name="").filter(Exists(same_line)).update(line_name="")
    sign_up_count = sign_ups.update(
        person=None, excused="", recorded_by="", name="", door="", secret_mac="", unchecked=False
    )
    return presence_count + sign_up_count


def _list_certificates(person: Person) -> QuerySet[Proof]:
    return Proof.objects.filter(person=person, thread__isnull=False)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for sign_up in SignUp.objects.filter(person=person).select_related("activity__thread").order_by("pk"):
        text = f"{sign_up.activity.title} {sign_up.code} {sign_up.get_state_display()} {sign_up.door}".strip()
        text = f"{text} {sign_up.line_name}".strip()
        label = _("志愿者报名") if sign_up.occasion_id else _("报名参加")
        yield PersonalDataRow(sign_up.signed_at, str(label), text, sign_up.activity.number)

    for presence in Presence.objects.filter(person=person).select_related("occasion__activity__thread").order_by("pk"):
        yield PersonalDataRow(
            presence.occasion.starts_at,
            str(_("到场")),
            presence.occasion.activity.title,
            presence.occasion.activity.number,
        )

    for activity in Activity.objects.filter(leader=person).select_related("thread").order_by("pk"):
        yield PersonalDataRow(activity.thread.opened_at, str(_("老师或带队人")), activity.title, activity.number)

    for proof in _list_certificates(person).order_by("pk"):
        yield PersonalDataRow(proof.issued_at, str(_("学习证明")), proof.number, proof.place_path)


def _list_rows_affected_by_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(SignUp.objects.filter(person=person))
    yield ErasureOutcome(Presence.objects.filter(person=person))
    yield ErasureOutcome(Activity.objects.filter(leader=person))
    yield ErasureOutcome(_list_certificates(person))


def _erase_personal_data(person: Person, _by: Viewer, now: datetime) -> ErasureResult:
    sign_ups.cancel_future_signups(person, now=now)
    changed_count = anonymize_participation(
        SignUp.objects.filter(person=person), Presence.objects.filter(person=person)
    )
    changed_count += Activity.objects.filter(leader=person).update(leader=None)
    deleted_count, _by_model = _list_certificates(person).delete()
    return ErasureResult(changed_count + deleted_count)


def _list_person_history_items(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    visible_sign_ups = gate.filter_visible(SignUp.objects.filter(person=person), viewer, "list").select_related(
        "activity__thread"
    )
    for sign_up in visible_sign_ups.order_by("-signed_at", "-pk")[:limit]:
        yield HistoryItem(
            at=sign_up.signed_at,
            what=_("志愿者报名") if sign_up.occasion_id else _("报名参加"),
            text=f"{sign_up.activity.title} · {sign_up.code}",
            stands=str(sign_up.get_state_display()),
            url=f"{reverse('culture:activity', args=[sign_up.activity.number])}?code={sign_up.code}",
        )


def register_personal_data() -> None:
    """Register the export, erasure, merging and history of a person's activity data.

    `fates` previews an erasure. `settle` runs before a merge, `joined` after it, and `parted` after it is undone.
    """
    personal_data.register(
        "activities",
        _("活动报名和到场记录"),
        lines=_list_personal_data_rows,
        fates=_list_rows_affected_by_erasure,
        erase=_erase_personal_data,
        covers=["culture.Activity", "culture.SignUp", "culture.Presence", "people.Proof"],
        rank=42,
    )

    moves = ("culture.Activity.leader", "culture.SignUp.person", "culture.Presence.person")
    names = ("culture.Occasion.recorder", "culture.Presence.confirmer")
    merge_rules = merging.MergeRules(
        moves=moves,
        names=names,
        settle=drop_merged_duplicate_sign_ups,
        joined=offer_seats_freed_by_merge,
        parted=restore_sign_ups_after_unmerge,
    )
    merging.register("activities", merge_rules)
    history.register("activities", _list_person_history_items, history.Topic.ACTIVITIES)
