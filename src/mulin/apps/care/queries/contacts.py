"""The contacts of a household, and the share of households whose contact answers within a day."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any
from uuid import UUID

from django.core.cache import cache
from django.db.models import Case, OuterRef, Q, QuerySet, Subquery, TextField, UUIDField, When
from django.db.models.functions import Cast
from django.utils import timezone

from mulin.apps.care.actions.care_thread import MIN_PUBLIC_COUNT
from mulin.apps.care.models import Ask, Contact, Emergency
from mulin.apps.care.policies import CARE_PERMISSION, match_emergencies_in_review_scope
from mulin.core import gate
from mulin.core.access.capabilities import ROLES
from mulin.core.access.grid_workers import get_grid_worker_names
from mulin.core.access.models import RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.grids import GridMap, describe_grid_area, get_grid_title, sort_grids
from mulin.core.places.models import Grid, GridPlace, Kind, Place
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_path, list_path_prefixes
from mulin.core.records.calendar import get_cached_calendar

ANSWER_DEADLINE = timedelta(days=1)
MEASURED_PERIOD = timedelta(days=90)
DOORS_CACHE_KEY = "mulin.doors-by-community"
DOORS_CACHE_SECONDS = 600
ROLE_ORDER = list(Contact.Role.values)


def _compute_promised_time(ask: Ask) -> datetime:
    return get_cached_calendar().postpone_deadline(ask.asked_at + ANSWER_DEADLINE)


def _select_contacts_serving_place(path: str) -> QuerySet[Contact]:
    contacts = Contact.objects.filter(place_path__in=list_path_prefixes(path), ends_on=None)
    return contacts.select_related("place", "photo")


def list_grid_workers_as_contacts(grids: Iterable[Grid]) -> list[Contact]:
    """Return the neighbourhood grid workers as unsaved contacts, so that one who left disappears at once."""
    today = to_local_date(timezone.now())
    grids = list(grids)
    worker_names = get_grid_worker_names(grids, today)
    staffed_grids = [grid for grid in grids if grid.pk in worker_names]
    communities = Place.objects.defer("shape").in_bulk({grid.community_id for grid in staffed_grids})
    needs_fallback_phone = any(not community.phone for community in communities.values())
    subdistrict = find_subdistrict() if needs_fallback_phone else None

    contacts = []
    for grid in staffed_grids:
        community = communities[grid.community_id]
        contacts.append(
            Contact(
                uuid=grid.uuid,
                place=community,
                place_path=community.path,
                role=Contact.Role.GRID,
                name=worker_names[grid.pk],
                phone=grid.phone or choose_duty_phone(community, subdistrict),
                starts_on=today,
                set_by=f"grid:{grid.uuid}",
            )
        )
    return contacts


def find_grid_worker_as_contact(path: str) -> Contact | None:
    """Return the worker of the grid that contains a place path as an unsaved contact, or None."""
    grid = GridMap().find_grid(path)
    if not grid:
        return None
    contacts = list_grid_workers_as_contacts([grid])
    return contacts[0] if contacts else None


def _pick_nearest_contact_per_role(contacts: Iterable[Any], path: str) -> list[Any]:
    widest_first = sorted(contacts, key=lambda contact: len(contact.place_path))
    contact_by_role = {contact.role: contact for contact in widest_first}  # the last of each role stays
    if worker := find_grid_worker_as_contact(path):
        stored_contact = contact_by_role.get(worker.role)
        # The same person's stored contact is preferred, because it has hours and a photo.
        if not stored_contact or stored_contact.name != worker.name:
            contact_by_role[worker.role] = worker
    return sorted(contact_by_role.values(), key=lambda contact: ROLE_ORDER.index(contact.role))


def list_nearest_contacts(path: str) -> list[Contact]:
    """Return a household's current contacts: for each role, the one for the smallest enclosing place."""
    return _pick_nearest_contact_per_role(_select_contacts_serving_place(path), path)


