"""The page of one door, with the questions of all its open rounds.

A round is a list of targets to visit, and a stop is one target of one round: a person, a household or a place. A door
can therefore have several stops, which one knock serves together. The roll is the register of residents.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cached_property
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
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Attempt, Channel, Reply, Round, Stop
from mulin.apps.rounds.queries.doors import Walk, build_door_filter, read_channel, read_day
from mulin.apps.rounds.queries.roll_values import RollValues, describe_answers, list_remarks, load_roll_values
from mulin.apps.rounds.queries.shops import load_shop_names
from mulin.apps.rounds.queries.stops import (
    RELATED,
    build_former_family_filter,
    find_kept_stop,
    load_people_at_stops,
    load_progress,
    log_row_access,
)
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.progress import is_receipt
from mulin.apps.rounds.rules.questions import RoundQuestion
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

RECENT_RECEIPTS = timedelta(days=60)
MOST_NAMES = 4


@dataclass(frozen=True)
class Conflict:
    """An answer that a worker has to look at, beside what the roll says."""

    answer: Answer
    subject: str
    question: str
    answer_text: str
    roll_text: str


@dataclass(frozen=True)
class PastVisit:
    """An earlier knock or call for one target, whatever rounds it served; `attempt` is its first."""

    attempt: Attempt
    stop: Stop
    answers: str
    rounds: str
    worker: str
    served_other_tables: bool


class DoorPage:
    """One door with its stops, for a request.

    The page is held up at the door. So it shows only the rows of the table that was opened and those that are asked
    now, although taking back a knock or settling an answer reaches all `running_stops`.
    """

    def __init__(self, request: Request, stop: Stop) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.stop = stop
        self.walk = Walk(self.viewer, request.GET)
        self.running_stops = self.walk.list_stops_at_door(stop)
        self.progress = load_progress(self.running_stops)

        # `is_asked` is an annotation of the query, not a field.
        self.asked_stops = [other for other in self.running_stops if vars(other)["is_asked"]]
        self.stops = [
            other for other in self.running_stops if other.round_id == stop.round_id or other in self.asked_stops
        ]

    @cached_property
    def people(self) -> list[Person]:
        """Those who are visited here."""
        by_stop = load_people_at_stops(self.asked_stops or [self.stop])
        all_people = [person for people in by_stop.values() for person in people]
        return list(dict.fromkeys(all_people))[:MOST_NAMES]

    def _group_unresolved_answers(self) -> list[list[tuple[Stop, RoundQuestion, Answer]]]:
        """Group the answers that need a worker; one that was given to several rounds is settled once."""
        groups = defaultdict[object, list[tuple[Stop, RoundQuestion, Answer]]](list)
        for stop in self.running_stops:
            questions = {question.key: question for question in stop.round.questions}
            for answer in self.progress[stop.pk].unresolved_answers:
                question = questions[answer.question]
                same_fact = (stop.person_id, question.fact, answer.at, answer.value, answer.state)
                group_key = same_fact if question.fact else answer.pk
                groups[group_key].append((stop, question, answer))
        return list(groups.values())

    def _list_conflicts(self, roll: RollValues) -> Iterator[Conflict]:
        for group in self._group_unresolved_answers():
            shown_entries = [entry for entry in group if entry[0] in self.stops]
            if not shown_entries:
                continue

            stop, question, answer = shown_entries[0]  # the others are the same answer, given to other rounds
            roll_text = roll.describe(question, roll.get_masked_text(stop, question))
            subject = stop.person.name if stop.person else ""
            yield Conflict(answer, subject, question.title, roll.describe(question, answer.value), roll_text)

    def _group_attempts(self) -> list[list[tuple[Stop, Attempt]]]:
        """Group the attempts by knock and target, the latest first."""
        groups = defaultdict[object, list[tuple[Stop, Attempt]]](list)
        for stop in self.running_stops:
            for attempt in self.progress[stop.pk].attempts:
                groups[attempt.visit, stop.person_id, stop.household_id].append((stop, attempt))

        def get_first_attempt_order(group: list[tuple[Stop, Attempt]]) -> tuple[datetime, int]:
            _stop, attempt = group[0]
            return attempt.at, attempt.pk

        return sorted(groups.values(), key=get_first_attempt_order, reverse=True)

    def _list_past_visits(self, roll: RollValues) -> list[PastVisit]:
        groups = self._group_attempts()
        worker_names = get_public_actor_names(attempt.recorded_by for group in groups for _stop, attempt in group)

        visits = []
        for whole_group in groups:
            group = [(stop, attempt) for stop, attempt in whole_group if stop in self.stops]
            if not group:
                continue

            lines = (
                describe_answers(stop.round, [answer], roll.facts)
                for stop, attempt in group
                for answer in self.progress[stop.pk].list_answers(attempt)
            )
            answers = _("；").join(dict.fromkeys(lines))
            titles = _("、").join(dict.fromkeys(stop.round.title for stop, _attempt in group))
            first_stop, first_attempt = group[0]
            worker = worker_names.get(first_attempt.recorded_by, "")
            served_other_tables = len(group) < len(whole_group)
            visits.append(PastVisit(first_attempt, first_stop, answers, titles, worker, served_other_tables))
        return visits

    def _list_recent_receipts(self) -> list[Answer]:
        """Return what those at the door were given lately, on any round, if something is handed out here now."""
        questions = (question for stop in self.asked_stops for question in stop.round.questions)
        if not any(Consequence.RECEIPT in question.consequences for question in questions):
            return []

        stops = Stop.objects.filter(build_door_filter(self.stop), receipt_count__gt=0, deleted_at=None)
        stops = stops.exclude(build_former_family_filter())
        answers = Answer.objects.filter(attempt__stop__in=stops, replaced=False, at__gte=self.now - RECENT_RECEIPTS)
        answers = answers.select_related("attempt__stop__round", "attempt__stop__person").order_by("at", "pk")
        return [answer for answer in answers if is_receipt(answer.attempt.stop.round, answer)]

    def _build_visit_form(self, data: QueryDict | None) -> VisitForm:
        query = self.request.GET
        day = read_day(query)
        channel = Channel.CALL if self.walk.is_call(self.stop) else read_channel(query)
        return VisitForm(data, initial={"day": day, "how": channel})

    def render(
        self, data: QueryDict | None = None, refusal: Refusal | None = None, **extra_context: Any
    ) -> HttpResponse:
        """Render the page, with what was sent and why it was refused, if it is shown again."""
        roll = load_roll_values(self.stops, self.viewer, self.now)
        sections = build_sections([self.progress[stop.pk] for stop in self.asked_stops], roll, data)
        visit_form = self._build_visit_form(data)
        if refusal:
            _add_refusal(refusal, sections, visit_form)
        log_row_access([self.stop, *self.stops], self.viewer, self.now)

        today = to_local_date(self.now)
        previous = parse_uuid(self.request.GET.get("previous", ""))
        people_with_phones = [person for person in self.people if person.phone and not person.left_on]
        refusing_calls = [person for person in people_with_phones if person.has_refused_calls(now=self.now)]
        absences = describe_absences(self.people, self.viewer, self.now)
        residents = [person for person in self.people if not person.left_on]
        context = {
            "door": self.stop.door_title,
            "shop_name": load_shop_names(self.stops).get(self.stop.door_key, ""),
            "opened_stop": self.stop,
            "people": [(person, describe_age(person, today)) for person in self.people],
            "absences": [(person, absences[person.pk]) for person in self.people if person.pk in absences],
            "people_at_home": [person for person in self.people if not person.left_on and person.pk not in absences],
            "remarks": list_remarks(residents, self.viewer, self.now),
            "editable_people": [person for person in residents if self.viewer.can("people.edit", person.place_path)],
            "is_call": self.walk.is_call(self.stop),
            "callable_people": [person for person in people_with_phones if person not in refusing_calls],
            "people_refusing_calls": refusing_calls,
            "sections": sections,
            "names_sections": len({section.stop.person_id for section in sections}) > 1,
            "visit_form": visit_form,
            "one_press": is_one_press_door(self.asked_stops),
            "has_questions": any(stop.round.questions for stop in self.asked_stops),
            "conflicts": list(self._list_conflicts(roll)),
            "receipts": self._list_recent_receipts(),
            "shown_stops": self.stops,
            "replies": Reply.objects.filter(stop__in=[stop.pk for stop in self.stops]).defer("sealed"),
            "past_visits": self._list_past_visits(roll),
            "table_url": self.walk.build_table_url(self.stop),
            "list_url": self.walk.build_list_url(),
            "previous_url": self.walk.build_door_url(previous) if previous else "",
            "waiting_count": self.walk.count_waiting_doors(),
            **build_outbox_context(self.walk),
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
        person = self.stop.person
        number, error = self._reveal_number(person)
        if person is None or error or not self.viewer.can("voice.record", person.place_path):
            return self.render(number=number, call_error=error)

        log_row_access([self.stop], self.viewer, self.now)
        absences = describe_absences([person], self.viewer, self.now)
        context = {
            "stop": self.stop,
            "number": number,
            "rows": " ".join(str(stop.uuid) for stop in self.asked_stops),
            "table_url": self.walk.build_table_url(self.stop),
            "absences": [(person, absence) for absence in absences.values()],
            "remarks": list_remarks([person], self.viewer, self.now),
            "replies": self.stop.replies.defer("sealed"),
            "receipts": self._list_recent_receipts(),
            "shown_stops": self.stops,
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
        return redirect(self.walk.build_door_url(self.stop.uuid))

    def _find_attempt_group(self, attempt_uuid: UUID | None) -> list[Attempt] | None:
        for group in self._group_attempts():
            attempts = [attempt for _stop, attempt in group]
            if any(attempt.uuid == attempt_uuid for attempt in attempts):
                return attempts
        return None

    def _find_answer_group(self, answer_uuid: UUID | None) -> list[Answer] | None:
        for group in self._group_unresolved_answers():
            answers = [answer for _stop, _question, answer in group]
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
            if section.stop.uuid == refusal.stop_uuid and form.is_bound and refusal.question in form.fields:
                form.is_valid()  # run for the form's own errors; the refusal is added to them
                form.add_error(refusal.question, str(refusal))
                return

    visit_form.is_valid()
    visit_form.add_error(None, str(refusal))


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def show_door(request: Request, uuid: UUID) -> HttpResponse:
    """Show the door of a stop, or take what one of its buttons sends."""
    requested_stop = gate.get_visible_or_404(Stop.objects.select_related(*RELATED), request.viewer, "read", uuid=uuid)
    # If the stop's person was merged into another record on the same round, that record's stop is shown instead.
    stop = find_kept_stop(requested_stop)
    if stop.round.kind == Round.Kind.PAIRING:
        return redirect("rounds:round", stop.round.uuid)
    if stop.is_free:
        return redirect(reverse("rounds:row", args=[stop.round.uuid], query={"row": stop.uuid}))

    page = DoorPage(request, stop)
    return page.submit() if request.method == "POST" else page.render()
