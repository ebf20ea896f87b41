"""The accountant's lists of the contracts signed before, and of a collective's members with their stakes."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.collective import wording
from mulin.apps.collective.actions import assets, contracts, members
from mulin.apps.collective.models import Asset, Books, Contract, Stake
from mulin.apps.collective.rules import measures, rent
from mulin.core import gate, typed
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.places.normal import name_key, tidy
from mulin.core.places.queries import community_path
from mulin.core.refusals import Refusal, need
from mulin.project.imports import collective_words as words
from mulin.project.imports.collective_books import BooksListImport, clean_text, read_if_filled
from mulin.project.imports.fields import CONTRACTS, STAKES, Mapped, head_key
from mulin.project.imports.journal import Journal
from mulin.project.imports.plan import Plan, Progress, Row
from mulin.project.imports.quantities import in_unit, unit_code
from mulin.project.imports.questions import Draft, Question
from mulin.project.spreadsheet import Sheet

ENDED = "导入时已经结束"  # stored as the contract's reason; the sheet's own remark may be private
_COUNT = r"(?:\d{1,2}|[一二两三四五六七八九十]{1,3})"
_YEARS = re.compile(rf"({_COUNT})\s?年")
_YEARS_BESIDE = re.compile(rf"(?P<before>.+?) ?[(,] ?共?{_COUNT}年\)?|{_COUNT}年 ?[(,](?P<behind>[^)]+)\)?")
KEPT_DIGITS = 15  # of a number in a spreadsheet


def read_asset_names(draft: Draft) -> None:
    """Give each contract the names beside the numbers of its assets: several forms may have a number 1."""
    columns = [at for at, head in enumerate(draft.sheet.head) if head_key(head) == "资产名称"]
    if columns and columns[0] not in draft.mapped.values():
        for line in draft.sheet.lines:
            draft.set_text(line.number, "asset_names", line.cells[columns[0]].text)


class ContractsImport(BooksListImport):
    """Contracts signed before the books began. One that is there is known by assets, tenant and first day."""

    fields = CONTRACTS
    TERMS = ("ends_on", "yearly", "months", "rise", "rise_years")

    def check(self, sheet: Sheet, mapped: Mapped, progress: Progress | None = None) -> Plan:
        """Every mistake of the list."""
        self.lists: dict[Books, tuple[assets.Inventory, contracts.Lettings]] = {}
        self.rows: dict[Books, list[contracts.Written]] = defaultdict(list)
        self.heads = {code: sheet.head[index] for code, index in mapped.items()}
        ended = Contract.objects.filter(state=Contract.State.DROPPED, why=ENDED)
        self.ended = set(ended.values_list("assets", "tenant", "starts_on", "ends_on", "yearly"))
        return super().check(sheet, mapped, progress)

    def _term(self, row: Row) -> tuple[date, date]:
        """The first and the last day, from their own columns or from one cell that holds both."""
        if row.text("term") and not (row.text("starts_on") and row.text("ends_on")):
            first, last = row.read("term", (date.min, date.min), _read_term, row.text("term"), row.text("starts_on"))
            if "term" not in row.faults:
                row.values["term"] = wording.span(first, last)
                for code, day in (("starts_on", first), ("ends_on", last)):
                    if read_if_filled(row, code, day, self.day) != day:
                        row.faults[code] = _("和“租期”里写的不是同一天。")
            return first, last
        for code in ("starts_on", "ends_on"):
            if not row.text(code):
                row.faults.setdefault(code if code in self.heads else "term", _("不能空着。"))
        return read_if_filled(row, "starts_on", date.min, self.day), read_if_filled(row, "ends_on", date.min, self.day)

    def _end(self, row: Row, one: Contract) -> None:
        """Make it a contract that has ended. Without a last day that has come, it is recorded as no longer in force."""
        one.why = ENDED
        if row.text("ended_on"):
            last = row.read("ends_on", one.ends_on, self.day, row.text("ended_on"))
            row.values["ends_on"] = one.ends_on = min(last, one.ends_on)
        elif one.ends_on > self.today:
            one.state, row.values["ends_on"] = Contract.State.DROPPED, _("已经结束，不收租金")

    def _contract(self, row: Row) -> Contract:
        households = read_if_filled(row, "ground", False, words.households)
        if row.text("ground"):
            row.values["ground"] = Contract.Ground.HOUSEHOLDS if households else _("租赁")
        rise, years = read_if_filled(row, "rise", (0, 1), _read_rise, self.heads.get("rise", ""))
        starts_on, ends_on = self._term(row)
        if not (households or row.text("yearly")):
            row.faults.setdefault("yearly", _("不能空着。"))
        return Contract(
            ground=Contract.Ground.HOUSEHOLDS if households else Contract.Ground.BEFORE,
            code=row.read("code", "", clean_text, row.text("code"), 40),
            tenant=row.read("tenant", "", clean_text, row.text("tenant"), 80),
            starts_on=starts_on,
            ends_on=ends_on,
            signed_on=read_if_filled(row, "signed_on", None, self.day),
            yearly=read_if_filled(
                row, "yearly", 0, measures.yearly, self.heads.get("yearly", ""), row.text(unit_code("yearly"))
            ),
            months=read_if_filled(row, "months", 12, words.months),
            found=read_if_filled(row, "found", "", words.found),
            rise=rise,
            rise_years=years,
        )

    def take(self, row: Row, books: Books) -> str:
        """Read one row."""
        if books not in self.lists:
            self.lists[books] = assets.Inventory(books), contracts.Lettings(books, self.today)
        inventory, lettings = self.lists[books]
        let: list[Asset] = row.read("assets", [], _find_assets, row.text("assets"), row.text("asset_names"), inventory)
        one = self._contract(row)
        through = read_if_filled(row, "paid_through", None, self.day)
        if row.text("ended") and not row.faults:
            self._end(row, one)
        if row.faults:
            return ""
        key = (let[0].pk, one.tenant, one.starts_on, one.ends_on, one.yearly)
        if one.state == Contract.State.DROPPED and key in self.ended:
            return "same"
        for there in lettings.of[let[0].pk]:
            if (there.starts_on, name_key(there.tenant)) == (one.starts_on, name_key(one.tenant)):
                need(there.pk, _("和前面一行重复了。"))
                running = one.why and not there.why and there.ends_on > min(one.ends_on, self.today)
                said = _("这份合同已经登记为 %(number)s，还在履行。要终止，请到这份合同的页面上办。")
                need(not running, said % {"number": there.thread.number})
                same = all(getattr(there, name) == getattr(one, name) for name in self.TERMS[bool(there.why) :])
                said = _(
                    "这份合同已经登记为 %(number)s，条款和这一行不一样。合同不能用表格改：请核对，或者先把那份作废。"
                )
                need(same and all(there in lettings.of[a.pk] for a in let), said % {"number": there.thread.number})
                return "same"
        if one.ground == Contract.Ground.BEFORE and one.starts_on < one.ends_on:
            one.counts_from = row.read("paid_through", None, contracts.counted_from, one, through, self.today)
        if not row.faults:
            lettings.admit(one, let)
            self.rows[books].append((one, let))
            self.ended |= {key} if one.state == Contract.State.DROPPED else set()
        return "new"

    def write(self, journal: Journal) -> None:
        """Write what was checked."""
        for books, rows in self.rows.items():
            journal.made(contracts.write(books=books, contracts=rows, by=self.by, now=self.now))


def _read_term(text: str, starts_on: str) -> tuple[date, date]:
    """The first and the last day from two days, perhaps with their years beside them, or from years and a first day."""
    written = typed.plain_value(text)
    if starts_on and (found := _YEARS.fullmatch(written)):
        first, years = typed.day(starts_on), typed.whole(found[1])
        if 0 < years <= contracts.LONGEST_LISTED:
            return first, rent.last_day(first, years)
    beside = _YEARS_BESIDE.fullmatch(written)
    return typed.read_term((beside["before"] or beside["behind"]) if beside else text)


def _read_rise(text: str, head: str) -> tuple[int, int]:
    """A rise; under a head with a percent sign a bare 5 is 5%, while 0.05 stays in doubt."""
    bare = re.search("[%％]", head) and re.fullmatch(r"[1-9]\d?(\.\d+)?", text)
    return measures.rise(f"{text}%" if bare else text)


def _find_assets(text: str, names: str, inventory: assets.Inventory) -> list[Asset]:
    """The assets of a contract. A name beside a row number counts for more: the number may be that of another form."""
    pairs = (
        zip(text.split("\n"), names.split("\n"), strict=True) if text.count("\n") == names.count("\n") else [(text, "")]
    )
    found: list[Asset] = []
    for code, name in pairs:
        called = inventory.called(name) if code.isdecimal() or inventory.coded(code)[1:] else []
        called = [asset for asset in called if name_key(asset.code) == name_key(code)] or called
        found += called if len(called) == 1 else _let(code, inventory) if code.strip() else []
    return list(dict.fromkeys(found))


def _let(text: str, inventory: assets.Inventory) -> list[Asset]:
    try:
        return [inventory.named(tidy(text))]  # a name may have a comma in it
    except Refusal:
        parts: Iterable[str] = filter(None, map(tidy, re.split(r"[、,，;；+\n]", text)))
        if found := list(dict.fromkeys(map(inventory.named, parts))):
            return found
        raise


def read_unit_of_shares(draft: Draft) -> None:
    """Count bare figures in 万股 where the head or the line of units says so."""
    head = draft.sheet.head[draft.mapped["shares"]]
    if "万股" in head or re.search(r"单位[:：]\s*万股", draft.sheet.title):
        for line in (*draft.sheet.lines, *draft.sheet.totals):
            draft.set_text(line.number, unit_code("shares"), "万")


def _passes_luhn(digits: str) -> bool:
    """Whether the check digit of a bank card is right."""
    return sum(sum(divmod(int(digit) * (1 + at % 2), 10)) for at, digit in enumerate(reversed(digits))) % 10 == 0


def ask_about_rounded_accounts(draft: Draft) -> None:
    """Ask about accounts that end in noughts from the 16th digit on: a spreadsheet may have rounded them."""
    written = {line.number: draft.row_text(line, "account") for line in draft.sheet.lines}
    long = {line: text for line, text in written.items() if text.isdecimal() and len(text) > KEPT_DIGITS}
    noughts = {line: text for line, text in long.items() if not text[KEPT_DIGITS:].strip("0")}
    # One card in ten ends in one nought of its own.
    lines = [
        line
        for line, text in noughts.items()
        if text[KEPT_DIGITS + 2 :] or (len(noughts) == len(long) and not _passes_luhn(text))
    ]
    if not lines:
        return
    why = _("表格软件只留 15 位数字，后面的会变成 0。请对着存折或银行卡核对。")
    text = _("有 %(n)s 行的银行账号最后几位都是 0（第一处在第 %(line)s 行），可能不对。这些行怎么办？")
    choices = (("back", _("退回来核对")), ("keep", _("核对过了，账号就是这样")))
    question = Question(
        "rounded:account", text % {"n": len(lines), "line": lines[0]}, choices, "back", why, remember=False
    )
    if draft.ask(question) == "back":
        for line in lines:
            draft.send_back(line, "account", why)


class StakesImport(BooksListImport):
    """Members, who have to be registered residents. A stake that is there is not changed by a sheet."""

    fields = STAKES

    def check(self, sheet: Sheet, mapped: Mapped, progress: Progress | None = None) -> Plan:
        """Every mistake of the list."""
        self.rolls = members.Rolls()
        self.rows: dict[Books, list[Stake]] = defaultdict(list)
        self.people: dict[str, list[Person]] = defaultdict(list)
        everybody = Person.objects.only("uuid", "name", "name_key", "place_path")
        for person in everybody if self.by.ref == SYSTEM.ref else gate.visible(everybody, self.by, "list"):
            self.people[person.name_key].append(person)
        return super().check(sheet, mapped, progress)

    def _who(self, row: Row, books: Books) -> Person:
        home = self.atlas.by_path[community_path(books.place_path)]
        if row.text("community"):
            home = self.atlas.community(tidy(row.text("community")), "community")
        path = home.path
        if row.text("door"):
            row.values["door"] = door = self.atlas.home(home, row.text("door"), "door")
            path = door.path
        found = [one for one in self.people.get(name_key(row.text("name")), ()) if one.place_path.startswith(path)]
        need(found, _("那里没有登记这位居民。请先登记；住在别的社区的，写上现住社区，由街道办导入。"))
        need(len(found) == 1, _("同名的不止一位，请写门牌。"))
        return found[0]

    def take(self, row: Row, books: Books) -> str:
        """Read one row."""
        person = row.read("name", None, self._who, row, books)
        stake = Stake(
            shares=row.read("shares", 0, measures.stake, in_unit(row.text("shares"), row.text(unit_code("shares")))),
            starts_on=read_if_filled(row, "starts_on", books.opened_on, self.day),
            why=row.read("why", "", clean_text, row.text("why"), 120) or "成员名册",
            account=row.read("account", "", members.account_number, row.text("account")),
        )
        if row.faults or person is None:
            return ""
        stake.person, stake.name = person, person.name
        if there := [one for one in self.rolls.of[person.pk] if one.books_id == books.pk]:
            need(there[-1].pk, _("和前面一行重复了。"))
            need(not there[-1].ends_on, _("这一位的成员身份已经终止了。要恢复，请在“成员和份额”里登记。"))
            same = there[-1].shares == stake.shares and stake.account in {"", there[-1].account}
            need(same, _("份额或账号和登记的不一样。这两样不能用表格改：请在“成员和份额”里改，本人会得到通知。"))
            return "same"
        need(str(person.uuid) != self.by.person, _("自己的份额和账号要由别人来登记。"))
        self.rolls.admit(books, stake)
        self.rows[books].append(stake)
        return "new"

    def write(self, journal: Journal) -> None:
        """Write what was checked."""
        for books, rows in self.rows.items():
            members.admit(books=books, rows=rows, by=self.by, now=self.now)
            journal.made(rows)