def list_contacts_with_deadlines(person: Person) -> list[tuple[Contact, datetime | None]]:
    """Return a resident's contacts, each with the deadline of an open request to that contact, if any."""
    asks = Ask.objects.filter(person=person, answered_at=None).select_related("contact")
    deadline_by_contact = {ask.contact_id: _compute_promised_time(ask) for ask in asks}

    # A grid worker is listed as an unsaved contact, so there is no pk to look up. A request to one points to a stored
    # copy of that contact. On both of them `set_by` is "grid:<the grid's uuid>", so they are matched by that.
    deadline_by_grid = {ask.contact.set_by: _compute_promised_time(ask) for ask in asks}

    contacts_with_deadlines = []
    for contact in list_nearest_contacts(person.place_path):
        is_grid_worker = not contact.pk
        deadline = deadline_by_grid.get(contact.set_by) if is_grid_worker else deadline_by_contact.get(contact.pk)
        contacts_with_deadlines.append((contact, deadline))
    return contacts_with_deadlines


def get_contact_or_404(uuid: UUID, person: Person, viewer: Viewer) -> Contact:
    """Return a stored contact, or the worker of the person's grid; raise 404 for any other uuid."""
    worker = find_grid_worker_as_contact(person.place_path)
    if worker and worker.uuid == uuid:
        return worker
    return gate.get_visible_or_404(Contact.objects.all(), viewer, "read", uuid=uuid)


def list_grid_workers(community: Place, home: str) -> list[tuple[Contact, str, str, bool]]:
    """Return each neighbourhood grid's worker, name, places and whether it holds `home`, that grid first."""
    grids = {grid.uuid: grid for grid in sort_grids(Grid.objects.filter(community=community))}
    if not grids:
        return []

    places_by_grid = defaultdict[int, list[Place]](list)
    home_grid = GridMap().find_grid(home)
    links = GridPlace.objects.filter(grid__community=community, place__ended_on=None)
    for link in links.select_related("place__parent__parent"):
        places_by_grid[link.grid_id].append(link.place)

    workers = list_grid_workers_as_contacts(grids.values())  # each of these contacts has its grid's uuid
    rows = []
    home_grid_first = sorted(workers, key=lambda worker: grids[worker.uuid] != home_grid)
    for worker in home_grid_first:
        grid = grids[worker.uuid]
        is_home_grid = grid == home_grid
        rows.append((worker, get_grid_title(grid), describe_grid_area(places_by_grid[grid.pk]), is_home_grid))
    return rows


def select_community_contacts(within: str) -> QuerySet[Contact]:
    """Return the current household contacts of a community."""
    contacts = Contact.objects.filter(place_path__startswith=within, ends_on=None).select_related("place", "photo")
    return contacts.order_by("place_path", "role", "pk")


def map_contacts_to_punctuality(now: datetime) -> dict[int, bool]:
    """Return, for each contact asked in the last three months, whether every answer came within a day."""
    punctuality: dict[int, list[bool]] = defaultdict(list)
    asks = Ask.objects.filter(asked_at__range=(now - MEASURED_PERIOD, now))
    for contact_id, asked_at, answered_at in asks.values_list("contact", "asked_at", "answered_at"):
        if answered_at is not None:
            punctuality[contact_id].append(answered_at - asked_at <= ANSWER_DEADLINE)
        elif now - asked_at > ANSWER_DEADLINE:  # a recent open request is not late yet
            punctuality[contact_id].append(False)
    return {contact_id: all(on_time_flags) for contact_id, on_time_flags in punctuality.items()}


def list_promptly_answering_contact_ids(now: datetime) -> set[int]:
    """Return the ids of the contacts who answered every recent request within a day."""
    return {contact_id for contact_id, is_punctual in map_contacts_to_punctuality(now).items() if is_punctual}


@dataclass(frozen=True)
class ContactCoverage:
    """A community's household counts: all, with a contact, with one who answers promptly; None if too few."""

    place: Place
    households: int
    with_contact: int | None
    with_prompt_contact: int | None

    @property
    def share(self) -> int:
        """Return the percentage of households whose contact answered within a day."""
        return 100 * (self.with_prompt_contact or 0) // max(1, self.households)


