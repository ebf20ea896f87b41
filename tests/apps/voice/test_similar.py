"""Similar reports are shown with the words they share, only to those who may read them, and only while open.

By default `record_sample_voice` records 楼道灯不亮，晚上不敢下楼 (the stair lamp is out), which is nearly `SAID`.
`open_sample_matter` makes a matter of a voice, by default under the title 3 幢楼道灯不亮.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from types import SimpleNamespace

import pytest
from django.test import Client

from mulin.apps.voice.actions import intake, matter_merging
from mulin.apps.voice.queries import similarity_index
from mulin.apps.voice.queries.similar import SimilarItem, find_similar_items
from mulin.core.gate import Viewer
from mulin.engines.text import Index
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
SAID = "楼道灯又不亮了，晚上不敢下楼"
PLANTED = "楼道灯不亮，只有社区能看的原话甲乙丙"


def find_similar(world: World, viewer: Viewer | None = None, text: str = SAID, **more: object) -> list[SimilarItem]:
    arguments = {"viewer": viewer or world.worker, "path": world.door.path, "now": later(hours=5), **more}
    return find_similar_items(text, **arguments)


def list_numbers(similar_items: list[SimilarItem]) -> list[str]:
    return [similar.number for similar in similar_items]


def test_shared_words_are_where_the_other_text_says_them() -> None:
    # Words that occur in a large share of the indexed texts are ignored. These texts make 我们小区 that common.
    index = Index()
    for number in range(40):
        index.add(str(number), f"我们小区第{number}件事情")
    other_text = "我们小区三幢的楼道 灯坏了,LED灯"
    spans = index.shared("三幢楼道灯不亮，我们小区的led", other_text)

    assert [other_text[start:end] for start, end in spans] == ["三幢", "楼道 灯", "LED"]
    assert index.shared("", other_text) == index.shared("完全不同", other_text) == []


def test_an_open_matter_and_a_waiting_voice_are_shown_with_the_words_they_share(world: World) -> None:
    lamp_slip = record_sample_voice(world)
    waiting_slip = record_sample_voice(world, "楼道灯不亮，二楼")
    unrelated_slip = record_sample_voice(world, "水管漏水，天天滴")
    open_sample_matter(world, lamp_slip.voice.thread.number)
    similar_items = find_similar(world)

    assert {similar.number: similar.kind for similar in similar_items} == {
        lamp_slip.voice.thread.number: "matter",
        waiting_slip.voice.thread.number: "voice",
    }

    shared_words = {piece.text for similar in similar_items for piece in similar.pieces if piece.shared}
    assert {"楼道灯", "不亮"} <= shared_words
    assert unrelated_slip.voice.thread.number not in list_numbers(similar_items)

    other_items = find_similar(world, without=waiting_slip.voice.thread.number)
    assert list_numbers(other_items) == [lamp_slip.voice.thread.number]


def test_whoever_does_not_read_a_voice_never_sees_it_as_alike(world: World) -> None:
    record_sample_voice(world, PLANTED)

    for reader in (world.worker, world.clerk):
        assert len(find_similar(world, reader, text=PLANTED)) == 1

    for outsider in (world.stranger, world.unit, Viewer(), replace(world.worker, grants=())):
        assert not find_similar(world, outsider, text=PLANTED)
    assert not find_similar(world, text=PLANTED, public=True)

    page = signed_in("yx-worker", "worker", world.yx).get("/desk/say/")
    assert "甲乙丙" not in page.content.decode()


def test_what_is_over_drops_out_and_what_is_undone_comes_back(world: World) -> None:
    slips = [record_sample_voice(world) for _ in range(3)]
    first_number, second_number, third_number = (slip.voice.thread.number for slip in slips)

    assert set(list_numbers(find_similar(world))) == {first_number, second_number, third_number}

    open_sample_matter(world, first_number)
    open_sample_matter(world, second_number, title="二楼楼道灯不亮")
    intake.withdraw_voice(number=third_number, by=world.worker, now=later(hours=2), forget=True)
    assert set(list_numbers(find_similar(world))) == {first_number, second_number}

    matter_merging.merge_matters(
        number=second_number, into=first_number, by=world.worker, now=later(hours=3), reason="同一件"
    )
    assert list_numbers(find_similar(world)) == [first_number]

    matter_merging.unmerge_matter(number=second_number, by=world.worker, now=later(hours=4), reason="不是一件")
    assert set(list_numbers(find_similar(world))) == {first_number, second_number}


def test_matter_of_another_community_is_shown_only_if_very_similar(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    # Only the first clause is like the matter. That is enough if the text is reported in the matter's own community.
    # The community is given by `path`, not by the viewer, who is the same both times.
    arguments = {"text": "楼道灯不亮，还有公交站改到了菜市场北门，老人走不动", "viewer": world.stranger}

    assert list_numbers(find_similar(world, path=world.door.path, **arguments)) == [number]
    assert not find_similar(world, path=world.yx.path, **arguments)


def test_index_is_rebuilt_daily_for_another_register_and_in_a_thread_when_large(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The index is a snapshot in `_memory`, which follows the register, the append-only log of all actions.

    The snapshot's `seq` and `head` are the position and the hash of the last entry that it has seen.
    """
    keeper = similarity_index.OpenTextIndex()
    next_day = NOON + timedelta(days=1)

    def count_similar(now: datetime) -> int:
        # At most nine hits are returned, each with a similarity score of at least 0.1.
        return len(keeper.find_similar(SAID, now=now, most=9, least=0.1))

    record_sample_voice(world)
    assert count_similar(NOON) == 1

    # It is kept within a day, and rebuilt on the next.
    first_memory = keeper._memory
    assert count_similar(later(hours=1)) == 1
    assert keeper._memory is first_memory

    count_similar(next_day)
    assert keeper._memory is not first_memory

    # If the entry at that position has a different hash, the snapshot was made from another register, as it would be
    # after a backup was restored. Position 1 exists here, so that only the hash is wrong.
    keeper._memory.seq = 1
    keeper._memory.head = "another register"
    assert count_similar(next_day) == 1
    assert keeper._memory.head != "another register"

    # More than `MAX_INLINE_TEXTS` new texts are indexed in a thread, which is run by hand below. Until then the
    # snapshot has only the first voice, and afterwards the three new ones too.
    monkeypatch.setattr(similarity_index, "MAX_INLINE_TEXTS", 1)
    started_threads: list[similarity_index.Thread] = []
    monkeypatch.setattr(similarity_index.Thread, "start", lambda self: started_threads.append(self))  # noqa: PLW0108 - a method
    for _ in range(3):
        record_sample_voice(world)
    assert count_similar(next_day) == 1, "the old one serves meanwhile"

    (builder,) = started_threads
    # The builder would otherwise close the test's own connection.
    monkeypatch.setattr(similarity_index, "connection", SimpleNamespace(close=lambda: None))
    builder.run()
    assert count_similar(next_day) == 4


