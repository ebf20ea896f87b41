"""The import of a collective's contracts that were signed before its bookkeeping in Mulin began."""

from __future__ import annotations

import re
from collections import defaultdict
from datetime import date
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.collective import board_text
from mulin.apps.collective.actions import assets, contracts
from mulin.apps.collective.imports import due_days, terms
from mulin.apps.collective.imports.books import CollectiveImport
from mulin.apps.collective.imports.columns import CONTRACTS
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.apps.collective.rules import measures, rent
from mulin.core import parsing
from mulin.core.imports.departed_names import list_notes_on_departed
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportPlan, ImportRow, ProgressCallback
from mulin.core.imports.quantities import format_measurement_unit_key
from mulin.core.imports.questions import ImportDraft
from mulin.core.people.named_people import NamedText
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import Mapped
from mulin.core.spreadsheet.vocabulary import normalize_heading

ENDED = "导入时已经结束"  # stored as the contract's reason; the sheet's own remark may be private
_COUNT = r"(?:\d{1,2}|[一二两三四五六七八九十]{1,3})"
_NUMBER_OF_YEARS = re.compile(rf"(?P<years>{_COUNT})\s?年")  # such as 5年 or 二十年
# A range of dates with its number of years, such as "2020.1.1-2024.12.31(共5年)" or "5年(2020.1.1-2024.12.31)".
_RANGE_WITH_YEARS = re.compile(
    rf"(?P<leading_range>.+?) ?[(,] ?共?{_COUNT}年\)?|{_COUNT}年 ?[(,](?P<trailing_range>[^)]+)\)?"
)
_NO_RISE = measures.RentIncrease(percent_hundredths=0, years=1, fen=0)
_MAX_CODE_LENGTH = 40
_MAX_TENANT_LENGTH = 80


def read_contract_asset_names(draft: ImportDraft) -> None:
    """Attach the asset-name column to each contract row, since asset numbers repeat across inventory forms."""
    columns = [index for index, head in enumerate(draft.sheet.head) if normalize_heading(head) == "资产名称"]
    if columns and columns[0] not in draft.mapped.values():
        for line in draft.sheet.lines:
            draft.set_text(line.number, "asset_names", line.cells[columns[0]].text)


