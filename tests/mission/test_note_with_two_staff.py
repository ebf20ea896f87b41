"""A note's life in a community with two staff."""

from __future__ import annotations

from mulin.core.people.models import Person
from tests.mission.installation import SECRETARY, WORKER, Installation


def test_a_late_note_is_corrected_hidden_and_taken_back(small_site: Installation) -> None:
    def read_record(name: str) -> str:
        return small_site.open(f"/desk/people/{Person.objects.get(name=name).uuid}/", SECRETARY).text

    form = small_site.open("/desk/diary/write/", WORKER)
    note = form.submit(door="高立群", how="visit", result="help", text="煤气灶打不着", on="2026-11-28")
    assert "煤气灶打不着" in read_record("高立群")

    note.open("?do=change").submit(door="桂花园2幢102室")
    assert "上次走访 无走访记录" in read_record("高立群")
    assert "煤气灶打不着" in read_record("贺敏")

    note.follow("设为仅自己可见").submit()
    record = read_record("贺敏")
    tasks = small_site.open("/desk/?all=1", SECRETARY).text
    assert "上次走访 3 天前" in record
    assert "急需帮助" in tasks
    assert "煤气灶" not in record + tasks

    note.follow("撤销记录").submit()
    assert "上次走访 无走访记录" in read_record("贺敏")
    assert "急需帮助" not in small_site.open("/desk/?all=1", SECRETARY).text
