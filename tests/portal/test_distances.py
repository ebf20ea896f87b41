"""The four distances: recounted independently, stored unchanged, hidden for small groups, and hard to manipulate.

The "distances" are monthly indicators of how close the communities are to their residents, in four fields: voice, care,
culture and contact. Most are a share of good cases among all, stored for the sub-district (BG/) and each community.

A figure is hidden if it rests on fewer than ten cases, or if fewer than ten people live in the place. If a total would
give a hidden figure away by subtraction, the place with the next fewest cases is hidden too.

The world has the communities BG/GH/ (桂花新村社区) and BG/YX/ (银杏里社区), and two households. `NOON` is on
2 March 2026, and `later` counts from it.
"""

from __future__ import annotations

import random
from dataclasses import replace
from datetime import date, timedelta
from types import SimpleNamespace

import pytest
from django.db import DatabaseError, transaction
from django.test import Client
from django.urls import reverse

from mulin.apps.care.models import Ask, Assessment, Contact, Helper, Pair, Visit
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.press.news import format_block_paragraphs
from mulin.apps.press.queries.article_display import compute_article_live_statistic
from mulin.apps.press.queries.working_methods import list_statistics_with_caveats
from mulin.apps.press.rules.blocks import LiveFigure
from mulin.apps.surveys.actions import answers, editing, lifecycle, sampling, yearly
from mulin.apps.surveys.actions.answers import FilledForm
from mulin.apps.voice.actions import intake
from mulin.core import jobs
from mulin.core.dates import shift_month, start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.indicators import compute
from mulin.core.jobs.running import run_next_job
from mulin.core.people import actions as people
from mulin.core.people import participation, search
from mulin.core.people.models import Person
from mulin.core.places.models import Facility, Place
from mulin.core.publications import news
from mulin.core.questions import Question
from mulin.core.records import appendonly, checks, figures, indicator_definitions
from mulin.core.records.days import record_daily_checksum
from mulin.core.records.indicator_definitions import Aggregation, Observation
from mulin.core.records.models import Measured, Thread
from mulin.core.refusals import Refusal
from mulin.operations import nightly, verifying
from tests import street_map
from tests.apps.care.town import add_neighbour
from tests.apps.surveys.surveys import create_households, list_invitation_codes
from tests.apps.voice.test_rates import Street
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.portal import indicator_recount
from tests.queries import no_query_per_row
from tests.world import NOON, World, build_world, later

MARCH = date(2026, 3, 1)
APRIL = date(2026, 4, 1)


@pytest.fixture
def world(db: None, time_machine) -> World:
    time_machine.move_to(start_of_day(APRIL) + timedelta(hours=9))
    new_world = build_world()
    Street(new_world).record_voice()  # a report that nobody handles
    return new_world


def add_residents(path: str, count: int) -> None:
    place = Place.objects.get(path=path)
    residents = [Person(name="邻", name_key="邻", place=place, place_path=path, added_at=NOON) for _ in range(count)]
    search.index_people(Person.objects.bulk_create(residents))


def store_month(month: date = MARCH, days: int = 0) -> None:
    """Run the nightly storing as on the first of the following month, or that many `days` later."""
    compute.store_monthly_indicators(now=start_of_day(shift_month(month, 1)) + timedelta(days=days, hours=2))


def fetch_page(key: str = "", place: str = "") -> str:
    """Return a page of the distances as HTML, without its bold tags."""
    url = f"/distances/{key}/" if key else "/distances/"
    html = Client().get(url, {"place": place}).text
    return html.replace("<b>", "").replace("</b>", "")