class ContractsImport(CollectiveImport):
    """The importer of pre-existing contracts, which recognises a stored one by assets, tenant and start date.

    A lease gets the legal basis `Ground.BEFORE`: it was signed before the books were opened, and has no recorded
    resolution. Land contracted to households gets `Ground.HOUSEHOLDS`: it is only registered, and no rent is tracked.

    A row that the sheet calls ended is imported in one of two ways. If its last day is known, it is a signed contract
    that runs to that day. Otherwise it is stored as dropped (`State.DROPPED`): it is void, and no rent is due.

    A cell that cannot be parsed adds to the row's `faults` and gives a fallback, such as `date.min`, so that the
    other cells are still checked. A problem with the contract as a whole raises a `Refusal`, which the caller adds to
    the `faults`. The row's `values` are what the preview shows.

    Besides the cells of `fields`, `row.text` gives these texts, which are set before the rows are checked:

    - "ended" is filled if the sheet calls the contract ended, and the user has chosen to import it as such.
    - "ended_on" is the cell of a column for the day of termination (解除日期).
    - "asset_names" comes from `read_contract_asset_names`.
    """

    fields = CONTRACTS
    TERMS = ("ends_on", "yearly", "months", "rise", "rise_years", "rise_fen")

    def check(self, sheet: Sheet, mapped: Mapped, progress: ProgressCallback | None = None) -> ImportPlan:
        """Validate every row and return the import plan, with all problems found."""
        self.lookups: dict[Books, tuple[assets.AssetIndex, contracts.ContractValidator]] = {}
        self.rows: dict[Books, list[contracts.ContractWithAssets]] = defaultdict(list)
        self.headings = {code: sheet.head[index] for code, index in mapped.items()}
        dropped = Contract.objects.filter(state=Contract.State.DROPPED, why=ENDED)
        # (asset, tenant, dates, rent) of the contracts that an import has recorded as dropped.
        self.dropped_identities = set(dropped.values_list("assets", "tenant", "starts_on", "ends_on", "yearly"))
        self.tenants_by_line: dict[int, NamedText] = {}

        plan = super().check(sheet, mapped, progress)
        plan.notes += list_notes_on_departed(self.tenants_by_line, _("承租方"), self._by)
        return plan

    def _read_contract_dates(self, row: ImportRow) -> tuple[date, date]:
        """Read a contract's first and last day, from separate columns or from one cell that holds both."""
        has_both_dates = row.text("starts_on") and row.text("ends_on")
        if row.text("term") and not has_both_dates:
            return self._read_dates_from_term(row)

        for code in ("starts_on", "ends_on"):
            if not row.text(code):
                # A list without that column has the dates in "term".
                faulty_code = code if code in self.headings else "term"
                row.faults.setdefault(faulty_code, _("不能为空。"))

        starts_on = row.parse_optional("starts_on", date.min, self.day)
        ends_on = row.parse_optional("ends_on", date.min, self.day)
        return starts_on, ends_on

    def _read_dates_from_term(self, row: ImportRow) -> tuple[date, date]:
        """Read both days from the cell for the term, with which a day in a column of its own must agree."""
        no_dates = (date.min, date.min)
        first, last = row.parse_field("term", no_dates, _parse_lease_term, row.text("term"), row.text("starts_on"))
        if "term" in row.faults:
            return first, last

        row.values["term"] = board_text.format_date_range(first, last)
        for code, day in (("starts_on", first), ("ends_on", last)):
            own_cell_day = row.parse_optional(code, day, self.day)
            if own_cell_day != day:
                row.faults[code] = _("与“租期”中的日期不一致。")
        return first, last

    def _mark_contract_ended(self, row: ImportRow, contract: Contract) -> None:
        """Mark a contract that the list calls ended, and cut its term short at the day of termination (解除日期).

        If the row gives no such day and the agreed term has not run out, nobody knows until when rent was owed. The
        contract is then recorded as dropped, which means void.
        """
        contract.why = ENDED
        if row.text("ended_on"):
            # Only one of `fields` can have a fault, so an unreadable "ended_on" is reported under "ends_on".
            ended_on = row.parse_field("ends_on", contract.ends_on, self.day, row.text("ended_on"))
            contract.ends_on = min(ended_on, contract.ends_on)
            row.values["ends_on"] = contract.ends_on
        elif contract.ends_on > self.today:
            contract.state = Contract.State.DROPPED
            row.values["ends_on"] = _("已结束，不再收租")

    def _read_payment_terms(self, row: ImportRow, starts_on: date, ends_on: date) -> tuple[int, date | None]:
        """Read the months between payments and the first due day. One cell, such as 每年12月底前, may say both."""
        due_text = row.text("first_due_on")
        if months := due_days.find_named_interval(row.text("months")):
            row.values["months"] = months
            due_text = due_text or row.text("months")
        else:
            implied_months = due_days.find_named_interval(due_text) or 12
            months = row.parse_optional("months", implied_months, terms.parse_payment_interval)

        if not due_text or row.faults:
            return months, None

        code = "first_due_on" if row.text("first_due_on") else "months"
        first_due_on = row.parse_field(code, None, due_days.parse_first_due_date, due_text, starts_on, ends_on, months)
        row.values["months"] = months
        row.values["first_due_on"] = first_due_on
        return months, None if first_due_on == starts_on else first_due_on

    def _build_contract(self, row: ImportRow) -> Contract:
        """Return an unsaved contract with the row's terms."""
        is_household_contract = row.parse_optional("ground", None, terms.is_household_land_contract)
        if row.text("ground"):
            row.values["ground"] = Contract.Ground.HOUSEHOLDS if is_household_contract else _("租赁")

        increase = row.parse_optional("rise", _NO_RISE, _parse_rent_increase, self.headings.get("rise"))
        unit = row.text(format_measurement_unit_key("yearly"))  # of a bare figure, such as 万元
        starts_on, ends_on = self._read_contract_dates(row)
        if not (is_household_contract or row.text("yearly")):
            row.faults.setdefault("yearly", _("不能为空。"))

        months, first_due_on = self._read_payment_terms(row, starts_on, ends_on)
        return Contract(
            ground=Contract.Ground.HOUSEHOLDS if is_household_contract else Contract.Ground.BEFORE,
            code=row.parse_text("code", _MAX_CODE_LENGTH),
            tenant=row.parse_text("tenant", _MAX_TENANT_LENGTH),
            starts_on=starts_on,
            ends_on=ends_on,
            signed_on=row.parse_optional("signed_on", None, self.day),
            yearly=row.parse_optional("yearly", 0, measures.parse_yearly_rent, self.headings.get("yearly"), unit),
            months=months,
            first_due_on=first_due_on,
            # `found` is how the tenant was selected, such as by tender.
            found=row.parse_optional("found", "", terms.parse_tenant_selection),
            rise=increase.percent_hundredths,
            rise_years=increase.years,
            rise_fen=increase.fen,  # a fixed increase, instead of a percentage
        )

    def _require_unchanged(self, stored_contract: Contract, contract: Contract, *, has_same_assets: bool) -> None:
        """Refuse a row that repeats an earlier row, or that would end or change a stored contract."""
        require(stored_contract.pk, _("与前面的行重复。"))  # an earlier row's contract is not saved yet
        message_values = {"number": stored_contract.thread.number}

        # `why` is the reason for which a contract was ended, and is empty for a contract that nobody has ended.
        is_ended_in_row = bool(contract.why)
        is_ended_in_books = bool(stored_contract.why)

        if is_ended_in_row and not is_ended_in_books:
            # An import cannot terminate a contract, so the stored one must have run its full term.
            has_run_out = stored_contract.ends_on <= self.today
            is_cut_short_by_row = contract.ends_on < stored_contract.ends_on
            message = _("该合同已登记为 %(number)s，仍在履行中。如需终止，请在合同页面办理。")
            require(has_run_out and not is_cut_short_by_row, message % message_values)

        term_names = list(self.TERMS)
        if is_ended_in_books:
            term_names.remove("ends_on")  # the termination has replaced the agreed last day
        has_same_terms = all(getattr(stored_contract, name) == getattr(contract, name) for name in term_names)
        message = _("该合同已登记为 %(number)s，条款与本行不一致。合同不能通过导入修改，请核对，或先作废原合同。")
        require(has_same_terms and has_same_assets, message % message_values)

        message = _("该合同已登记为 %(number)s，交租日期与本行不一致。请在合同页面“更正交租日期”。")
        require(contract.first_due_on in {None, stored_contract.first_due_on}, message % message_values)

    def validate_and_queue_row(self, row: ImportRow, books: Books) -> str:
        """Validate one contract row; return "same" if its contract is already stored, or else queue it as "new".

        The caller ignores the result for a row with faults.
        """
        if books not in self.lookups:
            self.lookups[books] = assets.AssetIndex(books), contracts.ContractValidator(books, self.today)

        inventory, validator = self.lookups[books]
        names = row.text("asset_names")
        leased_assets: list[Asset] = row.parse_optional("assets", [], _find_contract_assets, names, inventory)
        contract = self._build_contract(row)
        paid_through = row.parse_optional("paid_through", None, self.day)
        arrears_unit = row.text(format_measurement_unit_key("arrears"))
        arrears = row.parse_optional("arrears", 0, measures.parse_amount_in_fen, arrears_unit)
        if row.faults:
            return ""

        if row.text("ended"):
            self._mark_contract_ended(row, contract)
            if row.faults:  # the day of termination is unreadable
                return ""

        if self._is_dropped_contract_known(contract, leased_assets):
            return "same"

        leases_by_asset = validator.leases_by_asset  # the signed contracts, stored or queued by earlier rows
        known_contract = _find_same_contract(contract, leases_by_asset[leased_assets[0].pk])
        if known_contract is not None:
            has_same_assets = all(known_contract in leases_by_asset[asset.pk] for asset in leased_assets)
            self._require_unchanged(known_contract, contract, has_same_assets=has_same_assets)
            return "same"

        self._set_rent_tracking(row, contract, paid_through, arrears)
        if not row.faults:  # `paid_through` and `arrears` agree with the contract's instalments
            self._queue_contract(books, contract, leased_assets)
            last_day = min(contract.ends_on, self.today)  # a lease that outlives its tenant needs a look too
            self.tenants_by_line[row.line] = NamedText(contract.tenant, books.place_path, last_day)
        return "new"

    def _is_dropped_contract_known(self, contract: Contract, leased_assets: list[Asset]) -> bool:
        """Return whether the contract is a dropped one that an earlier import or row has recorded with equal values.

        A dropped contract is void and does not occupy its assets. A row that differs from it therefore conflicts with
        nothing, and counts as another contract.
        """
        identity = _build_contract_identity(contract, leased_assets)
        return contract.state == Contract.State.DROPPED and identity in self.dropped_identities

    def _set_rent_tracking(self, row: ImportRow, contract: Contract, paid_through: date | None, arrears: int) -> None:
        """Set the day from which a lease's rent is tracked, and the arrears from before that day."""
        is_lease = contract.ground == Contract.Ground.BEFORE
        has_valid_dates = contract.starts_on < contract.ends_on  # `_queue_contract` refuses any other contract
        if is_lease and has_valid_dates:
            contract.counts_from = row.parse_field(
                "paid_through", None, contracts.compute_rent_tracking_start, contract, paid_through, self.today
            )

        if arrears and not row.faults:
            self._set_arrears(row, contract, total_arrears=arrears)

    def _set_arrears(self, row: ImportRow, contract: Contract, *, total_arrears: int) -> None:
        """Store the part of the sheet's arrears that dates from before `counts_from`.

        Instalments that have fallen due since that day already count as unpaid. For example, if the sheet says 5,000
        and two instalments of 2,000 are overdue, 1,000 is stored. The preview shows the sheet's 5,000.
        """
        message = _("已解除的合同如有欠租，须填写解除日期。家庭承包不能登记欠租。")
        require(contract.counts_from, message)  # a household contract has no `counts_from`
        require(contract.state != Contract.State.DROPPED, message)  # nothing is owed under a void contract

        contract.arrears = row.parse_field(
            "arrears",
            otherwise=0,
            clean=lambda: contracts.compute_arrears_before_rent_tracking(contract, total_arrears, self.today),
        )
        row.values["arrears"] = total_arrears

    def _queue_contract(self, books: Books, contract: Contract, leased_assets: list[Asset]) -> None:
        _inventory, validator = self.lookups[books]
        validator.validate_and_reserve(contract, leased_assets)
        self.rows[books].append((contract, leased_assets))
        if contract.state == Contract.State.DROPPED:
            self.dropped_identities.add(_build_contract_identity(contract, leased_assets))

    def write(self, journal: ImportJournal) -> None:
        """Save the validated contracts."""
        for books, rows in self.rows.items():
            saved = contracts.create_contracts(books=books, contracts=rows, by=self._by, now=self._now, is_import=True)
            journal.track_created(saved)


