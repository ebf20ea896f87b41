"""The page on which a row is added, edited, deleted or restored, and its photos."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, AnswerRefusal
from mulin.apps.rounds.actions.row_editing import add_row, set_row_deleted, update_row
from mulin.apps.rounds.desk.matching import build_match_action
from mulin.apps.rounds.desk.rounds import build_table_subject
from mulin.apps.rounds.desk.typed_targets import build_resident_target, resolve_target
from mulin.apps.rounds.forms.answers import is_read_only
from mulin.apps.rounds.forms.row import RowCells, RowForm, format_cell_name
from mulin.apps.rounds.models import ROUND_PERMISSION, Photo, Round, Stop
from mulin.apps.rounds.policies import DELETED
from mulin.apps.rounds.queries.column_use import find_column
from mulin.apps.rounds.queries.named_people import NamedPerson, find_named_people
from mulin.apps.rounds.queries.roll_values import get_asked_facts, load_roll_values
from mulin.apps.rounds.queries.stops import RELATED, log_row_access
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.column_types import HAS_PHOTO, PERSON, PHOTO
from mulin.apps.rounds.rules.progress import require_running
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.parsing import parse_uuid
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.matching.typed_person import read_typed_person
from mulin.core.people.models import Person
from mulin.core.refusals import FieldRefusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action

DELETED_ROWS_PER_PAGE = 20
_NAMING_CELLS = 2  # by which a free row is known


def _describe_row(round_: Round, stop: Stop) -> str:
    if not stop.is_free:
        return stop.title

    values = {answer.question: answer.value for answer in stop.cells.all()}
    ordered_values = [values[question.key] for question in round_.questions if question.key in values]
    return " · ".join(ordered_values[:_NAMING_CELLS]) or _("空白行")


class _RowPage:
    """One request for a row of a table."""

    def __init__(self, request: Request, round_: Round) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.round = round_
        self.facts = get_asked_facts(round_.questions)
        self.questions = [question for question in round_.questions if not is_read_only(question, self.facts)]
        self.subject = build_table_subject(round_)

    def _show_remarks(self, remarks: Iterable[str]) -> None:
        for remark in remarks:
            messages.warning(self.request, remark)

    def _resolve_target(self, form: RowForm) -> Target | None:
        if self.round.target == Round.Target.FREE:
            return None
        if "unlisted" in form.fields:
            return resolve_target(self.round, form, self.viewer)

        path = self.round.place_path
        person = resolve_person_or_guest(form, "target", self.viewer, within=path)
        if not isinstance(person, Person):
            require(self.round.kind != Round.Kind.FORM, _("上级表格只能填入有档案的居民，请先新增居民。"))
            address = read_typed_person(form.cleaned_data["target"], path).mention.address
            return Target(path, typed_name=person.name, typed_door=address)
        return build_resident_target(self.round, person)

    def _read_answers(self, form: RowForm) -> dict[str, AnswerInput]:
        """Return the changed cells; the form asks who is meant by a doubtful name."""
        answers = form.read_changes()
        for question in self.questions:
            answer = answers.get(question.key)
            if question.kind == PERSON and answer and answer.value:
                answers[question.key] = replace(answer, named=self._resolve_name(form, question.key, answer.value))
        return answers

    def _resolve_name(self, form: RowForm, key: str, text: str) -> NamedPerson:
        named = find_named_people(self.round, [text], self.viewer, to_local_date(self.now))[text]
        if not named.is_doubtful:
            return named

        person = resolve_person_or_guest(form, format_cell_name(key), self.viewer, within=self.round.place_path)
        return NamedPerson(person.name, person) if isinstance(person, Person) else NamedPerson(text)

    def _save(self, stop: Stop | None, form: RowForm) -> str:
        target = None if stop else self._resolve_target(form)
        arguments: dict[str, Any] = {"answers": self._read_answers(form), "by": self.viewer, "now": self.now}
        try:
            if stop:
                remarks = update_row(stop=stop, **arguments)
            else:
                remarks = add_row(round_=self.round, target=target, key=form.cleaned_data["key"], **arguments)
        except AnswerRefusal as refusal:
            raise FieldRefusal(format_cell_name(refusal.question), str(refusal)) from refusal

        self._show_remarks(remarks)
        return self.request.path if "again" in self.request.POST else self.subject.url

    def _build_form_action(self, stop: Stop | None, cells: RowCells) -> Action:
        return Action(
            _("编辑此行") if stop else _("新增一行"),
            partial(self._save, stop),
            partial(RowForm, cells=cells, target_kind=Round.Target.FREE if stop else self.round.target),
            fields="rounds/row_fields.html",
            buttons="rounds/row_buttons.html",
            edits=stop is not None,
        )

    def _build_deleted_rows_context(self) -> dict[str, Any]:
        stops = gate.filter_visible(self.round.stops.exclude(deleted_at=None), self.viewer, DELETED)
        stops = stops.select_related(*RELATED).prefetch_related("cells").order_by("-deleted_at", "-pk")
        page = Paginator(stops, DELETED_ROWS_PER_PAGE).get_page(self.request.GET.get("page"))
        log_row_access(list(page), self.viewer, self.now)
        return {"deleted_page": page, "deleted_rows": [(stop, _describe_row(self.round, stop)) for stop in page]}

    def serve_addition(self) -> HttpResponse:
        # What the roll says of a resident is shown once the row knows her, and is not overwritten unseen.
        questions = [question for question in self.questions if not question.fact]
        subject = self.subject
        if self.round.stops.exclude(deleted_at=None).exists():
            subject = replace(subject, facts="rounds/deleted_rows.html", context=self._build_deleted_rows_context)

        proposed_day = to_local_date(self.now) if self.round.target == Round.Target.FREE else None
        action = self._build_form_action(None, RowCells(questions, self.facts, proposed_day=proposed_day))
        return serve_action(self.request, subject, replace(action, alternatives="rounds/row_paste_link.html"))

    def serve_edit(self, stop: Stop) -> HttpResponse:
        match_action = build_match_action(self.round, self.viewer, self.now, stop)
        if get_requested_action(self.request) == "match" and not stop.is_free:
            return serve_action(self.request, replace(self.subject, number=stop.title), match_action, "match")

        questions = [question for question in stop.asked_questions if question in self.questions]
        if stop.is_unmatched:
            questions = [question for question in questions if not question.fact]

        answers = {answer.question: answer for answer in stop.cells.all()}
        roll = load_roll_values([stop], self.viewer, self.now)
        values = {
            question.key: roll.get_cell_value(stop, question, answers.get(question.key)) for question in questions
        }
        cells = RowCells(questions, self.facts, values, notes={key: answer.note for key, answer in answers.items()})

        photos = [question for question in questions if question.kind == PHOTO and values[question.key] == HAS_PHOTO]
        named_people = Person.objects.filter(pk__in=stop.cells.values("person")).order_by("pk")
        subject = replace(
            self.subject,
            number=_describe_row(self.round, stop),
            facts="rounds/row_photos.html" if photos else "",
            context=lambda: {
                "stop": stop,
                "photo_columns": photos,
                "match_action": match_action,
                "named_people": gate.filter_visible(named_people, self.viewer, "read"),
            },
        )
        action = replace(self._build_form_action(stop, cells), alternatives="rounds/row_links.html")
        return serve_action(self.request, subject, action)

    def serve_deletion(self, stop: Stop, *, deleted: bool) -> HttpResponse:
        def save(_form: object) -> None:
            self._show_remarks(set_row_deleted(stop=stop, deleted=deleted, by=self.viewer, now=self.now))

        subject = replace(self.subject, number=_describe_row(self.round, stop))
        guard = partial(require_running, self.round)
        if not deleted:
            action = Action(_("恢复此行"), save, guard=guard, note=_("该行已删除。"), success=_("已恢复。"))
            return serve_action(self.request, subject, action, "restore")

        note = _("删除后不再计入本表。居民档案、联系记录和已生成的诉求不受影响。")
        success = _("已删除。如属误删，可在“新增一行”页面恢复。")
        action = Action(_("删除此行"), save, guard=guard, note=note, success=success)
        return serve_action(self.request, subject, action, "delete")


def _serve_photo(stop: Stop, key: str) -> HttpResponse:
    column = find_column(stop.round, key)
    photo = Photo.objects.filter(answer__shown_in=stop, answer__question=key).first() if column else None
    if photo is None:
        raise Http404
    return HttpResponse(bytes(photo.content), content_type="image/jpeg", headers={"Cache-Control": "private, no-store"})


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def edit_row(request: Request, uuid: UUID) -> HttpResponse:
    """Edit, delete or restore the row that `?row=` names, show its `&photo=`, or add a row."""
    round_ = gate.get_visible_or_404(Round.objects.all(), request.viewer, "read", uuid=uuid)
    page = _RowPage(request, round_)
    if "row" not in request.GET:
        return page.serve_addition()

    stops = round_.stops.select_related(*RELATED)
    stop = gate.get_visible_or_404(stops, request.viewer, DELETED, uuid=parse_uuid(request.GET["row"]))
    log_row_access([stop], page.viewer, page.now)

    action_name = get_requested_action(request)
    if action_name in {"delete", "restore"}:
        return page.serve_deletion(stop, deleted=action_name == "delete")
    if stop.deleted_at and request.method != "POST":
        return page.serve_deletion(stop, deleted=False)
    if "photo" in request.GET and request.method != "POST":
        return _serve_photo(stop, request.GET["photo"])
    return page.serve_edit(stop)
