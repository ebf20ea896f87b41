"""The one note: whom it is about, who reads it, and what is saved with it. 高立群 lives at 3-101, 贺敏 at 3-102."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from django.http import Http404
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.care.models import Ask, Contact, FollowUp
from mulin.apps.diary.actions.corrections import set_note_sharing
from mulin.apps.diary.forms import NoteForm
from mulin.apps.diary.models import DiaryAddition, DiaryEntry, DiaryPhoto
from mulin.apps.diary.personal_data import DiaryEntryData
from mulin.apps.rounds.models import Answer
from mulin.apps.voice.models import Voice
from mulin.core.access.actions import create_staff_login, grant_role, revoke_role
from mulin.core.access.models import Look, RoleGrant
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import move_person, record_departure
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import ContactRecord
from mulin.core.places.actions import add_place
from mulin.core.practices.actions import disable_optional_features
from tests.apps.care.test_entered_afterwards import enter_pair, enter_visits
from tests.browsers import signed_in
from tests.browsing import Page
from tests.contact_pages import add_resident, list_urgent_tasks, mark_as_alone, read_last_visit
from tests.new_street import NOW, NewStreet, build_photo, list_verify_findings, street
from tests.roll_pages import add_neighbouring_community, get_person, open_record
from tests.round_pages import start_round

__all__ = ["street"]
NOTE = "/desk/diary/write/"
WORDS = "女儿周三回来"


def write(street: NewStreet, **typed: Any) -> Page:
    return street.open(NOTE, "worker").send(**{"text": WORDS, **typed})


def send_from_phone(street: NewStreet, url: str, **typed: Any) -> Any:
    fields = {"uuid": uuid4(), "owner": street.logins["worker"].uuid, "community": "BG/GH/", "text": WORDS}
    return street.get_client("worker").post(url, fields | typed)


def list_contacts() -> list[tuple[str, str, str]]:
    return sorted(ContactRecord.objects.values_list("person__name", "channel", "finding"))


def test_a_visits_words_are_for_colleagues_and_the_form_says_so(street: NewStreet) -> None:
    disable_optional_features(street=street.street, now=NOW)  # as in a new installation, the diary is off
    assert street.open("/desk/menu/", "worker").tree.xpath('//a[contains(@class, "bar__main")]/@href') == [NOTE]

    form = open_record(street, "高立群").follow("登记走访")
    assert "记入高立群的档案，同事可见。" in form.text
    note = form.submit(result="seen", text=WORDS, photos=build_photo(), remind="on")
    photo_url = f"/desk/diary/photo/{DiaryPhoto.objects.get().uuid}/"

    colleagues_page = street.open(note.url, "colleague")
    assert "记录人 王芳" in colleagues_page.text
    assert Look.objects.filter(field="diary").count() == 1
    assert Page(colleagues_page.client, f"{note.url}done/", {}).status == 404
    assert WORDS in open_record(street, "高立群", role="colleague").text
    assert WORDS in street.open("/desk/diary/shared/?q=周三", "colleague").text
    assert street.open(photo_url, "colleague").status == 200

    elsewhere = add_place(parent=street.street, kind="community", code="HT", name="荷塘", by=SYSTEM, now=NOW)
    create_staff_login(username="ht-worker", display_name="何田", place=elsewhere, by=SYSTEM, now=NOW)
    assert signed_in("ht-worker", "worker", elsewhere).get(note.url).status_code == 404

    note.follow("设为仅自己可见").submit()
    assert [street.open(url, "colleague").status for url in (note.url, photo_url)] == [404, 404]
    assert read_last_visit(street, "高立群", "colleague") == "今天"


def test_the_diary_the_released_addresses_and_existing_entries_stay_private(street: NewStreet) -> None:
    for url in ("/desk/diary/", "/desk/diary/note/"):
        street.open(url, "worker").submit(text=WORDS, door="高立群")
    for path in ("", "send/", "note/", "note/send/"):
        send_from_phone(street, f"/desk/diary/{path}", door="3-101", result="called", private="")
    times = {"heard_at": NOW, "written_at": NOW, "received_at": NOW}
    DiaryEntry.objects.create(text=WORDS, place=street.community, **times).people.add(get_person("高立群"))

    assert list(DiaryEntry.objects.values_list("is_shared", flat=True)) == [False] * 7
    assert list_contacts() == [("高立群", "call", "reached")] * 4
    assert WORDS not in open_record(street, "高立群", role="secretary").text
    assert WORDS not in street.open("/desk/diary/shared/").text


def test_a_note_goes_with_its_person_and_not_to_the_next_tenant(street: NewStreet) -> None:
    write(street, door="3-101")
    send_from_phone(street, "/desk/diary/send/", door="3-101", text="欠了房租")
    assert "欠了房租" in open_record(street, "高立群").text

    flat = get_person("高立群").place
    move_person(person=get_person("高立群"), to=get_person("孙国平").place, by=SYSTEM, now=timezone.now())
    move_person(person=get_person("贺敏"), to=flat, by=SYSTEM, now=timezone.now())
    add_resident(street, "新住户", number="101", birth_year=1990)

    assert WORDS in open_record(street, "高立群").text
    for name in ("贺敏", "新住户"):
        record = open_record(street, name).text
        assert WORDS not in record
        assert "欠了房租" not in record


@pytest.mark.parametrize("words", ["心脏病犯了，喘不上气，家里没人", "心脏病"])
def test_a_call_for_help_raises_its_alarm_whatever_it_names(street: NewStreet, words: str) -> None:
    note = street.open(NOTE, "worker")
    note.send(door="高立群", text=words, **note.choose("上门", "急需帮助"))

    assert DiaryEntry.objects.get(is_shared=True).text == words
    assert [name for name, _cause in list_urgent_tasks(street)] == ["高立群"]


def test_a_call_for_help_is_told_whom_to_ring_and_not_that_nobody_hears_of_it(street: NewStreet) -> None:
    note = street.open(NOTE, "worker")
    saved = note.send(door="高立群", text="老人晕倒了，叫不醒", **note.choose("上门", "急需帮助"))

    assert "有人倒下或急病" in saved.text
    assert "不会向任何人发送提醒" not in saved.text


def test_a_shared_note_on_a_forbidden_topic_is_saved_with_advice(street: NewStreet) -> None:
    note = write(street, door="高立群", text="她是基督徒，周日不在家")
    assert "记录涉及宗教信仰" in note.text

    note.open("?do=change").send(text="她是基督徒，周日上午不在家")
    note.open("?do=add").send(text="儿子刑满释放了，想找工作")
    write(street, door="高立群", text="高血压的药快吃完了", private="on").follow("设为同事可见").send()

    record = open_record(street, "高立群").text
    assert "她是基督徒，周日上午不在家" in record
    assert "高血压的药快吃完了" in record
    assert DiaryAddition.objects.get().text == "儿子刑满释放了，想找工作"


def test_her_copy_leaves_out_a_note_that_became_a_confidential_request(street: NewStreet) -> None:
    write(street, door="高立群", text="贺敏反映他在楼道堆物", keep_as=NoteForm.REPORT)
    Voice.objects.update(confidential=True)
    person = get_person("高立群")
    declaration = DiaryEntryData()

    (row,) = declaration.describe(declaration.select(person), person)

    assert "贺敏" not in str(row)


def test_her_copy_has_the_shared_words_about_her_and_erasure_deletes_them(street: NewStreet) -> None:
    write(street, door="高立群")
    write(street, door="高立群", text="私下的话", private="on")
    write(street, door="高立群、贺敏", text="高立群和贺敏和好了")
    person = get_person("高立群")
    declaration = DiaryEntryData()

    copy = str(list(declaration.describe(declaration.select(person), person)))
    assert [words in copy for words in (WORDS, "私下的话", "贺敏")] == [True, False, False]

    erase_person(person=person, by=SYSTEM, now=timezone.now())
    assert list(DiaryEntry.objects.order_by("pk").values_list("text", flat=True)) == ["私下的话", "某人和贺敏和好了"]
    assert list_verify_findings() == []


@pytest.mark.parametrize(
    ("typed", "contacts"),
    [
        ({"door": "3-101 高小明", "how": "came"}, [("高小明", "came", "reached")]),
        ({"door": "3-101"}, [("高小明", "home", "reached"), ("高立群", "home", "reached")]),
        ({"door": "高立群、贺敏", "result": "help"}, [("贺敏", "visit", "help"), ("高立群", "visit", "help")]),
        ({"door": "贺敏", "result": "", "text": "见到本人"}, []),
    ],
)
def test_a_contact_is_of_those_who_are_named(street: NewStreet, typed: dict[str, str], contacts: list[Any]) -> None:
    add_resident(street, "高小明", number="101", birth_year=1980)

    assert write(street, **{"how": "visit", "result": "seen", **typed}).status == 200
    assert list_contacts() == contacts


def test_a_refused_note_says_why_and_keeps_its_words(street: NewStreet) -> None:
    for message, typed in {
        "请选择方式": {"door": "贺敏", "result": "seen"},
        "来访不能记为未联系上": {"door": "贺敏", "how": "came", "result": "missed"},
        "未找到居民": {"door": "北门车棚", "how": "visit", "result": "help"},
        "未找到“欧阳锋”": {"door": "贺敏、欧阳锋"},
        "不能同时选择": {"keep_as": "report", "private": "on"},
    }.items():
        page = write(street, **typed)
        assert message in page.text
        assert WORDS in page.text
    assert not DiaryEntry.objects.exists()


def test_words_that_nobody_answered_are_asked_about_and_write_no_contact(street: NewStreet) -> None:
    question = write(street, door="钱美芳", how="visit", text="敲门没人应")
    assert "请选择“未联系上”" in question.text

    (box,) = question.main.xpath('.//input[@type="checkbox"][starts-with(@value, "confirmed:")]')
    assert "不计为走访或联系" in question.submit(**{box.name: box.get("value")}).text
    assert list_contacts() == []

    send_from_phone(street, "/desk/diary/note/send/", door="3-101", visit="door", text="敲门没人应")
    assert list_contacts() == [("高立群", "visit", "missed")]


def test_a_mistyped_correction_of_the_door_keeps_the_alarm(street: NewStreet) -> None:
    note = write(street, door="贺敏", how="visit", result="help")

    assert "无法确定走访对象" in note.open("?do=change").send(door="3-1002").text
    assert list_urgent_tasks(street) == [("贺敏", "急需帮助")]


def test_a_visit_after_a_death_is_asked_about_and_an_earlier_one_is_not(street: NewStreet) -> None:
    form = open_record(street, "贺敏").follow("登记走访")
    record_departure(person=get_person("贺敏"), on=date(2026, 12, 20), died=True, by=SYSTEM, now=timezone.now())

    question = form.send(result="seen")
    assert "已去世" in question.text
    assert "12月19日" in question.submit(on="2026-12-19").text
    assert list_verify_findings() == []


def test_a_request_is_the_residents_or_the_workers_own_find(street: NewStreet) -> None:
    for door in ("贺敏", "北门车棚"):
        write(street, door=door, text="灯不亮", keep_as="report")

    assert [voice.speaker_label for voice in Voice.objects.order_by("pk")] == ["贺敏", "社工发现"]


def test_a_reminder_shows_her_words_to_her_alone(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    assert "将于12月29日提醒您" in write(street, remind="on", private="on").text
    time_machine.move_to(NOW + timedelta(days=1))
    street.sign_everybody_out()

    assert WORDS in street.open("/desk/", "worker").text
    assert WORDS not in street.open("/desk/?view=all").text


def test_a_tables_column_is_saved_with_the_note_once(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群")
    heating = {open_record(street, "高立群").follow("登记走访").find_field("取暖"): "正常"}

    assert "对应的回答未保存" in send_from_phone(street, NOTE, door="贺敏", **heating).json()["said"]
    for uuid in [uuid4()] * 2:
        send_from_phone(street, NOTE, uuid=uuid, door="高立群", how="call", result="seen", **heating)

    assert list(Answer.objects.values_list("column", "value")) == [("heating", "正常")]
    assert list_contacts() == [("高立群", "call", "reached")]


def test_an_alarms_result_is_a_note(street: NewStreet) -> None:
    def open_result() -> Page:
        return street.open(f"/desk/care/follow-ups/{FollowUp.objects.latest('pk').uuid}/", "worker").follow("登记结果")

    mark_as_alone("钱美芳")
    write(street, door="钱美芳", how="visit", result="missed")
    assert "该待办仍为紧急" in open_result().submit(how="call", result="missed").text
    assert "请立即电话告知桂明月" in open_result().submit(how="visit", result="missed").text

    assert "后续已联系上" in open_result().submit(how="came", result="seen").text
    open_record(street, "钱美芳").follow("来访").follow("撤销记录").submit()
    assert list_urgent_tasks(street) == [("钱美芳", "查找未果，已上报")]

    form = open_result()
    form.submit(how="call", result="missed", text="在女儿家", **{form.find_field("处理结果"): "已由家属照料"})
    assert list_urgent_tasks(street) == []


def test_the_released_addresses_of_a_call_still_take_it(street: NewStreet) -> None:
    record_url = f"/desk/people/{get_person('贺敏').uuid}/"
    for url in (f"{record_url}called/", f"{record_url}past-call/", "/desk/care/visits/?do=call"):
        assert street.open(url, "worker").url.startswith(NOTE)
        street.get_client("worker").post(url, {"person": "贺敏", "finding": "reached", "key": uuid4().hex})
    open_record(street, "贺敏").follow("电话联系").submit()

    assert list_contacts() == [("贺敏", "call", "reached")] * 2


def test_a_follow_up_that_is_not_urgent_is_answered_in_the_note(street: NewStreet) -> None:
    def open_result(kind: str) -> Page:
        return street.open(f"/desk/care/follow-ups/{FollowUp.objects.get(kind=kind).uuid}/?do=finish", "worker")

    enter_pair(street)
    enter_visits(street, {"person": "钱美芳", "helper": "高立群", "day": "2026-12-20", "outcome": "有事要社区办"})
    assert "该待办尚未结束" in open_result("found").submit(text=WORDS).text

    form = open_result("found")
    form.submit(on="2026-12-21", **{form.find_field("处理结果"): "社区已另行安排"})
    assert FollowUp.objects.values_list("result", "done_on").get() == ("arranged", date(2026, 12, 21))
    assert "可能已由同事处理" in open_result("found").text

    record_departure(person=get_person("钱美芳"), on=date(2026, 12, 28), died=True, by=SYSTEM, now=timezone.now())
    form = open_result("ended")
    form.submit(how="call", result="seen", **{form.find_field("处理结果"): "已核实"})
    assert not FollowUp.objects.filter(done_at=None).exists()
    assert list_contacts() == [("钱美芳", "helper", "reached"), ("高立群", "call", "reached")]


def test_a_request_for_a_call_waits_until_a_note_says_that_she_was_reached(street: NewStreet) -> None:
    place = street.community
    contact = Contact.objects.create(place=place, place_path=place.path, name="周敏", starts_on=date(2026, 1, 1))
    ask = Ask.objects.create(contact=contact, person=get_person("贺敏"), asked_at=NOW - timedelta(days=3))
    for typed in ({"result": "missed"}, {"result": "seen", "on": "2026-12-27"}):
        assert "贺敏仍在等待回电" in write(street, door="贺敏", how="call", **typed).text

    note = write(street, door="贺敏", how="call", result="seen")
    assert Ask.objects.get().answered_at
    assert "补记" not in open_record(street, "贺敏").main.xpath('string(.//li[contains(., "已回电")])')
    note.follow("修改走访结果").submit(result="seen").follow("撤销记录").submit()
    assert Ask.objects.get().answered_at is None

    street.get_client("worker").post(f"/desk/care/asks/?do=past&ask={ask.uuid}", {"at": "2026-12-26 11:00"})
    assert timezone.localdate(Ask.objects.get().answered_at) == date(2026, 12, 26)


def test_without_scripts_the_next_slip_keeps_the_day(street: NewStreet) -> None:
    form = street.open(NOTE, "worker").press("保存，再记一条", door="贺敏", how="call", result="seen", on="2026-12-20")

    assert "高立群，电话，联系上本人。日期：12月20日。" in form.submit(door="高立群", result="seen").text


def test_a_transferred_worker_leaves_her_notes_with_the_community(street: NewStreet) -> None:
    write(street, door="高立群")
    write(street, door="贺敏", text="借钱的事", private="on")
    shared_note, private_note = DiaryEntry.objects.order_by("pk")
    assert (shared_note.is_shared, private_note.is_shared) == (True, False)

    system: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    login = street.logins["worker"]
    revoke_role(RoleGrant.objects.get(login=login), **system)
    grant_role(login, role="worker", place=add_neighbouring_community(street), **system)
    street.sign_everybody_out()

    for note in (shared_note, private_note):
        assert street.open(f"/desk/diary/{note.uuid}/", "worker").status == 404
    for url in ("/desk/diary/", "/desk/diary/?q=借钱", "/desk/diary/shared/"):
        page = street.open(url, "worker")
        assert (page.status, WORDS in page.text, "借钱的事" in page.text) == (200, False, False)
    with pytest.raises(Http404):
        set_note_sharing(uuid=shared_note.uuid, is_shared=False, by=page.response.wsgi_request.viewer)
    assert WORDS in street.open(f"/desk/diary/{shared_note.uuid}/", "colleague").text

    diary = street.open("/desk/diary/", "worker")
    assert "您在原社区写的 2 条记录不再显示" in diary.text
    diary.follow("日记交接").follow("交接给同事").submit(successor="colleague")
    assert "借钱的事" in street.open(f"/desk/diary/{private_note.uuid}/", "colleague").text
