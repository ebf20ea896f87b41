"""Spreadsheet exports of groups and members; the group export has the headings that the import reads."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.core.groups.models import Group, Membership
from mulin.core.places.models import Kind
from mulin.core.places.queries import COMMUNITIES, get_community_title


def build_group_export_rows(rows: QuerySet[Group]) -> Iterator[tuple[object, ...]]:
    """Yield the heading and one row per group for a spreadsheet."""
    yield "名称", "类别", "社区", "代号", "电话", "办公时间", "英文名", "承接事项"
    for group in rows.select_related("place").iterator(chunk_size=2000):
        place_label = group.place.name if group.place.kind in (Kind.STREET, *COMMUNITIES) else group.place.path
        answers = "是" if group.answers else "否"
        yield (
            group.name,
            group.get_kind_display(),
            place_label,
            group.key,
            group.phone,
            group.hours,
            group.name_en,
            answers,
        )


def build_member_export_rows(rows: QuerySet[Membership]) -> Iterator[tuple[object, ...]]:
    """Yield the heading and one row per member of a group for a spreadsheet."""
    yield "姓名", "社区", "哪天参加"
    for membership in rows:
        yield membership.person.name, get_community_title(membership.person.place_path), membership.known_starts_on
