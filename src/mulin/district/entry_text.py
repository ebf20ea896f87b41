"""The district's own register entries, which name sub-districts by uuid only."""

from __future__ import annotations

from contextlib import AbstractContextManager
from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.place_entries import PlaceEntryWriter, write_place_register_entries
from mulin.core.places.queries import find_subdistrict
from mulin.core.records import entry_text
from mulin.core.refusals import Refusal

KIND = "district"
ENTRY_SENTENCES = {
    "district.added": _("接入了一个街道"),
    "district.moved": _("更改了一个街道的地址"),
    "district.rekeyed": _("更换了一个街道的密钥"),
    "district.removed": _("移除了一个街道"),
    "district.alarm": _("发现某街道的历史记录与留存记录不一致"),
    "district.acknowledged": _("确认了一条告警，并填写了核查结果"),
}
NOT_SET_UP = _("系统尚未初始化，请先运行 mulin init。")


def get_top_place() -> Place:
    """Return this installation's root place: the sub-district, or the district itself."""
    top = find_subdistrict()
    if top is None:
        raise Refusal(str(NOT_SET_UP))
    return top


def lock_district() -> None:
    """Take the same lock as `district_transaction`, for a transaction that may write no register entry."""
    Place.objects.select_for_update(no_key=True).get(pk=get_top_place().pk)


def district_transaction(by: Viewer, now: datetime) -> AbstractContextManager[PlaceEntryWriter]:
    """Open a transaction on the district's register thread, which serialises all changes to sub-districts."""
    return write_place_register_entries(get_top_place().path, kind=KIND, title="区级汇总", by=by, now=now)


def register_entry_text() -> None:
    entry_text.register((KIND,), lambda line: (str(ENTRY_SENTENCES[line.verb]), ""))
