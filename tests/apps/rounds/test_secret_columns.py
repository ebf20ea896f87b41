"""A secret column (保密) keeps identity and bank numbers encrypted, and shows their last four characters."""

from __future__ import annotations

from typing import Any

import pytest

from mulin.apps.rounds.actions.columns import ColumnChange, add_column
from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.typed_texts import mask_secret_numbers
from mulin.apps.rounds.secret_cells import load_whole_values, reseal_cells
from mulin.core.people.encryption import encrypt_identity_number
from mulin.core.people.models import IdentityNumber
from tests.apps.rounds.running_tables import act_now, create_table, set_answer
from tests.apps.rounds.test_erased_names import erase_with_every_mention
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import get_row, type_cell

__all__ = ["street"]
CARD = Column("card", "text", "补贴发到", secret=True)
IDENTITY = "990101193503080124"


@pytest.mark.parametrize(
    ("text", "masked"),
    [
        (f"{IDENTITY}42", "990101********012442"),
        ("证号99010119350308012X71B1", "证号990101********012X71B1"),
        ("4200001234202701051234567890", "4200001234202701051234567890"),
        ("20270105123456789012", "20270105123456789012"),
    ],
)
def test_an_identity_number_is_found_inside_a_certificates_number(text: str, masked: str) -> None:
    assert mask_secret_numbers(text) == masked


def test_a_heading_sets_the_tick_and_is_never_refused(street: NewStreet) -> None:
    table = create_table(selection="", columns=[])

    for key, kind, label in [("a", "text", "门禁卡号"), ("b", "number", "银行卡号"), ("c", "text", "开户银行")]:
        add_column(table=table, change=ColumnChange(Column(key, kind, label)), **act_now())

    columns = Table.objects.get().columns
    assert [(column.kind, column.secret) for column in columns] == [("text", False), ("text", True), ("text", False)]


def test_a_typed_number_shows_its_ending_which_cannot_be_copied_as_a_number(street: NewStreet) -> None:
    table = create_table(selection="", columns=[CARD])
    page = street.open(f"/desk/rounds/{table.uuid}/", "worker")

    assert type_cell(page, "高立群", "card", "6200 0000 0000 0004 417")["text"] == "尾号 4417"
    assert "请填写完整号码" in type_cell(page, "贺敏", "card", "尾号 4417")["error"]

    assert "6200" not in page.open(page.url).text
    assert b"6200 0000" not in bytes(Answer.objects.get().sealed)
    assert list(load_whole_values(table).values()) == ["6200 0000 0000 0004 417"]


def test_the_tick_is_set_later_and_taken_back_unless_a_cell_needs_it(street: NewStreet) -> None:
    table = create_table(selection="", columns=[Column("card", "text", "补贴发到")])
    set_answer(row=get_row("高立群"), column=table.columns[0], value="A-20260042", **act_now())
    url = f"/desk/rounds/{table.uuid}/column/?key=card"

    street.open(url, "worker").submit(secret="on")
    assert Answer.objects.get().value == "尾号 0042"

    street.open(url, "worker").submit(secret="")
    assert [(answer.value, bytes(answer.sealed)) for answer in Answer.objects.all()] == [("A-20260042", b"")]

    street.open(url, "worker").submit(secret="on")
    set_answer(row=get_row("贺敏"), column=CARD, value=f"{IDENTITY}42", **act_now())
    refused = street.open(url, "worker").send(secret="")
    assert "有 1 行是身份证号或银行卡号" in refused.text
    assert IDENTITY not in refused.text


@pytest.mark.both_databases
def test_an_erasure_finds_her_number_in_somebody_elses_secret_cell(street: NewStreet) -> None:
    encrypt_identity_number(IdentityNumber(person=get_person("贺敏"), recorded_at=NOW), IDENTITY).save()
    table = create_table(selection="", columns=[CARD])
    set_answer(row=get_row("高立群"), column=CARD, value=f"{IDENTITY}42", **act_now())
    set_answer(row=get_row("段建军"), column=CARD, value="6200000000000004417", **act_now())

    erase_with_every_mention(street, "贺敏")

    assert set(load_whole_values(table).values()) == {"（已删除）", "6200000000000004417"}


@pytest.mark.both_databases
def test_the_cells_follow_a_new_key(street: NewStreet, settings: Any) -> None:
    table = create_table(selection="", columns=[CARD])
    set_answer(row=get_row("高立群"), column=CARD, value="6200000000000004417", **act_now())
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "n" * 50

    assert [reseal_cells(), reseal_cells()] == [1, 0]

    settings.SECRET_KEY_FALLBACKS = []
    assert list(load_whole_values(table).values()) == ["6200000000000004417"]
