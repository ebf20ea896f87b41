"""Pages of rounds, for workers and for residents.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. Here these are `create_rows`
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
from mulin.apps.rounds.actions.attempts import record_row_outcomes
from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.actions.replies import receive_reply
from mulin.apps.rounds.actions.row_editing import add_row
from mulin.apps.rounds.actions.tables import TableTerms, create_tables, set_opened_columns, set_table_link
from mulin.apps.rounds.models import Reply, Table
from mulin.apps.rounds.queries.targets import TargetList, list_person_targets
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.changes.contacts import CALL_SOURCE
from mulin.core.people.models import ContactRecord, Person
from mulin.demo.own_tables import BOOK_COLUMNS
from tests.pages.samples import not_a_page, page
from tests.pages.samples_voice import as_worker


def get_or_create_table(kind: str) -> Table:
    if existing_table := Table.objects.filter(kind=kind).first():
        return existing_table

    now = timezone.now()
    template = TEMPLATES[kind]
    title = "寒潮探访" if kind == "welfare" else f"冬季{template.name}"
    hand_out = (
        None
        if template.way == Table.Way.NONE
        else HandOutTerms(template.way, to_local_date(now), checks_safety=template.checks_safety)
    )
    terms = TableTerms(title=title, purpose=template.purpose, columns=template.columns, hand_out=hand_out)
    people = list_person_targets(Person.objects.filter(name__in=["王桂芳", "李志强"]))

    (table,) = create_tables(kind=kind, terms=terms, targets=TargetList("people", people), by=SYSTEM, now=now)
    skipped_rows = list(table.rows.filter(person__name="李志强"))
    record_row_outcomes(rows=skipped_rows, outcome="skipped", by=SYSTEM, now=now)
    if kind == "welfare":
        set_opened_columns(table=table, digests=[column.wording_digest for column in table.columns], by=SYSTEM)
        table.refresh_from_db()
    return table


def name_table(kind: str) -> dict[str, Any]:
    return {"uuid": get_or_create_table(kind).uuid}


def name_account_book() -> dict[str, Any]:
    """Return a table with a balance, sums by group, and a cell that its totals leave out."""
    if existing_table := Table.objects.filter(title="经费收支").first():
        return {"uuid": existing_table.uuid}

    acting: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    targets = TargetList("free", [], communities=[get_or_create_table("check").place_path])
    terms = TableTerms(title="经费收支", purpose="记录经费", columns=BOOK_COLUMNS)
    (table,) = create_tables(kind="table", terms=terms, targets=targets, **acting)
    for key, value in (("income", "3000"), ("spending", "不清楚")):
        answers = {"project": AnswerInput("办公经费"), key: AnswerInput(value)}
        add_row(table=table, target=None, answers=answers, **acting)
    return {"uuid": table.uuid}


def name_changed_table() -> dict[str, Any]:
    table = get_or_create_table("welfare")
    table.rows.filter(person__name="李志强").update(change="joined", changed_at=timezone.now())
    return {"uuid": table.uuid}


def name_row() -> dict[str, Any]:
    """Give 王桂芳 an open stop in each of two rounds, and return the URL kwargs of that in the welfare round."""
    get_or_create_table("check")
    return {"uuid": get_or_create_table("welfare").rows.get(person__name="王桂芳").uuid}


def create_rows() -> dict[str, Any]:
    name_row()
    return {}


def name_link() -> dict[str, Any]:
    set_table_link(table=get_or_create_table("welfare"), enabled=True, by=SYSTEM)
    return {"code": get_or_create_table("welfare").link_code}


def name_reply() -> dict[str, Any]:
    if not Reply.objects.exists():
        answers = {"heating": AnswerInput("正常")}
        receive_reply(table=get_or_create_table("welfare"), name="王桂芳", door="", answers=answers, now=timezone.now())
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
    page("rounds:round", partial(name_table, _kind), sign_in=as_worker, desk=True)
page("rounds:round", partial(name_table, "check"), query="?print=1", sign_in=as_worker)
page("rounds:column", partial(name_table, "welfare"), query="?key=heating", sign_in=as_worker, desk=True)
page("rounds:round", name_account_book, sign_in=as_worker, desk=True)
page("rounds:column", name_account_book, query="?key=balance", sign_in=as_worker, desk=True)
page("rounds:row", partial(name_table, "welfare"), sign_in=as_worker, desk=True)
page("rounds:round", partial(name_table, "welfare"), query="?do=print", sign_in=as_worker)
page("rounds:round", partial(name_table, "welfare"), query="?column=well", sign_in=as_worker, desk=True)
page("rounds:round", name_changed_table, query="?state=changed", sign_in=as_worker, desk=True)
page("rounds:round", partial(name_table, "welfare"), query="?do=again", sign_in=as_worker, desk=True)
page("rounds:list", sign_in=as_worker, desk=True)
page("rounds:import", sign_in=as_worker, desk=True)
page("rounds:doors", create_rows, sign_in=as_worker, desk=True)
page("rounds:door", name_row, sign_in=as_worker, desk=True)
for _kind in ("welfare", "check"):
    page("rounds:link", partial(name_table, _kind), sign_in=as_worker, desk=True)
page("rounds:reply", name_reply, sign_in=as_worker, desk=True)
page("rounds:shell", desk=True)
page("rounds:own", create_rows, sign_in=as_wang)
page("rounds:reply_by_card", name_row, sign_in=as_wang)
page("rounds:reply_by_link", name_link)
not_a_page("rounds:pack", "JSON for the script of the doors")
not_a_page("rounds:who", "JSON for the script of the doors")
not_a_page("rounds:worker", "the service worker")