def _build_contract_identity(contract: Contract, leased_assets: list[Asset]) -> tuple[Any, ...]:
    """Return a contract's entry for `dropped_identities`; its first asset stands for all of them."""
    return leased_assets[0].pk, contract.tenant, contract.starts_on, contract.ends_on, contract.yearly


def _find_same_contract(contract: Contract, signed_contracts: list[Contract]) -> Contract | None:
    """Return the one of an asset's signed contracts that has the same tenant and start date, if any.

    An asset cannot be leased twice from the same day, so that is the same contract even if its other terms differ.
    """
    for signed_contract in signed_contracts:
        is_same_tenant = build_name_key(signed_contract.tenant) == build_name_key(contract.tenant)
        if is_same_tenant and signed_contract.starts_on == contract.starts_on:
            return signed_contract
    return None


def _parse_lease_term(text: str, starts_on: str) -> tuple[date, date]:
    """Parse a lease's first and last day from a date range, or from a number of years and a start date."""
    normalized_text = parsing.normalize_for_parsing(text)
    years_match = _NUMBER_OF_YEARS.fullmatch(normalized_text)
    if starts_on and years_match:
        first = parsing.parse_typed_date(starts_on)
        years = parsing.parse_int(years_match["years"])
        if 0 < years <= contracts.LONGEST_LISTED:
            return first, rent.compute_term_end(first, years)

    range_match = _RANGE_WITH_YEARS.fullmatch(normalized_text)
    if range_match is None:
        return parsing.parse_date_range(text)
    return parsing.parse_date_range(range_match["leading_range"] or range_match["trailing_range"])


