"""The import of a collective's contracts that were signed before its bookkeeping in Mulin began."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.collective import board_text
from mulin.apps.collective.actions import assets, contracts
from mulin.apps.collective.imports import terms
from mulin.apps.collective.imports.books import CollectiveImport, clean_cell_text, parse_optional_cell
from mulin.apps.collective.imports.columns import CONTRACTS
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.apps.collective.rules import measures, rent
from mulin.core import parsing
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportPlan, ImportRow, ProgressCallback
from mulin.core.imports.quantities import format_measurement_unit_key
from mulin.core.imports.questions import ImportDraft
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import Mapped
from mulin.core.spreadsheet.vocabulary import normalize_heading

ENDED = "导入时已经结束"  # stored as the contract's reason; the sheet's own remark may be private
_COUNT = r"(?:\d{1,2}|[一二两三四五六七八九十]{1,3})"
_YEARS = re.compile(rf"({_COUNT})\s?年")
_YEARS_BESIDE = re.compile(rf"(?P<before>.+?) ?[(,] ?共?{_COUNT}年\)?|{_COUNT}年 ?[(,](?P<behind>[^)]+)\)?")


def read_contract_asset_names(draft: ImportDraft) -> None:
    """Attach the asset-name column to each contract row, since asset numbers repeat across inventory forms."""
    columns = [at for at, head in enumerate(draft.sheet.head) if normalize_heading(head) == "资产名称"]
    if columns and columns[0] not in draft.mapped.values():
        for line in draft.sheet.lines:
            draft.set_text(line.number, "asset_names", line.cells[columns[0]].text)


class ContractsImport(CollectiveImport):
    """The importer of pre-existing contracts, which recognises a stored one by assets, tenant and start date."""

    fields = CONTRACTS
    TERMS = ("ends_on", "yearly", "months", "rise", "rise_years", "rise_fen")

    def check(self, sheet: Sheet, mapped: Mapped, progress: ProgressCallback | None = None) -> ImportPlan:
        """Validate every row and return the import plan, with all problems found."""
        self.lists: dict[Books, tuple[assets.AssetIndex, contracts.ContractValidator]] = {}
        self.rows: dict[Books, list[contracts.ContractWithAssets]] = defaultdict(list)
        self.heads = {code: sheet.head[index] for code, index in mapped.items()}
        ended = Contract.objects.filter(state=Contract.State.DROPPED, why=ENDED)
        self.ended = set(ended.values_list("assets", "tenant", "starts_on", "ends_on", "yearly"))
        return super().check(sheet, mapped, progress)

    def _read_contract_dates(self, row: ImportRow) -> tuple[date, date]:
        """Read a contract's first and last day, from separate columns or from one cell that holds both."""
        if row.text("term") and not (row.text("starts_on") and row.text("ends_on")):
            first, last = row.parse_field(
                "term", (date.min, date.min), _parse_lease_term, row.text("term"), row.text("starts_on")
            )
            if "term" not in row.faults:
                row.values["term"] = board_text.format_date_range(first, last)
                for code, day in (("starts_on", first), ("ends_on", last)):
                    if parse_optional_cell(row, code, day, self.day) != day:
                        row.faults[code] = _("与“租期”中的日期不一致。")
            return first, last
        for code in ("starts_on", "ends_on"):
            if not row.text(code):
                row.faults.setdefault(code if code in self.heads else "term", _("不能为空。"))
        return parse_optional_cell(row, "starts_on", date.min, self.day), parse_optional_cell(
            row, "ends_on", date.min, self.day
        )

    def _mark_contract_ended(self, row: ImportRow, one: Contract) -> None:
        """Mark a contract as ended; without an end date, one whose term still runs is recorded as dropped."""
        one.why = ENDED
        if row.text("ended_on"):
            last = row.parse_field("ends_on", one.ends_on, self.day, row.text("ended_on"))
            row.values["ends_on"] = one.ends_on = min(last, one.ends_on)
        elif one.ends_on > self.today:
            one.state = Contract.State.DROPPED
            row.values["ends_on"] = _("已结束，不再收租")

    def _build_contract(self, row: ImportRow) -> Contract:
        households = parse_optional_cell(row, "ground", False, terms.is_household_land_contract)
        if row.text("ground"):
            row.values["ground"] = Contract.Ground.HOUSEHOLDS if households else _("租赁")
        rise, years, rise_fen = parse_optional_cell(
            row, "rise", (0, 1, 0), _parse_rent_increase, self.heads.get("rise", "")
        )
        starts_on, ends_on = self._read_contract_dates(row)
        if not (households or row.text("yearly")):
            row.faults.setdefault("yearly", _("不能为空。"))
        return Contract(
            ground=Contract.Ground.HOUSEHOLDS if households else Contract.Ground.BEFORE,
            code=row.parse_field("code", "", clean_cell_text, row.text("code"), 40),
            tenant=row.parse_field("tenant", "", clean_cell_text, row.text("tenant"), 80),
            starts_on=starts_on,
            ends_on=ends_on,
            signed_on=parse_optional_cell(row, "signed_on", None, self.day),
            yearly=parse_optional_cell(
                row,
                "yearly",
                0,
                measures.parse_yearly_rent,
                self.heads.get("yearly", ""),
                row.text(format_measurement_unit_key("yearly")),
            ),
            months=parse_optional_cell(row, "months", 12, terms.parse_payment_interval),
            found=parse_optional_cell(row, "found", "", terms.parse_tenant_selection),
            rise=rise,
            rise_years=years,
            rise_fen=rise_fen,
        )

    def validate_and_queue_row(self, row: ImportRow, books: Books) -> str:
        """Validate one contract row and queue it for writing; return its outcome."""
        if books not in self.lists:
            self.lists[books] = assets.AssetIndex(books), contracts.ContractValidator(books, self.today)
        inventory, lettings = self.lists[books]
        let: list[Asset] = row.parse_field(
            "assets", [], _find_contract_assets, row.text("assets"), row.text("asset_names"), inventory
        )
        one = self._build_contract(row)
        through = parse_optional_cell(row, "paid_through", None, self.day)
        arrears = parse_optional_cell(
            row, "arrears", 0, measures.parse_amount_in_fen, row.text(format_measurement_unit_key("arrears"))
        )
        if row.text("ended") and not row.faults:
            self._mark_contract_ended(row, one)
        if row.faults:
            return ""
        key = (let[0].pk, one.tenant, one.starts_on, one.ends_on, one.yearly)
        if one.state == Contract.State.DROPPED and key in self.ended:
            return "same"
        for there in lettings.of[let[0].pk]:
            if (there.starts_on, build_name_key(there.tenant)) == (one.starts_on, build_name_key(one.tenant)):
                require(there.pk, _("与前面的行重复。"))
                running = one.why and not there.why and there.ends_on > min(one.ends_on, self.today)
                said = _("该合同已登记为 %(number)s，仍在履行中。如需终止，请在合同页面办理。")
                require(not running, said % {"number": there.thread.number})
                same = all(getattr(there, name) == getattr(one, name) for name in self.TERMS[bool(there.why) :])
                said = _("该合同已登记为 %(number)s，条款与本行不一致。合同不能通过导入修改，请核对，或先作废原合同。")
                require(same and all(there in lettings.of[a.pk] for a in let), said % {"number": there.thread.number})
                return "same"
        if one.ground == Contract.Ground.BEFORE and one.starts_on < one.ends_on:
            one.counts_from = row.parse_field(
                "paid_through", None, contracts.compute_rent_tracking_start, one, through, self.today
            )
        if arrears and not row.faults:
            require(
                one.counts_from and one.state != Contract.State.DROPPED,
                _("有欠租的合同须填写解除日期；家庭承包不登记欠租。"),
            )
            one.arrears = row.parse_field(
                "arrears", 0, contracts.compute_arrears_before_rent_tracking, one, arrears, self.today
            )
            row.values["arrears"] = arrears
        if not row.faults:
            lettings.validate_and_reserve(one, let)
            self.rows[books].append((one, let))
            self.ended |= {key} if one.state == Contract.State.DROPPED else set()
        return "new"

    def write(self, journal: ImportJournal) -> None:
        """Save the validated contracts."""
        for books, rows in self.rows.items():
            journal.track_created(contracts.create_contracts(books=books, contracts=rows, by=self.by, now=self.now))


