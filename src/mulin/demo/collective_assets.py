"""Demo collective assets: the books of four villages and an estate, and one cheap lease that is renegotiated.

A `Timeline` yields the time of its next step, and acts when the demo year reaches that time. Money is in fen,
written like `18_640_00` for 18,640 yuan.
"""

from __future__ import annotations

import io
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from functools import cache
from typing import Any, NamedTuple

from PIL import Image

from mulin.apps.collective import motions
from mulin.apps.collective.actions import assets, contracts, members, payouts, rent_payments, resolutions, statements
from mulin.apps.collective.actions import books as bookkeeping
from mulin.apps.collective.models import KINDS, OPENING, Asset, Books, Contract, Payout, Stake
from mulin.apps.collective.rules import rent
from mulin.apps.deliberation import actions as deliberation
from mulin.core.dates import add_months, start_of_day, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.rules import ChannelCount
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import money
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.meeting_seeder import MeetingSeeder, sample_adult_residents
from mulin.demo.pictures import get_demo_photo

Timeline = Iterator[datetime]
OPENED_DAYS_AGO = 130
SPENDING_DAYS_AGO = OPENED_DAYS_AGO - 12
DELEGATES = 21
_DELEGATES_PRESENT = 17
_CARRIED_OUT_DAYS_AGO = 45  # when the factory's new lease is signed and the payout is paid
WALL = "村务公开栏"


class AssetSpec(NamedTuple):
    """A demo asset; `yuan_per_year` is the rent of one square metre, or of the whole if it has no area."""

    name: str
    kind: str
    square_metres: int = 0
    yuan_per_year: int = 0
    tenant: str = ""  # "{}" stands for the village's name


VILLAGE_ASSETS = (
    AssetSpec("老厂房", "building", square_metres=1200, yuan_per_year=110, tenant="{}家具厂"),
    AssetSpec("村口 1 号店面", "shop", square_metres=48, yuan_per_year=420, tenant="{}便利店"),
    AssetSpec("村口 2 号店面", "shop", square_metres=52, yuan_per_year=400, tenant="{}农资店"),
    AssetSpec("村口 3 号店面", "shop", square_metres=45, yuan_per_year=430, tenant="{}快递驿站"),
    AssetSpec("粮食仓库", "building", square_metres=380, yuan_per_year=120, tenant="{}米业"),
    AssetSpec("东鱼塘", "pond", square_metres=12_000, yuan_per_year=2, tenant="{}水产合作社"),
    AssetSpec("机动地", "land", square_metres=20_000, yuan_per_year=1, tenant="{}果蔬农场"),
    AssetSpec("一组承包田", "land", square_metres=60_000, tenant="一组农户"),
    AssetSpec("西鱼塘", "pond", square_metres=8000, yuan_per_year=2),
    AssetSpec("老小学", "building", square_metres=640),
    AssetSpec("插秧机", "machine"),
    AssetSpec("街道强村公司股份", "investment"),
)
ESTATE_ASSETS = (
    *(
        AssetSpec(f"{number} 号地面车位", "parking", yuan_per_year=2400, tenant=f"{number} 号车位的租户")
        for number in range(1, 8)
    ),
    *(AssetSpec(f"{number} 幢电梯广告位", "advert", yuan_per_year=3600, tenant="百果传媒") for number in range(1, 4)),
    AssetSpec("门卫室", "building"),
    AssetSpec("快递柜场地", "other"),
)
VALUES = {"building": 360_000, "shop": 90_000, "machine": 68_000, "investment": 200_000}  # in yuan, by kind of asset
# Every other lease's rent is paid in the demo, but these two stay unpaid. The values are the days since the rent fell
# due, by community and position in `VILLAGE_ASSETS`: LJ's 东鱼塘 and HT's 粮食仓库.
OVERDUE_RENT_DAYS = {("LJ", 5): 18, ("HT", 4): 5}
SPENT = (
    ("repairs", 18_640_00, "修路灯和排水沟"),
    ("welfare", 9_600_00, "给八十岁以上的老人过节"),
    ("running", 2_315_50, "水电和打印"),
    ("yield", 12_000_00, "存款利息和分红"),
)


@cache
def _get_notice_photo() -> bytes:
    output = io.BytesIO()
    Image.open(io.BytesIO(get_demo_photo("公告栏上贴着通知"))).reduce(2).save(output, "JPEG")
    return output.getvalue()


