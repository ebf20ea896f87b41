"""The installation with which a life begins: `mulin init` and then the pages of setting up, or the demo."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from tests.mission import installation
from tests.mission.installation import ADMIN, COLLEAGUE, FORTY_RESIDENTS, OFFICE, SECRETARY, VILLAGE_WORKER, WORKER
from tests.simulation import recipes
from tests.simulation.account import Account
from tests.simulation.community import Community
from tests.simulation.tables import filter_rows

UNIT_WORKER = "孟师傅"
SUPERVISOR = "骆清和"
REGULAR_COUNT = 30  # the other ten residents are spare: in no recipe, and not in the branch
LONE_STAFF = (f"{SECRETARY} 书记 桂花社区", f"{WORKER} 社工 桂花社区", f"{SUPERVISOR} 居务监督员 桂花社区")
STREET_STAFF = (*LONE_STAFF, f"{COLLEAGUE} 社工 桂花社区", f"{VILLAGE_WORKER} 社工 荷塘村", f"{OFFICE} 街道办")
# Whose login each user of the simulation takes in the demo
DEMO_USERNAMES = {
    ADMIN: "steward",
    SECRETARY: "gh-secretary",
    WORKER: "gh-worker",
    COLLEAGUE: "gh-worker2",
    VILLAGE_WORKER: "ht-worker",
    OFFICE: "office-1",
    UNIT_WORKER: "gh-property",
}


def set_up_places_and_people(*, is_street: bool) -> None:
    communities = ["桂花社区 0571-88001234", "荷塘村"] if is_street else ["桂花社区 0571-88001234"]
    site = installation.set_up_street(communities, STREET_STAFF if is_street else LONE_STAFF)
    installation.add_residents(site, FORTY_RESIDENTS, installation.THIRTY_PARTY_MEMBERS)
    site.open("/desk/logins/new/unit/", ADMIN).submit(display_name=UNIT_WORKER, username=UNIT_WORKER, group="安和物业")


def open_account(names: Sequence[str]) -> Account:
    account = Account(list(names[:REGULAR_COUNT]), list(names[REGULAR_COUNT:]))
    for person in filter_rows("people.Person", name__in=account.spare_residents):
        account.record_urls[person.name] = f"/desk/people/{person.uuid}/"
    return account


def map_logins() -> dict[str, int]:
    return dict(filter_rows("access.Login").values_list("username", "pk"))


def map_demo_logins() -> dict[str, int]:
    login_ids = map_logins()
    return {user: login_ids[username] for user, username in DEMO_USERNAMES.items()}


def choose_demo_residents() -> list[str]:
    """Return forty adults of the demo's first community who have no card yet, and whose names are nobody else's."""
    name_counts = Counter(filter_rows("people.Person").values_list("name", flat=True))
    card_holders = filter_rows("access.Login", person__isnull=False).values("person")
    adults = filter_rows("people.Person", place_path__contains="/GH/", left_on=None, guest=False, birth_year__lt=2000)
    names = adults.exclude(pk__in=card_holders).values_list("name", flat=True)

    # A name of two characters may be the beginning of another.
    distinct_names = [name for name in names if name_counts[name] == 1 and len(name) > 2]
    return distinct_names[: len(FORTY_RESIDENTS)]


def issue_cards(community: Community) -> None:
    for name in community.account.residents[:2]:
        recipes.issue_card(community, name)
