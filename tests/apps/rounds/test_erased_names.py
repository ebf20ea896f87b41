"""An erased name leaves a table's own words too: its title, its options and its saved views."""

from __future__ import annotations

from urllib.parse import parse_qsl, urlencode

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.columns import ColumnChange, add_column
from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.rules.columns import Column
from mulin.core.access.models import SavedView
from mulin.core.people.actions import create_data_request
from mulin.core.questions import ONE
from tests.apps.rounds.running_tables import KEEPER, PAID, act_now, create_table, set_answer
from tests.new_street import NewStreet, list_verify_findings, street
from tests.roll_pages import get_person
from tests.round_pages import get_row

__all__ = ["street"]
HELPER = Column("helper", ONE, "由谁送去", options=("高立群", "贺敏", "自取"))


def erase_with_every_mention(street: NewStreet, name: str) -> None:
    request = create_data_request(person=get_person(name), kind="erasure", proof="known", by=KEEPER, now=timezone.now())
    preview = street.open(f"/desk/rights/{request.uuid}/?do=erase")
    result = preview.submit(heard="on", chosen=preview.main.xpath('.//*[@name="chosen"]/@value'))
    assert "不能自动删除" not in result.text


@pytest.mark.both_databases
def test_two_erased_names_leave_a_table_that_still_works(street: NewStreet) -> None:
    table = create_table(selection="", title="高立群捐的米", columns=[HELPER])
    set_answer(row=get_row("段建军"), column=HELPER, value="高立群", **act_now())
    path = f"/desk/rounds/{table.uuid}/"
    for name in ("高立群", "贺敏"):
        query = urlencode({"q": name})
        SavedView.objects.create(login=street.logins["worker"], name=f"{name}送的", path=path, query=query)

    for name in ("高立群", "贺敏"):
        erase_with_every_mention(street, name)

    table = Table.objects.get()
    view = SavedView.objects.get()
    assert (table.title, table.columns[0].options) == ("（已删除）捐的米", ("（已删除）", "自取"))
    assert Answer.objects.get().value == "（已删除）"
    assert (view.name, parse_qsl(view.query)) == ("（已删除）送的", [("q", "（已删除）")])

    add_column(table=table, change=ColumnChange(PAID), **act_now())
    assert "缴费情况" in street.open(path, "worker").text
    assert list_verify_findings() == []
