"""What the roll (the residents' records) says to the columns of a table that ask for its facts."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.queries.rows import PURPOSE
from mulin.apps.rounds.rules.column_types import PHOTO, YES_NO
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, NOTHING, Column, translate_wording
from mulin.apps.rounds.rules.option_lists import SEPARATOR
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import format_fact_text, list_fact_choices, mask_fact_text
from mulin.core.people.facts import NO, Fact, get_facts, load_fact_values
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.people.models import Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.mark_kinds import REMARK
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read
from mulin.core.people.rules.ages import compute_age
from mulin.core.questions import MANY, ONE

SALT_LENGTH = 8
_MAC_LENGTH = 12


def get_asked_facts(columns: Iterable[Column]) -> dict[str, Fact]:
    """Return the facts that columns ask for, by key; a fact that was retired since is left out."""
    return get_facts({column.fact for column in columns if column.fact})


def compute_value_digest(fact_key: str, text: str, salt: str = "") -> str:
    """Return the digest by which a page reports the value it showed; it is salted to hide equal values."""
    salt = salt or secrets.token_hex(SALT_LENGTH // 2)  # two hexadecimal digits a byte
    mac = salted_hmac("rounds.shown", f"{salt} {fact_key} {text}", algorithm="sha256")
    return salt + mac.hexdigest()[:_MAC_LENGTH]


def is_shown_value(digest: str, fact_key: str, text: str) -> bool:
    """Return whether the value that a page showed, known by its `digest`, matches the roll's `text`.

    The caller uses this to detect that the roll changed after the page was rendered. A page that showed no value
    sends an empty digest. It cannot have shown an outdated value, so it passes the check.
    """
    if not digest:
        return True
    return digest == compute_value_digest(fact_key, text, salt=digest[:SALT_LENGTH])


def describe_value(column: Column, fact: Fact | None, value: str) -> str:
    """Return an answer's value, or a masked text of the roll, in the reader's language.

    `translate_wording` translates the wordings that come with the product, and returns any other text, such as a masked
    telephone number, unchanged.
    """
    choices = dict(list_fact_choices(fact)) if fact else {}
    if value in choices:
        return str(choices[value])
    if column.kind == MANY:
        return SEPARATOR.join(map(translate_wording, value.split(SEPARATOR)))
    is_declined_or_unsure = value in DECLINED_OR_UNSURE
    may_be_built_in_wording = column.kind in {ONE, YES_NO, PHOTO} or column.fact or is_declined_or_unsure
    return translate_wording(value) if may_be_built_in_wording else value


def describe_answers(table: Table, answers: Iterable[Answer], facts: Mapping[str, Fact]) -> str:
    """Return some answers of a table as one line, each after its column."""
    columns = {column.key: column for column in table.columns}
    parts = []
    for answer in answers:
        column = columns[answer.column]
        value = describe_value(column, facts.get(column.fact), answer.value)
        details = " ".join(filter(None, (answer.note, answer.report_number)))
        if details:
            value = _("%(name)s（%(title)s）") % {"name": value, "title": details}
        parts.append(_("%(act)s：%(subject)s") % {"act": column.title.rstrip("？?"), "subject": value})

    return _("；").join(parts)


@dataclass(frozen=True)
class RollValues:
    """The asked facts by key, and their texts by row and key."""

    facts: dict[str, Fact]
    texts: dict[int, dict[str, str]]

    def get_text(self, row: Row, column: Column) -> str:
        """Return the roll's whole text for a column in a row; "" if it has none."""
        return self.texts.get(row.pk, {}).get(column.fact, "")

    def get_masked_text(self, row: Row, column: Column) -> str:
        """Return the roll's text for a column in a row as a page may show it."""
        fact = self.facts.get(column.fact)
        return mask_fact_text(fact, self.get_text(row, column)) if fact else ""

    def get_cell_value(self, row: Row, column: Column, answer: Answer | None) -> str:
        """Return what the table shows for a column in a row.

        An answer to a column about a fact is written to the roll, so the table shows the roll's current value
        rather than the answer. It shows the answer only where the roll cannot hold it, or is now another community's.
        """
        value = answer.value if answer else ""
        if column.fact not in self.facts or row.has_moved_away or row.is_unmatched:
            return value

        is_declined_or_unsure = value in DECLINED_OR_UNSURE
        if is_declined_or_unsure:
            return value
        if roll_text := self.get_masked_text(row, column):
            return roll_text

        # A negative answer is stored as an empty value in the roll, so it is shown from the answer. Any other answer
        # no longer matches the empty roll and is not shown.
        said_no = value == NO  # to a yes-or-no fact, such as living alone
        said_there_is_none = value == NOTHING  # to a text fact, such as a telephone number
        return value if said_no or said_there_is_none else ""

    def describe(self, column: Column, value: str) -> str:
        """Return a column's value in the reader's language."""
        return describe_value(column, self.facts.get(column.fact), value)


