"""Spreadsheet rows for meetings and their rolls, worded as in the desk's lists."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.core.meetings.models import Listed, Meeting


def build_meeting_export_rows(rows: QuerySet[Meeting]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one spreadsheet row for each meeting."""
    yield "台账号", "会议", "什么会", "哪里", "什么时候", "会场", "开了没有"
    for meeting in rows.select_related("thread", "place").iterator(chunk_size=500):
        yield (
            meeting.thread.number,
            meeting.title,
            meeting.get_kind_display(),
            meeting.place.title,
            meeting.starts_at,
            meeting.room,
            meeting.get_state_display(),
        )


def build_roll_export_rows(rows: QuerySet[Listed]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one spreadsheet row for each person on a meeting's roll."""
    yield "姓名", "哪里", "身份", "牵涉到自己", "公布姓名"
    for line in rows:
        home = ""
        if line.person and not line.person.guest:
            home = line.person.place.title
        affected_label = "是" if line.affected else "否"
        named_label = "是" if line.named else "否"
        yield line.name, home, line.get_capacity_display(), affected_label, named_label
