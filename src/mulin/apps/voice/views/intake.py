"""The page on which a resident submits a voice without an account (有事找社区)."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from http import HTTPStatus
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.text import slugify
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake, linking
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import ProblemLocation, locate_problem_at_home, parse_problem_location
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.forms.resident_report import ResidentVoiceForm
from mulin.apps.voice.models import Channel, Matter, VoiceKind
from mulin.apps.voice.queries.me_too import can_be_joined
from mulin.apps.voice.queries.picked_place import PickedPlace
from mulin.apps.voice.queries.pre_meeting_input import build_pre_meeting_voice_key
from mulin.apps.voice.queries.speaker_choices import can_receive_sms
from mulin.apps.voice.views.known_community import find_known_community
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.receipt_session import remember_receipt_in_session
from mulin.core import gate
from mulin.core.access import phone_memory
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.pre_meeting_input import ITEM, WORDS
from mulin.core.people.models import Person
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.queries import find_community_of_path, find_place_by_address, list_communities
from mulin.core.places.real_points import find_real_point
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

_MAX_DRAFT_SUBJECT_LENGTH = 40


def _read_query_text(request: Request, name: str) -> str:
    """Return a query parameter without NULs, which PostgreSQL rejects."""
    return request.GET.get(name, "").replace("\x00", "")


def _resolve_door_or_community(community: Place, door: str) -> Place:
    if not door.strip():
        return community
    return find_place_by_address(community.path, door) or community


def _find_matter_to_join(request: Request) -> Matter | None:
    """Return the matter that `about` names, as 我也遇到了 of earlier versions did, if it can be joined."""
    number = _read_query_text(request, "about")
    if not number:
        return None

    matter = Matter.objects.select_related("thread").filter(thread__number=number).first()
    return matter if matter and can_be_joined(matter) else None


def _find_thread_being_asked_about(request: Request) -> Thread | None:
    """Return the public thread, other than a matter, on whose page the resident pressed "ask" (我要问一问)."""
    number = _read_query_text(request, "about")
    if not number:
        return None
    return Thread.objects.filter(number=number, public=True).exclude(kind="matter").first()


def _find_meeting_for_submission(request: Request) -> Meeting | None:
    """Return the meeting to which the resident is sending an agenda item or a statement, or None."""
    if request.GET.get("send") not in {ITEM, WORDS}:
        return None
    meetings = gate.filter_visible(Meeting.objects.select_related("thread"), request.viewer, "read")
    return meetings.filter(thread__number=_read_query_text(request, "about")).first()


def _find_referring_map_facility(request: Request) -> Facility | None:
    """Return the map facility from whose page the resident came, or None."""
    try:
        return Facility.objects.filter(uuid=UUID(request.GET.get("at", ""))).first()
    except ValueError:
        return None


class _Whereabouts(NamedTuple):
    """Where a report belongs (her door or community), her address if that is no known door, and the problem's place."""

    home: Place
    address: str
    problem: ProblemLocation


def _locate_by_picker(picked: PickedPlace, home: Place, *, shows_door: bool) -> _Whereabouts:
    """Locate a report by its picked place; `home` is the signed-in resident's place, or else the community."""
    if not picked.is_home:
        if picked.area is None:
            return _Whereabouts(home, "", parse_problem_location(picked.words, home=home))
        return _Whereabouts(home, "", ProblemLocation(picked.location, picked.place, for_unit=True))

    community = find_community_of_path(home.path) or home
    is_registered_door = home.kind == Kind.DOOR and (home.parent, home.name) == (picked.building, picked.door)
    door = home if is_registered_door else picked.find_door(community.path)
    address = "" if door else picked.address
    problem = locate_problem_at_home(
        picked.words, home=door or community, door=address, near=picked.place, shows_door=shows_door
    )
    return _Whereabouts(door or community, address, problem)


def _locate_by_typed_fields(data: dict[str, Any], person: Person | None) -> _Whereabouts:
    """Locate a report for which no place was picked, by the fields that a page of an earlier version may post."""
    home = person.place if person else _resolve_door_or_community(data["community"], data["door"])
    address = data["door"] if home == data.get("community") else ""  # an unknown door is kept as typed
    problem = parse_problem_location(data["where"], home=home, at_home=data["at_home"], door=address)
    return _Whereabouts(home, address, problem)


def _record_resident_voice(
    form: ResidentVoiceForm,
    facility: Facility | None,
    viewer: Viewer,
    now: datetime,
    *,
    to_meeting: tuple[Meeting, str] | None,
) -> Receipt:
    """Record the form's voice; `to_meeting` is a meeting with what is sent to it, an agenda item or a statement."""
    data = form.cleaned_data
    person = form.person
    shows_contact = bool(data.get("contact"))
    if picked := data.get("place"):
        own_place = person.place if person else data["community"]
        place, address, location = _locate_by_picker(picked, own_place, shows_door=shows_contact)
    else:
        place, address, location = _locate_by_typed_fields(data, person)

    source_key = ""
    if to_meeting:
        meeting, submission_kind = to_meeting
        source_key = build_pre_meeting_voice_key(meeting.thread.number, submission_kind)
        if not place.path.startswith(meeting.place_path):
            place = meeting.place  # those who prepare the meeting must be able to read it
    facility_point = find_real_point(facility)  # a unit opens it in a map app
    if facility and facility_point and facility.title in location.words:  # the resident kept the prefilled location
        location = replace(location, point=facility_point)

    typed_phone = data.get("phone", "")
    has_phone = bool(typed_phone or (person and person.phone))
    may_call = (shows_contact or data["unit_may_call"]) and to_meeting is None
    return intake.record_voice(
        by=viewer,
        now=now,
        words=data["words"],
        channel=Channel.WEB,
        place=place,
        kind=data["kind"],
        speaker=Speaker(person=person, name=data["name"], phone=typed_phone, home=address),
        where=location,
        photos=read_uploaded_photos(data),
        recording=data["recording"],
        words_public=data["words_public"],
        words_for_unit=to_meeting is None,  # the form for a meeting names other readers
        unit_may_call=may_call and has_phone,
        wants_sms=data["wants_sms"] and can_receive_sms(typed_phone),
        source_key=source_key,
        urgent=data["urgent"],
        key=data["key"],
    )


