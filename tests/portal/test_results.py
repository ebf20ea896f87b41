"""One source of results for the summary, the newspaper and the home page.

`create_matter` opens 楼道灯 on 2 March. `deliver_and_evaluate` promises it for the 5th, finishes it on the 7th and has
it rated on the 8th.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from itertools import product

import pytest
from django.db import connection
from django.db.models import Q
from django.test.utils import CaptureQueriesContext

from mulin.apps.reports.queries.month import get_month_figures
from mulin.apps.voice.actions import intake, unit_actions
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.queries.kinds import get_all_kinds, is_matter_private, match_private_matters
from mulin.apps.voice.rules.month import Month
from mulin.core.places.models import Place
from mulin.core.publications import news, results, work_summary
from mulin.core.takedowns.actions import take_down
from mulin.core.takedowns.models import Ground
from mulin.portal.home_outcomes import list_solved_examples
from tests.apps.reports.briefs import create_matter, create_two_matters
from tests.browsers import signed_in
from tests.new_street import NOW, NewStreet, street
from tests.news_stories import build_scope, list_lines, list_stories
from tests.world import NOON, World, build_jpeg, build_world, later

__all__ = ["street"]

MARCH = (date(2026, 3, 1), date(2026, 3, 31))
DECEMBER = (date(2026, 12, 1), date(2026, 12, 28))


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def open_lamp(world: World) -> str:
    return create_matter(world, "灯坏了", intake.Speaker(person=world.wang))


def test_the_summary_counts_as_the_monthly_report_and_its_problems_are_real(world: World) -> None:
    create_two_matters(world)
    assert not list_lines("recurring", *MARCH)
    open_lamp(world)

    figures = get_month_figures(Month(202603, "BG/"), now=later(days=29))
    assert [figures.get_count(name) for name in ("heard", "opened", "delivered", "solved", "late")] == [3, 3, 1, 1, 2]
    assert list_lines("reports", *MARCH) == ["本期共收到居民诉求3件。受理事项3件，承办单位办结1项，居民确认解决1件。"]
    assert list_lines("reports", date(2026, 3, 7)) == ["承办单位办结1项。"]
    assert list_lines("late", *MARCH)[0].startswith("截至3月31日，2件事项逾期未办结。")
    assert list_lines("recurring", *MARCH)[0].endswith("本期受理3件，截至3月31日仍有2件未解决。")
    assert list_lines("recurring", MARCH[0], date(2026, 3, 6))[0].endswith("截至3月6日仍有3件未解决。")


def test_a_matter_is_told_as_it_stood_at_the_end_of_the_period(world: World) -> None:
    create_two_matters(world)
    done = "3月2日，居民反映“楼道灯”。经桂花新村物业办理，历时5天办结：换了。"

    assert list_lines("matter", MARCH[0], date(2026, 3, 6)) == []
    assert list_lines("matter", MARCH[0], date(2026, 3, 7)) == [done + "尚待反映人评价。"]
    assert list_lines("matter", *MARCH) == [done + "反映人确认解决。"]


def test_half_of_the_work_is_no_result_and_a_withdrawn_report_owes_nothing(world: World) -> None:
    number = open_lamp(world)
    for what in ("换灯", "查线"):
        unit_actions.make_commitment(number=number, what=what, due=date(2026, 3, 6), by=world.unit, now=later(hours=2))
    lamp = Commitment.objects.get(what="换灯")
    unit_actions.deliver_commitment(
        number=number,
        commitment=lamp.uuid,
        text="换了",
        photos=[unit_actions.Photo(build_jpeg())],
        by=world.unit,
        now=later(hours=3),
    )

    assert list_lines("matter", *MARCH) == []
    assert list_lines("owed", date(2026, 3, 2)) == ["跟进“楼道灯”，桂花新村物业承诺3月6日前完成：查线。"]

    intake.withdraw_voice(number=number, by=world.worker, now=later(hours=4))
    assert list_lines("owed", *MARCH) == []


def test_a_matter_whose_title_was_taken_down_is_in_no_paper(world: World) -> None:
    number, _other = create_two_matters(world)

    office = signed_in("office-1", "office", world.street).get("/desk/").wsgi_request.viewer
    take_down(number=number, ground=Ground.ABUSE, words=["楼道灯"], by=office, now=later(days=7))

    assert list_lines("matter", *MARCH) == []
    assert not list_solved_examples(Q(), now=later(days=8))
    assert list_stories(f"matter:{number}", news.NewsPeriod("BG/", NOON, later(days=8))) == []


def test_a_matter_in_the_reporters_home_is_counted_but_not_named(world: World) -> None:
    create_two_matters(world)
    assert list_solved_examples(Q(), now=later(days=8))

    door = Place.objects.filter(kind="door").earliest("pk")
    Voice.objects.update(place=door, spot=door)

    assert not list_solved_examples(Q(), now=later(days=8))
    assert "楼道灯" not in "".join(list_lines("", *MARCH))
    assert list_lines("late", *MARCH) == ["截至3月31日，1件事项逾期未办结。"]
    assert [story.key for story in list_stories("", news.NewsPeriod("BG/", NOON, later(days=29)))] == ["late"]


@pytest.mark.parametrize(
    "privacy",
    [{"in_home": True}, {"problem_kind": "neighbour-leak"}, {"category": "care", "problem_kind": ""}],
    ids=["flat", "quarrel", "category"],
)
def test_a_private_matter_is_in_no_paper(world: World, privacy: dict[str, object]) -> None:
    create_two_matters(world)
    assert "楼道灯" in "".join(list_lines("matter", *MARCH))

    Matter.objects.update(**privacy)

    assert list_lines("matter", *MARCH) == []
    assert [story.key for story in list_stories("", news.NewsPeriod("BG/", NOON, later(days=29)))] == ["late"]


def test_papers_and_pages_call_the_same_matters_private(world: World) -> None:
    open_lamp(world)

    verdicts = set()
    for category, kind, in_home in product(("shared", "safety"), ("", "deleted", *get_all_kinds()), (False, True)):
        Matter.objects.update(category=category, problem_kind=kind, in_home=in_home)
        is_private = is_matter_private(Matter.objects.get())
        assert Matter.objects.filter(match_private_matters()).exists() == is_private, (category, kind, in_home)
        if category == "safety" and not in_home:
            verdicts.add(is_private)

    assert verdicts == {True, False}  # a kind may say that a matter of a personal category is everybody's


def test_the_table_of_commitments_names_no_resident(world: World) -> None:
    promise = {"what": "先换王桂芳家门口的", "due": date(2026, 3, 6)}
    unit_actions.make_commitment(number=open_lamp(world), **promise, by=world.unit, now=later(hours=2))

    (story,) = list_stories("promises", news.NewsPeriod("BG/", NOON, later(days=1)))

    assert story.table.rows[0][2] == "先换某居民家门口的"


def test_a_period_is_compared_only_with_one_that_was_recorded_from_its_start(world: World) -> None:
    open_lamp(world)

    def compare_with(first_day: date) -> str:
        scope = replace(build_scope(*MARCH), earlier=(first_day, MARCH[1], "上期"))
        return next(result.sentences[0] for result in results.list_results(scope) if result.key == "reports")

    assert compare_with(date(2026, 2, 15)) == "本期共收到居民诉求1件，与上期持平。"
    assert compare_with(date(2026, 1, 1)) == "本期共收到居民诉求1件。"


def test_more_records_cost_no_more_queries(world: World) -> None:
    counts = []
    for _round in range(2):
        create_two_matters(world)
        list_lines("", *MARCH)  # fills the caches
        with CaptureQueriesContext(connection) as queries:
            list_lines("", *MARCH)
        counts.append(len(queries))

    assert counts[0] == counts[1]


def test_what_was_written_up_is_told_once_without_names_and_only_to_staff(street: NewStreet) -> None:
    street.write_up(headcount=23, agreed="物业加装十个充电桩。\n请陆文华联系厂家。")
    street.write_up(category="work", title="防汛例会", day="2026-12-01", headcount=4, agreed="补充沙袋200只")
    street.write_up(category="activity", title="包饺子", day="2026-12-22", headcount=46)
    street.write_up(title="十一月的恳谈会", day="2026-11-30", headcount=9, agreed="修路")

    assert list_lines("", *DECEMBER) == [
        "百果街道现有居民11户、11人，其中60岁及以上老人11人。",
        "召开恳谈议事会1场，23人参加。",
        "召开工作会议1场，4人参加。",
        "举办社区活动1场，46人参加。",
        "12月22日，开展“包饺子”，到场46人。",
        "12月27日，召开“电动车充电恳谈会”，23人参加。议定：物业加装十个充电桩；请某居民联系厂家。",
        "12月1日，召开“防汛例会”，4人参加。议定：补充沙袋200只。",
    ]
    pages = {result.key: street.open(result.link, "office") for result in results.list_results(build_scope(*DECEMBER))}
    assert {page.status for page in pages.values()} == {200}
    assert "共 1 场，23 人次" in pages["events:talk"].text
    assert list_stories("", news.NewsPeriod("BG/", NOW - timedelta(days=60), NOW)) == []


def test_what_a_party_meeting_settled_stays_out_of_the_material(street: NewStreet) -> None:
    form = street.open_branch().follow("补记")
    typed = {"title": "十二月支委会", "day": "2026-12-15", "headcount": 3, "agreed": "给予警告处分"}
    form.submit(category="party_meeting", **typed, **form.choose("支委会"))

    (line,) = (result for result in results.list_results(build_scope(*DECEMBER)) if "处分" in result.text)

    assert line.material_text == "12月15日，召开“十二月支委会”，3人参加。"


def test_the_material_has_no_small_care_figure(street: NewStreet) -> None:
    street.open("/desk/diary/write/").submit(door="钱美芳", how="visit", result="seen", on="2026-12-20")

    (visits,) = (result for result in results.list_results(build_scope(*DECEMBER)) if result.key == "contacts")

    assert (visits.text, visits.material_text) == ("社区工作人员入户走访1户次。", "")


@pytest.mark.django_db
def test_an_outside_app_still_reaches_the_summary_and_the_newspaper() -> None:
    story = news.Story(key="garden", section="菜园", title="萝卜熟了", text=("收了30斤。",))
    part = work_summary.SummaryPart(work_summary.SummaryTopic.ACTIVITIES, ["收萝卜30斤。"], ["菜园缺水。"])

    with news._story_sources.override(), work_summary._sources.override():
        news.register("garden", lambda _period: [story])
        work_summary.register("garden", lambda _scope: [part])
        lines = results.list_results(build_scope(*MARCH))
        assert story in news.collect_stories(news.NewsPeriod("BG/", NOON, later(days=1)))

    assert [(line.kind.value, line.text) for line in lines] == [("count", "收萝卜30斤。"), ("problem", "菜园缺水。")]
