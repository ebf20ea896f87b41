"""Actions on a collective's asset list. An asset missing from an import is flagged, not deleted."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.core.gate import Viewer
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require

UPDATED_FIELDS = ("code", "name", "kind", "area", "fen", "where", "state", "keeper", "missing_on")


class AssetIndex:
    """An in-memory index of one group's assets by code and by name."""

    def __init__(self, books: Books) -> None:
        self.rows = list(books.assets.order_by("pk"))
        self._coded: dict[str, list[Asset]] = defaultdict(list)  # each of the accountant's forms may have a number 1
        self._named: dict[str, list[Asset]] = defaultdict(list)
        for row in self.rows:
            self._named[build_name_key(row.name)].append(row)
            self._coded[build_name_key(row.code)].append(row)

    def list_by_code(self, code: str) -> list[Asset]:
        """Return the assets with this code; an empty code matches none."""
        return self._coded.get(build_name_key(code), []) if build_name_key(code) else []

    def list_by_name(self, name: str) -> list[Asset]:
        """Return the assets with this name."""
        return self._named.get(build_name_key(name), [])

    def find_matching_asset(self, code: str, name: str, where: str) -> Asset | None:
        """Return the asset matching a code, else a name and optional location; refuse an ambiguous match."""
        if coded := self.list_by_code(code):
            coded = [row for row in coded if build_name_key(row.name) == build_name_key(name)] or coded
            names = _("、").join(row.name for row in coded[:5])
            require(
                len(coded) == 1,
                _("编号为“%(code)s”的资产有多项（%(names)s），请填写名称。") % {"code": code, "names": names},
            )
            return coded[0]
        found = [row for row in self.list_by_name(name) if not (code and row.code)]
        if where:
            there = [row for row in found if build_name_key(row.where) == build_name_key(where)]
            found = there or [row for row in found if not row.where]
        if len(found) > 1:
            raise Refusal(_("名称为“%(name)s”的资产有多项，请填写编号。") % {"name": name})
        return found[0] if found else None

    def get_by_code_or_name(self, text: str) -> Asset:
        """Return the asset with this code or name, or refuse if there is none."""
        found = self.find_matching_asset(text if self.list_by_code(text) else "", text, "")
        if found is None:
            raise Refusal(
                _("资产清单中没有“%(text)s”。请先导入资产，再按清单中的编号或名称填写。") % {"text": text[:40]}
            )
        return found


def save_assets(
    *, books: Books, rows: Sequence[Asset], by: Viewer, now: datetime, missing: Iterable[Asset] = (), key: str = ""
) -> None:
    """Save new and changed assets, and flag those that a complete imported list left out."""
    with books_transaction(books, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        lacking = [row for row in missing if row.missing_on is None and row.state != Asset.State.GONE]
        for row in rows:
            row.books = books
            row.place_path = books.place_path
        for row in lacking:
            row.missing_on = held.today
        new = [row for row in rows if row.pk is None]
        changed = [row for row in (*rows, *lacking) if row.pk]
        Asset.objects.bulk_create(new, batch_size=500)
        for row in changed:
            row.save(update_fields=UPDATED_FIELDS)
        if new or changed:
            held.record_row_hashes(books.thread, "assets_listed", [*new, *changed])


def add_or_update_asset(*, books: Books, said: Mapping[str, Any], by: Viewer, now: datetime, key: str = "") -> None:
    """Add an asset, or update the one with the same code or name; empty fields keep their values."""
    with books_transaction(books, by=by, now=now):
        row = AssetIndex(books).find_matching_asset(said["code"], said["name"], said["where"]) or Asset()
        for name, value in said.items():
            if value:
                setattr(row, name, value)
        save_assets(books=books, rows=[row], by=by, now=now, key=key)


def set_asset_state(
    *, books: Books, assets: Sequence[Asset], state: str, note: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Set some assets' state and clear their missing-from-import flag; an empty `state` keeps the old one."""
    with books_transaction(books, *assets, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        if state == Asset.State.GONE:
            require(note.strip(), _("请填写处置方式和所依据的决议。"))
            running = Contract.objects.filter(assets__in=assets, state=Contract.State.SIGNED, ends_on__gte=held.today)
            if one := running.first():
                facts = {"what": one.what, "number": one.thread.number}
                raise Refusal(_("“%(what)s”的合同 %(number)s 尚未到期，请先终止合同。") % facts)
        for row in assets:
            row.state = state or row.state
            row.note = note.strip()
            row.missing_on = None
            row.save()
        held.record_row_hashes(books.thread, "assets_answered", assets)


def undo_asset_import(*, books: Books, rows: Sequence[Asset], by: Viewer, now: datetime) -> list[Asset]:
    """Delete wrongly imported assets; return those kept because a contract now refers to them."""
    with books_transaction(books, by=by, now=now) as held:
        standing = books.contracts.exclude(state=Contract.State.DROPPED)
        used = set(standing.values_list("assets", flat=True))
        if free := [row for row in rows if row.pk not in used]:
            held.record_row_hashes(books.thread, "list_undone", [], free)
            Asset.objects.filter(pk__in=[row.pk for row in free]).delete()
    return [row for row in rows if row.pk in used]
