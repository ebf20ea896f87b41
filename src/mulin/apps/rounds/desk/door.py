"""The page of one door, with the asked columns of all its handed-out rows.

A row is one target of one table: a person, a household or a place. A door can therefore have several rows, which one
knock serves together. The roll is the register of residents.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse, JsonResponse, QueryDict
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerRefusal
from mulin.apps.rounds.actions.corrections import resolve_answer, withdraw_attempt
from mulin.apps.rounds.desk.offline import build_outbox_context
from mulin.apps.rounds.desk.saving import save_door_and_continue
from mulin.apps.rounds.forms.door import DoorSection, SentDoor, VisitForm, build_sections, is_one_press_door
from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Attempt, Channel, Reply, Row, Table
from mulin.apps.rounds.queries.doors import DIALLED_FROM, Walk, read_channel, read_day
from mulin.apps.rounds.queries.roll_values import RollValues, describe_answers, list_remarks, load_roll_values
from mulin.apps.rounds.queries.rows import (
    RELATED,
    find_kept_row,
    load_people_at_rows,
    load_progress,
    log_row_access,
)
from mulin.apps.rounds.queries.shops import load_shop_names
from mulin.apps.rounds.rules.columns import Column
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.parsing import parse_uuid
from mulin.core.people.desk.call_button import may_call_person, reveal_phone
from mulin.core.people.desk.cells import describe_age
from mulin.core.people.models import Person
from mulin.core.people.queries.absences import describe_absences
from mulin.core.refusals import Refusal, catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_message

MOST_NAMES = 4


@dataclass(frozen=True)
class Conflict:
    """An answer that a worker has to look at, beside what the roll says."""

    answer: Answer
    subject: str
    column: str
    answer_text: str
    roll_text: str


@dataclass(frozen=True)
class PastVisit:
    """An earlier knock or call for one target, whatever tables it served; `attempt` is its first."""

    attempt: Attempt
    row: Row
    answers: str
    tables: str
    worker: str
    served_other_tables: bool


class DoorPage:
    """One door with its rows, for a request.

    The page is held up at the door. So it shows only the opened row, the handed-out ones of its table, and those that
    are asked now, although taking back a knock or settling an answer reaches all `running_rows`.
    """

    def __init__(self, request: Request, row: Row) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.row = row
        self.walk = Walk(self.viewer, request.GET)
        self.running_rows = self.walk.list_rows_at_door(row)
        self.progress = load_progress(self.running_rows)

        # `is_asked` is an annotation of the query, not a field.
        self.asked_rows = [other for other in self.running_rows if vars(other)["is_asked"]]
        self.rows = [
            other
            for other in self.running_rows
            if other == row or other in self.asked_rows or (other.table_id == row.table_id and other.hand_out_id)
        ]

    @cached_property
    def people(self) -> list[Person]:
        """Those who are visited here."""
        by_row = load_people_at_rows(self.asked_rows or [self.row])
        all_people = [person for people in by_row.values() for person in people]
        return list(dict.fromkeys(all_people))[:MOST_NAMES]

    def _group_unresolved_answers(self) -> list[list[tuple[Row, Column, Answer]]]:
        """Group the answers that need a worker; one that was given to several tables is settled once."""
        groups = defaultdict[object, list[tuple[Row, Column, Answer]]](list)
        for row in self.running_rows:
            columns = {column.key: column for column in row.table.columns}
            for answer in self.progress[row.pk].unresolved_answers:
                column = columns[answer.column]
                same_fact = (row.person_id, column.fact, answer.at, answer.value, answer.state)
                group_key = same_fact if column.fact else answer.pk
                groups[group_key].append((row, column, answer))
        return list(groups.values())

    def _list_conflicts(self, roll: RollValues) -> Iterator[Conflict]:
        for group in self._group_unresolved_answers():
            shown_entries = [entry for entry in group if entry[0] in self.rows]
            if not shown_entries:
                continue

            row, column, answer = shown_entries[0]  # the others are the same answer, given to other tables
            roll_text = roll.describe(column, roll.get_masked_text(row, column))
            subject = row.person.name if row.person else ""
            yield Conflict(answer, subject, column.title, roll.describe(column, answer.value), roll_text)

    def _group_attempts(self) -> list[list[tuple[Row, Attempt]]]:
        """Group the attempts by knock and target, the latest first."""
        groups = defaultdict[object, list[tuple[Row, Attempt]]](list)
        for row in self.running_rows:
            for attempt in self.progress[row.pk].attempts:
                groups[attempt.visit, row.person_id, row.household_id].append((row, attempt))

        def get_first_attempt_order(group: list[tuple[Row, Attempt]]) -> tuple[datetime, int]:
            _row, attempt = group[0]
            return attempt.at, attempt.pk

        return sorted(groups.values(), key=get_first_attempt_order, reverse=True)

    def _list_past_visits(self, roll: RollValues) -> list[PastVisit]:
        groups = self._group_attempts()
        worker_names = get_public_actor_names(attempt.recorded_by for group in groups for _row, attempt in group)

        visits = []
        for whole_group in groups:
            group = [(row, attempt) for row, attempt in whole_group if row in self.rows]
            if not group:
                continue

            lines = (
                describe_answers(row.table, [answer], roll.facts)
                for row, attempt in group
                for answer in self.progress[row.pk].list_answers(attempt)
            )
            answers = _("；").join(dict.fromkeys(lines))
            titles = _("、").join(dict.fromkeys(row.table.title for row, _attempt in group))
            first_row, first_attempt = group[0]
            worker = worker_names.get(first_attempt.recorded_by, "")
            served_other_tables = len(group) < len(whole_group)
            visits.append(PastVisit(first_attempt, first_row, answers, titles, worker, served_other_tables))
        return visits

    def _build_visit_form(self, data: QueryDict | None) -> VisitForm:
        query = self.request.GET
        day = read_day(query)
        channel = Channel.CALL if self.walk.is_call(self.row) else read_channel(query)
        return VisitForm(data, initial={"day": day, "how": channel})

    def render(
        self, data: QueryDict | None = None, refusal: Refusal | None = None, **extra_context: Any
    ) -> HttpResponse:
        """Render the page, with what was sent and why it was refused, if it is shown again."""
        roll = load_roll_values(self.rows, self.viewer, self.now)
        sections = build_sections([self.progress[row.pk] for row in self.asked_rows], roll, data)
        visit_form = self._build_visit_form(data)
        if refusal:
            _add_refusal(refusal, sections, visit_form)
        log_row_access([self.row, *self.rows], self.viewer, self.now)

        today = to_local_date(self.now)
        previous = parse_uuid(self.request.GET.get("previous", ""))
        scope = self.request.GET.get("grid", "")  # the default one takes reading all open rows
        people_with_phones = [person for person in self.people if person.phone and not person.left_on]
        refusing_calls = [person for person in people_with_phones if person.has_refused_calls(now=self.now)]
        absences = describe_absences(self.people, self.viewer, self.now)
        residents = [person for person in self.people if not person.left_on]
        context = {
            "door": self.row.door_title,
            "shop_name": load_shop_names(self.rows).get(self.row.door_key, ""),
            "opened_row": self.row,
            "people": [(person, describe_age(person, today)) for person in self.people],
            "absences": [(person, absences[person.pk]) for person in self.people if person.pk in absences],
            "people_at_home": [person for person in self.people if not person.left_on and person.pk not in absences],
            "remarks": list_remarks(residents, self.viewer, self.now),
            "editable_people": [person for person in residents if self.viewer.can("people.edit", person.place_path)],
            "is_call": self.walk.is_call(self.row),
            "callable_people": [person for person in people_with_phones if person not in refusing_calls],
            "people_refusing_calls": refusing_calls,
            "sections": sections,
            "names_sections": len({section.row.person_id for section in sections}) > 1,
            "visit_form": visit_form,
            "one_press": is_one_press_door(self.asked_rows),
            "has_columns": any(row.asked_columns for row in self.asked_rows),
            "conflicts": list(self._list_conflicts(roll)),
            "replies": Reply.objects.filter(row__in=[row.pk for row in self.rows]).defer("sealed"),
            "past_visits": self._list_past_visits(roll),
            "table_url": self.walk.build_table_url(self.row),
            "list_url": self.walk.build_list_url(grid=scope),
            "previous_url": self.walk.build_door_url(previous, grid=scope) if previous else "",
            "find_counted_walk": partial(self.walk.narrow_for_counting, self.row),  # a call's page counts nothing
            **build_outbox_context(self.walk, scope),
            **extra_context,
        }
        return render(self.request, "rounds/door.html", context)

    def submit(self) -> HttpResponse:
        """Do what the pressed button asks."""
        posted = self.request.POST
        if self.walk.is_dialled and "back" in posted:  # only a list's buttons send this field
            return self.call_from_table()
        if "call" in posted:
            return self.call()
        if posted.keys() & {"withdraw", "accept", "keep"}:
            return self.correct()
        return self.save()

    def save(self) -> HttpResponse:
        """Record the visit and open the next door."""
        request = self.request
        sent_door = SentDoor(request.POST, request.FILES)
        with catch_refusal() as caught:
            if sent_door.is_valid():
                return redirect(save_door_and_continue(request, sent_door, self.walk, self.now))

        response = self.render(request.POST, caught.refusal, lost_photos=bool(request.FILES))
        response.status_code = INVALID_FORM_STATUS
        return response

    def _reveal_number(self, person: Person | None) -> tuple[str, str]:
        """Return a resident's number, and else why it is not shown."""
        number = ""
        with catch_refusal() as caught:
            if person is None or person.died or not may_call_person(self.viewer, person):
                raise Refusal(_("该居民已不在名单中。"))
            number = reveal_phone(person, self.viewer, self.now)
        return number, caught.why

    def call_from_table(self) -> HttpResponse:
        """Show the number of the row's resident above the note."""
        person = self.row.person
        number, error = self._reveal_number(person)
        if person is None or error or not self.viewer.can("voice.record", person.place_path):
            return self.render(number=number, call_error=error)

        log_row_access([self.row], self.viewer, self.now)
        absences = describe_absences([person], self.viewer, self.now)
        context = {
            "row": self.row,
            "number": number,
            "rows": " ".join(str(row.uuid) for row in self.asked_rows),
            "table_url": self.walk.build_table_url(self.row),
            "absences": [(person, absence) for absence in absences.values()],
            "remarks": list_remarks([person], self.viewer, self.now),
            "replies": self.row.replies.defer("sealed"),
        }
        return render(self.request, "rounds/call.html", context)

    def call(self) -> HttpResponse:
        """Give the script a resident's number, or show the page again with it and with all that was entered."""
        request = self.request
        person = next((person for person in self.people if str(person.uuid) == request.POST["call"]), None)
        number, error = self._reveal_number(person)
        if not request.accepts("text/html"):
            return JsonResponse({"number": number, "error": error})

        data = request.POST.copy()
        if number:
            data["how"] = Channel.CALL
        return self.render(data, number=number, call_error=error)

    def correct(self) -> HttpResponse:
        """Take an attempt back, or settle an answer that differs from the roll."""
        request = self.request
        posted = request.POST
        with refusal_as_message(request, messages.WARNING):
            if "withdraw" in posted:
                self._withdraw(parse_uuid(posted["withdraw"]))
            else:
                answer_uuid = parse_uuid(posted.get("accept") or posted.get("keep", ""))
                self._resolve(answer_uuid, accept="accept" in posted)
        return redirect(self.walk.build_door_url(self.row.uuid))

    def _find_attempt_group(self, attempt_uuid: UUID | None) -> list[Attempt] | None:
        for group in self._group_attempts():
            attempts = [attempt for _row, attempt in group]
            if any(attempt.uuid == attempt_uuid for attempt in attempts):
                return attempts
        return None

    def _find_answer_group(self, answer_uuid: UUID | None) -> list[Answer] | None:
        for group in self._group_unresolved_answers():
            answers = [answer for _row, _column, answer in group]
            if any(answer.uuid == answer_uuid for answer in answers):
                return answers
        return None

    def _withdraw(self, attempt_uuid: UUID | None) -> None:
        attempts = self._find_attempt_group(attempt_uuid)
        if attempts is None:
            raise Refusal(_("该记录已撤回。"))

        remarks = []
        with transaction.atomic():
            for attempt in attempts:
                remarks += withdraw_attempt(attempt=attempt, by=self.viewer, now=self.now)

        if remarks:
            messages.warning(self.request, _("上门记录已撤回，但请注意：") + "".join(remarks))
        else:
            messages.success(self.request, _("已撤销。"))

    def _resolve(self, answer_uuid: UUID | None, *, accept: bool) -> None:
        answers = self._find_answer_group(answer_uuid)
        if answers is None:
            raise Refusal(_("该记录已被处理，请刷新页面。"))

        with transaction.atomic():
            for answer in answers:
                resolve_answer(answer=answer, accept=accept, by=self.viewer, now=self.now)
        messages.success(self.request, _("已保存。"))