def _get_datetime_days_ago(stage: DemoContext, days_ago: int, hour: int = 10) -> datetime:
    return start_of_day(TODAY - timedelta(days=days_ago)) + timedelta(hours=hour)


def _build_secretary_kwargs(stage: DemoContext, code: str, now: datetime) -> dict[str, Any]:
    """Return the actor and time arguments for a demo action by the community's secretary; count the action."""
    stage.action_count += 1
    return {"by": stage.staff.viewers[f"{code.lower()}-secretary"], "now": now}


def _round_down(fen: int, *, step: int) -> int:
    return fen - fen % step


class _LeaseTerms(NamedTuple):
    starts_on: date
    years: int
    yearly_fen: int


def _compute_usual_yearly_fen(code: str, spec: AssetSpec) -> int:
    """Return an asset's rent at the community's own price level, rounded down to whole hundreds of yuan."""
    # The second letter of the community's code serves as a fixed random number, so that prices differ by community.
    price_percent = 96 + ord(code[1]) % 9  # 96 to 104
    listed_yuan = (spec.square_metres or 1) * spec.yuan_per_year
    exact_fen = listed_yuan * price_percent  # one per cent of a yuan is a fen
    return _round_down(exact_fen, step=100_00)


def _subtract_years(day: date, years: int) -> date:
    return add_months(day, -years * 12)


def _choose_latest_rent_day(code: str, order: int) -> date:
    """Return the latest anniversary of a lease, on which its yearly rent fell due."""
    # The asset's position and the first letter of the community's code scatter the days, the same way in every build.
    usual_days_ago = 20 + (order * 37 + ord(code[0])) % 100  # 20 to 119
    return TODAY - timedelta(days=OVERDUE_RENT_DAYS.get((code, order), usual_days_ago))


def _choose_lease_terms(code: str, order: int, spec: AssetSpec) -> _LeaseTerms:
    """Return a lease's start, length and rent. All but three leases run for five years and are in their third."""
    latest_rent_day = _choose_latest_rent_day(code, order)
    usual_yearly_fen = _compute_usual_yearly_fen(code, spec)

    if (code, spec.name) == ("HT", "老厂房"):  # has run out, and was let for a quarter of the usual rent
        expired_on = TODAY - timedelta(days=29)
        return _LeaseTerms(starts_on=_subtract_years(expired_on, 20), years=20, yearly_fen=30_000_00)

    if (code, spec.name) == ("HT", "村口 3 号店面"):  # let cheaply, with ten of its 18 years to go
        cheap_yearly_fen = _round_down(usual_yearly_fen, step=200_00) * 45 // 100
        return _LeaseTerms(starts_on=_subtract_years(latest_rent_day, 8), years=18, yearly_fen=cheap_yearly_fen)

    if (code, spec.name) == ("ZW", "村口 1 号店面"):  # is about to run out
        expires_on = TODAY + timedelta(days=60)
        return _LeaseTerms(starts_on=_subtract_years(expires_on, 3), years=3, yearly_fen=usual_yearly_fen)

    return _LeaseTerms(starts_on=_subtract_years(latest_rent_day, 2), years=5, yearly_fen=usual_yearly_fen)


def _build_lease(stage: DemoContext, code: str, order: int, spec: AssetSpec, village_name: str) -> Contract:
    """Build the lease of one line of an asset table; `order` is the line's position in it."""
    terms = _choose_lease_terms(code, order, spec)

    # `ground` is the legal basis. A lease with rent was signed earlier, with no resolution on record (`BEFORE`), and
    # its tenant was `found` by negotiation. Land without rent is contracted to the village's own households.
    return Contract(
        ground=Contract.Ground.BEFORE if spec.yuan_per_year else Contract.Ground.HOUSEHOLDS,
        tenant=spec.tenant.format(village_name),
        found=Contract.Found.AGREED if spec.yuan_per_year else "",
        starts_on=terms.starts_on,
        ends_on=rent.compute_term_end(terms.starts_on, terms.years),
        yearly=terms.yearly_fen,
        counts_from=TODAY - timedelta(days=OPENED_DAYS_AGO),
    )


def _build_asset(code: str, order: int, spec: AssetSpec, *, is_village: bool, where: str, keeper: str) -> Asset:
    if spec.tenant:
        state = Asset.State.LET
    elif spec.square_metres:
        state = Asset.State.IDLE
    else:
        state = Asset.State.USED

    value_in_yuan = VALUES.get(spec.kind, 0) if is_village else 0
    return Asset(
        code=f"{code}{order + 1:03}",
        name=spec.name,
        kind=spec.kind,
        area=spec.square_metres * 100,  # stored in hundredths of a square metre
        fen=value_in_yuan * 100,
        where=where,
        state=state,
        keeper=keeper,
    )


