"""Whom a survey asks: announcing and drawing the sample, going round, codes and forms on paper, what was written."""

from __future__ import annotations

from typing import Any

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.surveys.actions import answers, population, sampling
from mulin.apps.surveys.actions.running import RUN
from mulin.apps.surveys.desk.surveys import of
from mulin.apps.surveys.models import Counting, Invitation, Survey
from mulin.apps.surveys.paper import forms_pdf
from mulin.apps.surveys.queries import export
from mulin.apps.surveys.queries import frame as frames
from mulin.apps.surveys.queries import surveys as asking
from mulin.apps.surveys.table import door_table
from mulin.apps.voice.actions.intake import Speaker
from mulin.core import gate
from mulin.core.csv_export import as_csv
from mulin.core.exports import NOBODY, as_download
from mulin.core.fields import DayField, TokenForm, WholeField
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.models import Place
from mulin.core.places.queries import communities, community_path
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import press, status, submit

ROWS, A_RUN = 30, 60  # doors on a page; forms in one print run
OUTCOMES = (Invitation.Outcome.REFUSED, Invitation.Outcome.AWAY, Invitation.Outcome.EMPTY)


class DrawForm(forms.Form):
    """How the sample will be drawn."""

    seed = forms.CharField(
        label=gettext_lazy("抽样用的一句话"),
        max_length=120,
        help_text=gettext_lazy("先印出来，第二天和当日校验码合起来抽，谁也挑不了户"),
    )
    total = WholeField(
        label=gettext_lazy("一共抽多少户"),
        min_value=1,
        max_value=sampling.MOST,
        help_text=gettext_lazy(
            "收回 100 份，结果上下差 10 个点左右；收回 400 份，差 5 个点左右。不是每户都会答，多抽一些"
        ),
    )
    fixed = forms.BooleanField(label=gettext_lazy("各处抽一样多（不勾就按户数分）"), required=False)


class CopiesForm(forms.Form):
    """How many forms with new codes: one at the counter, a stack for a talk."""

    copies = WholeField(required=False, min_value=1, max_value=A_RUN)


class FiguresForm(forms.Form):
    """Known population figures, pasted."""

    rows = forms.CharField(
        label=gettext_lazy("人口数和户数，一行一个：社区代号 年纪 人数，或者 社区代号 户 户数"),
        widget=forms.Textarea(attrs={"rows": 8}),
        max_length=20_000,
        help_text=gettext_lazy("像 GH 60-74 812、GH 户 1200 这样写；年纪写 18-34、35-59、60-74、75+"),
    )
    starts_on = DayField(label=gettext_lazy("哪天的数"))
    source = forms.CharField(label=gettext_lazy("从哪里来的数"), max_length=200)


def _known(survey: Survey) -> dict[str, Any]:
    """The figures the answers are weighed by: a row for each community, a column for each age group, and whose."""
    figures, places = asking.population(survey), {place.path: place for place in communities()}
    counts: dict[str, dict[str, int]] = {}
    for row in figures:
        counts.setdefault(row.place_path, {})[row.age] = row.count
    ages = sorted({row.age for row in figures})
    return {
        "heads": ages if survey.counting == Counting.PERSON else [_("户数")],
        "rows": [
            (places.get(path), path, [(age or _("户数"), found.get(age)) for age in ages])
            for path, found in counts.items()
        ],
        "sources": list(dict.fromkeys((row.source, row.starts_on) for row in figures)),
    }


@page(verb=RUN, post=True)
def sample(request: Request, number: str) -> HttpResponse:
    """Announce, then draw the day after; and the population figures the answers are weighed by."""
    viewer, one = of(request, number)
    gate.need(viewer, RUN, one)
    sent = "announce" if "seed" in request.POST else "figures" if "rows" in request.POST else ""
    what = request.POST.get("what") or sent
    form = DrawForm(request.POST if what == "announce" else None)
    figures = FiguresForm(request.POST if what == "figures" else None)
    now = timezone.now()
    if form.is_valid():
        with submit(form):
            sampling.announce(number=number, **form.cleaned_data, by=viewer, now=now)
            messages.success(request, _("公布了。明天再来抽。"))
            return redirect(request.path)
    if figures.is_valid():
        with submit(figures):
            population.set_figures(within=one.place_path, **figures.cleaned_data, by=viewer, now=now)
            messages.success(request, _("记下了。"))
            return redirect(request.path)
    if what in {"draw", "all"}:
        with press(request):
            drawn = (sampling.ask_all if what == "all" else sampling.draw)(number=number, by=viewer, now=now)
            messages.success(request, _("抽好了，%(n)s 户。") % {"n": drawn})
            return redirect("surveys:doors", number=number)
        return redirect(request.path)
    context = {
        "survey": one,
        "form": form,
        "figures": figures,
        "sizes": sum(frames.sizes(one).values()),
        "drawn": bool(one.frame_counts),
        "sealed": one.seed_on is not None and one.seed_on < local_day(now),
        "whole": frames.whole(one),
        "known": _known(one),
        "people": one.counting == Counting.PERSON,
    }
    return render(request, "surveys/sample.html", context, status=status(request))