def _remember_for_next_time(request: Request, response: HttpResponse, form: ResidentVoiceForm) -> None:
    """Make the phone remember her telephone and place; a problem in another estate does not replace her own."""
    phone_memory.remember_telephone(request, response, form.cleaned_data.get("phone", ""))

    community = form.community_shown
    if community is None:
        return

    own_estate = form.own_estate
    knows_her_estate = own_estate is not None and own_estate.path.startswith(community.path)
    if not knows_her_estate or (form.picked.is_home and form.picked.place):
        phone_memory.remember_place(request, response, form.picked.place or community)


def _build_initial_values(
    request: Request, matter: Matter | None, meeting: Meeting | None, facility: Facility | None
) -> dict[str, object]:
    """Return the form's initial values for the page from which the resident came."""
    if matter:
        return {"community": find_community_of_path(matter.place_path)}
    if meeting:
        is_agenda_item = request.GET.get("send") == ITEM
        words = _("我想为“%(title)s”提一个议题：") if is_agenda_item else _("我无法参加“%(title)s”，我的意见是：")
        return {
            "community": find_community_of_path(meeting.place_path),
            "words": words % {"title": meeting.title},
            "kind": VoiceKind.IDEA,
        }
    if thread := _find_thread_being_asked_about(request):
        words = _("关于 %(number)s（%(title)s）：") % {"number": thread.number, "title": thread.title}
        return {"community": find_community_of_path(thread.place_path), "words": words}
    if facility:
        return {"community": find_community_of_path(facility.place_path), "place": PickedPlace(words=facility.title)}
    if question := _read_query_text(request, "question"):  # the search had no answer to it
        return {"words": question, "kind": VoiceKind.NEED}
    return {}


def _build_draft_name(request: Request) -> str:
    """Return the name under which the browser keeps the unsent form, one for each thread or facility it is about."""
    subject = request.GET.get("about") or request.GET.get("at")
    return f"say-{slugify(subject)[:_MAX_DRAFT_SUBJECT_LENGTH]}" if subject else "say"


def _build_form(
    request: Request, person: Person | None, meeting: Meeting | None, initial: dict[str, object]
) -> ResidentVoiceForm:
    communities = list_communities()
    if person is None and not initial.get("community"):
        initial["community"] = find_known_community(request, list(communities))

    form = ResidentVoiceForm(
        request.POST or None,
        request.FILES or None,
        communities=communities,
        person=person,
        last_phone="" if person else phone_memory.get_remembered_telephone(request),
        own_estate=phone_memory.find_own_estate(request),
        is_for_meeting=meeting is not None,
        initial=initial,
    )
    if meeting:
        form.fields["words"].help_text = _("您的留言将转给筹备会议的社工，可能在会上匿名宣读。您可凭回执查看答复。")
    return form


@declare_page_access(everybody=True, post=True)
def submit_resident_voice(request: Request) -> HttpResponse:
    """Show the form in which a resident submits a voice, record it and redirect to its receipt."""
    viewer = request.viewer
    now = timezone.now()
    person = Person.objects.select_related("place").filter(uuid=viewer.person).first() if viewer.person else None
    matter = _find_matter_to_join(request)
    if matter and request.method != "POST":
        return redirect("voice:join", number=matter.thread.number)

    facility = _find_referring_map_facility(request)
    meeting = _find_meeting_for_submission(request)
    submission_kind = request.GET.get("send", "")

    draft = _build_draft_name(request)
    form = _build_form(request, person, meeting, _build_initial_values(request, matter, meeting, facility))

    if form.is_valid() and not form.step and not reject_over_daily_limit(request, form, now=now):
        to_meeting = (meeting, submission_kind) if meeting else None
        record = partial(_record_resident_voice, form, facility, viewer, now, to_meeting=to_meeting)
        with refusal_as_form_error(form, "words", files="photos"):
            if matter:
                matter_number = matter.thread.number
                receipt = linking.record_voice_about_matter(about=matter_number, record=record, by=viewer, now=now)
            else:
                receipt = record()

            number = receipt.voice.thread.number
            remember_receipt_in_session(request, number, key=form.cleaned_data["key"])
            messages.success(request, " ", extra_tags=f"draft-{draft}")  # unseen; its tag clears the draft
            response = redirect("voice:said", number=number)
            _remember_for_next_time(request, response, form)
            return response

    form.keep_photos()

    context = {
        "form": form,
        "say_draft": draft,
        "me": person,
        "meeting": meeting,
        "send": submission_kind,
    }
    status = get_form_status_code(request) if form.errors else HTTPStatus.OK
    return render(request, "voice/say.html", context, status=status)
