"""A unit's own pages: its matters with their deadlines and rates, and the voices that it raised itself."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.photos import sent
from mulin.apps.voice.actions.whereabouts import written
from mulin.apps.voice.desk.exporting import build_matter_export
from mulin.apps.voice.desk.list_filters import build_category_filter, build_search_filter, build_state_filter
from mulin.apps.voice.desk.matter_columns import build_matter_columns, with_list_columns
from mulin.apps.voice.forms import UnitSayForm
from mulin.apps.voice.models import Channel
from mulin.apps.voice.queries import rates, voices
from mulin.apps.voice.queries.counted import once
from mulin.apps.voice.queries.matter_filters import STATES, match_state
from mulin.apps.voice.queries.matters import ROWS
from mulin.apps.voice.queries.unit import (
    count_matters,
    held_by_others,
    list_matters,
    match_late,
    theirs,
    units_of,
    wanted_calls,
)
from mulin.apps.voice.rules.clock import Nearness, nearness
from mulin.apps.voice.views.enough import refuse_many
from mulin.apps.voice.views.rates import span_of
from mulin.core import gate
from mulin.core.groups.models import Group
from mulin.core.pages import Request, declare_page_access
from mulin.core.records import owed
from mulin.core.records.days import to_local_date
from mulin.core.records.queries import get_register_head, pin_register_head
from mulin.core.workbench import Action, ActionSubject, DateFilter, Link, Listing, ListTab, serve_action, serve_list

SPAN = 3  # months of the three rates


@declare_page_access(unit=True)
def unit_home(request: Request) -> HttpResponse:
    """List a unit's matters, earliest deadline first, with a warning about those that will soon be overdue."""
    viewer, now = request.viewer, timezone.now()
    groups = units_of(viewer.groups)
    units = tuple(row.pk for row in groups)
    rows = with_list_columns(list_matters(units, past=any(request.GET.getlist("state"))))
    narrow = replace(span_of(now, SPAN), unit=str(groups[0].uuid)) if groups else span_of(now, SPAN)
    least = rates.least_on(to_local_date(now))
    with pin_register_head(get_register_head()):
        counts = count_matters(units, now=now)
        three = once(lambda: rates.three(narrow, now=now, least=least), narrow, least, now=now)
    listing = Listing(
        title=_("本单位事项"),
        subtitle=groups[0].title if groups else "",
        rows=gate.filter_visible(rows, viewer, "list"),
        columns=build_matter_columns(now, "voice:unit_matter"),
        views=[
            ListTab(STATES["running"], count=counts["running"]),
            ListTab(STATES["asked"], "?state=asked", counts["asked"]),
            ListTab(STATES["late"], "?state=late", counts["late"]),
            ListTab(STATES["judging"], "?state=judging"),
            ListTab(_("已结案"), "?state=closed"),
        ],
        filters=[
            build_search_filter(),
            build_state_filter(request, lambda one: match_late(units, now) if one == "late" else match_state(one, now)),
            build_category_filter(request),
            DateFilter(_("受理日期"), "opened_at__date"),
        ],
        links=[Link(_("本单位提诉求"), reverse("voice:unit_say"), "message-circle-heart")],
        export=build_matter_export(request, rows),
        empty=_("现在没有在办的事项"),
    )
    clocks = theirs(units).filter(due_at__gt=now).values_list("due_at", "clock_start")
    offered, climbed = held_by_others(units=units, uuids=viewer.groups)
    context = {
        "warnings": sum(nearness(end, start=start, now=now) is Nearness.SOON for end, start in clocks),
        # Its own matters are the rows of this list.
        "tasks": [
            task for task in owed.list_open_tasks(viewer, now=now) if not task.kind.name.startswith("voice.unit_")
        ],
        "today": to_local_date(now),
        "climbed": climbed,
        "offered": offered,
        "calls": wanted_calls(units=units),
        "three": three.named(),
        "link": f"span={SPAN}&unit={groups[0].uuid}" if groups else "",
    }
    return serve_list(request, listing, "voice/unit_home.html", context)


@declare_page_access(unit=True, post=True)
def say(request: Request) -> HttpResponse:
    """Let a unit submit a voice of its own, and list its earlier voices with their status."""
    viewer, now = request.viewer, timezone.now()
    unit = Group.objects.filter(uuid__in=viewer.groups).select_related("place").order_by("pk").first()
    if unit is None:
        raise Http404

    def build_form(*data: Any) -> UnitSayForm:
        form = UnitSayForm(*data)
        if form.is_valid():
            refuse_many(request, form, now=now)
        return form

    def record(form: UnitSayForm) -> str:
        slip = intake.record(
            by=viewer,
            now=now,
            words=form.cleaned_data["text"],
            channel=Channel.WEB,
            place=unit.place,
            speaker=Speaker(group=unit),
            where=written(form.cleaned_data["where"], home=unit.place),
            photos=sent(form.cleaned_data),
            key=form.cleaned_data["key"],
        )
        said = _("已登记，编号 %(number)s。") % {"number": slip.voice.thread.number}
        messages.success(request, said, extra_tags="draft-unit-say")
        return request.path

    subject = ActionSubject(
        title=_("本单位事项"),
        url=reverse("voice:unit"),
        facts="voice/unit_said.html",
        context=lambda: {"page": Paginator(voices.of_unit(unit), ROWS).get_page(request.GET.get("page"))},
    )
    note = _("和居民的诉求一样：有编号，有时限，有答复。")
    action = Action(_("本单位提诉求"), record, build_form, note=note, success="", button=_("提交"), draft="unit-say")
    return serve_action(request, subject, action)
