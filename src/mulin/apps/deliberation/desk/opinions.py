"""The staff list of a hearing's opinions, where each is answered with a reason."""

from __future__ import annotations

from functools import partial

from django.db.models import F, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.post_meeting import OpinionAnswerForm
from mulin.apps.deliberation.models import Opinion, Side
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.meetings.actions import batch_meeting_actions
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_link
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, BulkAction, Cell, ChoiceFilter, Column, Export, Listing, ListTab, serve_list

WAITING = "waiting"
_MAX_REASON_NOTE_LENGTH = 24


def _build_opinion_answer_url(request: Request, opinion: Opinion) -> str:
    return f"{request.path}?do=answer&opinion={opinion.uuid}"


def _build_opinion_answer_action(request: Request, meeting: Meeting, rows: list[Opinion]) -> Action:
    def save_answer(form: OpinionAnswerForm) -> str:
        number = meeting.thread.number
        by = request.viewer
        now = timezone.now()
        answer_fields = {name: form.cleaned_data[name] for name in ("answer", "reason", "on")}
        with batch_meeting_actions(number, by=by, now=now):
            for opinion in rows:
                actions.answer_opinion(number=number, opinion=opinion.uuid, by=by, now=now, **answer_fields)

        next_opinion = meeting.opinions.filter(answer="").order_by("at", "pk").first()
        return _build_opinion_answer_url(request, next_opinion) if next_opinion else request.path

    return Action(
        _("答复意见"),
        save_answer,
        OpinionAnswerForm,
        note=_("处理结果和理由会立即公开。保存后接着答复下一条。"),
        success=_("答复已公开。"),
        button=_("保存并公开"),
    )


def _build_opinion_cell(opinion: Opinion) -> Cell:
    """Build an opinion's cell, with the speaker's name as a note, which exports leave out."""
    words = opinion.text.text or _("（应本人要求，原话已删除）")
    return Cell(words, note=f"{opinion.seat.name} · {opinion.get_side_display()}")


@declare_page_access(verb="meeting.call", post=True)
def list_opinions(request: Request, number: str) -> HttpResponse:
    """List a hearing's opinions, unanswered ones first."""
    meeting = get_managed_meeting_or_404(request, number)
    if not meeting.thread.public:  # it was never called in Mulin, so its write-up keeps the opinions
        return redirect(reverse("worklog:event", kwargs={"number": number, "order": 0}, query={"do": "edit"}))

    opinions = gate.filter_visible(Opinion.objects.filter(meeting=meeting), request.viewer, "read")
    rows = opinions.select_related("text", "seat")
    titles = dict(meeting.agenda.values_list("order", "title"))

    def build_answer_cell(opinion: Opinion) -> Cell:
        if opinion.answer:
            note = opinion.reason
            if len(note) > _MAX_REASON_NOTE_LENGTH:
                note = f"{note[:_MAX_REASON_NOTE_LENGTH]}…"
            return Cell(opinion.get_answer_display(), note=note)
        return Cell(_("答复"), href=_build_opinion_answer_url(request, opinion), style="button", value="")

    def filter_by_answers(opinion_rows: QuerySet[Opinion], ticked: list[str]) -> QuerySet[Opinion]:
        stored_answers = ["" if value == WAITING else value for value in ticked]
        return opinion_rows.filter(answer__in=stored_answers)

    listing = Listing(
        title=_("会上意见"),
        subtitle=number,
        parent=build_meeting_link(meeting),
        rows=rows.order_by(F("answered_at").asc(nulls_first=True), "at", "pk"),
        views=[ListTab(_("全部")), ListTab(_("待答复"), f"?answer={WAITING}", rows.filter(answer="").count())],
        filters=[
            ChoiceFilter("item", _("议题"), titles.items(), "order"),
            ChoiceFilter("side", _("立场"), Side.choices),
            ChoiceFilter(
                "answer",
                _("处理结果"),
                [(WAITING, _("待答复")), *Opinion.Answer.choices],
                apply=filter_by_answers,
            ),
        ],
        columns=[
            Column(_("意见"), _build_opinion_cell),
            Column(_("议题"), lambda opinion: titles[opinion.order], sort="order"),
            Column(_("处理结果"), build_answer_cell, sort="answer"),
            Column(_("理由"), "reason", shown=False),
        ],
        key="uuid",
        tick_name="opinion",
        bulk={
            "answer": BulkAction(_("批量答复"), partial(_build_opinion_answer_action, request, meeting), icon="send")
        },
        default_post="answer",
        export=Export(NOBODY),
        empty=_("本次会议没有登记意见"),
    )
    return serve_list(request, listing)