@pytest.fixture
def probe(world: World):
    """A function that defines the only indicator, "probe", from `{place: (good cases, all cases)}`.

    Its keywords are those of `IndicatorDefinition`. Pages show a figure as "每百有 50。" and its cases as "10/20。".
    The fixture also adds twenty residents to each of the two communities.
    """
    for path in ("BG/GH/", "BG/YX/"):
        add_residents(path, 20)

    def define(sums: dict[str, tuple[int, int]], **more: object) -> None:
        words = {
            "title": "试",
            "sentence": "每百有 %(n)s。",
            "of": "%(good)s/%(n)s。",
            "nobody": "没有人。",
            "how": "数",
        }

        def count(_span):
            observations = []
            for path, (good, total) in sums.items():
                observations += [Observation(path, good=1, weight=1)] * good
                observations += [Observation(path, good=0, weight=1)] * (total - good)
            return observations

        indicator_definitions.register(
            indicator_definitions.IndicatorDefinition(key="probe", heading="voice", count=count, **words, **more)
        )

    with indicator_definitions._versions.override(clear=True):
        yield define


def add_community(world: World, code: str, kind: str = "community") -> str:
    path = Place.objects.create(kind=kind, code=code, path=f"BG/{code}/", name=code, parent=world.street).path
    add_residents(path, 20)
    return path


def add_voices(world: World, rng: random.Random) -> None:
    """Open fourteen matters: nine are answered at once, three late and two never. One more report needs no matter."""
    street = Street(world)
    for turn in range(14):
        number, (voice,) = street.open_matter()
        if turn < 12:
            answered_at = later(hours=1) if turn < 9 else later(days=12)
            street.make_commitment(number, answered_at)
            street.deliver_commitment(number, later(days=13))
            street.record_evaluation(voice, solved=rng.random() < 0.6, satisfied=2, now=later(days=14))
    intake.answer_voice_directly(number=street.record_voice(), text="好", by=world.worker, now=NOON)


def add_care_records(world: World, everybody: list[Person], rng: random.Random) -> None:
    """Assess thirty residents, pair most with a neighbour and add random visits; add contacts and two requests.

    A contact is whom the households of a place can ask to call back. One household of building 1 asks and is answered
    after 5 hours, and one of building 2 after 30.
    """

    def draw_time(days: int):
        return later(days=rng.randrange(-days, days))

    for resident, neighbour in zip(everybody[:30], everybody[30:], strict=True):
        facts = {"risk": rng.randint(1, 4), "every": rng.choice((7, 14, 30, 30)), "expires_on": date(2027, 1, 1)}
        ended_at = later(days=rng.randrange(5, 50)) if rng.random() < 0.2 else None
        Assessment.objects.create(person=resident, assessed_on=date(2026, 1, 5), ended_at=ended_at, **facts)
        if rng.random() < 0.2:
            continue

        helper = Helper.objects.create(person=neighbour, trained_until=date(2027, 1, 1), added_at=NOON)
        pair = Pair.objects.create(
            helper=helper,
            person=resident,
            walk=rng.randrange(900),
            made_at=NOON,
            began_at=draw_time(40),
            ended_at=ended_at,
        )
        for _ in range(7):
            at = draw_time(40)
            if at <= pair.began_at:
                continue
            times = {"planned_at": at - timedelta(days=1), "starts_at": at, "ends_at": at + timedelta(hours=1)}
            state = rng.choice(("confirmed", "confirmed", "confirmed", "ended", "denied"))
            Visit.objects.create(pair=pair, state=state, began_at=at, ended_at=at, confirmer="x", **times)

    for path, answered_after_hours in (("BG/GH/1/", 5), ("BG/GH/2/", 30), ("BG/YX/", None)):
        contact = Contact.objects.create(place=Place.objects.get(path=path), place_path=path, starts_on=MARCH)
        if answered_after_hours:
            asker = next(resident for resident in everybody if resident.place_path.startswith(path))
            answered_at = later(hours=answered_after_hours)
            Ask.objects.create(contact=contact, person=asker, asked_at=NOON, answered_at=answered_at)


