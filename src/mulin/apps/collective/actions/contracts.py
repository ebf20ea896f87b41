"""Actions to draft, sign and end contracts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import date, datetime

from django.db.models import F
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import queries
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.board_text import format_yuan
from mulin.apps.collective.models import Amendment, Asset, Books, Contract, LocalRule
from mulin.apps.collective.rules import law, rent
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import add_months, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_office_holders
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.meetings import queries as meetings
from mulin.core.meetings.models import Meeting
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.normalization import build_name_key
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from mulin.core.refusals import Refusal, require

State = Contract.State
Ground = Contract.Ground
ContractWithAssets = tuple[Contract, Sequence[Asset]]
OLDEST = date(1950, 1, 1)
LONGEST_LISTED = 100  # years, for any contract
MOST_FEN = 10**15  # of a yearly rent
_MAX_TEXT_LENGTH = 120  # of `Contract.what` and `Amendment.dropped_why`


class ContractValidator:
    """A validator of contracts against a group's signed leases and its current board members."""

    def __init__(self, books: Books, today: date) -> None:
        self.books = books
        self.today = today
        self.board_member_names = [office.holder_name for office in list_office_holders(books.group, today)]
        self.leases_by_asset: dict[int, list[Contract]] = defaultdict(list)  # signed ones, by the asset's id
        for contract in books.contracts.filter(state=State.SIGNED).annotate(asset=F("assets")).select_related("thread"):
            self.leases_by_asset[contract.asset].append(contract)

    def validate_and_reserve(self, contract: Contract, assets: Sequence[Asset]) -> None:
        """Refuse an invalid contract; otherwise fill in its derived fields and mark its assets as leased."""
        require(assets, _("请选择租赁资产。"))
        require(OLDEST <= contract.starts_on < contract.ends_on, _("到期日期须晚于起始日期。"))
        require(contract.ends_on.year - contract.starts_on.year <= LONGEST_LISTED, _("请核对起止日期的年份。"))
        require(
            rent.compute_yearly_rent(contract.terms, contract.ends_on) < MOST_FEN,
            _("按此递增方式计算的租金过高，请核对。"),
        )
        require_plausible_first_due_date(contract)
        self._validate_legal_basis(contract, assets)

        # An import may enter an old contract as void (`DROPPED`) from the start. That leaves its assets free.
        reserved_assets = [] if contract.state == State.DROPPED else assets
        for asset in reserved_assets:
            for other_contract in self.leases_by_asset[asset.pk]:
                if other_contract.starts_on < contract.ends_on and contract.starts_on < other_contract.ends_on:
                    raise Refusal(_describe_lease_overlap(asset, contract, other_contract))

        self._fill_derived_fields(contract, assets)
        for asset in reserved_assets:
            self.leases_by_asset[asset.pk].append(contract)

    def _fill_derived_fields(self, contract: Contract, assets: Sequence[Asset]) -> None:
        """Set the books and the board member behind the tenant; a new contract also copies from its assets."""
        contract.books = self.books
        contract.place_path = self.books.place_path
        if contract.pk is None:
            contract.what = truncate_text("、".join(asset.name for asset in assets), _MAX_TEXT_LENGTH)
            kinds = {asset.kind for asset in assets}
            contract.kind = kinds.pop() if len(kinds) == 1 else ""
            areas = [asset.area for asset in assets]
            contract.area = sum(areas) if all(areas) else 0

        if not contract.insider:
            contract.insider = self._find_board_member_in(contract.tenant)

    def _find_board_member_in(self, tenant: str) -> str:
        """Return the first board member whose name, of two characters or more, is part of the tenant's, or ""."""
        tenant_key = build_name_key(tenant)
        for name in self.board_member_names:
            name_key = build_name_key(name)
            if len(name_key) > 1 and name_key in tenant_key:
                return name
        return ""

    def _validate_legal_basis(self, contract: Contract, assets: Sequence[Asset]) -> None:
        if contract.ground == Ground.HOUSEHOLDS:
            is_farmland = all(asset.kind in {Asset.Kind.LAND, Asset.Kind.POND} for asset in assets)
            require(is_farmland and self.books.has_members, _("家庭承包仅适用于村集体的土地和水面。"))
        elif contract.ground == Ground.BEFORE:  # signed before the books were opened
            if (contract.signed_on or contract.starts_on) > self.books.opened_on:
                message = _("建账日期为%(day)s，此后签订的合同不能补录。请起草合同，待决议生效后签订。")
                raise Refusal(message % {"day": format_full_date(self.books.opened_on)})
        else:
            message = _("租期不得超过二十年（《民法典》第 705 条），到期日期最迟为%(day)s。")
            latest_end = rent.compute_term_end(contract.starts_on, rent.LONGEST_YEARS)
            require(not rent.exceeds_legal_term(contract.terms), message % {"day": format_full_date(latest_end)})
            require(all(asset.state != Asset.State.GONE for asset in assets), _("已处置的资产不能出租。"))


