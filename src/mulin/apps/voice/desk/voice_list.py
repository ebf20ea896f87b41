"""The staff list of waiting voices (诉求受理)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.db.models import F, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.voice.actions import intake, linking
from mulin.apps.voice.desk.bulk import build_bulk_action, read_selected_reference_numbers, render_ticked_rows_pdf
from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.desk.legacy_urls import translate_legacy_query
from mulin.apps.voice.desk.list_filters import build_place_filter
from mulin.apps.voice.desk.saved_phrases import with_saved_replies
from mulin.apps.voice.forms import build_single_textarea_form
from mulin.apps.voice.forms.bulk import BulkLinkForm
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.disclosures import build_speaker_disclosure
from mulin.apps.voice.queries.transcripts import select_words_or_transcript
from mulin.apps.voice.table import iter_waiting_voice_rows
from mulin.core import gate
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.labels import format_label_for_viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_any_choice_filter,
    redirect_for_empty_selection,
    serve_list,
)
from mulin.core.workbench.action_pages import get_requested_action

OLD_SORTS = {"number": "thread__number", "due": "due_at", "place": "place_path", "words": "words__text"}
_LISTED_TEXT_LENGTH = 80
_PRINTED_TEXT_LENGTH = 400


def _build_voice_text_cell(voice: Any) -> Cell:
    number = voice.thread.number
    identical_count = getattr(voice, "same", 1)  # annotated by `collapse_identical_voices`

    tags = []
    if voice.danger:
        tags.append((_("紧急：%(kind)s") % {"kind": voice.danger_label}, "urgent"))
    if voice.is_danger_in_question:
        tags.append((_("可能有危险"), "urgent"))
    if voice.unheard_since:
        tags.append((_("录音未听"), "urgent"))
    if voice.added_since:
        tags.append((_("有补充"), "gold"))
    if identical_count > 1:
        tags.append((_("相同诉求 %(n)s 条") % {"n": identical_count}, "gold"))
    if voice.ticket:
        tags.append((_("热线工单"), "lake"))
    if voice.confidential:
        tags.append((_("保密"), "plum"))

    text = Truncator(voice.hide_caller_details(voice.listed_words)).chars(_LISTED_TEXT_LENGTH) or _("原话已删除")
    return Cell(text, href=reverse("voice:voice_desk", args=[number]), note=number, tags=tuple(tags))


def _get_problem_place(voice: Voice) -> Place:
    """Return the place that was picked or named for the problem, or else where the speaker lives."""
    return voice.spot or voice.place


def _build_place_cell(voice: Voice) -> Cell:
    place = _get_problem_place(voice)
    community = get_community_title(voice.place_path)
    return Cell(place, note="" if community == place.title else community)


def _build_bulk_actions(request: Request) -> dict[str, BulkAction]:
    by = request.viewer

    def build_link_action(rows: Sequence[Voice]) -> Action:
        return build_bulk_action(
            request,
            rows,
            _("合并到已有事项"),
            BulkLinkForm,
            lambda number, data, now: linking.link_voice_to_matter(
                voice=number, matter=data["number"], reason=data["reason"], by=by, now=now, on=data["on"]
            ),
            asks_day=True,
            note=_("所选诉求均合并到该事项，办理时限以最早的诉求为准。"),
        )

    def build_answer_action(rows: Sequence[Voice]) -> Action:
        action = build_bulk_action(
            request,
            rows,
            _("批量答复"),
            build_single_textarea_form(_("答复内容（不公开）")),
            lambda number, data, now: intake.answer_voice_directly(
                number=number, text=data["text"], by=by, now=now, in_bulk=True, on=data["on"]
            ),
            asks_day=True,
            note=_("各反映人可凭回执查看同一答复。所选诉求随即结案，不能撤回。"),
        )
        return with_saved_replies(request, action)

    offered = {
        "open": ("matter.open", BulkAction(_("合并受理"), icon="inbox")),
        "join": ("matter.open", BulkAction(_("合并到已有事项"), build_link_action, icon="merge")),
        "answer": ("matter.open", BulkAction(_("批量答复"), build_answer_action, icon="pencil-line")),
        "slips": ("voice.record", BulkAction(_("打印回执"), icon="ticket")),
        "print": ("voice.read", BulkAction(_("打印清单"), icon="printer")),
    }
    return {name: bulk for name, (verb, bulk) in offered.items() if by.can_somewhere(verb)}


def _redirect_to_new_matter_form(_request: Request, rows: Sequence[Voice]) -> HttpResponse:
    """Redirect to the oldest ticked voice's form for opening a matter, with the others ticked to join it."""
    first, *rest = (voice.thread.number for voice in sorted(rows, key=lambda voice: voice.pk))
    query = {"do": "open", "together": rest[: voices.MAX_NUMBERS_IN_URL]}
    return redirect(reverse("voice:voice_desk", args=[first], query=query))