def _open_collective_account_books(stage: DemoContext, code: str, now: datetime) -> Books:
    """Open a village's or an estate's books with their assets, leases and balance, and a village's members."""
    home = stage.places.communities[code]
    action_kwargs = _build_secretary_kwargs(stage, code, now)
    secretary_name = action_kwargs["by"].name
    is_village = home.kind == "village"
    place = home if is_village else Place.objects.filter(parent=home, kind="compound").earliest("path")
    name, kind = ("股份经济合作社", "collective") if is_village else ("业主委员会", "owners")
    books = bookkeeping.open_account_books(place=place, kind=kind, name=place.name + name, **action_kwargs)

    specs = VILLAGE_ASSETS if is_village else ESTATE_ASSETS
    new_assets = [
        _build_asset(code, order, spec, is_village=is_village, where=place.name, keeper=secretary_name)
        for order, spec in enumerate(specs)
    ]
    let_orders = [order for order, asset in enumerate(new_assets) if asset.state == Asset.State.LET]
    assets.save_assets(books=books, rows=new_assets, **action_kwargs)

    village_name = home.name[:2]  # without the word for village
    leases = [
        (_build_lease(stage, code, order, specs[order], village_name), [new_assets[order]]) for order in let_orders
    ]
    contracts.create_contracts(books=books, contracts=leases, **action_kwargs)

    opening_fen = 286_400_00 if is_village else 41_250_00
    opening = money.MoneyLineInput(OPENING, opening_fen, to_local_date(now), incoming=True)
    bookkeeping.record_income_and_spending(books=books, sums=[opening], **action_kwargs)

    if is_village:
        appoint_to_office(
            group=books.group, title="理事长", holder_name=secretary_name, starts_on=to_local_date(now), **action_kwargs
        )
        members.admit_members(books=books, rows=_build_stakes(stage, home), **action_kwargs)
    return books


def _build_stakes(stage: DemoContext, village: Place) -> list[Stake]:
    """Build the shares of a reform six years ago: for everybody born before it, and for the collective itself."""
    reform_day = date(TODAY.year - 6, 1, 1)
    residents = Person.objects.filter(place_path__startswith=village.path, left_on=None)
    # Each door is one household. A resident whose place is the village itself has no door, and so no household.
    doors = dict.fromkeys(residents.exclude(place=village).order_by("pk").values_list("place_path", flat=True))
    households = {path: f"{number:04}" for number, path in enumerate(doors, start=1)}

    stakes = []
    for person in residents.only("uuid", "name", "birth_year", "place_path", "left_on").order_by("pk"):
        birth_year = person.birth_year or 0
        if birth_year >= reform_day.year:
            continue

        was_adult = birth_year < reform_day.year - 18
        stakes.append(
            Stake(
                person=person,
                name=person.name,
                shares=1000 if was_adult else 500,
                starts_on=reform_day,
                why="股份制改革",
                household=households.get(person.place_path, ""),
            )
        )

    # `admit_members` makes each household's first member its payee, so the adults, who have more shares, go first.
    stakes.sort(key=lambda stake: -stake.shares)
    stakes.append(Stake(name="集体股", kind=Stake.Kind.COLLECTIVE, shares=20_000, starts_on=reform_day, why="章程"))
    return stakes


class _RentPayment(NamedTuple):
    """A row for `record_rent_payments`; without a `payer`, the tenant paid."""

    contract: Contract
    due_on: date
    fen: int
    paid_on: date
    payer: str = ""
    receipt: bytes | None = None


def _collect_due_rent(stage: DemoContext, code: str, books: Books, now: datetime) -> None:
    """Record the payment of rent that has fallen due, except on the overdue leases."""
    overdue_assets = [VILLAGE_ASSETS[order].name for home, order in OVERDUE_RENT_DAYS if home == code]
    due_contracts = (
        books.contracts.filter(next_due__lte=to_local_date(now)).exclude(what__in=overdue_assets).order_by("pk")
    )

    payments = []
    for contract in due_contracts:
        instalment = next(rent.list_instalments(contract.terms, contract.next_due))
        payments.append(_RentPayment(contract, due_on=instalment.day, fen=instalment.fen, paid_on=instalment.day))

    if payments:
        rent_payments.record_rent_payments(books=books, payments=payments, **_build_secretary_kwargs(stage, code, now))


