"""The demo's 61 residents' associations, a few published lessons, and an article that praises a resident."""

from __future__ import annotations

import random
import shutil
import tempfile
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

from mulin.apps.culture import recording_storage
from mulin.apps.culture.actions import associations, attendance, lessons, planning
from mulin.apps.culture.actions.associations import AssociationProfile
from mulin.apps.culture.models import Activity, Association, Lesson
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
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date

# A timeline yields the moment of its next step, and takes that step when the demo's clock has reached it.
Timeline = Iterator[datetime]
REGISTERED = "百果助老协会"
DORMANT = "采茶戏班"
CHOIR = "桂花合唱团"
# Its region code belongs to no real region.
CREDIT_CODE = "51000000MJ0000001" + associations_rules.compute_credit_check_character("51000000MJ0000001")
# Associations that start unfiled, with their numbers of members. Filing takes ten members.
UNFILED_MEMBER_COUNTS = {"流浪猫绝育小组": 6, "河畔儿童议事会": 11}
# What each association bought, and its price in fen.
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
    adults: dict[str, list[Person]] = {"": []}
    for (home, _name), person in stage.people.items():
        if person.birth_year and 30 < TODAY.year - person.birth_year < 80:
            community_code, _space, _door = home.partition(" ")
            adults.setdefault(community_code, []).append(person)
            adults[""].append(person)
    return adults


def seed_associations(stage: DemoContext, communities: set[str], now: datetime) -> None:
    """Create the associations with backdated filings; those with too few members stay unfiled."""
    with write_to_register(by=SYSTEM, now=now):
        _create_associations(stage, communities, now)


def _draw_members(stage: DemoContext, name: str, code: str, adults: list[Person], rng: random.Random) -> list[Person]:
    """Draw an association's members from its community's adults; the first one is its leader."""
    if name in UNFILED_MEMBER_COUNTS:
        size = UNFILED_MEMBER_COUNTS[name]
    elif name == REGISTERED:
        size = 56
    else:
        size = rng.randint(10, 18)
    members = rng.sample(adults, min(size, len(adults)))
    if name != CHOIR:
        return members

    # The choir is led by the resident whose card the demo offers.
    card_holder_uuids = {viewer.person for (home, _name), viewer in stage.cards.items() if home == code}
    card_holders = [person for person in stage.people.values() if str(person.uuid) in card_holder_uuids]
    return [*card_holders, *members]


def _create_associations(stage: DemoContext, communities: set[str], now: datetime) -> None:
    adults = _group_adults_by_community(stage)
    office = stage.staff.get_office_member(turn=2)
    for kind in Association.Kind.values:
        # An empty code stands for the whole sub-district; a row may end with a field other than its kind's default.
        for code, name, purpose, meets, *own_field in _load_association_data()[kind]:
            if code and code not in communities:
                continue

            rng = random.Random(name)
            members = _draw_members(stage, name, code, adults[code], rng)
            default_field = "leisure" if kind == "culture" else "service"
            field = own_field[0] if own_field else default_field
            association = associations.found_association(
                about=AssociationProfile(
                    name=name, kind=kind, field=field, purpose=purpose, meets=meets, open_to="住在附近的都可以，不收钱"
                ),
                place=stage.places.communities[code] if code else stage.places.street,
                leader=members[0],
                members=members,
                by=stage.staff.get_worker(code, turn=0) if code else office,
                now=now,
            )

            step = associations_rules.REGISTERED if name == REGISTERED else associations_rules.FILED
            requirements = associations_rules.DEFAULT_REQUIREMENTS[step]
            if name not in UNFILED_MEMBER_COUNTS and len(members) >= requirements.members:
                filed_on = to_local_date(now) - timedelta(days=rng.randint(60, 2500))
                associations.record_association_filing(
                    number=association.number,
                    step=step,
                    papers=requirements.papers,
                    fen=requirements.fen,
                    code=CREDIT_CODE,
                    on=filed_on,
                    by=office,
                    now=now,
                )

            stage.action_count += 2  # the demo's count of actions