def _counters(viewer: Viewer, one: Survey) -> QuerySet[Place]:
    """Communities at whose counter the worker may hand out a form."""
    return communities().filter(viewer.scope("voice.record", "path"), path__startswith=one.place_path)


@page(verb="voice.record", post=True)
def doors(request: Request, number: str) -> HttpResponse:
    """The list to go round with; how it went at a door is one press."""
    viewer, one = of(request, number)
    if request.method == "POST":
        try:
            which = int(request.POST.get("door", "0") or 0)
        except ValueError as bad:
            raise Http404 from bad
        with press(request):
            sampling.visit(pk=which, outcome=request.POST.get("outcome", ""), by=viewer, now=timezone.now())
        return redirect(request.get_full_path())
    drawn = frames.doors(viewer, one)
    if file := saved(
        request, f"{one.title}：抽到的户", lambda: door_table(drawn), discloses=frames.households_in(drawn)
    ):
        return file
    shown = Paginator(drawn, ROWS).get_page(request.GET.get("page"))
    places = list(_counters(viewer, one))
    names = {place.path: place.title for place in places} if len(places) > 1 else {}
    context = {
        "survey": one,
        "page": shown,
        "rows": [(row, names.get(community_path(row.place_path), "")) for row in shown],
        "outcomes": OUTCOMES,
        "open": one.state == Survey.State.OPEN,
        "places": places,
    }
    return render(request, "surveys/doors.html", context)


@page(verb="voice.record", post=True)
def forms_run(request: Request, number: str) -> HttpResponse:
    """Forms for one page of the list, or some with new codes for the counter or a talk."""
    viewer, one = of(request, number)
    if request.method != "POST":
        return redirect("surveys:doors", number=number)
    if one.state != Survey.State.OPEN:
        raise Http404
    if request.POST.get("what") == "counter":
        place = _counters(viewer, one).filter(path=request.POST.get("place", "")).first()
        if place is None:
            raise Http404
        form = CopiesForm(request.POST)
        if not form.is_valid():
            messages.error(request, _("印几份，请写 1 到 %(n)s。") % {"n": A_RUN})
            return redirect("surveys:doors", number=number)
        copies = range(form.cleaned_data["copies"] or 1)
        rows = [sampling.invite(number=number, place=place, by=viewer)[0] for _copy in copies]
    else:
        shown = Paginator(frames.doors(viewer, one), ROWS).get_page(request.POST.get("page"))
        rows = [row for row in shown if row.outcome != Invitation.Outcome.ANSWERED]
    if not rows:
        messages.error(request, _("这一页没有还要印的：都答过了。"))
        return redirect("surveys:doors", number=number)
    large = request.POST.get("paper") == "large"
    return forms_pdf(request, one, rows[:A_RUN], large=large, today=local_day(timezone.now()))


@page(verb="voice.read", post=True)
def words(request: Request, number: str) -> HttpResponse:
    """What was written freely; with her consent it becomes a voice with a number and a clock."""
    viewer, one = of(request, number)
    if request.method == "POST":
        try:
            row = asking.words(viewer, one).filter(pk=int(request.POST.get("words", "0") or 0)).first()
        except ValueError as bad:
            raise Http404 from bad
        place = communities().filter(path=row.answer.place_path).first() if row else None
        if row is None or place is None:
            raise Http404
        if not request.POST.get("agreed"):
            messages.error(request, _("要先问过本人，同意了才能记成民声。"))
            return redirect(request.get_full_path())
        with press(request):
            slip = answers.carry_on(
                pk=row.pk,
                place=place,
                speaker=Speaker(person=row.answer.person, name=row.answer.name),
                by=viewer,
                now=timezone.now(),
                key=request.POST.get("key", ""),
            )
            messages.success(request, _("记成民声了：%(number)s。") % {"number": slip.voice.thread.number})
        return redirect(request.get_full_path())
    shown = Paginator(asking.words(viewer, one), ROWS).get_page(request.GET.get("page"))
    return render(request, "surveys/words.html", {"survey": one, "page": shown, "token": TokenForm()})


@page(verb=RUN)
def answers_file(request: Request, number: str) -> HttpResponse:
    """The published results as a table, without what the page hides."""
    _viewer, one = of(request, number, "export")
    response = HttpResponse(as_csv(export.table(one)), content_type="text/csv; charset=utf-8")
    return as_download(response, f"{one.thread.number}.csv", discloses=NOBODY)


@page(verb=RUN)
def codebook(request: Request, number: str) -> HttpResponse:
    """What the columns of the file mean."""
    _viewer, one = of(request, number, "export")
    response = HttpResponse(export.codebook(one), content_type="text/markdown; charset=utf-8")
    return as_download(response, f"{one.thread.number}-codebook.md", discloses=NOBODY)
