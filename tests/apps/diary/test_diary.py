"""Diary entries: saved once, editable for a day, private to their author, a source of voices, redacted on erasure.

A `DiaryEntry` is a worker's private note, and a `DiaryThing` is one issue in it with the way it was `settled`. A voice
is a resident's report. An `Entry` is a row of the public register, to which saving a note writes nothing.

A `Resolution` says how an issue is settled. The way "watched" means that the worker checks on it by `due_on`. Such an
issue is a due item until it is marked done, and so is a follow-up, which is a day for coming back to a whole entry.

A version of a note is known by its `written_at`, and `replaces` lists the versions that the sending device had seen.
`world.wang` is 王桂芳, who lives at `world.door` (3-201).
"""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from uuid import UUID, uuid4

import pytest
from django.http import Http404
from django.utils import timezone

from mulin.apps.diary.actions import entries
from mulin.apps.diary.actions.entries import DiaryInput, Resolution
from mulin.apps.diary.actions.handover import hand_over_diary, revoke_diary_handover
from mulin.apps.diary.models import DiaryAddition, DiaryEntry, DiaryHandOver, DiaryThing, DiaryVoice
from mulin.apps.diary.personal_data import redact_person_from_entry
from mulin.apps.diary.queries import entries as queries
from mulin.apps.voice.models import Voice
from mulin.core import gate
from mulin.core.access.models import Look
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import personal_data
from mulin.core.records import checks, retention
from mulin.core.records.models import Entry, Findable
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, later

DAY = timedelta(days=1)


def build_note(world: World, text: str = "楼道灯不亮", **overrides: object) -> DiaryInput:
    fields = {"heard_at": NOON, "written_at": NOON, "door": "3-201", "community": world.gh} | overrides
    return DiaryInput(text=text, **fields)  # type: ignore[arg-type]


def list_texts(rows: object) -> list[str]:
    return [entry.text for entry in rows]  # type: ignore[attr-defined]


def list_diary_check_findings() -> list[str]:
    """Run the diary's integrity check and return its findings, without the counts that it also yields."""
    check = next(candidate for candidate in checks.list_integrity_checks() if candidate.name == "民情日记")
    return [finding.what for finding in check.run() if not isinstance(finding, int)]


def test_the_same_entry_sent_again_is_one_entry(world: World) -> None:
    diary_note = build_note(world, settled=Resolution("watched", whom="物业", due_on=date(2026, 3, 5)))
    for _ in range(3):
        entries.save_diary_entry(note=diary_note, by=world.worker, now=NOON)

    assert DiaryEntry.objects.count() == 1
    assert DiaryThing.objects.count() == 1
    assert Entry.objects.count() == 0  # the public register stays empty
    assert DiaryEntry.objects.get().place == world.door


@pytest.mark.both_databases
def test_entries_stand_in_the_order_in_which_things_were_heard(world: World) -> None:
    for minutes_ago in (3, 1, 2):
        diary_note = build_note(world, str(minutes_ago), heard_at=later(minutes=-minutes_ago))
        entries.save_diary_entry(note=diary_note, by=world.worker, now=NOON)

    assert list_texts(queries.select_diary_entries(world.worker)) == ["1", "2", "3"]


def test_later_version_from_a_phone_replaces_the_earlier_one_for_good(world: World) -> None:
    first_version = build_note(world, "先写的")
    entries.save_diary_entry(note=first_version, by=world.worker, now=NOON)
    second_version = replace(
        first_version,
        text="改过的",
        written_at=later(minutes=2),
        replaces=(NOON,),
        door="3-202",
        settled=Resolution("watched", whom="物业", due_on=date(2026, 3, 5)),
    )
    for version in (second_version, first_version, second_version):
        entry = entries.save_diary_entry(note=version, by=world.worker, now=later(minutes=3))

    assert list_texts(DiaryEntry.objects.all()) == ["改过的"]
    assert entry.door == "3-202"
    assert entry.additions.count() == 0
    assert entry.things.count() == 1

    # A version that arrives after the day for editing becomes an addition, once.
    late_version = build_note(
        world, "两天后才连上", written_at=later(minutes=9), uuid=first_version.uuid, replaces=(NOON, later(minutes=2))
    )
    for _ in range(2):
        entries.save_diary_entry(note=late_version, by=world.worker, now=later(days=2))
    assert list_texts(DiaryEntry.objects.all()) == ["改过的"]
    assert list_texts(DiaryAddition.objects.all()) == ["两天后才连上"]


