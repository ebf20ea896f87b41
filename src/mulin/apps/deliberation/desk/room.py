"""The meeting room page, on which staff record a meeting live, by keyboard, online or offline."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any, NamedTuple, NotRequired, TypedDict
from uuid import uuid4

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse, JsonResponse
from django.middleware.csrf import get_token
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import patch_cache_control

from mulin.apps.deliberation.desk.room_handlers import ROOM_HANDLERS
from mulin.apps.deliberation.desk.spending_options import bind_options_form, build_options_snapshot, read_merged_values
from mulin.apps.deliberation.desk.submissions import Choices, Rest, RoomActionResult, RoomSubmission
from mulin.apps.deliberation.forms.room import COUNT_FIELD_LABELS
from mulin.apps.deliberation.models import Count, Side
from mulin.apps.deliberation.queries.room import RoomPage, build_meeting_room_page
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_units_for_place
from mulin.core.meetings import pre_meeting_input
from mulin.core.meetings.actions import AlreadyThere
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import describe_voter_roll_shortfall, load_meeting_state
from mulin.core.records.models import Entry, Thread
from mulin.core.refusals import Refusal
from mulin.core.web import offline
from mulin.core.web.offline import OfflineShell
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS

LONGEST_SITTING = timedelta(hours=8)
_MAX_ITEM_NUMBER_DIGITS = 3
SHELL = OfflineShell(
    name="room",
    address="deliberation:room_shell",
    pages="^/desk/meetings/[^/]+/room/$",
    files=("js/desk.js", "deliberation/room.css", "deliberation/room.js", "deliberation/floor.js"),
    templates=("deliberation/room_shell.html",),
)


class _CountField(NamedTuple):
    name: str
    label: Any
    typed_value: str


class _Failure(TypedDict):
    """Why a form was not accepted. It is a dict because the page's script receives it as JSON."""

    error: str  # the message
    choices: NotRequired[list[dict[str, str]]]  # the answers to pick from, if the message is a question
    rest: NotRequired[Mapping[str, Any]]  # values to show in place of the typed ones, such as a sheet's unread lines


class FreshUuid:
    """A template value that renders as a new uuid each time, so that every form gets its own."""

    def __str__(self) -> str:
        return str(uuid4())


def _get_managed_meeting_and_viewer(request: Request, number: str) -> tuple[Meeting, Viewer]:
    viewer = request.viewer
    meetings = Meeting.objects.select_related("thread", "place")
    meeting = gate.get_visible_or_404(meetings, viewer, "read", thread__number=number)
    gate.require_permission(viewer, "keep", meeting)  # the permission to keep the meeting's record
    return meeting, viewer


def _get_default_speaking_kind(room: RoomPage) -> str:
    """Return the default kind of contribution: opinion at a hearing, speech in a debate, otherwise remark."""
    procedure = room.state.procedure
    if procedure is None:
        return "remark"

    is_hearing = procedure.answer_opinions  # a hearing must answer every opinion
    if is_hearing:
        return "opinion"
    is_debate = procedure.majority is not None  # only a meeting that votes has a required majority
    return "speech" if is_debate else "remark"


def _list_ballot_fields(typed_values: dict[str, str]) -> list[tuple[str, list[_CountField]]]:
    """Return the count fields for paper and secret ballots, with the values typed so far."""
    ballots = []
    for channel, channel_label in Count.Channel.choices:
        if channel == Count.Channel.HAND:
            continue

        fields = []
        for part, label in COUNT_FIELD_LABELS.items():
            name = f"{channel}_{part}"
            fields.append(_CountField(name, label, typed_values.get(name, "")))
        ballots.append((str(channel_label), fields))
    return ballots


def _parse_agenda_item_number(text: str | None) -> int:
    """Return the agenda item's number, or 0 if the text is not one."""
    if not text or len(text) > _MAX_ITEM_NUMBER_DIGITS:
        return 0
    is_number = text.isascii() and text.isdigit()
    return int(text) if is_number else 0


def _list_election_numbers(meeting: Meeting, room: RoomPage) -> QuerySet[Thread, str]:
    """Return the register numbers of the elections that are held at this meeting.

    When representatives elect a committee, the election calls a meeting under the "delegates" procedure and puts its
    own number in an agenda item's `about`. `meeting.procedure` has the form "<code>@<first day of that version>".
    """
    agenda_numbers = []
    if meeting.procedure.startswith("delegates@"):
        agenda_numbers = [agenda_item.about for agenda_item in room.state.items.values() if agenda_item.about]
    return Thread.objects.filter(kind="election", number__in=agenda_numbers).values_list("number", flat=True)