def _load_doors_by_community() -> dict[str, list[str]]:
    doors_by_community: dict[str, list[str]] | None = cache.get(DOORS_CACHE_KEY)
    if doors_by_community is None:
        doors_by_community = defaultdict(list)
        for path in Place.objects.standing().filter(kind=Kind.DOOR).values_list("path", flat=True):
            doors_by_community[get_community_path(path)].append(path)
        cache.set(DOORS_CACHE_KEY, dict(doors_by_community), DOORS_CACHE_SECONDS)
    return doors_by_community


def _suppress_small_count(count: int) -> int | None:
    return count if count == 0 or count >= MIN_PUBLIC_COUNT else None


def compute_contact_coverage(places: Iterable[Place], now: datetime) -> list[ContactCoverage]:
    """Return, per community, how many households have a contact who answers; counts below ten are withheld."""
    doors_by_community = _load_doors_by_community()
    prompt_ids = list_promptly_answering_contact_ids(now)
    contacts_by_community: dict[str, list[tuple[str, bool]]] = defaultdict(list)
    for contact_id, path in Contact.objects.filter(ends_on=None).values_list("pk", "place_path"):
        contacts_by_community[get_community_path(path)].append((path, contact_id in prompt_ids))

    grids = GridMap()
    worker_names = get_grid_worker_names(set(grids.by_path.values()), to_local_date(now))

    def has_grid_worker(door: str) -> bool:
        grid = grids.find_grid(door)
        return grid is not None and grid.pk in worker_names

    coverages = []
    for place in places:
        contacts = contacts_by_community.get(place.path, [])
        contact_paths = tuple(path for path, _is_prompt in contacts)
        prompt_paths = tuple(path for path, is_prompt in contacts if is_prompt)

        doors = doors_by_community.get(place.path, [])
        named_count = sum(door.startswith(contact_paths) or has_grid_worker(door) for door in doors)
        prompt_count = sum(door.startswith(prompt_paths) for door in doors)
        coverages.append(
            ContactCoverage(
                place=place,
                households=len(doors),
                with_contact=_suppress_small_count(named_count),
                with_prompt_contact=_suppress_small_count(prompt_count),
            )
        )

    return coverages


def select_open_contact_requests(viewer: Viewer) -> QuerySet[Ask]:
    """Return the unanswered contact requests that the viewer may see, oldest first."""
    asks = gate.filter_visible(Ask.objects.filter(answered_at=None, person__left_on=None), viewer, "list")
    return asks.select_related("contact", "person__place").order_by("asked_at", "pk")


def annotate_handlers(asks: QuerySet[Ask], today: date) -> QuerySet[Any]:
    """Give requests `handler`: the uuid of the login of the contact who was asked, or None if she is not on the staff.

    A contact is stored by name, so it is the nearest care worker of that name. A stair leader is a resident.
    """
    roles = [role.code for role in ROLES.values() if CARE_PERMISSION in role.verbs]
    grants = RoleGrant.objects.current(today).alias(home=Cast(OuterRef("person__place_path"), TextField()))
    grants = grants.filter(
        role__in=roles,
        login__is_active=True,
        login__display_name=OuterRef("contact__name"),
        home__startswith=Cast("place__path", TextField()),
    )
    nearest_login = Subquery(grants.order_by("-place__path", "pk").values("login__uuid")[:1])
    is_worker = ~Q(contact__role=Contact.Role.STAIR)
    return asks.annotate(handler=Case(When(is_worker, then=nearest_login), output_field=UUIDField()))


def select_emergency_accesses(viewer: Viewer) -> QuerySet[Emergency]:
    """Return the viewer's own unexpired emergency accesses, and those in the places the viewer reviews."""
    accesses = gate.filter_visible(Emergency.objects.all(), viewer, "list")
    return accesses.select_related("person__place").order_by("-opened_at", "-pk")


def select_emergency_accesses_to_review(viewer: Viewer) -> QuerySet[Emergency]:
    """Return the unreviewed emergency accesses that others opened in the places the viewer reviews."""
    accesses = Emergency.objects.filter(match_emergencies_in_review_scope(viewer), seen_at=None)
    return accesses.exclude(opened_by=viewer.ref)
