"""A typed day is corrected, earlier or later: both values stay, and what was derived from it follows.

`NOON` is noon on 2 March 2026, and `later` counts from it. The clock stands ten days later, on 12 March.
"""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from django.db.models import Model
from django.http import Http404
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.actions import visits
from mulin.apps.mediation import actions as mediation
from mulin.apps.mediation import rules as mediation_rules
from mulin.apps.privacy import actions as privacy
from mulin.apps.privacy.rules import QUESTIONS
from mulin.apps.reporting import actions as reporting
from mulin.apps.reporting import models as reporting_models
from mulin.apps.sharing.actions import cataloguing, lending, stations
from mulin.apps.sharing.actions.cataloguing import ItemDetails
from mulin.apps.timebank.actions import corrections
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions import petitions
from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules import petition
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups import actions as groups
from mulin.core.people import actions as people
from mulin.core.records import checks
from mulin.core.records.day_corrections import correct_record_dates, list_date_corrections
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Changed, Refusal
from tests.apps.care import town
from tests.apps.culture.activity_setup import get_or_create_room
from tests.apps.election.election_setup import Poll
from tests.apps.voice.test_rates import Street
from tests.browsers import signed_in
from tests.world import NOON, World, build_world, later

TODAY = to_local_date(NOON)
DAY = timedelta(days=1)


@pytest.fixture
def world(db: None, time_machine) -> World:
    time_machine.move_to(later(days=10))
    return build_world()


def correct_dates(row: Model, by: Viewer, **days: date) -> None:
    """Assert that a stranger may not correct the dates, then correct them as `by`.

    A keyword is a column of the row, or the verb of a register entry with its count from 0:
    `agreement_signed_0` is the day in the first "agreement_signed" entry.
    """
    now = timezone.now()
    with pytest.raises(Http404):
        correct_record_dates(row=row, days=days, by=Viewer(ref="login:stranger"), now=now)

    correct_record_dates(row=row, days=days, by=by, now=now)
    row.refresh_from_db()


def list_corrections(row: Model) -> list[tuple[str, str]]:
    """Return the day before and after each correction, oldest first and without any time of day."""
    day_length = len("2026-03-05")
    latest_first = list(list_date_corrections(row))
    return [(correction.was[:day_length], correction.value[:day_length]) for correction in reversed(latest_first)]


def create_signed_case(world: World) -> Any:
    """Create a mediation with a session on 3 March and an agreement signed on 5 March; both are recorded on the 7th."""
    arguments: dict[str, Any] = {"by": world.worker, "now": later(days=5)}
    case = mediation.open_mediation_case(
        place=world.gh, first=world.wang, second=world.li, text="漏水", mediator="老周", **arguments
    )
    arguments["number"] = case.thread.number
    for party in (1, 2):
        mediation.record_party_consent(party=party, answer="private", **arguments)

    mediation.record_mediation_session(on=date(2026, 3, 3), text="各让一步", **arguments)
    mediation.draft_mediation_agreement(text="修水管", perform_by=date(2026, 4, 1), **arguments)
    mediation.record_agreement_signing(
        draft=1, parties=[1, 2], mediator=True, stamped=True, on=date(2026, 3, 5), **arguments
    )
    return case


def test_the_court_deadline_follows_the_signing_both_ways(world: World) -> None:
    case = create_signed_case(world)
    # The court can be asked for 30 days after the signing.
    for day, court_by in ((date(2026, 3, 4), date(2026, 4, 3)), (date(2026, 3, 6), date(2026, 4, 5))):
        correct_dates(case, world.worker, agreement_signed_0=day)
        state = mediation_rules.compute_mediation_state(load_thread_entries(case.thread))
        # `due_on` is the deadline of the case's next step. While a case is only signed, that is the day of signing.
        assert case.due_on == day
        assert state.court_by == court_by

    correct_dates(case, world.worker, session_noted_0=date(2026, 3, 1))

    assert case.notes.get(kind="session").on == date(2026, 3, 1)
    assert list_corrections(case) == [
        ("2026-03-05", "2026-03-04"),
        ("2026-03-04", "2026-03-06"),
        ("2026-03-03", "2026-03-01"),
    ]
    signing_entry = case.thread.entries.get(verb="agreement_signed")
    assert '"on":"2026-03-05"' in signing_entry.payload  # the register keeps the day as first typed
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize(
    ("day", "words"),
    [
        (date(2026, 3, 2), "与其他记录冲突"),
        (date(2026, 3, 9), "不能晚于"),
        (date(226, 3, 5), "年份"),
        (date(2026, 3, 5), "没有变化"),
    ],
    ids=["before_the_session", "after_it_was_recorded", "mistyped_year", "unchanged"],
)
def test_impossible_date_is_refused_and_nothing_is_recorded(world: World, day: date, words: str) -> None:
    case = create_signed_case(world)
    with pytest.raises(Refusal, match=words):
        correct_dates(case, world.worker, agreement_signed_0=day)
    assert not list_corrections(case)
    assert not case.thread.entries.filter(verb="day_corrected").exists()