def _render_meeting_room_page(
    request: Request, meeting: Meeting, viewer: Viewer, item: int, refused_input: dict[str, Any] | None = None
) -> HttpResponse:
    """Render the meeting room page; `refused_input` holds the refused input, by form."""
    now = timezone.now()
    refused_input = refused_input or {}
    room = build_meeting_room_page(meeting, viewer, now, item=item)

    is_before_or_open = room.phase in {"before", "open"}
    current_item = room.current_item
    # On some agenda items, attendees choose among spending options by ticking them on ballots.
    option_ballots = current_item.option_ballots if current_item else None
    context = {
        "room": room,
        "elections": _list_election_numbers(meeting, room),
        "meeting": meeting,
        "procedure": room.state.procedure,
        # A warning that the meeting counts fewer voters than the resident records show.
        "left_out": describe_voter_roll_shortfall(room.state) if room.phase == "before" else "",
        # The suggestions and comments that were sent in before the meeting.
        "sent": pre_meeting_input.list_pre_meeting_input(meeting, viewer) if is_before_or_open else [],
        "usual": _get_default_speaking_kind(room),
        "typed": refused_input,
        "here": reverse("deliberation:room", args=[meeting.thread.number]),
        "fresh": FreshUuid(),
        "options_snapshot": build_options_snapshot(option_ballots),
        "sides": Side.choices,
        "ballots": _list_ballot_fields(refused_input.get("count", {})),
        "units": list_units_for_place(meeting.place_path) if is_before_or_open else (),
        "owner": viewer.ref.removeprefix("login:"),  # the device stores its unsent actions under this login id
        "on": request.GET.get("on", ""),  # the section of the page that gets the focus
    }
    status = INVALID_FORM_STATUS if refused_input else 200
    return render(request, "deliberation/room.html", context, status=status)


@declare_page_access(verb="meeting.call")
def show_meeting_room(request: Request, number: str) -> HttpResponse:
    """Show the meeting room page in its current state."""
    meeting, viewer = _get_managed_meeting_and_viewer(request, number)
    item = _parse_agenda_item_number(request.GET.get("item"))
    return _render_meeting_room_page(request, meeting, viewer, item)


def _cap_device_time_at_now(device_time: datetime | None, now: datetime) -> datetime:
    """Return the time of a submitted action, capped at now in case the device's clock runs ahead."""
    return min(device_time, now) if device_time else now


def _get_action_time(meeting: Meeting, device_time: datetime | None, now: datetime) -> datetime:
    """Return when an action took place; one typed long after the start is from paper and belongs to that sitting."""
    at = _cap_device_time_at_now(device_time, now)
    if meeting.starts_at is None or at - meeting.starts_at <= LONGEST_SITTING:
        return at
    return load_meeting_state(meeting).latest_known_time or at


def _join_form_errors(form: Any) -> str:
    return " ".join(str(error) for errors in form.errors.values() for error in errors)


def _build_refusal_response(refusal: Refusal) -> _Failure:
    body: _Failure = {"error": str(refusal)}
    if isinstance(refusal, Choices):
        body["choices"] = refusal.choices
    if isinstance(refusal, Rest):
        body["rest"] = refusal.values
    return body


def _run_meeting_room_form_handler(
    request: Request, meeting: Meeting, viewer: Viewer, action_name: str
) -> RoomActionResult | _Failure:
    """Validate a live meeting's form and run its handler."""
    form_class, handler = ROOM_HANDLERS[action_name]
    # Two recorders may edit the list of spending options at once. That form is therefore merged with the stored
    # options, and after an error it is shown again with the merged values.
    is_merged_form = action_name == "options"
    if is_merged_form:
        form = bind_options_form(request, meeting, _parse_agenda_item_number(request.POST.get("item")))
    else:
        form = form_class(request.POST, request.FILES)

    if not form.is_valid():
        if is_merged_form:
            return {"error": _join_form_errors(form), "rest": read_merged_values(form)}
        return {"error": _join_form_errors(form)}

    now = timezone.now()
    data = form.cleaned_data
    device_time = data["at"]  # an offline device sends its actions later, each with the time at which it took place
    try:
        at = _get_action_time(meeting, device_time, now)
        submission_uuid = data["act"] or uuid4()  # by which a submission that is sent twice is recognised
        is_time_assumed = at != _cap_device_time_at_now(device_time, now)
        submission = RoomSubmission(
            meeting, data, by=viewer, now=now, at=at, act=submission_uuid, is_time_assumed=is_time_assumed
        )
        return handler(submission)
    except AlreadyThere as duplicate:
        # Two recorders signed in the same person. The device is told the existing seat, and uses it from now on.
        if _is_json_request(request):
            return RoomActionResult(str(duplicate), seat=str(duplicate.seat.uuid))
        return _build_refusal_response(duplicate)
    except Refusal as refusal:
        return _build_refusal_response(refusal)


