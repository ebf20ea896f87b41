from datetime import timedelta

import pytest
from django.http import Http404

from mulin.core import event_bus, events
from mulin.core.events import MeetingDecided, MeetingWanted
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.groups.models import Group
from mulin.core.meetings import queries
from mulin.core.meetings.actions import (
    add_agenda_item,
    call_meeting,
    cancel_meeting,
    close_meeting,
    create_meeting,
    invite_to_meeting,
    record_agenda_item_result,
    request_meeting,
    sign_in_attendee,
    sign_out_attendee,
)  # fmt: skip
from mulin.core.meetings.actions.scheduling import compute_meeting_version
from mulin.core.meetings.models import AgendaItem, Attendance, Meeting
from mulin.core.people.actions import add_person
from mulin.core.records import checks
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Changed, Refusal
from tests.core.street_setup import NOW, build, later

pytestmark = pytest.mark.django_db
START = later(days=3)


@pytest.fixture
def town():
    return build()


@pytest.fixture
def matter(town):
    """The number of a matter that needs a meeting."""
    with write_to_register(by=SYSTEM, now=NOW) as writer:
        thread = writer.open_thread(
            kind="matter",
            place_code="GH",
            place_path=town.three.path,
            state="meeting",
            year=2026,
            title="路灯",
            public=True,
        )
        writer.add_entry(thread, "noted", {})

    return thread.number


@pytest.fixture
def decided_events():
    """The `MeetingDecided` events published during the test."""
    published_events = []
    with event_bus._handlers.override({MeetingDecided: (published_events.append,)}):
        yield published_events


def request_meeting_for(matter):
    events.publish_event(MeetingWanted(matter, "路灯", "BG/GH/3/", NOW))
    return Meeting.objects.select_related("thread").get()


def call_meeting_for(town, matter):
    number = request_meeting_for(matter).thread.number
    call_meeting(number=number, starts_at=START, room="二楼", notice="都来", by=town.secretary, now=NOW)
    return number


def assert_integrity():
    assert list(checks.run_integrity_checks()) == []


def test_fully_escalated_matter_gets_one_meeting(town, matter):
    meeting = request_meeting_for(matter)

    assert (meeting.state, meeting.kind, meeting.place, meeting.convenor) == ("wanted", "council", town.gh, town.office)
    assert meeting.thread.number.startswith("GH-2026-")
    assert (meeting.thread.title, meeting.thread.public) == ("商议：路灯", True)
    assert meeting.agenda.get().about == matter

    requested_again = request_meeting(number=matter, title="路灯", place_path="BG/GH/3/", now=NOW)
    assert requested_again == meeting
    assert Meeting.objects.count() == 1

    assert_integrity()


def test_responsible_unit_is_suggested_until_it_is_invited(town, matter):
    meeting = request_meeting_for(matter)
    Thread.objects.filter(number=matter).update(holder_ref=str(town.property.uuid))

    assert list(queries.list_uninvited_responsible_units(meeting, Group.objects.all())) == [town.property]

    invite_to_meeting(number=meeting.thread.number, unit=town.property, by=town.secretary, now=NOW)
    assert not queries.list_uninvited_responsible_units(meeting, Group.objects.all())


def test_meeting_runs_from_call_to_close_without_naming_anybody_in_the_register(town, matter, decided_events):
    number = call_meeting_for(town, matter)
    wang = add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    sign_in_attendee(number=number, person=wang, by=town.secretary, now=START)
    sign_in_attendee(number=number, office=town.head, by=town.secretary, now=START)
    guest = sign_in_attendee(number=number, name="路过的人", capacity="guest", by=town.secretary, now=START)
    sign_out_attendee(number=number, seat=guest.uuid, by=town.secretary, now=START + timedelta(minutes=20))
    record_agenda_item_result(
        number=number, order=1, text="换声控灯", by=town.secretary, now=START + timedelta(hours=1)
    )

    assert decided_events == [
        MeetingDecided(number, matter, "换声控灯", town.secretary.ref, START + timedelta(hours=1))
    ]

    close_meeting(number=number, summary="定了换灯。", by=town.secretary, now=START + timedelta(hours=2))
    meeting = Meeting.objects.select_related("thread").get()
    assert (meeting.state, meeting.summary, meeting.thread.state) == ("held", "定了换灯。", "held")

    verbs = list(Entry.objects.filter(thread=meeting.thread).order_by("seq").values_list("verb", flat=True))
    assert verbs == [
        "wanted", "item_added", "called", "signed_in", "signed_in", "signed_in", "signed_out", "disposed", "closed",
    ]  # fmt: skip

    payloads = "".join(Entry.objects.filter(thread=meeting.thread).values_list("payload", flat=True))
    assert "王桂芳" not in payloads  # nobody is named in the register
    assert "俞主任" not in payloads

    assert_integrity()


