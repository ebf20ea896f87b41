"""The lists and records of a station, as its keepers use them.

`town` has two lending stations, `city` and `village`. `town.keeper` is the resident who keeps the second. `add_item`
puts a copy in the city's station unless it is given another.
"""

from __future__ import annotations

from django.urls import reverse

from mulin.apps.sharing.models import Box, Copy, Loan, Stocktake
from mulin.core.access.models import Look
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from tests.apps.sharing.station_setup import DAY, Town, is_register_consistent, sign_in_with_card
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.staff_pages import read_offered_actions


def test_a_keeper_with_a_card_gets_the_residents_frame_and_no_telephones(town: Town) -> None:
    town.lend(town.add_item("老街", town.village), town.world.wang)
    address = reverse("sharing:loans", args=[town.village.uuid])
    page = sign_in_with_card(town.keeper).get(address)
    template_names = {template.name for template in page.templates}

    assert "base.html" in template_names
    assert "desk.html" not in template_names
    assert "王桂芳" in page.text
    assert "拨打" not in page.text

    office = signed_in("office-1", "office", town.world.street)
    assert "拨打" in office.get(address).text


def test_the_export_follows_the_search_and_is_logged_for_the_borrower(town: Town) -> None:
    for title, person in (("老街", town.world.wang), ("新街", town.world.li)):
        town.lend(town.add_item(title, town.village), person)
    address = reverse("sharing:loans", args=[town.village.uuid])

    assert "Content-Disposition" not in sign_in_with_card(town.keeper).get(address, {"save": "csv"})

    worker = signed_in("office-1", "office", town.world.street)
    csv_text = worker.get(address, {"q": "老街", "save": "csv"}).content.decode()
    assert "王桂芳" in csv_text
    assert "李志强" not in csv_text
    assert list(Look.objects.values_list("subject", "field")) == [(town.world.wang.uuid, "loans")]


def test_several_loans_are_renewed_at_once_and_a_refusal_names_its_book(town: Town) -> None:
    renewable_loan = town.lend(town.add_item("老街", town.village), town.world.wang).loan
    exhausted_loan = town.lend(town.add_item("新街", town.village), town.world.wang).loan
    Loan.objects.filter(pk=exhausted_loan.pk).update(renewals=9)
    Loan.objects.update(due_on=town.now.date(), out_at=town.now - 9 * DAY)
    form_values = {"do": "renew", "id": [renewable_loan.uuid, exhausted_loan.uuid]}
    keeper = sign_in_with_card(town.keeper)

    page = keeper.post(reverse("sharing:loans", args=[town.village.uuid]), form_values, follow=True).text

    assert list(Loan.objects.order_by("pk").values_list("renewals", flat=True)) == [1, 9]
    assert "《老街》已续借至" in page
    assert "《新街》：" in page


def test_a_loan_to_somebody_who_has_died_is_not_renewed_with_the_others(town: Town) -> None:
    loan = town.lend(town.add_item("老街", town.village), town.world.wang).loan
    Loan.objects.update(due_on=town.now.date(), out_at=town.now - 9 * DAY)
    record_departure(person=town.world.wang, died=True, **town.how)
    address = reverse("sharing:loans", args=[town.village.uuid])

    page = sign_in_with_card(town.keeper).post(address, {"do": "renew", "id": [loan.uuid]}, follow=True).text

    assert "《老街》：档案显示“王桂芳”已去世" in page
    assert Loan.objects.get().renewals == 0


def test_the_form_for_a_new_station_leads_to_registering_its_group(town: Town) -> None:
    worker_page = signed_in("gh-worker", "worker", town.world.gh).get(reverse("sharing:open")).text
    office_page = signed_in("office-1", "office", town.world.street).get(reverse("sharing:open")).text

    assert "请社区书记在“单位与组织”中登记" in worker_page
    assert "/desk/groups/new/" not in worker_page
    assert '<a href="/desk/groups/new/">新增单位</a>' in office_page


def test_a_box_is_packed_sent_and_taken_in_from_its_record(town: Town) -> None:
    book = town.add_item("老街")
    unpacked_book = town.add_item("新街")
    city_keeper = signed_in("gh-worker", "worker", town.world.gh)
    village_keeper = sign_in_with_card(town.keeper)
    boxes_url = reverse("sharing:boxes", args=[town.city.uuid])
    # `fill` is the number of books to be packed automatically, so this box begins empty.
    address = city_keeper.post(boxes_url, {"target": town.village.uuid, "fill": 0}).url
    city_keeper.post(address, {"do": "pack", "code": f"{book.barcode}\n{unpacked_book.barcode}"})
    city_keeper.post(address, {"do": "unpack", "code": unpacked_book.barcode})

    assert village_keeper.get(address).context["action_menu"].primary is None

    # "move" sends the box when the sender posts it, and takes it in when the receiver does.
    city_keeper.post(address, {"do": "move"})
    assert village_keeper.get(address).context["action_menu"].primary.label == "签收书箱"

    village_keeper.post(address, {"do": "move"})
    assert Box.objects.get().sent_at is None  # it is set only while the box is on its way
    assert list(Copy.objects.filter(station=town.village)) == [book]
    assert is_register_consistent()


def test_a_stocktake_is_scanned_and_finished(town: Town) -> None:
    book = town.add_item("老街", town.village)
    keeper = sign_in_with_card(town.keeper)
    address = reverse("sharing:stocktake", args=[town.village.uuid])
    keeper.post(address, {"do": "scan", "code": book.barcode})

    assert keeper.get(address, {"do": "finish"}).status_code == 200
    assert Stocktake.objects.get().ended_at is None

    keeper.post(address, {"do": "finish"})
    assert Stocktake.objects.values_list("seen", "missing").get() == (1, 0)


def test_no_list_sends_a_query_per_row(town: Town) -> None:
    for number in range(5):
        town.lend(town.add_item(f"书{number}", town.village), town.world.wang)
    keeper = sign_in_with_card(town.keeper)
    for name in ("loans", "stock"):
        with no_query_per_row():
            response = keeper.get(reverse(f"sharing:{name}", args=[town.village.uuid]))
            assert len(response.context["page"]) == 5


def test_the_history_of_rules_gives_the_terms_on_one_line(town: Town) -> None:
    town.set_rule("2027-03-05", most=5, days=30, renewals=2, least_age=6, source="居委会定的")

    office = signed_in("office-1", "office", town.world.street)
    page = office.get(reverse("sharing:rules", args=[town.city.uuid]))

    assert "<p>每次限借 5 件，借期 30 天。 可续借 2 次。 须年满 6 岁。<br>居委会定的</p>" in page.text


def test_a_pickup_from_home_is_not_offered_once_the_borrower_has_left(town: Town) -> None:
    town.lend(town.add_item("老街", town.village), town.world.wang)
    address = reverse("sharing:loan", args=[Loan.objects.get().uuid])
    office = signed_in("office-1", "office", town.world.street)
    assert "fetch" in read_offered_actions(office.get(address).text)

    Person.objects.filter(pk=town.world.wang.pk).update(left_on=town.now.date())

    assert "fetch" not in read_offered_actions(office.get(address).text)
