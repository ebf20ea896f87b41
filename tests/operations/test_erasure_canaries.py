"""One person uses every feature; the person's data copy holds all of it, and after erasure no trace is left.

Every table and column of the database is read (full-text shadow tables too), every file, the cache and the log; on
SQLite the bytes of the database file and its write-ahead log as well.
"""

from __future__ import annotations

import logging
import subprocess
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.conf import settings
from django.core.cache import cache
from django.db import connection
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import CallRequest, Commitment, Voice
from mulin.core.access import actions as access
from mulin.core.access import data_request_documents
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.actions import add_group_member, appoint_to_office
from mulin.core.imports import staging
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.attendance import sign_in_attendee
from mulin.core.meetings.actions.scheduling import call_meeting, create_meeting
from mulin.core.people import actions as people
from mulin.core.people import personal_data, queries
from mulin.core.people.actions.data_requests import Correction
from mulin.core.people.models import Person
from mulin.core.records import attachments, checks, vacuum
from mulin.core.records.models import Attachment
from mulin.core.records.writing import write_to_register
from mulin.engines.text.tokens import index_terms
from tests import world

pytestmark = pytest.mark.both_databases

NAME = "𠮷永𪚥芬"  # Extension B
PHONE = "13799990417"
IDENTITY = "330199190001019997"
WORDS = {
    "voice": f"我家窗下半夜有狗叫，证件 {IDENTITY}",
    "correction": "补一句丙寅狗",
    "comment": "评一句丁卯狗",
    "again": "又一句戊辰狗",
    "answer": "答一句己巳狗",
    "consent": "报上写我庚午狗",
    "note": "申请里辛未狗",
    "right": "应该是壬申狗",
    "refused": "不行因为癸酉狗",
    "call": "打电话时甲戌狗",
    "file": "照片上乙亥狗",
    "objection": "纪要写错丁丑狗",
}
LIST_REMARK = "门牌名单丙子狗"  # stands only in an uploaded list, which the data copy names but does not quote
CANARIES = [NAME, PHONE, IDENTITY, LIST_REMARK, *WORDS.values()]


def _record_voice(town: world.World, words: str, *, speaker: Speaker, **more: Any) -> Voice:
    slip = intake.record_voice(
        by=town.worker, now=timezone.now(), words=words, channel="counter", place=town.door, speaker=speaker, **more
    )
    return slip.voice


def _use_every_feature(town: world.World, resident: Person) -> None:
    """Everything one person can do or have done for her."""
    now = timezone.now()
    resident_viewer = Viewer(ref="", person=str(resident.uuid))
    speaker = Speaker(person=resident)
    solved_voice = _record_voice(town, WORDS["voice"], speaker=speaker, words_public=True)
    number = solved_voice.thread.number
    intake.add_voice_supplement(number=number, words=WORDS["correction"], by=resident_viewer, now=now)

    matters.open_matter(
        number=number,
        title="狗叫",
        description="夜里有狗叫",
        category="shared",
        klass="ordinary",
        ask=town.property,
        by=town.worker,
        now=now,
    )

    unit_actions.make_commitment(number=number, what="装门", due=to_local_date(now), by=town.unit, now=now)
    call_request = unit_actions.request_call_to_reporting_resident(number=number, text="在家吗", by=town.unit, now=now)
    matters.record_call_outcome(request=call_request, outcome=WORDS["call"], by=town.worker, now=now)
    unit_actions.deliver_commitment(
        number=number,
        commitment=Commitment.objects.get().uuid,
        text="装好了",
        photos=[unit_actions.Photo(world.build_jpeg())],
        by=town.unit,
        now=now,
    )

    evaluations.record_evaluation(
        voice=number,
        heard=True,
        solved=True,
        satisfied=5,
        how="card",
        comment=WORDS["comment"],
        by=resident_viewer,
        now=now,
    )
    evaluations.reopen_closed_matter(voice=number, text=WORDS["again"], by=resident_viewer, now=now)

    answered_voice = _record_voice(town, "另一件", speaker=speaker)
    intake.answer_voice_directly(number=answered_voice.thread.number, text=WORDS["answer"], by=town.worker, now=now)
    _record_voice(town, "留了名字的一件", speaker=Speaker(name=NAME, phone=PHONE))
    _attach_photo(answered_voice, resident, now)

    son = people.add_person(name="王小明", place=town.door, by=SYSTEM, now=now)
    people.create_delegation(
        principal=resident, delegate=son, purposes=["voice"], starts_on=to_local_date(now), by=town.worker, now=now
    )
    people.record_consent(person=resident, purpose="news", wording=WORDS["consent"], by=town.worker, now=now)

    add_group_member(group=town.committee, person=resident, on=date(2024, 1, 1), by=SYSTEM, now=now)
    appoint_to_office(
        group=town.committee,
        title="楼组长",
        person=resident,
        starts_on=date(2020, 1, 1),
        ends_on=date(2021, 1, 1),
        by=SYSTEM,
        now=now,
    )

    _attend_meeting(town, resident)
    _sign_in_by_card(resident)
    with access.log_access(subjects=[resident.uuid], field="phone", purpose=number, by=town.worker, now=now):
        pass

    uploaded_list = f"姓名,备注\n{NAME},{LIST_REMARK}\n".encode()
    staging.stage_upload(uploaded_list, kind="people", owner="x", name="a.csv", now=now)

    correction_request = people.create_data_request(
        person=resident,
        kind="correction",
        proof="identity",
        wrong=Correction("other", "", WORDS["right"]),
        by=town.worker,
        now=now,
    )
    people.refuse_data_request(request=correction_request, reason=WORDS["refused"], by=town.worker, now=now)