def _seed_association_events(stage: DemoContext) -> Timeline:
    """Seed grants and purchases, one suspended association, one filing request and this year's accounts."""
    office = stage.staff.get_office_member(turn=2)
    associations_by_name = {
        association.group.name: association
        for association in queries.get_association_queryset().filter(
            group__name__in=[*SPENT, DORMANT, *UNFILED_MEMBER_COUNTS]
        )
    }
    purchases = [
        (associations_by_name[name], description, fen)
        for name, (description, fen) in SPENT.items()
        if name in associations_by_name
    ]

    yield (now := start_of_day(get_demo_date(120)) + TEN_AM)
    day = to_local_date(now)
    sums = [
        (
            association.thread,
            money.MoneyLineInput("grant", fen=1000_00, day=day, incoming=True, what="街道的社团扶持金"),
        )
        for association, _description, _fen in purchases
    ]
    sums += [
        (association.thread, money.MoneyLineInput("goods", fen, day, incoming=False, what=description))
        for association, description, fen in purchases
    ]
    money.record_money_for_threads(sums, by=office, now=now)

    yield (now := start_of_day(get_demo_date(280)) + TEN_AM)
    dormant = associations_by_name.get(DORMANT)
    if dormant and dormant.state == associations_rules.FILED:
        reason = "拉琴的师傅去外地带孙子了，开春再排。"
        associations.suspend_or_close_association(number=dormant.number, why=reason, for_good=False, by=office, now=now)

    yield (now := start_of_day(get_demo_date(YEAR - 1)) + timedelta(hours=16))
    with write_to_register(by=office, now=now):
        for association, _description, _fen in purchases:
            associations.post_annual_account(
                number=association.number, year=to_local_date(now).year, by=office, now=now
            )

    # Of the two unfiled associations, only 河畔儿童议事会 has the ten members that it needs to ask for filing.
    min_member_count = associations_rules.DEFAULT_REQUIREMENTS[associations_rules.FILED].members
    for name in UNFILED_MEMBER_COUNTS.keys() & associations_by_name.keys():
        unfiled = associations_by_name[name]
        if queries.list_current_memberships(unfiled).count() >= min_member_count:
            local_worker = stage.staff.get_worker("HB", turn=0)  # both are in community HB
            associations.request_association_filing(number=unfiled.number, by=local_worker, now=now)

    # The tally only reports the demo's size: one action for each annual account, and a flat three for the other steps.
    stage.action_count += len(purchases) + 3


def _seed_choir_rehearsals(stage: DemoContext) -> Timeline:
    """Seed eight past and four future Tuesday choir rehearsals, so that the choir's report has data."""
    choir = queries.get_association_queryset().filter(group__name=CHOIR).first()
    if choir is None:
        return

    first_tuesday = TODAY - timedelta(days=1, weeks=7)
    mornings = [start_of_day(first_tuesday + timedelta(weeks=week)) + timedelta(hours=9) for week in range(12)]
    worker = stage.staff.get_worker("GH", turn=1)
    rng = random.Random(CHOIR)

    yield (now := mornings[0] - timedelta(days=5))
    sessions = [
        planning.OccasionPlan(morning, morning + timedelta(minutes=90), spot="社区活动室") for morning in mornings
    ]
    rehearsals = planning.announce_activity(
        kind="practice",
        words=planning.ActivityDescription("合唱团排练"),
        place=choir.group.place,
        group=choir.group,
        when=sessions,
        by=worker,
        now=now,
    )

    singers = [
        membership.person
        for membership in queries.list_current_memberships(choir).select_related("person").order_by("pk")
    ]
    for order, morning in enumerate(mornings[:8], 1):
        yield (now := morning + timedelta(hours=2))
        attendees = [singer for singer in singers if rng.random() < 0.8]
        attendance.record_attendance(number=rehearsals.number, order=order, came=attendees, by=worker, now=now)

    stage.action_count += 9


