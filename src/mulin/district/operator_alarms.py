"""The alarms that a district's operator gets about its streets."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.district import queries
from mulin.operations.upkeep.alarms import OperatorAlarm


def list_street_alarms(now: datetime) -> Iterator[OperatorAlarm]:
    """List the alarms about streets whose history differs or that do not answer."""
    if queries.count_open_alarms():
        yield OperatorAlarm(
            grave=True,
            what=_("有街道的历史记录与区级留存的不一致。"),
            todo=_("请在“全区概览”中打开告警，向街道核实原因后确认。"),
        )
    if queries.count_unresponsive_streets(now):
        yield OperatorAlarm(
            grave=True, what=_("有街道超过一天未应答。"), todo=_("请在“街道接入”中查看具体街道和原因。")
        )