def _choose_posting_day(stage: DemoContext, quarter_end: date) -> date:
    """Return the day on which a quarter's statement is posted: normally three days after the quarter's end."""
    usual_day = quarter_end + timedelta(days=3)
    # A timeline's steps must be in time order and in the past, and the step before the statements is the spending.
    spending_day = TODAY - timedelta(days=SPENDING_DAYS_AGO)
    earliest_day = spending_day + rent.DAY
    yesterday = TODAY - rent.DAY
    return min(max(usual_day, earliest_day), yesterday)


def seed_collective_account_books(stage: DemoContext, code: str) -> Timeline:
    """Open a village's or an estate's books and post a statement for each quarter, the current one yesterday."""
    yield (now := _get_datetime_days_ago(stage, OPENED_DAYS_AGO))
    with write_to_register(by=SYSTEM, now=now):
        books = _open_collective_account_books(stage, code, now)

    yield (now := _get_datetime_days_ago(stage, SPENDING_DAYS_AGO))
    money_lines = [
        money.MoneyLineInput(
            kind,
            fen,
            to_local_date(now),
            incoming=KINDS[kind].incoming,
            what=description,
            receipt=_get_notice_photo() if index == 0 else None,
        )
        for index, (kind, fen, description) in enumerate(SPENT)
    ]
    bookkeeping.record_income_and_spending(books=books, sums=money_lines, **_build_secretary_kwargs(stage, code, now))

    yesterday = TODAY - rent.DAY
    opened_on = to_local_date(_get_datetime_days_ago(stage, OPENED_DAYS_AGO))
    first_day, last_day = rent.get_accounting_period(opened_on, months=3)
    while first_day <= yesterday:
        posting_day = _choose_posting_day(stage, last_day)
        yield (now := start_of_day(posting_day) + timedelta(hours=15))
        action_kwargs = _build_secretary_kwargs(stage, code, now)
        posting_place = WALL if books.has_members else "小区大门口"
        with write_to_register(**action_kwargs):
            _collect_due_rent(stage, code, books, now)
            statement = statements.create_account_statement(
                books=books, first=first_day, last=min(last_day, yesterday), **action_kwargs
            )
            statements.record_statement_posting(
                statement=statement,
                on=to_local_date(now),
                where=posting_place,
                photo=_get_notice_photo(),
                **action_kwargs,
            )

        first_day, last_day = rent.get_accounting_period(last_day + rent.DAY, months=3)


def _draft_contract(books: Books, asset: str, action_kwargs: dict[str, Any], years: int, **terms: Any) -> Contract:
    contract = Contract(ends_on=rent.compute_term_end(terms["starts_on"], years), **terms)
    let_assets = [books.assets.get(name=asset)]
    (draft,) = contracts.create_contracts(books=books, contracts=[(contract, let_assets)], **action_kwargs)
    return draft


def _get_collective_account_books(stage: DemoContext, code: str) -> Books:
    return Books.objects.get(place_path=stage.places.communities[code].path)


def seed_unapproved_lease(stage: DemoContext) -> Timeline:
    """Seed a cheap 15-year pond lease that is refused without a resolution, and a small hire that passes."""
    yield (now := _get_datetime_days_ago(stage, 6))
    books = _get_collective_account_books(stage, "LJ")
    action_kwargs = _build_secretary_kwargs(stage, "LJ", now)
    today = to_local_date(now)

    thresholds: dict[str, Any] = {"small_fen": 5000_00, "source": "演示用的数字，不是哪个省的规定"}
    bookkeeping.create_local_finance_thresholds(
        starts_on=today, by=stage.staff.get_office_member(0), now=now, **thresholds
    )

    signing_kwargs: dict[str, Any] = {
        "signed_on": today,
        "starts_on": TODAY + timedelta(days=40),
        "paper": _get_notice_photo(),
        **action_kwargs,
    }
    terms = {"starts_on": signing_kwargs["starts_on"], "found": Contract.Found.AGREED}
    pond = _draft_contract(books, "西鱼塘", action_kwargs, years=15, tenant="菱角垂钓园", yearly=8000_00, **terms)
    try:
        # Meant to be refused: the lease needs a resolution, so it is put to the members instead.
        contracts.sign_contract(contract=pond, **signing_kwargs)
    except Refusal:
        resolutions.propose_draft_to_meeting(row=pond, procedure="member_assembly", **action_kwargs)

    machine = _draft_contract(books, "插秧机", action_kwargs, years=1, tenant="菱角农机服务队", yearly=3000_00, **terms)
    contracts.sign_contract(contract=machine, minutes="理事会记录本第 7 页", minutes_on=today, **signing_kwargs)


