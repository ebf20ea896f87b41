"""One form: filled in until it is accepted, checked, and then sent again with one field changed at a time."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from mulin.core.refusals import CONFIRMATION_PREFIX, catch_refusal
from tests.simulation.faults import Fault, Promise
from tests.simulation.filling import MARK
from tests.simulation.finding_again import check_shown
from tests.simulation.pages import TEXT_KINDS, Button, Field, Form, Page
from tests.simulation.sending import Press, check_second_press, find_next_press, name_field, send_once_and_check
from tests.simulation.tables import count_links_to_person
from tests.trust.filled_forms.checks import check_private_texts, check_reopened_form, check_single_rows
from tests.trust.filled_forms.exemptions import is_exempt
from tests.trust.filled_forms.filling import Filling, Sending, list_fillable_fields, name_column
from tests.trust.filled_forms.mending import mend_added_field, mend_filling
from tests.trust.filled_forms.town import DIED_ON, Town

MOST_PRESSES = 4  # of one sending: the form, its questions and its preview
MOST_SENDINGS = 7  # until a form is accepted
LONG_FORM = 4  # forms with so many like fields are one form at several addresses
LONG_VALUE = 9  # characters; such a value does not stand in a row by chance
UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")


@dataclass
class Trial:
    """One button of one page. `go_on` gets the pages that follow the stored form, before that is undone."""

    town: Town
    page: Page
    form: Form
    button: Button
    seed: str
    go_on: Callable[[Sending, list[Page]], None]
    tried_fields: set[object]  # by all trials of the walk
    refusals: list[str] = field(default_factory=list)
    unfilled: dict[str, str] = field(default_factory=dict)  # the fields that were refused every value, and why

    @property
    def name(self) -> str:
        return self.form.name_press(self.button)

    def run(self) -> bool:
        """Return whether the form stored something."""
        accepted = self._send_until_stored()
        if accepted is None:
            return False

        for press, form_field in accepted.list_fields():
            keys = _list_field_keys(press, form_field)
            if not keys.isdisjoint(self.tried_fields):
                continue

            self._try_dead_name(accepted, press, form_field)
            if not press.is_second_button:  # else the field may belong to another button
                self.tried_fields.update(keys)
                self._try_field(accepted, press, form_field)

        self._send_after_death(accepted)
        return True

    def _send(self, filling: Filling, *, is_checked: bool = True) -> Sending:
        """Send the form through its questions and previews. Unchecked, it does not wait for the page that follows."""
        sending = Sending(filling)
        page, form, button = self.page, self.form, self.button
        fields = list_fillable_fields(form)
        while len(sending.presses) < MOST_PRESSES:
            press = Press(page, form, button, filling.fill(self.town, form, fields))
            sending.presses.append(press)
            if is_checked:
                send_once_and_check(self.town, press, is_fresh=False)
            else:
                press.send(self.town, follow=False)

            # An uploaded list waits in a file, and its preview has an address of its own.
            has_file = any(form_field.kind == "file" for form_field in fields)
            is_upload = has_file and not press.writes and len(sending.presses) == 1
            if is_upload and press.answer.status == 302:
                press.answer = self.town.request(page.user, self.town.exchanges[-1].response["Location"])

            page = press.answer
            next_press = find_next_press(press)
            has_noticed_death = self.town.account.deaths and page.errors
            if next_press is None or has_noticed_death or not (page.answers_form or is_upload):
                break

            form, button = next_press
            next_fields = _list_asked_fields(sending, form)
            if next_fields is None:
                break
            fields = next_fields
        return sending

    def _send_until_stored(self) -> Sending | None:
        filling: Filling | None = Filling(self.name, self.seed)
        while filling and len(self.refusals) < MOST_SENDINGS:
            with self.town.undone():
                sending = self._send(filling)
                if sending.has_stored:
                    showing_pages = self._check_stored_form(sending)
                    self.go_on(sending, showing_pages)
                    return sending

            self.refusals.append(sending.refusal)
            filling = mend_filling(sending)
        return None

    def _check_stored_form(self, sending: Sending) -> list[Page]:
        """Check what is promised of an accepted form, and return the pages that show its texts."""
        town, press = self.town, sending.last
        check_single_rows(town, press)
        if press.can_store_twice:
            with town.undone():
                check_second_press(town, press)

        has_queued_job = any(write.table == "jobs_job" for write in press.writes)
        if has_queued_job and town.run_awaited_jobs() and not press.answer.answers_form:
            press.answer = town.request(press.page.user, press.answer.url)

        showing_pages = check_shown(town, sending.presses)
        check_reopened_form(town, press)
        check_private_texts(town, press, showing_pages)
        return showing_pages

    def _try_field(self, accepted: Sending, press: Press, form_field: Field) -> None:
        if is_exempt(Fault(Promise.STORED, name_field(press, form_field.name))):
            return

        if form_field.name in accepted.filling.untouched:
            self._add_field(accepted, press, form_field)
        elif not _is_recognised(accepted, press, form_field):
            self._change_field(accepted, press, form_field)

    def _try_dead_name(self, accepted: Sending, press: Press, form_field: Field) -> None:
        town = self.town
        where = name_field(press, form_field.name)
        death = town.find_death(press.button.url)
        dead_values = accepted.filling.find_dead_values(town, press.form, form_field, death.name)
        if not dead_values or is_exempt(Fault(Promise.DEAD, where)):
            return

        faults, town.faults = town.faults, []
        town.account.deaths = [death]
        with town.undone():
            self._send(accepted.filling.fix(form_field.name, dead_values))
        town.account.deaths = []

        # The walker's check names only the form.
        faults += [replace(fault, where=where) if fault.promise is Promise.DEAD else fault for fault in town.faults]
        town.faults = faults

    def _send_after_death(self, accepted: Sending) -> None:
        """The residents whom a form's address or choices name have died while it was open."""
        sent_text = repr([(press.button.url, press.typed, press.button.values) for press in accepted.presses])
        people = list(Person.objects.filter(uuid__in=UUID.findall(sent_text), left_on=None).order_by("pk")[:1])
        if not people or is_exempt(Fault(Promise.DEAD, f"{accepted.last.name} afterwards")):
            return

        with self.town.undone():
            with catch_refusal() as death:  # she may have arrived later
                record_departure(person=people[0], on=DIED_ON, died=True, by=SYSTEM, now=timezone.now())
            if death.refusal:
                return
            links_before = count_links_to_person(people[0].pk)
            sending = self._send(accepted.filling, is_checked=False)
            new_links = count_links_to_person(people[0].pk) - links_before

        is_about_her = new_links or str(people[0].uuid) in self.button.url
        if sending.has_stored and is_about_her and CONFIRMATION_PREFIX not in repr(sending.last.values):
            self.town.report(Promise.DEAD, f"{accepted.last.name} afterwards", "it is stored without a question")

    def _add_field(self, accepted: Sending, press: Press, form_field: Field) -> None:
        """Send a field that had to be left out of the full form, with the choice that it needs."""
        filling = accepted.filling.take_up(form_field.name)
        for _attempt in range(2):
            with self.town.undone():
                sending = self._send(filling, is_checked=False)
            if sending.has_stored:
                break
            filling = mend_added_field(sending, form_field)
        else:
            self.unfilled[form_field.name] = sending.refusal
            return

        if MARK.search(repr(sending.find_values(form_field.name))):
            with self.town.undone():
                self._check_stored_form(self._send(filling))
        elif filling.fixed == accepted.filling.fixed:
            self._compare_writes(accepted, sending, press, form_field)

    def _change_field(self, accepted: Sending, press: Press, form_field: Field) -> None:
        """A field whose value cannot be recognised in the rows must at least make a difference to them."""
        name = form_field.name
        is_tick = form_field.kind == "checkbox" and (len(form_field.options) == 1 or not form_field.is_required)
        if is_tick or not (form_field.is_required or any(form_field.values)):
            other_values = []
        elif form_field.kind == "file":
            return
        else:
            other_values = accepted.filling.advance(name).choose_values(self.town, press.form, form_field)
        if other_values == press.typed[name]:
            return

        with self.town.undone():
            changed = self._send(accepted.filling.fix(name, other_values), is_checked=False)
        self._compare_writes(accepted, changed, press, form_field)

    def _compare_writes(self, first: Sending, second: Sending, press: Press, form_field: Field) -> None:
        name = form_field.name
        values = [first.find_values(name), second.find_values(name)]
        if values[0] == values[1] or not second.has_stored or first.last.writes != second.last.writes:
            return

        # Another field may have overruled this one, as a tick that deletes a telephone number does.
        other_ticks = [
            other.name for _press, other in first.list_fields() if other.kind == "checkbox" and other.name != name
        ]
        writes = []
        for value in values if other_ticks else []:
            with self.town.undone():
                sending = self._send(first.filling.leave(*other_ticks).fix(name, value), is_checked=False)
            writes.append(sending.last.writes)
        if not writes or writes[0] == writes[1]:
            detail = f"{form_field.label}: the same rows for {values[0]} and {values[1]}"
            self.town.report(Promise.STORED, name_field(press, name), detail)