def test_the_page_offers_the_form_shows_both_values_and_notices_a_colleague(world: World) -> None:
    case = create_signed_case(world)
    browser = signed_in("gh-colleague", "worker", world.gh)
    url = reverse("mediation:case", args=[case.thread.number])

    assert "do=correct_day" in browser.get(url).text

    version = browser.get(url, {"do": "correct_day"}).context["form"].initial["based_on"]
    form_data = {"do": "correct_day", "based_on": version, "session_noted_0": "2026-03-03"}
    page = browser.post(url, form_data | {"agreement_signed_0": "2026-03-04"}, follow=True).text
    assert "签订日期：原为 2026年3月5日，更正为 2026年3月4日" in page

    # `based_on` now names the version before that correction, as a colleague's form would.
    outdated_response = browser.post(url, form_data | {"agreement_signed_0": "2026-03-06"})
    assert outdated_response.status_code == 422

    # `due_on` is not among the case's correctable dates. An unknown name is refused just like an outdated form.
    with pytest.raises(Changed):
        correct_record_dates(row=case, days={"due_on": TODAY}, by=world.worker, now=timezone.now())

    assert "已更正日期" in Client().get("/register/").text


def test_objections_to_a_list_run_from_the_day_it_really_hung(world: World) -> None:
    # An election in 30 days, whose list of voters is recorded as posted (`hung`) nine days ago.
    poll = Poll(world.committee, "residents", by=world.clerk, deputies=1, members=3, days=30).register(hung=9)
    old_deadline = poll.state.objections_until
    correct_dates(poll.row, world.clerk, notice_hung_0=poll.today - 2 * DAY)

    # It hung two days ago, not nine.
    assert poll.row.listed_on == poll.today - 2 * DAY
    assert poll.state.objections_until == old_deadline + 7 * DAY
    assert not list(checks.run_integrity_checks())


def test_a_complaint_counts_from_the_day_it_was_really_heard(world: World) -> None:
    # A `Voice` is a resident's complaint. This one is recorded as heard on 2 March, and is moved to 28 February.
    number = Street(world).record_voice()
    voice = Voice.objects.get(thread__number=number)
    correct_dates(voice, world.worker, heard_0=later(days=-2))

    assert voice.heard_at == later(days=-2)

    # Once it is a petition, the worker can no longer correct that day; the office can.
    received_petition = petitions.receive_petition(number=number, by=world.worker, now=NOON)
    with pytest.raises(Http404):
        correct_dates(voice, world.worker, heard_0=NOON)

    correct_dates(received_petition, world.clerk, heard_0=later(days=-1))  # 1 March
    assert received_petition.due_on == date(2026, 3, 16)  # 15 days after it was heard

    # The time for a review follows the day on which the answer was served. Two letters are served, the acceptance and
    # the answer, so the answer's day is `petition_served_1`.
    arguments: dict[str, Any] = {"number": number, "by": world.clerk}
    petitions.issue_petition_letter(verb=petition.ACCEPTED, now=NOON, **arguments)
    petitions.record_petition_letter_delivery(on=TODAY, way="hand", now=NOON, **arguments)
    petitions.issue_petition_letter(verb=petition.ANSWERED, text="照办", authority="区政府", now=NOON, **arguments)
    petitions.record_petition_letter_delivery(on=date(2026, 3, 3), way="hand", now=later(days=5), **arguments)
    correct_dates(received_petition, world.clerk, petition_served_1=date(2026, 3, 6))

    state = petition.compute_petition_state_from_entries(load_thread_entries(voice.thread))
    assert state.review_by == date(2026, 4, 5)  # 30 days after 6 March
    assert not list(checks.run_integrity_checks())


def test_a_loan_noted_on_paper_is_due_from_the_day_it_went_out(world: World) -> None:
    arguments: dict[str, Any] = {"by": world.worker, "now": later(days=7)}
    station = stations.open_lending_station(
        facility=get_or_create_room("图书室", None), group=world.committee, by=SYSTEM, now=NOON
    )
    copy = cataloguing.add_catalogue_item(facts=ItemDetails("三国演义"), station=station, by=SYSTEM, now=NOON)
    loan = lending.lend_copy(copy=copy, person=world.wang, station=station, **arguments).loan
    old_due_on = loan.due_on
    correct_dates(loan, world.worker, out_at=NOON)  # seven days before it was noted

    assert loan.due_on == old_due_on - 7 * DAY

    # The next loan can begin earlier only after the first has ended earlier.
    lending.return_copy(copy=copy, station=station, **arguments)
    second_loan = lending.lend_copy(
        copy=copy, person=world.li, station=station, by=world.worker, now=later(days=8)
    ).loan
    with pytest.raises(Refusal, match="借给他人"):
        correct_dates(second_loan, world.worker, out_at=later(days=5))

    correct_dates(loan, world.worker, closed_at=later(days=4))
    correct_dates(second_loan, world.worker, out_at=later(days=5))
    assert loan.closed_at == later(days=4)
    assert second_loan.out_at == later(days=5)


