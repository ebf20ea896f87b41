"""The sheet (上门单) that a worker takes to the doors. It may be left lying around, so it has no title and no tags.

A stop is one target (a person, household or place) of one round of visits. The roll is the residents' records, and a
fact is one of their attributes. A question about a fact is printed with the recorded value, to be confirmed.
An `AnswerSheet` is not this paper: it holds the questions and recorded values of one stop.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import QuerySet
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.forms.answers import MOST_BUTTONS, AnswerSheet
from mulin.apps.rounds.forms.door import list_door_sheets
from mulin.apps.rounds.models import Round, Stop
from mulin.apps.rounds.queries.doors import group_stops_by_door
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.shops import load_shop_names
from mulin.apps.rounds.queries.stops import RELATED, load_people_at_stops, load_progress
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import DECLINED, UNCHANGED, RoundQuestion, translate_wording
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import PHONE, get_mark_code, list_fact_choices
from mulin.core.people.facts import Fact, load_fact_values
from mulin.core.people.models import Person
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request

PRINTED = gettext_noop("打印走访或电话名单")


@dataclass(frozen=True)
class PrintedQuestion:
    """A question on paper: what the roll says, boxes to tick, and perhaps a line to write on."""

    label: str
    roll_text: str
    boxes: Sequence[str]
    has_line: bool


@dataclass(frozen=True)
class PrintedStop:
    """A line of the sheet; a person on several rounds has one."""

    door: str
    name: str
    phone: str
    met_label: str  # of the box for a contact in person, if the line has one
    missed_label: str
    questions: list[PrintedQuestion]


def _describe_roll_value(answer_sheet: AnswerSheet, question: RoundQuestion, fact: Fact, *, has_boxes: bool) -> str:
    """Return what the roll says to a question, or "" if it says nothing or that must not be printed.

    A mark is something that staff note about a resident. One that is answered by ticking a box is a tag, such as
    "lives alone". It is asked afresh, because even a box for 无变化 (unchanged) would reveal that the resident has it.
    A mark without boxes is an extra column of the records, and its value is printed like any other.
    """
    is_tag = bool(get_mark_code(fact)) and has_boxes
    if is_tag:
        return ""
    if fact.key == "ethnicity":  # too sensitive for a paper that may be left lying around
        return ""
    return answer_sheet.roll_texts.get(question.key, "")


def _list_printed_questions(answer_sheet: AnswerSheet, progress: StopProgress) -> Iterator[PrintedQuestion]:
    if not progress.stop.round.questions:
        yield PrintedQuestion(label="", roll_text="", boxes=[_("联系上本人"), _("无需上门")], has_line=False)

    for question in answer_sheet.questions:
        answer = progress.latest_answers.get(question.key)
        is_settled = answer and Consequence.UNFINISHED not in question.list_consequences(answer.value)
        if is_settled or question.kind == PHOTO:
            continue

        fact = answer_sheet.facts.get(question.fact)
        options = list(question.options)
        roll_text = ""
        if fact:
            options = [str(label) for _text, label in list_fact_choices(fact)]
            if len(options) > MOST_BUTTONS:
                options = []
            roll_text = _describe_roll_value(answer_sheet, question, fact, has_boxes=bool(options))

        other_answers = [UNCHANGED, DECLINED] if roll_text else answer_sheet.list_other_answers(question)
        boxes = [translate_wording(word) for word in (*options, *other_answers)]
        yield PrintedQuestion(question.title, roll_text, boxes, has_line=not options)


def _may_be_rung(stop: Stop) -> bool:
    return stop.way == Round.Way.CALL or stop.round.checks_safety


def _build_printed_stops(
    stops: Sequence[Stop], people_by_stop: Mapping[int, Sequence[Person]], viewer: Viewer, now: datetime
) -> list[PrintedStop]:
    """Return the sheet's lines in walking order, with one line for all the stops that have the same target."""
    progress_by_stop = load_progress(stops)
    roll = load_roll_values(stops, viewer, now)
    shop_names = load_shop_names(stops)
    people_to_call = {stop.person for stop in stops if stop.person and _may_be_rung(stop)}
    facts_by_person = load_fact_values(people_to_call, [PHONE], viewer=viewer, now=now, purpose=PRINTED)

    lines_by_target: dict[object, PrintedStop] = {}
    for door_stops in group_stops_by_door(stops):
        for stop, answer_sheet in zip(door_stops, list_door_sheets(door_stops, roll), strict=True):
            target = (stop.person_id, stop.door_key, stop.household_id)
            if target not in lines_by_target:
                stop_people = people_by_stop[stop.pk]
                name = stop_people[0].name if stop_people else shop_names.get(stop.door_key, stop.typed_name)
                person_facts = facts_by_person.get(stop.person_id, {}) if stop.person_id else {}
                phone = str(person_facts.get(PHONE) or "")
                met_label = stop.round.met_label if stop.round.questions and stop.round.visits_residents else ""
                missed_label = _("未联系上") if stop.way == Round.Way.CALL else stop.round.missed_label
                lines_by_target[target] = PrintedStop(
                    stop.door_title, name, phone, met_label, missed_label, questions=[]
                )
            lines_by_target[target].questions.extend(_list_printed_questions(answer_sheet, progress_by_stop[stop.pk]))

    return list(lines_by_target.values())


def render_sheet(request: Request, open_stops: QuerySet[Stop]) -> HttpResponse:
    """Render open stops in walking order, with the questions that are left at each."""
    now = timezone.now()
    stops = list(open_stops.select_related(*RELATED))
    # Each stop's people come eldest first, and the sheet names only the first of them.
    people_by_stop = load_people_at_stops(stops)
    lines = _build_printed_stops(stops, people_by_stop, request.viewer, now)

    rounds = sorted({stop.round for stop in stops}, key=lambda round_: round_.pk)
    context: dict[str, object] = {
        "lines": lines,
        "purposes": _("；").join(dict.fromkeys(round_.purpose_text for round_ in rounds)),
        "due_on": min((stop.due_on for stop in stops if stop.due_on), default=None),
    }
    if len({round_.place_path for round_ in rounds}) == 1:
        context["community"] = get_community_title(rounds[0].place_path)

    disclosed_uuids = [stop_people[0].uuid for stop_people in people_by_stop.values() if stop_people]
    return render_printout(
        request, "rounds/sheet.html", context, discloses=Disclosure(disclosed_uuids, "address", PRINTED)
    )
