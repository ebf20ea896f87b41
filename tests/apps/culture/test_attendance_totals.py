"""Totals computed from attendance: outcomes, certificates, figures, calendars, and how long names are kept.

Activities are announced at NOW, 2027-03-01 07:00. By default an activity is a course in the community "BG/GH/"
(`world.gh`) of the sub-district "BG/". Each of its dates is an occasion, numbered by `order` from 1, and lasts two
hours unless `minutes` is given. An occasion's `came` is its number of attendees.
"""

from __future__ import annotations

from mulin.apps.culture import distances
from mulin.apps.culture.actions import attendance, dates, planning
from mulin.apps.culture.actions.planning import ActivityDescription, PlaceSettings
from mulin.apps.culture.models import Presence, SignUp
from mulin.apps.culture.queries import activities, calendar
from mulin.apps.culture.queries.attendance import list_attended_activities, list_expected_sign_ups
from mulin.core.gate import SYSTEM
from mulin.core.publications import news
from mulin.core.records import figures, indicator_definitions, money, retention
from tests.apps.culture.fixed_dates import (
    NOW,
    announce_on_dates,
    build_action_arguments,
    build_occasion_plan,
    record_past_occasion,
)
from tests.boundary_values import day, moment
from tests.world import World


def test_a_festival_sums_its_parts_for_its_page_and_the_newspaper(world: World) -> None:
    festival = announce_on_dates(
        world, "2027-03-10 09:00", kind="festival", words=ActivityDescription("睦邻节", hoped=40)
    )
    stall = announce_on_dates(world, "2027-03-10 09:00", kind="stall", parent=festival)
    dates.cancel_activity_occasion(order=1, why="下雨", **build_action_arguments(stall))
    for occasion, helper_count in (
        (record_past_occasion(stall, "2027-03-11 09:00", minutes=90, came=7), 2),
        (record_past_occasion(stall, "2027-03-12 09:00", minutes=45, came=5), 1),
    ):
        Presence.objects.bulk_create(
            Presence(occasion=occasion, name="某", helped=index < helper_count) for index in range(3)
        )

    # Amounts are in fen. The festival and its stall spend 35.50 yuan each, 71 in all.
    expense = money.MoneyLineInput("food", 35_50, day("2027-03-01"), incoming=False)
    for activity in (festival, stall):
        planning.record_activity_money(sums=[expense], **build_action_arguments(activity))

    activity_file = activities.get_activity_or_404(festival.number, SYSTEM, moment("2027-03-12 00:00"))

    # The festival has four dates (slots): its own on 10 March, and the stall's on 10 (cancelled), 11 and 12 March.
    # A date counts as held if it has attendees, whatever the time: 7 + 5 = 12 came.
    # Two helpers served for 90 minutes and one for 45: 2 * 90 + 45 = 225.
    assert activity_file.outcome == activities.AttendanceTotals(held=2, cancelled=1, came=12, shifts=3, minutes=225)
    assert len(activity_file.past_slots) == 3  # those before today, 12 March
    assert len(activity_file.coming_slots) == 1

    # An activity is `open` until its last date has ended, here at 9:45.
    assert activity_file.open is True
    assert not activities.get_activity_or_404(festival.number, SYSTEM, moment("2027-03-12 09:45")).open

    period = news.NewsPeriod("BG/GH/", moment(NOW), moment("2027-03-12 09:00"))
    (story,) = (candidate for candidate in news.collect_stories(period) if candidate.number == festival.number)
    assert story.title == "睦邻节：举办2场，到场12人次"
    for words in ("原计划40人次", "志愿者参与3人次，共服务3小时45分钟", "共支出71元"):
        assert words in "".join(story.text)


def test_the_newspaper_invites_to_what_begins_within_45_days(world: World) -> None:
    for starts in ("2027-03-02 12:00", "2027-03-02 12:01", "2027-04-16 11:59", "2027-04-16 12:00"):
        announce_on_dates(world, starts, kind="lecture", words=ActivityDescription(starts))
    stories = news.collect_stories(news.NewsPeriod("BG/GH/", moment(NOW), moment("2027-03-02 12:00")))
    invitation_titles = sorted(story.title for story in stories if story.key.startswith("coming:"))

    assert invitation_titles == ["邀您参加：2027-03-02 12:01", "邀您参加：2027-04-16 11:59"]


