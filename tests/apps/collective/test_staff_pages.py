"""The keeper's lists and records: their rows, filters, exports and next steps.

`keeper` is a client signed in as the secretary who keeps the books of `village`. The village has the assets Z01 to
Z10, of which Z04, Z07 and Z10 (老小学) are idle. Its member 荷二 holds 7.5 shares. A lease costs 12,000 yuan a year,
due in advance every `months` months. `record_earlier_lease` enters one that was signed before the books were opened.
Its rent is tracked only from `counts_from` on, which is today unless given.
"""

from __future__ import annotations

import json
from datetime import timedelta
from uuid import uuid4

from django.test import Client
from django.urls import reverse

from mulin.apps.collective import board_text
from mulin.apps.collective.actions import amendments, assets, rent_payments, resolutions, statements
from mulin.apps.collective.desk.components import get_staff_url
from mulin.apps.collective.models import Amendment
from mulin.core.access.models import Login, Look
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.records.checks import run_integrity_checks
from tests.apps.collective.village import Village, as_system, day, sign_village_contract
from tests.browsing import Page
from tests.queries import no_query_per_row
from tests.staff_pages import read_filled_button, read_offered_actions, read_rows


def build_books_url(village, name):
    return reverse(f"collective:{name}", args=[village.books.thread.number])


def test_a_contract_names_its_next_step(village, keeper):
    def next_step(contract):
        label, _address = read_filled_button(keeper.get(f"/contracts/{contract.thread.number}/").text)
        return label

    contract = village.create_lease("Z01")
    other_contract = village.create_lease("Z02")
    assert next_step(contract) == "提交会议表决"

    village.pass_resolution(contract)
    assert next_step(contract) == "登记签订"

    sign_village_contract(contract)
    assert next_step(contract) == "登记租金"

    resolutions.propose_draft_to_meeting(row=other_contract, procedure="member_assembly", **as_system())
    assert next_step(other_contract) == "查看会议"


def test_the_public_gets_no_action(village):
    contract = village.create_lease("Z01")
    url = f"/contracts/{contract.thread.number}/"

    page = Client().get(url, {"do": "drop"}).text
    response = Client().post(url, {"do": "drop", "key": "k", "why": "不租了"})

    assert '<form class="panel"' not in page
    assert response.status_code == 404


def test_contracts_in_arrears_are_listed_and_exported_with_sums_as_numbers(village, keeper):
    # The second year's rent of both leases fell due about 15 days ago. Only the first lease was tracked by then.
    late_contract = village.record_earlier_lease(
        "Z01", tenant="欠租户", starts_on=day(ago=380), months=12, counts_from=day(ago=100)
    )
    village.record_earlier_lease("Z02", tenant="按时户", starts_on=day(ago=380), months=12)
    rent_payments.record_rent_payment(
        contract=late_contract, due=late_contract.next_due, fen=2000_50, on=day(), **as_system()
    )
    list_url = build_books_url(village, "contracts")
    (row,) = read_rows(keeper.get(list_url, {"due": "late"}).text)

    _title, state, tenant, *_other_cells, owed = row
    assert (state, tenant) == ("履行中", "欠租户")
    assert owed == "9,999.50 元"  # 12,000 less 2,000.50

    export = keeper.get(list_url, {"due": "late", "save": "csv"}).text
    assert export.endswith(",9999.5\r\n")

    history = keeper.get(f"/contracts/{late_contract.thread.number}/").context["history"]
    assert [(history_item.title, history_item.text) for history_item in history] == [
        ("登记 1 笔收支", "收入 2,000.5 元"),
        ("补录已有合同", ""),
    ]


def test_fresh_arrears_of_another_village_are_not_counted_for_a_neighbours_keeper(village, keeper):
    # In both villages a year's rent fell due about 15 days ago. Arrears become public only after a month.
    for each_village in (village, Village("LJ", "菱角村")):
        each_village.record_earlier_lease("Z01", starts_on=day(ago=380), months=12, counts_from=day(ago=100))

    rows = read_rows(keeper.get("/collective/").text)
    running_and_late = [(running, late) for _name, _community, running, late, *_rest in rows]
    assert running_and_late == [("1", "1"), ("1", "")]
    assert len(read_rows(keeper.get("/collective/", {"only": "rent"}).text)) == 1


def test_ticked_assets_get_another_state(village, keeper):
    ticked = [village.books.assets.get(code=code).uuid for code in ("Z04", "Z07")]
    url = f"{build_books_url(village, 'assets')}?do=state&id={ticked[0]}&id={ticked[1]}"

    preselected_assets = keeper.get(url).context["form"].initial["assets"]
    assert [asset.code for asset in preselected_assets] == ["Z04", "Z07"]

    response = keeper.post(url, {"do": "state", "key": uuid4().hex, "assets": ticked, "state": "used"})
    assert response.status_code == 302

    idle_rows = read_rows(keeper.get(build_books_url(village, "assets"), {"use": "idle"}).text)
    assert [name for name, *_rest in idle_rows] == ["老小学 Z10"]

    assert keeper.get(url.replace("do=state", "do=draft")).text.count(" checked") == 2


