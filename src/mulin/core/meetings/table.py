"""Spreadsheet rows for meetings and their rolls, worded as in the desk's lists."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.core.meetings.models import Listed, Meeting


def build_meeting_export_rows(rows: QuerySet[Meeting]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one spreadsheet row for each meeting."""
    yield "台账号", "会议", "什么会", "哪里", "什么时候", "会场", "开了没有"
    for row in rows.select_related("thread", "place").iterator(chunk_size=500):
        what = row.thread.number, row.title, row.get_kind_display(), row.place.title
        yield *what, row.starts_at, row.room, row.get_state_display()


def build_roll_export_rows(rows: QuerySet[Listed]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one spreadsheet row for each person on a meeting's roll."""
    yield "姓名", "哪里", "身份", "牵涉到自己", "公布姓名"
    for row in rows:
        home = row.person.place.title if row.person and not row.person.guest else ""
        yield row.name, home, row.get_capacity_display(), "是" if row.affected else "否", "是" if row.named else "否"