def _attach_photo(voice: Voice, resident: Person, now: object) -> None:
    """Attach a photo that the resident brings to the counter."""
    with write_to_register(by=SYSTEM, now=now, on_behalf_of=str(resident.uuid)) as writer:  # type: ignore[arg-type]
        attachment = attachments.create_attachment(
            voice.thread, world.build_jpeg("navy"), role="voice", caption=WORDS["file"], now=writer.now
        )
        writer.add_entry(voice.thread, "corrected", {"photos": [attachment.sha256]})


def _attend_meeting(town: world.World, resident: Person) -> None:
    now = timezone.now()
    secretary = Viewer(ref="login:secretary", grants=(Grant("meeting.call", "BG/"),))
    meeting = create_meeting(kind="talk", title="狗的事", place=town.gh, by=secretary, now=now)
    call_meeting(
        number=meeting.thread.number,
        starts_at=now + timedelta(days=5),
        room="活动室",
        convenor=town.committee,
        notice="请来",
        by=secretary,
        now=now,
    )

    meeting_time = now + timedelta(days=5)
    number = meeting.thread.number
    meetings.add_agenda_item(number=number, title="狗", by=secretary, now=now)
    meetings.add_to_meeting_roll(
        number=number, lines=[meetings.NewRollLine("resident", resident)], by=secretary, now=now
    )
    seat = sign_in_attendee(number=number, person=resident, by=secretary, now=meeting_time).uuid
    meetings.record_agenda_item_result(number=number, order=1, text="拴好", by=secretary, now=meeting_time)
    meetings.close_meeting(number=number, summary="拴狗", by=secretary, now=meeting_time)
    meetings.post_minutes(number=number, text="都同意拴狗。", by=secretary, now=meeting_time)
    meetings.object_to_minutes(number=number, seat=seat, text=WORDS["objection"], by=secretary, now=meeting_time)


def _sign_in_by_card(resident: Person) -> Client:
    issued = access.issue_neighbour_card(resident, by=SYSTEM, now=timezone.now())
    client = Client()
    response = client.post("/card/", {"number": issued.card.number, "pin": issued.pin})

    assert response.status_code == 302
    assert NAME in client.get("/me/").content.decode()

    return client


def read_all_table_values() -> Iterator[tuple[str, str]]:
    """Every value of every table of the database, as text, with where it stands."""
    with connection.cursor() as cursor:
        if connection.vendor == "sqlite":
            cursor.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
            names = [name for (name,) in cursor.fetchall()]
        else:
            names = connection.introspection.table_names(cursor)

        for name in names:
            cursor.execute(f"SELECT * FROM {connection.ops.quote_name(name)}")  # noqa: S608 - a table's own name
            for row in cursor.fetchall():
                for value in row:
                    raw = bytes(value) if isinstance(value, memoryview | bytes) else str(value).encode()
                    yield name, raw.decode(errors="replace")


def list_media_files() -> list[Path]:
    return [path for path in Path(settings.MEDIA_ROOT).rglob("*") if path.is_file()]


def spell_as_index_terms(canary: str) -> str:
    """Return the terms under which the search index stores a canary, without the last one.

    `index_terms` gives an encoded term for each pair of neighbouring characters, and then one for the last character
    alone: ABC is stored as "AB BC C". That last term is left out, because other texts may end with it too.
    """
    terms_of_pairs, _space, _term_of_last_character = index_terms(canary).rpartition(" ")
    return terms_of_pairs


def find_canaries_in_search_index() -> set[str]:
    """Canaries of which the index still knows a pair of characters that no other text has."""
    with connection.cursor() as cursor:
        if connection.vendor == "sqlite":
            cursor.execute("CREATE VIRTUAL TABLE temp.known USING fts5vocab('main', 'records_found', 'row')")
            cursor.execute("SELECT term FROM temp.known")
            index_words = {word for (word,) in cursor.fetchall()}
            cursor.execute("DROP TABLE temp.known")
        else:
            cursor.execute("SELECT word FROM ts_stat('SELECT terms FROM records_findable')")
            index_words = {word for (word,) in cursor.fetchall()}

    known_canaries = set()
    for canary in CANARIES:
        # The two characters before the last, such as 丙寅 in 补一句丙寅狗. Most canaries share their last one.
        telling_pair = canary[-3:-1]
        pair_terms = index_terms(telling_pair).split()  # the pair's own term comes first
        if pair_terms and pair_terms[0] in index_words:
            known_canaries.add(canary)
    return known_canaries


