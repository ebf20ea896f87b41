"""Access policies: elections and candidates are public, voters are not, and a candidate's household runs nothing."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy

from mulin.apps.election.models import Candidate, Custody, Election, Objection, Seat, Voter
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key

RUN_PERMISSION = "election.run"
OVERSEE_PERMISSION = "election.oversee"
STAND_IN_ADVICE = gettext_lazy("也可请管理员为一名同事添加“选举委员会”角色，由其办理。")
ENDED_PHASES = (Election.Phase.DONE, Election.Phase.CANCELLED)


def list_household_candidacies(name: str, person: str = "") -> QuerySet[Candidate]:
    """Return the active candidacies of somebody and of those who live at the same door.

    `person` is the uuid of that somebody's `Person` record. If it is "", they are recognised by `name` alone. In the
    lookups, `person` is the candidate's own foreign key, which is null for a candidate who has no record.
    """
    # `person__place__people` are all who are registered at a candidate's place. These conditions go into one
    # `filter()`, so they hold for the same one of those people.
    lives_at_door = Q(person__place__kind=Kind.DOOR, person__place__people__left_on=None)
    if person:
        is_own = Q(person__uuid=person)
        is_housemate = lives_at_door & Q(person__place__people__uuid=person)
        is_namesake_without_record = Q(person=None, name=name)
        in_household = is_own | is_housemate | is_namesake_without_record
    else:
        is_housemate = lives_at_door & Q(person__place__people__name_key=build_name_key(name))
        in_household = Q(name=name) | is_housemate

    # An unchecked write-in does not count: a name on one ballot must not lock out whoever runs the count.
    return Candidate.objects.filter(in_household, withdrawn=False).exclude(
        proposer=Candidate.Proposer.BALLOT, checker=""
    )


def list_candidacies_forcing_recusal(viewer: Viewer) -> QuerySet[Candidate]:
    """Return the candidacies that bar the viewer from running an unfinished election and its meeting."""
    return list_household_candidacies(viewer.name, viewer.person).exclude(election__phase__in=ENDED_PHASES)


def list_elections_viewer_may_run(viewer: Viewer) -> QuerySet[Election]:
    """Return the elections that the viewer may run; recusal ends once the elected have taken office."""
    return Election.objects.filter(_build_may_run_election_filter(viewer))


def may_oversee_election(viewer: Viewer, election: Election) -> bool:
    """Return whether the viewer acts for the higher body; a candidate's household never does, even afterwards."""
    return (
        viewer.can(OVERSEE_PERMISSION, election.place.path)
        and not list_household_candidacies(viewer.name, viewer.person).filter(election=election).exists()
    )


def _build_may_run_election_filter(viewer: Viewer) -> Q:
    recused_elections = list_household_candidacies(viewer.name, viewer.person).values("election")
    is_not_recused = Q(phase=Election.Phase.DONE) | ~Q(pk__in=recused_elections)
    return viewer.build_scope_filter(RUN_PERMISSION, "place__path") & is_not_recused


class ElectionRowPolicy:
    """The access policy for rows tied to an election by `column`: public if `public`, else for its staff."""

    def __init__(self, column: str, *, public: bool = False) -> None:
        self.lookup = f"{column}__in"
        self.public = public

    def build_resident_filter(self, viewer: Viewer) -> Q:
        """Return the filter for the rows that a resident may read; none by default."""
        return Q(pk__in=[])

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the rows that the viewer may see; for the purpose `run`, only those of elections the viewer runs."""
        if self.public and purpose != "run":
            return rows

        if rows.model is Election:
            is_visible = _build_may_run_election_filter(viewer)
        else:
            is_visible = Q((self.lookup, list_elections_viewer_may_run(viewer)))

        if viewer.person and purpose != "run":
            is_visible |= self.build_resident_filter(viewer)
        return rows.filter(is_visible)

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Return whether the viewer may read the row or, for any other action, runs its election."""
        purpose = "read" if verb == "read" else "run"
        return self.visible(type(row).objects.filter(pk=row.pk), viewer, purpose).exists()


class VoterPolicy(ElectionRowPolicy):
    """The access policy for voters: each sees their own row, and the others once the list is posted."""

    def build_resident_filter(self, viewer: Viewer) -> Q:
        """Return the filter for the viewer's own row and the posted lists that include the viewer."""
        own_listings = Voter.objects.filter(person__uuid=viewer.person, election__listed_on__isnull=False)
        return Q(person__uuid=viewer.person) | Q(election__in=own_listings.values("election"))


class ObjectionPolicy(ElectionRowPolicy):
    """The access policy for election objections, which objectors may read if they are their own."""

    def build_resident_filter(self, viewer: Viewer) -> Q:
        """Return the filter for the viewer's own objections."""
        return Q(person__uuid=viewer.person)


def register_policies() -> None:
    gate.register(Election, ElectionRowPolicy("pk", public=True))
    gate.register(Candidate, ElectionRowPolicy("election", public=True))
    gate.register(Voter, VoterPolicy("election"))
    gate.register(Objection, ObjectionPolicy("election"))
    gate.register(Custody, ElectionRowPolicy("box__election"))
    gate.register(Seat, ElectionRowPolicy("table__election"))
