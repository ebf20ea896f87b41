"""The unit's page: what waits for an answer, what was promised, what will be late, what was said of it."""

from __future__ import annotations

from dataclasses import replace

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.photos import sent
from mulin.apps.voice.actions.whereabouts import written
from mulin.apps.voice.desk.exporting import matters_saved
from mulin.apps.voice.forms import UnitSayForm
from mulin.apps.voice.models import Channel
from mulin.apps.voice.queries import rates, voices
from mulin.apps.voice.queries.counted import once
from mulin.apps.voice.queries.matters import ROWS
from mulin.apps.voice.queries.unit import held, held_by_others, theirs, units_of, wanted_calls
from mulin.apps.voice.rules.clock import Nearness
from mulin.apps.voice.views.enough import refuse_many
from mulin.apps.voice.views.rates import span_of
from mulin.core import gate
from mulin.core.groups.models import Group
from mulin.core.pages import Request, page
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.records.queries import as_of, head
from mulin.core.submit import status, submit

SPAN = 3  # months of the three rates


@page(unit=True)
def unit_home(request: Request) -> HttpResponse:
    """What is on this unit's table, the clock that ends first on top; a warning comes before lateness is public."""
    viewer = request.viewer
    now = timezone.now()
    groups = units_of(viewer.groups)
    unit = groups[0] if groups else None
    units = tuple(row.pk for row in groups)
    if file := matters_saved(request, "手上的事", gate.visible(theirs(units), viewer, "export")):
        return file
    narrow = replace(span_of(now, SPAN), unit=str(unit.uuid)) if unit else span_of(now, SPAN)
    least = rates.least_on(local_day(now))
    with as_of(head()):
        figures, shown, rows = held(units, request.GET.get("page"), now=now)
        three = once(lambda: rates.three(narrow, now=now, least=least), narrow, least, now=now)
    offered, climbed = held_by_others(units=units, uuids=viewer.groups)
    context = {
        "unit": unit,
        "page": shown,
        "rows": rows,
        "warnings": sum(row.nearness is Nearness.SOON for row in rows),
        "counts": figures,
        "tasks": owed.waiting(viewer, now=now),
        "today": local_day(now),
        "climbed": climbed,
        "offered": offered,
        "calls": wanted_calls(units=units),
        "three": three.named(),
        "link": f"span={SPAN}&unit={unit.uuid}" if unit else "",
        "now": now,
    }
    return render(request, "voice/unit_home.html", context)


@page(unit=True, post=True)
def say(request: Request) -> HttpResponse:
    """A unit speaks up like everybody else; what it said so far, and what became of it."""
    viewer = request.viewer
    unit = Group.objects.filter(uuid__in=viewer.groups).select_related("place").order_by("pk").first()
    if unit is None:
        raise Http404
    form = UnitSayForm(request.POST or None, request.FILES or None)
    now = timezone.now()
    if request.method == "POST" and form.is_valid() and not refuse_many(request, form, now=now):
        with submit(form, "text", files="photos"):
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
            number = slip.voice.thread.number
            messages.success(
                request, _("记下了，台账号 %(number)s。") % {"number": number}, extra_tags="draft-unit-say"
            )
            return redirect("voice:unit_say")
    rows = Paginator(voices.of_unit(unit), ROWS).get_page(request.GET.get("page"))
    context = {"unit": unit, "form": form, "page": rows}
    return render(request, "voice/unit_say.html", context, status=status(request))
