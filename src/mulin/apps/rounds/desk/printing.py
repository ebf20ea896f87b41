"""The sheet (上门单) that a worker takes to the doors. It may be left lying around, so it has no title and no tags."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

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
from mulin.apps.rounds.queries.stops import RELATED, load_people_at_stops, load_progress
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import DECLINED, UNCHANGED, RoundQuestion, translate_wording
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.people.fact_editing import PHONE, get_mark_code, list_fact_choices
from mulin.core.people.facts import Fact, load_fact_values
from mulin.core.places.naming import name_places
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request

PRINTED = gettext_noop("打印走访或电话名单")
RUNG_KINDS = (Round.Kind.CALL, Round.Kind.WELFARE)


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
    questions: list[PrintedQuestion]


def _describe_roll_value(sheet: AnswerSheet, question: RoundQuestion, fact: Fact, *, has_boxes: bool) -> str:
    """Return what the roll says to a question, or "" if it says nothing or that must not be printed."""
    # A mark is asked afresh: even 无变化 beside its name would reveal that the resident has it.
    if get_mark_code(fact) and has_boxes:
        return ""
    if fact.key == "ethnicity":
        return ""
    return sheet.roll_texts.get(question.key, "")


def _list_printed_questions(sheet: AnswerSheet, progress: StopProgress) -> Iterator[PrintedQuestion]:
    if not progress.stop.round.questions:
        yield PrintedQuestion(label="", roll_text="", boxes=[_("联系上了"), _("无需上门")], has_line=False)

    for question in sheet.questions:
        if question.key in progress.latest_answers:
            continue

        fact = sheet.facts.get(question.fact)
        options = list(question.options)
        roll_text = ""
        if fact:
            options = [str(label) for _text, label in list_fact_choices(fact)]
            if len(options) > MOST_BUTTONS:
                options = []
            roll_text = _describe_roll_value(sheet, question, fact, has_boxes=bool(options))

        other_answers = [UNCHANGED, DECLINED] if roll_text else question.other_answers
        boxes = [translate_wording(word) for word in (*options, *other_answers)]
        yield PrintedQuestion(question.title, roll_text, boxes, has_line=not options)


def render_sheet(request: Request, open_stops: QuerySet[Stop]) -> HttpResponse:
    """Render open stops in walking order, with the questions that are left at each."""
    viewer = request.viewer
    now = timezone.now()
    stops = list(open_stops.select_related(*RELATED))
    progress = load_progress(stops)
    people = load_people_at_stops(stops)
    roll = load_roll_values(stops, viewer, now)
    door_names = name_places(stop.home for stop in stops)
    people_to_call = {stop.person for stop in stops if stop.person and stop.round.kind in RUNG_KINDS}
    phones = load_fact_values(people_to_call, [PHONE], viewer=viewer, now=now, purpose=PRINTED)

    lines: dict[object, PrintedStop] = {}
    for door_stops in group_stops_by_door(stops):
        for stop, sheet in zip(door_stops, list_door_sheets(door_stops, roll), strict=True):
            stop_people = people[stop.pk]
            name = stop_people[0].name if stop_people else ""  # the eldest
            person_facts = phones.get(stop.person_id, {}) if stop.person_id else {}
            phone = str(person_facts.get(PHONE) or "")
            target = (stop.person_id, stop.place_id, stop.household_id)
            if target not in lines:
                lines[target] = PrintedStop(door_names[stop.home.path], name, phone, questions=[])
            lines[target].questions.extend(_list_printed_questions(sheet, progress[stop.pk]))

    rounds = sorted({stop.round for stop in stops}, key=lambda round_: round_.pk)
    context: dict[str, object] = {
        "lines": lines.values(),
        "purposes": _("；").join(dict.fromkeys(round_.purpose_text for round_ in rounds)),
        "due_on": min((round_.due_on for round_ in rounds), default=None),
    }
    if len({round_.place_path for round_ in rounds}) == 1:
        context["community"] = get_community_title(rounds[0].place_path)

    disclosed_uuids = [stop_people[0].uuid for stop_people in people.values() if stop_people]
    return render_printout(
        request, "rounds/sheet.html", context, discloses=Disclosure(disclosed_uuids, "address", PRINTED)
    )