def add_activities(world: World, everybody: list[Person], chance: random.Random) -> None:
    """Add three activities, each in a room so many metres along the street and so many days after `NOON`."""
    for index, (metres, days) in enumerate(((100, 3), (1300, -100), (1300, 40))):
        room = Facility.objects.create(
            need="room", place_path="BG/GH/", starts_on=MARCH, **street_map.build_point(metres)
        )
        thread = Thread.objects.order_by("pk")[index]
        activity = Activity.objects.create(
            thread=thread, place=world.gh, place_path="BG/GH/", places=5, closes_at=later(days=days)
        )

        times = {"starts_at": later(days=days), "ends_at": later(days=days, hours=1), "changed_at": NOON}
        occasion = Occasion.objects.create(activity=activity, order=1, room=room, came=8, **times)
        Presence.objects.bulk_create(
            Presence(occasion=occasion, person=resident) for resident in chance.sample(everybody, 8)
        )
        SignUp.objects.bulk_create(
            SignUp(activity=activity, person=resident, state=chance.choice(SignUp.State.values), signed_at=NOON)
            for resident in chance.sample(everybody, 20)
        )


def open_yearly_survey(world: World, total: int = 300):
    survey = yearly.prepare_yearly_survey(by=world.clerk, now=NOON)
    number = survey.thread.number
    sampling.announce_sampling_method(number=number, seed="一", total=total, fixed=False, by=world.clerk, now=NOON)
    record_daily_checksum(to_local_date(NOON), now=later(days=1))
    sampling.draw_survey_sample(number=number, by=world.clerk, now=later(days=1))
    return lifecycle.open_survey(number=number, by=world.clerk, now=later(days=1))


def answer_yearly_survey(world: World) -> None:
    """Eighty answer and fifty say yes; a worker writes down the first forty within an hour. Nobody closes it.

    The survey asks for a sample of 300, so it invites every household: the fifty added here, and all earlier ones.
    """
    create_households(25)  # in each of the two communities
    survey = open_yearly_survey(world)
    for turn, code in enumerate(list_invitation_codes(survey)[:80]):
        says_yes = turn % 8 < 5
        # Questions 1 to 4 are answered with yes (1) or no (2).
        choice = 1 if says_yes else 2
        choices = {f"q{question}": [choice] for question in range(1, 5)}
        # Question 5 asks how long one has lived here: under five years (1), or longer (2).
        choices["q5"] = [2] if turn % 3 == 2 else [1]
        if turn < 40:
            source = {"door": "phone", "by": world.clerk, "proxy": True, "now": later(days=2, minutes=turn)}
        else:
            source = {"door": "web", "by": ANONYMOUS, "now": later(days=3, hours=turn)}
        answers.record_survey_answer(
            number=survey.thread.number, code=code, filled=FilledForm("60-74", choices), **source
        )


def add_month_of_records(world: World) -> None:
    # Sixty neighbours, each at a door of their own, give every indicator something to count.
    rng = random.Random(1)
    street_map.add_walking_network()
    for code, metres in (("1", 150), ("2", 1200)):
        street_map.add_building(world.gh, code, metres)

    everybody = []
    for index in range(60):
        building = "2" if index % 2 else "1"
        community = "YX" if index % 3 == 0 else "GH"
        everybody.append(add_neighbour(world, f"邻{index}", building, community))
    Person.objects.filter(pk__in=[resident.pk for resident in everybody[::2]]).update(birth_year=1951)
    Person.objects.filter(pk=everybody[1].pk).update(left_on=date(2026, 3, 20))

    add_voices(world, rng)
    add_care_records(world, everybody, rng)
    add_activities(world, everybody, rng)
    answer_yearly_survey(world)


