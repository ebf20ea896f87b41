"""An association's annual figures and filing requirements, tested on both sides of each date boundary."""

from __future__ import annotations

from dataclasses import replace

from mulin.apps.culture.actions import associations as actions
from mulin.apps.culture.models import Association, FilingRule, Presence, YearAccount
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core.groups.models import Membership
from mulin.core.people.models import Person
from mulin.core.records import money
from tests.apps.culture.activity_setup import add_neighbours
from tests.apps.culture.fixed_dates import announce_on_dates, list_task_due_days, record_past_occasion
from tests.boundary_values import day, moment, refusal_of
from tests.world import World

YEAR_EDGES = ("2026-12-31 23:59", "2027-01-01 00:00", "2027-12-31 23:59", "2028-01-01 00:00")  # the middle two in 2027


def found_association(world: World, now: str = "2026-03-01 07:00", name: str = "桂花合唱团") -> Association:
    profile = actions.AssociationProfile(name, kind="culture", field="leisure", purpose="唱歌")
    return actions.found_association(about=profile, place=world.gh, leader=world.li, by=world.worker, now=moment(now))


def test_annual_figures_count_occasions_of_the_calendar_year(world: World) -> None:
    choir = found_association(world)
    practice = announce_on_dates(world, "2027-03-10 09:00", kind="practice", group=choir.group)
    for starts, minutes, attendee_count in zip(YEAR_EDGES, (10, 20, 40, 80), (1, 2, 4, 8), strict=True):
        occasion = record_past_occasion(practice, starts, minutes, came=attendee_count)
        Presence.objects.bulk_create(
            Presence(occasion=occasion, person=person, helped=True) for person in (world.wang, world.li)
        )

    annual_figures = queries.compute_annual_figures(choir, 2027, day("2028-02-01"))

    assert annual_figures.held == 2
    assert annual_figures.minutes == 60  # 20 + 40
    assert annual_figures.came == 6  # 2 + 4
    assert annual_figures.people == 2  # Wang and Li, the only attendees recorded by name
    assert annual_figures.helped_minutes == 120  # two helpers for 60 minutes


def test_annual_figures_count_money_of_the_calendar_year_and_carry_the_balance_forward(world: World) -> None:
    choir = found_association(world)
    money_lines = []
    for edge, fen in zip(YEAR_EDGES, (1, 2, 4, 8), strict=True):
        edge_day, _time = edge.split()
        money_lines.append(money.MoneyLineInput("grant", 1000 * fen, day(edge_day), incoming=True))
        money_lines.append(money.MoneyLineInput("goods", 10 * fen, day(edge_day), incoming=False))

    money.record_money_lines(choir.thread, money_lines, by=world.worker, now=moment("2028-02-01"))
    annual_figures = queries.compute_annual_figures(choir, 2027, day("2028-02-01"))

    assert annual_figures.fen_before == 990  # 1000 - 10
    assert annual_figures.fen_in == 6000  # 2000 + 4000
    assert annual_figures.fen_out == 60  # 20 + 40


def test_members_are_counted_on_the_last_day_of_the_year_or_today(world: World) -> None:
    """A member counts from `starts_on`, and no longer counts on the day the membership ends or they move away."""
    choir = found_association(world)
    histories = {
        # name: (the membership's starts_on, its ends_on, the person's left_on)
        "A": ("2027-12-31", None, None),
        "B": ("2028-01-01", None, None),
        "C": ("2027-01-01", "2027-12-31", None),
        "D": ("2027-01-01", "2028-01-01", None),
        "E": ("2027-01-01", "2028-01-01", None),
        "F": ("2027-01-01", None, "2027-12-31"),
        "G": ("2027-01-01", None, "2028-01-01"),
    }
    for person, (starts_on, ends_on, left_on) in zip(add_neighbours(world.door, 7), histories.values(), strict=True):
        Membership.objects.create(group=choir.group, person=person, starts_on=starts_on, ends_on=ends_on)
        Person.objects.filter(pk=person.pk).update(left_on=left_on)

    # While the year runs, they are counted today, on 30 December: the leader, C, D, E, F and G.
    assert queries.compute_annual_figures(choir, 2027, today=day("2027-12-30")).members == 6
    # Once it is over, they are counted on 31 December: the leader, A, D, E and G.
    assert queries.compute_annual_figures(choir, 2027, today=day("2028-02-01")).members == 5
    # Current members are those with neither an `ends_on` nor a `left_on`, whatever the date: the leader, A and B.
    assert queries.list_current_memberships(choir).count() == 3