def require_plausible_first_due_date(contract: Contract) -> None:
    """Refuse a day that cannot be the first period's, as when this year's was typed for an old contract."""
    if contract.first_due_on is None:
        return

    earliest = add_months(contract.starts_on, -12)
    period_end = rent.get_first_period_end(contract.starts_on, contract.ends_on, contract.months)
    latest = add_months(period_end + rent.DAY, 1) - rent.DAY
    message = _("首期交租日期须在%(first)s至%(last)s之间。请填写合同第一期租金的应交日期，以后各期会自动顺延。")
    limits = {"first": format_full_date(earliest), "last": format_full_date(latest)}
    require(earliest <= contract.first_due_on <= latest, message % limits)


def truncate_text(text: str, most: int) -> str:
    return text if len(text) <= most else f"{text[: most - 1]}…"


def _describe_lease(contract: Contract) -> str:
    tenant = f"{contract.thread.number} {contract.tenant}" if contract.pk else contract.tenant
    return _("%(tenant)s（%(first)s至%(last)s）") % {
        "tenant": tenant,
        "first": format_full_date(contract.starts_on),
        "last": format_full_date(contract.ends_on),
    }


def _describe_lease_overlap(asset: Asset, contract: Contract, other_contract: Contract) -> str:
    return _("“%(asset)s”的两份合同租期重叠：%(one)s和%(other)s。") % {
        "asset": asset.name,
        "one": _describe_lease(contract),
        "other": _describe_lease(other_contract),
    }


def compute_rent_tracking_start(contract: Contract, paid_through: date | None, today: date) -> date:
    """Return the day from which an old contract's rent is tracked: `paid_through`, if that is known.

    Otherwise, only the rent that falls due from today on is tracked, which may be that of a period that has begun.
    """
    if paid_through is not None:
        _require_period_boundary(contract, paid_through)
        return paid_through
    if contract.first_due_on is None:
        return today

    instalments = rent.list_instalments(contract.terms)
    return next((instalment.day for instalment in instalments if instalment.due_on >= today), today)


def _require_period_boundary(contract: Contract, paid_through: date) -> None:
    """Refuse a `paid_through` in the middle of a rent period.

    An instalment is tracked only if its period's first day (`day`) is on or after `paid_through`.
    So with quarterly rent, 31 March and 1 April both make the second quarter the first one owed. 2 April is refused,
    because the unpaid rest of that quarter would never be tracked.
    """
    # `contract.months` is the length of a rent period, or 0 if the whole rent is paid at once. The list starts more
    # than one period back, so that it has the instalment that covers `paid_through`.
    since = add_months(paid_through, -contract.months - 1) if contract.months else None
    for instalment in rent.list_instalments(contract.terms, since):
        is_in_mid_period = instalment.day < paid_through < instalment.last_day  # neither its first day nor its last
        if is_in_mid_period:
            message = _("“已交至”须为某一期的最后一天，如%(one)s或%(other)s。部分交纳的租金，请在登记合同后另行登记。")
            previous_end = instalment.day - rent.DAY
            raise Refusal(
                message % {"one": format_full_date(previous_end), "other": format_full_date(instalment.last_day)}
            )
        if instalment.day >= paid_through:
            return  # the remaining periods begin later still


def update_next_rent_due_date(contract: Contract, paid: dict[date, int]) -> None:
    """Set a contract's `next_due` to its first due date not paid in full. The caller saves the row."""
    contract.next_due = queries.find_next_due_date(contract, paid)


def _build_contract_terms_payload(contract: Contract) -> dict[str, int | str]:
    """Return a contract's terms for a register entry, so that anybody can recompute the rent."""
    days = {name: str(getattr(contract, name) or "") for name in ("starts_on", "ends_on", "counts_from")}
    amounts = {
        name: getattr(contract, name) for name in ("yearly", "months", "rise", "rise_years", "rise_fen", "arrears")
    }
    if contract.first_due_on:
        days["first_due_on"] = contract.first_due_on.isoformat()
    return days | amounts


