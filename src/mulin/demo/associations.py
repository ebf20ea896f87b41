"""The demo's 61 residents' associations, a few published lessons, and an article that praises a resident."""

from __future__ import annotations

import random
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

from mulin.apps.culture.actions import associations, attendance, lessons, planning
from mulin.apps.culture.actions.associations import AssociationProfile
from mulin.apps.culture.models import Activity, Association
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations as associations_rules
from mulin.apps.press.actions import article_review, praise
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.voice.actions import intake
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.records import money
from mulin.core.records.writing import write_to_register
from mulin.demo import stories
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date

Timeline = Iterator[datetime]
REGISTERED = "百果助老协会"
DORMANT = "采茶戏班"
CHOIR = "桂花合唱团"
CREDIT_CODE = "51000000MJ0000001" + associations_rules.compute_credit_check_character(
    "51000000MJ0000001"
)  # of a region that does not exist
UNFILED_MEMBER_COUNTS = {"流浪猫绝育小组": 6, "河畔儿童议事会": 11}  # and how many have joined
SPENT = {
    CHOIR: ("歌本三十册", 360_00),
    "桂花书画社": ("红纸和墨汁", 285_50),
    "鲜花护绿队": ("月季苗六十棵", 540_00),
    "老师傅修理队": ("磨刀石和伞骨", 196_00),
    "银杏送餐队": ("保温箱四只", 472_00),
    REGISTERED: ("急救培训的讲课费", 800_00),
}
TEN_AM = timedelta(hours=10)


@cache
def _load_association_data() -> dict[str, Any]:
    return stories.read_toml_file(Path(__file__).with_suffix(".toml"))


def _group_adults_by_community(stage: DemoContext) -> dict[str, list[Person]]:
    """Return residents aged 31 to 79 by community code, and all of them under the empty code."""
    found: dict[str, list[Person]] = {"": []}
    for (home, _name), person in stage.people.items():
        if person.birth_year and 30 < stage.today.year - person.birth_year < 80:
            found.setdefault(home.partition(" ")[0], []).append(person)
            found[""].append(person)
    return found


def seed_associations(stage: DemoContext, communities: set[str], now: datetime) -> None:
    """Create the associations with backdated filings; those with too few members stay unfiled."""
    with write_to_register(by=SYSTEM, now=now):
        _create_associations(stage, communities, now)


def _create_associations(stage: DemoContext, communities: set[str], now: datetime) -> None:
    grown = _group_adults_by_community(stage)
    office = stage.cast.get_office_member(2)
    for kind in Association.Kind.values:
        for code, name, purpose, meets, *field in _load_association_data()[kind]:
            if code and code not in communities:
                continue
            chance = random.Random(name)  # noqa: S311
            size = UNFILED_MEMBER_COUNTS.get(name) or (56 if name == REGISTERED else chance.randint(10, 18))
            members = chance.sample(grown[code], min(size, len(grown[code])))
            if name == CHOIR:  # led by the resident whose card the demo offers
                cards = {viewer.person for (home, _name), viewer in stage.cards.items() if home == code}
                members = [*(one for one in stage.people.values() if str(one.uuid) in cards), *members]
            usual = "leisure" if kind == "culture" else "service"
            row = associations.found_association(
                about=AssociationProfile(
                    name, kind, next(iter(field), usual), purpose, meets, "住在附近的都可以，不收钱"
                ),
                place=stage.ground.communities[code] if code else stage.ground.street,
                leader=members[0],
                members=members,
                by=stage.cast.get_worker(code, 0) if code else office,
                now=now,
            )
            step = associations_rules.REGISTERED if name == REGISTERED else associations_rules.FILED
            terms = associations_rules.DEFAULT_REQUIREMENTS[step]
            if name not in UNFILED_MEMBER_COUNTS and len(members) >= terms.members:
                associations.record_association_filing(
                    number=row.number, step=step, papers=terms.papers, fen=terms.fen, code=CREDIT_CODE,
                    on=to_local_date(now) - timedelta(days=chance.randint(60, 2500)), by=office, now=now,
                )  # fmt: skip
            stage.done += 2


def _seed_association_events(stage: DemoContext) -> Timeline:
    """Seed grants and purchases, one suspended association, one filing request and this year's accounts."""
    office = stage.cast.get_office_member(2)
    rows = {
        row.group.name: row
        for row in queries.get_association_queryset().filter(group__name__in=[*SPENT, DORMANT, *UNFILED_MEMBER_COUNTS])
    }
    spending = [(rows[name], *bought) for name, bought in SPENT.items() if name in rows]
    yield (now := start_of_day(get_demo_date(stage.today, 120)) + TEN_AM)
    day = to_local_date(now)
    sums = [
        (row.thread, money.MoneyLineInput("grant", 1000_00, day, True, "街道的社团扶持金"))
        for row, _what, _fen in spending
    ]
    sums += [(row.thread, money.MoneyLineInput("goods", fen, day, False, what)) for row, what, fen in spending]
    money.record_money_for_threads(sums, by=office, now=now)
    yield (now := start_of_day(get_demo_date(stage.today, 280)) + TEN_AM)
    if DORMANT in rows and rows[DORMANT].state == associations_rules.FILED:
        why = "拉琴的师傅去外地带孙子了，开春再排。"
        associations.suspend_or_close_association(
            number=rows[DORMANT].number, why=why, for_good=False, by=office, now=now
        )
    yield (now := start_of_day(get_demo_date(stage.today, YEAR - 1)) + timedelta(hours=16))
    with write_to_register(by=office, now=now):
        for row, _what, _fen in spending:
            associations.post_annual_account(number=row.number, year=to_local_date(now).year, by=office, now=now)
    for name in UNFILED_MEMBER_COUNTS.keys() & rows.keys():
        if (
            queries.list_current_memberships(rows[name]).count()
            >= associations_rules.DEFAULT_REQUIREMENTS[associations_rules.FILED].members
        ):
            associations.request_association_filing(
                number=rows[name].number, by=stage.cast.get_worker("HB", 0), now=now
            )
    stage.done += len(spending) + 3


