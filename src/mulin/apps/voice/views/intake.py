"""The page on which a resident submits a voice without an account (有事找社区)."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from uuid import UUID

from django.contrib import messages
from django.forms import HiddenInput
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.text import slugify
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake, linking
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.forms import ResidentVoiceForm
from mulin.apps.voice.forms.fields import UNIT_READS_WORDS_NOTICE
from mulin.apps.voice.models import Channel, Matter, VoiceKind
from mulin.apps.voice.queries.pre_meeting_input import build_pre_meeting_voice_key
from mulin.apps.voice.rules.matter import LIVE
from mulin.apps.voice.views.known_community import find_known_community
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.receipt_session import remember_receipt_in_session
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.pre_meeting_input import ITEM, WORDS
from mulin.core.people.models import Person
from mulin.core.places.models import Facility, Place
from mulin.core.places.queries import find_community_of_path, find_place_by_address, list_communities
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
    """Return the live public matter on whose page the resident pressed "me too" (我也是), or None."""
    number = _read_query_text(request, "about")
    if not number:
        return None

    live_matters = Matter.objects.select_related("thread").filter(phase__in=[*LIVE], thread__public=True)
    return live_matters.filter(thread__number=number).first()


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


def _record_resident_voice(
    form: ResidentVoiceForm,
    person: Person | None,
    facility: Facility | None,
    viewer: Viewer,
    now: datetime,
    *,
    to_meeting: tuple[Meeting, str] | None,
) -> Receipt:
    """Record the form's voice; `to_meeting` is a meeting with what is sent to it, an agenda item or a statement."""
    data = form.cleaned_data
    if person:
        place = person.place
        door = ""
        speaker = Speaker(person=person)
    else:
        place = _resolve_door_or_community(data["community"], data["door"])
        door = data["door"] if place == data["community"] else ""  # an unknown door is kept as typed
        speaker = Speaker(name=data["name"], phone=data["phone"], home=door)
    location = parse_problem_location(data["where"], home=place, at_home=data["at_home"], door=door)

    source_key = ""
    if to_meeting:
        meeting, submission_kind = to_meeting
        source_key = build_pre_meeting_voice_key(meeting.thread.number, submission_kind)
        if not place.path.startswith(meeting.place_path):
            place = meeting.place  # those who prepare the meeting must be able to read it
    if facility and facility.point and facility.title in data["where"]:  # the resident kept the prefilled location
        location = replace(location, point=facility.point)

    return intake.record_voice(
        by=viewer,
        now=now,
        words=data["words"],
        channel=Channel.WEB,
        place=place,
        kind=data["kind"],
        speaker=speaker,
        where=location,
        photos=read_uploaded_photos(data),
        recording=data["recording"],
        words_public=data["words_public"],
        words_for_unit=to_meeting is None,  # the form for a meeting names other readers
        unit_may_call=data.get("unit_may_call", False),
        source_key=source_key,
        urgent=data["urgent"],
        key=data["key"],
    )


def _build_initial_values(
    request: Request, matter: Matter | None, meeting: Meeting | None, facility: Facility | None
) -> dict[str, object]:
    """Return the form's initial values for the page from which the resident came."""
    if matter:
        return {"community": find_community_of_path(matter.place_path), "words": _("我也遇到了同样的问题。")}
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
        return {"community": find_community_of_path(facility.place_path), "where": facility.title}
    if question := _read_query_text(request, "question"):  # the search had no answer to it
        return {"words": question, "kind": VoiceKind.NEED}
    return {}


def _build_draft_name(request: Request) -> str:
    """Return the name under which the browser keeps the unsent form, one for each thread or facility it is about."""
    subject = request.GET.get("about") or request.GET.get("at")
    return f"say-{slugify(subject)[:_MAX_DRAFT_SUBJECT_LENGTH]}" if subject else "say"


def _adapt_form_to_meeting(form: ResidentVoiceForm) -> None:
    form.fields["words"].help_text = _("您的留言将转给筹备会议的社工，可能在会上匿名宣读。您可凭回执查看答复。")
    for name in ("where", "at_home"):
        form.fields[name].widget = HiddenInput()
    del form.fields["unit_may_call"]


@declare_page_access(everybody=True, post=True)
def submit_resident_voice(request: Request) -> HttpResponse:
    """Show the form in which a resident submits a voice, record it and redirect to its receipt."""
    viewer = request.viewer
    now = timezone.now()
    person = Person.objects.select_related("place").filter(uuid=viewer.person).first() if viewer.person else None
    matter = _find_matter_to_join(request)
    facility = _find_referring_map_facility(request)
    meeting = _find_meeting_for_submission(request)
    submission_kind = request.GET.get("send", "")

    initial = _build_initial_values(request, matter, meeting, facility)
    if person is None and not initial.get("community"):
        initial["community"] = find_known_community(request, list(list_communities()))
    elif person:
        initial["community"] = find_community_of_path(person.place_path)

    draft = _build_draft_name(request)
    files = request.FILES or None
    form = ResidentVoiceForm(
        request.POST or None, files, communities=list_communities(), known=person is not None, initial=initial
    )
    if meeting:
        _adapt_form_to_meeting(form)
    elif person and not person.phone:
        del form.fields["unit_may_call"]

    if request.method == "POST" and form.is_valid() and not reject_over_daily_limit(request, form, now=now):
        to_meeting = (meeting, submission_kind) if meeting else None
        record = partial(_record_resident_voice, form, person, facility, viewer, now, to_meeting=to_meeting)
        with refusal_as_form_error(form, "words", files="photos"):
            if matter:
                matter_number = matter.thread.number
                receipt = linking.record_voice_about_matter(about=matter_number, record=record, by=viewer, now=now)
            else:
                receipt = record()

            number = receipt.voice.thread.number
            remember_receipt_in_session(request, number, key=form.cleaned_data["key"])
            messages.success(request, _("已收到，谢谢您。"), extra_tags=f"draft-{draft}")  # the tag clears the draft
            return redirect("voice:said", number=number)

    # An unverified resident who joins a matter can follow it, but not evaluate it.
    would_follow = not viewer.ref.startswith("login:")
    context = {
        "form": form,
        "say_draft": draft,
        "me": person,
        "about": matter,
        "meeting": meeting,
        "send": submission_kind,
        "would_follow": would_follow,
        "readers": UNIT_READS_WORDS_NOTICE,
    }
    return render(request, "voice/say.html", context, status=get_form_status_code(request))