def compute_arrears_before_rent_tracking(contract: Contract, arrears: int, today: date) -> int:
    """Return the part of an old contract's rent arrears that predates the tracked instalments.

    `arrears` is the total owed today, as the bookkeeper entered it, and `contract.counts_from` is the day up to which
    rent was paid (已交至). Instalments that have fallen due since that day are tracked as unpaid already, so they are
    deducted. For example, of 5,000 entered, with two overdue instalments of 2,000, only 1,000 is carried over.
    """
    if not arrears:
        return 0

    instalments = rent.list_instalments(contract.terms, contract.counts_from)
    tracked_arrears = rent.compute_rent_balance(instalments, paid={}, day=today - rent.DAY).owed

    message = _(
        "按“已交至”计算，欠租为 %(owed)s，高于所填金额，请核对。如已部分交纳，请将欠租留空，登记合同后再登记该笔租金。"
    )
    require(arrears >= tracked_arrears, message % {"owed": format_yuan(tracked_arrears)})
    is_paid_ahead = contract.counts_from is not None and contract.counts_from > today
    require(not is_paid_ahead, _("租金已交至今天之后，不应有欠租，请核对。"))
    return arrears - tracked_arrears


def _require_tenant_present(contract: Contract, on: date, by: Viewer) -> None:
    require_named_people_present(contract.tenant, place_path=contract.place_path, on=on, by=by)


def create_contracts(
    *,
    books: Books,
    contracts: Sequence[ContractWithAssets],
    by: Viewer,
    now: datetime,
    key: str = "",
    is_import: bool = False,
) -> list[Contract]:
    """Save and number contracts: new ones as drafts, earlier ones and household land contracts as signed.

    An import holds only contracts that were signed earlier, and cannot answer a question about a tenant.
    """
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return list(books.contracts.filter(thread__number=locked.earlier_result))

        validator = ContractValidator(books, locked.today)
        for contract, assets in contracts:
            validator.validate_and_reserve(contract, assets)
            if contract.state != State.DROPPED:
                contract.state = State.DRAFT if contract.ground == Ground.RESOLUTION else State.SIGNED
            if not is_import:
                agreed_on = locked.today if contract.state == State.DRAFT else contract.signed_on or contract.starts_on
                _require_tenant_present(contract, agreed_on, by)

            contract.arrears_on = locked.today if contract.arrears else None
            update_next_rent_due_date(contract, paid={})

        new_contracts = [contract for contract, _assets in contracts]
        threads = locked.open_threads(
            "contract", ((f"{contract.what}的合同", contract.state) for contract in new_contracts)
        )
        for contract, thread in zip(new_contracts, threads, strict=True):
            contract.thread = thread

        Contract.objects.bulk_create(new_contracts, batch_size=200)
        link_model = Contract.assets.through
        link_model.objects.bulk_create(
            link_model(contract_id=contract.pk, asset_id=asset.pk) for contract, assets in contracts for asset in assets
        )
        for contract in new_contracts:
            verb = "contract_drafted" if contract.state == State.DRAFT else "contract_listed"
            locked.record_row_hashes(contract.thread, verb, [contract], terms=_build_contract_terms_payload(contract))

    return new_contracts


def is_small_contract(contract: Contract, rule: LocalRule) -> bool:
    """Return whether a contract is cheap and short enough for board minutes to replace a resolution."""
    is_short = contract.ends_on <= rent.compute_term_end(contract.starts_on, rule.small_years)
    if not rule.small_fen or not is_short:
        return False

    total_rent = sum(instalment.fen for instalment in rent.list_instalments(contract.terms))
    return total_rent <= rule.small_fen


def _has_conflicted_board_member_recused(contract: Contract) -> bool:
    """Return whether the board member linked to the tenant declared a conflict on the contract's item."""
    meeting = Meeting.objects.get(thread__number=contract.meeting)
    conflicted_seats = [
        seat_uuid
        for seat_uuid, seat in meetings.load_meeting_state(meeting).seats.items()
        if contract.item in seat.conflicts
    ]
    return any(
        build_name_key(attendee.name) == build_name_key(contract.insider)
        for attendee in meeting.attendance.filter(uuid__in=conflicted_seats)
    )


def _approve_by_board_minutes(contract: Contract, minutes: str, minutes_on: date | None, today: date) -> date:
    """Set board minutes as a small contract's legal basis and return their date. The caller saves the contract."""
    if not minutes or minutes_on is None or minutes_on > today:
        raise Refusal(_("小额合同须以理事会或业委会纪要为依据，请填写会议日期和纪要名称。"))

    contract.ground = Ground.MINUTES
    contract.minutes = minutes
    contract.decided_on = minutes_on
    return minutes_on