def _parse_lease_term(text: str, starts_on: str) -> tuple[date, date]:
    """Parse a lease's first and last day from a date range, or from a number of years and a start date."""
    written = parsing.normalize_for_parsing(text)
    if starts_on and (found := _YEARS.fullmatch(written)):
        first = parsing.parse_typed_date(starts_on)
        years = parsing.parse_int(found[1])
        if 0 < years <= contracts.LONGEST_LISTED:
            return first, rent.compute_term_end(first, years)
    beside = _YEARS_BESIDE.fullmatch(written)
    return parsing.parse_date_range((beside["before"] or beside["behind"]) if beside else text)


def _parse_rent_increase(text: str, head: str) -> tuple[int, int, int]:
    """Parse a rent increase; under a heading with a percent sign a bare 5 means 5%, but 0.05 stays ambiguous."""
    bare = re.search("[%％]", head) and re.fullmatch(r"[1-9]\d?(\.\d+)?", text)
    if "元" in head and "万" not in head and text.isdecimal():
        return measures.parse_rent_increase(f"每年{text}元")
    return measures.parse_rent_increase(f"{text}%" if bare else text)


def _find_contract_assets(text: str, names: str, inventory: assets.AssetIndex) -> list[Asset]:
    """Find a contract's assets; a name outweighs a row number, which may come from another inventory form."""
    pairs = (
        zip(text.split("\n"), names.split("\n"), strict=True) if text.count("\n") == names.count("\n") else [(text, "")]
    )
    found: list[Asset] = []
    for code, name in pairs:
        called = inventory.list_by_name(name) if code.isdecimal() or inventory.list_by_code(code)[1:] else []
        called = [asset for asset in called if build_name_key(asset.code) == build_name_key(code)] or called
        found += called if len(called) == 1 else _parse_asset_list(code, inventory) if code.strip() else []
    return list(dict.fromkeys(found))


def _parse_asset_list(text: str, inventory: assets.AssetIndex) -> list[Asset]:
    try:
        return [inventory.get_by_code_or_name(collapse_whitespace(text))]  # a name may have a comma in it
    except Refusal:
        parts: Iterable[str] = filter(None, map(collapse_whitespace, re.split(r"[、,，;；+\n]", text)))
        if found := list(dict.fromkeys(map(inventory.get_by_code_or_name, parts))):
            return found
        raise
