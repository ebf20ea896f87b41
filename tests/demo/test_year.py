"""The year as it stands in the register.

The `demo` fixture is the demo sub-district after a simulated year. A `Voice` is one resident's report, and a `Matter`
is a problem that was opened from such reports.
"""

from __future__ import annotations

from collections import Counter
from datetime import UTC, date, datetime, timedelta
from typing import NamedTuple

import pytest
from django.apps import apps
from django.core.management.color import no_style
from django.db import connection
from pytest_django.plugin import DjangoDbBlocker

from mulin.apps.care.models import FollowUp, Helper, Pair, Visit
from mulin.apps.care.queries.due import filter_overdue_pairs
from mulin.apps.election.models import Election, Pledge
from mulin.apps.election.queries.election_file import load_election_with_state
from mulin.apps.timebank.models import Help
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.matter import Outcome, Phase
from mulin.core.access.models import Login, RoleGrant
from mulin.core.dates import shift_month, start_of_day, to_local_date
from mulin.core.indicators import compute
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.records import checks
from mulin.core.records.models import Attachment, Day, Entry, Measured
from mulin.demo import build, diaries, hotline, year
from mulin.demo.clock import END
from mulin.operations.tick import run_minute_tick
from tests.demo.conftest import SMALL_DEMO_OPTIONS, Home, use_demo_home
from tests.portal import indicator_recount


def test_demo_has_the_expected_matters_residents_and_communities(
    demo: build.DemoInfo, all_stories: list[object]
) -> None:
    # A matter comes from a story, a worker's diary, an election pledge or a hotline ticket. A diary entry with a
    # "title" becomes a matter of that title, and a pledge that became a matter has the matter's `number`.
    outcomes = Counter(Matter.objects.values_list("outcome", flat=True))
    diary_matter_count = sum(
        "title" in entry for writer in diaries.WRITERS for entry in diaries.load_diary_entries(writer)
    )
    pledge_count = Pledge.objects.exclude(number="").count()
    matter_count = sum(outcomes.values())

    story_matter_count = matter_count - diary_matter_count - pledge_count - hotline.MATTERS
    assert story_matter_count == len(all_stories) >= 60

    # The pledges come from an election two days ago, so they are not counted among the matters that went unsolved.
    unsolved_count = matter_count - pledge_count - outcomes[Outcome.SOLVED]
    assert unsolved_count >= 30
    assert outcomes[Outcome.SOLVED] > unsolved_count
    assert demo.actions <= 20_000
    assert demo.residents == Person.objects.count() > 2900
    assert Place.objects.filter(kind__in=[Kind.COMMUNITY, Kind.VILLAGE]).count() == 15


def test_one_election_is_over_and_one_is_today(demo: build.DemoInfo) -> None:
    """A village elected its committee two days ago, and the 41 representatives of a community elect theirs today."""
    past_election, todays_election = Election.objects.order_by("starts_at")

    assert past_election.phase == "done"
    assert past_election.boxes.count() == 4  # three polling stations and a mobile box
    assert past_election.candidates.exclude(office=None).count() == 5  # elected: a head, a deputy and three members

    assert todays_election.phase == "preparing"
    assert to_local_date(todays_election.starts_at) == demo.today
    assert todays_election.candidates.count() == 7  # two stand for head and five for member

    entitled_count, signed_in_count = load_election_with_state(todays_election).headcount
    assert entitled_count == 41
    assert signed_in_count == 38  # the demo leaves three for its visitor to sign in


def test_eleven_hundred_are_paired_and_hours_were_earned_everywhere(demo: build.DemoInfo) -> None:
    # The demo pairs 100 party members and 1,000 volunteers. It enrols a spare party member, because a helper leaves.
    assert Counter(Helper.objects.values_list("kind", flat=True)) == {"party": 101, "volunteer": 1000}
    assert Pair.objects.filter(state=Pair.State.ACTIVE).count() >= 1095  # a helper may have left this week
    assert Visit.objects.filter(state=Visit.State.CONFIRMED).datetimes("ended_at", "month").count() >= 11
    assert Help.objects.filter(state=Help.State.CREDITED).values("home_path").distinct().count() == 15
    assert 3 <= filter_overdue_pairs(Pair.objects.all(), demo.today).count() <= 20
    assert FollowUp.objects.filter(kind=FollowUp.Kind.NOT_MET, done_at=None).exists()