def _load_person_texts(
    rows: Sequence[Row], facts: dict[str, Fact], viewer: Viewer, now: datetime, *, log: bool, purpose: str
) -> dict[int, dict[str, str]]:
    """Return the texts of `facts` for the rows whose target is a person, by row id and fact key."""
    people = {row.person.pk: row.person for row in rows if row.person and not row.has_moved_away}
    if not people:
        return {}

    values_by_person = load_fact_values(people.values(), facts, viewer=viewer, now=now, purpose=purpose, log=log)
    if "age" in facts:
        # A superior's form leaves out an age that may be a year too high. A table agrees with the residents' list.
        for person in people.values():
            if "age" in values_by_person[person.pk]:
                values_by_person[person.pk]["age"] = compute_age(person, to_local_date(now))

    return {
        row.pk: {key: format_fact_text(value) for key, value in values_by_person[row.person_id].items()}
        for row in rows
        if row.person_id and not row.has_moved_away
    }


def _load_door_texts(rows: Sequence[Row]) -> dict[int, dict[str, str]]:
    """Return the texts for the rows whose target is a place, by row id and fact key.

    The only fact that a table may ask about a place is `DOOR_USE`, which says how a dwelling is used.
    """
    door_id_by_row = {row.pk: row.place_id for row in rows if row.place_id}
    if not door_id_by_row:
        return {}

    use_by_door = dict(Dwelling.objects.filter(door__in=door_id_by_row.values()).values_list("door", "use"))
    return {row_id: {DOOR_USE.key: use_by_door.get(door_id, "")} for row_id, door_id in door_id_by_row.items()}


def read_roll_text(row: Row, fact: Fact, viewer: Viewer, now: datetime) -> str:
    """Return one fact's whole text for an action that is about to write it; no look is logged."""
    if row.person is None:
        return _load_door_texts([row])[row.pk].get(fact.key, "")

    values = load_fact_values([row.person], [fact.key], viewer=viewer, now=now, purpose=PURPOSE, log=False)
    return format_fact_text(values[row.person.pk].get(fact.key))


def list_remarks(people: Sequence[Person], viewer: Viewer, now: datetime) -> list[tuple[Person, str]]:
    """Return the residents whose record has a remark, such as 养大型犬, with it; only their looks are logged."""
    key = f"mark.{REMARK}"
    values = load_fact_values(people, [key], viewer=viewer, now=now, purpose=PURPOSE, log=False)
    remarked_people = [person for person in people if values[person.pk].get(key)]
    shown_people = authorize_sensitive_read(remarked_people, field="marks", purpose=PURPOSE, viewer=viewer, now=now)
    return [(person, format_fact_text(values[person.pk][key])) for person in shown_people]


def load_roll_values(
    rows: Sequence[Row],
    viewer: Viewer,
    now: datetime,
    *,
    log: bool = True,
    columns: Iterable[Column] = (),
    purpose: str = PURPOSE,
) -> RollValues:
    """Load the roll's values of the facts that these rows ask for, or only those of some `columns`.

    Reading a sensitive fact is recorded in the person's access log with the `purpose`, unless `log` is False.
    """
    tables = {row.table for row in rows}
    tables_with_facts = {table for table in tables if any(column.fact for column in table.columns)}
    rows_with_facts = [row for row in rows if row.table in tables_with_facts]
    facts = get_asked_facts(columns or (column for table in tables for column in table.columns))

    # A row's target is either a person or a place, so no row is in both dictionaries.
    person_texts = _load_person_texts(rows_with_facts, facts, viewer, now, log=log, purpose=purpose)
    door_texts = _load_door_texts(rows_with_facts)
    return RollValues(facts, person_texts | door_texts)
