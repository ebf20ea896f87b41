"""补记帮扶走访: a table for helpers' visits that have taken place, one line each."""

from __future__ import annotations

from datetime import date, datetime, time
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care.actions.past_visits import PastVisit, record_past_visit
from mulin.apps.care.rules.codes import OUTCOMES
from mulin.core.access.participants import ParticipantQuestions
from mulin.core.dates import ZONE
from mulin.core.forms.fields import ClockField, DayField, TokenForm, WholeNumberField, read_sent_day
from mulin.core.gate import Viewer
from mulin.core.people.matching.name_lists import ListedName, NameQuestions, match_name_list
from mulin.core.records import idempotency
from mulin.core.refusals import Unconfirmed, catch_refusal, require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

LINE_COUNTS = (10, 20, 40)
_LONGEST_NAME = 120  # characters


class VisitLine:
    """The fields of one line, which it adds to `form`; a day that is left empty repeats the one above.

    `people` holds a `NameQuestions` for each of the columns "person" and "helper". It knows the people who have
    the typed name, and which of them the user chose if there are several.
    """

    def __init__(self, form: forms.Form, index: int, viewer: Viewer, day_above: date | None) -> None:
        self.form = form
        self.index = index
        fields = {
            "person": forms.CharField(label=_("走访对象"), required=False, max_length=_LONGEST_NAME),
            "helper": forms.CharField(label=_("帮扶人"), required=False, max_length=_LONGEST_NAME),
            "day": DayField(label=_("日期"), required=False),
            "clock": ClockField(label=_("开始时间"), required=False),
            "minutes": WholeNumberField(label=_("分钟"), required=False, min_value=1, max_value=8 * 60),
            "outcome": forms.ChoiceField(label=_("情况"), required=False, choices=[("", ""), *OUTCOMES.items()]),
        }
        form.fields.update({self.get_name(name): field for name, field in fields.items()})
        self.cells = [form[self.get_name(name)] for name in fields]
        self.day = read_sent_day(form[self.get_name("day")]) or day_above

        # Creating the questions adds them to the form.
        known_residents = [entry for entry in self._match_cell("person", viewer) if entry.candidates]
        self.resident = NameQuestions(form, known_residents, self.get_name("person"), residents_only=True)
        self.helper = ParticipantQuestions(form, self._match_cell("helper", viewer), viewer, self.get_name("helper"))
        self.people = {"person": self.resident, "helper": self.helper}

    def get_name(self, column: str) -> str:
        """Return the name of one of the line's fields."""
        return f"{column}-{self.index}"

    def _match_cell(self, column: str, viewer: Viewer) -> list[ListedName]:
        """Return the one name in a cell; with no name or several, return none, which `add_errors` reports."""
        typed_name = self.form.data.get(self.get_name(column), "")[:_LONGEST_NAME].replace("\x00", "")
        if not typed_name.strip():
            return []

        entries = match_name_list(
            typed_name, viewer, within="", on=self.day, with_guests=column == "helper", with_moved=True
        )
        return entries if len(entries) == 1 and not entries[0].is_unit else []

    @property
    def questions(self) -> list[forms.BoundField]:
        """Return the line's questions about namesakes."""
        return [field for questions in self.people.values() for field in questions.fields]

    def get_value(self, column: str) -> Any:
        """Return the cleaned value of one of the line's fields."""
        return self.form.cleaned_data.get(self.get_name(column))

    def add_errors(self) -> None:
        """Note what is missing or unknown in a line that is not empty."""
        for column, questions in self.people.items():
            if self.get_value(column) and not questions.entries:
                self.form.add_error(self.get_name(column), _("居民档案中没有此人，或填写了多个姓名。"))

        problems = {}
        if not self.form.data.get(self.get_name("person"), "").strip():
            problems["person"] = _("请填写走访对象。")
        if self.day is None:
            problems["day"] = _("请填写日期。")
        if self.get_value("minutes") and not self.get_value("clock"):
            problems["clock"] = _("登记服务时长须填写开始时间。")

        for column, problem in problems.items():
            if self.get_name(column) not in self.form.errors:
                self.form.add_error(self.get_name(column), problem)

    def build_visit(self, day: date) -> PastVisit:
        """Return the visit of a valid line; a helper who is new gets a record."""
        [person] = [person for _entry, person in self.resident.list_people() if person]
        helpers = self.helper.get_or_create_people(person.place_path)
        return PastVisit(
            person=person,
            helper=helpers[0] if helpers else None,
            began_at=datetime.combine(day, self.get_value("clock") or time(), ZONE),
            minutes=self.get_value("minutes") or 0,
            outcome=self.get_value("outcome"),
        )


class PastVisitsForm(TokenForm):
    """The form with the table of visits."""

    def __init__(self, *args: Any, viewer: Viewer, line_count: int) -> None:
        super().__init__(*args)
        self.lines: list[VisitLine] = []
        for index in range(line_count):
            day_above = self.lines[-1].day if self.lines else None
            self.lines.append(VisitLine(self, index, viewer, day_above))
        self.filled_lines: list[tuple[VisitLine, date]] = []

    def clean(self) -> dict[str, Any]:
        """Check every line that has something in it."""
        for line in self.lines:
            *typed_cells, _outcome = line.cells  # earlier versions preselected it
            if any(cell.value() for cell in typed_cells):
                line.add_errors()
                if line.day:
                    self.filled_lines.append((line, line.day))

        if not self.filled_lines and not self.errors:
            self.add_error(None, _("请至少填写一行。"))
        return self.cleaned_data


def build_past_visits_action(request: Request) -> Action:
    """Return the action that enters visits afterwards; `?lines=` chooses the length of its table."""
    viewer = request.viewer
    line_count = next((count for count in LINE_COUNTS if str(count) == request.GET.get("lines")), LINE_COUNTS[0])

    def save_visits(form: PastVisitsForm) -> None:
        """Save all lines or none; a refusal names its line."""
        now = timezone.now()
        with transaction.atomic():
            if idempotency.claim_form_token(form.cleaned_data["key"], now=now) is not None:
                return
            for line, day in form.filled_lines:
                with catch_refusal() as attempt:
                    record_past_visit(visit=line.build_visit(day), by=viewer, now=now)
                if isinstance(attempt.refusal, Unconfirmed):  # the page shows it as a box to tick
                    raise attempt.refusal
                require(
                    not attempt.refusal, _("第 %(line)s 行：%(why)s") % {"line": line.index + 1, "why": attempt.why}
                )

        count = len(form.filled_lines)
        messages.success(request, ngettext("已登记 %(n)s 次走访。", "已登记 %(n)s 次走访。", count) % {"n": count})

    return Action(
        _("补记帮扶走访"),
        save_visits,
        partial(PastVisitsForm, viewer=viewer, line_count=line_count),
        note=_("帮扶人的走访须由同事核实，填写分钟数后才计时长。"),
        success="",
        button=_("保存"),
        icon="pencil-line",
        fields="care/past_visits_fields.html",
    )
