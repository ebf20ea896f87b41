"""Two workers of the demo keep diaries, with every kind of follow-up, overdue items and voices drawn from them."""

from __future__ import annotations

from collections import Counter

from mulin.apps.diary.models import DiaryAddition, DiaryEntry, DiaryThing, DiaryVoice, Way
from mulin.apps.diary.queries.entries import load_due_diary_items, select_open_diary_items
from mulin.apps.voice.models import Matter, Voice
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.demo import build
from mulin.demo.diaries import WRITERS, load_diary_entries


def test_two_diaries_are_written_through_the_whole_year(demo: build.DemoInfo) -> None:
    entries_per_author = Counter(DiaryEntry.objects.values_list("author", flat=True))

    assert len(entries_per_author) == len(WRITERS)
    assert min(entries_per_author.values()) >= 28

    texts = list(DiaryEntry.objects.values_list("text", flat=True))
    assert len(set(texts)) == len(texts)
    assert set(DiaryThing.objects.values_list("way", flat=True)) == set(Way.values)
    assert DiaryAddition.objects.count() > 10
    assert DiaryEntry.objects.filter(people__isnull=False).distinct().count() > 20
    assert DiaryEntry.objects.filter(followed_at__isnull=False).exists()


def test_every_door_of_the_diaries_is_one_of_the_demo(demo: build.DemoInfo) -> None:
    entries_with_door = DiaryEntry.objects.exclude(door="").select_related("place")
    assert not [entry.door for entry in entries_with_door if entry.place.kind != "door"]

    tagged_entries = []
    for name in WRITERS:
        tagged_entries += [entry for entry in load_diary_entries(name) if entry.get("tag")]
    assert DiaryEntry.objects.filter(people__isnull=False).distinct().count() == len(tagged_entries)


def test_voices_drawn_from_them_were_answered_or_became_matters(demo: build.DemoInfo) -> None:
    """`diary_gh.toml` and `diary_yx.toml` have seven entries with a "voice", which is a resident's report.

    Five of them have an "answer", and the other two a "title", under which a matter is opened.
    """
    diary_voices = Voice.objects.filter(pk__in=DiaryVoice.objects.values("voice"))
    states = Counter(diary_voices.values_list("state", flat=True))

    assert states[Voice.State.ANSWERED] >= 4
    assert Matter.objects.filter(thread__number__in=diary_voices.values("thread__number")).count() == 2


def test_diaries_have_both_overdue_and_due_items(demo: build.DemoInfo) -> None:
    late_flags = []
    for username in ("gh-worker", "yx-worker"):
        author = build_login_viewer(Login.objects.get(username=username), today=demo.today)
        open_items = select_open_diary_items(author)
        late_flags += [due_item.late for due_item in load_due_diary_items(open_items, today=demo.today)]

    assert set(late_flags) == {True, False}
