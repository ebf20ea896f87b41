"""A form gets what the roll knows of a landlord and of a departure, and Mulin asks once for what it was never told."""

from __future__ import annotations

from datetime import date

from django.utils import timezone

from mulin.core.access.models import Look
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.people import facts
from mulin.core.people.actions import record_departure, withdraw_consent
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.browsing import Page
from tests.core.imports.test_shape import build_form_file, download_rows
from tests.mission.installation import ADMIN, WORKER, Installation
from tests.mission.test_handed_steps import lone_site as lone_site  # noqa: PLC0414 - a fixture


def upload_form(site: Installation, rows: str) -> Page:
    return site.open("/desk/sheets/?do=upload", WORKER).submit(file=build_form_file(rows))


def test_a_lone_community_is_asked_for_its_sub_district_once(lone_site: Installation) -> None:
    page = upload_form(lone_site, "核对表 姓名|所属街道|区县 贺敏||")
    assert "表中要填所属区县、所属街道，系统中还没有" in page.text

    page = page.follow("现在填写").submit(street="白果街道", district="临江区")
    assert download_rows(page)[2] == ["贺敏", "白果街道", "临江区"]

    community = Place.objects.get(kind="community")
    lone_site.open(f"/desk/places/{community.uuid}/?do=areas", ADMIN).submit(street="银杏街道")
    page = upload_form(lone_site, "名单 街道：|| 姓名|性别|市 贺敏||")
    assert "表中要填所属市，系统中还没有" in page.text
    assert download_rows(page)[1][0] == "街道：银杏街道"


def test_landlords_second_numbers_and_days_of_departure(small_site: Installation) -> None:
    roll = ("姓名,门牌,备用电话,房东,房东电话", "甄一心,桂花园1幢901室,13900001232,钱有房,13900001231")
    small_site.import_list("people", WORKER, *roll, "禹二喜,桂花园1幢902室,,,", "祁三多,桂花园1幢902室,,,")

    page = upload_form(small_site, "核对表 姓名|房东|联系电话|备用电话 甄一心|||")
    assert "139****1231" in page.text
    assert "1390000123" not in page.text
    assert download_rows(page)[2] == ["甄一心", "钱有房", "13900001231", "13900001232"]
    look = Look.objects.filter(subject=Person.with_guests.get(name="钱有房").uuid, field="phone").last()
    assert look is not None

    now = timezone.now()
    people = Person.objects.filter(name__in=["甄一心", "禹二喜", "祁三多"]).order_by("pk")
    viewer = get_viewer_by_ref(look.viewer, today=now.date())

    withdraw_consent(person=people.get(name="甄一心"), purpose="contact", by=viewer, now=now)
    page = upload_form(small_site, "核对表 姓名|房东|联系电话|备用电话 甄一心|||")
    assert "139****1232" not in page.text
    assert download_rows(page)[2] == ["甄一心", "钱有房", "13900001231", None]

    def load_days(day: date | None) -> list[list[object]]:
        values = facts.load_fact_values(people, ["moved_on", "died_on", "left_on"], viewer=viewer, now=now, day=day)
        return [list(values[person.pk].values()) for person in people]

    moved = date(2026, 3, 2)
    died = date(2026, 4, 3)
    record_departure(person=people.get(name="禹二喜"), on=moved, by=viewer, now=now)
    record_departure(person=people.get(name="祁三多"), on=died, died=True, by=viewer, now=now)
    people = people.all()
    assert load_days(None) == [[None, None, None], [moved, None, moved], [None, died, died]]
    assert load_days(date(2026, 4, 2))[2] == [None, None, None]
