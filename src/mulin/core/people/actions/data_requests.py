"""Actions on data subject requests for a copy, a correction or erasure of personal data.

These write register entries, because the request and its answer must be provable. The entries hold
references and seals, never the text of the request.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.events import DataRequestChanged, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.delegations import RIGHTS
from mulin.core.people.actions.registration import update_person
from mulin.core.people.changes.erasure import AppErasureResult
from mulin.core.people.entry_text import KIND
from mulin.core.people.models import DataRequest, Edit, Person
from mulin.core.people.rules import consent
from mulin.core.people.traces.copying import build_copy_result
from mulin.core.people.traces.plan import plan_trace_erasure
from mulin.core.people.traces.removal import TraceDecisions, erase_person_and_traces, list_chosen
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_community_of_path, get_community_path
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact, compute_act_moment
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.recounting import CalendarChange
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.workdays import WorkingCalendar
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal, require

ANSWER_DAYS = 15  # a local default
LONGEST = 1000
FIELDS = [
    ("name", gettext_lazy("姓名")),
    ("phone", gettext_lazy("电话")),
    ("birth_year", gettext_lazy("出生年份")),
    ("address", gettext_lazy("住址")),
    ("other", gettext_lazy("其他")),
]
Kind = DataRequest.Kind
Channel = DataRequest.Channel
Proof = DataRequest.Proof
State = DataRequest.State


@dataclass(frozen=True)
class Correction:
    """A requested correction: the field, its wrong value, its right value and the worker's note."""

    field: str
    wrong: str
    right: str
    note: str = ""

    def to_json(self) -> str:
        """Return the correction as JSON, to be stored as a sealed text."""
        values = {"field": self.field, "wrong": self.wrong, "right": self.right}
        if self.note:
            values["note"] = self.note
        return json.dumps(values, ensure_ascii=False)

    @classmethod
    def from_request(cls, row: DataRequest) -> Correction | None:
        """Return the correction a request asks for; None for other kinds, or once its text is erased."""
        if row.kind != Kind.CORRECTION or row.words is None or not row.words.text:
            return None
        return cls(**json.loads(row.words.text))


def _require_identity_proof(person: Person, proof: str, delegate: Person | None, by: Viewer, now: datetime) -> None:
    is_self = bool(by.person) and by.person == str(person.uuid)
    allowed_proofs = [Proof.CARD.value] if is_self else Proof.values
    if proof not in allowed_proofs:
        raise Refusal(_("请选择身份核验方式。"))

    today = to_local_date(now)
    consent_facts = person.load_consent_facts()
    needs_delegate = proof == Proof.DELEGATE
    has_delegate = delegate is not None
    if needs_delegate != has_delegate:
        raise Refusal(_("受托人代办时请选择受托人，其他情况请留空。"))
    if delegate is not None and not consent.may_act_as_delegate(consent_facts, str(delegate.uuid), RIGHTS, today):
        raise Refusal(_("%(name)s 目前未获委托办理此项，请先登记委托代办。") % {"name": delegate.name})

    asks_alone = not has_delegate and proof != Proof.KIN
    if asks_alone and consent.may_be_under_14(consent_facts.birth_year, today, consent_facts.birth_date):
        raise Refusal(_("未满十四周岁须由监护人申请，请先将监护人登记为受托人。"))


def _require_self_or_editor(by: Viewer, person: Person) -> None:
    is_self = bool(by.person) and by.person == str(person.uuid)
    if not is_self and not gate.has_permission(by, "people.edit", person):
        raise Http404


def create_data_request(
    *,
    person: Person,
    kind: str,
    proof: str,
    by: Viewer,
    now: datetime,
    channel: str = Channel.COUNTER,
    delegate: Person | None = None,
    wrong: Correction | None = None,
    note: str = "",
    on: date | None = None,
    key: str = "",
) -> DataRequest:
    """Record a data subject request, how identity was proved, and the deadline for the answer.

    `wrong` is the correction that is asked for; any kind of request may have a `note`. The deadline
    runs from the day `on` which it was made.
    """
    _require_self_or_editor(by, person)
    if kind not in Kind.values or channel not in Channel.values:
        raise Refusal(_("请选择申请类别：副本、更正或删除。"))
    needs_correction = kind == Kind.CORRECTION
    has_correction = wrong is not None
    if needs_correction != has_correction:
        raise Refusal(_("请填写更正项目和正确内容。"))
    asked_at = to_act_moment(on, now)
    _require_identity_proof(person, proof, delegate, by, asked_at)

    text = _clean_correction(wrong, note).to_json() if wrong else collapse_whitespace(note)[:LONGEST]
    is_self = by.person == str(person.uuid)
    on_behalf_of = "" if is_self else str(person.uuid)
    with write_to_register(by=by, now=now, on_behalf_of=on_behalf_of) as writer:
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return DataRequest.objects.select_related("thread").get(uuid=earlier_uuid)

        community = find_community_of_path(person.place_path)
        street_code, *_lower_codes = person.place_path.split("/")
        place_code = community.code if community else street_code
        due_on = compute_answer_day(asked_at)
        thread = writer.open_thread(
            kind=KIND,
            place_code=place_code,
            place_path=get_community_path(person.place_path) or person.place_path,
            state=State.OPEN,
            year=to_local_date(now).year,
            title="资料申请",
        )

        words, reference = store_sealed_text(text) if text else (None, None)
        data_request = DataRequest.objects.create(
            thread=thread,
            person=person,
            delegate=delegate,
            place_path=person.place_path,
            kind=kind,
            channel=channel,
            proof=proof,
            words=words,
            asked_at=asked_at,
            due_on=due_on,
            recorded_by=by.ref,
        )

        delegate_uuid = str(delegate.uuid) if delegate else ""
        writer.add_entry(
            thread,
            "rights.asked",
            {
                "kind": kind,
                "channel": channel,
                "proof": proof,
                "delegate": delegate_uuid,
                "due": due_on.isoformat(),
                "words": reference,
            },
        )
        idempotency.store_form_token_result(key, str(data_request.uuid))
    return data_request