@pytest.mark.parametrize("minutes", [-5, 5])
def test_edit_that_a_device_has_not_seen_is_never_overwritten(world: World, minutes: int) -> None:
    """A phone with a wrong clock, or one that was offline, must not overwrite an edit made on the tablet."""
    first_version = build_note(world, "灯不亮")
    entry = entries.save_diary_entry(note=first_version, by=world.worker, now=NOON)
    unchanged_fields = {"community": world.gh, "door": "3-201", "heard_at": NOON}
    entries.update_diary_entry(
        uuid=entry.uuid, text="灯不亮，平板上改的", by=world.worker, now=later(minutes=1), **unchanged_fields
    )
    # The phone missed the confirmation and sends the first version again.
    entries.save_diary_entry(note=first_version, by=world.worker, now=later(minutes=2))
    phone_version = replace(
        first_version, text="灯不亮，手机上改的", written_at=later(minutes=minutes), replaces=(NOON,)
    )
    for _ in range(2):
        entries.save_diary_entry(note=phone_version, by=world.worker, now=later(minutes=9))

    entry.refresh_from_db()

    assert entry.text == "灯不亮，平板上改的"
    assert list_texts(entry.additions.all()) == ["灯不亮，手机上改的"]


def test_stale_form_is_refused_and_keeps_its_text(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world), by=world.worker, now=timezone.now())
    client = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/diary/{entry.uuid}/"
    form_page = client.get(f"{url}?do=change").content.decode()
    digests = re.findall(r'name="seen" value="([0-9a-f]{64})"', form_page)
    form_values = {"seen": digests, "community": world.gh.path, "heard_at": "2026-03-02T12:00"}

    first_response = client.post(f"{url}change/", form_values | {"text": "平板"})
    assert first_response.status_code == 302

    stale_response = client.post(f"{url}change/", form_values | {"text": "手机"})
    assert stale_response.status_code == 422
    assert "其他设备" in stale_response.content.decode()
    assert "手机" in stale_response.content.decode()

    entry.refresh_from_db()
    assert entry.text == "平板"


def test_words_are_changed_within_a_day_and_only_added_to_afterwards(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world), by=world.worker, now=NOON)
    change = {"uuid": entry.uuid, "community": world.gh, "door": "3-202", "heard_at": NOON, "by": world.worker}
    entries.update_diary_entry(text="三楼的灯不亮", now=NOON + DAY, **change)
    with pytest.raises(Refusal):
        entries.update_diary_entry(text="改不了了", now=NOON + DAY + timedelta(seconds=1), **change)

    entries.append_to_diary_entry(uuid=entry.uuid, text="修好了", by=world.worker, now=later(days=9), key="k")
    entries.append_to_diary_entry(uuid=entry.uuid, text="修好了", by=world.worker, now=later(days=9), key="k")
    entry.refresh_from_db()

    assert entry.text == "三楼的灯不亮"
    assert entry.place.name == "3 幢 202"
    assert list_texts(entry.additions.all()) == ["修好了"]


@pytest.mark.parametrize(
    ("text", "settled", "heard"),
    [
        ("", None, NOON),
        (" \n", None, NOON),
        ("字" * 20_001, None, NOON),
        ("好", Resolution("together"), NOON),
        ("好", Resolution("watched", whom="物业"), NOON),
        ("好", None, later(minutes=6)),
        ("好", None, later(days=-365 * 61)),
    ],
    ids=["empty", "blank", "too_long", "together_with_nobody", "watched_without_day", "in_future", "decades_ago"],
)
def test_invalid_note_is_refused_with_a_message(
    world: World, text: str, settled: Resolution | None, heard: datetime
) -> None:
    with pytest.raises(Refusal, match="。"):
        entries.save_diary_entry(
            note=build_note(world, text, settled=settled, heard_at=heard), by=world.worker, now=NOON
        )
    assert not DiaryEntry.objects.exists()


def test_a_door_nobody_knows_is_kept_as_it_was_typed_and_makes_no_place(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world, door="9-909"), by=world.worker, now=NOON)
    assert (entry.door, entry.place) == ("9-909", world.gh)


def test_a_line_of_keywords_finds_its_door_and_who_is_meant_there(world: World) -> None:
    """With the door field empty, an address at the start of the text is used, but only if it is a known door."""
    text = "3幢201王奶奶 水管漏 已联系物业"
    entry = entries.save_diary_entry(note=build_note(world, text, door=""), by=world.worker, now=NOON)

    assert (entry.text, entry.door, entry.place) == (text, "3幢201", world.door)
    _households, residents = queries.list_residents_at_diary_address(entry, world.worker)
    assert queries.guess_mentioned_person(residents, text) == [world.wang]

    unknown_door_entry = entries.save_diary_entry(
        note=build_note(world, "9-909 水管漏", door=""), by=world.worker, now=NOON
    )
    assert (unknown_door_entry.door, unknown_door_entry.place) == ("", world.gh)


