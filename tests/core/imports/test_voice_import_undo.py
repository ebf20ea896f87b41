"""Undoing an import of voices: they count nowhere but keep their numbers, and those already handled stay."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.imports.models import Import
from mulin.core.imports.undo import undoing
from mulin.core.records import checks
from mulin.operations.import_commands import message_import
from tests.browsers import signed_in
from tests.core.imports.test_voice_import import HEAD, import_in_browser
from tests.world import NOON, World, build_world, later

ROWS = "".join(f"2025110{n:03},来电人{n},,桂花新村,小广场,2025/11/3 9:{n:02},第 {n} 盏灯不亮\n" for n in range(3))

# Pages that list voices.
LISTS = (
    "/open311/v2/requests.json",
    "/desk/",
    "/desk/voices/",
    "/search/?q=盏灯不亮",
    "/office/office.csv",
)
OTHERS = (
    "/",
    "/matters/",
    "/rates/",
    "/news.atom",
    "/sitemap.xml",
    "/api/v1/matters",
    "/api/v1/rates",
    "/desk/matters/",
)


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def test_a_worker_undoes_the_wrong_file(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    import_in_browser(worker, HEAD + ROWS)
    numbers = set(Voice.objects.values_list("thread__number", flat=True))
    answered_voice = Voice.objects.order_by("pk")[1]
    intake.answer_voice_directly(
        number=answered_voice.thread.number, text="换好了", by=world.worker, now=answered_voice.recorded_at
    )
    import_url = f"/desk/import/past/{Import.objects.get().uuid}/"
    page = worker.post(f"{import_url}undo/", follow=True).content.decode()

    assert f"{answered_voice.thread.number} 已处理（已当场答复）" in page
    assert list(Voice.objects.order_by("pk").values_list("state", flat=True)) == ["mistake", "answered", "mistake"]
    assert set(Voice.objects.values_list("thread__number", flat=True)) == numbers
    assert list(checks.run_integrity_checks()) == []

    import_in_browser(worker, HEAD + ROWS)
    assert Voice.objects.filter(state="waiting").count() == 2, "the right file after all"


def test_undone_voices_leave_no_trace_on_any_page(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    clerk = signed_in("office-1", "office", world.street)

    def read_pages() -> dict[str, str]:
        text_by_url = {}
        for url in (*LISTS, *OTHERS):
            browser = clerk if url.startswith("/office") else worker
            response = browser.get(url)
            assert response.status_code == 200
            # Tags and the times of ISO timestamps are left out of the comparison.
            text_by_url[url] = re.sub(r"<[^>]*>|T[\d:.+]+", "", response.content.decode())
        return text_by_url

    pages_before = read_pages()
    import_in_browser(worker, HEAD + ROWS)
    pages_with_voices = read_pages()
    for url in LISTS:
        assert pages_with_voices[url] != pages_before[url], url

    undoing.undo_whole_import(Import.objects.get(), by=SYSTEM, now=timezone.now())
    assert read_pages() == pages_before


def test_what_the_command_brought_in_can_be_undone(world: World, tmp_path: Path) -> None:
    path = tmp_path / "热线.csv"
    path.write_text(HEAD + ROWS, encoding="utf-8")
    options = {"place": world.gh, "by": SYSTEM, "now": NOON, "chosen": {}}

    dry_result = message_import.import_messages_file(path, dry=True, **options)
    assert dry_result.source is None

    source = message_import.import_messages_file(path, dry=False, **options).source
    assert source is not None
    assert (str(source), source.new, source.state) == ("热线.csv", 3, Import.State.DONE)

    undone_import = undoing.undo_whole_import(source, by=SYSTEM, now=later(hours=1))
    assert undone_import.state == Import.State.UNDONE
    assert set(Voice.objects.values_list("state", flat=True)) == {"mistake"}