def assert_answered_share_is_quoted_with_its_caveat(percentage: int) -> None:
    # A caveat is an indicator that is shown beside another, to reveal whether that one is being gamed. Wherever
    # "answered" is quoted, the 6 in 100 reports that never became a matter go with it.
    quotable_figure = figures.find_quotable_figure("distance-answered")
    assert quotable_figure.ask("BG/", MARCH, APRIL) == percentage

    quoted = LiveFigure("distance-answered", "BG/", "2026-03-01", "2026-03-31")
    caveat = "未列为事项的反映（百分比，截至上月底）"
    assert f"；{caveat}：6；" in next(format_block_paragraphs(quoted))

    article_caveats = [(str(title), number) for title, number in compute_article_live_statistic(quoted).caveats]
    assert (caveat, 6) in article_caveats

    query = {"place": "BG/", "since": quoted.since, "until": quoted.until}
    figure_page = Client().get(reverse("figure", args=[quoted.figure]), query).text
    assert f"{caveat}：6<" in figure_page

    # A working method's page quotes the figures that its card names. This stands in for a method of the sub-district.
    method_card = SimpleNamespace(figures=[quoted.figure])
    working_method = SimpleNamespace(home="", place_path="BG/", card=method_card)
    statistics = list_statistics_with_caveats(working_method, APRIL)
    assert (caveat, "6") in [(str(statistic.title), statistic.value) for statistic in statistics]


def assert_survey_figure_says_who_answered(wall: str) -> None:
    # A figure from the survey says who was not reached and how the answers came. It invited 112 households: the
    # world's 2, the 60 neighbours' and 50 more. 80 answered, so 32 did not, which is 29 in 100.
    respect_page = fetch_page("respect")
    assert "80 人作答，其中 50 人回答“是”。另有 32 户被抽中，但未访问到或未作答。" in respect_page
    assert "每 100 户有 29 户未访问到" in respect_page
    assert "每100户有29户未访问到" in wall
    assert "50% 的回答由工作人员代填。有 40 份答卷来自同一工作人员或同一社区，且集中在一小时内" in respect_page

    # Two in three said that they have lived here for under five years, and get a figure of their own.
    assert "居住不满五年的居民" in respect_page


def assert_contact_counts_only_who_asked(recount) -> None:
    # One of the two requests to a contact was answered within a day.
    assert recount["contact-asked", "BG/"] == (1, 2)
    # In "contact", a household is a good case only if it asked and was answered in time. The other households of
    # building 1 have the same contact, but never asked.
    households_answered_in_time, _all_households = recount["contact", "BG/"]
    assert households_answered_in_time == 1, "one answer does not count for the neighbours"

    # A list of these cases would reveal who asked, so its address redirects to the indicator's page.
    rows_response = Client().get("/distances/contact/rows/?place=BG/GH/")
    assert rows_response["Location"] == "/distances/contact/?place=BG%2FGH%2F"


def test_every_figure_is_the_same_when_counted_again_and_reaches_page_rows_and_wall(world: World) -> None:
    """One month of records, some of them random, is stored once and then checked wherever its figures are shown."""
    add_month_of_records(world)

    # The stored figures equal an independent recount, `{(indicator's key, place): (good cases, all cases)}`.
    store_month()
    recount = indicator_recount.Recount(MARCH).sums
    assert indicator_recount.convert_to_sums(Measured.objects.all()) == recount

    # Every indicator has both good and bad cases, so that comparison was not a trivial one.
    indicators = indicator_definitions.list_indicators_in_force(MARCH)
    for indicator in indicators:
        good, total = recount[indicator.key, "BG/"]
        assert 0 < good < total, indicator.key

    # "answered" is the share of matters that were answered in time. Its "rows" page lists each with 是 or 不是.
    matters_in_time, all_matters = recount["answered", "BG/"]
    assert f"{all_matters} 件中有 {matters_in_time} 件" in fetch_page()

    rows = fetch_page("answered/rows")
    assert rows.count("：是") == matters_in_time
    assert rows.count("：不是") == all_matters - matters_in_time

    for path in ("", *(f"{indicator.key}/" for indicator in indicators), "nearby/rows/"):
        with no_query_per_row():
            Client().get(f"/distances/{path}")

    # Only some indicators list their cases. "helped", which counts the households most in need of care, does not.
    assert Client().get("/distances/helped/rows/").status_code == 404

    # The sheet for the wall. There are 16 reports: the fixture's, and 15 from `add_voices`. One was answered on the
    # spot and never became a matter, and the fixture's is still waiting. Each of these two is 6 in 100.
    wall_pdf = Client().get("/distances.pdf").content
    wall = "".join(extract_pdf_text(wall_pdf).split())
    for words in (f"{all_matters}件中有{matters_in_time}件", "有6条当场答复", "有6条已超过一天", "共1页"):
        assert words in wall

    assert_answered_share_is_quoted_with_its_caveat(round(100 * matters_in_time / all_matters))
    assert_survey_figure_says_who_answered(wall)

    # An indicator's page links to its caveats: answered matters to solved ones, households with a helper to those
    # visited on time, and households near an activity to the residents who came to one.
    for key, caveat_key in (("answered", "solved"), ("helped", "visited"), ("nearby", "came")):
        assert f'href="/distances/{caveat_key}/' in fetch_page(key)

    assert_contact_counts_only_who_asked(recount)