def test_nobody_else_reads_changes_or_takes_over_an_entry(world: World) -> None:
    diary_note = build_note(world, "仅自己可见", settled=Resolution("watched", due_on=date(2026, 3, 5)))
    entry = entries.save_diary_entry(note=diary_note, by=world.worker, now=NOON)
    thing_uuid = entry.things.get().uuid
    for other_viewer in (world.colleague, world.stranger, world.callback, world.clerk, world.unit, SYSTEM):
        for purpose in ("read", "list", "search", "print", "export"):
            assert not gate.filter_visible(DiaryEntry.objects.all(), other_viewer, purpose).exists()
        assert not queries.load_due_diary_items(queries.select_open_diary_items(other_viewer), today=date(2026, 3, 9))

    for act in (
        lambda by: entries.save_diary_entry(note=replace(diary_note, text="抢来的"), by=by, now=NOON),
        lambda by: entries.append_to_diary_entry(uuid=entry.uuid, text="多嘴", by=by, now=NOON),
        lambda by: entries.mark_diary_item_done(uuid=entry.uuid, thing=thing_uuid, by=by, now=NOON),
        lambda by: entries.tag_diary_entry(uuid=entry.uuid, people=[], household="", by=by, now=NOON),
        lambda by: entries.create_voice_from_diary_entry(
            uuid=entry.uuid, words="灯", place=world.door, person=None, by=by, now=NOON
        ),
    ):
        with pytest.raises(Http404):
            act(world.colleague)

    assert list_texts(DiaryEntry.objects.all()) == ["仅自己可见"]
    assert Voice.objects.count() == 0


def test_overdue_items_come_first_until_they_are_done(world: World) -> None:
    for text, day in (("后", 9), ("先", 3)):
        settled = Resolution("watched", whom="物业", due_on=date(2026, 3, day))
        entries.save_diary_entry(note=build_note(world, text, settled=settled), by=world.worker, now=NOON)

    follow_up_entry = entries.save_diary_entry(
        note=build_note(world, "回头", follow_on=date(2026, 3, 5)), by=world.worker, now=NOON
    )
    due_items = queries.load_due_diary_items(queries.select_open_diary_items(world.worker), today=date(2026, 3, 6))

    assert [(due_item.entry.text, due_item.late) for due_item in due_items] == [
        ("先", True),
        ("回头", True),
        ("后", False),
    ]

    first_due = due_items[0]
    entries.mark_diary_item_done(uuid=first_due.entry.uuid, thing=first_due.thing.uuid, by=world.worker, now=NOON)  # type: ignore[union-attr]
    entries.mark_diary_item_done(uuid=follow_up_entry.uuid, thing=None, by=world.worker, now=NOON)
    remaining_items = queries.load_due_diary_items(
        queries.select_open_diary_items(world.worker), today=date(2026, 3, 6)
    )
    assert [due_item.entry.text for due_item in remaining_items] == ["后"]


def test_voices_are_drawn_from_an_entry_and_do_not_point_back(world: World) -> None:
    entry = entries.save_diary_entry(
        note=build_note(world, "王桂芳说灯不亮；她儿子欠着债", heard_at=later(hours=-5)), by=world.worker, now=NOON
    )
    slips = [
        entries.create_voice_from_diary_entry(
            uuid=entry.uuid, words=words, place=world.door, person=world.wang, by=world.worker, now=NOON, key=words
        )
        for words in ("灯不亮", "石阶松了", "灯不亮")
    ]

    assert [link.voice.pk for link in entry.drawn.order_by("pk")] == [slips[0].voice.pk, slips[1].voice.pk]

    voice = slips[0].voice
    assert (voice.channel, voice.words.text, voice.speaker, voice.heard_at) == (
        "diary",
        "灯不亮",
        world.wang,
        entry.heard_at,
    )

    payloads = " ".join(Entry.objects.values_list("payload", flat=True))
    assert str(entry.uuid) not in payloads
    assert "债" not in payloads

    outcomes = [outcome for check in checks.list_integrity_checks() for outcome in check.run()]
    findings = [outcome for outcome in outcomes if not isinstance(outcome, int)]  # a check also yields counts
    assert not findings


def test_a_voice_of_another_diary_is_found_by_the_check(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world), by=world.worker, now=NOON)
    entries.create_voice_from_diary_entry(
        uuid=entry.uuid, words="灯", place=world.door, person=None, by=world.worker, now=NOON
    )
    DiaryEntry.objects.update(author=world.colleague.ref)

    (finding,) = list_diary_check_findings()
    assert "并非来自此日记" in finding


