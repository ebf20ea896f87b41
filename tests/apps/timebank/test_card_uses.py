"""Using saved hours, reading about them, and what stays when a holder's data is erased.

`NOON` is 12:00 on 2 March 2026, and `later` counts from it. `in_march(4, hour=14)` is 14:00 on 4 March.
`create_confirmed_help` makes a visit that awaits approval, by default Li's to Wang from 12:00 to 14:00 on 3 March.
"""

from __future__ import annotations

import uuid
from datetime import timedelta
from unittest.mock import patch

import pytest
from django.db import DatabaseError, connection, transaction
from django.http import Http404, HttpResponse
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.timebank import checks, ledger_store, paper
from mulin.apps.timebank.actions import (
    account_closure,
    accounts,
    anchoring,
    certificates,
    claims,
    helping,
    rule_sets,
    transfers,
)
from mulin.apps.timebank.actions.past_help import PastHelp, record_past_help
from mulin.apps.timebank.models import Account, Help, Holder, Posting, Proof
from mulin.apps.timebank.queries import totals
from mulin.apps.timebank.queries.anchored_head import AnchoredHead, find_last_sealed_ledger_hash
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group
from mulin.core.people import personal_data
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.typed_person import resolve_typed_person
from mulin.core.people.models import Person
from mulin.core.publications.news import NewsPeriod
from mulin.core.records.days import record_daily_checksum
from mulin.core.records.models import Chain
from mulin.core.refusals import Refusal
from tests.apps.timebank.test_earning import (  # noqa: F401
    as_resident,
    create_confirmed_help,
    create_third_worker,
    in_march,
    list_findings,
    world,
)
from tests.browsers import signed_in
from tests.news_stories import list_stories
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def card(world: World) -> Holder:  # noqa: F811
    """Li holds two hours."""
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    return Holder.objects.select_related("person").get(person=world.li)


def get_balance(number: int) -> int:
    return Account.objects.get(pk=number).posted


def read_proof_page(number: str) -> str:
    return Client().get("/hours/proof/", {"number": number}).content.decode()


def test_time_is_donated_and_used_but_never_twice(world: World, card: Holder) -> None:  # noqa: F811
    key = str(uuid.uuid4())
    now = later(days=3)
    by = as_resident(world.li)
    for _ in range(2):
        transfers.donate_minutes_to_public_pool(holder=card, minutes=30, by=by, now=now, key=key)

    # Redeeming only asks for help that is to be paid from the card. The minutes stay on it until that help is given.
    transfers.redeem_hours(holder=card, minutes=10, by=world.worker, now=now, key="use")

    assert get_balance(card.account) == 90  # 120 - 30; the repeated donation counts once
    assert get_balance(ledger_store.POOL) == 30

    # The ledger refuses any amount above the balance of 90, and names that balance without deducting redeemed minutes.
    with pytest.raises(Refusal, match="最多可用 1 小时 30 分钟"):
        transfers.donate_minutes_to_public_pool(holder=card, minutes=91, by=by, now=now, key="more")

    with pytest.raises(Http404):
        transfers.donate_minutes_to_public_pool(
            holder=card, minutes=1, by=as_resident(world.wang), now=now, key="thief"
        )
    assert not list_findings()


def test_a_card_of_somebody_who_moved_away_is_paused_then_closed(world: World, card: Holder) -> None:  # noqa: F811
    accounts.freeze_or_thaw_account(row=card, kind="freeze", by=world.worker, now=later(days=3))
    with pytest.raises(Refusal, match="已冻结"):
        transfers.donate_minutes_to_public_pool(holder=card, minutes=1, by=world.worker, now=later(days=3), key="x")

    accounts.freeze_or_thaw_account(row=card, kind="thaw", by=world.worker, now=later(days=3))
    account_closure.close_time_bank_card(row=card, by=world.worker, now=later(days=4))

    assert get_balance(card.account) == 0
    assert get_balance(ledger_store.POOL) == 120

    with pytest.raises(Refusal, match="已注销"):
        claims.approve_help(
            row=create_confirmed_help(world, hours=1, starts=in_march(10, hour=20)),
            by=world.colleague,
            now=later(days=20),
        )

    with pytest.raises(Http404):
        accounts.freeze_or_thaw_account(row=card, kind="thaw", by=world.stranger, now=later(days=4))


def test_no_card_is_opened_for_a_deceased_resident(world: World) -> None:  # noqa: F811
    Person.objects.filter(pk=world.wang.pk).update(left_on=NOON.date())
    desk = signed_in("gh-worker", "worker", world.gh)
    address = reverse("timebank:account", args=[world.wang.uuid])

    assert "?do=open" not in desk.get(address).content.decode()

    response = desk.post(address, {"do": "open"})
    assert response.status_code == 422
    assert not Holder.objects.filter(person=world.wang).exists()