def _add_refusal(refusal: Refusal, sections: list[DoorSection], visit_form: VisitForm) -> None:
    """Show a refusal beside the answer that it is about, or else above the form."""
    if isinstance(refusal, AnswerRefusal):
        for section in sections:
            form = section.form
            if section.row.uuid == refusal.row_uuid and form.is_bound and refusal.column in form.fields:
                form.is_valid()  # run for the form's own errors; the refusal is added to them
                form.add_error(refusal.column, str(refusal))
                return

    visit_form.is_valid()
    visit_form.add_error(None, str(refusal))


def _is_plain_record(row: Row, query: QueryDict) -> bool:
    """Return whether a row's door would have nothing to ask, to take back or to settle."""
    if row.hand_out_id or row.has_conflict or DIALLED_FROM in query:
        return False
    return not row.attempts.filter(from_table=False).exists()


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def show_door(request: Request, uuid: UUID) -> HttpResponse:
    """Show the door of a row, or take what one of its buttons sends."""
    requested_row = gate.get_visible_or_404(Row.objects.select_related(*RELATED), request.viewer, "read", uuid=uuid)
    # If the row's person was merged into another record in the same table, that record's row is shown instead.
    row = find_kept_row(requested_row)
    if row.table.kind == Table.Kind.PAIRING:
        return redirect("rounds:round", row.table.uuid)
    if row.is_free or (request.method == "GET" and _is_plain_record(row, request.GET)):
        return redirect(reverse("rounds:row", args=[row.table.uuid], query={"row": row.uuid}))

    page = DoorPage(request, row)
    return page.submit() if request.method == "POST" else page.render()