def _require_signing_approval(
    locked: BooksTransaction, contract: Contract, minutes: str, minutes_on: date | None, *, minutes_show_recusal: bool
) -> date:
    """Return the day on which a contract was approved; refuse if it was not.

    A draft is approved by a meeting's resolution, and `contract.in_force_on` is the day that resolution took effect.
    Without one, board minutes can approve a small contract. Either way, a board member who is behind the tenant
    (`contract.insider`) must have stood aside from the decision.
    """
    resolution_in_force_on = contract.in_force_on
    if resolution_in_force_on:
        approved_on = resolution_in_force_on
        has_recused = bool(contract.insider) and _has_conflicted_board_member_recused(contract)
    else:
        approved_on = _approve_by_board_minutes(contract, minutes, minutes_on, locked.today)
        has_recused = minutes_show_recusal

    message = _("%(name)s在本组织任职，又与承租方有关联。纪要中须写明其已回避，才能签订合同。")
    require(has_recused or not contract.insider, message % {"name": contract.insider})
    return approved_on


def require_contract_signable(contract: Contract, today: date) -> None:
    """Refuse to sign anything but a draft that a meeting has approved, or that is small enough for board minutes."""
    require(contract.state == State.DRAFT, _("该合同已签订或已作废。"))
    require(
        contract.in_force_on or is_small_contract(contract, LocalRule.get_in_force(today)),
        _("该合同尚无生效决议，不能签订。请先提交会议表决。"),
    )


def sign_contract(
    *,
    contract: Contract,
    signed_on: date,
    starts_on: date,
    paper: bytes,
    by: Viewer,
    now: datetime,
    minutes: str = "",
    minutes_on: date | None = None,
    aside: bool = False,
    key: str = "",
) -> None:
    """Record the signing of a draft contract. The start may be later than drafted; the end stays.

    `paper` is the signed copy. `aside` states that the board member behind the tenant stood aside from the decision.
    """
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_contract_signable(contract, locked.today)
        require_actor_not_tenant(contract, by)
        require(signed_on <= locked.today, _("签订日期不能晚于今天。"))
        require(starts_on >= contract.starts_on, _("起始日期不能早于草案中的日期。"))
        contract.starts_on = starts_on
        ContractValidator(locked.books, locked.today).validate_and_reserve(contract, list(contract.assets.all()))

        approved_on = _require_signing_approval(locked, contract, minutes, minutes_on, minutes_show_recusal=aside)
        message = _("合同不得倒签：签订日期和起始日期均不能早于批准日期（%(day)s）。")
        require(min(signed_on, starts_on) >= approved_on, message % {"day": format_full_date(approved_on)})

        _require_tenant_present(contract, signed_on, by)

        contract.state = State.SIGNED
        contract.signed_on = signed_on
        update_next_rent_due_date(contract, paid={})
        paper_hash = _attach_signed_copy(contract, paper, now)
        locked.save_with_entry(
            contract,
            "contract_signed",
            paper=paper_hash,
            terms=_build_contract_terms_payload(contract),
            on=signed_on.isoformat(),
        )


def _attach_signed_copy(contract: Contract, paper: bytes, now: datetime) -> str:
    """Attach a contract's signed copy for staff only, as it bears identity numbers; return its hash."""
    contract.paper = attachments.create_attachment(
        contract.thread, paper, role="contract", audience=Attachment.STAFF, now=now
    )
    return contract.paper.sha256


def require_no_signed_copy(contract: Contract) -> None:
    """Refuse to replace a contract's signed copy."""
    require(contract.paper is None, _("合同原件已上传，不能更换。"))


def upload_signed_copy(*, contract: Contract, paper: bytes, by: Viewer, now: datetime, key: str = "") -> None:
    """Attach the signed copy to a contract that was entered without one."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            require_no_signed_copy(contract)
            locked.save_with_entry(contract, "contract_filed", paper=_attach_signed_copy(contract, paper, now))


def require_contract_voidable(contract: Contract, paid: Mapping[date, int]) -> None:
    """Refuse to void a contract unless it is a draft, or was entered as signed and is neither paid nor amended."""
    if contract.state == State.DRAFT:
        return

    require(not contract.amendments.filter(state=Amendment.State.APPLIED).exists(), _("经会议变更的合同不能作废。"))
    was_listed = contract.ground in {Ground.BEFORE, Ground.HOUSEHOLDS}  # entered as signed, without a draft
    require(was_listed and not any(paid.values()), _("已签订或已收取租金的合同不能作废，只能提前终止。"))


def void_contract(*, contract: Contract, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Void a draft, or an old contract that was entered by mistake and has no rent paid."""
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay or contract.state == State.DROPPED:
            return

        require_contract_voidable(contract, queries.get_rent_paid(contract))
        if contract.state == State.SIGNED:
            days_listed = (locked.today - to_local_date(contract.thread.opened_at)).days
            if days_listed > law.MISTAKE_DAYS:  # until then, even its tenant may void it as a mistake
                require_actor_not_tenant(contract, by)

        contract.state = State.DROPPED
        contract.why = why
        contract.next_due = None
        drop_pending_amendment(locked, contract, why)
        locked.save_with_entry(contract, "contract_dropped")


