"""Ringing people up: to judge what was delivered, and to ask what a unit wants to know."""

from __future__ import annotations

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.voice.actions import judging as judging_actions
from mulin.apps.voice.actions import matters as matter_actions
from mulin.apps.voice.actions.attributing import TAKEN_DOWN, still_counts
from mulin.apps.voice.actions.judging import note_try
from mulin.apps.voice.actions.photos import sent
from mulin.apps.voice.desk import sentences
from mulin.apps.voice.forms import JudgeForHerForm, WordsForm
from mulin.apps.voice.forms.judging import SATISFIED, RungForm
from mulin.apps.voice.matter_body import drawn
from mulin.apps.voice.models import CallRequest, Evaluation, Voice
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.disclosures import disclosed_by
from mulin.apps.voice.queries.matters import ROWS
from mulin.apps.voice.queries.ringing import in_turn, judged_today, recently_listed, to_ring
from mulin.apps.voice.queries.staff import registered_as
from mulin.apps.voice.queries.voices import own_page
from mulin.apps.voice.table import call_table
from mulin.core import gate
from mulin.core.access.actions import look
from mulin.core.pages import Request, page
from mulin.core.people import queries as people
from mulin.core.people.models import Purpose
from mulin.core.places.queries import community_title
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import status, submit

IN_TURN = "next"  # as `back`: she rings one after the other
A_DAY = 100  # judgements of today that the list shows


@page(verb="voice.judge")
def call_list(request: Request) -> HttpResponse:
    """Whom to ring: those who may judge now, and those a unit asks for."""
    viewer, now = request.viewer, timezone.now()
    to_ask = to_ring(viewer, now=now)
    discloses = disclosed_by(to_ask, gettext_noop("导出回访名单"), field="address")
    if file := saved(request, "等着评的", lambda: call_table(to_ask), discloses=discloses):
        return file
    rows = Paginator(to_ask, ROWS).get_page(request.GET.get("page"))
    for row in rows:
        row.community = community_title(row.place_path)  # type: ignore[attr-defined]
    asked = Paginator(voices.calls(viewer), ROWS).get_page(request.GET.get("asked"))
    context = {
        "page": rows,
        "asked": asked,
        "first": in_turn(viewer, now=now).first() if rows else None,
        "judged": judged_today(viewer, now=now)[:A_DAY],
        "satisfaction": ["", *(word for _mark, word in reversed(SATISFIED))],
        "today": local_day(now),
        "now": now,
    }
    return render(request, "voice/call_list.html", context)


def _not_to_ring(voice: Voice) -> str:
    """Why her number is not shown; empty when it is."""
    number = voice.thread.number
    if voice.speaker and people.took_back(voice.speaker, Purpose.CONTACT, now=timezone.now(), subject=number):
        return _("本人收回了用电话联系的同意，请上门，或者等本人来。")
    if (spoke := registered_as([voice])[voice.pk]) and all(one.left_on for one in spoke):
        return _("登记上这位已经不在这里住了，不用打。登记错了，请到居民页面改回来。")
    return ""


def _on(request: Request) -> HttpResponse:
    """Back to the list, or in turn to the next number. That one is only shown to a POST, so the request is kept."""
    if request.POST.get("back") == IN_TURN:
        for voice in in_turn(request.viewer, now=timezone.now())[:ROWS]:
            if not _not_to_ring(voice):
                return redirect("voice:phone", voice.thread.number, preserve_request=True)
        messages.info(request, _("现在能打的都打过了。"))
    return redirect("voice:calls")


def _left_the_list(request: Request, number: str) -> HttpResponse:
    """Answer a button pressed on an outdated call list with the reason; any other hidden voice is not found."""
    voice = recently_listed(request.viewer, number, now=timezone.now()) if request.method == "POST" else None
    if voice is None:
        raise Http404
    why = _not_to_ring(voice) or _("这一位已经不在名单上了，不用再问；这次没有记下什么。")
    messages.warning(request, f"{number} {why}")
    return _on(request)


