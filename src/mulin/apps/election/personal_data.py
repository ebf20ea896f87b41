"""Election data in a person's data export, erasure and record merges.

A running election needs its voter register and its counting tables. Candidacies and their results are
public record.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.models import Candidate, Custody, Election, Objection, Seat, Voter
from mulin.apps.election.policies import ENDED_PHASES
from mulin.apps.election.queries import election_file
from mulin.apps.election.rules import ballot_marks
from mulin.core.gate import Viewer
from mulin.core.meetings.personal_data import ERASED_NAME
from mulin.core.people import merging, personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.places.queries import get_community_path
from mulin.core.records.sealed_texts import redact_sealed_texts
from mulin.core.refusals import require

KEPT_WHILE_RUNNING = _("选举尚未结束，名单须保留")
KEPT_AS_PUBLIC_RECORD = _("候选人和得票情况须依法公布、存档")
OVER = Q(election__phase__in=ENDED_PHASES)
TABLE_OVER = Q(table__election__phase__in=ENDED_PHASES)


def erase_election_objections(rows: QuerySet[Objection], by: Viewer, now: datetime) -> int:
    """Erase the author, text and ruling of election objections."""
    objections = rows.select_related("election__thread", "text", "ruling")
    texts = []
    for objection in objections:
        texts += [(objection.election.thread, text) for text in (objection.text, objection.ruling) if text]

    redact_sealed_texts(texts, by=by, now=now)
    return rows.update(person=None)


def _list_person_ballot_box_custodies(person: Person) -> list[Custody]:
    """Return the ballot box custody rows that name a person; custodians are recorded by name only."""
    custodies = Custody.objects.filter(box__election__place__path=get_community_path(person.place_path))
    return [
        custody
        for custody in custodies.filter(keepers__contains=person.name)
        if person.name in ballot_marks.split_typed_names(custody.keepers)
    ]


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    def build_data_row(
        election: Election, label: object, text: str, keep_reason: object = KEPT_WHILE_RUNNING
    ) -> PersonalDataRow:
        has_reason_lapsed = keep_reason is KEPT_WHILE_RUNNING and election.phase in ENDED_PHASES
        shown_reason = "" if has_reason_lapsed else str(keep_reason)
        return PersonalDataRow(
            when=election.starts_at, what=str(label), text=text, where=election.thread.number, stays=shown_reason
        )

    for voter in Voter.objects.filter(person=person):
        yield build_data_row(voter.election, _("选民登记"), voter.get_ground_display())
        if voter.holder:
            yield build_data_row(voter.election, _("委托投票"), voter.holder.name)

    for objection in Objection.objects.filter(person=person):
        state = election_file.load_election_with_state(objection.election).state
        label = _("对结果的异议") if objection.order in state.result_objections else _("选民名单申诉表")
        yield build_data_row(objection.election, label, objection.text.text)

    for seat in Seat.objects.filter(person=person):
        yield build_data_row(seat.table.election, _("唱票、计票"), seat.get_role_display())

    for custody in _list_person_ballot_box_custodies(person):
        yield build_data_row(custody.box.election, _("保管票箱"), custody.box.name)

    for candidate in Candidate.objects.filter(person=person):
        words = " ".join([candidate.speech, *(pledge.text for pledge in candidate.pledges.all())])
        yield build_data_row(candidate.election, _("候选人"), words.strip(), KEPT_AS_PUBLIC_RECORD)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    for rows, is_over in ((Voter.objects, OVER), (Objection.objects, OVER), (Seat.objects, TABLE_OVER)):
        yield ErasureOutcome(rows.filter(is_over, person=person))
        yield ErasureOutcome(rows.filter(~is_over, person=person), str(KEPT_WHILE_RUNNING))
    yield ErasureOutcome(Candidate.objects.filter(person=person), str(KEPT_AS_PUBLIC_RECORD))


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    erased_count = erase_election_objections(Objection.objects.filter(OVER, person=person), by, now)
    erased_count += Voter.objects.filter(OVER, person=person).update(person=None, name=ERASED_NAME, box=None)
    erased_count += Seat.objects.filter(TABLE_OVER, person=person).update(person=None, name=ERASED_NAME)

    for custody in _list_person_ballot_box_custodies(person):
        if custody.box.election.phase in ENDED_PHASES:
            names = [
                ERASED_NAME if name == person.name else name for name in ballot_marks.split_typed_names(custody.keepers)
            ]
            keepers = "、".join(names)[:400]  # the column's length
            erased_count += Custody.objects.filter(pk=custody.pk).update(keepers=keepers)

    # Only rows of running elections are left: they keep the name and lose the link to the person.
    running_count = 0
    for rows in (Voter.objects, Objection.objects, Seat.objects):
        running_count += rows.filter(person=person).update(person=None)
    candidacy_count = Candidate.objects.filter(person=person).update(person=None)

    kept_counts = ((running_count, KEPT_WHILE_RUNNING), (candidacy_count, KEPT_AS_PUBLIC_RECORD))
    return ErasureResult(erased_count, tuple((count, str(reason)) for count, reason in kept_counts if count))


def _require_not_registered_twice(work: merging.MergeContext) -> None:
    """Refuse to merge two records that are both voters in running elections of the same kind of group."""
    group_kinds = Voter.objects.filter(~OVER, person=work.kept).values("election__group__kind")
    duplicate_voters = Voter.objects.filter(~OVER, person=work.other, election__group__kind__in=group_kinds)
    require(not duplicate_voters.exists(), _("两份档案都在选民名单中，请先从名单删除其中一份。"))


def register_personal_data() -> None:
    """Register the app's personal data and its part in merging person records.

    `fates` previews an erasure, `rank` orders it among the apps, and `busy` gives the people with something still open.
    """
    models_with_person = ("election.Voter", "election.Objection", "election.Seat", "election.Candidate")
    personal_data.register(
        "election",
        _("选举"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=[*models_with_person, "election.Custody", "election.Pledge"],
        rank=46,
        busy=lambda: Voter.objects.filter(~OVER).exclude(person=None).values("person"),
    )
    merging.register(
        "election",
        merging.MergeRules(
            moves=tuple(f"{model}.person" for model in models_with_person), settle=_require_not_registered_twice
        ),
    )