def test_a_certificate_says_only_what_is_true_of_help_entered_afterwards(
    world: World,  # noqa: F811
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    past = PastHelp(
        service="activity", helpers=[world.li], began=later(hours=1), ended=later(hours=2), place_path=world.gh.path
    )
    now = later(days=1)
    [help_session] = record_past_help(past=past, by=world.worker, now=now)
    helping.confirm_help(row=help_session, by=world.colleague, now=now)
    claims.approve_help(row=help_session, by=create_third_worker(world), now=now)
    proof = certificates.issue_hours_certificate(person=world.li, year=2026, by=world.worker, now=now)
    monkeypatch.setattr(paper, "render_pdf_response", lambda _name, record, **_options: HttpResponse(record.standing))

    response = signed_in("gh-worker", "worker", world.gh).get(reverse("timebank:proof_pdf", args=[proof.uuid]))

    assert response.text == "依据爱心储蓄卡账本计算，每次服务均经确认，并由记录人以外的人审核。"


@pytest.mark.usefixtures("card")
@pytest.mark.parametrize(
    ("public_origin", "link", "advice"),
    [
        ("https://example.cn", "https://example.cn/hours/proof/?number={}", "可扫码或在网上输入编号查验真伪。"),
        ("", "", ""),
    ],
)
def test_a_certificate_carries_no_private_address(
    world: World,  # noqa: F811
    settings,
    public_origin: str,
    link: str,
    advice: str,
) -> None:
    settings.MULIN_PRIVATE_HOSTS = ["testserver"]
    settings.MULIN_PUBLIC_ORIGIN = public_origin
    proof = certificates.issue_hours_certificate(person=world.li, year=2026, by=world.worker, now=later(days=4))

    with patch.object(paper, "render_pdf_response", wraps=paper.render_pdf_response) as render:
        response = signed_in("gh-worker", "worker", world.gh).get(reverse("timebank:proof_pdf", args=[proof.uuid]))

    _kind, certificate = render.call_args.args
    assert response["Content-Type"] == "application/pdf"
    assert (certificate.link, certificate.proof) == (link.format(proof.number), advice)


def test_a_certificate_is_taken_from_the_ledger_and_tells_of_later_corrections(world: World, card: Holder) -> None:  # noqa: F811
    certificate = certificates.issue_hours_certificate(
        person=world.li, year=2026, by=as_resident(world.li), now=later(days=4)
    )
    reissued = certificates.issue_hours_certificate(person=world.li, year=2026, by=world.worker, now=later(days=4))

    assert reissued == certificate
    assert (certificate.times, certificate.minutes) == (1, 120)

    with pytest.raises(Refusal, match="暂无已入账的时长"):
        certificates.issue_hours_certificate(person=world.wang, year=2026, by=world.worker, now=later(days=4))

    loosely_typed_number = certificate.number.lower().replace("-", " ")
    page = read_proof_page(loosely_typed_number)
    assert "与当前账本一致" in page
    assert "李**" in page
    assert world.li.name not in page

    help_session = Help.objects.get()
    later_help = create_confirmed_help(world, hours=3, starts=in_march(4, hour=14))
    claims.approve_help(row=later_help, by=world.colleague, now=later(days=4, hours=1))
    assert "真实有效。开具后又有时长入账" in read_proof_page(certificate.number)

    claims.correct_help_times(
        row=help_session,
        began=help_session.began,
        ended=help_session.began + timedelta(hours=1),
        by=world.worker,
        now=later(days=5),
    )
    assert "此后有更正" in read_proof_page(certificate.number)
    assert Client().get("/hours/proof/", {"number": "MGSW-HEM3-20E7"}).status_code == 422


def test_few_helpers_are_no_public_figure(world: World, card: Holder, monkeypatch: pytest.MonkeyPatch) -> None:  # noqa: F811
    assert totals.compute_yearly_help_totals(2026) == (None, [])
    assert "不足 10 位" in Client().get("/hours/?year=2026").content.decode()

    monkeypatch.setattr(totals, "MIN_PUBLIC_HELPERS", 1)
    overall, by_community = totals.compute_yearly_help_totals(2026)
    lis_two_hours = totals.HoursTotal(times=1, minutes=120, helpers=1)
    assert overall == lis_two_hours
    assert by_community == [("桂花新村社区", lis_two_hours)]


def test_erasing_a_holder_keeps_the_ledger_intact_and_anonymous(world: World, card: Holder) -> None:  # noqa: F811
    certificates.issue_hours_certificate(person=world.li, year=2026, by=world.worker, now=later(days=4))
    stores = {store.name: store for store in personal_data.list_personal_data_stores()}
    store = stores["timebank"]

    assert any(str(card.account) in row.text for row in store.lines(world.li))

    erasure = store.erase(world.li, world.worker, later(days=5))
    kept_postings, _reason = erasure.kept[0]
    assert erasure.gone == 4  # the card, the help and two notices about it
    assert kept_postings == 1
    assert not list(store.lines(world.li))
    assert not Holder.objects.exists()
    assert Help.objects.get().helper is None
    assert get_balance(card.account) == 120

    stores["people"].erase(world.li, world.worker, later(days=5))
    assert not Proof.objects.exists()
    assert not list_findings()


def test_ledger_is_append_only_and_tampering_without_triggers_is_detected(world: World, card: Holder) -> None:  # noqa: F811
    # The ledger's last hash is sealed with the day, and is published on the page and in the news.
    anchoring.anchor_latest_ledger_hash()
    assert Chain.objects.get(name="hours").seq == Posting.objects.count()
    checksum = record_daily_checksum(NOON.date(), now=later(days=3))
    assert '"hours"' in checksum.heads

    last_posting = Posting.objects.order_by("number").last()
    assert last_posting is not None
    assert find_last_sealed_ledger_hash() == AnchoredHead(
        day=checksum.date, rows=last_posting.number, head=last_posting.hash[:16], code=checksum.code
    )
    assert last_posting.hash[:16] in Client().get(f"/hours/?row={last_posting.number}").content.decode()

    stories = list_stories("hours", NewsPeriod(world.street.path, NOON, later(days=9)))
    assert stories
    assert last_posting.hash[:16] not in "".join(text for story in stories for text in story.text)

    # The database refuses a change; one made without the triggers is found.
    update_sql = "UPDATE timebank_row SET minutes = 999 WHERE kind = 'earn'"
    with pytest.raises(DatabaseError), transaction.atomic():
        connection.cursor().execute(update_sql)

    from mulin.core.records import appendonly

    appendonly.remove_append_only_triggers()
    connection.cursor().execute(update_sql)
    assert "内容被改动过" in "".join(list_findings())

    appendonly.install_append_only_triggers()
    assert not appendonly.list_missing_triggers()


def test_expired_help_on_hold_is_not_credited(world: World, card: Holder) -> None:  # noqa: F811
    # Li earned his card by helping Wang. When two people help each other, the hours are held for a review,
    # and they lapse if there is none within 30 days. These are held from day 4 to day 34.
    help_in_return = create_confirmed_help(
        world, hours=1, starts=in_march(5, hour=0), helper=world.wang, recipient=world.li
    )
    help_session = claims.approve_help(row=help_in_return, by=world.colleague, now=later(days=4))

    rejected_on_day_20 = claims.reject_expired_help_on_hold(now=later(days=20))
    rejected_on_day_35 = claims.reject_expired_help_on_hold(now=later(days=35))

    assert rejected_on_day_20 == 0
    assert rejected_on_day_35 == 1

    help_session.refresh_from_db()
    helpers_card = Holder.objects.get(person=world.wang)
    assert help_session.state == "refused"
    assert build_card_statement(helpers_card.account).balance == 0
    assert not list_findings()


def test_person_is_resolved_by_card_number_name_or_door(world: World, card: Holder) -> None:  # noqa: F811
    for text in (str(card.account), "李志强", "李志强 3-202"):
        assert resolve_typed_person(text, Scope(world.worker), on=later(days=3).date()).person == world.li

    wrong_door = "李志强 3-201"
    wrong_check_digit = "100061"
    for text in (wrong_door, "没有的人", wrong_check_digit, ""):
        assert resolve_typed_person(text, Scope(world.worker), on=later(days=3).date()).person is None

    assert resolve_typed_person(str(card.account), Scope(world.stranger), on=later(days=3).date()).candidates == ()


def test_the_public_page_says_that_unarranged_help_can_be_recorded(world: World) -> None:  # noqa: F811
    assert "没来得及约，可请社工补记时长。" in Client().get("/hours/").text


def test_the_rules_of_today_stand_on_the_public_page(world: World) -> None:  # noqa: F811
    now = timezone.now()

    assert "默认规则" in Client().get("/hours/").content.decode()

    # Rules that begin in two days are not shown yet.
    rule_sets.adopt_time_bank_rule_pack(
        pack="nanjing", starts_on=(now + timedelta(days=2)).date(), by=world.clerk, now=now
    )
    assert "南京" not in Client().get("/hours/").content.decode()

    # Adopting them must leave each day with exactly one set of rules. The check yields its findings, and the number of
    # rows it has read.
    findings = [step for step in checks._verify_each_day_has_rules() if not isinstance(step, int)]
    assert findings == []


def test_team_has_a_total_but_no_figures_for_its_members(world: World, card: Holder) -> None:  # noqa: F811
    team = groups.create_group(key="t", kind="team", name="桂花义工队", place=world.gh, by=world.clerk, now=NOON)
    for person in (world.li, world.wang):
        groups.add_group_member(group=team, person=person, by=world.clerk, now=NOON)

    [(listed_team, member_count, total)] = totals.compute_team_totals(2026, Group.objects.filter(pk=team.pk))

    assert listed_team == team
    assert member_count == 2
    assert total == totals.HoursTotal(times=1, minutes=120, helpers=1)
