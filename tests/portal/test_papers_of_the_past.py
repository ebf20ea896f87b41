"""What the summary, the monthly report and the log of visits say of a period. The roll was begun on 28 December."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from datetime import date, datetime, timedelta

from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.care.models import Visit
from mulin.apps.diary.models import DiaryEntry
from mulin.core.dates import start_of_day
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.households import move_household_members
from mulin.core.people.actions.merging import find_undoable_merge, merge_people, unmerge_people
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.actions.registration import add_person
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.places.models import Place
from mulin.core.publications.results import list_results
from mulin.core.records.indicator_definitions import MonthRange, find_indicator_definition
from tests.new_street import NOW, NewStreet, read_word_text, street
from tests.news_stories import build_scope

__all__ = ["street"]

YEAR = (date(2026, 1, 1), date(2026, 12, 31))
JANUARY = start_of_day(date(2027, 1, 5))


def read_line(key: str, first: date, last: date, now: datetime = JANUARY) -> str:
    results = list_results(replace(build_scope(first, last), now=now))
    return "".join(result.text for result in results if result.key == key)


def enter_pairs(street: NewStreet) -> None:
    text = "高立群 钱美芳 2021年3月\n高立群 孙国平 2021年3月"
    street.open("/desk/care/").follow("批量登记结对").submit(text=text, agreed="on")


def test_last_years_summary_opens_with_last_years_residents(street: NewStreet) -> None:
    person = Person.objects.get(name="钱美芳")
    record_departure(person=person, died=True, by=SYSTEM, now=JANUARY)
    for name in ("补录甲", "补录乙"):
        add_person(name=name, place=person.place, by=SYSTEM, now=JANUARY)

    assert read_line("roll", *YEAR) == "截至12月31日，百果街道有居民11户、11人，其中60岁及以上老人11人。"
    assert "、12人，" in read_line("roll", JANUARY.date(), JANUARY.date())


def test_two_households_that_have_joined_since_are_still_two_in_last_years_summary(street: NewStreet) -> None:
    person = Person.objects.get(name="钱美芳")
    host = Person.objects.get(name="孙国平")
    move_household_members(people=[person], to=host.place, joins=host.household, relations={}, by=SYSTEM, now=JANUARY)

    assert "居民11户、11人" in read_line("roll", *YEAR)
    assert "居民10户、11人" in read_line("roll", JANUARY.date(), JANUARY.date())


def test_a_roll_does_not_answer_for_a_day_before_its_first(street: NewStreet) -> None:
    opening = read_line("roll", date(2024, 1, 1), date(2024, 12, 31))

    assert opening == "居民档案自2026年12月28日起登记，此前的人数无法得知。"
    assert "2024-12-31 的实际情况无法得知" in street.open("/desk/people/?on=2024-12-31").text


def test_a_merge_keeps_the_earlier_home_in_the_past_until_it_is_undone(street: NewStreet) -> None:
    first_record = Person.objects.get(name="钱美芳")
    new_home = Person.objects.get(name="孙国平").place
    second_record = add_person(name="钱美芳", place=new_home, by=SYSTEM, now=JANUARY)

    def list_names(door: Place, day: date) -> list[str]:
        roll = PastRoll(day)
        people = roll.select_people_of_area(door.path).filter(roll.build_known_resident_filter())
        return sorted(person.name for person in people)

    kept = merge_people(keep=second_record, other=first_record, by=SYSTEM, now=JANUARY)
    assert list_names(first_record.place, YEAR[1]) == ["钱美芳"]
    assert list_names(new_home, YEAR[1]) == ["孙国平"]
    assert list_names(new_home, JANUARY.date()) == ["孙国平", "钱美芳"]

    unmerge_people(merge=find_undoable_merge(kept), by=SYSTEM, now=JANUARY + timedelta(hours=1))
    assert list_names(first_record.place, YEAR[1]) == ["钱美芳"]
    assert not PastRoll(YEAR[1]).load_former_paths()


def test_an_erasure_ends_a_pair_and_leaves_last_years_number(street: NewStreet) -> None:
    enter_pairs(street)
    today = (JANUARY.date(), JANUARY.date())

    erase_person(person=Person.objects.get(name="钱美芳"), by=SYSTEM, now=JANUARY)
    assert read_line("pairs", *YEAR) == "截至12月31日，1名帮扶人与2名居民结对。"
    assert read_line("pairs", *today) == "截至1月5日，1名帮扶人与1名居民结对。"

    erase_person(person=Person.objects.get(name="高立群"), by=SYSTEM, now=JANUARY)
    assert read_line("pairs", *YEAR) == "截至12月31日，1名帮扶人与2名居民结对。"
    assert read_line("pairs", *today) == ""
    assert read_line("pairs", date(2020, 1, 1), date(2020, 12, 31)) == ""


def test_pairs_without_visits_are_a_problem_of_the_month(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    enter_pairs(street)
    assert read_line("unpaired", *YEAR) == ""  # they are years old, but were entered three days before

    time_machine.move_to(NOW + timedelta(days=65))
    street.sign_everybody_out()
    visit = {"person-1": "钱美芳", "day-1": "2027-02-10", "helper-1": "高立群"}
    street.open("/desk/care/visits/").follow("录入帮扶记录表").submit(**visit)
    assert timezone.localdate() == date(2027, 3, 3)

    page = street.open("/office/month/2027-02/")
    paper = read_word_text(page.follow("导出 Word").content)
    work = "截至2月28日，1名帮扶人与2名居民结对。1名帮扶人上门走访1次，看望居民1人。"
    problem = "截至2月28日，1名已结对的居民超过一个月没有帮扶人走访记录。"
    assert f"其他各项工作\n1. {work}\n" in paper
    assert f"存在的问题\n1. {problem}" in paper
    assert work in page.text
    assert problem in street.open("/desk/worklog/summary/?from=2027-02-01&to=2027-02-28").text


def test_the_log_of_visits_says_what_was_found_but_holds_no_private_note(street: NewStreet) -> None:
    for day, text in (("2026-12-20", "家里漏水，已报修。"), ("2026-12-21", "只写给自己看。")):
        street.open("/desk/diary/write/").submit(door="钱美芳", how="visit", result="seen", on=day, text=text)
    DiaryEntry.objects.filter(text__startswith="家里").update(is_shared=True)
    DiaryEntry.objects.filter(text__startswith="只写").update(is_shared=False)
    visit = {"person-1": "孙国平", "day-1": "2026-12-22", "helper-1": "高立群"}
    street.open("/desk/care/visits/").follow("录入帮扶记录表").submit(**visit)
    Visit.objects.update(outcome="thing")

    lines = read_word_text(street.open("/desk/worklog/visits/").follow("下载台账").content).splitlines()

    assert [line.rpartition("|")[2] for line in lines[2:]] == ["走访情况", "家里漏水，已报修。", "", "有事要社区办"]


def test_those_who_were_only_counted_stand_beside_the_share_who_came(street: NewStreet) -> None:
    street.write_up(category="activity", title="睦邻节", day="2026-12-22", headcount=320)
    came = find_indicator_definition("came", 1)

    observations = Counter(came.count(MonthRange(*YEAR)))

    assert sum(count for item, count in observations.items() if item.silent) == 320