def test_the_export_of_members_is_logged_and_holds_no_account(village, keeper):
    export = keeper.get(build_books_url(village, "members"), {"q": "荷二", "save": "csv"}).text

    heading_line, member_line = export.splitlines()
    name, _door, shares, *_rest = member_line.split(",")
    assert "账号" not in heading_line
    assert (name, shares) == ("荷二", "7.5")
    assert list(Look.objects.values_list("subject", "field")) == [(village.people["荷二"].uuid, "portion")]


def test_the_books_ask_for_the_account_and_then_for_its_posting(village, keeper):
    label, _address = read_filled_button(keeper.get(build_books_url(village, "desk")).text)
    assert label == "公布账目"

    statement = statements.create_account_statement(books=village.books, first=day(ago=9), last=day(), **as_system())
    button = read_filled_button(keeper.get(build_books_url(village, "desk")).text)
    assert button == ("登记张贴", f"/statements/{statement.thread.number}/?do=post")


def test_no_list_sends_a_query_per_row(village, keeper):
    for code in ("Z01", "Z02", "Z03", "Z05"):
        contract = village.record_earlier_lease(code, counts_from=day(ago=200))
        rent_payments.record_rent_payment(contract=contract, due=contract.next_due, fen=100, on=day(), **as_system())
    for name in ("desk", "contracts", "assets", "money", "statements", "members", "payouts"):
        with no_query_per_row():
            assert keeper.get(build_books_url(village, name)).status_code == 200


def test_an_assets_state_is_typed_late_but_does_not_replace_a_newer_one(village, keeper):
    asset = village.books.assets.get(code="Z04")
    form = Page(keeper, f"{build_books_url(village, 'assets')}?do=state&id={asset.uuid}")

    form.submit(state="used", on=day(ago=10).isoformat())
    assert "日期须在" in form.open(form.url).send(state="idle", on=day(ago=20).isoformat()).text

    overview = Page(keeper, get_staff_url(village.books))
    assert "日补记" in overview.text
    overview.follow("更正日期").submit(assets_answered_0=day(ago=30).isoformat())
    form.open(form.url).submit(state="gone", note="已拆除", on=day(ago=20).isoformat())

    assert village.books.assets.get(code="Z04").state == "gone"
    assert list(run_integrity_checks()) == []


def test_a_statement_shows_each_assets_use_at_the_periods_end(village, keeper):
    def read_uses(statement):
        headings, rows = board_text.build_asset_table(json.loads(statement.content))
        return headings[5], {row[0]: row[5] for row in rows}

    def draw_up(ago):
        return statements.create_account_statement(books=village.books, first=day(ago=60), last=day(ago=ago), **now)

    now = as_system()
    for name in ("水泵", "磨坊"):
        said = {"code": "", "name": name, "where": "", "kind": "other", "state": "used"}
        assets.add_or_update_asset(books=village.books, said=said, **now)
    pump = village.books.assets.get(name="水泵")
    form = Page(keeper, f"{build_books_url(village, 'assets')}?do=state&id={pump.uuid}")
    form.submit(state="idle", on=day(ago=20).isoformat())
    first_statement = draw_up(ago=5)

    form.open(form.url).submit(state="gone", note="已报废", on=day(ago=10).isoformat())
    assets.add_or_update_asset(books=village.books, said=said | {"state": "idle"}, **now)

    heading, uses = read_uses(draw_up(ago=11))
    assert heading == f"使用情况（{format_full_date(day(ago=11))}）"
    assert (uses["水泵"], uses["磨坊"]) == ("闲置", f"自用（{format_full_date(day(ago=0))}）")
    assert read_uses(draw_up(ago=10))[1]["水泵"] == "已处置 已报废"

    Page(keeper, get_staff_url(village.books)).follow("更正日期").submit(assets_answered_1=day(ago=8).isoformat())
    assert read_uses(draw_up(ago=10))[1]["水泵"] == "闲置"

    first_statement.refresh_from_db()
    assert read_uses(first_statement)[1]["水泵"] == "闲置"
    assert list(run_integrity_checks()) == []


def test_voiding_is_not_offered_once_a_meeting_has_amended_the_lease(village, keeper):
    contract = village.record_earlier_lease("Z02")
    url = get_staff_url(contract)
    amendments.draft_amendment(
        contract=contract,
        kind=Amendment.Kind.TERMS,
        ends_on=contract.ends_on + timedelta(days=30),
        why="续租",
        **as_system(),
    )
    assert "drop" in read_offered_actions(keeper.get(url).text)

    village.pass_resolution(contract.amendments.get())

    assert "drop" not in read_offered_actions(keeper.get(url).text)


def test_a_keeper_is_offered_no_change_to_their_own_stake(village, keeper):
    url = f"{build_books_url(village, 'members')}?stake={village.stakes['荷大'].uuid}"
    changes = {"change", "account", "household", "kept", "end", "strike"}
    assert changes <= read_offered_actions(keeper.get(url).text)

    Login.objects.filter(pk=keeper.session["_auth_user_id"]).update(display_name="荷大")

    assert changes.isdisjoint(read_offered_actions(keeper.get(url).text))