def test_twelve_months_are_kept_and_the_last_is_the_same_when_counted_again(demo: build.DemoInfo) -> None:
    month = shift_month(demo.today, -1)

    assert Measured.objects.values("month").distinct().count() == 12
    # "respect" comes from the yearly survey, and is measured only in a month in which one ends. The demo holds that
    # survey twice, early and late in its year. "BG/" is the whole sub-district.
    assert Measured.objects.filter(key="respect", place="BG/").count() == 2

    indicators = compute.compute_monthly_indicators(month, "BG/")
    assert indicator_recount.convert_to_sums(indicators) == indicator_recount.Recount(month).sums
    assert list(compute.list_indicators_changed_by_recount(start_of_day(demo.today))) == []


def test_demo_passes_the_integrity_checks(demo: build.DemoInfo) -> None:
    assert list(checks.run_integrity_checks()) == []

    # A note is written for each of the latest month's indicators that differs when counted again. The one about the
    # very old (高龄老人) counts by age, so it would differ if the demo had entered birth dates after storing it.
    notes_about_the_very_old = [note for note in checks.list_check_notes() if "高龄老人" in note.what]
    assert notes_about_the_very_old == []


def test_every_day_until_yesterday_is_sealed(demo: build.DemoInfo) -> None:
    days = list(Day.objects.order_by("date").values_list("date", flat=True))

    assert days[-1] == date(2026, 12, 15)
    assert days == [days[0] + timedelta(days=step) for step in range(len(days))]
    assert len(days) >= 365


def test_time_only_goes_forward(demo: build.DemoInfo) -> None:
    moments = list(Entry.objects.order_by("seq").values_list("at", flat=True))
    assert moments == sorted(moments)
    assert moments[-1] <= datetime(2026, 12, 16, 2, tzinfo=UTC)


def test_something_waits_at_every_stage(demo: build.DemoInfo) -> None:
    phases = Counter(Matter.objects.values_list("phase", flat=True))

    for phase in (Phase.ASKED, Phase.ACCEPTED, Phase.RETURNED, Phase.PROMISED, Phase.PLANNED, Phase.DONE):
        assert phases[phase] >= 1, phase

    # A voice becomes a MISTAKE when, for example, its import is undone. The demo has every state but that one.
    states = Counter(Voice.objects.values_list("state", flat=True))
    assert set(states) == set(Voice.State.values) - {Voice.State.MISTAKE}
    assert states[Voice.State.WAITING] >= 12

    # A stack is a batch of paper notes that are typed in together. The demo's is unfinished: no slip is printed yet.
    stacked_voices = Voice.objects.filter(stack__isnull=False)
    assert stacked_voices.count() >= 3
    assert not stacked_voices.filter(slip_printed_at__isnull=False).exists()

    assert Meeting.objects.filter(state__in=HELD_STATES).count() >= 3


def test_hotline_ticket_deadline_overrides_the_promised_date(demo: build.DemoInfo) -> None:
    """The demo has four hotline tickets, in this order.

    The first was replied to. The work on the second is finished, but no reply has been sent. The third was promised
    for a day after the hotline's deadline. The fourth is from a caller who asked for confidentiality.
    """
    tickets = Voice.objects.filter(ticket_due_at__isnull=False).order_by("pk")

    assert [ticket.replied_at is not None for ticket in tickets] == [True, False, False, False]
    assert [ticket.confidential for ticket in tickets] == [False, False, False, True]

    promised_matter = Matter.objects.get(ticket_due_at__isnull=False, phase=Phase.PROMISED)
    promised_day = promised_matter.commitments.get().due_on
    assert promised_matter.due_at == promised_matter.ticket_due_at
    assert promised_matter.ticket_due_at < start_of_day(promised_day)


def test_danger_is_answered_within_two_hours(demo: build.DemoInfo) -> None:
    dangers = Matter.objects.filter(klass="danger")
    assert dangers.count() >= 5

    for matter in dangers:
        first_answer = Entry.objects.filter(thread=matter.thread, verb__in=["promised", "explained"]).earliest("seq")
        assert first_answer.at - matter.clock_start <= timedelta(hours=2), matter