def _seed_annual_financial_reports(stage: DemoContext) -> Timeline:
    """Publish last year's accounts on 1 January for every association that must publish them."""
    year = TODAY.year
    yield (now := start_of_day(date(year, 1, 1)) + timedelta(hours=7))
    due_associations = Association.objects.filter(queries.build_annual_account_due_filter(year - 1)).order_by("pk")
    for number in due_associations.values_list("thread__number", flat=True):
        associations.post_annual_account(
            number=number, year=year - 1, by=stage.staff.get_office_member(turn=2), now=now
        )
        stage.action_count += 1


def _attach_lesson_sound(number: str, file_name: str) -> None:
    """Store a finished MP3 as an upload's job would, so that the demo is the same with and without ffmpeg."""
    with tempfile.TemporaryDirectory() as folder:
        # The store may link to the file instead of copying it, so it does not get the package's own.
        copy = shutil.copy(Path(__file__).with_name(file_name), folder)
        sound = recording_storage.store_recording(Path(copy), "mp3")
    Lesson.objects.filter(thread__number=number).update(sound=sound)


def _seed_published_lessons(stage: DemoContext) -> Timeline:
    writer = stage.staff.get_office_member(turn=1)
    for raw in sorted(_load_association_data()["lesson"], key=lambda lesson: lesson["day"]):
        yield (now := start_of_day(get_demo_date(raw["day"])) + TEN_AM)
        course: Activity | None = None
        if "course" in raw:
            course = Activity.objects.filter(title__startswith=raw["course"]).order_by("pk").last()
        words = lessons.LessonContent(raw["title"], raw["text"], raw["teacher"], course)
        with write_to_register(by=writer, now=now):
            number = lessons.create_lesson(words=words, place=stage.places.street, by=writer, now=now).number
            if "sound" in raw:
                _attach_lesson_sound(number, raw["sound"])
            lessons.submit_lesson_for_review(number=number, by=writer, now=now)
            lessons.publish_lesson(number=number, by=stage.staff.get_office_member(turn=0), now=now)

        stage.action_count += 3


def _seed_praise_article(stage: DemoContext, raw: dict[str, Any]) -> Timeline:
    code = raw["community"]
    worker = stage.staff.get_worker(code, turn=0)
    speaker, *_others, praised_person = _group_adults_by_community(stage)[code]

    yield (now := start_of_day(get_demo_date(raw["day"])) + TEN_AM)
    receipt = intake.record_voice(
        words=raw["words"], kind="praise", channel="counter", place=speaker.place,
        speaker=intake.Speaker(person=speaker), by=worker, now=now,
    )  # fmt: skip
    number = receipt.voice.thread.number

    paragraph = Paragraph(raw["text"].format(name=praised_person.name))
    content = ArticleContent(raw["title"], (paragraph,), section=raw["section"])
    article = praise.create_praise_article(voice=number, person=praised_person, said=content, by=worker, now=now)
    praise.record_praise_consent(uuid=article.uuid, by=worker, now=now)
    article_review.submit_article_for_review(uuid=article.uuid, by=worker, now=now)
    article_review.approve_article(uuid=article.uuid, by=stage.staff.viewers[f"{code.lower()}-secretary"], now=now)
    intake.answer_voice_directly(number=number, text="问过本人，登在好人好事里了。", by=worker, now=now)
    stage.action_count += 6


def seed_year_of_association_events(stage: DemoContext, communities: set[str]) -> Iterator[Timeline]:
    """Yield the timelines of association events, rehearsals, accounts, lessons and praise articles."""
    yield from (
        _seed_association_events(stage),
        _seed_choir_rehearsals(stage),
        _seed_annual_financial_reports(stage),
        _seed_published_lessons(stage),
    )
    for raw in _load_association_data()["praise"]:
        if raw["community"] in communities:
            yield _seed_praise_article(stage, raw)
