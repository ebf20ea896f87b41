"""The lists of a worker's diary: past entries below the form for a new one, and open follow-ups.

An entry may raise issues (`DiaryThing`, in `entry.things`). An issue's `way` says how it is dealt with; `Way.WATCHED`
means that the worker supervises another party (`whom`) until a deadline. An entry may also have a day on which the
worker plans to follow it up (`follow_on`).
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from functools import partial

from django.db.models import Q, QuerySet
from django.http import HttpResponse
from django.template.defaultfilters import truncatechars
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, pgettext

from mulin.apps.diary.desk.quick_notes import serve_note
from mulin.apps.diary.models import DiaryEntry, DiaryThing, Way
from mulin.apps.diary.queries import entries as queries
from mulin.apps.diary.queries.volumes import list_diary_volumes
from mulin.core import gate
from mulin.core.dates import drop_unknown_time, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.access_log import log_person_access
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    build_due_cell,
    serve_list,
)
from mulin.core.workbench.list_pages import render_list

EXCERPT_LENGTH = 120
# The colours of a tag, which name the CSS classes tag--warm and tag--gold.
_OVERDUE_TONE = "warm"
_PENDING_TONE = "gold"


def log_reading(entries: Sequence[DiaryEntry], viewer: Viewer) -> Sequence[DiaryEntry]:
    """Log for their residents that colleagues' notes are read, and return the notes."""
    uuids = {person.uuid for entry in entries if entry.author != viewer.ref for person in entry.people.all()}
    log_person_access(uuids, field="diary", purpose=gettext_noop("了解走访情况"), viewer=viewer, now=timezone.now())
    return entries


def _build_diary_entry_link_cell(entry: DiaryEntry, text: str = "") -> Cell:
    excerpt = truncatechars(text or entry.text, EXCERPT_LENGTH)
    readers = _("同事可见") if entry.is_shared else ""
    return Cell(excerpt or _("（仅照片）"), note=readers, href=reverse("diary:entry", args=[entry.uuid]))


def _build_issue_tag(issue: DiaryThing, today: date) -> tuple[str, str]:
    """Return the text and the tone of the tag for one issue of an entry."""
    is_overdue = not issue.done_at and issue.due_on and issue.due_on < today
    due_text = "" if issue.done_at else build_due_cell(issue.due_on, today).text
    if is_overdue:
        tone = _OVERDUE_TONE
    elif due_text:
        tone = _PENDING_TONE
    else:
        tone = ""
    return f"{issue.get_way_display()} {due_text}".strip(), tone


def _build_issue_resolution_cell(today: date, entry: DiaryEntry) -> Cell:
    tags = [_build_issue_tag(issue, today) for issue in entry.things.all()]
    if entry.follow_on and not entry.followed_at:
        tags.append((_("%(day)s跟进") % {"day": format_short_date(entry.follow_on, today)}, _PENDING_TONE))

    # A voice is a resident's report. `entry.drawn` links the entry to the voices that were created from it.
    voice_numbers = " ".join(link.voice.thread.number for link in entry.drawn.all())
    note = _("已转诉求 %(number)s") % {"number": voice_numbers} if voice_numbers else ""
    return Cell(tags=tuple(tags), note=note)


def build_diary_list_columns(today: date) -> list[Column]:
    """Build the list columns of a diary, the viewer's own or a colleague's."""

    def build_place_cell(entry: DiaryEntry) -> Cell:
        return Cell(entry.door or entry.place.title, note=_("、").join(person.name for person in entry.people.all()))

    return [
        Column(_("情况记录"), _build_diary_entry_link_cell),
        Column(_("地点 / 居民"), build_place_cell),
        Column(_("时间"), lambda entry: drop_unknown_time(entry.heard_at), sort="heard_at"),
        Column(_("处理情况"), partial(_build_issue_resolution_cell, today)),
    ]


def _filter_diary_by_resolution_type(rows: QuerySet[DiaryEntry], ways: list[str]) -> QuerySet[DiaryEntry]:
    return rows.filter(pk__in=DiaryThing.objects.filter(way__in=ways).values("entry"))


def _list_diary_tabs(open_count: int) -> list[ListTab]:
    return [
        ListTab(_("全部日记"), reverse("diary:diary")),
        ListTab(_("待跟进"), reverse("diary:due"), open_count),
        ListTab(_("我和同事的记录"), reverse("diary:shared")),
        ListTab(_("日记交接"), reverse("diary:handover")),
    ]