def find_canaries(caplog: pytest.LogCaptureFixture) -> set[str]:
    """Where any of the canaries still is."""
    locations = set()
    for name, text in read_all_table_values():
        for canary in CANARIES:
            if canary in text or spell_as_index_terms(canary) in text:
                locations.add(f"table {name}: {canary}")

    locations |= {f"index: {canary}" for canary in find_canaries_in_search_index()}
    for path in list_media_files():
        content = path.read_bytes()
        locations |= {f"file {path.name}: {canary}" for canary in CANARIES if canary.encode() in content}

    cache_text = repr(list(getattr(cache, "_cache", {}).values()))
    locations |= {f"cache: {canary}" for canary in CANARIES if canary in cache_text}
    locations |= {f"log: {canary}" for canary in CANARIES if canary in caplog.text}
    return locations


def find_canaries_in_database_file() -> set[str]:
    """Canaries in the raw bytes of the SQLite file or its write-ahead log.

    Another process reads them: if this one did, SQLite would lose its locks with the file that is closed again.
    """
    database_path = Path(str(connection.settings_dict["NAME"]))
    paths = [path for path in (database_path, database_path.with_name(database_path.name + "-wal")) if path.exists()]
    content = subprocess.run(["/bin/cat", *paths], capture_output=True, check=True).stdout
    return {
        canary for canary in CANARIES if canary.encode() in content or spell_as_index_terms(canary).encode() in content
    }


def _assert_preview_matches_rows(person: Person) -> None:
    """Assert that the erasure preview says of each part what its rows say."""
    preview = {part.holding.name: (part.goes, set(part.stays)) for part in personal_data.preview_person_erasure(person)}

    expected_preview = {}
    for part in personal_data.collect_personal_data(person):
        something_goes = any(not row.stays for row in part.rows)
        reasons_to_stay = {row.stays for row in part.rows if row.stays}
        expected_preview[part.holding.name] = (something_goes, reasons_to_stay)
    assert preview == expected_preview


def _collect_data(person: Person) -> list[object]:
    return [(part.holding.name, part.rows) for part in personal_data.collect_personal_data(person)]


def test_one_person_is_forgotten_everywhere(
    transactional_db: None, caplog: pytest.LogCaptureFixture, capsys: pytest.CaptureFixture[str]
) -> None:
    caplog.set_level(logging.DEBUG)
    town = world.build_world()
    now = timezone.now()
    resident = people.add_person(name=NAME, place=town.door, phone=PHONE, birth_year=1950, by=SYSTEM, now=now)
    neighbours_voice = _record_voice(town, "别人说的一件", speaker=Speaker(person=town.li))
    _use_every_feature(town, resident)

    resident_login = Login.objects.get(person=resident)
    neighbours_data = _collect_data(town.li)
    assert neighbours_data

    erasure_request = people.create_data_request(
        person=resident, kind="erasure", proof="identity", note=WORDS["note"], by=town.worker, now=timezone.now()
    )
    for person in Person.objects.all():
        _assert_preview_matches_rows(person)

    # The copy holds everything.
    data_copy = data_request_documents.build_data_copy_json_response(
        resident, personal_data.collect_personal_data(resident), now=now, discloses=NOBODY
    ).content.decode()
    missing_canaries = [canary for canary in CANARIES if canary not in data_copy and canary != LIST_REMARK]
    assert not missing_canaries, "the copy does not hold everything"
    assert "a.csv" in data_copy

    # Before the erasure each scan must find canaries, or its finding none afterwards would prove nothing. It need not
    # find them all for that; the list's remark, for example, is stored only in an encrypted file.
    locations = find_canaries(caplog)
    seen_canaries = {canary for place in locations for canary in CANARIES if place.endswith(canary)}
    assert seen_canaries >= {NAME, *WORDS.values()}, "the scan sees"
    assert {WORDS["voice"], WORDS["correction"]} <= find_canaries_in_search_index(), "the scan of the index sees"
    if connection.vendor == "sqlite":
        words_without_caption = set(WORDS.values()) - {WORDS["file"]}
        assert words_without_caption <= find_canaries_in_database_file(), "the scan of the bytes sees"

    # After it they find none, and the neighbour's data is as it was.
    clerk = Viewer(ref=town.clerk.ref, grants=(Grant("people.erase", "BG/"), Grant("people.edit", "BG/")))
    people.grant_erasure_request(request=erasure_request, by=clerk, now=timezone.now())

    assert not find_canaries(caplog)
    if connection.vendor == "sqlite":
        vacuum.checkpoint_database_wal()
        assert not find_canaries_in_database_file()
    assert not list(checks.run_integrity_checks()), "the register still verifies"
    assert not Login.objects.filter(pk=resident_login.pk).exists()
    assert not Attachment.objects.filter(role="voice").exists()
    assert CallRequest.objects.get().outcome == ""
    assert not queries.list_current_residents().filter(uuid=resident.uuid).exists()
    assert _collect_data(town.li) == neighbours_data

    neighbours_voice.refresh_from_db()
    assert neighbours_voice.words.text == "别人说的一件"

    output = capsys.readouterr()
    assert not [canary for canary in CANARIES if canary in output.out + output.err]