def test_a_visit_and_its_hours_keep_the_same_times(world: World) -> None:
    """A helper and the neighbour whom she visits are a pair.

    When a visit is confirmed, the time bank records the helper's hours in a `Help` row. Correcting the times of either
    one changes the other.
    """
    town.record_need(town.add_neighbour(world, "孙阿婆"), world.worker)
    town.enlist_as_helper(town.add_neighbour(world, "周大姐"), world.worker)
    (pair,) = town.pair_everybody(world)
    visit = town.complete_visit(pair, world.worker, days=3)
    visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.callback, now=later(days=4))
    pair.refresh_from_db()
    old_next_due = pair.next_due

    # The visit moves a day earlier, and has to be confirmed again.
    correct_dates(visit, world.worker, began_at=later(days=2), ended_at=later(days=2, hours=2))
    hours = Help.objects.get()
    pair.refresh_from_db()
    assert visit.state == "ended"
    assert hours.state == "dropped"
    assert pair.next_due == old_next_due - DAY

    visits.confirm_or_deny_visit(visit=visit, happened=True, by=world.callback, now=later(days=10))
    hours.refresh_from_db()
    assert (hours.began, hours.ended) == (later(days=2), later(days=2, hours=2))

    # The hours move back, and the visit follows.
    corrections.correct_help_times(
        row=hours, began=later(days=3), ended=later(days=3, hours=1), by=world.colleague, now=later(days=10)
    )
    visit.refresh_from_db()
    pair.refresh_from_db()
    assert (visit.began_at, visit.ended_at) == (later(days=3), later(days=3, hours=1))
    assert pair.next_due == old_next_due

    # A visit's corrections are shown on its pair's page, so they are stored under the pair.
    assert len(list_corrections(pair)) == 4  # beginning and end, twice
    # The first move only dropped the hours and filled them in again, which is no correction of theirs.
    assert len(list_corrections(hours)) == 2  # beginning and end, once


def test_end_of_a_term_and_day_of_departure_can_be_corrected(world: World) -> None:
    term = {"starts_on": date(2024, 1, 1), "ends_on": date(2025, 1, 1), "by": SYSTEM, "now": NOON}
    office = groups.appoint_to_office(group=world.committee, title="委员", person=world.li, **term)
    correct_dates(office, world.clerk, ends_on=date(2027, 1, 1))

    assert office.ends_on == date(2027, 1, 1)
    # An office's corrections are shown on its group's page, so they are stored under the group.
    assert list_corrections(world.committee) == [("2025-01-01", "2027-01-01")]

    # A day of departure is corrected by recording the departure again with the right day.
    for day in (date(2026, 2, 1), date(2026, 2, 11)):
        people.record_departure(person=world.wang, on=day, by=world.worker, now=NOON)
    browser = signed_in("gh-colleague", "worker", world.gh)
    page = browser.get(f"/desk/people/{world.wang.uuid}/").text
    assert "迁出或去世日期：原为 2026年2月1日，更正为 2026年2月11日" in page


def test_dates_of_reporting_to_an_authority_can_be_corrected(world: World) -> None:
    report_fields = {"kind": reporting_models.ReportKind.VIOLENCE, "place": world.gh, "text": "有伤", "name": "王桂芳"}
    report = reporting.create_mandatory_report(**report_fields, by=world.worker, now=NOON)
    reporting.record_report_to_authority(
        uuid=report.uuid, authority="police", at=NOON, text="报警了", by=world.worker, now=NOON
    )
    correct_dates(report, world.worker, reported_at=later(hours=-2))

    assert report.reported_at == later(hours=-2)

    audit = privacy.create_compliance_sheet(
        kind="audit",
        subject="审计",
        year=2026,
        answers=dict.fromkeys(QUESTIONS["audit"], "查过了"),
        by=world.clerk,
        now=NOON,
    )
    type(audit).objects.update(approved=True, decided_at=NOON, filed_with="区网信办", filed_on=TODAY)
    with pytest.raises(Refusal, match="须在批准日期至今天之间"):
        correct_dates(audit, world.clerk, filed_on=TODAY - DAY)

    correct_dates(audit, world.clerk, filed_on=TODAY + DAY)
    assert list_corrections(audit) == [("2026-03-02", "2026-03-03")]