def _parse_rent_increase(text: str, head: str) -> measures.RentIncrease:
    """Parse a rent increase; under a heading with a percent sign a bare 5 means 5%, but 0.05 stays ambiguous."""
    is_headed_in_yuan = "元" in head and "万" not in head
    if is_headed_in_yuan and text.isdecimal():
        return measures.parse_rent_increase(f"每年{text}元")

    is_bare_percentage = re.search("[%％]", head) and re.fullmatch(r"[1-9]\d?(\.\d+)?", text)
    return measures.parse_rent_increase(f"{text}%" if is_bare_percentage else text)


def _find_contract_assets(text: str, names: str, inventory: assets.AssetIndex) -> list[Asset]:
    """Find a contract's assets from its cell of asset codes (`text`) and its cell of asset names."""
    # A cell may list several assets, one a line; the names are used only if they pair up with the codes.
    if text.count("\n") == names.count("\n"):
        codes_and_names = list(zip(text.split("\n"), names.split("\n"), strict=True))
    else:
        codes_and_names = [(text, "")]

    contract_assets: list[Asset] = []
    for code, name in codes_and_names:
        if named_asset := _resolve_doubtful_code(code, name, inventory):
            contract_assets.append(named_asset)
        elif code.strip():
            contract_assets += _parse_asset_list(code, inventory)

    return list(dict.fromkeys(contract_assets))


