"""Sending a form until it is accepted, and checking what became of it."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile

from mulin.apps.rounds.sealing import open_value
from tests.simulation import tables
from tests.simulation.account import Death
from tests.simulation.browser import Write
from tests.simulation.community import Community
from tests.simulation.faults import Promise
from tests.simulation.files import Upload
from tests.simulation.filling import MARK, Typist, Values
from tests.simulation.pages import Button, Form, Page

MOST_ATTEMPTS = 5
TWICE_CHANCE = 0.35
DAY = re.compile(r"\d{4}-\d\d-\d\d")
TURNED_AWAY = {400, 403, 404, 405}
REFUSED = 422


@dataclass
class Press:
    """One press of a button, with its outcome."""

    page: Page
    form: Form
    button: Button
    typed: Values
    answer: Page = field(init=False)
    writes: list[Write] = field(init=False)

    @property
    def name(self) -> str:
        return self.form.name_press(self.button)

    @property
    def values(self) -> dict[str, list[Any]]:
        return self.form.untouched_values | self.typed | self.button.values

    @property
    def is_accepted(self) -> bool:
        return self.answer.status == 200 and not self.answer.errors

    @property
    def is_second_button(self) -> bool:
        return len(self.form.buttons) > 1 and not self.button.is_main

    @property
    def can_store_twice(self) -> bool:
        is_paper = not self.answer.html  # each copy of a paper is a new one, and is recorded as such
        return self.is_accepted and bool(self.writes) and not is_paper

    def send(self, community: Community, *, follow: bool = True) -> None:
        words = {name: values[0] if len(values) == 1 else values for name, values in self.typed.items()}
        community.story.append(f"{self.page.user} presses {self.button.label} with {words}")
        community.account.release_secrets(repr(self.values))

        first_exchange = len(community.exchanges)
        values = {name: [encode_value(value) for value in values] for name, values in self.values.items()}
        self.answer = community.request(self.page.user, self.button.url, values, follow=follow)
        self.writes = community.exchanges[first_exchange].writes


def encode_value(value: str | Upload) -> object:
    return SimpleUploadedFile(*value) if isinstance(value, Upload) else value


def find_next_press(press: Press) -> tuple[Form, Button] | None:
    """Return the button with which a form that came back, or its preview, is sent on."""
    presses = press.answer.list_presses()
    if press.is_accepted:
        is_preview = not press.writes and not press.answer.says_saved
        return next(((form, button) for form, button in presses if is_preview and button.is_main), None)
    if not press.answer.answers_form:
        return None

    same_presses = [(form, button) for form, button in presses if form.name_press(button) == press.name]
    same_buttons = [(form, button) for form, button in same_presses if button.label == press.button.label]
    main_buttons = [(form, button) for form, button in presses if button.is_main]

    return next(iter([*same_buttons, *same_presses, *main_buttons]), None)


def send_form(community: Community, page: Page, form: Form, button: Button) -> list[Press]:
    """Fill in a form and send it, through its previews and questions; return every press."""
    thoroughness = community.dice.choice([0.05, 0.3, 0.6, 0.9])
    typed = Typist(community, form, thoroughness).fill_form()
    all_typed = dict(typed)

    presses: list[Press] = []
    while len(presses) < MOST_ATTEMPTS:
        press = Press(page, form, button, typed)
        presses.append(press)
        send_and_check(community, press, is_fresh=len(presses) == 1)

        next_press = find_next_press(press)
        if next_press is None:
            break

        page = press.answer
        form, button = next_press
        typist = Typist(community, form, 0.3)
        if press.is_accepted:
            typed = typist.fill_form()
        else:
            typed = typist.mend_form(all_typed, is_question=page.asks_question)
            if not typed and not page.asks_question:
                break
        all_typed |= typed

    return presses


def send_and_check(community: Community, press: Press, *, is_fresh: bool) -> None:
    send_once_and_check(community, press, is_fresh=is_fresh)
    if press.can_store_twice and community.dice.random() < TWICE_CHANCE:
        check_second_press(community, press)


def send_once_and_check(community: Community, press: Press, *, is_fresh: bool) -> None:
    death = _find_named_dead(community, press)
    links_before = tables.count_links_to_person(death.person_id) if death else None

    press.send(community)

    _check_offer(community, press, is_fresh=is_fresh)
    if not press.is_accepted:
        _check_kept(community, press)
        return

    _check_stored(community, press)
    _forget_dead_with_namesakes(community, press)
    if death in community.account.deaths and press.writes and not _adds_earlier_row(press, death):
        new_links = tables.count_links_to_person(death.person_id) - links_before
        del new_links["notifications_notification.person_id"]  # held, in case the death is taken back
        has_namesake = tables.filter_rows("people.Person", name=death.name).exclude(pk=death.person_id).exists()
        is_name_stored = any(death.name in write.values for write in press.writes)
        if new_links or (is_name_stored and not has_namesake):
            community.report(Promise.DEAD, press.name, f"{death.name}, dead since {death.day}, is in {[*new_links]}")


def _adds_earlier_row(press: Press, death: Death) -> bool:
    """Whether a form added to what happened before a death, such as a sign-in to a meeting that was held then."""
    new_rows = [write.values for write in press.writes if write.verb == "INSERT" and death.name in write.values]
    return any(day < str(death.day) for day in DAY.findall(str(new_rows)))


def _forget_dead_with_namesakes(community: Community, press: Press) -> None:
    """Once somebody has said that a dead resident's name is another person's, the name may be typed again."""
    new_people = [write.values for write in press.writes if (write.verb, write.table) == ("INSERT", "people_person")]
    community.account.deaths = [death for death in community.account.deaths if death.name not in str(new_people)]


def _check_offer(community: Community, press: Press, *, is_fresh: bool) -> None:
    """A form is never turned away, and one without fields cannot have been filled in wrongly."""
    answer = press.answer
    if answer.status in TURNED_AWAY:
        community.report(Promise.OFFERED, press.name, f"{press.button.label} leads to {answer.status} {answer.url}")
    elif is_fresh and answer.errors and not answer.asks_question and not press.form.visible_fields:
        community.report(Promise.OFFERED, press.name, f"{press.button.label} is answered: {answer.errors[0]}")


def map_marks(press: Press) -> dict[str, str]:
    """Return the field of each mark that was typed, in this press or before the form came back."""
    is_returned = press.page.answers_form
    sent = press.values if is_returned else press.typed
    text_names = {form_field.name for form_field in press.form.visible_fields if not form_field.options}
    return {mark: name for name in sent if name in text_names for mark in MARK.findall(repr(sent[name]))}


def name_field(press: Press, name: str) -> str:
    """Return a name for a field that is the same in every row of a table."""
    return f"{press.name} {re.sub(r'[0-9a-f-]{32,}|[0-9]+', 'N', name)}"


def _check_kept(community: Community, press: Press) -> None:
    if press.answer.status != REFUSED:
        return

    for mark, name in map_marks(press).items():
        if mark not in press.answer.html and press.form.fields[name].kind != "password":
            community.report(Promise.KEPT, name_field(press, name), f"{mark} is gone: {press.answer.errors}")


def _is_in_secret_cell(mark: str) -> bool:
    encrypted_answers = tables.filter_rows("rounds.Answer").exclude(sealed=b"")
    return any(mark in str(open_value(answer.sealed)) for answer in encrypted_answers)


def _check_stored(community: Community, press: Press) -> None:
    if not press.writes and not press.answer.says_saved:
        return  # a preview, or the first page of several

    written = " ".join(write.values for write in press.writes).lower()
    carried_on = repr([form.untouched_values for form in press.answer.forms]) if press.answer.answers_form else ""
    for mark, name in map_marks(press).items():
        if mark in written or mark in carried_on or press.is_second_button:
            continue
        if any(tables.list_columns_with(mark)):  # an edit need not write again what it has not changed
            continue
        if not _is_in_secret_cell(mark):
            form_field = press.form.fields[name]
            detail = f"{form_field.label} {form_field.help_text} {mark} is in no table"
            community.report(Promise.STORED, name_field(press, name), detail)


def check_second_press(community: Community, first: Press) -> None:
    """The browser sends the same request again, as after a double click or a lost answer."""
    filled_tables = sorted({write.table for write in first.writes if write.verb == "INSERT"})
    counts_before = tables.count_rows(filled_tables)

    second = Press(first.page, first.form, first.button, first.typed)
    second.send(community, follow=False)

    counts_after = tables.count_rows(filled_tables)
    grown_tables = [table for table in filled_tables if counts_after[table] > counts_before[table]]
    if grown_tables:
        community.report(Promise.ONCE, first.name, f"new rows in {', '.join(grown_tables)}")


def _find_named_dead(community: Community, press: Press) -> Death | None:
    """Return a dead resident whom a form is about to name for a later day, with nobody having been asked about it."""
    values = press.values
    sent_text = repr(values)
    if "confirmed:" in sent_text or "new:" in sent_text or press.typed.get("outsider"):
        return None

    chosen_labels = [
        form_field.options.get(value, "")
        for form_field in press.form.visible_fields
        for value in press.typed.get(form_field.name, [])
    ]
    named_text = repr([press.typed, chosen_labels])
    first_day = min([*DAY.findall(sent_text), str(community.today)])
    for death in community.account.deaths:
        if death.name in named_text and first_day > str(death.day):
            return death
    return None