def _clean_correction(correction: Correction, note: str) -> Correction:
    if correction.field not in dict(FIELDS) or not collapse_whitespace(correction.right):
        raise Refusal(_("请填写更正项目和正确内容。"))
    return Correction(
        correction.field,
        collapse_whitespace(correction.wrong)[:LONGEST],
        collapse_whitespace(correction.right)[:LONGEST],
        collapse_whitespace(note or correction.note)[:LONGEST],
    )


def require_request_unanswered(request: DataRequest) -> None:
    """Refuse a second answer to a data request."""
    if request.state != State.OPEN:
        raise Refusal(_("该申请已答复。"))


@contextmanager
def _answer_open_request(
    request: DataRequest, *, kind: str, verb: str, by: Viewer, now: datetime, told: bool, on: date | None = None
) -> Iterator[tuple[RegisterWriter, DataRequest]]:
    """Lock and yield an open data request of the given kind ("" for any), and save it as answered afterwards.

    `told` says that the applicant was there to hear the answer.
    """
    require_permission_at(by, verb, request.place_path)

    with write_to_register(by=by, now=now) as writer:
        writer.lock_thread(request.thread.number)
        current = DataRequest.objects.select_related("thread", "words", "person__place").get(pk=request.pk)
        require_request_unanswered(current)
        is_other_kind = kind and current.kind != kind
        if current.person is None or is_other_kind:
            raise Http404

        current.answered_at = compute_act_moment(on, since=current.asked_at, now=now)
        writer.on_behalf_of = str(current.person.uuid)
        yield writer, current

        current.answered_by = by.ref
        writer.update_thread(current.thread, state=current.state)
        _save_telling(current, told_at=current.answered_at if told else None, by=by, now=now)


def _save_telling(request: DataRequest, *, told_at: datetime | None, by: Viewer, now: datetime) -> None:
    """Save an answered request with when its applicant was told; until then a message or a task waits."""
    request.untold = told_at is None
    request.told_at = told_at
    request.told_by = by.ref if told_at else ""
    request.save()
    publish_event(DataRequestChanged(request.thread.number, now))


def require_answer_untold(request: DataRequest) -> None:
    """Refuse a request that has no answer for its applicant to be told."""
    require(request.untold, _("该申请没有待告知的答复。"))