YARD = "北门外那个收购站天不亮就砸铁皮，纸板堆得比围墙还高，老鼠都跑到楼里来了。"
YARD_AGAIN = "又在砸铁皮了，纸板也堆得老高，孩子睡不好，跟老板讲过好几回也没有用。"


def open_yard_matter(world: World) -> str:
    """Accept a report under a title that shares no word with it."""
    number = record_sample_voice(world, YARD).voice.thread.number
    open_sample_matter(world, number, title="废品回收点扰民", description="")
    return number


def test_only_staff_who_read_the_linked_words_get_a_hint_from_them(world: World) -> None:
    number = open_yard_matter(world)

    assert list_numbers(find_similar(world, text=YARD_AGAIN)) == [number]
    assert not find_similar(world, text=YARD_AGAIN, public=True)
    for outsider in (world.stranger, world.unit, Viewer()):
        assert not find_similar(world, outsider, text=YARD)


@pytest.mark.parametrize("index_lags", [False, True])
def test_erased_words_give_no_hint(world: World, monkeypatch: pytest.MonkeyPatch, *, index_lags: bool) -> None:
    number = open_yard_matter(world)
    assert list_numbers(find_similar(world, text=YARD_AGAIN)) == [number]
    if index_lags:
        monkeypatch.setattr(similarity_index.keeper, "_catch_up_with_register", lambda _day: None)

    intake.withdraw_voice(number=number, by=world.worker, now=later(hours=2), forget=True)

    assert not find_similar(world, text=YARD_AGAIN)


def test_waiting_repeats_do_not_crowd_out_their_matter(world: World) -> None:
    number = open_yard_matter(world)
    for day in range(5):
        record_sample_voice(world, f"{YARD_AGAIN}第{day}天")

    assert list_numbers(find_similar(world, text=YARD_AGAIN))[0] == number


def test_a_matter_is_chosen_from_a_list_without_its_number(world: World) -> None:
    matter_number = open_yard_matter(world)
    later_voice = record_sample_voice(world, "那家店的事还没有下文").voice
    client = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/voice/{later_voice.thread.number}/?do=link"

    page = client.get(address).content.decode()
    client.post(address, {"matter": matter_number, "reason": "反映的是同一问题"})

    assert f'<option value="{matter_number}">废品回收点扰民' in page
    assert later_voice.links.get().matter.thread.number == matter_number


def test_one_press_joins_the_voice_to_the_matter(world: World) -> None:
    first_slip = record_sample_voice(world)
    second_slip = record_sample_voice(world, SAID)
    open_sample_matter(world, first_slip.voice.thread.number)
    client: Client = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/voice/{second_slip.voice.thread.number}/"
    page = client.get(address).content.decode()

    assert f'name="number" value="{first_slip.voice.thread.number}"' in page
    assert "<mark>" in page

    client.post(address + "link/", {"number": first_slip.voice.thread.number, "reason": "反映的是同一问题"})
    second_slip.voice.refresh_from_db()
    assert second_slip.voice.state == "linked"
