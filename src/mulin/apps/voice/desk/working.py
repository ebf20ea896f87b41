"""The pile of voices, the list of matters, and the working page of each; for workers, units and the office."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.voice.actions import answering, intake, joining, whereabouts
from mulin.apps.voice.actions import matters as matter_actions
from mulin.apps.voice.desk import relaying, sentences, ticked
from mulin.apps.voice.desk.acts import ACTS, Act, acts_for, read_already
from mulin.apps.voice.desk.exporting import matters_saved
from mulin.apps.voice.forms import ElsewhereForm, LinkForm, LocateForm, OpenForm, WordsForm, apart
from mulin.apps.voice.matter_body import body
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import categories, classes, paging, routes, voices
from mulin.apps.voice.queries.alike import Alike, alike
from mulin.apps.voice.queries.categories import Suggested
from mulin.apps.voice.queries.disclosures import disclosed_by
from mulin.apps.voice.queries.from_speakers import VOICES, from_her, from_speakers, public_place
from mulin.apps.voice.queries.matters import (
    ROWS,
    STATES,
    by_number,
    linked_voices,
    matters,
    merged_in,
    rows_of,
)
from mulin.apps.voice.queries.paging import Deep
from mulin.apps.voice.queries.requests import sent_with
from mulin.apps.voice.table import waiting_table
from mulin.apps.voice.views.threads import filters_of
from mulin.core import gate
from mulin.core.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.groups.queries import units_for
from mulin.core.pages import Request, page
from mulin.core.places.queries import asked_place, communities
from mulin.core.records.days import local_day
from mulin.core.records.numbering import parse
from mulin.core.records.queries import as_of
from mulin.core.refusals import Refusal
from mulin.core.saving import saved
from mulin.core.submit import press

WORDY = frozenset({"reply", "report", "decline", "explain"})  # acts for which kept sentences are offered
IN_TURN = "next"  # as `back`: the worker clears the pile one voice after the other


def _ticks(request: Request) -> dict[str, object]:
    """What a list needs whose rows are ticked and whose columns sort."""
    return {"sorts": True, "sort": request.GET.get("sort", ""), "opens": request.viewer.can_somewhere("matter.open")}


@page(verb="voice.read", post=True)
def pile(request: Request) -> HttpResponse:
    """Voices nobody has turned to yet."""
    if ticked.asked(request):
        return ticked.of_pile(request)
    viewer = request.viewer
    within = asked_place(request.GET.get("place", ""))
    heaps = Paginator(voices.pile(viewer, within, request.GET.get("sort", "")), ROWS).get_page(request.GET.get("page"))
    waiting = voices.waiting(viewer, within)
    discloses = disclosed_by(waiting, gettext_noop("导出等处理的民声"), field="words")
    if file := saved(request, "等着处理的民声", lambda: waiting_table(waiting), discloses=discloses):
        return file
    oldest = waiting.in_bulk([heap["first"] for heap in heaps])
    rows = [(oldest[heap["first"]], heap["n"]) for heap in heaps if heap["first"] in oldest]
    context = {"page": heaps, "rows": rows, "whole": waiting.count(), "now": timezone.now()}
    return render(request, "voice/pile.html", context | _ticks(request))


def _voice(viewer: Viewer, number: str) -> Voice:
    rows = Voice.objects.select_related(
        "thread", "words", "place", "spot", "speaker", "speaker_group", "posted__key", "petition"
    )
    voice = gate.get(rows, viewer, "read", thread__number=number)
    if not viewer.can("voice.read", voice.place_path):
        raise Http404
    return voice


class _Beside(NamedTuple):
    """What is laid beside a voice that waits: what is like it, how many say the same, what it seems to be about."""

    alike: Sequence[Alike] = ()
    same: int = 0
    suggested: Sequence[Suggested] = ()
    ticked: Sequence[Voice] = ()  # in the pile, to become one matter with it


def _beside(viewer: Viewer, voice: Voice, together: Sequence[str]) -> _Beside:
    shown = voice.state == Voice.State.WAITING and voice.words.shredded_at is None
    if not shown or not gate.may(viewer, "matter.open", voice):
        return _Beside()
    text, number = voice.words.text, voice.thread.number
    if together:
        rows = voices.ticked(viewer, together, heaps=False).exclude(pk=voice.pk)
        return _Beside((), voices.same_words(voice, viewer).count(), categories.suggest(text), list(rows))
    near = alike(text, viewer=viewer, path=voice.place_path, now=timezone.now(), without=number)
    other = [one for one in near if not (isinstance(one.row, Voice) and one.row.words.text == text)]
    return _Beside(other, voices.same_words(voice, viewer).count(), categories.suggest(text))


def _open_form(voice: Voice, beside: _Beside, data: Any = None) -> OpenForm:
    today, units = local_day(timezone.now()), units_for(voice.place_path)
    initial: dict[str, Any] = {"klass": "ordinary", "ask": OpenForm.ROUTED, "where": public_place(voice)}
    if filed := voice.posted.service_code if hasattr(voice, "posted") else voice.category:
        initial["category"] = filed
    rows = beside.ticked or [one.row for one in beside.alike if isinstance(one.row, Voice)]
    others = [(row.thread.number, f"{row.thread.number} · {row.place.title} · {row.words.text[:40]}") for row in rows]
    initial["together"] = [row.thread.number for row in beside.ticked]
    return OpenForm(
        data,
        units=units,
        classes=classes.choices(today),
        routes=routes.suggestions(voice.place_path, categories.names(), units=units, day=today),
        near=others,
        same=beside.same,
        suggested=beside.suggested,
        initial=initial,
    )


def _show_voice(request: Request, voice: Voice, beside: _Beside, *, status: int = 200, **bound: Any) -> HttpResponse:
    viewer = request.viewer
    linked = Matter.objects.filter(links__voice=voice, links__undone_at=None).select_related("thread")
    matter = None if voice.state == Voice.State.WAITING else linked.first()
    stands = voice.state != Voice.State.MISTAKE  # else there is nobody to ring and no slip to hand out
    context: dict[str, Any] = {
        "voice": voice,
        "records": stands and gate.may(viewer, "voice.record", voice),
        "rings": stands and bool(voice.telephone) and gate.may(viewer, "voice.judge", voice),
        "opens": voice.state == Voice.State.WAITING and gate.may(viewer, "matter.open", voice),
        "handles": hasattr(voice, "petition") and gate.may(viewer, "matter.steer", voice.petition),
        "sent": sent_with(voice),
        "added": from_her(voice, matter),
        "matter": matter,
        "alike": beside.alike,
        "same": beside.same,
        "open_form": _open_form(voice, beside),
        "link_form": LinkForm(same=beside.same),
        "answer_form": sentences.offer(_answer(), request),
        "refer_form": sentences.offer(_refer(), request),
        "print_form": TokenForm(),
        "elsewhere_form": _elsewhere(),
        "locate_form": LocateForm(initial={"text": voice.where}),
        "now": timezone.now(),
        "in_turn": IN_TURN in {request.GET.get("back"), request.POST.get("back")},
        **bound,
    }
    if context["in_turn"]:
        context["following"], context["back"] = voices.after(voice, viewer), IN_TURN
        context["open_form"].fields["title"].widget.attrs["autofocus"] = not bound
    for name in ("link", "answer", "refer", "print", "elsewhere", "locate"):
        apart(context[f"{name}_form"], name)
    return render(request, "voice/voice_desk.html", context, status=status)


class _Way(NamedTuple):
    """One thing to do with a voice: its form, and what it does; gives what to say and where to go."""

    form: Callable[..., Any]
    run: Callable[[str, dict[str, Any], Viewer, datetime], tuple[str, str]]


def _opened(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    best = categories.suggest(Voice.objects.values_list("words__text", flat=True).get(thread__number=number))
    matter_actions.open_matter(number=number, by=by, now=now, suggested=best[0].code if best else "", **data)
    return _("立好了。台账号还是 %(number)s。") % {"number": number}, reverse("voice:matter_desk", args=[number])


def _linked(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    into = parse(data["number"])
    joining.link(voice=number, matter=into, reason=data["reason"], same=data["same"], by=by, now=now)
    return _("%(number)s 归进 %(into)s 了。") % {"number": number, "into": into}, reverse(
        "voice:matter_desk", args=[into]
    )


def _answered(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    intake.answer(number=number, text=data["text"], by=by, now=now)
    return _("%(number)s 的答复记下了。") % {"number": number}, reverse("voice:pile")


def _referred(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    intake.refer(number=number, where=data["text"], by=by, now=now)
    return _("%(number)s 记为转到别处了。") % {"number": number}, reverse("voice:pile")


def _passed(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    whereabouts.hand_to(number=number, by=by, now=now, **data)
    said = _("转给%(place)s了，台账号和时限都带过去。") % {"place": data["community"].title}
    return said, reverse("voice:pile")


def _located(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> tuple[str, str]:
    whereabouts.say_where(number=number, by=by, now=now, **data)
    return _("记下了。"), reverse("voice:voice_desk", args=[number])


def _answer(data: Any = None) -> WordsForm:
    return WordsForm(data).asking(_("怎么答复的（不公开）"), _("反映人凭回执看得到。"))


def _refer(data: Any = None) -> WordsForm:
    readers = _("反映人凭回执看得到。会写进台账，不要写反映人的名字和门牌。")
    return WordsForm(data).asking(_("转到哪里、找谁（不公开）"), readers)


def _elsewhere(data: Any = None) -> ElsewhereForm:
    return ElsewhereForm(data, communities=communities())


_WAYS_ON = {
    "open": _Way(OpenForm, _opened),
    "link": _Way(LinkForm, _linked),
    "answer": _Way(_answer, _answered),
    "refer": _Way(_refer, _referred),
    "elsewhere": _Way(_elsewhere, _passed),
    "locate": _Way(LocateForm, _located),
}


def _back(request: Request, done: Voice) -> HttpResponse | None:
    """On to the next voice of the pile, or back to the line or the stack from which this one was joined."""
    back = request.POST.get("back", "")
    if back == IN_TURN:
        following = voices.after(done, request.viewer)
        if not following:
            return redirect("voice:pile")
        return redirect(reverse("voice:voice_desk", args=[following], query={"back": back}))
    if back == "line":
        return redirect("voice:intake")
    try:
        return redirect("voice:stack", stack=UUID(back))
    except ValueError:
        return None


@page(verb="voice.read", post=True)
def voice(request: Request, number: str, what: str = "") -> HttpResponse:
    """A voice, and the ways on: a matter of its own, part of another, answered on the spot, handed on."""
    viewer = request.viewer
    row = _voice(viewer, number)
    beside = _beside(viewer, row, ticked.numbers(request.GET, "together"))
    if request.method != "POST":
        return _show_voice(request, row, beside)
    if what not in _WAYS_ON:
        raise Http404
    form = _open_form(row, beside, request.POST) if what == "open" else _WAYS_ON[what].form(sentences.typed(request))
    if what in {"answer", "refer"}:
        sentences.offer(form, request)
    if form.is_valid():
        try:
            said, where = _WAYS_ON[what].run(number, form.cleaned_data, viewer, timezone.now())
        except Refusal as no:
            form.add_error(None, str(no))
        except Http404:
            form.add_error(None, _("没有这个事项，请核对台账号。"))
        else:
            messages.success(request, said, extra_tags=f"draft-open-{number}")
            sentences.keep(request, form.cleaned_data.get("text", ""))
            return _back(request, row) or redirect(where)
    if what != "locate" and row.state != Voice.State.WAITING:  # its forms are gone, and their errors with them
        messages.warning(request, _("这一条同事刚处理过，您写的没有存。"))
    return _show_voice(request, row, beside, status=422, **{f"{what}_form": form, "opened": what})


@page(verb="voice.read", post=True)
def matter_list(request: Request) -> HttpResponse:
    """Matters for those who work on them."""
    if ticked.asked(request):
        return ticked.of_matters(request)
    now = timezone.now()
    viewer = request.viewer
    filters = filters_of(request)
    rows = matters(viewer, filters, now=now).filter(viewer.scope("voice.read"))
    if order := paging.order(paging.MATTERS, request.GET.get("sort", "")):
        rows = rows.order_by(*order, "-pk")
    if file := matters_saved(request, "事项", gate.visible(rows, viewer, "export")):
        return file
    shown = Deep(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "rows": rows_of(shown, now=now),
        "filters": filters,
        "states": STATES,
        "categories": categories.names(),
        "communities": communities(),
        "now": now,
    }
    return render(request, "voice/matter_list_desk.html", context | _ticks(request))


def _act_form(request: Request, act: Act, matter: Matter, data: Any = None, files: Any = None) -> Any:
    form = relaying.ask(act.form(matter, data, files), act.code, matter, request.viewer)
    return sentences.offer(form, request) if act.code in WORDY else form


def _show_matter(
    request: Request, matter: Matter, viewer: Viewer, *, opened: str = "", form: Any = None, status: int = 200
) -> HttpResponse:
    works_here = viewer.can("voice.read", matter.place_path)
    linked = linked_voices(matter) if works_here else None
    if linked is not None and len(linked) < VOICES:
        read_already(matter, linked)
    with as_of(getattr(matter, "head", "")):
        acts = [
            (
                act,
                apart(
                    form if act.code == opened and form is not None else _act_form(request, act, matter),
                    act.code,
                ),
            )
            for act in acts_for(matter, viewer)
        ]
        shown = body(matter, linked)
    context = {
        "matter": matter,
        "body": shown,
        "acts": acts,
        "back_until": answering.open_until(matter, viewer, timezone.now()),
        "opened": opened,
        "now": timezone.now(),
        "linked": linked or [],
        "joined": merged_in(matter, linked or []),
        "works_here": works_here,
        "from_speakers": from_speakers(matter, staff=works_here, voices=linked),
    }
    return render(request, "voice/matter_desk.html", context, status=status)


def _do(request: Request, number: str, what: str, back: str) -> HttpResponse:
    viewer = request.viewer
    matter = by_number(number)
    if matter is None or not gate.may(viewer, "work", matter):
        raise Http404
    if request.method != "POST" or not what:
        return _show_matter(request, matter, viewer)
    if what == "back":
        with press(request):
            heard = answering.take_back(number=number, by=viewer, now=timezone.now())
            told = _("撤回了。已经听说的人，会再告诉一声。") if heard else _("撤回了，还没有通知过反映的人。")
            messages.success(request, told)
        return redirect(back, number=number)
    act = ACTS.get(what)
    if act is None:
        raise Http404
    form = _act_form(request, act, matter, sentences.typed(request), request.FILES)
    if form.is_valid():
        try:
            act.run(matter, form.cleaned_data, viewer, timezone.now())
        except Refusal as no:
            form.add_error(None, str(no))
            matter.refresh_from_db()
        else:
            messages.success(request, _("记下了：%(what)s") % {"what": act.label})
            sentences.keep(request, form.cleaned_data.get("text", ""))
            now_standing = by_number(number)
            stays = now_standing is not None and gate.may(viewer, "work", now_standing)
            return redirect(back, number=number) if stays else redirect("voice:unit")
    return _show_matter(request, matter, viewer, opened=what, form=form, status=422)


@page(verb="voice.read", post=True)
def matter(request: Request, number: str, what: str = "") -> HttpResponse:
    """A matter's working page for workers and the office."""
    return _do(request, number, what, "voice:matter_desk")


@page(unit=True, post=True)
def unit_matter(request: Request, number: str, what: str = "") -> HttpResponse:
    """A matter's working page for the unit that answers."""
    return _do(request, number, what, "voice:unit_matter")
