"""A matter's page for staff and for the responsible unit."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import replace
from typing import Any, NamedTuple

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.actions.withheld_texts import is_writing_as_unit
from mulin.apps.voice.desk.assistance import build_assistance_actions
from mulin.apps.voice.desk.corrections import build_matter_correction_action
from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.desk.dispatches import MatterDispatches
from mulin.apps.voice.desk.legacy_urls import set_requested_action
from mulin.apps.voice.desk.link_actions import build_link_actions
from mulin.apps.voice.desk.lost_receipts import list_lost_receipt_links
from mulin.apps.voice.desk.matter_actions import MatterActions
from mulin.apps.voice.desk.matter_columns import list_matter_tags
from mulin.apps.voice.desk.matter_head import MatterHead
from mulin.apps.voice.desk.public_texts import READ_WITHHELD, build_withheld_text_action
from mulin.apps.voice.desk.withdrawals import build_withdrawal_actions
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.queries import categories, history, response_classes
from mulin.apps.voice.queries.assistance import list_assisting_units
from mulin.apps.voice.queries.calling import prefetch_people_to_call
from mulin.apps.voice.queries.conflicts_of_interest import list_voices_for_follow_up
from mulin.apps.voice.queries.dispatch_content import add_estate_to_location, join_dispatch_texts, list_photos_for_unit
from mulin.apps.voice.queries.handlers import get_matter_handler_name
from mulin.apps.voice.queries.kinds import find_kind
from mulin.apps.voice.queries.matters import (
    find_matter_by_number,
    list_linked_voices,
    list_matter_commitments,
    list_merged_threads,
)
from mulin.apps.voice.queries.speaker_input import (
    ReportedLocation,
    list_locations_for_unit,
    load_locations_and_supplements,
)
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.queries.titles import name_home_building
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.apps.voice.rules.matter import JUDGING
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.public_text import skip_public_text_checks
from mulin.core.gate import Viewer
from mulin.core.places.queries import find_latest_successor, get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_record
from mulin.core.workbench.day_pages import CORRECT

_MAX_FOLLOW_UP_LINKS = 50
_MAX_TICKET_LINKS = 5


class _HistoryTab(NamedTuple):
    name: str
    label: str
    badge_count: int
    is_selected: bool


def _list_history_tabs(items: list[TimelineItem], selected: str) -> tuple[list[_HistoryTab], list[TimelineItem]]:
    """Return the non-empty tabs of a matter's history, and the items of the selected one."""
    labels = {"": _("全部"), "words": _("诉求原话"), "photos": _("照片")}  # by the URL's `show`, empty for everything
    items_by_tab = {
        "": items,
        "words": [item for item in items if item.quote or item.recording],
        "photos": [item for item in items if item.photos],
    }
    if not items_by_tab.get(selected):
        selected = ""

    counts = {"": 0, "words": len(items_by_tab["words"]), "photos": sum(len(item.photos) for item in items)}
    tabs = [
        _HistoryTab(name, label, counts[name], is_selected=name == selected)
        for name, label in labels.items()
        if items_by_tab[name]
    ]
    if len(tabs) == 1:
        tabs = []
    return tabs, items_by_tab[selected]


def _list_extension_requests(lines: Sequence[HistoryLine], commitments: Iterable[Commitment]) -> list[HistoryLine]:
    """Return the history lines that the form for reviewing an extension quotes.

    A unit asks for more time in two ways. It proposes a later date for a commitment ("date_proposed"), or it files a
    plan ("milestone") whose date is later than it may set without the community's approval. The form is offered only
    while some request awaits approval, so the result does not matter at other times.
    """
    date_requests = [line for line in lines if line.verb in {"date_proposed", "milestone"}]
    # `asks` is true while a commitment's requested date awaits approval.
    waiting_ids = {str(commitment.uuid) for commitment in commitments if commitment.asks}
    latest_by_commitment = {line.facts["id"]: line for line in date_requests if line.facts.get("id") in waiting_ids}
    if latest_by_commitment:
        return list(latest_by_commitment.values())

    # No commitment is waiting, so the pending request is a plan, and it is taken to be the latest request.
    return date_requests[-1:]


def _list_shortened_spots(voices: Sequence[Voice]) -> list[ReportedLocation]:
    """Return the locations as the unit reads them, where that is less than the speakers wrote."""
    written = {voice.shown_where for voice in voices}
    return [spot for spot in list_locations_for_unit(voices) if spot.words not in written]


def _has_withheld_photos(voice: Voice) -> bool:
    return voice.photos_withheld and not voice.confidential and voice.state not in Voice.GONE


