"""Pages of lending (books, a ladder that two people want, a box, a stocktake) and of skills."""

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
    station, other_station = (
        stations_actions.open_lending_station(
            facility=create_facility(name, Place.objects.get(path=f"BG/{code}/")),
            group=Group.objects.get(key=f"{code}:committee"),
            **acting,
        )
        for code, name in (("GH", "桂花图书室"), ("YX", "银杏书屋"))
    )

    wang = _person()
    li = Person.objects.get(name="李志强")
    book, returned_book, _third, ladder = (
        cataloguing.add_catalogue_item(facts=facts, station=station, **acting)
        for facts in (
            ItemDetails("老街往事", author="某某", call_number="I247/1"),
            ItemDetails("家常豆腐"),
            ItemDetails("楷书入门"),
            ItemDetails("人字梯", "tool", about="要有人扶着。"),
        )
    )
    for copy, days in ((returned_book, 60), (book, 40)):
        lending.lend_copy(copy=copy, person=wang, station=station, by=SYSTEM, now=acting["now"] - timedelta(days=days))

    lending.return_copy(copy=returned_book, station=station, **acting)
    waiting_list.request_book(item=book.item, person=li, station=station, **acting)

    day = timezone.localdate() + timedelta(days=2)
    for person in (wang, li):
        reservations.reserve_item(
            item=ladder.item,
            person=person,
            wish=reservations.RequestedPeriod(day, day, weeks=2),
            words="换灯",
            **acting,
        )

    boxes.create_book_box(station=station, target=other_station, fill=1, **acting)
    stocktaking.record_stocktake_scans(station=station, scans=[returned_book.barcode, "4711"], **acting)

    cart = cataloguing.add_catalogue_item(facts=ItemDetails("手推车", "tool"), station=station, **acting)
    (cart_loan,) = reservations.reserve_item(
        item=cart.item, person=wang, wish=reservations.RequestedPeriod(day, day), **acting
    )
    reservations.approve_reservation(loan=cart_loan, **acting)
    cataloguing.update_copy_state_and_barcode(copy=cart, state="broken", barcode=cart.barcode, **acting)  # a setback
    skills.publish_skill(person=li, called="老李", service="repairs", words="收音机不响了找我", agreed=True, **acting)


def name_first(model, **lookup):
    return lambda: {"uuid": model.objects.filter(**lookup).earliest("pk").uuid}


worker = partial(page, sign_in=as_worker, desk=True)
page("sharing:catalogue")
page("sharing:fair")
page("sharing:item", name_first(Item, kind="tool"), sign_in=as_resident)
page("sharing:mine", sign_in=as_resident)
page("timebank:skills", sign_in=as_resident)
page("timebank:skill", name_first(Skill), sign_in=as_resident)
for _name in ("sharing:line", "sharing:open", "imports:books"):
    worker(_name)
for _name in ("add", "loans", "boxes", "stocktake", "rules", "stock"):
    worker(f"sharing:{_name}", name_first(Station))
worker("sharing:edit", name_first(Item))
worker("sharing:loan", name_first(Loan, item__kind="tool"))
worker("sharing:box", name_first(Box))
worker("notifications:setback", name_first(Setback))
worker("sharing:edit", name_first(Item), query="?do=copy")
worker("sharing:rules", name_first(Station), query="?do=rule")
not_a_page("sharing:sheet", "a PDF")
not_a_page("sharing:photo", "a photo")
not_a_page("imports:books_form", "a CSV")
