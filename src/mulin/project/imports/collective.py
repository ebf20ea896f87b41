"""The accountant's sheets: a collective's assets, the contracts signed before, and its members with their stakes."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable
from copy import copy
from datetime import date, datetime
from functools import cache
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.collective import wording
from mulin.apps.collective.actions import assets, contracts, members
from mulin.apps.collective.models import Asset, Books, Contract, Stake
from mulin.apps.collective.policies import VERB
from mulin.apps.collective.rules import measures
from mulin.core import gate, typed
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.normal import name_key, tidy
from mulin.core.places.queries import community_path
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal, at_most, need
from mulin.project.imports import collective_words as words
from mulin.project.imports import totals
from mulin.project.imports.atlas import Atlas
from mulin.project.imports.fields import ASSETS, CONTRACTS, STAKES, Field, Mapped
from mulin.project.imports.journal import Journal
from mulin.project.imports.plan import Plan, Progress, Row, Wrong, walk
from mulin.project.spreadsheet import Sheet

NAMED = 10
SUMS: dict[str, tuple[Callable[[str, str], int], Callable[[int], str]]] = {
    "fen": (measures.fen, wording.yuan),
    "yearly": (measures.fen, wording.yuan),
    "shares": (lambda text, _head: measures.stake(text), wording.shares),
}


def _head(sheet: Sheet, code: str, column: int) -> str:
    """The head of a column; for money without a unit, with the one that stands above the list (单位：万元)."""
    head, unit = sheet.head[column], re.search("[万千]元", sheet.title)
    return f"{head}（{unit[0]}）" if unit and code in {"fen", "yearly"} and "元" not in head else head


def remarks(whole: Sheet, mapped: Mapped) -> list[str]:
    """A unit that was taken from the title, and totals that are not the sum of their lines."""
    sheet, said = totals.apart(whole), []
    for code in mapped.keys() & SUMS.keys():
        (read, say), head = SUMS[code], _head(sheet, code, mapped[code])
        if head != sheet.head[mapped[code]]:
            said.append(_("表头上写着金额的单位，这一列按“%(head)s”读。") % {"head": head})
        said += totals.differences(sheet, mapped[code], lambda text, r=read, h=head: r(text, h), say)  # type: ignore[misc]
    return said


def _short(text: str, most: int) -> str:
    return at_most(tidy(text), most)


def _unless_empty(row: Row, code: str, otherwise: Any, read: Callable[..., Any], *more: object) -> Any:
    return row.read(code, otherwise, read, row.text(code), *more) if row.text(code) else otherwise


class _OfBooks:
    """A list whose rows belong to some group's books: the one a row names, or the only one of its village."""

    fields: tuple[Field, ...]

    def __init__(self, *, by: Viewer, now: datetime, community: Place | None = None) -> None:
        self.by, self.now, self.today, self.community = by, now, local_day(now), community
        self.atlas = Atlas(doors=self.fields is STAKES)
        self.all = list(Books.objects.select_related("group", "thread").order_by("pk"))
        self.heads: dict[str, str] = {}
        self.day = cache(typed.day)  # many contracts begin and end on the same days
        self._books: dict[str, Books] = {}

    def check(self, sheet: Sheet, mapped: Mapped, progress: Progress | None = None) -> Plan:
        """Every mistake of the list."""
        self.heads = {code: _head(sheet, code, index) for code, index in mapped.items()}
        return walk(totals.apart(sheet), self.fields, mapped, self._take, progress)

    def _take(self, row: Row) -> str:
        text = tidy(row.text("owner"))
        if text not in self._books:
            self._books[text] = self._owner(text)
        return self.take(row, self._books[text])

    def take(self, row: Row, books: Books) -> str:
        """Read one row."""
        raise NotImplementedError

    def _owner(self, text: str) -> Books:
        found = [one for one in self.all if text and one.group.name_key == name_key(text)]
        if not found:
            place = self.atlas.called(text) if text else self.community
            near = [one for one in self.all if place and one.place_path.startswith(place.path)]
            if not text and place is None:
                near = [one for one in self.all if self.by.can(VERB, one.place_path)]
            found = near
        if not found:
            raise Wrong("owner", _("这里还没有开始记账。请先在“集体资产”里给这个组织开始记账，名字要写得一样。"))
        if len(found) > 1:
            raise Wrong("owner", _("看不出是哪个组织的。请加一列“所属组织”写上全名，或者在下面选一个村。"))
        if self.by.ref != SYSTEM.ref and not self.by.can(VERB, found[0].place_path):
            raise Wrong("owner", _("%(name)s不归您登记。") % {"name": found[0].group.title})
        return found[0]