def test_words_are_found_in_ones_own_diary_alone(world: World) -> None:
    for by in (world.worker, world.colleague):
        entry = entries.save_diary_entry(note=build_note(world, f"灯不亮 {by.name}"), by=by, now=NOON)
        entries.append_to_diary_entry(uuid=entry.uuid, text="后来装了感应灯", by=by, now=NOON)

    for words in ("不亮", "感应", "灯", "3-201"):
        assert list_texts(queries.search_diary_entries(world.worker, words)) == [f"灯不亮 {world.worker.name}"]
    assert not queries.search_diary_entries(world.clerk, "灯")


def test_erased_person_is_redacted_from_the_diary(world: World) -> None:
    tagged_entry = entries.save_diary_entry(note=build_note(world, "3-201 王桂芳摔了一跤"), by=world.worker, now=NOON)
    entries.tag_diary_entry(
        uuid=tagged_entry.uuid, people=[str(world.wang.uuid)], household="", by=world.worker, now=NOON
    )
    naming_entry = entries.save_diary_entry(
        note=build_note(world, "听李志强说王桂芳病了", door="3-202"), by=world.worker, now=NOON
    )
    entries.append_to_diary_entry(uuid=naming_entry.uuid, text="王桂芳出院了", by=world.worker, now=NOON)
    store = personal_data.find_personal_data_store("diary")

    assert store

    lines = list(store.lines(world.wang))
    assert len(lines) == 2
    assert not [line for line in lines if "摔" in line.text or "病" in line.text]

    erasure = store.erase(world.wang, SYSTEM, NOON)
    assert erasure.gone == 2  # it counts entries; the addition is part of the second

    # Her name becomes 某人 (somebody). The first entry also loses its door, because her own home would identify her.
    assert list_texts(DiaryEntry.objects.order_by("pk")) == ["某人摔了一跤", "听李志强说某人病了"]
    assert list_texts(DiaryAddition.objects.all()) == ["某人出院了"]

    tagged_entry.refresh_from_db()
    assert (tagged_entry.door, tagged_entry.place, tagged_entry.people.count()) == ("", world.gh, 0)
    assert not list(store.lines(world.wang))
    assert not queries.search_diary_entries(world.worker, "王桂芳")


def test_erasure_reaches_a_name_in_the_location(world: World) -> None:
    entries.save_diary_entry(note=build_note(world, door="王桂芳家门口"), by=world.worker, now=NOON)
    store = personal_data.find_personal_data_store("diary")
    assert store

    store.erase(world.wang, SYSTEM, NOON)

    assert DiaryEntry.objects.get().door == "某人家门口"
    assert not queries.search_diary_entries(world.worker, "王桂芳")


def test_entries_are_deleted_after_ten_years(world: World) -> None:
    old_entry = entries.save_diary_entry(note=build_note(world, "十年前"), by=world.worker, now=NOON)
    entries.create_voice_from_diary_entry(
        uuid=old_entry.uuid, words="灯", place=world.door, person=None, by=world.worker, now=NOON
    )
    entries.save_diary_entry(
        note=build_note(world, "昨天", heard_at=later(days=3652)), by=world.worker, now=later(days=3653)
    )
    findable_count = Findable.objects.count()

    deleted_counts = dict(retention.delete_all_expired(now=later(days=3653, seconds=1)))  # 3653 days are ten years

    assert deleted_counts["voice.diary"] == 1
    assert list_texts(DiaryEntry.objects.all()) == ["昨天"]
    assert not DiaryVoice.objects.exists()
    assert Findable.objects.count() < findable_count


def test_unknown_people_cannot_be_tagged(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world), by=world.worker, now=NOON)
    for unknown in (uuid4(), UUID(int=0)):
        with pytest.raises(Http404):
            entries.tag_diary_entry(uuid=entry.uuid, people=[str(unknown)], household="", by=world.worker, now=NOON)
    households, people = queries.list_residents_at_diary_address(entry, world.worker)

    assert len(households) == 1
    assert people == [world.wang]