def _build_matter_context(request: Request, head: MatterHead) -> dict[str, Any]:
    matter = head.matter
    now = head.now
    viewer = request.viewer
    is_staff = viewer.can("voice.read", matter.place_path)
    voices = list_linked_voices(matter)
    lines = head.lines
    speaker_input = load_locations_and_supplements(matter, staff=is_staff, voices=voices)

    corrections = history.load_correction_details(matter.thread, lines) if is_staff else None
    # Staff see every voice's original words, which take the place of its "heard" entry.
    entry_lines = [line for line in lines if line.verb != "heard"] if is_staff else lines
    items = [
        *history.build_original_words_timeline(voices, staff=is_staff),
        *history.build_entry_timeline(entry_lines, corrections),
        *history.build_supplement_timeline(speaker_input.added, linked=is_staff),
    ]
    tabs, timeline = _list_history_tabs(history.sort_newest_first(items), request.GET.get("show", ""))

    commitments = list_matter_commitments(matter)
    extension_requests = _list_extension_requests(lines, commitments)

    follow_up_ends = matter.window_ends if matter.phase in JUDGING else None

    return {
        "matter": matter,
        "works_here": is_staff,
        "actions": head.actions,
        "tags": list(list_matter_tags(matter, is_urgent=False)),  # the head says that it is urgent
        "dispatches": head.dispatches,
        "due": build_deadline_cell(matter.due_at, now),
        "follow_up_due": build_deadline_cell(follow_up_ends, now),
        "head": head,
        "tabs": tabs,
        "timeline": timeline,
        "from_speakers": speaker_input,
        "location_lines": lambda: speaker_input.list_location_lines(add_estate_to_location(matter)),
        "shortened_spots": lambda: _list_shortened_spots(voices) if is_staff else [],
        "has_withheld_photos": is_staff and any(_has_withheld_photos(voice) for voice in voices),
        "dispatch_text": join_dispatch_texts(voices),
        "dispatch_photos": [] if is_staff else list_photos_for_unit(voices).filter(role="said"),
        "promises": commitments,
        "assisting": list_assisting_units(matter, lines),
        "extensions": list(history.build_entry_timeline(extension_requests)),
        "handler": lambda: get_matter_handler_name(head.handlers, lines),
        "problem_kind": find_kind(matter.problem_kind),
        "home_building": name_home_building(matter),
        "category": categories.get_category_name(matter.category),
        "klass": response_classes.describe_response_class(matter),
        "community": get_community_title(matter.place_path),
        "source": voices[0].get_channel_display() if voices else "",
        "tickets": [voice for voice in voices if voice.ticket] if is_staff else [],
        "speakers": _list_distinct_speakers(voices) if is_staff else [],
        "joined": list_merged_threads(matter, voices) if is_staff else [],
        "back_until": unit_actions.find_acceptance_undo_deadline(matter, viewer, now),
        "today": to_local_date(now),
    }


def _list_distinct_speakers(voices: Sequence[Voice]) -> list[Voice]:
    """Return one voice per speaker, skipping withdrawn voices."""
    first_by_speaker: dict[int, Voice] = {}
    for voice in voices:
        if voice.state not in Voice.GONE:
            # `list_linked_voices` annotates `same_as`: the voice through which a speaker with several is asked.
            speaker_key = getattr(voice, "same_as", None) or voice.pk
            first_by_speaker.setdefault(speaker_key, voice)

    speakers = list(first_by_speaker.values())
    prefetch_people_to_call(speakers)  # for each speaker's call button
    return speakers


def _list_follow_up_links(matter: Matter, viewer: Viewer) -> list[Link]:
    """Return a link to the follow-up form of each speaker whose evaluation the viewer may record."""
    if matter.phase not in JUDGING:
        return []

    linked_voice_ids = matter.links.filter(undone_at=None).values("voice")
    awaiting = list_voices_awaiting_evaluation(viewer).filter(pk__in=linked_voice_ids)
    return [
        Link(_("登记回访"), reverse("voice:judge_desk", args=[voice.thread.number]), "phone")
        for voice in list_voices_for_follow_up(viewer, matter, list(awaiting[:_MAX_FOLLOW_UP_LINKS]))
    ]


def _list_ticket_links(matter: Matter) -> list[Link]:
    """Return links to the reply forms of a matter's first five hotline tickets."""
    ticket_voices = Voice.objects.filter(links__matter=matter, links__undone_at=None, ticket__gt="").order_by("pk")
    return [
        Link(
            _("回复热线 %(ticket)s") % {"ticket": ticket},
            reverse("voice:voice_desk", args=[number], query={"do": "ticket_reply"}),
            "send",
            _("跟进"),
        )
        for ticket, number in ticket_voices.values_list("ticket", "thread__number")[:_MAX_TICKET_LINKS]
    ]


def _is_unit_ready_to_finish(matter: Matter, viewer: Viewer, actions: Mapping[str, Action]) -> bool:
    """Return whether a unit's page opens with the form for reporting the matter as finished (办结).

    A unit may finish a matter without having made a commitment first. So the form is left out only if the unit may
    not finish the matter, or if it made commitments in this round and has delivered them all.
    """
    if "deliver" not in actions or not actions["deliver"].is_offered:
        return False

    own_commitments = matter.commitments.filter(round=matter.round, owner__uuid__in=viewer.groups, dropped_at=None)
    delivery_times = list(own_commitments.values_list("delivered_at", flat=True))
    has_delivered_everything = bool(delivery_times) and None not in delivery_times
    return not has_delivered_everything