def test_the_rows_tell_the_rounds_of_one_case_apart(probe) -> None:
    # `probe` cannot give its cases a register number, so it only supplies a definition, which is replaced below.
    probe({})
    number = Thread.objects.earliest("pk").number
    good_case = Observation("BG/GH/", good=1, number=number)
    reopened_case = Observation("BG/GH/", good=0, number=number, again=True)
    cases = [good_case] * 10 + [reopened_case]
    definition = indicator_definitions.find_indicator_definition("probe", version=1)
    # With `rows="threads"`, the indicator has a page that lists its cases by their register numbers.
    indicator_definitions.register(replace(definition, rows="threads", count=lambda _span: cases))
    store_month()

    rows = fetch_page("probe/rows")
    assert rows.count("：是<") == 10
    assert rows.count("：不是（重新办理后") == 1


def test_a_year_without_a_survey_is_a_gap(probe, time_machine) -> None:
    def find_survey_in(span):
        """Return the number, first day and last day of the survey in these months; the only one was in March 2026."""
        return ("", MARCH, MARCH) if span.first == MARCH else None

    # An ASKED indicator comes from a survey, and is stored only for the month in which one ended.
    probe({"BG/GH/": (20, 40)}, shape=Aggregation.ASKED, about=find_survey_in)
    store_month()
    time_machine.move_to(start_of_day(date(2028, 2, 2)))
    store_month(date(2028, 1, 1))
    html = fetch_page("probe")

    assert "近一年未调查" in html
    assert html.count(">未调查<") == 2  # the rows of 2027 and 2028


def test_the_yearly_survey_cannot_be_reworded_aimed_or_asked_again(world: World) -> None:
    create_households(10)  # in each community, so with the world's two there are 22
    office = signed_in("office-1", "office", world.street)
    survey = yearly.prepare_yearly_survey(by=world.clerk, now=NOON)
    acting = {"number": survey.thread.number, "by": world.clerk}

    # Asking for it again leads to the same survey, and only the office may ask.
    response = office.post("/desk/surveys/", {"yearly": "1"})
    assert survey.thread.number in response["Location"]

    secretary = signed_in("gh-worker", "secretary", world.gh)
    response = secretary.post("/desk/surveys/", {"yearly": "1"})
    assert response.status_code == 404

    plan = lifecycle.SurveyPlan(
        survey.title, survey.purpose, world.street, survey.opens_on, survey.closes_on, counting="person"
    )

    def assert_refused(words, action, **facts):
        with pytest.raises(Refusal, match=words):
            action(**facts)

    # Before the sample is drawn.
    assert_refused("请先抽样", lifecycle.require_survey_openable, survey=survey)
    assert_refused("不能修改", lifecycle.add_survey_question, asked=Question("", "scale", "满意吗"), **acting)
    assert_refused("不能修改", lifecycle.remove_survey_question, question="q3", **acting)
    assert_refused("不能修改", editing.move_question_up, question="q3", **acting)
    assert_refused("只能修改日期", editing.update_survey_plan, plan=replace(plan, youngest=60), now=NOON, **acting)
    assert_refused("请先抽样", lifecycle.open_survey, now=NOON, **acting)
    # The sample must have 300 households, or all if there are fewer. `fixed=False` shares it out among the parts of the
    # sub-district in proportion to their households.
    assert_refused(
        "至少为 22 户", sampling.announce_sampling_method, seed="一", total=5, fixed=False, now=NOON, **acting
    )

    sampling.announce_sampling_method(seed="一", total=22, fixed=False, now=NOON, **acting)
    assert_refused(
        "只能公布一次", sampling.announce_sampling_method, seed="二", total=22, fixed=False, now=NOON, **acting
    )

    # Once it is open.
    record_daily_checksum(to_local_date(NOON), now=later(days=1))
    sampling.draw_survey_sample(now=later(days=1), **acting)
    lifecycle.open_survey(now=later(days=1), **acting)

    texts = ["您觉得自己是这儿的人吗？", "是", "不是", "说不好"]
    assert_refused("不能修改", editing.correct_question_typos, question="q1", texts=texts, now=later(days=2), **acting)

    # It closes after three weeks and cannot be extended after that. The next may begin 270 days after it opened.
    assert_refused(
        "不能再延长", editing.extend_survey_deadline, closes_on=date(2026, 5, 1), now=later(days=40), **acting
    )
    assert_refused("每年一次", yearly.prepare_yearly_survey, by=world.clerk, now=later(days=200))

    next_years_survey = yearly.prepare_yearly_survey(by=world.clerk, now=later(days=300))
    assert next_years_survey != survey


