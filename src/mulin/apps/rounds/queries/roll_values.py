"""What the roll (the residents' records) says to the questions of a round that ask for its facts."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Answer, Round, Stop
from mulin.apps.rounds.queries.stops import PURPOSE
from mulin.apps.rounds.rules.column_types import PHOTO, YES_NO
from mulin.apps.rounds.rules.option_lists import SEPARATOR
from mulin.apps.rounds.rules.questions import DECLINED_OR_UNSURE, NOTHING, RoundQuestion, translate_wording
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


def get_asked_facts(questions: Iterable[RoundQuestion]) -> dict[str, Fact]:
    """Return the facts that questions ask for, by key; a column that was retired since is left out."""
    return get_facts({question.fact for question in questions if question.fact})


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


def describe_value(question: RoundQuestion, fact: Fact | None, value: str) -> str:
    """Return an answer's value, or a masked text of the roll, in the reader's language.

    `translate_wording` translates the wordings that come with the product, and returns any other text, such as a masked
    telephone number, unchanged.
    """
    choices = dict(list_fact_choices(fact)) if fact else {}
    if value in choices:
        return str(choices[value])
    if question.kind == MANY:
        return SEPARATOR.join(map(translate_wording, value.split(SEPARATOR)))
    is_declined_or_unsure = value in DECLINED_OR_UNSURE
    may_be_built_in_wording = question.kind in {ONE, YES_NO, PHOTO} or question.fact or is_declined_or_unsure
    return translate_wording(value) if may_be_built_in_wording else value


def describe_answers(round_: Round, answers: Iterable[Answer], facts: Mapping[str, Fact]) -> str:
    """Return some answers of a round as one line, each after its question."""
    questions = {question.key: question for question in round_.questions}
    parts = []
    for answer in answers:
        question = questions[answer.question]
        value = describe_value(question, facts.get(question.fact), answer.value)
        details = " ".join(filter(None, (answer.note, answer.report_number)))
        if details:
            value = _("%(name)s（%(title)s）") % {"name": value, "title": details}
        parts.append(_("%(act)s：%(subject)s") % {"act": question.title.rstrip("？?"), "subject": value})

    return _("；").join(parts)


@dataclass(frozen=True)
class RollValues:
    """The asked facts by key, and their texts by stop and key."""

    facts: dict[str, Fact]
    texts: dict[int, dict[str, str]]

    def get_text(self, stop: Stop, question: RoundQuestion) -> str:
        """Return the roll's whole text for a question at a stop; "" if it has none."""
        return self.texts.get(stop.pk, {}).get(question.fact, "")

    def get_masked_text(self, stop: Stop, question: RoundQuestion) -> str:
        """Return the roll's text for a question at a stop as a page may show it."""
        fact = self.facts.get(question.fact)
        return mask_fact_text(fact, self.get_text(stop, question)) if fact else ""

    def get_cell_value(self, stop: Stop, question: RoundQuestion, answer: Answer | None) -> str:
        """Return what the round's table shows for a question at a stop.

        An answer to a question about a fact is written to the roll, so the table shows the roll's current value
        rather than the answer. It shows the answer only where the roll cannot hold it, or is now another community's.
        """
        value = answer.value if answer else ""
        if question.fact not in self.facts or stop.has_moved_away or stop.is_unmatched:
            return value

        is_declined_or_unsure = value in DECLINED_OR_UNSURE
        if is_declined_or_unsure:
            return value
        if roll_text := self.get_masked_text(stop, question):
            return roll_text

        # A negative answer is stored as an empty value in the roll, so it is shown from the answer. Any other answer
        # no longer matches the empty roll and is not shown.
        said_no = value == NO  # to a yes-or-no fact, such as living alone
        said_there_is_none = value == NOTHING  # to a text fact, such as a telephone number
        return value if said_no or said_there_is_none else ""

    def describe(self, question: RoundQuestion, value: str) -> str:
        """Return a question's value in the reader's language."""
        return describe_value(question, self.facts.get(question.fact), value)


def _load_person_texts(
    stops: Sequence[Stop], facts: dict[str, Fact], viewer: Viewer, now: datetime, *, log: bool
) -> dict[int, dict[str, str]]:
    """Return the texts of `facts` for the stops whose target is a person, by stop id and fact key."""
    people = {stop.person.pk: stop.person for stop in stops if stop.person and not stop.has_moved_away}
    if not people:
        return {}

    values_by_person = load_fact_values(people.values(), facts, viewer=viewer, now=now, purpose=PURPOSE, log=log)
    if "age" in facts:
        # A superior's form leaves out an age that may be a year too high. A table agrees with the residents' list.
        for person in people.values():
            if "age" in values_by_person[person.pk]:
                values_by_person[person.pk]["age"] = compute_age(person, to_local_date(now))

    return {
        stop.pk: {key: format_fact_text(value) for key, value in values_by_person[stop.person_id].items()}
        for stop in stops
        if stop.person_id and not stop.has_moved_away
    }


def _load_door_texts(stops: Sequence[Stop]) -> dict[int, dict[str, str]]:
    """Return the texts for the stops whose target is a place, by stop id and fact key.

    The only fact that a round may ask about a place is `DOOR_USE`, which says how a dwelling is used.
    """
    door_id_by_stop = {stop.pk: stop.place_id for stop in stops if stop.place_id}
    if not door_id_by_stop:
        return {}

    use_by_door = dict(Dwelling.objects.filter(door__in=door_id_by_stop.values()).values_list("door", "use"))
    return {stop_id: {DOOR_USE.key: use_by_door.get(door_id, "")} for stop_id, door_id in door_id_by_stop.items()}


def read_roll_text(stop: Stop, fact: Fact, viewer: Viewer, now: datetime) -> str:
    """Return one fact's whole text for an action that is about to write it; no look is logged."""
    if stop.person is None:
        return _load_door_texts([stop])[stop.pk].get(fact.key, "")

    values = load_fact_values([stop.person], [fact.key], viewer=viewer, now=now, purpose=PURPOSE, log=False)
    return format_fact_text(values[stop.person.pk].get(fact.key))


def list_remarks(people: Sequence[Person], viewer: Viewer, now: datetime) -> list[tuple[Person, str]]:
    """Return the residents whose record has a remark, such as 养大型犬, with it; only their looks are logged."""
    key = f"mark.{REMARK}"
    values = load_fact_values(people, [key], viewer=viewer, now=now, purpose=PURPOSE, log=False)
    remarked_people = [person for person in people if values[person.pk].get(key)]
    shown_people = authorize_sensitive_read(remarked_people, field="marks", purpose=PURPOSE, viewer=viewer, now=now)
    return [(person, format_fact_text(values[person.pk][key])) for person in shown_people]


def load_roll_values(
    stops: Sequence[Stop], viewer: Viewer, now: datetime, *, log: bool = True, questions: Iterable[RoundQuestion] = ()
) -> RollValues:
    """Load the roll's values of the facts that these stops ask for, or only those of some `questions`.

    Reading a sensitive fact is recorded in the person's access log, unless `log` is False.
    """
    rounds = {stop.round for stop in stops}
    rounds_with_facts = {round_ for round_ in rounds if any(question.fact for question in round_.questions)}
    stops_with_facts = [stop for stop in stops if stop.round in rounds_with_facts]
    facts = get_asked_facts(questions or (question for round_ in rounds for question in round_.questions))

    # A stop's target is either a person or a place, so no stop is in both dictionaries.
    person_texts = _load_person_texts(stops_with_facts, facts, viewer, now, log=log)
    door_texts = _load_door_texts(stops_with_facts)
    return RollValues(facts, person_texts | door_texts)