def _resolve_doubtful_code(code: str, name: str, inventory: assets.AssetIndex) -> Asset | None:
    """Return the asset with this name if the code is doubtful; return None to let the code decide.

    Each inventory form numbers its rows from 1, so a code is doubtful if it is a bare number or several assets have it.
    For example, code 2 with the name Pond finds the only Pond even if that is stored as number 5. If there are several
    Ponds, it finds the one with number 2.
    """
    is_code_doubtful = code.isdecimal() or len(inventory.list_by_code(code)) > 1
    if not is_code_doubtful:
        return None

    same_name = inventory.list_by_name(name)
    same_name_and_code = [asset for asset in same_name if build_name_key(asset.code) == build_name_key(code)]
    matches = same_name_and_code or same_name
    return matches[0] if len(matches) == 1 else None


def _parse_asset_list(text: str, inventory: assets.AssetIndex) -> list[Asset]:
    """Return the asset that the whole text names, or else those that it lists, as in "A01、A02"."""
    try:
        return [inventory.get_by_code_or_name(collapse_whitespace(text))]  # a name may have a comma in it
    except Refusal:
        parts = [collapse_whitespace(part) for part in re.split(r"[、,，;；+\n]", text)]
        listed_assets = [inventory.get_by_code_or_name(part) for part in parts if part]
        if not listed_assets:
            raise
        return list(dict.fromkeys(listed_assets))