def test_no_figure_is_shown_before_the_first_month_or_without_cases(world: World) -> None:
    assert "暂无数据。每月 1 日" in fetch_page()

    add_residents("BG/GH/", 20)
    night = start_of_day(APRIL) + timedelta(hours=3)
    nightly.queue_due_nightly_jobs(night)
    # The key finds the job that the night queued; the night's other jobs are dropped.
    job = jobs.enqueue_job(compute.JOB, by=SYSTEM, now=NOON, key=f"{compute.JOB}:2026-04-01")
    type(job).objects.exclude(pk=job.pk).delete()
    finished_job = run_next_job(lambda: night)

    assert finished_job.state == "done"
    assert "按时答复的事项：暂无应答复的事项。" in fetch_page()


def test_small_groups_are_hidden_and_cannot_be_derived_by_subtraction(world: World, probe) -> None:
    """Besides each community's figure, there is a total for all villages and one for all old compounds."""
    third = add_community(world, "SL")
    village = add_community(world, "ZW", "village")
    hamlet = add_community(world, "CP", "village")
    # An old compound of SL. Its community is read from its path, so any parent will do.
    Place.objects.create(kind="compound", code="A", path="BG/SL/A/", parent_id=world.gh.pk, estate="old")
    probe(
        {"BG/GH/": (20, 40), "BG/YX/": (3, 30), f"{third}A/": (9, 45), third: (1, 5), village: (4, 9), hamlet: (6, 12)}
    )
    store_month()
    shown_places = [
        place for place in ("BG/", "BG/GH/", "BG/YX/", third, village, hamlet) if "每百有" in fetch_page(place=place)
    ]

    # The village has only 9 cases. The hamlet has 12, but the villages' total less the hamlet would reveal the village.
    assert shown_places == ["BG/", "BG/GH/", "BG/YX/", third]
    assert "10 / 21" in fetch_page("probe"), "the villages together"  # 4 + 6 good cases of 9 + 12
    # SL is shown with 45 + 5 = 50 cases. Showing the old compound's 45 would reveal the other 5.
    assert "9 / 45" not in fetch_page("probe"), "the community less its old compound would be five"


