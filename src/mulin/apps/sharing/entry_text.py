"""Sentences for the register entries of lending stations; loans never appear in the register."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.actions.stations import KIND
from mulin.core.groups.queries import NAMES
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.places.queries import FACILITY_NAMES
from mulin.core.records import entry_text
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData

TRANSLATED_NAMES = {"name": FACILITY_NAMES, "source": FACILITY_NAMES, "target": FACILITY_NAMES, "group": NAMES}
ENTRY_TEXTS = {
    "station_kept": _("%(name)s已开设借用点，由%(group)s管理"),
    "station_closed": _("%(name)s于%(first)s至%(last)s暂停开放"),
    "station_reopened": _("%(name)s已取消暂停开放"),
    "lending_ruled": _("已设定借用规则：每次最多 %(most)s 件，借期 %(days)s 天"),
    "thing_photographed": _("%(name)s已上传物品照片"),
    "box_sent": _("%(source)s已向%(target)s发出书箱，共 %(count)s 册"),
    "box_arrived": _("%(target)s已签收%(source)s的书箱，共 %(count)s 册"),
    "stock_taken": _("%(name)s已完成盘点：已盘 %(seen)s 件，未找到 %(missing)s 件"),
    "redacted": _("已删除一张照片"),
}


def describe_station_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence for one register entry of a lending station, and its days if it was typed late."""
    names = {
        key: known_names.translate_name(line.payload[key])
        for key, known_names in TRANSLATED_NAMES.items()
        if key in line.payload
    }
    days: dict[str, str] = {
        key: format_full_date(line.payload[key]) for key in ("first", "last") if key in line.payload
    }
    sentence = str(ENTRY_TEXTS[line.verb]) % {**line.payload, **names, **days}
    return sentence, describe_late_entry(line)


def register_entry_text() -> None:
    entry_text.register((KIND,), describe_station_entry)