@pytest.mark.parametrize(
    "tamper",
    [
        lambda: Meeting.objects.update(room="三楼"),
        lambda: Meeting.objects.update(summary="什么都没定"),
        lambda: Meeting.objects.update(starts_at=NOW),
        lambda: Meeting.objects.update(state="cancelled"),
        lambda: Meeting.objects.update(convenor=None),
        lambda: Meeting.objects.update(place_path="BG/YX/"),
        lambda: AgendaItem.objects.update(disposition="不换"),
        lambda: AgendaItem.objects.all().delete(),
        lambda: Attendance.objects.all().delete(),
        lambda: Attendance.objects.update(capacity="unit"),
        lambda: Attendance.objects.update(office=None),
        lambda: Meeting.objects.all().delete(),
    ],
)
def test_verify_finds_what_was_changed_behind_the_register(town, matter, decided_events, tamper):
    number = call_meeting_for(town, matter)
    sign_in_attendee(number=number, office=town.head, by=town.secretary, now=START)
    record_agenda_item_result(number=number, order=1, text="换灯", by=town.secretary, now=START)
    close_meeting(number=number, summary="定了", by=town.secretary, now=START)
    assert_integrity()
    tamper()

    assert [finding.where for finding in checks.run_integrity_checks()] == [number]


def test_postponed_item_moves_to_a_new_meeting(town, matter, decided_events):
    number = call_meeting_for(town, matter)
    sign_in_attendee(number=number, office=town.head, by=town.secretary, now=START)
    record_agenda_item_result(
        number=number, order=1, text="材料不全,下次再议", postponed=True, by=town.secretary, now=START
    )

    assert decided_events == []

    close_meeting(number=number, summary="留到下次", by=town.secretary, now=START)
    next_meeting = Meeting.objects.get(state="wanted")
    assert next_meeting.agenda.get().about == matter

    cancel_meeting(number=next_meeting.thread.number, reason="停电", by=town.secretary, now=START)
    assert Meeting.objects.get(state="wanted").agenda.get().about == matter
    assert Meeting.objects.count() == 3

    assert_integrity()


def test_a_handler_that_fails_undoes_the_decision(town, matter):
    def failing_handler(event):
        raise RuntimeError

    with event_bus._handlers.override({MeetingDecided: (failing_handler,)}):
        number = call_meeting_for(town, matter)
        sign_in_attendee(number=number, office=town.head, by=town.secretary, now=START)
        entries_before = Entry.objects.count()
        with pytest.raises(RuntimeError):
            record_agenda_item_result(number=number, order=1, text="换灯", by=town.secretary, now=START)
        assert Entry.objects.count() == entries_before
        assert AgendaItem.objects.get().disposition == ""
        assert_integrity()


def test_creating_a_meeting_is_idempotent_and_validated(town):
    meeting = create_meeting(kind="talk", title="春季恳谈", place=town.gh, by=town.secretary, now=NOW, key="k")
    resent_meeting = create_meeting(kind="talk", title="春季恳谈", place=town.gh, by=town.secretary, now=NOW, key="k")
    assert resent_meeting == meeting

    item = add_agenda_item(number=meeting.thread.number, title="乱停车", by=town.secretary, now=NOW, key="i")
    resent_item = add_agenda_item(number=meeting.thread.number, title="乱停车", by=town.secretary, now=NOW, key="i")
    assert resent_item == item

    assert_integrity()

    valid_fields = {"kind": "talk", "title": "会", "place": town.gh}
    for invalid_fields in ({"kind": "ball"}, {"title": ""}, {"title": "长" * 500}, {"place": town.three}):
        with pytest.raises(Refusal):
            create_meeting(**(valid_fields | invalid_fields), by=SYSTEM, now=NOW)