def _list_field_keys(press: Press, form_field: Field) -> set[object]:
    """Return the keys under which a field counts as tried."""
    column = name_column(form_field)
    columns = frozenset(map(name_column, list_fillable_fields(press.form)))
    return {(press.name, column), (columns, column)} if len(columns) >= LONG_FORM else {(press.name, column)}


def _list_asked_fields(sending: Sending, form: Form) -> list[Field] | None:
    """Return the fields to fill in on a question or a preview; None if the form was simply refused."""
    known_names = {form_field.name for press in sending.presses for form_field in list_fillable_fields(press.form)}
    fields = list_fillable_fields(form)
    lost_files = [form_field for form_field in fields if form_field.kind == "file"]
    new_fields = [form_field for form_field in fields if form_field.name not in known_names]

    page = sending.last.answer
    if page.errors:
        new_fields = [form_field for form_field in new_fields if form_field.options]
        is_asked_again = len(sending.presses) > 1 and page.errors == sending.last.page.errors
        if is_asked_again or not (new_fields or page.asks_question):
            return None
    elif sending.last.name.startswith("imports:") and "file" in sending.presses[0].form.fields:
        # A changed option only gives a new preview.
        new_fields = [form_field for form_field in new_fields if form_field.is_required and not any(form_field.values)]
    return new_fields + lost_files


def _is_recognised(sending: Sending, press: Press, form_field: Field) -> bool:
    """Whether a field needs no second value: it was marked, or it stands in the rows and cannot be a default."""
    typed = [value for value in press.typed.get(form_field.name, []) if value]
    if not typed or MARK.search(repr(typed)):
        return True
    if typed == form_field.values or form_field.kind not in TEXT_KINDS:
        return False
    return len(typed[0]) >= LONG_VALUE and any(f"'{typed[0]}'" in write.values for write in sending.last.writes)
