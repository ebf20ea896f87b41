"""Surveys at the desk: prepare, open, watch, type forms from paper, close, publish."""

from __future__ import annotations

import uuid
from collections.abc import Callable
from datetime import timedelta
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin import canon
from mulin.apps.surveys.actions import answers, changes, running, yearly
from mulin.apps.surveys.actions.running import RUN, Plan
from mulin.apps.surveys.answer_form import AnswerForm
from mulin.apps.surveys.forms import PlanForm, QuestionForm, described
from mulin.apps.surveys.models import Counting, Survey
from mulin.apps.surveys.paper import written
from mulin.apps.surveys.queries import frame as frames
from mulin.apps.surveys.queries import surveys as asking
from mulin.apps.surveys.queries.results import page_of
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.results import K
from mulin.apps.surveys.table import survey_table
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.language import short_day
from mulin.core.pages import Request, page
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES, places_for
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import press, status, submit

ROWS = 30
STILL_THERE = timedelta(hours=18)  # a stack begun in the afternoon and finished the next morning


def of(request: Request, number: str, purpose: str = "desk") -> tuple[Viewer, Survey]:
    """Who looks, and at which survey."""
    viewer = request.viewer
    rows = Survey.objects.select_related("thread", "place")
    return viewer, gate.get(rows, viewer, purpose, thread__number=number)


@page(verb="voice.record", post=True)
def survey_list(request: Request) -> HttpResponse:
    """All surveys one works with, and a new one."""
    viewer = request.viewer
    if file := saved(request, "问卷", lambda: survey_table(asking.surveys(viewer, "desk")), discloses=NOBODY):
        return file
    runs = viewer.can_somewhere(RUN)
    today = local_day(timezone.now())
    if "yearly" in request.POST:
        with press(request):
            return redirect("surveys:desk", number=yearly.begin(by=viewer, now=timezone.now()).thread.number)
        return redirect("surveys:list_desk")
    form = PlanForm(request.POST or None, places=places_for(viewer, RUN), initial={"opens_on": today})
    if request.method == "POST":
        if not runs:
            raise Http404
        if form.is_valid():
            data = dict(form.cleaned_data)
            key = data.pop("key")
            with submit(form):
                made = running.make(plan=Plan(**data), by=viewer, now=timezone.now(), key=key)
                return redirect("surveys:desk", number=made.thread.number)
    shown = Paginator(asking.surveys(viewer, "desk"), ROWS).get_page(request.GET.get("page"))
    whole = any(grant.verb == RUN and grant.path.count("/") <= 1 for grant in viewer.grants)
    context = {"page": shown, "form": form, "runs": runs, "whole": whole}
    return render(request, "surveys/list_desk.html", context, status=status(request))