def test_community_of_nine_residents_is_hidden_however_many_doors_it_has(world: World, probe) -> None:
    resident_ids = list(Person.objects.filter(place=world.yx).values_list("pk", flat=True))
    Person.objects.filter(pk__in=resident_ids[:11]).delete()  # 9 of its 20 residents are left
    third = add_community(world, "SL")
    probe({"BG/GH/": (20, 40), "BG/YX/": (3, 30), third: (9, 50)})
    store_month()

    assert "每百有" not in fetch_page(place="BG/YX/")
    # The street less the others would give YX away. So GH is hidden too, as its 40 cases are fewer than SL's 50.
    assert "每百有" not in fetch_page(place="BG/GH/")
    assert "每百有" in fetch_page(place="BG/SL/")


def test_places_are_ordered_by_the_map_and_only_significant_differences_are_marked(world: World, probe) -> None:
    Place.objects.filter(pk=world.yx.pk).update(lat_e7=2, lon_e7=0)
    Place.objects.filter(pk=world.gh.pk).update(lat_e7=1, lon_e7=0)
    # With `chance`, each figure gets a confidence interval, which is compared with that of the whole sub-district.
    probe({"BG/GH/": (99, 100), "BG/YX/": (7, 10), add_community(world, "SL"): (160, 200)}, chance=True)
    store_month()
    html = fetch_page("probe")

    assert html.index("银杏里社区") < html.index("桂花新村社区")  # from north to south
    # The sub-district has 266 of 310, or 86%. GH's 99% is clearly above it; the intervals of YX and SL overlap its own.
    assert html.count("明显较高") == 1
    assert html.count("明显较低") == 0


def test_stored_figure_stays_and_a_correction_is_shown_beside_it(world: World, probe, capsys) -> None:
    probe({"BG/GH/": (10, 20)})
    store_month()
    store_month(days=1)

    assert set(Measured.objects.values_list("turn", flat=True)) == {0}

    # After an erasure the recount differs; verifying says so and does not fail.
    request = people.create_data_request(
        person=world.li, kind="erasure", proof="identity", by=world.clerk, now=later(days=31)
    )
    people.grant_erasure_request(request=request, by=SYSTEM, now=later(days=31))
    probe({"BG/GH/": (10, 19)})
    exit_code = verifying.run_register_verification()
    assert exit_code == 0
    assert "2026-03 BG/GH/:试：保存值为 10/20，重新统计为 10/19；此后有人依法删除" in capsys.readouterr().out

    # The correction is stored once, as a second turn.
    store_month(days=3)
    store_month(days=4)
    assert set(Measured.objects.values_list("turn", flat=True)) == {0, 1}
    for words in ("每百有 50。", "4月4日重新统计为 53%", "统计后有居民删除了个人信息"):
        assert words in fetch_page()

    # A stored figure cannot be changed, and a change behind the triggers is found.
    with pytest.raises(DatabaseError), transaction.atomic():
        Measured.objects.update(good=20)

    appendonly.remove_append_only_triggers()
    Measured.objects.filter(key="probe", turn=0).update(good=20)
    assert "2026-03 保存的四个距离与台账不一致" in [fault.what for fault in checks.run_integrity_checks()]


def test_forgetting_borrowers_causes_no_correction(world: World) -> None:
    """The indicator "took-part" counts borrowers too, but who borrowed a thing is deleted soon after its return.

    A later count would therefore always find fewer, so this indicator is exempt from recounts (`recounted=False`).
    """
    borrowers = [world.wang.pk]
    # `_SOURCES` holds the functions that list the ids of the residents who took part. Here loans are the only source.
    with participation._SOURCES.override({"loans": lambda _span: borrowers}, clear=True):
        store_month()
        assert Measured.objects.get(key="took-part", place="BG/").good == 1

        borrowers.clear()
        store_month(days=1)
        assert not Measured.objects.exclude(turn=0).exists()  # turn 0 is the first count; later turns are corrections
        assert not list(compute.list_indicators_changed_by_recount(start_of_day(APRIL) + timedelta(days=2)))


