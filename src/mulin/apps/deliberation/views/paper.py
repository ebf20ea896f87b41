"""A meeting's printouts, served as PDF or as a printable page."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from http import HTTPStatus
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.apps.deliberation.models import Motion
from mulin.apps.deliberation.paper import post_meeting, pre_meeting, room
from mulin.apps.deliberation.paper.minutes import build_minutes_printout
from mulin.apps.deliberation.paper.page_layout import MeetingLetterhead, build_meeting_letterhead
from mulin.apps.deliberation.queries.meeting import MeetingPage, build_meeting_page, load_meeting_record
from mulin.apps.deliberation.rules.state import OPEN
from mulin.apps.deliberation.views.meetings import get_meeting_or_404
from mulin.core import gate
from mulin.core.access import qr
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure, iter_column_uuids, render_printout
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.gate import Viewer
from mulin.core.meetings.queries import list_visible_meeting_roll
from mulin.core.meetings.rules import count_entitled_voters, list_attendees_who_may_vote
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset
from mulin.engines.typeset.rendering import DocumentKind

MAX_COPIES = 200  # slips or ballots in one run
_MAX_COUNT_DIGITS = 5
_DEFAULT_BALLOT_COUNT = 24  # when the meeting has no voters to count


@dataclass(frozen=True)
class PrintoutRequest:
    """The input for a meeting's printout: the meeting as the viewer may read it, and the query string."""

    page: MeetingPage
    frame: MeetingLetterhead
    viewer: Viewer
    now: datetime
    query: Any

    def get_copy_count(self, default: int) -> int:
        """Return the number of copies in the query string, within limits, or the default if it is not a number."""
        text = self.query.get("n", "")
        is_number = text.isascii() and text.isdecimal()
        if not is_number or len(text) > _MAX_COUNT_DIGITS:
            return default
        return min(max(int(text), 1), MAX_COPIES)

    def count_voters(self) -> int:
        """Return the number of voters present or, if there are none, the number entitled to attend."""
        state = self.page.state
        if state.procedure:
            present_count = len(list_attendees_who_may_vote(state.procedure, state, state.closed_at or self.now))
        else:
            present_count = self.page.total
        return present_count or count_entitled_voters(state)

    def motion(self) -> str:
        """Return the text to vote on: of the motion in the query string, else of the pending or latest motion.

        Ballots printed before any motion exists name the agenda item; the motion is then read out.
        """
        motions = list(Motion.objects.filter(meeting=self.page.meeting).order_by("-moved_at", "-pk"))
        requested_texts = [motion.text for motion in motions if str(motion.uuid) == self.query.get("motion")]
        # Newest first, so an amendment precedes its motion.
        pending_texts = [motion.text for motion in motions if motion.state in OPEN]
        main_motion_texts = [motion.text for motion in motions if motion.amends_id is None]
        item_titles = [topic.item.title for topic in self.page.topics if topic.item.purpose == "decide"]

        texts_by_preference = [*requested_texts, *pending_texts, *main_motion_texts, *item_titles]
        if not texts_by_preference:
            raise Http404
        return texts_by_preference[0]


PrintoutPieces = typeset.Piece | Sequence[typeset.Piece]


@dataclass(frozen=True)
class MeetingPrintoutType:
    """A kind of meeting printout: its title, layout type, builder, and whether it is for staff only."""

    title: str | Promise
    kind: DocumentKind
    make: Callable[[PrintoutRequest], PrintoutPieces]
    staff_only: bool = False
    # By default a printout names nobody: it shows only what the public page shows.
    discloses: Callable[[PrintoutRequest], Disclosure] = lambda _print_request: NOBODY


def _build_requested_meeting_notice(print_request: PrintoutRequest) -> PrintoutPieces:
    paper = "A3" if print_request.query.get("paper") == "A3" else "A4"
    return pre_meeting.build_meeting_notice(print_request.page, print_request.frame, paper=paper)  # type: ignore[arg-type]


def _build_latest_minutes(print_request: PrintoutRequest) -> PrintoutPieces:
    meeting = print_request.page.meeting
    minutes = meeting.minutes.order_by("-version").first()
    if minutes is None and not meeting.summary:
        raise Http404

    text = minutes.text if minutes else meeting.summary
    return build_minutes_printout(meeting, print_request.page.state, text, print_request.frame)


def _build_requested_option_ballots(print_request: PrintoutRequest) -> PrintoutPieces:
    """Build option ballots for the agenda item in the query string, else for the last item with options."""
    polls_by_item = {
        str(topic.order): topic.option_ballots for topic in print_request.page.topics if topic.option_ballots
    }
    if not polls_by_item:
        raise Http404

    last_poll = list(polls_by_item.values())[-1]
    poll = polls_by_item.get(print_request.query.get("item"), last_poll)
    default_count = min(MAX_COPIES, print_request.count_voters() or _DEFAULT_BALLOT_COUNT)
    return room.build_option_ballots(
        print_request.page, print_request.frame, poll, count=print_request.get_copy_count(default_count)
    )


def _build_sign_in_sheet_disclosure(print_request: PrintoutRequest) -> Disclosure:
    roll = list_visible_meeting_roll(print_request.page.meeting, print_request.viewer)
    people = iter_column_uuids(roll, "person__uuid")
    return Disclosure(people, "name", gettext_noop("打印会议签到表"))


