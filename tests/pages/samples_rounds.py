"""Pages of rounds, for workers and for residents.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. Here these are `create_stops`
and the `name_*` functions, which also create the rows that the page needs. A round is a list of residents to visit,
with a stop for each.
"""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.test import Client
from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.attempts import record_stop_outcomes
from mulin.apps.rounds.actions.replies import receive_reply
from mulin.apps.rounds.actions.rounds import RoundTerms, create_rounds, set_opened_columns, set_round_link
from mulin.apps.rounds.models import Reply, Round
from mulin.apps.rounds.queries.targets import TargetList, list_person_targets
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.changes.contacts import CALL_SOURCE
from mulin.core.people.models import ContactRecord, Person
from tests.pages.samples import not_a_page, page
from tests.pages.samples_voice import as_worker


def get_or_create_round(kind: str) -> Round:
    if existing_round := Round.objects.filter(kind=kind).first():
        return existing_round

    now = timezone.now()
    template = TEMPLATES[kind]
    title = "寒潮探访" if kind == "welfare" else f"冬季{template.name}"
    terms = RoundTerms(title=title, due_on=to_local_date(now), purpose=template.purpose, questions=template.questions)
    people = list_person_targets(Person.objects.filter(name__in=["王桂芳", "李志强"]))

    (round_,) = create_rounds(kind=kind, terms=terms, targets=TargetList("people", people), by=SYSTEM, now=now)
    skipped_stops = list(round_.stops.filter(person__name="李志强"))
    record_stop_outcomes(stops=skipped_stops, outcome="skipped", by=SYSTEM, now=now)
    if kind == "welfare":
        set_opened_columns(round_=round_, digests=[question.wording_digest for question in round_.questions], by=SYSTEM)
        round_.refresh_from_db()
    return round_


def name_round(kind: str) -> dict[str, Any]:
    return {"uuid": get_or_create_round(kind).uuid}


def name_changed_round() -> dict[str, Any]:
    round_ = get_or_create_round("welfare")
    round_.stops.filter(person__name="李志强").update(change="joined", changed_at=timezone.now())
    return {"uuid": round_.uuid}


def name_stop() -> dict[str, Any]:
    """Give 王桂芳 an open stop in each of two rounds, and return the URL kwargs of that in the welfare round."""
    get_or_create_round("check")
    return {"uuid": get_or_create_round("welfare").stops.get(person__name="王桂芳").uuid}


def create_stops() -> dict[str, Any]:
    name_stop()
    return {}


def name_link() -> dict[str, Any]:
    set_round_link(round_=get_or_create_round("welfare"), enabled=True, by=SYSTEM)
    return {"code": get_or_create_round("welfare").link_code}


def name_reply() -> dict[str, Any]:
    if not Reply.objects.exists():
        answers = {"heating": AnswerInput("正常")}
        receive_reply(
            round_=get_or_create_round("welfare"), name="王桂芳", door="", answers=answers, now=timezone.now()
        )
    return {"uuid": Reply.objects.earliest("pk").uuid}


def as_wang(client: Client) -> None:
    issued = issue_neighbour_card(Person.objects.get(name="王桂芳"), by=SYSTEM, now=timezone.now())
    client.post("/card/", {"number": issued.card.number, "pin": issued.pin})


def name_call() -> dict[str, Any]:
    call = {"channel": "call", "finding": "reached", "source": CALL_SOURCE, "source_uuid": UUID(int=1)}
    person = Person.objects.get(name="李志强")
    contact, _created = ContactRecord.objects.get_or_create(person=person, defaults={"at": timezone.now()}, **call)
    return {"uuid": contact.uuid}


def name_called_resident() -> dict[str, Any]:
    return {"uuid": ContactRecord.objects.get(**name_call()).person.uuid}


page("people:undo_call", name_call, sign_in=as_worker, desk=True)
page("people:away", name_called_resident, sign_in=as_worker, desk=True)
not_a_page("people:past_call", "leads to the note")
not_a_page("people:called", "leads to the note")
page("rounds:new", lambda: {"kind": "visit"}, query="?age=80", sign_in=as_worker, desk=True)
page("rounds:new", lambda: {"kind": "welfare"}, sign_in=as_worker, desk=True)
for _kind in ("welfare", "call", "pairing"):
    page("rounds:round", partial(name_round, _kind), sign_in=as_worker, desk=True)
page("rounds:round", partial(name_round, "check"), query="?print=1", sign_in=as_worker)
page("rounds:column", partial(name_round, "welfare"), query="?key=heating", sign_in=as_worker, desk=True)
page("rounds:row", partial(name_round, "welfare"), sign_in=as_worker, desk=True)
page("rounds:round", partial(name_round, "welfare"), query="?do=print", sign_in=as_worker)
page("rounds:round", partial(name_round, "welfare"), query="?column=well", sign_in=as_worker, desk=True)
page("rounds:round", name_changed_round, query="?changes=1", sign_in=as_worker, desk=True)
page("rounds:list", sign_in=as_worker, desk=True)
page("rounds:import", sign_in=as_worker, desk=True)
page("rounds:doors", create_stops, sign_in=as_worker, desk=True)
page("rounds:door", name_stop, sign_in=as_worker, desk=True)
for _kind in ("welfare", "check"):
    page("rounds:link", partial(name_round, _kind), sign_in=as_worker, desk=True)
page("rounds:reply", name_reply, sign_in=as_worker, desk=True)
page("rounds:shell", desk=True)
page("rounds:own", create_stops, sign_in=as_wang)
page("rounds:reply_by_card", name_stop, sign_in=as_wang)
page("rounds:reply_by_link", name_link)
not_a_page("rounds:pack", "JSON for the script of the doors")
not_a_page("rounds:who", "JSON for the script of the doors")
not_a_page("rounds:worker", "the service worker")