def _show_receipt_print_page(request: Request, rows: Sequence[Voice]) -> HttpResponse:
    if not request.viewer.can_somewhere("voice.record"):
        raise Http404
    unprinted = [voice.thread.number for voice in rows if voice.slip_printed_at is None]
    return render(request, "voice/ticked_slips.html", {"rows": rows, "to_print": unprinted, "print_form": TokenForm()})


def _print_voices(request: Request, rows: Sequence[Voice]) -> HttpResponse:
    lines = [
        [
            voice.thread.number,
            Truncator(voice.exported_words).chars(_PRINTED_TEXT_LENGTH),
            format_label_for_viewer(_get_problem_place(voice), request.viewer),
            format_deadline(voice.due_at),
        ]
        for voice in rows
    ]

    column_widths = {_("编号"): 4, _("诉求内容"): 11, _("位置"): 3, _("受理时限"): 3}
    discloses = build_speaker_disclosure(rows, gettext_noop("打印等处理的民声"), field="words")
    return render_ticked_rows_pdf(_("待受理诉求"), column_widths, rows, lines, discloses)


# Bulk buttons without a form.
PAGES = {
    "open": _redirect_to_new_matter_form,
    "slips": _show_receipt_print_page,
    "print": _print_voices,
}


def _build_in_turn_link(waiting: QuerySet[Voice], viewer: Viewer) -> Link | str:
    """Return the link that goes through the waiting voices one by one, or "" if the viewer may accept none."""
    acceptable = waiting.filter(viewer.build_scope_filter("matter.open"))
    first_number = acceptable.values_list("thread__number", flat=True).first()
    if not first_number:
        return ""
    url = reverse("voice:voice_desk", args=[first_number], query={"back": "next"})
    return Link(_("逐条受理"), url, "arrow-right")


@declare_page_access(verb="voice.read", post=True)
def list_waiting_voices(request: Request) -> HttpResponse:
    """List the waiting voices, and serve the bulk actions on the ticked ones.

    A community's voices with identical text share one row, and the parameter `n` holds the numbers of the ticked rows.
    """
    translate_legacy_query(request, OLD_SORTS)
    now = timezone.now()
    action_name = get_requested_action(request)  # "" if the list itself is asked for
    ticked = _list_ticked_voices(request)
    if action_name in PAGES:
        return _serve_bulk_page(request, action_name, ticked)

    # A ticked row may stand for several identical voices, and a form that opens for it must name them all.
    has_ticked_rows = "n" in request.GET
    if has_ticked_rows and request.method != "POST":
        _write_ticked_voices_into_query(request, ticked)

    # `serve_list` serves the list, its export, and the forms of the other bulk actions.
    listing = _build_waiting_listing(
        request,
        now,
        export_only=ticked if has_ticked_rows else None,
        row_per_voice=bool(action_name),  # an action looks for each selected voice among the rows
    )
    return serve_list(request, listing)


