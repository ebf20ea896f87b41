"""Actions on a collective's asset list. An asset missing from an import is flagged, not deleted."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.asset_states import build_former_states_fact
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.normalization import build_name_key
from mulin.core.records.act_days import build_day_fact, read_day_fact, require_day_since
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import Refusal, require

UPDATED_FIELDS = ("code", "name", "kind", "area", "fen", "where", "state", "keeper", "missing_on")


class AssetIndex:
    """An in-memory index of one group's assets by code and by name."""

    def __init__(self, books: Books) -> None:
        self.rows = list(books.assets.order_by("pk"))
        self._coded: dict[str, list[Asset]] = defaultdict(list)  # each of the accountant's forms may have a number 1
        self._named: dict[str, list[Asset]] = defaultdict(list)
        for asset in self.rows:
            self._named[build_name_key(asset.name)].append(asset)
            self._coded[build_name_key(asset.code)].append(asset)

    def list_by_code(self, code: str) -> list[Asset]:
        """Return the assets with this code; an empty code matches none."""
        code_key = build_name_key(code)
        return self._coded.get(code_key, []) if code_key else []

    def list_by_name(self, name: str) -> list[Asset]:
        """Return the assets with this name."""
        return self._named.get(build_name_key(name), [])

    def find_matching_asset(self, code: str, name: str, location: str) -> Asset | None:
        """Return the asset matching a code, else a name and optional location; refuse an ambiguous match."""
        if coded_assets := self.list_by_code(code):
            namesakes = [asset for asset in coded_assets if build_name_key(asset.name) == build_name_key(name)]
            if namesakes:
                coded_assets = namesakes

            names = _("、").join(asset.name for asset in coded_assets[:5])
            require(
                len(coded_assets) == 1,
                _("编号为“%(code)s”的资产有多项（%(names)s），请填写名称。") % {"code": code, "names": names},
            )
            return coded_assets[0]

        named_assets = self.list_by_name(name)
        if code:
            # No asset has this code, so a namesake that has a code is a different asset.
            named_assets = [asset for asset in named_assets if not asset.code]
        if location:
            located_assets = [
                asset for asset in named_assets if build_name_key(asset.where) == build_name_key(location)
            ]
            named_assets = located_assets or [asset for asset in named_assets if not asset.where]
        if len(named_assets) > 1:
            raise Refusal(_("名称为“%(name)s”的资产有多项，请填写编号。") % {"name": name})

        return named_assets[0] if named_assets else None

    def get_by_code_or_name(self, text: str) -> Asset:
        """Return the asset with this code or name, or refuse if there is none."""
        code = text if self.list_by_code(text) else ""
        asset = self.find_matching_asset(code=code, name=text, location="")
        if asset is None:
            raise Refusal(
                _("资产清单中没有“%(text)s”。请先导入资产，再按清单中的编号或名称填写。") % {"text": text[:40]}
            )
        return asset


def save_assets(
    *, books: Books, rows: Sequence[Asset], by: Viewer, now: datetime, missing: Iterable[Asset] = (), key: str = ""
) -> None:
    """Save new and changed assets, and flag those that a complete imported list left out."""
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        missing_assets = [asset for asset in missing if asset.missing_on is None and asset.state != Asset.State.GONE]
        for asset in rows:
            asset.books = books
            asset.place_path = books.place_path

        for asset in missing_assets:
            asset.missing_on = locked.today

        new_assets = [asset for asset in rows if asset.pk is None]
        changed_assets = [asset for asset in (*rows, *missing_assets) if asset.pk]
        facts = build_former_states_fact(changed_assets)
        Asset.objects.bulk_create(new_assets, batch_size=500)
        for asset in changed_assets:
            asset.save(update_fields=UPDATED_FIELDS)

        if new_assets or changed_assets:
            locked.record_row_hashes(books.thread, "assets_listed", [*new_assets, *changed_assets], (), **facts)


def add_or_update_asset(*, books: Books, said: Mapping[str, Any], by: Viewer, now: datetime, key: str = "") -> None:
    """Add an asset, or update the one with the same code or name, from `said`; empty fields keep their values."""
    with books_transaction(books, by=by, now=now):
        asset = AssetIndex(books).find_matching_asset(said["code"], said["name"], said["where"]) or Asset()
        if (keeper := said.get("keeper")) and keeper != asset.keeper:
            require_named_people_present(keeper, place_path=books.place_path, on=to_local_date(now), by=by)

        for name, value in said.items():
            if value:
                setattr(asset, name, value)
        save_assets(books=books, rows=[asset], by=by, now=now, key=key)


def require_state_changes_in_order(books: Books, writer: RegisterWriter) -> None:
    """Refuse a change of state that is dated before the one that it replaced, since the last one typed holds."""
    latest_days: dict[str, date] = {}
    for entry in writer.list_thread_entries(books.thread):
        day = read_day_fact(entry.payload) if entry.verb == "assets_answered" else None
        if day is None:
            continue

        for asset_uuid in entry.payload["rows"]:
            require_day_since(day, start_of_day(latest_days.get(asset_uuid, day)), writer.now)
            latest_days[asset_uuid] = day


def set_asset_state(
    *,
    books: Books,
    assets: Sequence[Asset],
    state: str,
    note: str,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    key: str = "",
) -> None:
    """Set some assets' state and clear their missing-from-import flag; an empty `state` keeps the old one."""
    with books_transaction(books, *assets, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        if state == Asset.State.GONE:
            require(note.strip(), _("请填写处置方式和所依据的决议。"))
            running_contracts = Contract.objects.filter(
                assets__in=assets, state=Contract.State.SIGNED, ends_on__gte=locked.today
            )
            if contract := running_contracts.first():
                message_values = {"what": contract.what, "number": contract.thread.number}
                raise Refusal(_("“%(what)s”的合同 %(number)s 尚未到期，请先终止合同。") % message_values)

        facts = build_former_states_fact(assets) | build_day_fact(on, now)
        for asset in assets:
            asset.state = state or asset.state
            asset.note = note.strip()
            asset.missing_on = None
            asset.save()

        locked.record_row_hashes(books.thread, "assets_answered", assets, (), **facts)
        require_state_changes_in_order(books, locked.writer)


def undo_asset_import(*, books: Books, rows: Sequence[Asset], by: Viewer, now: datetime) -> list[Asset]:
    """Delete wrongly imported assets; return those kept because a contract now refers to them."""
    with books_transaction(books, by=by, now=now) as locked:
        contracts = books.contracts.exclude(state=Contract.State.DROPPED)
        used_ids = set(contracts.values_list("assets", flat=True))
        if unused_assets := [asset for asset in rows if asset.pk not in used_ids]:
            locked.record_row_hashes(books.thread, "list_undone", rows=[], deleted_rows=unused_assets)
            Asset.objects.filter(pk__in=[asset.pk for asset in unused_assets]).delete()
    return [asset for asset in rows if asset.pk in used_ids]