def _list_menu_links(matter: Matter, viewer: Viewer, actions: Mapping[str, Action], *, is_staff: bool) -> list[Link]:
    number = matter.thread.number
    menu_group = _("整理") if "edit" in actions else _("跟进")
    links = [
        Link(_("打印派工单"), reverse("voice:carried", args=[number]), "printer", menu_group),
        Link(_("预览公开页面"), reverse("voice:thread", args=[number]), "eye", menu_group),
    ]
    if is_staff:
        links.append(Link(_("发到群里"), reverse("group-post", args=[number]), "send", menu_group))
    if is_staff and gate.has_permission(viewer, "matter.open", matter):
        links += _list_ticket_links(matter)
        links += list_lost_receipt_links(matter, viewer)
    return links


def _serve_matter(request: Request, number: str, action_name: str, url_name: str) -> HttpResponse:
    """Serve a matter's page at the staff's or the unit's URL, whichever `url_name` names.

    The URL decides the page's layout and links. The viewer's permissions decide its actions and what it reveals.
    `action_name` is empty except at the URLs of earlier versions, which name the action in their path.
    """
    viewer = request.viewer
    now = timezone.now()
    matter = find_matter_by_number(number)
    if matter is None:
        raise Http404
    if not gate.has_permission(viewer, "work", matter):
        return _redirect_from_matter_left_behind(request, matter)

    dispatches = MatterDispatches(request, matter, now)
    if request.method == "GET":
        dispatches.record_opening()

    actions = MatterActions(request, matter, now).build_permitted_actions()
    actions |= dispatches.build_actions()
    actions[CORRECT] = build_matter_correction_action(request, matter, now)
    actions |= build_assistance_actions(matter, viewer, now)
    actions |= build_link_actions(request, matter, now)
    if gate.has_permission(viewer, "matter.open", matter):
        actions |= build_withdrawal_actions(matter, viewer, now)
        actions[READ_WITHHELD] = build_withheld_text_action(matter, viewer, now)
    # `serve_record` answers 404 to an action that is not in `actions`. That is right for a posted form, whereas an old
    # link to such an action only opens the matter's page.
    if action_name and (action_name in actions or request.method == "POST"):
        set_requested_action(request, action_name)

    is_staff_page = url_name == "voice:matter_desk"
    finishes_here = not is_staff_page and _is_unit_ready_to_finish(matter, viewer, actions)
    if finishes_here or is_staff_page:
        # A `frequent` action has a shortcut outside the menu. Staff have the keys of the next step instead.
        actions = {name: replace(action, frequent=False) for name, action in actions.items()}

    url = reverse(url_name, args=[number])
    head = MatterHead(matter, viewer, actions, dispatches, _list_follow_up_links(matter, viewer), url, now)
    list_link = Link(_("事项"), reverse("voice:desk", query={"state": "running"}))
    record = Record(
        title=matter.title,
        number=number,
        url=url,
        parent=list_link if is_staff_page else Link(_("本单位事项"), reverse("voice:unit")),
        template="voice/matter_finish.html" if finishes_here else "voice/matter_desk.html",
        facts="voice/matter_side.html",
        dated=matter if gate.has_permission(viewer, "matter.open", matter) else None,
        context=lambda: _build_matter_context(request, head),
    )

    links = _list_menu_links(matter, viewer, actions, is_staff=is_staff_page)
    main_button = "" if finishes_here else head.main_key  # the form on the page has its own button
    # A unit is not asked to confirm personal details, as its actions publish none.
    with skip_public_text_checks() if is_writing_as_unit(viewer, matter) else nullcontext():
        return serve_record(request, record, actions, next_step=main_button, links=links)


def _redirect_from_matter_left_behind(request: Request, matter: Matter) -> HttpResponse:
    """Lead the staff of a moved building's new community, who may just have typed the end, to the public page."""
    if request.method != "GET" or not request.viewer.can("voice.read", find_latest_successor(matter.place).path):
        raise Http404

    messages.info(request, _("该事项在调整归属前已结束，由原社区保管。如需更正，请联系原社区或街道。"))
    return redirect("voice:thread", matter.thread.number)


@declare_page_access(verb="voice.read", post=True)
def show_matter(request: Request, number: str, what: str = "") -> HttpResponse:
    """Show a matter to workers and the office; `what` names an action in an earlier version's URL."""
    return _serve_matter(request, number, what, "voice:matter_desk")


@declare_page_access(unit=True, post=True)
def show_unit_matter(request: Request, number: str, what: str = "") -> HttpResponse:
    """Show a matter to the unit responsible for it."""
    return _serve_matter(request, number, what, "voice:unit_matter")