class AssetsImport(_OfBooks):
    """An asset is known by its code, else by its name. An empty cell leaves what is there."""

    fields = ASSETS

    def check(self, sheet: Sheet, mapped: Mapped, progress: Progress | None = None) -> Plan:
        """Every mistake, and the assets that a whole list no longer has."""
        self.lists: dict[Books, assets.Inventory] = {}
        self.rows: dict[Books, list[Asset]] = defaultdict(list)
        self.seen: set[object] = set()
        cells = [line.cells[mapped["area"]].text for line in sheet.lines] if "area" in mapped else []
        units = {unit for text in set(cells) if (unit := measures.area_unit(text))}
        named = measures.area_unit(sheet.head[mapped["area"]]) if cells else None
        self.unit = named if units <= {named} else None  # beside another unit a bare figure is in doubt
        plan = super().check(sheet, mapped, progress)
        self.missing = {
            books: [one for one in known.rows if one.pk not in self.seen and one.state != Asset.State.GONE]
            for books, known in self.lists.items()
            if not sheet.partial
        }
        if lacking := [one.name for some in self.missing.values() for one in some]:
            said = _("原来的 %(n)s 项不在这份表上：%(names)s。它们不会被删掉，存好以后请说明去向。")
            names = _("、").join(lacking[:NAMED]) + ("…" if lacking[NAMED:] else "")
            plan.notes.append(said % {"n": len(lacking), "names": names})
        if len(units | ({named} if named else set())) > 1:
            plan.notes.append(_("面积有的写亩，有的写平方米。写了单位的照单位算，以后两种都显示；没写单位的会退给您。"))
        return plan

    def take(self, row: Row, books: Books) -> str:
        """Read one row."""
        said = {
            code: row.read(code, "", _short, row.text(code), most)
            for code, most in (("code", 40), ("name", 80), ("where", 80), ("keeper", 40))
        }
        if books not in self.lists:
            self.lists[books] = assets.Inventory(books)
        known = row.read("name", None, self.lists[books].known, said["code"], said["name"], said["where"])
        mark = known.pk if known else (books.pk, name_key(said["code"]) or name_key(f"{said['name']}@{said['where']}"))
        if mark in self.seen:
            row.faults.setdefault("name", _("和前面一行重复了。"))
        self.seen.add(mark)
        unit = measures.area_unit(row.text("unit")) or self.unit
        facts = said | {
            "kind": _unless_empty(row, "kind", "", words.kind, said["name"]),
            "state": _unless_empty(row, "state", "", words.state),
            "area": _unless_empty(row, "area", None, measures.area, unit),
            "fen": _unless_empty(row, "fen", None, measures.fen, self.heads.get("fen", "")),
        }
        if row.faults:
            return ""
        given = {name: value for name, value in facts.items() if value not in (None, "")}
        if known is None:
            self.rows[books].append(Asset(**given))
            return "new"
        after = _changed(row, known, given)
        if row.changes:
            self.rows[books].append(after)
        return "changed" if row.changes else "same"

    def write(self, journal: Journal) -> None:
        """Write what was checked."""
        for books in self.lists:
            rows, missing = self.rows[books], self.missing.get(books, [])
            journal.changing(Asset, [row.pk for row in (*rows, *missing) if row.pk])
            assets.list_assets(books=books, rows=rows, missing=missing, by=self.by, now=self.now)
            journal.made(rows)


def _changed(row: Row, known: Asset, given: dict[str, Any]) -> Asset:
    """The asset as the row says; each difference is noted."""
    after = copy(known)
    for name, value in given.items():
        if name != "state" or known.state != Asset.State.GONE or not known.note:  # the keeper's word stands
            setattr(after, name, value)
    for field in ASSETS:
        if field.code in given:
            row.change(known.name, field.label, _shown(known, field.code), _shown(after, field.code))
    if known.missing_on:
        row.change(known.name, _("使用情况"), _("会计的新表上没有了"), _("还在，照旧"))
        after.missing_on = None
    return after