def test_attachment_files_exist(demo: build.DemoInfo, demo_home: Home) -> None:
    attachments = Attachment.objects.all()
    assert attachments.count() >= 100
    assert all((demo_home.files / attachment.path).is_file() for attachment in attachments)


def test_nobody_who_owned_a_matter_judged_it(demo: build.DemoInfo) -> None:
    unit_actors = {
        f"login:{uuid}" for uuid in Login.objects.filter(kind=Login.Kind.UNIT).values_list("uuid", flat=True)
    }

    assert unit_actors
    assert not Entry.objects.filter(verb="judged", actor__in=unit_actors).exists()

    judging_actors = Entry.objects.filter(verb="judged", actor__startswith="login:").values_list("actor", flat=True)
    callback_login = RoleGrant.objects.get(role="callback").login
    assert Counter(judging_actors)[f"login:{callback_login.uuid}"] >= 50


class Head(NamedTuple):
    """The end of a register."""

    seq: int
    entry_hash: str
    day_code: str


def _read_head() -> Head:
    last_entry = Entry.objects.latest("seq")
    return Head(last_entry.seq, last_entry.hash, Day.objects.latest("date").code)


@pytest.fixture(scope="module")
def head_of_separate_build(tmp_path_factory: pytest.TempPathFactory, django_db_blocker: DjangoDbBlocker) -> Head:
    """The end of the register that the same seed gave in a file of its own."""
    folder = tmp_path_factory.mktemp("another")
    with django_db_blocker.unblock(), use_demo_home(Home(folder / "mulin.sqlite3", folder / "files")):
        build.build_demo(SMALL_DEMO_OPTIONS)
        return _read_head()


@pytest.fixture
def _unused_sequences(db: None) -> None:
    """Give out primary keys as a new PostgreSQL database does, whatever earlier tests have used up."""
    with connection.cursor() as cursor:
        # Unlike `setval` alone, RESTART is rolled back after the test, so the keys in snapshots stay taken.
        cursor.execute("SELECT sequencename FROM pg_sequences WHERE schemaname = current_schema()")
        for (name,) in cursor.fetchall():
            cursor.execute(f"ALTER SEQUENCE {connection.ops.quote_name(name)} RESTART")

        for statement in connection.ops.sequence_reset_sql(no_style(), apps.get_models()):
            cursor.execute(statement)  # past the rows that migrations create


@pytest.mark.postgresql
@pytest.mark.usefixtures("_unused_sequences")
def test_it_can_be_built_into_the_database_of_the_run(head_of_separate_build: Head) -> None:
    """And the same seed give the same register, on SQLite and on PostgreSQL."""
    assert build.is_database_empty()

    demo_info = build.seed_database(SMALL_DEMO_OPTIONS)
    assert build.find_installed_demo() == demo_info
    assert not build.is_database_empty()
    assert _read_head() == head_of_separate_build
    assert head_of_separate_build.seq > 200

    entry_count = Entry.objects.count()
    run_minute_tick(END)
    assert Entry.objects.count() == entry_count  # what falls due was done already; doing it again changes nothing
    assert Matter.objects.filter(outcome=Outcome.SOLVED).count() >= 3


@pytest.mark.postgresql
@pytest.mark.django_db
def test_an_interrupted_build_leaves_postgresql_empty(monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupt(*_args: object, **_words: object) -> None:
        assert not build.is_database_empty()
        raise KeyboardInterrupt

    monkeypatch.setattr(build, "migrate_database", lambda: None)  # the database of the run has its tables
    monkeypatch.setattr(year, "seed_demo_year", interrupt)
    with pytest.raises(KeyboardInterrupt):
        build.build_demo(build.DemoOptions(residents=60, communities=("CP",)))

    assert build.is_database_empty()


@pytest.mark.once
@pytest.mark.django_db
def test_a_build_that_does_not_verify_fails_loudly(monkeypatch: pytest.MonkeyPatch) -> None:
    finding = checks.Finding("#1", "不对")
    monkeypatch.setattr(checks, "run_integrity_checks", lambda: iter([finding]))
    monkeypatch.setattr(year, "seed_demo_year", lambda *_args, **_words: None)
    with pytest.raises(build.DemoIsWrong, match="#1"):
        build.seed_database(build.DemoOptions(residents=60, communities=("CP",)))