PAPERS: dict[str, MeetingPrintoutType] = {
    "notice": MeetingPrintoutType(_("通知"), "poster", _build_requested_meeting_notice),
    "agenda": MeetingPrintoutType(
        _("议程和材料"),
        "record",
        lambda print_request: pre_meeting.build_agenda_printout(print_request.page, print_request.frame),
    ),
    "sign-in": MeetingPrintoutType(
        _("签到表"),
        "list",
        lambda print_request: pre_meeting.build_sign_in_sheet(
            print_request.page,
            print_request.frame,
            list(list_visible_meeting_roll(print_request.page.meeting, print_request.viewer)),
        ),
        staff_only=True,
        discloses=_build_sign_in_sheet_disclosure,
    ),
    "slips": MeetingPrintoutType(
        _("发言条"),
        "small_form",
        lambda print_request: room.build_speaking_request_forms(
            print_request.page, print_request.frame, count=print_request.get_copy_count(default=12)
        ),
        staff_only=True,
    ),
    "ballots": MeetingPrintoutType(
        _("表决票"),
        "ballot",
        lambda print_request: room.build_motion_ballots(
            print_request.page,
            print_request.frame,
            print_request.motion(),
            count=print_request.get_copy_count(default=print_request.count_voters() or _DEFAULT_BALLOT_COUNT),
        ),
        staff_only=True,
    ),
    "tally": MeetingPrintoutType(
        _("计票单"),
        "record",
        lambda print_request: room.build_tally_sheet(print_request.page, print_request.frame, print_request.motion()),
        staff_only=True,
    ),
    "options": MeetingPrintoutType(_("勾选票"), "large_print", _build_requested_option_ballots, staff_only=True),
    "result": MeetingPrintoutType(
        _("结果"),
        "poster",
        lambda print_request: post_meeting.build_meeting_result_poster(print_request.page, print_request.frame),
    ),
    "objections": MeetingPrintoutType(
        _("异议条"),
        "small_form",
        lambda print_request: post_meeting.build_objection_forms(
            print_request.page, print_request.frame, count=print_request.get_copy_count(default=4)
        ),
    ),
    "promises": MeetingPrintoutType(
        _("承诺落实情况"),
        "poster",
        lambda print_request: post_meeting.build_commitments_poster(print_request.page, print_request.frame),
    ),
    "minutes": MeetingPrintoutType(_("会议纪要"), "record", _build_latest_minutes),
}


def _prepare_printout(
    request: Request, number: str, name: str, now: datetime
) -> tuple[MeetingPrintoutType, PrintoutPieces, str, Disclosure]:
    """Return a printout's type, content, place path and the people it names, checking the viewer's access."""
    printout_type = PAPERS.get(name)
    meeting = get_meeting_or_404(request, number)
    if printout_type is None:
        raise Http404

    viewer = request.viewer
    if printout_type.staff_only:
        gate.require_permission(viewer, "keep", meeting)

    checksum_day = find_latest_day_with_checksum()
    link = build_colleague_url(request, reverse("deliberation:meeting", args=[number]))
    day_code = checksum_day.code if checksum_day else ""
    letterhead = build_meeting_letterhead(meeting, link=link, day=to_local_date(now), day_code=day_code)
    page = build_meeting_page(load_meeting_record(meeting), viewer, now=now, standalone=True)
    print_request = PrintoutRequest(page, letterhead, viewer, now, request.GET)

    pieces = printout_type.make(print_request)
    return printout_type, pieces, meeting.thread.place_path, printout_type.discloses(print_request)


@declare_page_access(everybody=True)
def show_meeting_printout(request: Request, number: str, name: str) -> HttpResponse:
    """Show a meeting's printout as a web page for printing from any browser."""
    printout_type, content, _place_path, disclosure = _prepare_printout(request, number, name, timezone.now())
    pieces = content if isinstance(content, Sequence) else [content]
    piece_contexts = [_build_html_print_context(piece) for piece in pieces]

    context = {"kind": printout_type, "name": name, "number": number, "pieces": piece_contexts}
    return render_printout(request, "deliberation/paper.html", context, discloses=disclosure)


def _build_html_print_context(piece: typeset.Piece) -> dict[str, Any]:
    """Return a printout's content as a template context, so that the browser lays it out instead of Typst."""
    content = piece.content()
    qr_svg = qr.render_qr_svg(piece.link, str(_("二维码"))) if content.get("qr") else ""  # type: ignore[attr-defined]
    return {**content, "heading": piece.heading, "blank": range(content.get("blank_rows", 0)), "drawn": qr_svg}


@declare_page_access(everybody=True)
def download_meeting_printout(request: Request, number: str, name: str) -> HttpResponse:
    """Return a meeting's printout as PDF, or redirect to the printable page if the server has no Chinese font."""
    printout_type, pieces, place_path, disclosure = _prepare_printout(request, number, name, timezone.now())
    response = render_pdf_response(
        printout_type.kind, pieces, file=f"{number}-{name}", place_path=place_path, discloses=disclosure
    )
    return response if response.status_code == HTTPStatus.OK else redirect("deliberation:paper", number, name)
