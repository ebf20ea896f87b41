"""The checks of a stored form that the walker does not make."""

from __future__ import annotations

from collections import Counter

from django.apps import apps
from django.db.models import Q

from tests.simulation.community import PASSER_BY
from tests.simulation.faults import Fault, Promise
from tests.simulation.pages import REFERENCE_NUMBER, Page, name_page
from tests.simulation.sending import Press, map_marks, name_field
from tests.trust.filled_forms.exemptions import is_exempt
from tests.trust.filled_forms.town import STRANGER, Town
from tests.trust.private_columns import ONLY, PRIVATE

MESSAGES = "notifications_notification"  # each recipient has a row, also for a public text
STOCK_PHRASES = "access_login"  # a worker may keep a public text for next time
REOPENED_KINDS = {"radio", "checkbox", "select", "date", "number", "time"}


def check_reopened_form(town: Town, press: Press) -> None:
    """A form that edits a record opens again with the choices, ticks, days and numbers that were saved."""
    changed_values = {
        name: set(filter(None, values))
        for name, values in press.typed.items()
        if press.form.fields[name].kind in REOPENED_KINDS and values != press.form.fields[name].values
    }
    if "opened_with" not in press.form.fields or press.page.answers_form or not changed_values:
        return

    page = town.request(press.page.user, press.page.url)
    for form in page.forms:
        if "opened_with" not in form.fields or form.url != press.form.url:
            continue
        for name in changed_values.keys() & form.fields.keys():
            shown_values = set(filter(None, form.fields[name].values))
            opens_empty = not shown_values and not any(press.form.fields[name].values)  # as a consent's tick does
            if shown_values != changed_values[name] and not opens_empty:
                town.report(Promise.SHOWN, name_field(press, name), f"{changed_values[name]} became {shown_values}")


def check_single_rows(town: Town, press: Press) -> None:
    """One sending puts a text into one new row of a table, and not into two."""
    for mark, name in map_marks(press).items():
        new_rows = Counter(write.table for write in press.writes if write.verb == "INSERT" and mark in write.values)
        for table, count in new_rows.items():
            if count > 1 and table != MESSAGES:
                town.report(Promise.ONCE, f"{name_field(press, name)} in {table}", f"{count} new rows")


def _is_in_private_column(mark: str, press: Press) -> bool:
    written_tables = {write.table for write in press.writes if mark in write.values} - {MESSAGES, STOCK_PHRASES}
    for label, columns in PRIVATE.items():
        model = apps.get_model(label)
        if model._meta.db_table in written_tables:
            rows = model._base_manager.filter(ONLY.get(label, Q()))
            if any(rows.filter(**{f"{column}__contains": mark}).exists() for column in columns):
                return True
    return False


def check_private_texts(town: Town, press: Press, showing_pages: list[Page]) -> None:
    """A text that went into a private column is not in the public register, and no outsider finds it."""
    marks = {
        mark: name_field(press, name)
        for mark, name in map_marks(press).items()
        if not is_exempt(Fault(Promise.PRIVATE, name_field(press, name))) and _is_in_private_column(mark, press)
    }
    if not marks:
        return

    texts = {"the register": " ".join(write.values for write in press.writes if write.table == "records_entry")}
    written = " ".join(write.values for write in press.writes)
    numbers = dict.fromkeys(REFERENCE_NUMBER.findall(f"{press.button.url} {press.answer.url} {written}"))
    visits = [(PASSER_BY, f"/t/{number}/") for number in list(numbers)[:2]]
    visits += [(STRANGER, page.url) for page in showing_pages if not page.answers_form]
    with town.undone():
        town.get_browser(PASSER_BY).cookies.clear()
        for user, url in visits:
            texts[f"{name_page(url)} for {user}"] = town.request(user, url).html

    for mark, where in marks.items():
        for place, text in texts.items():
            if mark in text:
                town.report(Promise.PRIVATE, where, f"{mark} is in {place}")