@declare_page_access(verb="voice.record", post=True)
def list_diary_entries(request: Request) -> HttpResponse:
    """List the viewer's diary below the form for a new entry; a diary can be printed but never exported."""
    if request.method == "POST":
        return serve_note(request, is_released=True, next_url=request.path)

    viewer = request.viewer
    today = timezone.localdate()
    volumes = list_diary_volumes(viewer)
    years = sorted({today.year, *(volume.year for volume in volumes)}, reverse=True)
    open_count, overdue_count = queries.count_open_diary_items(viewer, today=today)
    listing = Listing(
        title=_("民情日记"),
        subtitle=_("未注明同事可见的，仅自己可见"),
        rows=queries.select_diary_entries(viewer),
        views=_list_diary_tabs(open_count),
        filters=[
            # This comes first, because the search index supplies the rows that the other filters narrow.
            SearchFilter(_("搜索日记"), apply=lambda _rows, words: queries.search_diary_entries(viewer, words)),
            ChoiceFilter("way", _("处理方式"), Way.choices, apply=_filter_diary_by_resolution_type),
            DateFilter(_("日期"), "heard_at__date"),
            ChoiceFilter("year", _("年份"), [(year, str(year)) for year in years], "heard_at__year"),
        ],
        columns=build_diary_list_columns(today),
        export=None,
        empty=_("暂无日记"),
        per_page=queries.ROWS,
    )

    context = {"books": volumes, "late": overdue_count, "left_behind": queries.count_entries_left_behind(viewer)}
    return render_list(request, listing, "diary/diary.html", context)


@declare_page_access(verb="voice.record")
def list_shared_notes(request: Request) -> HttpResponse:
    """List the viewer's notes and those that colleagues share, also where the diary is switched off."""
    viewer = request.viewer
    notes = gate.filter_visible(DiaryEntry.objects.filter(Q(author=viewer.ref) | Q(is_shared=True)), viewer, "read")
    has_diary = get_feature_switches().is_enabled_for("diary:diary", viewer)
    *columns, _own_plans = build_diary_list_columns(timezone.localdate())
    listing = Listing(
        title=_("我和同事的记录"),
        rows=notes.select_related("place").prefetch_related("people").order_by("-heard_at", "-pk"),
        prepare=partial(log_reading, viewer=viewer),
        views=_list_diary_tabs(queries.select_open_diary_items(viewer).count()) if has_diary else [],
        filters=[
            SearchFilter(
                _("搜索"), apply=lambda rows, words: rows.filter(Q(text__icontains=words) | Q(door__icontains=words))
            ),
            DateFilter(_("日期"), "heard_at__date"),
        ],
        columns=columns,
        export=None,
        empty=_("暂无记录"),
        per_page=queries.ROWS,
    )
    return serve_list(request, listing)


@declare_page_access(verb="voice.record")
def list_diary_follow_ups(request: Request) -> HttpResponse:
    """List the viewer's open supervised issues and planned follow-ups, overdue ones first.

    A row's `thing` is the issue, which is always `Way.WATCHED`. It is None in the row for an entry's follow-up.
    """
    viewer = request.viewer
    today = to_local_date(timezone.now())
    open_items = queries.select_open_diary_items(viewer)

    def build_issue_cell(row: queries.DueDiaryItem) -> Cell:
        issue_text = row.thing.what if row.thing else ""
        return _build_diary_entry_link_cell(row.entry, issue_text)

    def build_done_button(row: queries.DueDiaryItem) -> Cell:
        if row.thing:
            return Cell(_("已办好"), post=reverse("diary:done", args=[row.entry.uuid, row.thing.uuid]))
        return Cell(_("已跟进"), post=reverse("diary:followed", args=[row.entry.uuid]))

    listing = Listing(
        title=_("待跟进"),
        parent=Link(_("民情日记"), reverse("diary:diary")),
        rows=open_items,
        prepare=partial(queries.load_due_diary_items, today=today),
        views=_list_diary_tabs(open_items.count()),
        columns=[
            Column(pgettext("kind", "事项"), build_issue_cell),
            Column(_("地点"), lambda row: row.entry.door or row.entry.place),
            Column(_("类型"), lambda row: Cell(Way.WATCHED.label, note=row.thing.whom) if row.thing else _("跟进")),
            Column(_("时限"), lambda row: build_due_cell(row.due_on, today)),
            Column(_("操作"), build_done_button),
        ],
        export=None,
        empty=_("暂无待跟进事项"),
        per_page=queries.ROWS,
    )
    return serve_list(request, listing)
