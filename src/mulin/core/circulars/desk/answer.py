"""The page on which a community reads a circular and answers it, and on which the office sees that answer."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.task_assignment import find_task_handlers, may_assign_task
from mulin.core.circulars import rules
from mulin.core.circulars.actions import answers
from mulin.core.circulars.actions.files import select_usable_files
from mulin.core.circulars.desk.answer_lines import load_answer_lines
from mulin.core.circulars.desk.uploads import HeldUploads
from mulin.core.circulars.forms import AnswerForm, ReturnForm, VersionForm
from mulin.core.circulars.kinds import PreviewColumn, Work, get_circular_kind
from mulin.core.circulars.models import Answer, Circular, File
from mulin.core.circulars.policies import ANSWER_PERMISSION, is_own_answer
from mulin.core.circulars.tasks import ANSWER_TASK
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import FieldRefusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Action, InlineForms, Link, Record, render_record, serve_record
from mulin.core.workbench.action_pages import get_requested_action

SUBMIT = "submit"
MOST_SHOWN_COLUMNS = 7
_SHOWN_TYPES = {"pdf": "application/pdf", "jpg": "image/jpeg"}  # both were checked when they were uploaded


def choose_shown_columns(columns: Sequence[PreviewColumn]) -> list[PreviewColumn]:
    """Return the columns that a preview has room for, in their order: the first two, the asked ones, then others."""
    positions = sorted(range(len(columns)), key=lambda position: (position > 1, not columns[position].is_asked))
    return [columns[position] for position in sorted(positions[:MOST_SHOWN_COLUMNS])]


class AnswerPage:
    """An answer as one request asks for it."""

    def __init__(self, request: Request, answer: Answer) -> None:
        self.request = request
        self.viewer = request.viewer
        self.answer = answer
        self.circular = answer.circular
        self.now = timezone.now()
        self.today = to_local_date(self.now)
        self.is_own = is_own_answer(self.viewer, answer)
        self.is_open = self.circular.is_running(self.today) and not self.circular.is_notice
        self.uploads = HeldUploads(request)
        self._acting: dict[str, Any] = {"answer": answer, "by": self.viewer, "now": self.now}

    @cached_property
    def work(self) -> Work:
        """What the community's form or table holds."""
        if self.circular.is_withdrawn:
            return Work()
        return get_circular_kind(self.circular.kind).load_work(self.request, self.answer, self.now)

    @property
    def _questions(self) -> Sequence[str]:
        """The doubts about the rows that would be submitted; only a blank form has any."""
        has_planned_rows = self.circular.kind == Circular.Kind.FORM and self.work.row_count
        return self.work.warnings if has_planned_rows else ()

    def _build_form(self, *form_data: Any) -> AnswerForm:
        files = list(self.answer.files.defer("content").order_by("pk"))
        return self.uploads.build_form(AnswerForm, files, *form_data, answer=self.answer, is_own=self.is_own)

    @property
    def may_be_nil(self) -> bool:
        """Whether the community can answer 无此情况: it has no rows, or only those of a file that came back."""
        is_returned_upload = self.work.is_upload and self.answer.state == Answer.State.RETURNED
        return is_returned_upload or not self.work.row_count

    def _submit(self, form: AnswerForm) -> str:
        reply = form.read_reply()
        if reply.is_nil and self.is_own:
            require(self.may_be_nil, _("表中已有内容，不能报“无此情况”。请核对后报送。"))
        if not reply.is_nil and not form.cleaned_data["confirm"] and self._questions:
            raise FieldRefusal("confirm", _("请核对后勾选：%(questions)s") % {"questions": " ".join(self._questions)})
        answers.submit_answer(reply=reply, based_on=form.cleaned_data["based_on"], **self._acting)

        if not self.is_own:
            messages.success(self.request, _("已代录。"))
            return self.circular.url
        message = _("“%(title)s”已报送。街道结束前，可在“街道下发”中修改或撤回。") % {"title": self.circular.title}
        way_back = format_html('<a class="link" href="{}?do=take_back">{}</a>', self.answer.url, _("撤回报送"))
        messages.success(self.request, format_html("{} {}", message, way_back))
        return reverse("desk") if "back" in self.request.POST else ""

    def _return(self, form: ReturnForm) -> str:
        answers.return_answer(**form.cleaned_data, **self._acting)
        return self.circular.url

    def build_actions(self) -> dict[str, Action]:
        """Return the actions on the answer itself."""
        answer = self.answer
        require_submitted = partial(rules.require_submitted, answer, self.today)
        take_back_notes = [_("撤回后重新列入社区的待办，不再计入汇总。")]
        if self.circular.kind == Circular.Kind.FORM:
            take_back_notes.append(_("上传过的表将删除，再报送时要重新上传。"))

        actions = {
            "take_back": Action(
                _("撤回报送") if self.is_own else _("撤回代录"),
                lambda form: answers.take_back_answer(**form.cleaned_data, **self._acting),
                partial(VersionForm, answer=answer),
                guard=require_submitted,
                offered=self.is_own or bool(answer.told_by),
                note=" ".join(take_back_notes),
                success=_("已撤回。"),
                icon="undo-2",
            )
        }
        if not self.is_own:
            actions["record"] = Action(
                _("代录"),
                self._submit,
                self._build_form,
                guard=partial(rules.require_recordable, answer, self.today),
                note=_("记下社区通过电话或微信给出的回复。社区可以看到，也可以修改。"),
                success="",
                fields="circulars/record_fields.html",
                icon="phone",
            )
        if gate.has_permission(self.viewer, "steer", self.circular):
            actions["return"] = Action(
                _("退回修改"),
                self._return,
                partial(ReturnForm, answer=answer),
                guard=require_submitted,
                note=_("退回后重新列入社区的待办，至少留一个工作日。"),
                success=_("已退回。"),
                icon="undo-2",
            )
        return actions

    def _describe_task(self) -> dict[str, str]:
        """Return who has the community's task, and the address at which the viewer can give it to a colleague."""
        tasks = list_open_tasks(self.viewer, now=self.now, only=ANSWER_TASK)
        task = next((task for task in tasks if UUID(task.key) == self.answer.uuid), None)
        if task is None:
            return {}

        handler = find_task_handlers([task], self.viewer, self.now).get(task.key)
        query = {"do": "assign", "id": f"{ANSWER_TASK} {task.key}", "back": "today"}
        return {
            "handler": handler.name if handler and not handler.is_mine else "",
            "assign_url": reverse("tasks", query=query) if may_assign_task(self.viewer, task) else "",
        }

    def build_context(self, form: object) -> dict[str, object]:
        """Return what the page shows."""
        circular = self.circular
        columns = choose_shown_columns(self.work.columns)
        (line,) = load_answer_lines(circular, [self.answer], self.viewer)
        return {
            **self._describe_task(),
            "page": self,
            "answer": self.answer,
            "circular": circular,
            "files": list(circular.files.defer("content").order_by("pk")),
            "sender": get_public_actor_names([circular.sent_by]).get(circular.sent_by, ""),
            "line": line,
            "work": self.work,
            "columns": columns,
            "rows": list(zip(*(column.cells for column in columns), strict=True)),
            "unshown_labels": [column.label for column in self.work.columns if column not in columns],
            "filled_column_count": sum(not column.is_asked for column in self.work.columns),
            "form": form,
        }

    def serve(self) -> HttpResponse:
        """Show the page or take its form, or else serve one of the other actions."""
        request = self.request
        parent = Link(_("街道下发"), reverse("circulars:list"))
        record = Record(
            title=self.circular.title,
            number="" if self.is_own else self.answer.place.title,
            url=self.answer.url,
            parent=parent if self.is_own else Link(self.circular.title, self.circular.url),
            template="circulars/answer.html",
        )
        actions = self.build_actions()
        name = get_requested_action(request)
        if name in actions:
            if not self.is_own:  # the page of an action has the circular as its subject
                record = replace(record, title=self.answer.place.title)
            return serve_record(request, record, actions)
        if name not in {"", SUBMIT}:
            return serve_record(request, record, self.work.actions)

        own_actions = {SUBMIT: Action("", self._submit, self._build_form, success="")} if self.is_own else {}
        page_forms = InlineForms(request, own_actions)
        if response := page_forms.submit(record.url):
            return response

        answers.mark_answer_read(self.answer, self.viewer)
        form = page_forms.get_shown_forms(**{SUBMIT: self.is_own and self.is_open}).get(SUBMIT)
        record = replace(record, context=partial(self.build_context, form))
        response = render_record(request, record, {**self.work.actions, **actions})
        response.status_code = get_form_status_code(request)
        return response


@declare_page_access(verb=ANSWER_PERMISSION, post=True)
def show_answer(request: Request, uuid: UUID) -> HttpResponse:
    """Show a community's answer with its circular."""
    answers_with_circular = Answer.objects.select_related("circular", "place")
    answer = gate.get_visible_or_404(answers_with_circular, request.viewer, "read", uuid=uuid)
    return AnswerPage(request, answer).serve()


@declare_page_access(verb=ANSWER_PERMISSION)
def download_file(request: Request, uuid: UUID) -> HttpResponse:
    """Download the file of a circular or an answer that the viewer may read."""
    viewer = request.viewer
    circular_ids = gate.filter_visible(Answer.objects.all(), viewer, "read").values("circular")
    is_readable = Q(circular__in=circular_ids) | Q(pk__in=select_usable_files(viewer).values("pk"))
    file = File.objects.filter(is_readable, uuid=uuid).first()
    if file is None:
        raise Http404

    shown_type = _SHOWN_TYPES.get(file.name.rpartition(".")[2])
    response = HttpResponse(bytes(file.content), shown_type or "application/octet-stream")
    return mark_as_download(response, file.name, discloses=NOBODY, inline=shown_type is not None)
