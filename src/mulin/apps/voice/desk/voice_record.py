"""A voice's page for staff."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.desk.corrections import build_voice_correction_action
from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.desk.legacy_urls import set_requested_action
from mulin.apps.voice.desk.lost_receipts import LINK_RECEIPT, UNLINK_RECEIPT, build_lost_receipt_actions
from mulin.apps.voice.desk.public_texts import REVIEW_WORDS, build_words_review_action
from mulin.apps.voice.desk.transcripts import CHECK_TRANSCRIPTS, RETRY_TRANSCRIPTS, build_transcript_actions
from mulin.apps.voice.desk.voice_actions import BACK_TO_NEXT, VoiceActions
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import history
from mulin.apps.voice.queries.service_requests import describe_open311_data
from mulin.apps.voice.queries.speaker_input import list_voice_supplements
from mulin.apps.voice.queries.tickets import build_ticket_replies
from mulin.apps.voice.queries.timeline import VOICE_EVENT_TYPES, build_thread_history
from mulin.apps.voice.queries.voices import read_direct_answer
from mulin.core import gate
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.places.queries import find_latest_successor
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_action, serve_record
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.day_pages import CORRECT

_ACCEPT = "open"  # the name of the action that accepts a voice (受理) by opening a matter for it
NON_TRIAGE_ACTIONS = (
    CORRECT,
    CHECK_TRANSCRIPTS,
    RETRY_TRANSCRIPTS,
    "locate",
    LINK_RECEIPT,
    UNLINK_RECEIPT,
    "ticket",
    "ticket_reply",
)  # actions that do not end the waiting


def get_staff_voice_or_404(viewer: Viewer, number: str) -> Voice:
    """Return the voice with this number if the viewer is staff of its place, or raise `Http404`."""
    voices = Voice.objects.select_related(
        "thread", "words", "place", "spot", "speaker", "speaker_group", "spoken_by", "posted__key", "petition"
    )
    voice = gate.get_visible_or_404(voices, viewer, "read", thread__number=number)
    if not viewer.can("voice.read", voice.place_path):
        raise Http404
    return voice


def _find_linked_matter(voice: Voice) -> Matter | None:
    if voice.state == Voice.State.WAITING:
        return None
    return Matter.objects.filter(links__voice=voice, links__undone_at=None).select_related("thread").first()


def _build_voice_context(viewer: Viewer, voice: Voice, matter: Matter | None, now: datetime) -> dict[str, Any]:
    is_valid = voice.state != Voice.State.MISTAKE  # a mistaken voice has nobody to call and no receipt
    lines = [line for line in build_thread_history(voice.thread, unabridged=True) if line.verb in VOICE_EVENT_TYPES]
    answer = read_direct_answer(voice) if voice.state == Voice.State.ANSWERED else ""
    lines = [replace(line, text=answer) if line.verb == "answered" else line for line in lines]

    supplements = list_voice_supplements(voice, matter)
    items = [
        *history.build_entry_timeline(lines, history.load_correction_details(voice.thread, lines)),
        *history.build_supplement_timeline(supplements, linked=False),
    ]

    may_record = is_valid and gate.has_permission(viewer, "voice.record", voice)
    may_call = is_valid and bool(voice.telephone) and gate.has_permission(viewer, "voice.judge", voice)
    may_attend = voice.state not in Voice.GONE and gate.has_permission(viewer, "matter.open", voice)
    return {
        "voice": voice,
        "matter": matter,
        "records": may_record,
        "rings": may_call,
        "may_attend": may_attend,
        "sent": describe_open311_data(voice),
        "added": supplements,
        "timeline": history.sort_newest_first(items),
        "due": build_deadline_cell(voice.due_at, now),
        "reply": next(build_ticket_replies([voice])) if voice.ticket else None,
        "print_form": TokenForm(),
    }


def build_voice_detail_page(viewer: Viewer, voice: Voice, now: datetime, **extra_context: Any) -> Record:
    """Build the staff detail page of a resident's report, which actions with their own URL also use as context."""
    number = voice.thread.number
    return Record(
        title=_("诉求 %(number)s") % {"number": number},
        url=reverse("voice:voice_desk", args=[number]),
        parent=Link(_("诉求受理"), reverse("voice:pile")),
        template="voice/voice_desk.html",
        group_post=number,
        facts="voice/voice_side.html",
        dated=voice,
        context=lambda: _build_voice_context(viewer, voice, _find_linked_matter(voice), now) | extra_context,
    )


