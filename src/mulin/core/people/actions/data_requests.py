"""Actions on data subject requests for a copy, a correction or erasure of personal data.

These write register entries, because the request and its answer must be provable. The entries hold
references and seals, never the text of the request.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import consent
from mulin.core.people.actions.delegations import RIGHTS
from mulin.core.people.actions.registration import update_person
from mulin.core.people.entry_text import KIND
from mulin.core.people.erasure import AppErasureResult, erase_person
from mulin.core.people.models import DataRequest, Person
from mulin.core.people.queries import load_person_consent_data
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_community_of_path, get_community_path
from mulin.core.records import idempotency
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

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
    """A requested correction: the field, its wrong value and its right value."""

    field: str
    wrong: str
    right: str

    def to_json(self) -> str:
        """Return the correction as JSON, to be stored as a sealed text."""
        return json.dumps({"field": self.field, "wrong": self.wrong, "right": self.right}, ensure_ascii=False)

    @classmethod
    def from_request(cls, row: DataRequest) -> Correction | None:
        """Return the correction a request asks for; None for other kinds, or once its text is erased."""
        if row.kind != Kind.CORRECTION or row.words is None or not row.words.text:
            return None
        return cls(**json.loads(row.words.text))


def _require_identity_proof(person: Person, proof: str, delegate: Person | None, by: Viewer, now: datetime) -> None:
    own = bool(by.person) and by.person == str(person.uuid)
    if proof not in Proof.values or (own and proof != Proof.CARD):
        raise Refusal(_("请选择身份核验方式。"))
    day = to_local_date(now)
    known = load_person_consent_data(person)
    if (proof == Proof.DELEGATE) != (delegate is not None):
        raise Refusal(_("由受托人办理的，请选择受托人；本人办理的，无需选择。"))
    if delegate is not None and not consent.may_act_as_delegate(known, str(delegate.uuid), RIGHTS, day):
        raise Refusal(_("%(name)s 目前未获委托办理此项，请先登记委托代办。") % {"name": delegate.name})
    if delegate is None and proof != Proof.KIN and consent.may_be_under_14(known.birth_year, day, known.birth_date):
        raise Refusal(_("未满十四周岁须由监护人申请，请先将监护人登记为受托人。"))


def _require_self_or_editor(by: Viewer, person: Person) -> None:
    own = bool(by.person) and by.person == str(person.uuid)
    if not own and not gate.has_permission(by, "people.edit", person):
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
    key: str = "",
) -> DataRequest:
    """Record a data subject request, how identity was proved, and the deadline for the answer."""
    _require_self_or_editor(by, person)
    if kind not in Kind.values or channel not in Channel.values:
        raise Refusal(_("请选择申请类别：副本、更正或删除。"))
    if (kind == Kind.CORRECTION) != (wrong is not None):
        raise Refusal(_("请填写更正项目和正确内容。"))
    _require_identity_proof(person, proof, delegate, by, now)
    said = _clean_correction(wrong).to_json() if wrong else collapse_whitespace(note)[:LONGEST]
    own = by.person == str(person.uuid)
    with write_to_register(by=by, now=now, on_behalf_of="" if own else str(person.uuid)) as writer:
        earlier = idempotency.claim_form_token(key, now=now)
        if earlier is not None:
            return DataRequest.objects.select_related("thread").get(uuid=earlier)
        home = find_community_of_path(person.place_path)
        due = to_local_date(now) + timedelta(days=ANSWER_DAYS)
        thread = writer.open_thread(
            kind=KIND,
            place_code=home.code if home else person.place_path.split("/")[0],
            place_path=get_community_path(person.place_path) or person.place_path,
            state=State.OPEN,
            year=to_local_date(now).year,
            title="资料申请",
        )
        words, reference = store_sealed_text(said) if said else (None, None)
        row = DataRequest.objects.create(
            thread=thread,
            person=person,
            delegate=delegate,
            place_path=person.place_path,
            kind=kind,
            channel=channel,
            proof=proof,
            words=words,
            asked_at=now,
            due_on=due,
            recorded_by=by.ref,
        )
        writer.add_entry(
            thread,
            "rights.asked",
            {
                "kind": kind,
                "channel": channel,
                "proof": proof,
                "delegate": str(delegate.uuid) if delegate else "",
                "due": due.isoformat(),
                "words": reference,
            },
        )
        idempotency.store_form_token_result(key, str(row.uuid))
    return row


def _clean_correction(wrong: Correction) -> Correction:
    if wrong.field not in dict(FIELDS) or not collapse_whitespace(wrong.right):
        raise Refusal(_("请填写更正项目和正确内容。"))
    return Correction(
        wrong.field, collapse_whitespace(wrong.wrong)[:LONGEST], collapse_whitespace(wrong.right)[:LONGEST]
    )


@contextmanager
def _answer_open_request(
    request: DataRequest, kind: str, verb: str, by: Viewer, now: datetime
) -> Iterator[tuple[RegisterWriter, DataRequest]]:
    """Lock and yield an open data request of the given kind, and save it as answered when the block ends."""
    require_permission_at(by, verb, request.place_path)
    with write_to_register(by=by, now=now) as writer:
        writer.lock_thread(request.thread.number)
        row = DataRequest.objects.select_related("thread", "words", "person__place").get(pk=request.pk)
        if row.state != State.OPEN:
            raise Refusal(_("该申请已答复。"))
        if row.person is None or (kind and row.kind != kind):
            raise Http404
        writer.on_behalf_of = str(row.person.uuid)
        yield writer, row
        row.answered_at = now
        row.answered_by = by.ref
        row.save()
        writer.update_thread(row.thread, state=row.state)


def grant_copy_request(*, request: DataRequest, by: Viewer, now: datetime) -> DataRequest:
    """Grant a request for a copy of personal data; the granting worker may print it for a limited time."""
    with _answer_open_request(request, Kind.COPY, "people.edit", by, now) as (writer, row):
        row.state = State.DONE
        writer.add_entry(row.thread, "rights.given", {"proof": row.proof})
    return row


def grant_correction_request(*, request: DataRequest, by: Viewer, now: datetime) -> DataRequest:
    """Apply a requested correction through `update_person`; one of field "other" was already made by hand."""
    with _answer_open_request(request, Kind.CORRECTION, "people.edit", by, now) as (writer, row):
        wrong = Correction.from_request(row)
        if wrong is None or row.person is None:
            raise Http404
        _apply_correction(row.person, wrong, by=by, now=now)
        row.state = State.DONE
        writer.add_entry(row.thread, "rights.corrected", {"field": wrong.field})
    return row


def _apply_correction(person: Person, wrong: Correction, *, by: Viewer, now: datetime) -> None:
    name = person.name
    year = person.birth_year
    phone = None
    place: Place | None = None
    if wrong.field == "name":
        name = wrong.right
    elif wrong.field == "birth_year":
        if not wrong.right.isdecimal():
            raise Refusal(_("出生年份请填写四位数字。"))
        year = int(wrong.right)
    elif wrong.field == "phone":
        phone = wrong.right
    elif wrong.field == "address":
        home = find_community_of_path(person.place_path)
        if home is None:
            raise Refusal(_("未找到该居民所在的社区。"))
        place = get_or_create_door(community=home, text=wrong.right, by=by, now=now)
    else:
        return
    update_person(person=person, name=name, birth_year=year, phone=phone, place=place, by=by, now=now)


def refuse_data_request(*, request: DataRequest, reason: str, by: Viewer, now: datetime) -> DataRequest:
    """Refuse a data request with a written reason (Personal Information Protection Law, article 50)."""
    why = collapse_whitespace(reason)[:LONGEST]
    if not why:
        raise Refusal(_("请填写驳回理由。"))
    with _answer_open_request(request, "", "people.edit", by, now) as (writer, row):
        row.reason, reference = store_sealed_text(why)
        row.state = State.REFUSED
        writer.add_entry(row.thread, "rights.refused", {"reason": reference})
    return row


def grant_erasure_request(*, request: DataRequest, by: Viewer, now: datetime) -> list[AppErasureResult]:
    """Erase a person's data in every app, and record how many rows had to be kept and why."""
    with _answer_open_request(request, Kind.ERASURE, "people.erase", by, now) as (writer, row):
        person = row.person
        if person is None:
            raise Http404
        done = erase_person(person=person, by=by, now=now)
        row.person = row.delegate = None
        if row.words is not None:
            row.words.refresh_from_db()
        row.state = State.DONE
        row.result = json.dumps(
            [
                {"part": each.holding.name, "gone": each.done.gone, "kept": [list(pair) for pair in each.done.kept]}
                for each in done
                if each.done.gone or each.done.kept
            ],
            ensure_ascii=False,
        )
        gone = sum(each.done.gone for each in done)
        kept = sum(count for each in done for count, _why in each.done.kept)
        writer.add_entry(row.thread, "rights.erased", {"gone": gone, "kept": kept})
    return done