def record_answer_told(*, request: DataRequest, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Record that a worker has told the applicant the answer, or handed it over."""
    require_permission_at(by, "people.edit", request.place_path)
    with transaction.atomic():
        current = lock_row_or_404(DataRequest, "thread", pk=request.pk)
        require_answer_untold(current)
        told_at = compute_act_moment(on, since=current.answered_at or now, now=now)
        _save_telling(current, told_at=told_at, by=by, now=now)


def undo_answer_told(*, request: DataRequest, by: Viewer, now: datetime) -> None:
    """Take back that the applicant was told, so that she is told again."""
    require_permission_at(by, "people.edit", request.place_path)
    with transaction.atomic():
        current = lock_row_or_404(DataRequest, "thread", pk=request.pk)
        if current.told_at:
            _save_telling(current, told_at=None, by=by, now=now)


def grant_copy_request(
    *,
    request: DataRequest,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    chosen: Collection[str] = (),
    told: bool = False,
) -> DataRequest:
    """Grant a request for a copy of personal data; the granting worker may print it for a limited time.

    `chosen` are the tokens of the traces that she says are this person's.
    """
    require_permission_at(by, "people.edit", request.place_path)
    result = build_copy_result(request.person, chosen, by) if chosen and request.person else ""

    with _answer_open_request(request, kind=Kind.COPY, verb="people.edit", by=by, now=now, told=told, on=on) as (
        writer,
        current,
    ):
        current.state = State.DONE
        current.result = result
        writer.add_entry(current.thread, "rights.given", {"proof": current.proof, **build_day_fact(on, now)})
    return current


def grant_correction_request(
    *, request: DataRequest, by: Viewer, now: datetime, on: date | None = None, told: bool = False
) -> DataRequest:
    """Apply a requested correction through `update_person`; one of field "other" was already made by hand."""
    with _answer_open_request(request, kind=Kind.CORRECTION, verb="people.edit", by=by, now=now, told=told, on=on) as (
        writer,
        current,
    ):
        correction = Correction.from_request(current)
        if correction is None or current.person is None:
            raise Http404

        _apply_correction(current.person, correction, by=by, now=now)
        current.state = State.DONE
        writer.add_entry(current.thread, "rights.corrected", {"field": correction.field, **build_day_fact(on, now)})
    return current


def _apply_correction(person: Person, correction: Correction, *, by: Viewer, now: datetime) -> None:
    name = person.name
    birth_year = person.birth_year
    phone = None
    place: Place | None = None

    if correction.field == "name":
        name = correction.right
    elif correction.field == "birth_year":
        if not correction.right.isdecimal():
            raise Refusal(_("出生年份请填写四位数字。"))
        birth_year = int(correction.right)
    elif correction.field == "phone":
        phone = correction.right
    elif correction.field == "address":
        community = find_community_of_path(person.place_path)
        if community is None:
            raise Refusal(_("未找到该居民所在的社区。"))
        place = get_or_create_door(community=community, text=correction.right, by=by, now=now)
    else:
        return

    with journal.record_edit(Edit.Source.REQUEST, by=by, now=now):
        update_person(person=person, name=name, birth_year=birth_year, phone=phone, place=place, by=by, now=now)


def refuse_data_request(
    *, request: DataRequest, reason: str, by: Viewer, now: datetime, on: date | None = None, told: bool = False
) -> DataRequest:
    """Refuse a data request with a written reason (Personal Information Protection Law, article 50)."""
    clean_reason = collapse_whitespace(reason)[:LONGEST]
    if not clean_reason:
        raise Refusal(_("请填写驳回理由。"))

    with _answer_open_request(request, kind="", verb="people.edit", by=by, now=now, told=told, on=on) as (
        writer,
        current,
    ):
        current.reason, reference = store_sealed_text(clean_reason)
        current.state = State.REFUSED
        writer.add_entry(current.thread, "rights.refused", {"reason": reference, **build_day_fact(on, now)})
    return current


def _summarize_erasures(erasures: list[AppErasureResult], trace_summary: dict[str, Any]) -> str:
    """Return, as JSON, how many items each store deleted ("gone") and kept; stores that held none are left out."""
    summaries = []
    for erasure in erasures:
        result = erasure.done
        if result.gone or result.kept:
            kept_counts = [[count, reason] for count, reason in result.kept]
            summaries.append({"part": erasure.holding.name, "gone": result.gone, "kept": kept_counts})
    return json.dumps([*summaries, trace_summary], ensure_ascii=False)


def grant_erasure_request(
    *, request: DataRequest, by: Viewer, now: datetime, decisions: TraceDecisions | None = None, told: bool = False
) -> list[AppErasureResult]:
    """Erase a person's data in every app and their traces in texts, and record what had to be kept and why."""
    require_permission_at(by, "people.erase", request.place_path)
    # The search reads every table, so it comes before the transaction, for which other writers wait.
    requester = Person.records.filter(data_requests=request).first()
    plan = plan_trace_erasure(requester, by) if requester else None

    with _answer_open_request(request, kind=Kind.ERASURE, verb="people.erase", by=by, now=now, told=told) as (
        writer,
        current,
    ):
        person = current.person
        if person is None or plan is None:
            raise Http404

        chosen = list_chosen(plan, decisions)
        erasures, trace_summary = erase_person_and_traces(person, plan, chosen, by=by, now=now)
        current.person = current.delegate = None
        # The erasure has also wiped this request's own text. Reload it, so that no copy stays on the loaded object.
        if current.words is not None:
            current.words.refresh_from_db()

        current.state = State.DONE
        current.result = _summarize_erasures(erasures, trace_summary)

        erased_count = sum(erasure.done.gone for erasure in erasures)
        kept_count = sum(count for erasure in erasures for count, _reason in erasure.done.kept)
        writer.add_entry(current.thread, "rights.erased", {"gone": erased_count, "kept": kept_count})
    return erasures


def compute_answer_day(asked_at: datetime) -> date:
    """Return the day by which a resident's request about her data is to be answered."""
    return get_cached_calendar().postpone_day(to_local_date(asked_at) + timedelta(days=ANSWER_DAYS))


def postpone_data_requests_past_holidays(*, now: datetime, change: CalendarChange | None = None) -> None:
    """Move the open requests' deadlines after holidays were entered or corrected. Runs every minute."""
    change = change or CalendarChange(get_cached_calendar())
    today = to_local_date(now)
    running_requests = DataRequest.objects.filter(state=State.OPEN, due_on__gte=today)
    for pk, asked_at, old_day in running_requests.values_list("pk", "asked_at", "due_on"):
        count = partial(WorkingCalendar.postpone_day, day=to_local_date(asked_at) + timedelta(days=ANSWER_DAYS))
        new_day = change.current.postpone_day(change.recount(old_day, count, today))
        if new_day != old_day:
            running_requests.filter(pk=pk, due_on=old_day).update(due_on=new_day)