def _serve_bulk_page(request: Request, action_name: str, ticked: QuerySet[Voice]) -> HttpResponse:
    batch = list(ticked[: voices.MAX_BATCH_SIZE])
    if not batch:
        return redirect_for_empty_selection(request, "n")
    return PAGES[action_name](request, batch)


def _write_ticked_voices_into_query(request: Request, ticked: QuerySet[Voice]) -> None:
    """Make the parameter `n`, which has one number for each ticked row, name all the voices that share those rows."""
    numbers = ticked.values_list("thread__number", flat=True)[: voices.MAX_BATCH_SIZE]
    # `translate_legacy_query` has replaced `request.GET` with a mutable copy.
    request.GET.setlist("n", list(numbers))  # type: ignore[misc]


def _list_ticked_voices(request: Request) -> QuerySet[Voice]:
    """Return the voices that a bulk action applies to.

    For the GET that opens a bulk form, these are all the voices that share a ticked row. The POST acts only on the
    numbers that the form sends back, so that a voice that has arrived in between is not handled unseen.
    """
    adds_identical_voices = request.method != "POST"
    numbers = read_selected_reference_numbers(request)
    ticked = voices.list_ticked_voices(request.viewer, numbers, heaps=adds_identical_voices)
    return ticked.annotate(ground_path=voices.PROBLEM_PLACE_PATH)


def _build_waiting_listing(
    request: Request, now: datetime, *, export_only: QuerySet[Voice] | None, row_per_voice: bool
) -> Listing:
    """Build the table of waiting voices; its export has them all unless `export_only` is given."""
    viewer = request.viewer
    # `ground_path` is the path of the problem's place, or else of the speaker's. It decides a voice's grid.
    waiting = (
        gate.filter_visible(voices.list_unhandled_voices(viewer), viewer, "list")
        .defer(None)  # load all columns, not only those that `list_unhandled_voices` picks
        .select_related("spot")
        .annotate(ground_path=voices.PROBLEM_PLACE_PATH, listed_words=select_words_or_transcript(F("words__text")))
    )
    late = Q(due_at__lte=now)
    in_turn_link = _build_in_turn_link(waiting, viewer)
    grids = GridListing(request, "voice.read", "ground_path")

    return Listing(
        title=_("诉求受理"),
        subtitle=_("紧急和录音未听的诉求置顶，其余按受理时限排序"),
        rows=waiting if row_per_voice else voices.collapse_identical_voices(waiting),
        columns=[
            Column(_("诉求内容"), _build_voice_text_cell, sort="words__text"),
            Column(_("位置"), _build_place_cell, sort="ground_path"),
            grids.build_column(),
            Column(_("来源"), Voice.get_channel_display, sort="channel"),
            Column(_("登记时间"), "recorded_at", sort="thread__number"),
            Column(_("受理时限"), lambda voice: build_deadline_cell(voice.due_at, now), sort="due_at"),
        ],
        views=[
            ListTab(_("待受理"), count=waiting.count()),
            ListTab(_("逾期"), "?flag=late", waiting.filter(late).count()),
        ],
        filters=[
            SearchFilter(_("诉求内容或编号"), apply=voices.filter_voices_by_shown_text),
            ChoiceFilter("flag", _("标记"), [("late", _("逾期"))], apply=build_any_choice_filter(lambda _flag: late)),
            ChoiceFilter("channel", _("来源"), Channel.choices),
            build_place_filter(request),
            grids.build_filter(counts=False),  # a row stands for voices of several grids
            DateFilter(_("登记日期"), "recorded_at__date"),
        ],
        key="thread__number",
        tick_name="n",
        bulk=_build_bulk_actions(request),
        primary=in_turn_link,
        links=[Link(_("常用语"), reverse("voice:sentences"))],
        export=Export(
            lambda exported: build_speaker_disclosure(exported, gettext_noop("导出等处理的民声"), field="words"),
            iter_waiting_voice_rows,
            waiting if export_only is None else export_only,
        ),
        empty=_("暂无待受理诉求"),
    )