def test_hours_are_rounded_to_tenths_and_the_balance_may_be_negative() -> None:
    annual_figures = queries.AnnualFigures(
        members=10,
        held=2,
        minutes=92,
        came=12,
        people=3,
        helped_minutes=93,
        fen_before=100_00,
        fen_in=30_50,
        fen_out=200_00,
    )

    assert dict(annual_figures.lines) == {
        "成员人数": "10",
        "活动次数": "2",
        "活动时长（小时）": "1.5",
        "到场人次": "12",
        "参加居民人数": "3",
        "志愿服务（小时）": "1.6",
        "上年结余": "100 元",
        "收入": "30.5 元",
        "支出": "200 元",
        "结余": "−69.5 元",
    }
    assert dict(replace(annual_figures, fen_out=130_50).lines)["结余"] == "0 元"
    assert dict(replace(annual_figures, fen_out=130_51).lines)["结余"] == "−0.01 元"


def test_an_active_association_entered_before_july_owes_its_account_by_the_end_of_march(world: World) -> None:
    june = found_association(world, "2026-06-30 23:59")
    july = found_association(world, "2026-07-01 00:00", "桂花舞蹈队")

    assert list_task_due_days(world, "culture.account", "2027-01-01 00:00") == []

    Association.objects.update(state=associations.FILED)
    both_associations = queries.get_association_queryset().order_by("pk")
    assert [queries.owes_annual_account(association, 2026) for association in both_associations] == [True, False]
    assert list(Association.objects.filter(queries.build_annual_account_due_filter(2026))) == [june]
    assert set(Association.objects.filter(queries.build_annual_account_due_filter(2027))) == {june, july}

    actions.post_annual_account(number=june.number, year=2026, by=world.worker, now=moment("2026-12-31 23:59"))
    assert YearAccount.objects.get().whole is False  # posted before the year was over, so it is owed again
    assert list_task_due_days(world, "culture.account", "2026-12-31 23:59") == []
    assert list_task_due_days(world, "culture.account", "2027-01-01") == ["2027-03-31"]

    actions.post_annual_account(number=june.number, year=2026, by=world.worker, now=moment("2027-01-01 00:00"))
    assert YearAccount.objects.values_list("whole", "posted_on").get() == (True, day("2027-01-01"))
    assert list_task_due_days(world, "culture.account", "2027-01-01") == []


def test_annual_account_can_be_posted_from_the_founding_year_to_the_current_year(world: World) -> None:
    choir = found_association(world, "2026-01-01 00:00")
    arguments = {"number": choir.number, "by": world.worker, "now": moment("2027-01-01 00:00")}

    accepted_years = [
        year for year in range(2025, 2029) if not refusal_of(actions.post_annual_account, year=year, **arguments)
    ]

    assert accepted_years == [2026, 2027]


def test_latest_filing_requirements_apply_from_their_start_date() -> None:
    rules = [
        FilingRule(pk=pk, step=step, starts_on=day(starts_on), members=members, fen=0)
        for pk, step, starts_on, members in (
            (1, "filed", "2027-03-01", 7),
            (2, "filed", "2027-03-01", 8),
            (3, "filed", "2027-01-01", 6),
            (4, "registered", "2027-04-01", 30),
        )
    ]
    # Before any rule has started, the built-in requirement of 10 members applies. Of two rules that start on the same
    # day, the one with the higher pk wins. The rule for "registered" has no bearing on "filed".
    members_by_day = {"2026-12-31": 10, "2027-01-01": 6, "2027-02-28": 6, "2027-03-01": 8, "2027-04-01": 8}

    for asked_on, members in members_by_day.items():
        assert queries.get_filing_requirements("filed", day(asked_on), rules).members == members, asked_on


def test_filing_in_the_future_and_registration_before_filing_are_refused(world: World) -> None:
    arguments = {"number": found_association(world).number, "by": world.clerk, "now": moment("2026-04-10 00:00")}
    for step in ("filed", "registered"):
        actions.set_filing_requirements(
            step=step,
            terms=associations.FilingRequirements(day("2026-01-01"), members=1, fen=0, papers=(), source="办法"),
            by=arguments["by"],
            now=arguments["now"],
        )

    def record_filing(step: str, on: str) -> str:
        return refusal_of(
            actions.record_association_filing, step=step, papers=(), on=day(on), code="50000000000000000T", **arguments
        )

    refusal = record_filing("filed", on="2026-04-11")
    assert refusal == "办理日期不能晚于今天。"
    refusal = record_filing("filed", on="2026-04-10")
    assert refusal == ""

    refusal = record_filing("registered", on="2026-04-09")
    assert refusal == "登记日期不能早于备案日期。"
    refusal = record_filing("registered", on="2026-04-10")
    assert refusal == ""
