"""The sampling frame: households by community and kind of dwelling, identified only by UUID.

A stratum's key is the community's path and the kind of dwelling, such as `BG/GH/|compound`.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection

from django.db.models import Exists, Max, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.surveys.models import Invitation, Survey
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.people.models import Household, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path

OTHER_DWELLING = "other"
_ESTATE_DEPTH = 3  # the parts of a path down to a compound or hamlet
_UUIDS_PER_QUERY = 500


def _select_households(last: int = 0) -> QuerySet[Household]:
    """Return the households up to the id `last`, or all; a vacated one only while it stands for an empty flat."""
    households = Household.objects.filter(pk__lte=last) if last else Household.objects.all()
    is_occupied = Q(Exists(list_current_residents().filter(household=OuterRef("pk"))))
    successors = households.filter(is_occupied | Q(pk__gt=OuterRef("pk")), door=OuterRef("door"))
    return households.filter(is_occupied | ~Exists(successors))


def build_sampling_frame(path: str, *, last: int = 0) -> dict[str, list[str]]:
    """Return the UUIDs of a place's households by stratum; with `last`, only those up to that id."""
    households = _select_households(last).filter(door__path__startswith=path, door__ended_on=None)

    estates = Place.objects.filter(path__startswith=path, kind__in=[Kind.COMPOUND, Kind.HAMLET])
    kind_by_estate = dict(estates.values_list("path", "kind"))

    frame: dict[str, list[str]] = defaultdict(list)
    for household_uuid, door_path in households.order_by("pk").values_list("uuid", "door__path"):
        estate_path = "/".join(door_path.split("/")[:_ESTATE_DEPTH]) + "/"
        stratum = f"{get_community_path(door_path)}|{kind_by_estate.get(estate_path, OTHER_DWELLING)}"
        frame[stratum].append(str(household_uuid))

    return dict(frame)


def count_eligible_households(survey: Survey) -> int:
    """Count the households from which a survey's sample can be drawn."""
    return _select_households().filter(door__path__startswith=survey.place_path).count()


def get_last_household_id() -> int:
    """Return the id of the most recently registered household, or 0."""
    return Household.objects.aggregate(last=Max("pk"))["last"] or 0


def get_households_by_uuid(names: Collection[str]) -> dict[str, tuple[int, str]]:
    """Return each household's id and the path of its door, keyed by UUID."""
    households: dict[str, tuple[int, str]] = {}
    uuids = sorted(names)
    for start in range(0, len(uuids), _UUIDS_PER_QUERY):
        batch = uuids[start : start + _UUIDS_PER_QUERY]
        rows = Household.objects.filter(uuid__in=batch).values_list("uuid", "pk", "door__path")
        households |= {str(household_uuid): (pk, path) for household_uuid, pk, path in rows}
    return households


def get_stratum_sample_sizes(survey: Survey) -> dict[str, int]:
    """Return the number of households to draw from each stratum of a survey."""
    sizes: dict[str, int] = json.loads(survey.sizes) if survey.sizes else {}
    return sizes


def format_stratum_label(stratum: str, names: dict[str, str]) -> str:
    """Format a stratum as community and kind of dwelling, such as 桂花新村社区 · 小区."""
    path, _bar, kind = stratum.partition("|")
    dwelling = {Kind.COMPOUND: _("小区"), Kind.HAMLET: _("自然村")}.get(kind, _("其他住宅"))  # type: ignore[call-overload]
    return f"{names.get(path, path)} · {dwelling}"


def list_sample_invitations(viewer: Viewer, survey: Survey) -> QuerySet[Invitation]:
    """Return the invitations of a survey's sample where the viewer works, those still waiting first."""
    # An invitation without a stratum was not drawn into the sample.
    invitations = survey.invitations.exclude(stratum="").filter(viewer.build_scope_filter("voice.record"))
    # "waiting" is the last of the outcomes in alphabetical order.
    return invitations.select_related("household__door").order_by("-outcome", "place_path", "pk")


def build_household_disclosure(invitations: QuerySet[Invitation]) -> Disclosure:
    """Build the access-log record for an export of survey invitations: everybody living in those households."""
    people = Person.objects.filter(household__in=invitations.order_by().values("household"), left_on=None)
    # `field` names the data that the export shows of these people, which is their door number.
    return Disclosure(iter_column_uuids(people, "uuid"), field="door", purpose=gettext_noop("上门做问卷"))
