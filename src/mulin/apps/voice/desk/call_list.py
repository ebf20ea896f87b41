"""The follow-up call list (回访): the speakers to call for an evaluation, in calling order."""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from django.db.models import Case, Q, When
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext, pgettext

from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.desk.list_filters import build_place_filter
from mulin.apps.voice.forms.evaluations import SATISFACTION_CHOICES
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.call_list import (
    list_evaluations_recorded_today,
    list_speakers_callable_now,
    list_speakers_to_call,
)
from mulin.apps.voice.queries.calling import find_person_refusing_calls, prefetch_people_to_call
from mulin.apps.voice.queries.disclosures import build_speaker_disclosure
from mulin.apps.voice.queries.task_bars import match_voices_barred_to_caller
from mulin.apps.voice.table import iter_call_list_rows
from mulin.core.i18n.date_formats import format_act_moment, format_deadline
from mulin.core.places.queries import get_community_title, list_permitted_places
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Listing,
    ListTab,
    SearchFilter,
    build_any_choice_filter,
    serve_list,
)

MAX_SIDE_ROWS = 100  # follow-ups of today, and requests of units, that the page shows


class _AttemptFilter(NamedTuple):
    label: str
    condition: Q


def _build_speaker_name_cell(voice: Any) -> Cell:
    return Cell(voice.speaker_label, note=voice.place)


def _build_call_attempts_cell(voice: Any) -> Cell:
    """Return how often the speaker was called; `ring_at` is when to call again and `rung_at` the last try."""
    text = ngettext("已拨 %(n)s 次", "已拨 %(n)s 次", voice.tries) % {"n": voice.tries} if voice.tries else _("未拨打")
    if voice.rung_at is None:
        return Cell(text)

    late_mark = mark_late_entry("", voice.rung_at, voice.rung_recorded_at)
    if voice.declined_at:
        return Cell(text, note=late_mark, tags=((_("本人不愿评价"), ""),))
    if voice.ring_at:
        call_again = _("%(when)s 再次拨打") % {"when": format_deadline(voice.ring_at)}
        return Cell(text, note=late_mark, tags=((call_again, "gold"),))
    note = _("%(when)s 未联系上") % {"when": format_act_moment(voice.rung_at)}
    return Cell(text, note=mark_late_entry(note, voice.rung_at, voice.rung_recorded_at))


def _build_call_list_columns(now: datetime, *, shows_community: bool) -> list[Column]:
    def build_call_cell(voice: Any) -> Cell:
        if not voice.telephone:
            return Cell(note=_("未留电话"))
        if find_person_refusing_calls(voice, now=now):
            return Cell(note=_("已撤回电话授权"))
        # A POST button and no number in the list: each look at a phone number is logged.
        return Cell(_("拨打"), post=reverse("voice:phone", args=[voice.thread.number]))

    def build_follow_up_cell(voice: Any) -> Cell:
        if voice.is_barred:
            return Cell(note=_("您曾经办，请由同事回访"))
        return Cell(_("登记回访"), href=reverse("voice:judge_desk", args=[voice.thread.number]), style="button")

    return [
        Column(pgettext("field", "反映人"), _build_speaker_name_cell, sort="place_path"),
        Column(_("社区"), lambda voice: get_community_title(voice.place_path), shown=shows_community),
        Column(pgettext("kind", "事项"), lambda voice: Cell(voice.about, note=voice.thread.number), sort="about"),
        Column(_("回访期限"), lambda voice: build_deadline_cell(voice.last_day, now), sort="last_day"),
        Column(_("拨打情况"), _build_call_attempts_cell, sort="tries"),
        Column(_("电话"), build_call_cell),
        Column(_("回访"), build_follow_up_cell),
    ]


@declare_page_access(verb="voice.judge")
def list_follow_up_calls(request: Request) -> HttpResponse:
    """List the speakers who may evaluate now, then units' call requests and the evaluations recorded today."""
    viewer = request.viewer
    now = timezone.now()
    is_barred = Case(When(match_voices_barred_to_caller(viewer), then=True), default=False)
    speakers = list_speakers_to_call(viewer, now=now).annotate(is_barred=is_barred)
    attempt_filters = {
        "none": _AttemptFilter(_("未拨打"), Q(tries=None)),
        "missed": _AttemptFilter(_("未联系上"), Q(tries__gt=0, ring_at=None, declined_at=None)),
        "later": _AttemptFilter(_("已约回电"), Q(ring_at__isnull=False, declined_at=None)),
        "declined": _AttemptFilter(_("本人不愿评价"), Q(declined_at__isnull=False)),
    }
    has_several_communities = list_permitted_places(viewer, "voice.judge").count() > 1

    listing = Listing(
        title=pgettext("menu", "回访"),
        subtitle=_("单位办结后，向反映人确认是否解决"),
        rows=speakers.select_related("speaker_group", "spoken_by"),
        prepare=prefetch_people_to_call,
        columns=_build_call_list_columns(now, shows_community=has_several_communities),
        views=[
            ListTab(_("待回访")),
            *(ListTab(attempt_filters[name].label, f"?tried={name}") for name in ("none", "later")),
        ],
        filters=[
            SearchFilter(_("姓名、事项或编号"), ["speaker__name", "open_name", "about", "thread__number"]),
            ChoiceFilter(
                "tried",
                _("拨打情况"),
                [(name, attempt_filter.label) for name, attempt_filter in attempt_filters.items()],
                apply=build_any_choice_filter(lambda name: attempt_filters[name].condition),
            ),
            build_place_filter(request, "voice.judge"),
        ],
        export=Export(
            lambda exported: build_speaker_disclosure(exported, gettext_noop("导出回访名单"), field="address"),
            iter_call_list_rows,
        ),
        empty=_("暂无待回访的反映人"),
    )

    context = {
        "calls": voices.list_open_call_requests(viewer)[:MAX_SIDE_ROWS],
        "first": list_speakers_callable_now(viewer, now=now).first(),
        "judged": list_evaluations_recorded_today(viewer, now=now)[:MAX_SIDE_ROWS],
        "satisfaction": ["", *(word for _mark, word in reversed(SATISFACTION_CHOICES))],  # indexed by mark, from 1
    }
    return serve_list(request, listing, "voice/call_list.html", context)