def _list_voice_page_menu_links(viewer: Viewer, voice: Voice) -> Iterator[Link]:
    args = [voice.thread.number]
    if voice.state == Voice.State.WAITING and gate.has_permission(viewer, "matter.open", voice):
        yield Link(_("登记为信访事项"), reverse("voice:petition_new", args=args), "scale", _("其他处理方式"))
    if voice.state == Voice.State.MISTAKE or not gate.has_permission(viewer, "voice.record", voice):
        return
    yield Link(_("代反映人补充、确认、撤回"), reverse("voice:hers", args=args), "user-round", _("整理"))
    if voice.confidential:
        return
    if voice.state not in Voice.GONE:
        yield Link(_("转为好人好事"), reverse("press:praise", args=args), "star", _("整理"))


def _find_voice_next_action(viewer: Viewer, voice: Voice) -> str | Link:
    if hasattr(voice, "petition") and gate.has_permission(viewer, "matter.steer", voice.petition):
        return Link(_("办理信访事项"), reverse("voice:petition_desk", args=[voice.thread.number]), "scale")

    matter = _find_linked_matter(voice)
    if matter:
        return Link(_("打开事项"), reverse("voice:matter_desk", args=[matter.thread.number]), "arrow-right")
    return _ACCEPT


def _redirect_from_voice_left_behind(request: Request, number: str) -> HttpResponse:
    """Tell the staff of a moved building's new community, who may just have typed the end, where a report is."""
    voice = Voice.objects.filter(thread__number=number).select_related("place").first()
    if request.method != "GET" or voice is None or request.viewer.can("voice.read", voice.place_path):
        raise Http404
    if not request.viewer.can("voice.read", find_latest_successor(voice.place).path):
        raise Http404

    messages.info(request, _("该事项在调整归属前已结束，由原社区保管。如需更正，请联系原社区或街道。"))
    return redirect("voice:pile")


def _list_other_triage_actions(actions: dict[str, Action], shown: str) -> list[tuple[str, object]]:
    return [
        (name, action.label)
        for name, action in actions.items()
        if action.is_offered and name not in {shown, *NON_TRIAGE_ACTIONS}
    ]


@declare_page_access(verb="voice.read", post=True)
def show_voice(request: Request, number: str, what: str = "") -> HttpResponse:
    """Show a voice and its actions; when going through the list in turn, open the acceptance form (受理) at once.

    `what` is the name of an action, if the URL's path gives one.
    """
    viewer = request.viewer
    now = timezone.now()
    try:
        voice = get_staff_voice_or_404(viewer, number)
    except Http404:
        return _redirect_from_voice_left_behind(request, number)

    voice_actions = VoiceActions(request, voice, now)
    actions = voice_actions.build_permitted_actions()
    if gate.has_permission(viewer, "voice.record", voice):
        actions[CORRECT] = build_voice_correction_action(request, voice, now)
        actions |= build_lost_receipt_actions(viewer, voice, now)
    if voice_actions.may_open:
        actions[REVIEW_WORDS] = build_words_review_action(request, voice, now)
        actions |= build_transcript_actions(voice, voice_actions.transcripts, viewer, now)
    # For an action that is not permitted, a GET just shows the page. A POST keeps the name and so gets a 404.
    if what and (what in actions or request.method == "POST"):
        set_requested_action(request, what)

    is_working_in_turn = voice_actions.back_url == BACK_TO_NEXT  # `?back=next` is a mode rather than a URL
    has_ticked_voices = "together" in request.GET  # further voices, chosen to be accepted as one matter with this one
    opens_at_once = voice_actions.is_waiting and voice_actions.may_open and (is_working_in_turn or has_ticked_voices)
    action_name = get_requested_action(request)
    if not action_name:
        action_name = _ACCEPT if opens_at_once else ""

    in_turn_context: dict[str, object] = {}
    if is_working_in_turn:
        in_turn_context = {"in_turn": True, "back": BACK_TO_NEXT, "following": voice_actions.next_voice_number}
    other_actions = _list_other_triage_actions(actions, shown=action_name)
    record = build_voice_detail_page(
        viewer, voice, now, ways=voice_actions, other_ways=other_actions, **in_turn_context
    )

    if opens_at_once and action_name == _ACCEPT:
        return serve_action(request, record, actions[action_name], action_name)
    return serve_record(
        request,
        record,
        actions,
        next_step=_find_voice_next_action(viewer, voice),
        links=_list_voice_page_menu_links(viewer, voice),
    )