def _watch(one: Survey) -> dict[str, Any]:
    """How far it is: by outcome, by stratum, by age beside what is known."""
    names = {place.path: place.title for place in Place.objects.filter(kind__in=COMMUNITIES)}
    people: dict[str, int] = {}
    for figure in asking.population(one):
        people[figure.age] = people.get(figure.age, 0) + figure.count
    answered, whole = asking.by_age(one), sum(people.values())
    total = sum(answered.values())
    ages = [
        (rules.age_label(age), answered.get(age, 0), total * people.get(age, 0) // whole if whole else None)
        for age in rules.ages(one.youngest, one.oldest)
    ]
    strata = [row | {"label": frames.stratum_label(row["stratum"], names)} for row in asking.by_stratum(one)]
    return {
        "counts": asking.counts(one),
        "least": K,
        "back_until": asking.reopens_until(one, timezone.now()),
        "strata": strata,
        "ages": ages,
        "known": whole and one.counting == Counting.PERSON,
    }


def steps(one: Survey, questions: int) -> list[tuple[str, str, str]]:
    """The way from the first question to the results, and where it is; without a sample those two steps fall out."""
    begun, drawn = one.state != Survey.State.DRAFT, sum(one.frame_counts.values())
    over = one.state in {Survey.State.CLOSED, Survey.State.PUBLISHED}
    day = one.seed_on
    told = ngettext("%(n)d 道题", "%(n)d 道题", questions) % {"n": questions} if questions else ""
    way = [(_("写问题"), told, bool(questions))]
    if drawn or not over:
        way += [
            (_("公布怎么抽"), short_day(day) if day else "", bool(one.seed)),
            (_("第二天抽"), _("一共 %(n)s 户里抽") % {"n": drawn} if drawn else "", bool(drawn)),
        ]
    way += [
        (_("开始问"), short_day(one.opens_on), begun),
        (_("收齐"), short_day(one.closes_on), over),
        (_("公布结果"), "", one.state == Survey.State.PUBLISHED),
    ]
    now = next((place for place, (_name, _note, done) in enumerate(way) if not done), len(way))
    return [
        (name, note, "done" if done else "now" if place == now else "todo")
        for place, (name, note, done) in enumerate(way)
    ]


@page(verb="voice.record", post=True)
def survey(request: Request, number: str) -> HttpResponse:
    """One survey: its questions while it is prepared, how far it is while it runs."""
    viewer, one = of(request, number)
    questions = asking.worded(one)
    form = QuestionForm(request.POST or None, before=questions)
    if form.is_valid():
        with submit(form):
            running.add_question(number=number, asked=form.question(), by=viewer)
            return redirect(reverse("surveys:desk", args=[number]) + "#add")
    context = {
        "survey": one,
        "steps": steps(one, len(questions)),
        "questions": described(questions),
        "form": form,
        "token": TokenForm(),
        "runs": viewer.can(RUN, one.place_path),
        "draft": one.state == Survey.State.DRAFT,
        "open": one.state == Survey.State.OPEN,
        "going": _going(viewer, one) if one.state == Survey.State.OPEN else None,
        **(_watch(one) if one.state != Survey.State.DRAFT else {}),
    }
    return render(request, "surveys/desk.html", context, status=status(request))


def _acts(number: str, viewer: Viewer, request: Request) -> dict[str, tuple[Callable[[], object], str]]:
    now = timezone.now()
    taken = request.POST.get("question", "")
    return {
        "open": (lambda: running.open_survey(number=number, by=viewer, now=now), _("开始了。")),
        "close": (
            lambda: running.close(number=number, by=viewer, now=now),
            _("收齐了，不再收了。"),
        ),
        "back": (lambda: running.reopen(number=number, by=viewer, now=now), _("撤回了，问卷接着收。")),
        "final": (
            lambda: running.make_final(number=number, by=viewer, now=now),
            _("收齐了。码都作废了，也查不到谁答了什么。"),
        ),
        "publish": (lambda: running.publish(number=number, by=viewer, now=now), _("公布了，大家都能看到。")),
        "remove": (lambda: running.remove_question(number=number, question=taken, by=viewer), _("去掉了。")),
        "earlier": (lambda: changes.earlier(number=number, question=taken, by=viewer), _("往前移了一道。")),
    }


@page(verb=RUN, post=True)
def act(request: Request, number: str, what: str) -> HttpResponse:
    """Open, close, publish, take a question out: one press each."""
    viewer, one = of(request, number)
    if request.method == "POST":
        found = _acts(number, viewer, request).get(what)
        if found is None:
            raise Http404
        do, done = found
        with press(request):
            do()
            messages.success(request, done)
            if what == "final":
                return redirect("surveys:preview", number=one.thread.number)
    return redirect("surveys:desk", number=one.thread.number)


@page(verb=RUN)
def preview(request: Request, number: str) -> HttpResponse:
    """The results as they will be published, for those who run the survey."""
    viewer, one = of(request, number)
    gate.need(viewer, RUN, one)
    if one.state == Survey.State.CLOSED and not asking.reopens_until(one, timezone.now()):
        with press(request):
            one.results = canon.dumps(asking.results(one))  # not saved
            return render(request, "surveys/preview.html", {"survey": one, **page_of(one)})
    return redirect("surveys:desk", number=one.thread.number)


def _going(viewer: Viewer, one: Survey) -> uuid.UUID | None:
    last = asking.stack_going(viewer, one, since=timezone.now() - STILL_THERE)
    return last.stack if last else None


def stack_of_form(request: Request, text: str) -> HttpResponse | None:
    """To where a photographed form is typed in: the stack that is going, with its code filled in."""
    number, code = written(text)
    if not number:
        return None
    viewer, one = of(request, number)
    at = reverse("surveys:stack", kwargs={"number": number, "stack": _going(viewer, one) or uuid.uuid4()})
    return redirect(f"{at}#{code}")


@page(verb="voice.record", post=True)
def new_stack(request: Request, number: str) -> HttpResponse:
    """Begin a stack of forms."""
    _viewer, one = of(request, number)
    if request.method == "POST":
        return redirect("surveys:stack", number=one.thread.number, stack=uuid.uuid4())
    return redirect("surveys:desk", number=one.thread.number)


@page(verb="voice.record", post=True)
def stack(request: Request, number: str, stack: uuid.UUID) -> HttpResponse:
    """Forms typed one after another with the keyboard alone; the way they came sticks."""
    viewer, one = of(request, number)
    rows = asking.stack_of(viewer, one, stack)
    last = rows.first()
    initial = {"door": last.door if last else "paper"}
    form = AnswerForm(request.POST or None, survey=one, questions=asking.worded(one), typed=True, initial=initial)
    if request.method == "POST":
        if form.is_valid():
            data = form.cleaned_data
            with submit(form, "code") as tried:
                kept = answers.answer(
                    number=number,
                    code=data["code"],
                    filled=form.filled(),
                    door=data["door"],
                    by=viewer,
                    now=timezone.now(),
                    proxy=data["door"] != "paper",
                    instead=data.get("instead", False),
                    stack=stack,
                    key=data["key"],
                )
                voice = asking.voice_of(kept)
                said = _("记下了。")
                if voice:
                    said = _("记下了。本人写的话记成了民声，台账号 %(number)s；点台账号就能印回执。") % {
                        "number": voice
                    }
                messages.success(request, said, extra_tags=f"draft-survey-stack-{number}")
                return redirect(request.path)
            if isinstance(tried.refusal, answers.Answered):
                form.offer_change()
        form.begin_at_mistake()
    shown = Paginator(rows.prefetch_related("words"), ROWS).get_page(request.GET.get("page"))
    return render(request, "surveys/stack.html", {"survey": one, "form": form, "page": shown}, status=status(request))
