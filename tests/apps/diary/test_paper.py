"""The printed diary: a volume is for its author and a successor; a copy for one person is logged each time."""

from __future__ import annotations

import re
from datetime import date, datetime
from uuid import UUID, uuid4

import lxml.html
import pytest
from django.http import HttpResponse
from django.test import Client

from mulin.apps.diary.actions import entries
from mulin.apps.diary.actions.entries import DiaryInput, Resolution
from mulin.apps.diary.actions.handover import hand_over_diary, revoke_diary_handover
from mulin.apps.diary.models import DiaryEntry, DiaryHandOver
from mulin.apps.diary.queries import volumes as diary_volumes
from mulin.core.access.models import Look
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.world import NOON, World, build_jpeg, later


def write_entry(by: Viewer, text: str, now: datetime = NOON, **overrides: object) -> DiaryEntry:
    fields = {"heard_at": now, "written_at": now, "door": "3-201"} | overrides
    return entries.save_diary_entry(note=DiaryInput(text=text, **fields), by=by, now=now)  # type: ignore[arg-type]


def sign_in_author(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def read_pdf_text(response: HttpResponse) -> str:
    assert (response.status_code, response["Content-Type"]) == (200, "application/pdf")
    return re.sub(r"\s", "", extract_pdf_text(response.content))


@pytest.fixture
def recent_entry(world: World) -> DiaryEntry:
    """Write an entry in each of two years and return the later one."""
    write_entry(world.worker, "去年的事", later(days=-300), community=world.gh)
    resolution = Resolution("watched", whom="物业", due_on=date(2026, 3, 5))
    entry = write_entry(world.worker, "李志强说王桂芳家灯不亮", community=world.gh, settled=resolution)
    people = [str(world.wang.uuid), str(world.li.uuid)]
    entries.tag_diary_entry(uuid=entry.uuid, people=people, household="", by=world.worker, now=NOON)
    return entry


def test_a_year_is_bound_for_its_writer_alone(world: World, recent_entry: DiaryEntry) -> None:
    entries.append_to_diary_entry(uuid=recent_entry.uuid, text="换了灯泡", by=world.worker, now=later(days=3))
    write_entry(world.colleague, "同事自己的", community=world.gh)
    client = sign_in_author(world)

    assert "/desk/diary/volume/2025/" in client.get("/desk/diary/").content.decode()

    text = read_pdf_text(client.get("/desk/diary/volume/2026/"))
    for part in (
        "gh-worker",
        "桂花新村社区",
        "李志强说王桂芳家灯不亮",
        "限期督办物业3月5日前",
        "补记3月5日",
        "换了灯泡",
    ):
        assert part in text
    assert text.endswith("3幢2012第3页，共3页")  # the index line (door 3幢201, page 2), then the footer
    assert set(Look.objects.values_list("subject", "purpose")) == {
        (person.uuid, "民情日记装订本") for person in (world.wang, world.li)
    }
    assert "去年的事" not in text
    assert "同事自己的" not in text
    for missing_volume in ("2024", "1000", "99999", "2026/2"):
        assert client.get(f"/desk/diary/volume/{missing_volume}/").status_code == 404


@pytest.mark.parametrize(
    ("name", "role", "place"),
    [
        ("gh-colleague", "worker", "gh"),
        ("gh-colleague", "secretary", "gh"),
        ("office-1", "office", "street"),
        ("callback", "steward", "street"),
    ],
)
def test_nobody_else_gets_the_volume_or_the_copy(
    world: World, recent_entry: DiaryEntry, name: str, role: str, place: str
) -> None:
    other_client = signed_in(name, role, getattr(world, place))
    author = recent_entry.author.removeprefix("login:")

    for path in ("volume/2026/", f"of/{author}/volume/2026/", f"about/{world.wang.uuid}/", f"about/{uuid4()}/"):
        assert other_client.get(f"/desk/diary/{path}").status_code == 404, path

    response = other_client.post(f"/desk/diary/about/{world.wang.uuid}/", {"entry": [str(recent_entry.uuid)]})
    assert response.status_code == 404
    assert Look.objects.count() == 0


def test_a_successor_gets_what_stood_there_when_it_was_handed_over(world: World, recent_entry: DiaryEntry) -> None:
    hand_over_diary(successor=UUID(world.colleague.ref.removeprefix("login:")), by=world.worker, now=later(minutes=1))
    entries.append_to_diary_entry(uuid=recent_entry.uuid, text="后来补的", by=world.worker, now=later(minutes=2))
    later_resolution = Resolution("together", whom="后来的人")
    entries.record_diary_issue_resolution(
        uuid=recent_entry.uuid, settled=later_resolution, by=world.worker, now=later(minutes=2)
    )
    write_entry(world.worker, "后来写的", later(minutes=2), community=world.gh)
    successor = signed_in("gh-colleague", "worker", world.gh)
    diary_url = f"/desk/diary/of/{recent_entry.author.removeprefix('login:')}/"
    look_count = Look.objects.count()
    text = read_pdf_text(successor.get(f"{diary_url}volume/2026/"))

    assert "灯不亮" in text
    assert "物业" in text
    assert Look.objects.count() == look_count + 2  # one for each tagged person
    for page in (
        text,
        successor.get(diary_url).content.decode(),
        successor.get(f"/desk/diary/{recent_entry.uuid}/").content.decode(),
    ):
        assert "后来" not in page
    assert f"{diary_url}volume/2026/" in successor.get(diary_url).content.decode()
    assert successor.get(f"/desk/diary/about/{world.wang.uuid}/").status_code == 404

    revoke_diary_handover(handover=DiaryHandOver.objects.get().uuid, by=world.worker, now=later(minutes=3))
    assert successor.get(f"{diary_url}volume/2026/").status_code == 404


def test_a_long_year_is_bound_in_parts(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(diary_volumes, "ENTRIES_PER_VOLUME", 2)
    for index in range(5):
        write_entry(world.worker, f"第{index}件", later(minutes=index), community=world.gh)

    assert [(volume.year, volume.part) for volume in diary_volumes.list_diary_volumes(world.worker)] == [
        (2026, 1),
        (2026, 2),
        (2026, 3),
    ]

    client = sign_in_author(world)
    volume_texts = [read_pdf_text(client.get(f"/desk/diary/volume/2026/{part}/")) for part in (1, 2, 3)]
    indexes_by_volume = [[index for index in range(5) if f"第{index}件" in text] for text in volume_texts]
    assert indexes_by_volume == [[0, 1], [2, 3], [4]]


def test_copy_for_one_person_names_nobody_else_and_is_logged(world: World, recent_entry: DiaryEntry) -> None:
    entries.append_to_diary_entry(uuid=recent_entry.uuid, text="李志强来问过", by=world.worker, now=later(days=3))
    withheld_entry = write_entry(world.worker, "王桂芳的家事", later(minutes=1), community=world.gh)
    client = sign_in_author(world)
    copy_url = f"/desk/diary/about/{world.wang.uuid}/"

    assert copy_url in client.get(f"/desk/diary/{recent_entry.uuid}/").content.decode()

    # The page offers the entries that are tagged with her (`recent_entry`) or have her name in them (`withheld_entry`).
    selection_page = client.get(copy_url).content.decode()
    assert str(withheld_entry.uuid) in selection_page
    assert "去年的事" not in selection_page

    boxes = lxml.html.fromstring(selection_page).xpath("//input[@name='entry']")
    assert [box.checked for box in boxes] == [False, False]  # the author has to tick each entry that she is to get

    text = read_pdf_text(client.post(copy_url, {"entry": [str(recent_entry.uuid)]}))
    assert "某人说王桂芳家灯不亮" in text
    assert "某人来问过" in text
    assert "李志强" not in text
    assert "家事" not in text

    # A `Look` is a row of the access log. The selection page wrote one, and the printed copy another.
    looks = Look.objects.filter(subject=world.wang.uuid, field="diary", viewer=world.worker.ref)
    assert [look.purpose for look in looks] == ["把日记抄给本人"] * 2

    response = client.post(copy_url, {"entry": [str(uuid4())]}, follow=True)
    assert "请先勾选" in response.content.decode()


def test_a_colleagues_entries_are_not_in_ones_copy(world: World, recent_entry: DiaryEntry) -> None:
    colleague_entry = write_entry(world.colleague, "王桂芳摔了一跤", community=world.gh)
    client = sign_in_author(world)
    copy_url = f"/desk/diary/about/{world.wang.uuid}/"

    assert "摔了一跤" not in client.get(copy_url).content.decode()

    response = client.post(copy_url, {"entry": [str(colleague_entry.uuid), str(recent_entry.uuid)]})
    assert "摔了一跤" not in read_pdf_text(response)


def test_long_and_unprintable_notes_are_bound_too(world: World) -> None:
    write_entry(world.worker, "\u200b", community=world.gh, door="\u200b")
    write_entry(world.worker, "😀" + "字" * 19_000, later(minutes=1), community=world.gh, door="9-909")

    response = sign_in_author(world).get("/desk/diary/volume/2026/")
    assert read_pdf_text(response).count("字") == 19_000


def test_a_neighbour_named_in_the_location_is_hidden_in_the_copy(world: World) -> None:
    entry = write_entry(world.worker, "王桂芳摔了一跤", community=world.gh, door="李志强家门口")
    people = [str(world.wang.uuid), str(world.li.uuid)]
    entries.tag_diary_entry(uuid=entry.uuid, people=people, household="", by=world.worker, now=NOON)

    response = sign_in_author(world).post(f"/desk/diary/about/{world.wang.uuid}/", {"entry": [str(entry.uuid)]})

    text = read_pdf_text(response)
    assert "某人家门口" in text
    assert "李志强" not in text


def test_a_note_without_a_time_or_words_is_printed_with_its_result(world: World) -> None:
    write_entry(
        world.worker,
        "",
        community=world.gh,
        heard_at=start_of_day(date(2026, 3, 1)),
        photos=(build_jpeg(),),
        is_visit=True,
        visit_result="called",
        people=(world.wang,),
    )
    client = sign_in_author(world)

    text = read_pdf_text(client.get("/desk/diary/volume/2026/"))
    assert "电话，联系上本人" in text
    assert "00:00" not in text