def _seed_choir_rehearsals(stage: DemoContext) -> Timeline:
    """Seed eight past and four future Tuesday choir rehearsals, so that the choir's report has data."""
    if (row := queries.get_association_queryset().filter(group__name=CHOIR).first()) is None:
        return
    first = stage.today - timedelta(days=(stage.today.weekday() - 2) % 7 + 1 + 49)
    mornings = [start_of_day(first + timedelta(weeks=week)) + timedelta(hours=9) for week in range(12)]
    worker = stage.cast.get_worker("GH", 1)
    chance = random.Random(CHOIR)  # noqa: S311
    yield (now := mornings[0] - timedelta(days=5))
    when = [planning.OccasionPlan(one, one + timedelta(minutes=90), None, "社区活动室", 0) for one in mornings]
    made = planning.announce_activity(
        kind="practice",
        words=planning.ActivityDescription("合唱团排练"),
        place=row.group.place,
        group=row.group,
        when=when,
        by=worker,
        now=now,
    )
    singers = [one.person for one in queries.list_current_memberships(row).select_related("person").order_by("pk")]
    for order, morning in enumerate(mornings[:8], 1):
        yield (now := morning + timedelta(hours=2))
        came = [one for one in singers if chance.random() < 0.8]
        attendance.record_attendance(number=made.number, order=order, came=came, by=worker, now=now)
    stage.done += 9


def _seed_annual_financial_reports(stage: DemoContext) -> Timeline:
    """Publish last year's accounts on 1 January for every association that must publish them."""
    year = stage.today.year
    yield (now := start_of_day(date(year, 1, 1)) + timedelta(hours=7))
    owing = Association.objects.filter(queries.build_annual_account_due_filter(year - 1)).order_by("pk")
    for number in owing.values_list("thread__number", flat=True):
        associations.post_annual_account(number=number, year=year - 1, by=stage.cast.get_office_member(2), now=now)
        stage.done += 1


def _seed_published_lessons(stage: DemoContext) -> Timeline:
    writer = stage.cast.get_office_member(1)
    for raw in sorted(_load_association_data()["lesson"], key=lambda one: one["day"]):
        yield (now := start_of_day(get_demo_date(stage.today, raw["day"])) + TEN_AM)
        course = (
            Activity.objects.filter(title__startswith=raw["course"]).order_by("pk").last() if "course" in raw else None
        )
        words = lessons.LessonContent(raw["title"], raw["text"], raw["teacher"], course)
        with write_to_register(by=writer, now=now):
            number = lessons.create_lesson(words=words, place=stage.ground.street, by=writer, now=now).number
            lessons.submit_lesson_for_review(number=number, by=writer, now=now)
            lessons.publish_lesson(number=number, by=stage.cast.get_office_member(0), now=now)
        stage.done += 3


def _seed_praise_article(stage: DemoContext, raw: dict[str, Any]) -> Timeline:
    code = raw["community"]
    worker = stage.cast.get_worker(code, 0)
    (speaker, *_others, person) = _group_adults_by_community(stage)[code]
    yield (now := start_of_day(get_demo_date(stage.today, raw["day"])) + TEN_AM)
    slip = intake.record_voice(
        words=raw["words"], kind="praise", channel="counter", place=speaker.place,
        speaker=intake.Speaker(person=speaker), by=worker, now=now,
    )  # fmt: skip
    number = slip.voice.thread.number
    said = ArticleContent(raw["title"], (Paragraph(raw["text"].format(name=person.name)),), section=raw["section"])
    article = praise.create_praise_article(voice=number, person=person, said=said, by=worker, now=now)
    praise.record_praise_consent(uuid=article.uuid, by=worker, now=now)
    article_review.submit_article_for_review(uuid=article.uuid, by=worker, now=now)
    article_review.approve_article(uuid=article.uuid, by=stage.cast.viewers[f"{code.lower()}-secretary"], now=now)
    intake.answer_voice_directly(number=number, text="问过本人，登在好人好事里了。", by=worker, now=now)
    stage.done += 6


def seed_year_of_association_events(stage: DemoContext, communities: set[str]) -> Iterator[Timeline]:
    """Yield the timelines of association events, rehearsals, accounts, lessons and praise articles."""
    yield from (
        _seed_association_events(stage),
        _seed_choir_rehearsals(stage),
        _seed_annual_financial_reports(stage),
        _seed_published_lessons(stage),
    )
    yield from (
        _seed_praise_article(stage, raw)
        for raw in _load_association_data()["praise"]
        if raw["community"] in communities
    )