def test_certificate_counts_only_occasions_attended_as_a_learner(world: World) -> None:
    lengths = {"2027-03-10 06:00": 90, "2027-03-17 06:00": 45, "2027-03-24 06:00": 60, "2027-03-31 06:00": 30}
    plans = [build_occasion_plan(starts, minutes) for starts, minutes in lengths.items()]
    course = announce_on_dates(world, *plans)
    afterwards = build_action_arguments(course, "2027-04-01 09:00")

    # She misses the third date and helps at the fourth.
    for order, came in ((4, [world.wang]), (3, []), (2, [world.wang]), (1, [world.wang])):
        attendance.record_attendance(order=order, came=came, **afterwards)
    Presence.objects.filter(occasion__order=4).update(helped=True)

    (certificate,) = attendance.issue_course_certificates(**afterwards)

    assert (certificate.times, certificate.minutes) == (2, 135)
    assert (certificate.first_on, certificate.last_on) == (day("2027-03-10"), day("2027-03-17"))
    (attended,) = list_attended_activities(world.wang, moment("2027-01-01"), moment("2028-01-01"))
    assert (attended.activity, attended.times, attended.minutes) == (course, 2, 135)


def test_a_date_at_midnight_belongs_to_the_year_that_begins(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 09:00")
    for starts, minutes in (("2027-01-01 00:00", 30), ("2028-01-01 00:00", 60)):
        Presence.objects.create(occasion=record_past_occasion(course, starts, minutes), person=world.wang)

    (attended,) = list_attended_activities(world.wang, moment("2027-01-01"), moment("2028-01-01"))
    assert (attended.activity, attended.times, attended.minutes) == (course, 1, 30)


def test_attendance_list_expects_those_signed_up_by_the_end_of_the_occasion(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 09:00")
    for name, signed_at in (("赵春兰", "2027-03-10 11:00"), ("钱春兰", "2027-03-10 11:01")):
        SignUp.objects.create(activity=course, name=name, code="1000", state="in", signed_at=moment(signed_at))

    assert [sign_up.name for sign_up in list_expected_sign_ups(course.occasions.get())] == ["赵春兰"]


def test_figures_include_both_boundary_days_and_only_attended_occasions(world: World) -> None:
    course = announce_on_dates(world, "2027-03-15 09:00", kind="course")
    stall = announce_on_dates(world, "2027-03-15 09:00", kind="stall")
    for starts, came in (("2027-02-28 23:59", 1), ("2027-03-01 00:00", 2), ("2027-03-31 23:59", 4), ("2027-04-01", 8)):
        record_past_occasion(course, starts, came=came)
    record_past_occasion(stall, "2027-03-20 09:00", came=1)
    course_elsewhere = announce_on_dates(world, "2027-03-15 09:00", place=world.yx)
    record_past_occasion(course_elsewhere, "2027-03-20 09:00", came=16)

    def read_march_figures(path: str) -> dict[str, int | None]:
        return {
            name: figures.find_quotable_figure(name).ask(path, day("2027-03-01"), day("2027-03-31"))
            for name in ("occasions", "came", "learners")
        }

    # The stall's visitor is no learner.
    assert read_march_figures("BG/GH/") == {"occasions": 3, "came": 7, "learners": 6}
    assert read_march_figures("BG/") == {"occasions": 4, "came": 23, "learners": 22}


def test_seat_request_outcome_depends_on_the_sign_up_state(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 09:00", seats=PlaceSettings(places=5))
    march = indicator_definitions.MonthRange(day("2027-03-01"), day("2027-03-31"))

    def rate_sign_up(state: str, *, lost: bool) -> int | None:
        """Return 1 if the request counts as having got a seat, 0 if as having got none, or None if it is left out.

        `lost` says that the person lost the draw for the seats.
        """
        SignUp.objects.all().delete()
        SignUp.objects.create(activity=course, name="某", state=state, lost=lost, signed_at=moment(NOW))
        (outcome,) = distances._list_seat_request_outcomes(march)
        return outcome.good

    outcome_by_state = {state: rate_sign_up(state, lost=False) for state in SignUp.State.values}
    outcome_by_state["gone after losing"] = rate_sign_up("gone", lost=True)

    assert outcome_by_state == {
        "entered": None,  # sign-up has not closed yet
        "in": 1,
        "waiting": 0,
        "offered": None,  # a freed seat is offered, but not yet accepted
        "gone": None,  # the person withdrew
        "lapsed": 0,  # an offered seat was not accepted in time
        "gone after losing": 0,
        "pending": None,  # made without a resident's card, and held back until a worker checks it
        "declined": None,  # the worker's check rejected it
        "double": None,  # a duplicate of another sign-up
        "full": 0,  # no seat was left when it was checked
    }


def test_calendar_includes_the_start_of_its_period_and_excludes_the_end(world: World) -> None:
    starts = ("2027-03-09 23:00", "2027-03-10 00:00", "2027-03-19 23:00", "2027-03-20 00:00")
    announce_on_dates(world, *(build_occasion_plan(start, minutes=60) for start in starts), kind="lecture")
    occasions = calendar.list_occasions_between(moment("2027-03-10"), moment("2027-03-20"), now=moment(NOW))

    assert [occasion.starts for occasion in occasions] == [moment("2027-03-10 00:00"), moment("2027-03-19 23:00")]


def test_a_practice_shows_its_next_date_of_each_month_or_else_its_last(world: World) -> None:
    starts = ("2027-03-03 06:00", "2027-03-10 06:00", "2027-03-17 06:00", "2027-03-24 06:00", "2027-04-01 06:00")
    practice = announce_on_dates(world, *starts, kind="practice")
    dates.cancel_activity_occasion(order=4, why="停电", **build_action_arguments(practice))

    def list_calendar(now: str) -> list[tuple[object, int]]:
        """Return the start of each date shown, and how often the practice meets in its month."""
        occasions = calendar.list_occasions_between(moment(NOW), moment("2027-05-01"), now=moment(now))
        return [(occasion.starts, occasion.times) for occasion in occasions]

    # The first date ends at 8:00, and that of 24 March is cancelled.
    assert list_calendar("2027-03-03 07:59") == [(moment("2027-03-03 06:00"), 3), (moment("2027-04-01 06:00"), 1)]
    assert list_calendar("2027-03-03 08:00")[0] == (moment("2027-03-10 06:00"), 3)
    assert list_calendar("2027-03-30 08:00")[0] == (moment("2027-03-17 06:00"), 3)


def test_lists_show_each_activity_once_and_treat_open_sign_ups_and_practices_apart(world: World) -> None:
    # Only 丙 has limited seats, so only 丙 has an open sign-up period. 丁 is a practice: a club's regular meeting.
    for title, starts, options in (
        ("甲", ("2027-03-12 09:00", "2027-03-13 09:00"), {}),
        ("乙", ("2027-03-10 09:00", "2027-03-14 09:00"), {}),
        ("丙", ("2027-03-20 09:00",), {"seats": PlaceSettings(places=5)}),
        ("丁", ("2027-03-11 09:00",), {"kind": "practice"}),
    ):
        announce_on_dates(world, *starts, words=ActivityDescription(title), **options)

    def join_upcoming_titles(now: str, until: str, most: int = 9) -> str:
        return "".join(
            occasion.title
            for occasion in calendar.list_next_occasions(moment(now), moment(until), within="BG/GH/", most=most)
        )

    def join_activity_titles(now: str, *, over: bool = False) -> str:
        return "".join(
            activity.title for activity in activities.list_visible_activities(world.worker, moment(now), over=over)
        )

    # Each date lasts from 9:00 to 11:00, and is an activity's next date until it has ended.
    # The upcoming list is in order of the next date that begins before `until`, and leaves out practices.
    assert join_upcoming_titles("2027-03-10 10:59", "2027-03-20 09:01") == "乙甲丙"
    assert join_upcoming_titles("2027-03-10 11:00", "2027-03-20 09:00") == "甲乙"
    assert join_upcoming_titles(NOW, "2027-04-01", most=2) == "乙甲"

    # The full list has open sign-ups first and practices last. Between them, it is in order of the next date.
    assert join_activity_titles("2027-03-10 10:59") == "丙乙甲丁"
    assert join_activity_titles("2027-03-10 11:00") == "丙甲乙丁"

    # Activities that are over are in order of their last date, the latest first.
    assert join_activity_titles("2027-03-14 10:59", over=True) == "甲丁"
    assert join_activity_titles("2027-03-14 11:00", over=True) == "乙甲丁"


def test_names_are_deleted_five_years_after_the_last_occasion_and_totals_stay(world: World) -> None:
    course = announce_on_dates(world, "2027-03-10 09:00", "2028-03-10 09:00", leader=world.li)
    category = retention.find_retention_category("culture.names")
    attendance.record_attendance(
        order=1, came=[world.wang, "路过的人"], **build_action_arguments(course, "2027-03-10 12:00")
    )
    times = ("2033-03-10 11:00", "2033-03-10 11:01", "2033-03-10 11:02")

    deleted_counts = [retention.delete_expired_batch(category, now=moment(now)) for now in times]

    assert deleted_counts == [0, 1, 0]
    assert list(Presence.objects.values_list("person", "name")) == [(None, "")] * 2
    assert course.occasions.values_list("came", "activity__leader").get(order=1) == (2, None)
