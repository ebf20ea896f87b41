"""Sentences for the register entries of lending stations; loans never appear in the register."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.actions.stations import KIND
from mulin.core.groups.queries import NAMES
from mulin.core.places.queries import FACILITY_NAMES
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

TRANSLATED_NAMES = {"name": FACILITY_NAMES, "source": FACILITY_NAMES, "target": FACILITY_NAMES, "group": NAMES}
ENTRY_TEXTS = {
    "station_kept": _("%(name)s可以借东西，由%(group)s管"),
    "lending_ruled": _("定了借用的规矩：一次最多 %(most)s 件，%(days)s 天"),
    "thing_photographed": _("%(name)s拍了一件东西"),
    "box_sent": _("%(source)s给%(target)s送去一箱书，%(count)s 本"),
    "box_arrived": _("%(target)s收到%(source)s的一箱书，%(count)s 本"),
    "stock_taken": _("%(name)s盘点完了：看到 %(seen)s 件，%(missing)s 件没找到"),
    "redacted": _("删掉了一张照片"),
}


def describe_station_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence for one register entry of a lending station."""
    names = {
        key: known.translate_name(line.payload[key]) for key, known in TRANSLATED_NAMES.items() if key in line.payload
    }
    return str(ENTRY_TEXTS[line.verb]) % {**line.payload, **names}, ""


def register_entry_text() -> None:
    entry_text.register((KIND,), describe_station_entry)