def _shown(row: Asset, name: str) -> str:
    value = getattr(row, name)
    ways: dict[str, Any] = {"area": wording.area, "fen": wording.yuan, "kind": Asset.Kind, "state": Asset.State}
    shown = ways.get(name)
    said = shown(value) if shown and value else value or ""
    return str(getattr(said, "label", said))


class ContractsImport(_OfBooks):
    """Contracts signed before the books began. One that is there is known by assets, tenant and first day."""

    fields = CONTRACTS
    TERMS = ("ends_on", "yearly", "months", "rise", "rise_years")

    def check(self, sheet: Sheet, mapped: Mapped, progress: Progress | None = None) -> Plan:
        """Every mistake of the list."""
        self.lists: dict[Books, tuple[assets.Inventory, contracts.Lettings]] = {}
        self.rows: dict[Books, list[contracts.Written]] = defaultdict(list)
        return super().check(sheet, mapped, progress)

    def _contract(self, row: Row) -> Contract:
        households = _unless_empty(row, "ground", False, words.households)
        rise, years = _unless_empty(row, "rise", (0, 1), measures.rise)
        if not (households or row.text("yearly")):
            row.faults.setdefault("yearly", _("不能空着。"))
        return Contract(
            ground=Contract.Ground.HOUSEHOLDS if households else Contract.Ground.BEFORE,
            code=row.read("code", "", _short, row.text("code"), 40),
            tenant=row.read("tenant", "", _short, row.text("tenant"), 80),
            starts_on=row.read("starts_on", date.min, self.day, row.text("starts_on")),
            ends_on=row.read("ends_on", date.min, self.day, row.text("ends_on")),
            signed_on=_unless_empty(row, "signed_on", None, self.day),
            yearly=_unless_empty(row, "yearly", 0, measures.yearly, self.heads.get("yearly", "")),
            months=_unless_empty(row, "months", 12, words.months),
            found=_unless_empty(row, "found", "", words.found),
            rise=rise,
            rise_years=years,
        )

    def take(self, row: Row, books: Books) -> str:
        """Read one row."""
        if books not in self.lists:
            self.lists[books] = assets.Inventory(books), contracts.Lettings(books, self.today)
        inventory, lettings = self.lists[books]
        let: list[Asset] = row.read("assets", [], _let, row.text("assets"), inventory)
        one = self._contract(row)
        through = _unless_empty(row, "paid_through", None, self.day)
        if row.faults:
            return ""
        for there in lettings.of[let[0].pk]:
            if (there.starts_on, name_key(there.tenant)) == (one.starts_on, name_key(one.tenant)):
                need(there.pk, _("和前面一行重复了。"))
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
        return "new"

    def write(self, journal: Journal) -> None:
        """Write what was checked."""
        for books, rows in self.rows.items():
            journal.made(contracts.write(books=books, contracts=rows, by=self.by, now=self.now))


def _let(text: str, inventory: assets.Inventory) -> list[Asset]:
    try:
        return [inventory.named(tidy(text))]  # a name may have a comma in it
    except Refusal:
        parts: Iterable[str] = filter(None, map(tidy, re.split(r"[、,，;；+\n]", text)))
        if found := list(dict.fromkeys(map(inventory.named, parts))):
            return found
        raise


class StakesImport(_OfBooks):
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
        path = self.atlas.home(home, row.text("door"), "door").path if row.text("door") else home.path
        found = [one for one in self.people.get(name_key(row.text("name")), ()) if one.place_path.startswith(path)]
        need(found, _("那里没有登记这位居民。请先登记；住在别的社区的，写上现住社区，由街道办导入。"))
        need(len(found) == 1, _("同名的不止一位，请写门牌。"))
        return found[0]

    def take(self, row: Row, books: Books) -> str:
        """Read one row."""
        person = row.read("name", None, self._who, row, books)
        stake = Stake(
            shares=row.read("shares", 0, measures.stake, row.text("shares")),
            starts_on=_unless_empty(row, "starts_on", books.opened_on, self.day),
            why=row.read("why", "", _short, row.text("why"), 120) or "成员名册",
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
