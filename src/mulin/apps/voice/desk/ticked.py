"""What is done with the ticked rows of the pile and of the list of matters.

The list sends the numbers (`n`) and the button (`do`) to its own address. A file or a sheet comes at once; a step
first shows the rows with its form.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from django.contrib import messages
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, ngettext, pgettext

from mulin.apps.voice.actions import answering, intake, joining
from mulin.apps.voice.actions import matters as matter_actions
from mulin.apps.voice.actions.many import for_each
from mulin.apps.voice.desk import sentences
from mulin.apps.voice.forms import WordsForm
from mulin.apps.voice.forms.ticked import AskAllForm, IntoForm, MergeAllForm
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.disclosures import disclosed_by
from mulin.apps.voice.queries.matters import Filters, last_day, matters
from mulin.apps.voice.queries.step import step
from mulin.apps.voice.table import matter_table, waiting_table
from mulin.core import gate
from mulin.core.exports import NOBODY, Disclosure
from mulin.core.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.language import in_english
from mulin.core.pages import Request
from mulin.core.pdf_response import as_pdf
from mulin.core.places.queries import community_title, duty_phone, street
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import status, submit
from mulin.engines import typeset

MOST = voices.A_RUN


class Step(NamedTuple):
    """What can be done for each ticked row: its name, what follows from it, its form given the rows, its action."""

    title: str | Promise
    follows: str | Promise
    form: Callable[[QueryDict | None, Sequence[Any]], TokenForm]
    run: Callable[[str, dict[str, Any], Viewer, datetime], object]


def _merge(number: str, data: dict[str, Any], by: Viewer, now: datetime) -> None:
    if number != data["into"]:
        joining.merge(number=number, into=data["into"], reason=data["reason"], by=by, now=now)


ON_VOICES = {
    "join": Step(
        gettext_lazy("归进已有的事"),
        gettext_lazy("这几条都归进那件事，时限照最早的一条算。"),
        lambda data, _rows: IntoForm(data),
        lambda one, d, by, now: joining.link(voice=one, matter=d["number"], reason=d["reason"], by=by, now=now),
    ),
    "answer": Step(
        gettext_lazy("一起答复"),
        gettext_lazy("每位反映人凭回执看到同一段答复，这几条就此了结，不能撤回。"),
        lambda data, _rows: WordsForm(data).asking(_("怎么答复的（不公开）")),
        lambda one, d, by, now: intake.answer(number=one, text=d["text"], by=by, now=now),
    ),
}
ON_MATTERS = {
    "join": Step(
        gettext_lazy("并成一件"),
        gettext_lazy("别的几件都并进留下的那一件，以后还能重新分开。"),
        MergeAllForm,
        _merge,
    ),
    "answer": Step(
        gettext_lazy("一起答复"),
        gettext_lazy("同一段答复以承办单位的名义写进每一件，大家都看得到，不能撤回。"),
        lambda data, _rows: WordsForm(data).asking(_("答复的话（公开）")),
        lambda one, d, by, now: answering.reply(number=one, text=d["text"], by=by, now=now),
    ),
    "ask": Step(
        gettext_lazy("请单位来办"),
        gettext_lazy("每一件都请这家单位来办，时限不变。"),
        AskAllForm,
        lambda one, d, by, now: matter_actions.ask(number=one, unit=d["unit"], message=d["message"], by=by, now=now),
    ),
}


def asked(request: Request) -> bool:
    """Whether the list was sent with one of its buttons."""
    return request.method == "POST" or "do" in request.GET or "n" in request.GET


def numbers(sent: QueryDict, name: str) -> list[str]:
    """The register numbers of a field, without what cannot be one."""
    return [number for number in sent.getlist(name)[:MOST] if number.isascii() and number.isprintable()]


def _numbers(request: Request) -> list[str]:
    return numbers(request.POST if request.method == "POST" else request.GET, "n")


def _list(request: Request) -> str:
    """The list as it was filtered and sorted."""
    kept = QueryDict(request.GET.get("from", ""))
    query = {name: kept[name] for name in ("q", "state", "place", "category", "sort", "page") if name in kept}
    return reverse(request.resolver_match.view_name if request.resolver_match else "desk", query=query)


def _nothing(request: Request) -> HttpResponse:
    messages.warning(request, _("请先勾上要办的那几行。勾过的话，可能同事刚办完。"))
    return redirect(_list(request))


def _sheet(
    title: str, columns: dict[str, int], rows: Sequence[Any], lines: list[list[str]], discloses: Disclosure
) -> HttpResponse:
    whole, homes = street(), {community_title(row.place_path) for row in rows}
    piece = typeset.ListSheet(
        title=title,
        community=homes.pop() if len(homes) == 1 else whole.title if whole else "",
        phone=duty_phone(whole),
        day=local_day(timezone.now()),
        columns=[typeset.Column(name, share) for name, share in columns.items()],
        rows=lines,
        lying=True,
        english=in_english(),
    )
    return as_pdf("list", piece, file="ticked", discloses=discloses)


def _step(request: Request, chosen: Step | None, rows: Sequence[Any], lines: list[list[str]]) -> HttpResponse:
    viewer, now = request.viewer, timezone.now()
    if chosen is None or not viewer.can_somewhere("matter.open"):
        raise Http404
    form = chosen.form(sentences.typed(request) if request.method == "POST" else None, rows)
    if "text" in form.fields:
        sentences.offer(form, request)
    if form.is_valid():
        data, named = form.cleaned_data, [row.thread.number for row in rows]
        with submit(form):
            for_each(
                numbers=named, step=lambda one: chosen.run(one, data, viewer, now), by=viewer, now=now, key=data["key"]
            )
            said = ngettext("%(what)s：办好了 %(n)s 条。", "%(what)s：办好了 %(n)s 条。", len(rows))
            messages.success(request, said % {"what": chosen.title, "n": len(rows)})
            sentences.keep(request, data.get("text", ""))
            return redirect(_list(request))
    context = {"step": chosen, "form": form, "lines": lines, "back": _list(request), "most": len(rows) == MOST}
    return render(request, "voice/ticked.html", context, status=status(request))


def _as_one(rows: Sequence[Voice]) -> HttpResponse:
    """On to the form of the oldest, which takes the others in."""
    first, *rest = (row.thread.number for row in sorted(rows, key=lambda row: row.pk))
    return redirect(reverse("voice:voice_desk", args=[first], query={"together": rest[: voices.TOGETHER]}))


def of_pile(request: Request) -> HttpResponse:
    """Ticked voices. A row of the pile stands for its whole heap; a step is done for the rows its page showed."""
    found = voices.ticked(request.viewer, _numbers(request), heaps=request.method != "POST")
    rows, what = list(found[:MOST]), request.GET.get("do", "")
    if not rows:
        return _nothing(request)
    discloses = disclosed_by(found, gettext_noop("导出等处理的民声"), field="words")
    if file := saved(request, "等着处理的民声", lambda: waiting_table(found), discloses=discloses):
        return file
    if what == "open":
        return _as_one(rows)
    lines = [
        [row.thread.number, Truncator(row.words.text).chars(400), row.place.title, last_day(row.due_at)] for row in rows
    ]
    if what == "print":
        columns = {_("台账号"): 4, _("说了什么"): 11, _("地方"): 3, _("时限"): 3}
        discloses = disclosed_by(rows, gettext_noop("打印等处理的民声"), field="words")
        return _sheet(_("等社区处理的民声"), columns, rows, lines, discloses)
    if what == "slips" and request.viewer.can_somewhere("voice.record"):
        unprinted = [row.thread.number for row in rows if row.slip_printed_at is None]
        context = {"lines": lines, "back": _list(request), "to_print": unprinted, "print_form": TokenForm()}
        return render(request, "voice/ticked.html", context)
    return _step(request, ON_VOICES.get(what), rows, lines)


def _line(row: Matter) -> list[str]:
    far = str(step(row.phase, row.outcome)[1])
    return [row.thread.number, row.title, row.where, row.holder.title, far, last_day(row.due_at)]


def of_matters(request: Request) -> HttpResponse:
    """Ticked matters."""
    viewer, what = request.viewer, request.GET.get("do", "")
    found = matters(viewer, Filters(), now=timezone.now()).filter(viewer.scope("voice.read"))
    found = found.filter(thread__number__in=_numbers(request)).order_by("thread__number")
    rows = list(found)
    if not rows:
        return _nothing(request)
    if file := saved(request, "事项", lambda: matter_table(gate.visible(found, viewer, "export")), discloses=NOBODY):
        return file
    lines = [_line(row) for row in rows]
    if what == "print":
        heads = (_("台账号"), pgettext("kind", "事项"), _("在哪里"), _("谁在办"), _("到哪一步"), _("时限"))
        return _sheet(_("事项"), dict(zip(heads, (4, 6, 3, 4, 3, 3), strict=True)), rows, lines, NOBODY)
    return _step(request, ON_MATTERS.get(what), rows, lines)