def test_agenda_items_name_threads_that_exist(town, matter):
    number = create_meeting(kind="talk", title="恳谈", place=town.gh, by=town.secretary, now=NOW).thread.number

    item = add_agenda_item(number=number, title="路灯", about=f" {matter.lower()} ", by=town.secretary, now=NOW)
    assert item.about == matter

    for about in ("GH-2026-999999-0", "GH-2026-000999-9", "随便"):
        with pytest.raises(Refusal):
            add_agenda_item(number=number, title="x", about=about, by=town.secretary, now=NOW)


def test_nobody_signs_in_twice(town, matter):
    number = call_meeting_for(town, matter)
    wang = add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    seat = sign_in_attendee(number=number, person=wang, by=town.secretary, now=START, key="a")
    resent_seat = sign_in_attendee(number=number, person=wang, by=town.secretary, now=START, key="a")

    assert resent_seat == seat

    with pytest.raises(Refusal):
        sign_in_attendee(number=number, person=wang, by=town.secretary, now=START)

    sign_out_attendee(number=number, seat=seat.uuid, by=town.secretary, now=START)
    sign_in_attendee(number=number, person=wang, by=town.secretary, now=START)  # came back
    sign_in_attendee(number=number, name="同名的人", by=town.secretary, now=START)
    with pytest.raises(Refusal, match="姓名后注明门牌"):
        sign_in_attendee(number=number, name="同名的人", by=town.secretary, now=START)

    sign_in_attendee(number=number, name="同名的人 3-201", by=town.secretary, now=START)
    assert_integrity()


@pytest.mark.parametrize(
    "wrong",
    [{"name": ""}, {"name": "长" * 500}, {"name": "某人", "capacity": "king"}, {"name": "某人", "capacity": "office"}],
)
def test_invalid_sign_in_is_refused(town, matter, wrong):
    number = call_meeting_for(town, matter)
    with pytest.raises(Refusal):
        sign_in_attendee(number=number, **wrong, by=town.secretary, now=START)


def test_unusual_names_can_sign_in(town, matter):
    number = call_meeting_for(town, matter)
    for name in ("𠮷田", "👵", "阿依古丽·买买提", "长" * 120):
        seat = sign_in_attendee(number=number, name=name, by=town.secretary, now=START)
        assert seat.name == name


def test_call_based_on_a_stale_version_is_refused(town, matter):
    meeting = request_meeting_for(matter)
    number = meeting.thread.number
    old_version = compute_meeting_version(meeting)
    call_meeting(number=number, starts_at=START, room="二楼", by=town.secretary, now=NOW, based_on=old_version)

    with pytest.raises(Changed):
        call_meeting(number=number, starts_at=START, room="三楼", by=town.secretary, now=NOW, based_on=old_version)
    assert Meeting.objects.get().room == "二楼"


@pytest.mark.parametrize(
    "wrong", [{"room": ""}, {"room": "长" * 81}, {"title": "长" * 121}, {"kind": "x"}, {"notice": "长" * 2001}]
)
def test_invalid_call_is_refused(town, matter, wrong):
    number = request_meeting_for(matter).thread.number
    fields = {"starts_at": START, "room": "r"} | wrong

    with pytest.raises(Refusal):
        call_meeting(number=number, **fields, by=SYSTEM, now=NOW)


def test_unauthorized_viewers_get_404_from_every_action(town, matter):
    number = call_meeting_for(town, matter)
    for viewer in (ANONYMOUS, town.worker, town.stranger):
        for action in (
            lambda: call_meeting(number=number, starts_at=START, room="r", by=viewer, now=NOW),  # noqa: B023
            lambda: add_agenda_item(number=number, title="x", by=viewer, now=NOW),  # noqa: B023
            lambda: sign_in_attendee(number=number, name="x", by=viewer, now=START),  # noqa: B023
            lambda: record_agenda_item_result(number=number, order=1, text="x", by=viewer, now=START),  # noqa: B023
            lambda: close_meeting(number=number, summary="x", by=viewer, now=START),  # noqa: B023
            lambda: cancel_meeting(number=number, reason="x", by=viewer, now=START),  # noqa: B023
            lambda: create_meeting(kind="talk", title="x", place=town.gh, by=viewer, now=NOW),  # noqa: B023
        ):
            with pytest.raises(Http404):
                action()

    with pytest.raises(Http404):
        call_meeting(number="GH-2026-000777-1", starts_at=START, room="r", by=town.secretary, now=NOW)
    assert Thread.objects.filter(kind="meeting").count() == 1