def _seed_factory_rent_meeting(stage: DemoContext, old_lease: Contract) -> Iterator[datetime]:
    talk = MeetingSeeder(stage, "HT", _get_datetime_days_ago(stage, 104, hour=19))
    people = sample_adult_residents(stage, "HT", count=5, key="factory")
    yield (now := _get_datetime_days_ago(stage, 110))
    talk.create_meeting("talk", "老厂房该租多少钱", now)
    with talk.batch_writes(now):
        talk.add_agenda_items([old_lease.thread.number], "hear", now)
        talk.announce_meeting("村文化礼堂", "老厂房的合同快到期了。租金是附近的四分之一，请大家来说说。", now)

    yield (now := talk.begins)
    with talk.batch_writes(now):
        seats = talk.sign_in_attendees(people, now)
        talk.open_meeting_session(now)
        talk.record_speech(
            seats[0], "against", "隔壁村一样的厂房一平方米一百多，我们才二十五。不能再照老价钱签二十年。", now
        )
        talk.record_item_outcome(1, "照附近的价钱重新谈，最多签五年，交成员代表大会表决。", now)

    talk.close_meeting(now + timedelta(hours=1))
    yield (now := now + timedelta(hours=15))
    talk.post_drafted_minutes(now, signed=talk.seats)


def _pass_resolution(sitting: MeetingSeeder, item: int, text: str, seats: list[Any], now: datetime) -> str:
    motion_kwargs: dict[str, Any] = {"number": sitting.number, "by": sitting.by, "now": now}
    motion = deliberation.propose_motion(item=item, text=text, mover=seats[0], **motion_kwargs).uuid
    deliberation.second_motion(motion=motion, seat=seats[1], **motion_kwargs)
    deliberation.close_debate(motion=motion, **motion_kwargs)
    show_of_hands = ChannelCount("hand", yes=len(seats) - 1, no=1, abstain=0)
    deliberation.record_vote_count(motion=motion, counts=[show_of_hands], **motion_kwargs)
    sitting.record_item_outcome(item, f"通过：{text}", now)
    return deliberation.create_resolution(motion=motion, **motion_kwargs).thread.number


def _draft_factory_lease(books: Books, old_lease: Contract, starts_on: date, action_kwargs: dict[str, Any]) -> Contract:
    """Draft the five-year lease that follows the old factory's, citing the talk at which its rent was discussed."""
    talk = books.group.place.meetings.filter(agenda__about=old_lease.thread.number, kind="talk").get()
    return _draft_contract(
        books,
        "老厂房",
        action_kwargs,
        years=5,
        starts_on=starts_on,
        because=talk.thread.number,
        tenant=old_lease.tenant,
        yearly=126_000_00,
        months=6,  # between payments
        rise=300,  # in hundredths of a per cent
        found=Contract.Found.RENEWED,
    )


def _draft_payout_plan(stage: DemoContext, books: Books, now: datetime, action_kwargs: dict[str, Any]) -> Payout:
    """Draft last year's payout, and post the list of members."""
    plan = payouts.create_payout_plan(
        books=books,
        title="上年度收益分配",
        fen=168_000_00,
        reserve=33_600_00,
        welfare=16_800_00,
        pay_on=TODAY - timedelta(days=_CARRIED_OUT_DAYS_AGO),
        **action_kwargs,
    )
    member_statement = statements.create_member_statement(books=books, **action_kwargs)
    statements.record_statement_posting(
        statement=member_statement, on=to_local_date(now), where=WALL, photo=_get_notice_photo(), **action_kwargs
    )
    return plan


def _call_delegates_meeting(
    stage: DemoContext, number: str, delegates: list[Person], now: datetime, action_kwargs: dict[str, Any]
) -> MeetingSeeder:
    """Call the members' meeting `number`, to be held by their delegates instead of by all members."""
    sitting = MeetingSeeder(stage, "HT", _get_datetime_days_ago(stage, 70, hour=19), number)
    with sitting.batch_writes(now):
        meetings.call_meeting(
            number=number, starts_at=sitting.begins, room="村文化礼堂", procedure="member_delegates", **action_kwargs
        )
        sitting.add_to_roll(delegates, "representative", now)
        meetings.record_notice_posted(number=number, posted_at=now, where=WALL, **action_kwargs)
    return sitting


