"""Two savings cards of one person become one, and two again."""

from __future__ import annotations

from datetime import datetime

import pytest

from mulin.apps.timebank.actions import certificates, claims, transfers
from mulin.apps.timebank.models import Account, Holder, Posting
from mulin.apps.timebank.queries import totals
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.core.groups import actions as groups
from mulin.core.people.actions import merge_people, unmerge_people
from mulin.core.people.models import Merge, Person
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour
from tests.apps.timebank.test_earning import NOON_ON_3_MARCH, create_confirmed_help, in_march, list_findings, world  # noqa: F401
from tests.core.people.test_merging import dump_tables
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
LEDGER = {"timebank.Account", "timebank.Posting", "timebank.Head"}


def earn_hours(world: World, helper: Person, starts: datetime = NOON_ON_3_MARCH) -> int:  # noqa: F811
    """Credit the helper with two hours for a visit to Wang, and return the helper's account."""
    help_session = create_confirmed_help(world, starts=starts, helper=helper, recipient=world.wang)
    claims.approve_help(row=help_session, by=world.colleague, now=later(days=3))
    return Holder.objects.get(person=helper).account


def get_balance(account: int) -> int:
    return Account.objects.get(pk=account).posted


def dump_tables_but_ledger() -> dict[str, object]:
    return {name: rows for name, rows in dump_tables().items() if name not in LEDGER}


def merge_records(world: World, keep: Person, other: Person) -> None:  # noqa: F811
    merge_people(keep=keep, other=other, by=world.worker, now=later(days=4))


def undo_merge(world: World) -> None:  # noqa: F811
    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=later(days=6))


def test_merging_moves_the_hours_and_undoing_returns_them(world: World) -> None:  # noqa: F811
    li = world.li
    first_account = earn_hours(world, li)
    duplicate = add_neighbour(world, "李大爷")
    second_account = earn_hours(world, duplicate, starts=in_march(3, hour=18))
    rows_before = dump_tables_but_ledger()
    merge_records(world, li, duplicate)

    assert [get_balance(first_account), get_balance(second_account)] == [240, 0]
    assert "另一张卡" in build_card_statement(first_account).lines[0].what
    assert not list_findings()

    undo_merge(world)
    assert [get_balance(first_account), get_balance(second_account)] == [120, 120]
    assert dump_tables_but_ledger() == rows_before

    # Of the merged 240 minutes 200 are given away, so undoing can return only 40.
    merge_records(world, li, duplicate)
    transfers.donate_minutes_to_public_pool(
        holder=Holder.objects.get(person=li), minutes=200, by=world.worker, now=later(days=5), key="d"
    )
    undo_merge(world)
    assert [get_balance(first_account), get_balance(second_account)] == [0, 40]
    assert not list_findings()


def test_card_moves_to_the_kept_record_if_only_the_other_has_one(world: World) -> None:  # noqa: F811
    account = earn_hours(world, world.li)
    duplicate = add_neighbour(world, "李大爷")
    posting_count = Posting.objects.count()
    merge_records(world, duplicate, world.li)

    assert Holder.objects.get(person=duplicate).account == account
    assert Posting.objects.count() == posting_count

    undo_merge(world)
    assert Holder.objects.get(person=world.li).account == account


def test_records_with_help_between_them_cannot_be_merged(world: World) -> None:  # noqa: F811
    earn_hours(world, world.li)  # for a visit to Wang
    with pytest.raises(Refusal, match="两份档案之间有服务记录"):
        merge_records(world, world.li, world.wang)


def test_one_certificate_covers_the_hours_of_both_records(world: World) -> None:  # noqa: F811
    earn_hours(world, world.li)
    duplicate = add_neighbour(world, "李大爷")
    earn_hours(world, duplicate, starts=in_march(3, hour=18))
    merge_records(world, keep=world.li, other=duplicate)
    proof = certificates.issue_hours_certificate(person=world.li, year=2026, by=world.worker, now=later(days=5))

    assert (proof.times, proof.minutes) == (2, 240)


def test_a_team_counts_the_hours_of_both_records_as_one_helper(world: World) -> None:  # noqa: F811
    team = groups.create_group(key="t", kind="team", name="桂花义工队", place=world.gh, by=world.clerk, now=NOON)
    groups.add_group_member(group=team, person=world.li, by=world.clerk, now=NOON)
    earn_hours(world, world.li)
    duplicate = add_neighbour(world, "李大爷")
    earn_hours(world, duplicate, starts=in_march(3, hour=18))
    merge_records(world, keep=world.li, other=duplicate)

    [(listed_team, member_count, total)] = totals.compute_team_totals(2026, [team])

    assert listed_team == team
    assert member_count == 1
    assert total == totals.HoursTotal(times=2, minutes=240, helpers=1)
