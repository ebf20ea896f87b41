"""Pages of lending (books, a ladder that two people want, a box, a stocktake) and of skills.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from django.utils import timezone

from mulin.apps.sharing.actions import boxes, cataloguing, lending, reservations, stocktaking, waiting_list
from mulin.apps.sharing.actions import stations as stations_actions
from mulin.apps.sharing.actions.cataloguing import ItemDetails
from mulin.apps.sharing.models import Box, Item, Loan, Station
from mulin.apps.timebank.actions import skills
from mulin.apps.timebank.models import Skill
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.notifications.models import Setback
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.sharing.station_setup import create_facility
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_access import _person, as_resident
from tests.pages.samples_voice import as_worker


@world
def create_lending_stations() -> None:
    acting = {"by": SYSTEM, "now": timezone.now()}

    def open_station(community_code, name):
        facility = create_facility(name, Place.objects.get(path=f"BG/{community_code}/"))
        committee = Group.objects.get(key=f"{community_code}:committee")
        return stations_actions.open_lending_station(facility=facility, group=committee, **acting)

    station = open_station("GH", "桂花图书室")
    other_station = open_station("YX", "银杏书屋")

    wang = _person()  # the community's first resident
    li = Person.objects.get(name="李志强")
    add_item = partial(cataloguing.add_catalogue_item, station=station, **acting)
    book = add_item(facts=ItemDetails("老街往事", author="某某", call_number="I247/1"))
    returned_book = add_item(facts=ItemDetails("家常豆腐"))
    add_item(facts=ItemDetails("楷书入门"))
    ladder = add_item(facts=ItemDetails("人字梯", "tool", about="要有人扶着。"))

    # Wang borrowed two books some weeks ago. She returns one, and Li waits for the other.
    for copy, days_ago in ((returned_book, 60), (book, 40)):
        lent_at = acting["now"] - timedelta(days=days_ago)
        lending.lend_copy(copy=copy, person=wang, station=station, by=SYSTEM, now=lent_at)

    lending.return_copy(copy=returned_book, station=station, **acting)
    waiting_list.request_book(item=book.item, person=li, station=station, **acting)

    # Both ask for the ladder on the same days.
    day = timezone.localdate() + timedelta(days=2)
    for person in (wang, li):
        reservations.reserve_item(
            item=ladder.item,
            person=person,
            wish=reservations.RequestedPeriod(day, day, weeks=2),
            words="换灯",
            **acting,
        )

    # A box with one book goes to the other station, and a stocktake scans a known barcode and an unknown one.
    boxes.create_book_box(station=station, target=other_station, fill=1, **acting)
    stocktaking.record_stocktake_scans(station=station, scans=[returned_book.barcode, "4711"], **acting)

    # The cart breaks after it was promised to Wang. That makes a `Setback`: a promise that cannot now be kept.
    cart = add_item(facts=ItemDetails("手推车", "tool"))
    (cart_loan,) = reservations.reserve_item(
        item=cart.item, person=wang, wish=reservations.RequestedPeriod(day, day), **acting
    )
    reservations.approve_reservation(loan=cart_loan, **acting)
    cataloguing.update_copy_state_and_barcode(copy=cart, state="broken", barcode=cart.barcode, **acting)

    skills.publish_skill(person=li, called="老李", service="repairs", words="收音机不响了找我", agreed=True, **acting)


def first_row_arguments_for(model, **lookup):
    """Return a function that gives the URL arguments of the first row that matches."""
    return lambda: {"uuid": model.objects.filter(**lookup).earliest("pk").uuid}


worker_page = partial(page, sign_in=as_worker, desk=True)
page("sharing:catalogue")
page("sharing:fair")
page("sharing:item", first_row_arguments_for(Item, kind="tool"), sign_in=as_resident)
page("sharing:mine", sign_in=as_resident)
page("timebank:skills", sign_in=as_resident)
page("timebank:skill", first_row_arguments_for(Skill), sign_in=as_resident)
for _name in ("sharing:line", "sharing:open", "imports:books"):
    worker_page(_name)
for _name in ("add", "loans", "boxes", "stocktake", "rules", "stock"):
    worker_page(f"sharing:{_name}", first_row_arguments_for(Station))
worker_page("sharing:edit", first_row_arguments_for(Item))
worker_page("sharing:loan", first_row_arguments_for(Loan, item__kind="tool"))
worker_page("sharing:box", first_row_arguments_for(Box))
worker_page("notifications:setback", first_row_arguments_for(Setback))
worker_page("sharing:edit", first_row_arguments_for(Item), query="?do=copy")
worker_page("sharing:rules", first_row_arguments_for(Station), query="?do=rule")
not_a_page("sharing:sheet", "a PDF")
not_a_page("sharing:photo", "a photo")
not_a_page("imports:books_form", "a CSV")