def _vote_on_lease_and_payout(
    sitting: MeetingSeeder, delegates: list[Person], new_lease: Contract, plan: Payout
) -> list[str]:
    """Pass both drafts, and return the numbers of their resolutions."""
    now = sitting.begins
    # Item 1 is the expiring lease, 2 the new one and 3 the payout.
    with sitting.batch_writes(now):
        seats = sitting.sign_in_attendees(delegates[:_DELEGATES_PRESENT], now)
        sitting.open_meeting_session(now)
        sitting.record_item_outcome(1, "不照老合同续签，见下一个议题。", now)
        lease_resolution = _pass_resolution(sitting, 2, motions.format_draft_motion(new_lease), seats, now)
        payout_resolution = _pass_resolution(sitting, 3, motions.format_draft_motion(plan), seats, now)
    return [lease_resolution, payout_resolution]


def _carry_out_resolutions(
    stage: DemoContext, numbers: list[str], new_lease: Contract, plan: Payout, *, starts_on: date, now: datetime
) -> None:
    """Put the resolutions in force, then sign the lease and pay the payout, which closes their duties."""
    action_kwargs = _build_secretary_kwargs(stage, "HT", now)
    for number in numbers:
        deliberation.put_resolution_in_force(number=number, **action_kwargs)

    day = TODAY - timedelta(days=_CARRIED_OUT_DAYS_AGO)
    contracts.sign_contract(
        contract=new_lease, signed_on=day, starts_on=starts_on, paper=_get_notice_photo(), **action_kwargs
    )
    payouts.record_payout_payment(payout=plan, on=day, **action_kwargs)


def seed_renegotiated_lease(stage: DemoContext) -> Timeline:
    """Seed the re-letting of an old factory at four times the rent, and a payout voted by the delegates."""
    yield _get_datetime_days_ago(stage, 111)
    books = _get_collective_account_books(stage, "HT")
    delegates = sample_adult_residents(stage, "HT", DELEGATES, "delegates")
    if len(delegates) < DELEGATES:  # a demo with few residents
        return

    old_lease = books.contracts.get(what="老厂房")
    yield from _seed_factory_rent_meeting(stage, old_lease)

    yield (drafted_at := _get_datetime_days_ago(stage, 90))
    action_kwargs = _build_secretary_kwargs(stage, "HT", drafted_at)
    starts_on = old_lease.ends_on + rent.DAY
    resolutions.put_expiring_contracts_on_agenda(now=drafted_at)
    new_lease = _draft_factory_lease(books, old_lease, starts_on, action_kwargs)
    plan = _draft_payout_plan(stage, books, drafted_at, action_kwargs)

    # The expiring lease is already on the agenda of the members' next meeting, and both drafts join it there.
    resolutions.propose_draft_to_meeting(row=new_lease, procedure="member_assembly", **action_kwargs)
    meeting = resolutions.propose_draft_to_meeting(row=plan, procedure="member_assembly", **action_kwargs)
    sitting = _call_delegates_meeting(stage, meeting.thread.number, delegates, drafted_at, action_kwargs)

    yield sitting.begins
    resolution_numbers = _vote_on_lease_and_payout(sitting, delegates, new_lease, plan)

    yield (closed_at := sitting.begins + timedelta(hours=1))
    sitting.close_meeting(closed_at)

    yield (posted_at := _get_datetime_days_ago(stage, 69))
    sitting.post_drafted_minutes(posted_at, signed=sitting.seats)
    for number in resolution_numbers:
        deliberation.post_resolution(number=number, where=WALL, **_build_secretary_kwargs(stage, "HT", posted_at))

    yield (carried_out_at := _get_datetime_days_ago(stage, _CARRIED_OUT_DAYS_AGO))
    _carry_out_resolutions(stage, resolution_numbers, new_lease, plan, starts_on=starts_on, now=carried_out_at)


def seed_collective_assets(stage: DemoContext, communities: set[str]) -> Iterator[Timeline]:
    """Yield the collective asset timelines of the given communities."""
    for code in ("HT", "LJ", "ZW", "CP", "GH"):
        if code in communities:
            yield seed_collective_account_books(stage, code)
    if "HT" in communities:
        yield seed_renegotiated_lease(stage)
    if "LJ" in communities:
        yield seed_unapproved_lease(stage)
