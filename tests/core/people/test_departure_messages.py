"""What staff read after they have recorded or undone a departure."""

from __future__ import annotations

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from tests.new_street import NewStreet, street
from tests.roll_pages import open_record

__all__ = ["street"]


def test_no_tasks_are_claimed_for_a_resident_who_leaves_none(street: NewStreet) -> None:
    add_person(name="沈桂英", place=street.community, by=SYSTEM, now=timezone.now())

    recorded = open_record(street, "沈桂英", "left/").submit(died="on")
    assert (
        "已登记，往来记录仍会保留。如需安排人员接替职务或注销爱心储蓄卡，系统会生成待办。"
        in recorded.tree.text_content()
    )

    undone = open_record(street, "沈桂英", "back/?do=mistake").submit()
    assert "已撤销，该居民恢复为在住。如有结对或服务需重新安排，将列入待办。" in undone.tree.text_content()
