"""Election data in a person's data export, erasure and record merges.

A running election needs its voter register and its counting tables. Candidacies and their results are
public record.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.election import life_events
from mulin.apps.election.models import Candidate, Custody, Election, Objection, Seat, Voter
from mulin.apps.election.policies import ENDED_PHASES
from mulin.apps.election.queries import election_file
from mulin.apps.election.retention import list_expired_elections
from mulin.apps.election.rules import ballot_marks
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings.models import ERASED_NAME
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, Link, PersonalModel, Retention
from mulin.core.places.queries import get_community_path
from mulin.core.records.retention import FOREVER
from mulin.core.records.retention_laws import VILLAGES_EXEMPT
from mulin.core.refusals import require

KEPT_WHILE_RUNNING = gettext_lazy("选举尚未结束，名单须保留")
KEPT_AS_PUBLIC_RECORD = gettext_lazy("候选人和得票情况须依法公布、存档")
OVER = Q(election__phase__in=ENDED_PHASES)
_DEPARTURE = DepartureHooks("election", end=life_events.handle_person_departure)
ELECTION = DataSection("election", gettext_lazy("选举"), rank=46)


def _build_line(election: Election, label: str, text: str) -> PersonalDataRow:
    return PersonalDataRow(election.starts_at, label, text, election.thread.number)


def _require_not_registered_twice(work: MergeContext) -> None:
    """Refuse to merge two records that are both voters in running elections of the same kind of group."""
    group_kinds = Voter.objects.filter(~OVER, person=work.kept).values("election__group__kind")
    duplicate_voters = Voter.objects.filter(~OVER, person=work.other, election__group__kind__in=group_kinds)
    require(not duplicate_voters.exists(), _("两份档案都在选民名单中，请先从名单删除其中一份。"))


def _erase_election_names(rows: Sequence[Election], now: datetime) -> int:
    ObjectionData().remove(Objection.objects.filter(election__in=rows), SYSTEM, now)
    VoterData().remove(Voter.objects.filter(election__in=rows), SYSTEM, now)
    SeatData().remove(Seat.objects.filter(table__election__in=rows), SYSTEM, now)
    CustodyData().remove(Custody.objects.filter(box__election__in=rows), SYSTEM, now)
    return len(rows)


@ELECTION.declare
class VoterData(PersonalModel[Voter]):
    model = Voter
    links = (Link("person", "she is marked for the committee; whoever entrusted her is told"),)
    blanked = {"person": None, "name": ERASED_NAME, "box": None}
    kept_because = KEPT_WHILE_RUNNING
    kept_when = ~OVER
    holds_record_when = ~OVER
    on_merge = MergeRules(settle=_require_not_registered_twice)
    on_departure = _DEPARTURE
    retention = (
        Retention(
            "election.names",
            gettext_lazy("选民名单和计票人员"),
            FOREVER,
            gettext_lazy("选举文件永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对"),
            due=list_expired_elections,
            remove=_erase_election_names,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        ),
    )

    def describe(self, rows: QuerySet[Voter], person: Person) -> Iterator[PersonalDataRow]:
        for voter in rows.select_related("election__thread", "holder"):
            yield _build_line(voter.election, _("选民登记"), voter.get_ground_display())
            if voter.holder:
                yield _build_line(voter.election, _("委托投票"), voter.holder.name)


@ELECTION.declare
class ObjectionData(PersonalModel[Objection]):
    model = Objection
    links = (Link("person", "it must still be answered"),)
    blanked = {"person": None}
    sealed_texts = ("text", "ruling")
    thread = "election__thread"
    kept_because = KEPT_WHILE_RUNNING
    kept_when = ~OVER

    def describe(self, rows: QuerySet[Objection], person: Person) -> Iterator[PersonalDataRow]:
        for objection in rows.select_related("election__thread", "text"):
            state = election_file.load_election_with_state(objection.election).state
            label = _("对结果的异议") if objection.order in state.result_objections else _("选民名单申诉表")
            yield _build_line(objection.election, label, objection.text.text)


@ELECTION.declare
class SeatData(PersonalModel[Seat]):
    model = Seat
    links = (Link("person", "it says who counted; the committee is asked to relieve her"),)
    blanked = {"person": None, "name": ERASED_NAME}
    kept_because = KEPT_WHILE_RUNNING
    kept_when = ~Q(table__election__phase__in=ENDED_PHASES)
    on_departure = _DEPARTURE

    def describe(self, rows: QuerySet[Seat], person: Person) -> Iterator[PersonalDataRow]:
        for seat in rows.select_related("table__election__thread"):
            yield _build_line(seat.table.election, _("唱票、计票"), seat.get_role_display())


@ELECTION.declare
class CustodyData(PersonalModel[Custody]):
    model = Custody
    blanked = {"keepers": ERASED_NAME}
    kept_because = KEPT_WHILE_RUNNING
    kept_when = ~Q(box__election__phase__in=ENDED_PHASES)

    def select(self, person: Person) -> QuerySet[Custody]:
        """Return the ballot box custody rows that name a person; custodians are recorded by name only."""
        custodies = Custody.objects.filter(box__election__place__path=get_community_path(person.place_path))
        custody_ids = [
            custody.pk
            for custody in custodies.filter(keepers__contains=person.name)
            if person.name in ballot_marks.split_typed_names(custody.keepers)
        ]
        return Custody.objects.filter(pk__in=custody_ids)

    def describe(self, rows: QuerySet[Custody], person: Person) -> Iterator[PersonalDataRow]:
        for custody in rows.select_related("box__election__thread"):
            yield _build_line(custody.box.election, _("保管票箱"), custody.box.name)

    def erase(self, rows: QuerySet[Custody], person: Person, by: Viewer, now: datetime) -> None:
        for custody in rows:
            names = ballot_marks.split_typed_names(custody.keepers)
            keepers = "、".join(ERASED_NAME if name == person.name else name for name in names)
            rows.filter(pk=custody.pk).update(keepers=keepers[:400])  # the column's length


@ELECTION.declare
class CandidateData(PersonalModel[Candidate]):
    model = Candidate
    links = (Link("person", "the committee is asked to withdraw her; an office that she won ends"),)
    includes = ("election.Pledge",)
    kept_because = KEPT_AS_PUBLIC_RECORD
    on_departure = _DEPARTURE

    def describe(self, rows: QuerySet[Candidate], person: Person) -> Iterator[PersonalDataRow]:
        for candidate in rows.select_related("election__thread").prefetch_related("pledges"):
            words = " ".join([candidate.speech, *(pledge.text for pledge in candidate.pledges.all())])
            yield _build_line(candidate.election, _("候选人"), words.strip())