def drop_pending_amendment(locked: BooksTransaction, contract: Contract, reason: str) -> None:
    """Drop a contract's pending amendment, if it has one."""
    amendment = queries.find_pending_amendment(contract)
    if amendment:
        amendment.state = Amendment.State.DROPPED
        amendment.dropped_why = reason[:_MAX_TEXT_LENGTH]
        amendment.save()
        locked.record_row_hashes(contract.thread, "amendment_dropped", [amendment], order=amendment.order, why=reason)


def find_overlapping_lease(contract: Contract, ends_on: date) -> Contract | None:
    """Return another lease of the same assets that would overlap if this contract ran until `ends_on`."""
    other_leases = Contract.objects.filter(assets__contracts=contract, state=State.SIGNED).exclude(pk=contract.pk)
    return (
        other_leases.filter(starts_on__lt=ends_on, ends_on__gt=contract.starts_on).order_by("starts_on", "pk").first()
    )


def require_no_overlapping_lease(contract: Contract, ends_on: date) -> None:
    """Refuse an end date that would overlap another lease of the contract's assets."""
    if rival_lease := find_overlapping_lease(contract, ends_on):
        message = _("该资产自%(day)s起已租给%(tenant)s（%(number)s），租期不能与之重叠。")
        raise Refusal(
            message
            % {
                "day": format_full_date(rival_lease.starts_on),
                "tenant": rival_lease.tenant,
                "number": rival_lease.thread.number,
            }
        )


def require_end_changeable(contract: Contract, today: date) -> None:
    """Refuse to move the end of a contract that is not signed, or that ran its term a month ago or more."""
    require(contract.state == State.SIGNED, _("终止日期须在租期内。"))
    was_terminated = contract.ends_on != queries.get_agreed_end_date(contract)
    require(was_terminated or contract.ends_on > rent.get_public_arrears_cutoff(today), _("终止日期不能早于一个月前。"))


def terminate_contract(*, contract: Contract, on: date, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Make `on` a signed contract's last day. Rent is owed up to that day.

    For example, a contract was agreed to run until 31 December. With 30 June, this terminates it early. Calling it
    again with 31 July corrects that termination, and calling it with 31 December undoes it.
    """
    with books_transaction(contract.books, contract, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_actor_not_tenant(contract, by)
        require_end_changeable(contract, locked.today)
        old_end = contract.ends_on
        agreed_end = queries.get_agreed_end_date(contract)
        is_within_term = contract.starts_on <= on <= agreed_end
        require(is_within_term and on != old_end, _("终止日期须在租期内。"))

        # Backdating is limited to a month, so that it cannot make overdue rent disappear.
        if on < old_end:
            require(on >= rent.get_public_arrears_cutoff(locked.today), _("终止日期不能早于一个月前。"))
        # Since an earlier termination, the assets may have been leased to somebody else.
        require_no_overlapping_lease(contract, on)

        was_terminated = old_end != agreed_end
        undoes_termination = on == agreed_end
        contract.ends_on = on
        if undoes_termination:
            contract.agreed_until = None
            contract.why = ""
        else:
            contract.agreed_until = agreed_end  # remembered, since `ends_on` no longer holds it
            if not was_terminated:  # the reason for a mere correction goes only into the entry below
                contract.why = why

        update_next_rent_due_date(contract, queries.get_rent_paid(contract))
        verb = "end_corrected" if was_terminated else "contract_ended"
        locked.save_with_entry(contract, verb, was=old_end.isoformat(), ends_on=on.isoformat(), why=why)


def is_tenant(contract: Contract, viewer: Viewer) -> bool:
    """Return whether the viewer's name is that of the contract's tenant or of the board member behind the tenant."""
    tenant_names = {build_name_key(contract.tenant), build_name_key(contract.insider)} - {""}
    return build_name_key(viewer.name) in tenant_names


def require_actor_not_tenant(contract: Contract, by: Viewer) -> None:
    """Refuse the contract's tenant, and say who can act instead."""
    require_second_person(
        by,
        "collective.keep",
        contract.place_path,
        is_barred=lambda viewer: is_tenant(contract, viewer),
        why=_("您是该合同的承租方，须由其他工作人员登记。"),
    )