def test_a_changed_definition_holds_from_the_next_month_and_is_never_joined(world: World, probe, time_machine) -> None:
    # A SUMMED indicator adds up the months of the last year. Version 2 starts in mid-April, and so holds from May.
    probe({"BG/GH/": (10, 20)}, shape=Aggregation.SUMMED)
    probe({"BG/GH/": (30, 30)}, shape=Aggregation.SUMMED, version=2, starts_on=date(2026, 4, 15))
    store_month()
    time_machine.move_to(start_of_day(date(2026, 5, 2)))
    store_month(APRIL)

    assert "20/40。" in fetch_page()  # March and April, each 10/20 under version 1

    time_machine.move_to(start_of_day(date(2026, 6, 2)))
    store_month(date(2026, 5, 1))
    assert "30/30。" in fetch_page()  # May alone
    assert "以下采用第 1 版统计方法" in fetch_page("probe")


def test_a_figure_that_is_never_recounted_says_of_which_day_it_is(world: World, probe) -> None:
    probe({"BG/GH/": (10, 20)}, recounted=False)
    store_month(days=8)

    assert "本项按2026年4月9日统计时的记录计算，此后不再重新统计。" in fetch_page("probe")


def test_after_an_upgrade_a_figure_is_neither_shown_nor_recounted_under_the_new_definition(world: World, probe) -> None:
    probe({"BG/GH/": (10, 20)})
    store_month()
    probe({"BG/GH/": (30, 30)}, version=2)

    detail = fetch_page("probe")

    assert "统计方法已调整，暂无新数据。" in fetch_page()
    assert "10/20。" not in fetch_page() + detail
    assert detail.index("以下采用第 1 版统计方法") < detail.index("10 / 20")
    assert not list(compute.list_indicators_changed_by_recount(start_of_day(APRIL) + timedelta(days=2)))


def test_last_year_is_compared_unless_the_place_was_split_and_the_paper_tells_it_once(
    world: World, probe, time_machine
) -> None:
    probe({"BG/GH/": (20, 100), "BG/YX/": (20, 100)}, chance=True)
    store_month()

    new_community = Place.objects.create(kind="community", code="XQ", path="BG/XQ/", name="新区", parent=world.street)
    moved_ids = list(Person.objects.filter(place=world.yx).values_list("pk", flat=True))[:10]
    Person.objects.filter(pk__in=moved_ids).update(place=new_community, place_path=new_community.path)
    probe({"BG/GH/": (80, 100), "BG/YX/": (45, 50), "BG/XQ/": (5, 50)}, chance=True)
    time_machine.move_to(start_of_day(date(2027, 4, 2)))
    store_month(date(2027, 3, 1))

    assert "2026年3月为 20%。本期明显上升。" in fetch_page(place="BG/GH/")
    assert "两期数据不可比" in fetch_page(place="BG/YX/")
    assert "去年无可比数据" in fetch_page(place="BG/XQ/")

    # The newspaper tells a year's figures in the period in which its December was stored. The run on 1 April 2027
    # caught up on the months that were missing, December 2026 among them.
    def count_stories_in(month: int) -> int:
        period = news.NewsPeriod("BG/", start_of_day(date(2027, month, 1)), start_of_day(date(2027, month + 1, 1)))
        return sum(story.key == "distances:2026" for story in news.collect_stories(period))

    assert count_stories_in(month=4) == 1
    assert count_stories_in(month=5) == 0


def test_figure_without_data_says_so(world: World) -> None:
    add_residents("BG/GH/", 20)
    create_households(10)
    store_month()

    for key, explanation in (("contact", "暂无居民要求回电。"), ("came", "暂无签到记录。")):
        page = fetch_page(key)
        assert explanation in page
        assert "有 0 " not in page
        assert ">0%<" not in page
    assert "户中有 0 户" not in fetch_page()


def test_zero_is_published_where_somebody_asked_in_vain(world: World) -> None:
    add_residents("BG/GH/", 20)
    create_households(10)
    asker = Person.objects.earliest("pk")
    contact = Contact.objects.create(place=asker.place, place_path=asker.place_path, starts_on=MARCH)
    Ask.objects.create(contact=contact, person=asker, asked_at=NOON)
    store_month()

    assert "22 户中有 0 户" in fetch_page("contact")