def _is_json_request(request: Request) -> bool:
    return request.headers.get("Accept") == "application/json"


def _build_return_query(action_name: str, item: int) -> str:
    """Return the query and fragment that lead back to the section of the page in which work goes on."""
    if not item:
        return "?on=come#come"  # signing in
    section = "slips" if action_name in {"options", "slips", "slip"} else "say"  # option ballots, or speeches
    return f"?item={item}&on={section}#{section}"


@declare_page_access(verb="meeting.call", get=False, post=True)
def submit_meeting_room_action(request: Request, number: str, what: str) -> HttpResponse:
    """Handle one form of the meeting room page; a script gets JSON (200 or 422), a plain form gets the page.

    `what` is the action's name in the URL, a key of `ROOM_HANDLERS`.
    """
    meeting, viewer = _get_managed_meeting_and_viewer(request, number)
    if what not in ROOM_HANDLERS:
        raise Http404

    result = _run_meeting_room_form_handler(request, meeting, viewer, what)
    if _is_json_request(request):
        if isinstance(result, RoomActionResult):
            return JsonResponse({"said": result.message, "seat": result.seat}, status=200)
        return JsonResponse(result, status=INVALID_FORM_STATUS)

    item = _parse_agenda_item_number(request.POST.get("item"))
    if not isinstance(result, RoomActionResult):
        refused_input = _build_refused_input(request, what, failure=result)
        return _render_meeting_room_page(request, meeting, viewer, item, refused_input)

    messages.success(request, result.message)
    return redirect(reverse("deliberation:room", args=[number]) + _build_return_query(what, item))


def _build_refused_input(request: Request, action_name: str, failure: _Failure) -> dict[str, Any]:
    """Return what the template needs to show a refused form again, under that form's name.

    The template reads a form's field values and its error from one dict. For example, a refused sign-in gives
    {"come": {"who": "王桂芳", "error": "...", "choices": [...]}}.
    """
    field_values = {**request.POST.dict(), **failure.get("rest", {})}
    form_name = _get_submitted_form_name(request, action_name)
    return {form_name: {**field_values, **failure}}


def _get_submitted_form_name(request: Request, action_name: str) -> str:
    """Return the name of the form that sent an action, so that an error is shown in that form.

    A form is named after its main action, but may have further buttons. The form "went" signs an attendee out,
    and also records a return ("back") or the chairperson ("chair"). The form "reword" changes a motion's text, and
    also withdraws the motion ("withdraw") or proposes an amendment to it ("move").
    """
    is_amendment = action_name == "move" and request.POST.get("motion")  # a new main motion names no other motion
    if is_amendment:
        return "reword"
    form_by_button = {"back": "went", "chair": "went", "withdraw": "reword"}
    return form_by_button.get(action_name, action_name)


@declare_page_access(everybody=True)
def show_meeting_room_sync_status(request: Request, number: str) -> HttpResponse:
    """Return the login, CSRF token, entry count and server time, which a meeting device checks before syncing."""
    viewer = request.viewer
    response = JsonResponse({"owner": ""})
    if viewer.can_somewhere("meeting.call"):
        meeting, viewer = _get_managed_meeting_and_viewer(request, number)
        response = JsonResponse(
            {
                "owner": viewer.ref.removeprefix("login:"),
                "token": get_token(request),
                "version": Entry.objects.filter(thread=meeting.thread_id).count(),
                "now": timezone.now().isoformat(),
            }
        )

    patch_cache_control(response, private=True, no_store=True)
    return response


@declare_page_access(everybody=True)
def show_offline_meeting_room_page(request: Request) -> HttpResponse:
    """Show the empty meeting room page that a device caches for offline use; it holds no personal data."""
    return render(request, "deliberation/room_shell.html")


@declare_page_access(everybody=True)
def serve_meeting_room_service_worker(request: Request) -> HttpResponse:
    """Serve the service worker of the meeting room pages."""
    return offline.serve_service_worker(request, SHELL)
