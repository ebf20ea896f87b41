"""The office's page of one circular: who has answered what, and what can be done about it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.circulars import queries, rules
from mulin.core.circulars.actions import reminders, sending
from mulin.core.circulars.desk.answer_lines import AnswerLine, load_answer_lines
from mulin.core.circulars.desk.uploads import HeldUploads
from mulin.core.circulars.forms import CircularForm
from mulin.core.circulars.kinds import get_circular_kind
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import ANSWER_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.places.queries import list_communities
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, build_due_cell, serve_button, serve_record
from mulin.core.workbench.action_pages import get_requested_action

JOIN = "join"
REMIND = "remind"


class CircularPage:
    """A circular as one request of the office asks for it."""

    def __init__(self, request: Request, circular: Circular) -> None:
        self.request = request
        self.viewer = request.viewer
        self.circular = circular
        self.kind = get_circular_kind(circular.kind)
        self.now = timezone.now()
        self.today = to_local_date(self.now)
        self.is_running = circular.is_running(self.today)
        self.answers = queries.list_counted_answers(circular)
        self.reminded_count = len(queries.list_reminded_answers(circular, self.answers, self.today))
        self.submitted_count = sum(answer.is_submitted for answer in self.answers)
        self.files = list(circular.files.defer("content").order_by("pk"))
        self._acting: dict[str, Any] = {"circular": circular, "by": self.viewer, "now": self.now}

    @cached_property
    def lines(self) -> list[AnswerLine]:
        """The line of each community."""
        return load_answer_lines(self.circular, self.answers, self.viewer)

    @cached_property
    def changed_since_download(self) -> list[str]:
        """The communities of which the office's joined file is out of date."""
        downloaded_at = self.circular.downloaded_at
        if downloaded_at is None:
            return []
        return [line.answer.place.title for line in self.lines if line.changed_at and line.changed_at > downloaded_at]

    @property
    def next_step(self) -> str:
        """The name of the action that has the filled button."""
        if self.reminded_count:
            return REMIND
        if self.circular.is_notice or not self.is_running:
            return ""

        is_overdue = self.circular.due_on is not None and self.circular.due_on < self.today
        if self.submitted_count < len(self.answers) and not is_overdue:
            return ""
        has_joined_file = self.circular.downloaded_at is not None and not self.changed_since_download
        return JOIN if self.circular.asks_for_rows and self.submitted_count and not has_joined_file else "end"

    def _remind(self, _form: object) -> str:
        count, message_count = reminders.remind_communities(**self._acting)
        sentences = [_("已在 %(n)s 个社区的待办上标出提醒。") % {"n": count}]
        if message_count:
            sentences.append(_("其中 %(n)s 个的书记还将收到一条消息，夜间不发。") % {"n": message_count})
        messages.success(self.request, " ".join(sentences))
        return reverse("circulars:list") if "back" in self.request.POST else ""

    def _list_answer_rows(self) -> Iterator[list[object]]:
        yield [_("社区"), _("状态"), _("日期"), _("社区的回复"), _("想说明的"), _("备注"), _("附件")]
        for line in self.lines:
            answer = line.answer
            place = answer.place.title
            if answer.is_submitted:
                day = to_local_date(line.changed_at) if line.changed_at else ""
                notes = [_("；").join(line.remarks), _("、").join(file.name for file in line.files)]
                yield [place, _("已报送"), day, line.outcome, answer.words, *notes]
            else:
                yield [place, _("未报送"), "", "", "", line.outcome, ""]

    def _download_answers(self, _form: object) -> HttpResponse | None:
        return build_spreadsheet_response(
            self.request, self.circular.title, self._list_answer_rows, discloses=NOBODY, form="xlsx"
        )

    def _build_join_action(self) -> Action:
        action = self.kind.build_join_action(self.request, self.circular, self.now)
        action = action or Action("", self._download_answers)

        def download(form: Any) -> object:
            response = action.run(form)
            sending.record_joined_download(**self._acting)
            return response

        return replace(
            action,
            label=_("下载汇总"),
            run=download,
            offered=bool(self.submitted_count),
            note=f"{queries.describe_missing_communities(self.circular)}{action.note}",
            success="",
            in_menu=False,
        )

    def _build_edit_form(self, uploads: HeldUploads, *form_data: Any) -> CircularForm:
        circular = self.circular
        initial = {"title": circular.title, "text": circular.text, "due_on": circular.due_on}
        asked_paths = circular.answers.filter(place__ended_on=None).order_by(*queries.PLACE_ORDER)
        form = uploads.build_form(
            CircularForm,
            self.files,
            *form_data,
            initial=initial | {"communities": list(asked_paths.values_list("place_path", flat=True))},
        )
        if circular.is_notice:
            del form.fields["due_on"]
        return form

    def build_actions(self) -> dict[str, Action]:
        """Return the office's actions."""
        return {
            JOIN: self._build_join_action(),
            "edit": Action(
                _("修改内容或延期") if self.is_running else _("重新开启"),
                lambda form: sending.update_circular(terms=form.read_terms(), **self._acting),
                partial(self._build_edit_form, HeldUploads(self.request)),
                guard=partial(rules.require_not_withdrawn, self.circular),
                note=_(
                    "修改内容或提前截止后，还没报送的社区重新显示为未读。已报送的仍然有效，社区会在“街道通知”中看到有修改。"
                ),
                button=_("保存"),
                fields="circulars/edit_fields.html",
                icon="pencil-line",
                edits=True,
            ),
            "end": Action(
                _("结束下发"),
                lambda _form: sending.end_circular(**self._acting),
                offered=self.is_running,
                note=_("结束后不再列入任何人的待办，社区不能再报送。汇总仍可下载，也可以重新开启。"),
                success=_("已结束。"),
                icon="check",
            ),
            "withdraw": Action(
                _("撤销下发"),
                lambda _form: sending.withdraw_circular(**self._acting),
                guard=partial(sending.require_withdrawable, self.circular, self.today),
                note=_("用于发错的。各社区会在“街道通知”中看到已撤销。之后可以照此再发一次。"),
                success=_("已撤销。"),
                icon="undo-2",
            ),
        }

    def _list_tabs(self) -> list[tuple[str, str, int]]:
        counts = Counter(answer.state for answer in self.answers)
        tabs = [(state.value, str(state.label), counts[state]) for state in Answer.State if counts[state]]
        return [("", _("全部"), len(self.answers)), *tabs]

    def build_context(self, join_action: Action) -> dict[str, object]:
        """Return what the page shows."""
        circular = self.circular
        state = self.request.GET.get("state", "")
        state = state if any(answer.state == state for answer in self.answers) else ""
        given_days = None
        if circular.due_on:
            given_days = rules.count_given_days(to_local_date(circular.sent_at), circular.due_on, get_cached_calendar())

        is_awaited = self.is_running and self.submitted_count < len(self.answers)
        unasked_communities = list_communities().exclude(pk__in=circular.answers.values("place")).defer("shape")
        return {
            "page": self,
            "circular": circular,
            "files": self.files,
            "sender": get_public_actor_names([circular.sent_by]).get(circular.sent_by, ""),
            "given_days": given_days,
            "due": build_due_cell(circular.due_on, self.today) if is_awaited else None,
            "tabs": self._list_tabs(),
            "state": state,
            "shown_lines": [line for line in self.lines if state in {"", line.answer.state}],
            "row_total": sum(line.figures.row_count for line in self.lines if line.figures),
            "joined_url": self.kind.find_joined_url(circular, self.viewer) if self.submitted_count else "",
            "join_asks": bool(join_action.form().fields),
            "unasked_communities": [community.title for community in unasked_communities],
        }

    def render_message(self) -> HttpResponse:
        """Show the text for the WeChat group, which never says who is late."""
        circular = self.circular
        lines = [f"【街道下发】{circular.title}"]
        if circular.due_on:
            lines.append(f"{format_chinese_date(circular.due_on, self.today)}截止")
        link = build_colleague_url(self.request, circular.url)
        if link:
            lines.append(link)

        context = {"circular": circular, "text": "\n".join(lines), "link": link}
        return render(self.request, "circulars/message.html", context)

    def serve(self) -> HttpResponse:
        """Show the page, or serve one of its actions."""
        request = self.request
        circular = self.circular
        name = get_requested_action(request)
        if name == REMIND and request.method == "POST":
            actions = {REMIND: Action("", self._remind, success="")}
            return serve_button(request, actions, circular.url, default_post=REMIND, refusal_level=messages.WARNING)
        if name == "message" and request.method != "POST":
            return self.render_message()

        actions = self.build_actions()
        record = Record(
            title=circular.title,
            url=circular.url,
            parent=Link(_("街道下发"), reverse("circulars:list")),
            template="circulars/circular.html",
            context=dict if name else partial(self.build_context, actions[JOIN]),
        )
        links = [Link(_("复制到微信"), f"{circular.url}?do=message", "clipboard-list")] if self.is_running else []
        links.append(Link(_("照此再发一次"), reverse("circulars:new", query={"again": circular.uuid}), "send"))
        next_step = "end" if not name and self.next_step == "end" else ""
        return serve_record(request, record, actions, next_step=next_step, links=links)


@declare_page_access(verb=ANSWER_PERMISSION, post=True)
def show_circular(request: Request, uuid: UUID) -> HttpResponse:
    """Show the office a circular. The same address, as sent to the WeChat group, leads a community to its answer."""
    viewer = request.viewer
    if circular := gate.filter_visible(Circular.objects.filter(uuid=uuid), viewer, "read").first():
        return CircularPage(request, circular).serve()

    answers = queries.keep_own_answers(Answer.objects.filter(circular__uuid=uuid), viewer)
    answer = answers.filter(place__ended_on=None).order_by("pk").first() or answers.order_by("pk").first()
    if request.method == "POST":
        raise Http404
    if answer:
        return redirect(answer.url)
    if not Circular.objects.filter(uuid=uuid).exists():
        raise Http404

    # The group also has communities that were not asked, or no longer are.
    messages.info(request, _("这项下发不用您办理。"))
    return redirect("circulars:list")