def test_handover_lets_a_colleague_read_only_the_earlier_entries(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world, "交接前"), by=world.worker, now=NOON)
    entries.tag_diary_entry(uuid=entry.uuid, people=[str(world.wang.uuid)], household="", by=world.worker, now=NOON)
    hand_over_diary(successor=UUID(world.colleague.ref.removeprefix("login:")), by=world.worker, now=later(minutes=1))
    entries.save_diary_entry(note=build_note(world, "交接后"), by=world.worker, now=later(minutes=2))

    assert list_texts(queries.select_diary_entries(world.colleague, author=world.worker.ref)) == ["交接前"]
    assert not gate.filter_visible(DiaryEntry.objects.all(), world.colleague, "search")
    assert not queries.select_diary_entries(world.clerk, author=world.worker.ref)

    look = Look.objects.get()
    assert (look.subject, look.field, look.viewer) == (world.wang.uuid, "diary", world.colleague.ref)

    with pytest.raises(Http404):
        entries.append_to_diary_entry(uuid=entry.uuid, text="多嘴", by=world.colleague, now=NOON)

    with pytest.raises(Http404):
        revoke_diary_handover(handover=DiaryHandOver.objects.get().uuid, by=world.colleague, now=later(minutes=3))

    revoke_diary_handover(handover=DiaryHandOver.objects.get().uuid, by=world.worker, now=later(minutes=3))
    assert not queries.select_diary_entries(world.colleague, author=world.worker.ref)


def test_open_follow_ups_go_with_a_handing_over_and_the_successor_can_finish_them(world: World) -> None:
    entry = entries.save_diary_entry(note=build_note(world, "答应去看漏水"), by=world.worker, now=NOON)
    today = to_local_date(NOON)
    entries.set_follow_up_date(uuid=entry.uuid, on=today, by=world.worker, now=NOON)
    watch = partial(entries.record_diary_issue_resolution, uuid=entry.uuid, by=world.worker)
    watch(settled=entries.Resolution("watched", what="催物业", due_on=today), now=NOON)
    hand_over_diary(successor=UUID(world.colleague.ref.removeprefix("login:")), by=world.worker, now=later(minutes=1))
    watch(settled=entries.Resolution("watched", what="交接以后写的", due_on=today), now=later(minutes=2))

    # The successor gets the issue from before the handover, and the follow-up, which is a due item without a `thing`.
    due_items = queries.load_due_diary_items(queries.select_open_diary_items(world.colleague), today=today)
    due_issues = [due_item.thing.what for due_item in due_items if due_item.thing]
    due_follow_ups = [due_item for due_item in due_items if not due_item.thing]
    assert due_issues == ["催物业"]
    assert len(due_follow_ups) == 1
    assert not queries.select_open_diary_items(world.clerk)

    # With `thing=None`, it is the entry's follow-up that is marked done.
    entries.mark_diary_item_done(uuid=entry.uuid, thing=None, by=world.colleague, now=later(minutes=3))
    assert not queries.select_open_follow_ups(world.worker)


CANARY = "日记里的金丝雀甲子"


@pytest.mark.parametrize(
    ("name", "role", "place"),
    [("gh-colleague", "secretary", "gh"), ("office-1", "office", "street"), ("callback", "steward", "street")],
)
def test_diary_text_appears_on_nobody_elses_pages(world: World, name: str, role: str, place: str) -> None:
    entry = entries.save_diary_entry(note=build_note(world, CANARY, heard_at=later(days=-1)), by=world.worker, now=NOON)
    author_client = signed_in("gh-worker", "worker", world.gh)

    assert CANARY in author_client.get("/desk/diary/").content.decode()
    assert CANARY in author_client.get(f"/desk/diary/?q={CANARY}").content.decode()

    other_client = signed_in(name, role, getattr(world, place))
    assert other_client.get(f"/desk/diary/{entry.uuid}/").status_code == 404
    assert other_client.get(f"/desk/diary/of/{entry.author.removeprefix('login:')}/").status_code == 404
    for url in ("/desk/", "/desk/diary/", "/desk/diary/due/", "/desk/voices/", "/office/", "/register/"):
        assert CANARY not in other_client.get(url).content.decode(), url
    for url in ("/desk/diary/", "/search/"):
        assert CANARY not in other_client.get(url, {"q": CANARY[:6]}).content.decode(), url


def test_a_note_of_photos_alone_passes_the_check_and_an_empty_one_does_not(world: World) -> None:
    entry = entries.save_diary_entry(
        note=build_note(world, "", door="", photos=(build_jpeg(), build_jpeg("red"))), by=world.worker, now=NOON
    )
    assert list_diary_check_findings() == []

    # Redaction deletes the photos and writes 某人 (somebody) as the text, so that the entry is not left empty.
    redact_person_from_entry(entry, world.wang)
    assert entry.photos.count() == 0
    assert list_diary_check_findings() == []

    DiaryEntry.objects.update(text="")
    assert list_diary_check_findings() == ["日记内容为空或过长"]
