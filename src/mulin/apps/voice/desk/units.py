"""A unit's own pages: its matters with their deadlines and rates, and the voices that it raised itself."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.apps.voice.desk.list_filters import build_category_filter, build_search_filter, build_state_filter
from mulin.apps.voice.desk.matter_columns import annotate_matter_list, build_matter_list_columns
from mulin.apps.voice.desk.matter_export import build_matter_export
from mulin.apps.voice.forms import UnitVoiceForm
from mulin.apps.voice.models import Channel
from mulin.apps.voice.queries import rates, voices
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.matter_filters import STATES, match_matter_state
from mulin.apps.voice.queries.matters import ROWS
from mulin.apps.voice.queries.unit import (
    count_unit_matters,
    list_active_unit_matters,
    list_offered_and_escalated_matters,
    list_unit_call_requests,
    list_unit_matters,
    list_units_by_uuid,
    match_unit_overdue_matters,
)
from mulin.apps.voice.rules.deadlines import DeadlineNearness, classify_deadline
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.rates import build_recent_months_scope
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group
from mulin.core.records import tasks
from mulin.core.records.queries import get_latest_register_hash, pin_latest_register_hash
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, DateFilter, Link, Listing, ListTab, serve_action, serve_list

RATE_MONTHS = 3  # months of the three rates


def _count_matters_due_soon(unit_ids: tuple[int, ...], now: datetime) -> int:
    clocks = list_active_unit_matters(unit_ids).filter(due_at__gt=now).values_list("due_at", "clock_start")
    return sum(classify_deadline(due_at, start=start, now=now) is DeadlineNearness.SOON for due_at, start in clocks)


@declare_page_access(unit=True)
def show_unit_home(request: Request) -> HttpResponse:
    """List a unit's matters, earliest deadline first, with a warning about those that will soon be overdue.

    A viewer may belong to several units. The list and its counts cover all of them. The rates are computed for one
    unit at a time, so the page shows those of the first, which the subtitle names.
    """
    viewer = request.viewer
    now = timezone.now()
    units = list_units_by_uuid(viewer.groups)
    unit_ids = tuple(unit.pk for unit in units)
    # The default tab lists only active matters. A state filter may ask for finished ones, which `past` adds.
    is_filtered_by_state = any(request.GET.getlist("state"))
    matters = annotate_matter_list(list_unit_matters(unit_ids, past=is_filtered_by_state))

    scope = build_recent_months_scope(now, RATE_MONTHS)
    if units:
        scope = replace(scope, unit=str(units[0].uuid))
    minimum_sample = rates.get_minimum_sample_size(to_local_date(now))
    # The cache keys of the counts and rates contain the register's latest hash, so that any new entry invalidates them.
    # Pinning the hash saves querying it for each key.
    with pin_latest_register_hash(get_latest_register_hash()):
        counts = count_unit_matters(unit_ids, now=now)
        cache_key_parts = (scope, minimum_sample)
        unit_rates = get_cached_count(
            lambda: rates.compute_performance_rates(scope, now=now, least=minimum_sample), *cache_key_parts, now=now
        )

    def match_state(state: str) -> Q:
        if state == "late":
            return match_unit_overdue_matters(unit_ids, now)
        return match_matter_state(state, now)

    listing = Listing(
        title=_("本单位事项"),
        subtitle=units[0].title if units else "",
        rows=gate.filter_visible(matters, viewer, "list"),
        columns=build_matter_list_columns(now, "voice:unit_matter"),
        views=[
            ListTab(STATES["running"], count=counts["running"]),
            ListTab(STATES["asked"], "?state=asked", counts["asked"]),
            ListTab(STATES["late"], "?state=late", counts["late"]),
            ListTab(STATES["judging"], "?state=judging"),
            ListTab(_("已结案"), "?state=closed"),
        ],
        filters=[
            build_search_filter(),
            build_state_filter(request, match_state),
            build_category_filter(request),
            DateFilter(_("受理日期"), "opened_at__date"),
        ],
        links=[Link(_("提交本单位诉求"), reverse("voice:unit_say"), "message-circle-heart")],
        export=build_matter_export(request, matters),
        empty=_("暂无在办事项"),
    )

    offered, escalated = list_offered_and_escalated_matters(units=unit_ids, uuids=viewer.groups)
    due_soon_count = _count_matters_due_soon(unit_ids, now)
    # The unit's tasks for its own matters are left out: those are the rows of this list.
    open_tasks = tasks.list_open_tasks(viewer, now=now, suggestions=False)
    other_tasks = [task for task in open_tasks if not task.kind.name.startswith("voice.unit_")]
    rates_query = f"span={RATE_MONTHS}&unit={units[0].uuid}" if units else ""

    context = {
        "warnings": due_soon_count,
        "tasks": other_tasks,
        "today": to_local_date(now),
        "climbed": escalated,
        "offered": offered,
        "calls": list_unit_call_requests(units=unit_ids),
        # For `rate_cards.html`: the answered, solved and satisfied rates, and the query string of their links.
        "three": unit_rates.list_rates_with_kinds(),
        "link": rates_query,
    }
    return serve_list(request, listing, "voice/unit_home.html", context)


@declare_page_access(unit=True, post=True)
def submit_unit_voice(request: Request) -> HttpResponse:
    """Let a unit submit a voice of its own, and list its earlier voices with their status."""
    viewer = request.viewer
    now = timezone.now()
    unit = Group.objects.filter(uuid__in=viewer.groups).select_related("place").order_by("pk").first()
    if unit is None:
        raise Http404

    def build_form(*data: Any) -> UnitVoiceForm:
        form = UnitVoiceForm(*data)
        if form.is_valid():
            reject_over_daily_limit(request, form, now=now)
        return form

    def record_unit_voice(form: UnitVoiceForm) -> str:
        receipt = intake.record_voice(
            by=viewer,
            now=now,
            words=form.cleaned_data["text"],
            channel=Channel.WEB,
            place=unit.place,
            speaker=Speaker(group=unit),
            where=parse_problem_location(form.cleaned_data["where"], home=unit.place),
            photos=read_uploaded_photos(form.cleaned_data),
            words_for_unit=True,
            key=form.cleaned_data["key"],
        )
        message = _("已登记，编号 %(number)s。") % {"number": receipt.voice.thread.number}
        # The tag tells the browser to discard its saved draft of this form.
        messages.success(request, message, extra_tags="draft-unit-say")
        warn_of_new_danger(request, receipt.voice.thread.number)
        return request.path

    subject = ActionSubject(
        title=_("本单位事项"),
        url=reverse("voice:unit"),
        facts="voice/unit_said.html",
        context=lambda: {"page": Paginator(voices.list_unit_voices(unit), ROWS).get_page(request.GET.get("page"))},
    )
    note = _("提交后会生成编号，与居民诉求一样限时答复。")
    action = Action(
        _("提交本单位诉求"), record_unit_voice, build_form, note=note, success="", button=_("提交"), draft="unit-say"
    )
    return serve_action(request, subject, action)