@page(verb="voice.judge", post=True)
def judge_for_her(request: Request, number: str) -> HttpResponse:
    """Write down what she says of the result; never by the unit, never by whoever recorded the voice."""
    viewer = request.viewer
    rows = Voice.objects.select_related("thread", "words", "place", "speaker__place")
    voice = gate.visible(rows, viewer, "read").filter(thread__number=number).first()
    if voice is None:
        return _left_the_list(request, number)
    gate.need(viewer, "voice.judge", voice)
    now = timezone.now()
    missed = "rung" in request.POST
    rung = RungForm(request.POST if missed else None, prefix="rung")
    if rung.is_valid():
        with submit(rung):
            note_try(voice=voice, declined=request.POST["rung"] == "declined", by=viewer, now=now, **rung.cleaned_data)
            said = _("本人不想评") if request.POST["rung"] == "declined" else _("没人接，或者以后再打")
            messages.success(request, _("记下了：%(what)s") % {"what": f"{number} {said}"})
            return _on(request)
    form = JudgeForHerForm() if missed else JudgeForHerForm(request.POST or None, request.FILES or None)
    if form.is_valid():
        data = form.cleaned_data
        with submit(form, files="photos"):
            judging_actions.judge(
                voice=number,
                heard=data["heard"] == "yes",
                solved=data["solved"] == "yes",
                satisfied=data["satisfied"],
                comment=data["comment"],
                photos=sent(data),
                for_unit=True,
                how=data["how"],
                by=viewer,
                now=now,
                key=data["key"],
            )
            messages.success(request, f"{number} " + _("评议记下了。"))
            return _on(request)
    return render(request, "voice/judge_desk.html", _questions(request, voice, form, rung), status=status(request))


def _questions(request: Request, voice: Voice, form: JudgeForHerForm, rung: RungForm) -> dict[str, object]:
    own = own_page(voice, now=timezone.now())
    form.about(own.matter)
    return {
        "own": own,
        "body": drawn(own.matter) if own.matter else "",
        "form": form,
        "rung": rung,
        "in_turn": request.POST.get("back") == IN_TURN,
        "wrongly": still_counts(own.judged, voice, TAKEN_DOWN),
    }


@page(verb="voice.judge", get=False, post=True)
def phone(request: Request, number: str) -> HttpResponse:
    """The number to ring; that it was looked at, by whom and what for, is written down for the person concerned."""
    viewer = request.viewer
    rows = Voice.objects.select_related("thread", "place", "speaker")
    voice = gate.visible(rows, viewer, "read").filter(thread__number=number).first()
    if voice is None:
        return _left_the_list(request, number)
    gate.need(viewer, "voice.judge", voice)
    if why := _not_to_ring(voice):
        messages.warning(request, f"{number} {why}")
        return _on(request)
    subject = voice.speaker.uuid if voice.speaker else voice.uuid
    with look(subjects=[subject], field="phone", purpose=number, by=viewer, now=timezone.now()):
        digits = voice.telephone
    wanted = request.POST.get("call", "")
    if wanted.isascii() and wanted.isdigit() and (call := voices.calls(viewer).filter(pk=wanted).first()):
        response = _call_page(request, call, sentences.offer(WordsForm(), request), rung=voice, digits=digits)
    elif voices.asked_of([voice]):
        form = JudgeForHerForm(initial={"how": Evaluation.How.PHONE})
        form.fields["solved"].widget.attrs["autofocus"] = request.POST.get("back") == IN_TURN
        asked = _questions(request, voice, form, RungForm(prefix="rung"))
        response = render(request, "voice/judge_desk.html", {**asked, "digits": digits})
    else:
        reads = viewer.can("voice.read", voice.place_path)
        response = render(request, "voice/phone.html", {"voice": voice, "digits": digits, "reads": reads})
    response["Cache-Control"] = "no-store"
    return response


@page(verb="voice.record", post=True)
def call_done(request: Request, pk: int) -> HttpResponse:
    """What came of ringing a speaker for a unit."""
    viewer = request.viewer
    row = voices.calls(viewer).filter(pk=pk).first()
    if row is None:
        raise Http404
    form = sentences.offer(WordsForm(sentences.typed(request) or None), request)
    if request.method == "POST" and form.is_valid():
        with submit(form):
            matter_actions.note_call(request=row, outcome=form.cleaned_data["text"], by=viewer, now=timezone.now())
            messages.success(request, _("记下了，单位能看到结果。"))
            sentences.keep(request, form.cleaned_data["text"])
            return redirect("voice:calls")
    return _call_page(request, row, form, code=status(request))


def _call_page(request: Request, call: CallRequest, form: WordsForm, code: int = 200, **shown: object) -> HttpResponse:
    form.asking(_("联系的结果（不公开）"), _("办这件事的单位看得到。"))
    context = {"call": call, "form": form, "speakers": _speakers(call), **shown}
    return render(request, "voice/call_done.html", context, status=code)


def _speakers(row: CallRequest) -> list[Voice]:
    return list(
        Voice.objects.filter(links__matter=row.matter, links__undone_at__isnull=True)
        .exclude(state__in=Voice.GONE)
        .select_related("thread", "speaker", "place", "spoken_by")
        .order_by("pk")[:50]
    )
