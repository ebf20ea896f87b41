"""The installation with which a life begins: `mulin init`, and then the pages of setting up."""

from __future__ import annotations

from tests.mission import installation
from tests.mission.installation import ADMIN, COLLEAGUE, FORTY_RESIDENTS, OFFICE, SECRETARY, VILLAGE_WORKER, WORKER
from tests.simulation import recipes
from tests.simulation.account import Account
from tests.simulation.community import Community
from tests.simulation.tables import filter_rows

UNIT_WORKER = "孟师傅"
SUPERVISOR = "骆清和"
SPARE_RESIDENTS = FORTY_RESIDENTS[30:]  # in no recipe, and not in the branch
LONE_STAFF = (f"{SECRETARY} 书记 桂花社区", f"{WORKER} 社工 桂花社区", f"{SUPERVISOR} 居务监督员 桂花社区")
STREET_STAFF = (*LONE_STAFF, f"{COLLEAGUE} 社工 桂花社区", f"{VILLAGE_WORKER} 社工 荷塘村", f"{OFFICE} 街道办")


def set_up_places_and_people(*, is_street: bool) -> None:
    communities = ["桂花社区 0571-88001234", "荷塘村"] if is_street else ["桂花社区 0571-88001234"]
    site = installation.set_up_street(communities, STREET_STAFF if is_street else LONE_STAFF)
    installation.add_residents(site, FORTY_RESIDENTS, installation.THIRTY_PARTY_MEMBERS)
    site.open("/desk/logins/new/unit/", ADMIN).submit(display_name=UNIT_WORKER, username=UNIT_WORKER, group="安和物业")


def open_account() -> Account:
    account = Account(list(FORTY_RESIDENTS[:30]), list(SPARE_RESIDENTS))
    for person in filter_rows("people.Person", name__in=SPARE_RESIDENTS):
        account.record_urls[person.name] = f"/desk/people/{person.uuid}/"
    return account


def map_logins() -> dict[str, int]:
    return dict(filter_rows("access.Login").values_list("username", "pk"))


def issue_cards(community: Community) -> None:
    for name in community.account.residents[:2]:
        recipes.issue_card(community, name)
