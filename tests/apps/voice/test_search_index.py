"""The search index follows what is said, added, rewritten and taken back; `mulin verify` sees where it does not."""

from __future__ import annotations

import pytest
from django.core.management import call_command
from django.db import connection
from django.utils import timezone

from mulin.apps.voice import search
from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Matter, Voice
from mulin.core.people.changes import erasure
from mulin.core.records import checks
from mulin.core.records import search as search_index
from mulin.core.records.models import Findable
from tests.world import World

pytestmark = pytest.mark.both_databases


def record_voice(world: World, words: str, **more: object) -> Voice:
    now = timezone.now()
    return intake.record_voice(
        by=world.worker,
        now=now,
        words=words,
        channel="counter",
        place=world.door,
        **more,  # type: ignore[arg-type]
    ).voice


def open_matter(world: World, voice: Voice) -> Matter:
    return matters.open_matter(
        number=voice.thread.number,
        title="楼道灯不亮",
        description="晚上看不见台阶",
        category="shared",
        klass="ordinary",
        by=world.worker,
        now=timezone.now(),
    )


def search_voices(words: str, **more: object) -> list[int]:
    matching_voices = search_index.filter_by_search(Voice.objects.all(), search.VOICE, words, **more)  # type: ignore[arg-type]
    return [voice.pk for voice in matching_voices]


def search_matters(words: str) -> list[int]:
    return [matter.pk for matter in search_index.filter_by_search(Matter.objects.all(), search.MATTER, words)]


def list_integrity_findings() -> list[str]:
    return [finding.what for finding in checks.run_integrity_checks()]


def has_finding(message: str) -> bool:
    return any(message in finding for finding in list_integrity_findings())


def test_a_voice_is_found_by_all_that_was_said(world: World) -> None:
    voice = record_voice(world, "楼道里有人𠮷堆东西")

    assert search_voices("𠮷") == [voice.pk]
    assert search_voices("堆 楼道") == [voice.pk]

    intake.add_voice_supplement(number=voice.thread.number, words="还有电瓶车", by=world.worker, now=timezone.now())
    assert search_voices("电瓶 楼道") == [voice.pk]
    assert search_voices("楼道", marks=search.build_community_search_tags(world.gh.path)) == [voice.pk]
    assert search_voices("楼道", marks=search.build_community_search_tags(world.yx.path)) == []


def test_a_matter_is_found_by_its_present_wording(world: World) -> None:
    matter = open_matter(world, record_voice(world, "灯"))

    assert search_matters("台阶 灯") == [matter.pk]

    matters.edit_matter_text(
        number=matter.thread.number,
        title="门口的灯不亮",
        description="改过的说明",
        based_on=matter.version,
        by=world.worker,
        now=timezone.now(),
    )
    assert search_matters("台阶") == []
    assert search_matters("改过 门口") == [matter.pk]
    assert not list_integrity_findings()


def test_what_is_shredded_is_found_no_more(world: World) -> None:
    kept_voice = record_voice(world, "狗叫一")
    withdrawn_voice = record_voice(world, "狗叫二")
    intake.add_voice_supplement(
        number=withdrawn_voice.thread.number, words="狗叫三", by=world.worker, now=timezone.now()
    )
    intake.withdraw_voice(number=withdrawn_voice.thread.number, by=world.worker, now=timezone.now(), forget=True)

    assert search_voices("狗叫") == [kept_voice.pk]

    wang_voice = record_voice(world, "狗叫四", speaker=Speaker(person=world.wang))
    assert search_voices("狗叫") == [wang_voice.pk, kept_voice.pk]

    erasure.erase_person(person=world.wang, by=world.worker, now=timezone.now())
    assert search_voices("狗叫") == [kept_voice.pk]
    assert not list_integrity_findings()


def test_the_check_sees_what_does_not_fit_and_reindex_mends_it(world: World) -> None:
    first_voice = record_voice(world, "路灯甲")
    second_voice = record_voice(world, "路灯乙")
    third_voice = record_voice(world, "路灯丙")

    assert not list_integrity_findings()

    # Four faults: a missing row, a wrong text, a row without a voice, and a row of an unknown kind.
    first_key = search_index.kinds.compute_search_key_offset(search.VOICE) + first_voice.pk
    Findable.objects.filter(id=first_key).delete()
    search_index.index_search_text(search.VOICE, second_voice.pk, "别的话")
    search_index.index_search_text(search.VOICE, third_voice.pk + 7, "多出来的")
    search_index.index_search_text("no such kind", 1, "没人认识")
    findings = list_integrity_findings()
    for message in ("未建立索引", "与原文不一致", "原文已删除", "无法识别的记录"):
        assert any(message in finding for finding in findings), message

    search_index.rebuild_search_index()
    assert not list_integrity_findings()
    assert search_voices("路灯") == [third_voice.pk, second_voice.pk, first_voice.pk]


def test_a_lost_index_is_named_and_comes_back_with_a_migration(world: World) -> None:
    voice = record_voice(world, "路灯甲")
    with connection.cursor() as cursor:
        if connection.vendor == "sqlite":
            cursor.execute("DROP TRIGGER records_findable_put")
        else:
            cursor.execute("DROP INDEX records_findable_terms")

    later_voice = record_voice(world, "路灯乙")

    assert has_finding("缺少检索所需的")

    call_command("migrate", verbosity=0)
    assert not list_integrity_findings()
    assert search_voices("路灯") == [later_voice.pk, voice.pk]


def test_an_index_that_is_empty_is_filled_by_a_migration(world: World) -> None:
    voice = record_voice(world, "路灯甲")
    Findable.objects.all().delete()

    assert search_voices("路灯") == []

    call_command("migrate", verbosity=0)
    assert search_voices("路灯") == [voice.pk]


def test_a_full_text_table_that_does_not_fit_its_rows_is_seen(world: World) -> None:
    record_voice(world, "路灯甲")
    if connection.vendor == "sqlite":
        with connection.cursor() as cursor:
            cursor.execute("INSERT INTO records_found(rowid, terms) VALUES (99, 'aaaabbbb')")
        assert has_finding("全文索引与数据行不一致")
    else:
        with connection.cursor() as cursor:
            cursor.execute("UPDATE records_findable SET terms = 'aaaabbbb:1'")
        assert has_finding("与原文不一致")

    search_index.rebuild_search_index()

    assert not list_integrity_findings()
