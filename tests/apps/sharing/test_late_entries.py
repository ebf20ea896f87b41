"""Loans and book boxes that were noted on paper take their day. They are typed on 16 December 2026."""

from __future__ import annotations

from datetime import date

import pytest
from django.urls import reverse
from time_machine import TimeMachineFixture

from mulin.apps.sharing.actions import boxes
from mulin.apps.sharing.models import Loan
from tests.apps.sharing.station_setup import Town, get_card_number, is_register_consistent, sign_in_with_card
from tests.browsing import Page


@pytest.fixture
def counter(town: Town, time_machine: TimeMachineFixture) -> Page:
    time_machine.move_to("2026-12-16T11:00+08:00")
    return Page(sign_in_with_card(town.keeper), "/desk/lend/")


def test_the_counter_keeps_an_earlier_day_until_it_is_ended(town: Town, counter: Page) -> None:
    book = town.add_item("老街", town.village)
    card = get_card_number(town.world.wang)
    assert "日期不能晚于今天" in counter.send(code=card, on="2026-12-17").text

    page = counter.submit(code=card, on="2026-11-02").submit(code=book.barcode)
    assert "正在补记11月2日的借还" in page.text
    assert Loan.objects.get().due_on == date(2026, 12, 1)

    page = page.submit(code=book.barcode, on="2026-11-10").follow("下一位")
    assert Loan.objects.get().due_on == date(2026, 12, 9)
    assert "日期须在 11月2日" in page.send(code=book.barcode, on="2026-11-01").text

    page = page.submit(code=book.barcode, on="2026-12-09")
    loan = Loan.objects.get(out_at__date=date(2026, 11, 2), closed_at__date=date(2026, 12, 9))
    assert page.open(reverse("sharing:loan", args=[loan.uuid])).text.count("原为 2026年12月16日") == 3
    assert "已记为借给他人" in page.submit(code=card, on="2026-12-08").send(code=book.barcode).text

    page.follow("结束补记").submit(code=card).submit(code=book.barcode)
    assert Loan.objects.filter(state="out", out_at__date=date(2026, 12, 16)).count() == 1
    assert is_register_consistent()


def test_a_box_is_sent_and_received_on_earlier_days(town: Town, counter: Page) -> None:
    town.add_item("老街")
    box = boxes.create_book_box(station=town.city, target=town.village, fill=1, **town.how)
    boxes.send_or_receive_book_box(box=box, station=town.city, on=date(2026, 3, 1), **town.how)
    url = reverse("sharing:box", args=[box.uuid])
    form = counter.open(url).follow("签收书箱")
    assert "日期须在 3月1日" in form.send(on="2026-02-28").text

    form.submit(on="2026-12-03")

    assert "到站日期：原为 2026年12月16日，更正为 2026年12月3日" in counter.open(url).text
