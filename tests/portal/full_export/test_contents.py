"""What a full export holds and withholds, who gets it, and how long."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.utils import timezone

from mulin.apps.care.actions.existing_pairs import ExistingPair, record_existing_pair
from mulin.apps.care.actions.visit_reports import ReportInput, report_visit
from mulin.apps.diary.actions.entries import DiaryInput, save_diary_entry
from mulin.apps.mediation.actions import open_mediation_case
from mulin.apps.reporting.actions import create_mandatory_report
from mulin.apps.voice.actions.intake import Speaker, answer_voice_directly, record_voice
from mulin.apps.voice.actions.petitions import issue_petition_letter, receive_petition, record_petition_letter_delivery
from mulin.apps.voice.actions.tickets import HotlineTicket, correct_hotline_ticket
from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules.petition import ACCEPTED, ANSWERED
from mulin.core import storage
from mulin.core.access.models import Login, Look, RoleGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.jobs.models import Job
from mulin.core.people.actions import add_person, update_person
from mulin.core.people.actions.mark_kinds import add_resident_column
from mulin.core.people.actions.personal_details import set_identity_number
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import ContactRecord, Person
from mulin.core.places.actions import add_place
from mulin.core.records.attachments import create_attachment
from mulin.core.records.audio import validate_audio_upload
from mulin.core.records.models import Entry, Sealed
from mulin.core.worklog.files import delete_expired_temporary_files
from mulin.portal.full_export import archive as archive_module
from mulin.portal.full_export import job as job_module
from mulin.project import cli
from tests.new_street import NOW, NewStreet, list_verify_findings
from tests.portal.full_export.archives import ROLL, Archive, export_all, finish_export, run_jobs, start_export
from tests.roll_pages import read_csv
from tests.sounds import build_wav
from tests.world import build_jpeg

NUMBER = "110105195003041234"
SYSTEM_NOW: dict[str, Any] = {"by": SYSTEM, "now": NOW}


def get_viewer(street: NewStreet, role: str) -> Viewer:
    return build_login_viewer(street.logins[role], today=NOW.date())


def record_request(street: NewStreet, name: str, words: str) -> Voice:
    person = Person.objects.get(name=name)
    by = get_viewer(street, "office")
    record_voice(by=by, now=NOW, words=words, channel="phone", place=person.place, speaker=Speaker(person))
    return Voice.objects.latest("pk")


def list_stored_exports() -> list[str]:
    return [file.name for file in storage.list_files("worklog/")]


@pytest.mark.both_databases
@pytest.mark.parametrize("role", ["secretary", "office"])
def test_it_holds_the_communitys_records_and_nothing_of_another(street: NewStreet, role: str) -> None:
    other_community = add_place(parent=street.street, kind="community", code="GHX", name="银杏社区", **SYSTEM_NOW)
    add_person(name="张银杏", place=other_community, phone="13700000077", **SYSTEM_NOW)
    other_voice = record_request(street, "张银杏", "银杏路的井盖松了")
    create_attachment(other_voice.thread, build_jpeg("navy"), role="said", now=NOW)
    voice = record_request(street, "贺敏", "楼道的灯不亮")
    answer_voice_directly(number=voice.thread.number, text="今天下午就换灯泡", by=get_viewer(street, "worker"), now=NOW)
    photo = create_attachment(voice.thread, build_jpeg(), role="said", now=NOW)
    note = DiaryInput("日记里的私事", street.community, NOW, NOW)
    save_diary_entry(note=note, by=get_viewer(street, role), now=NOW)
    Login.objects.filter(username="colleague").update(password="pbkdf2$the-hash")

    archive = export_all(street, role)

    (request,) = archive.read_table("诉求/诉求.xlsx")
    assert request["台账号（thread）"] == voice.thread.number
    assert (request["原话（words）"], request["反映人姓名"], request["登记人（recorded_by）"]) == (
        "楼道的灯不亮",
        "贺敏",
        "赵刚",
    )
    answers = [row for row in archive.read_table("台账/台账条目.xlsx") if row["操作（verb）"] == "answered"]
    assert [(row["经办人（actor）"], row["文字"]) for row in answers] == [("王芳", "今天下午就换灯泡")]

    photo_name = f"附件/{voice.thread.number}/{photo.pk}.jpg"
    assert [name for name in archive.zip.namelist() if name.startswith("附件/")] == [photo_name]
    assert archive.zip.read(photo_name) == storage.read_file(photo.path)

    text = archive.read_all_text()
    assert "居民/居民和来宾.xlsx：11 行" in text
    withheld = ("银杏", "13700000077", other_voice.thread.number, "日记里的私事", "the-hash", voice.slip_mac)
    assert [words for words in withheld if words in text] == []
    assert list_verify_findings() == []


def test_a_caller_who_later_asks_for_confidentiality_is_tied_to_nothing(street: NewStreet) -> None:
    person = street.people["贺敏"]
    update_person(person=person, name="贺敏", phone="13900000011", **SYSTEM_NOW)
    voice = record_request(street, "贺敏", "我是贺敏，电话13900000011，楼上违建")
    create_attachment(voice.thread, build_jpeg(), role="said", now=NOW)
    worker = get_viewer(street, "worker")
    answer_voice_directly(number=voice.thread.number, text="已告知贺敏", by=worker, now=NOW)
    correct_hotline_ticket(
        number=voice.thread.number, ticket=HotlineTicket("T1", confidential=True), by=worker, now=NOW
    )

    archive = export_all(street)

    rows = [
        str(row)
        for name in archive.zip.namelist()
        if name.endswith(".xlsx")
        for row in archive.read_table(name)
        if voice.thread.number in str(row)
    ]
    assert any("我是***，电话***，楼上违建" in row for row in rows)
    telling = ("贺敏", "13900000011", str(person.uuid), "3/102")
    assert [row for row in rows if any(words in row for words in telling)] == []
    assert not [name for name in archive.zip.namelist() if name.startswith("附件/")]


def test_what_the_exporter_may_not_read_stays_behind_with_its_entries(street: NewStreet) -> None:
    case = open_mediation_case(
        place=street.community,
        first="桂明月",  # the secretary
        second=street.people["贺敏"],
        text="两家为漏水争执",
        mediator="王芳",
        by=get_viewer(street, "worker"),
        now=NOW,
    )

    secretarys_text = export_all(street).read_all_text()
    offices_text = export_all(street, "office").read_all_text()

    for words in ("两家为漏水争执", case.thread.number):
        assert words in offices_text
        assert words not in secretarys_text


def test_petitions_reports_and_diaries_stay_with_those_who_may_read_them(street: NewStreet) -> None:
    office, worker = get_viewer(street, "office"), get_viewer(street, "worker")
    petition_number = record_request(street, "贺敏", "反映补偿款的事").thread.number
    receive_petition(number=petition_number, by=worker, now=NOW)
    issue_petition_letter(number=petition_number, verb=ACCEPTED, by=office, now=NOW)
    record_petition_letter_delivery(number=petition_number, on=NOW.date(), way="hand", by=office, now=NOW)
    issue_petition_letter(
        number=petition_number, verb=ANSWERED, text="已查实并追回", authority="区信访局", by=office, now=NOW
    )

    recused_voice = record_request(street, "段建军", "书记收了礼")
    create_attachment(recused_voice.thread, build_jpeg(), role="said", now=NOW)
    receive_petition(
        number=recused_voice.thread.number, aside=[get_viewer(street, "secretary").ref], by=worker, now=NOW
    )

    door = street.people["高立群"].place
    secretary = add_person(name="桂明月", place=door, **SYSTEM_NOW)
    Login.objects.filter(username="secretary").update(person=secretary)
    report = create_mandatory_report(kind="child", place=door, name="高立群", text="孩子身上有伤", by=worker, now=NOW)

    note = DiaryInput("她说想离婚", street.community, NOW, NOW, photos=(build_jpeg(),))
    save_diary_entry(note=note, by=worker, now=NOW)
    shared_note = DiaryInput("女儿周三回来", street.community, NOW, NOW, photos=(build_jpeg("red"),), is_shared=True)
    shared_photo = save_diary_entry(note=shared_note, by=worker, now=NOW).photos.get()
    private_contact = ContactRecord.objects.create(
        person=secretary, at=NOW, channel="visit", finding="help", actor=worker.ref, source_uuid=note.uuid, private=True
    )

    secretarys_archive = export_all(street)
    secretarys_text = secretarys_archive.read_all_text()
    offices_text = export_all(street, "office").read_all_text()

    assert "女儿周三回来" in secretarys_text
    photo_names = [name for name in secretarys_archive.zip.namelist() if name.endswith(".jpg")]
    assert photo_names == [f"居民/随手记的附件/{shared_photo.uuid}.jpg"]

    of_petitions = ("已查实并追回", "区信访局", "信访事项.xlsx", "书记收了礼", recused_voice.thread.number)
    for_office = (*of_petitions, "孩子身上有伤", str(report.uuid))
    for_nobody = ("她说想离婚", str(note.uuid), str(private_contact.uuid))
    assert [words for words in (*for_office, *for_nobody) if words in offices_text] == list(for_office)
    assert [words for words in (*for_office, *for_nobody, "有一份文书") if words in secretarys_text] == []
    assert "反映补偿款的事" in secretarys_text  # the community recorded it
    assert not [name for name in secretarys_archive.zip.namelist() if name.startswith("附件/")]


def test_users_text_stays_whole_and_text(street: NewStreet) -> None:
    add_person(name="=1+1", place=street.community, **SYSTEM_NOW)
    add_resident_column(place=street.community, name="=2+2", purpose="service", **SYSTEM_NOW)
    record_request(street, "贺敏", '=HYPERLINK("x")')
    voice = record_request(street, "贺敏", "很长")
    Sealed.objects.filter(pk=voice.words_id).update(text="长" * 40_000)

    archive = export_all(street)

    sheets = [archive.open_sheet(name) for name in archive.zip.namelist() if name.endswith(".xlsx")]
    cells = [cell for sheet in sheets for row in sheet for cell in row]
    formulas = {(cell.value, cell.data_type) for cell in cells if str(cell.value).startswith("=")}
    assert formulas == {("=2+2", "s"), ("=1+1", "s"), ('=HYPERLINK("x")', "s")}
    _formula, request = archive.read_table("诉求/诉求.xlsx")
    assert archive.zip.read(request["原话（words）"].removeprefix("见 ")).decode() == "长" * 40_000


def test_a_long_table_continues_in_another_file(street: NewStreet, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(archive_module, "BATCH", 3)
    monkeypatch.setattr(archive_module, "ROWS_PER_FILE", 8)
    monkeypatch.setattr(storage, "CHUNK", 1000)  # so that the stored file has many pieces

    archive = export_all(street)

    assert [len(archive.read_table(f"居民/居民和来宾{part}.xlsx")) for part in ("", " 2")] == [8, 3]
    job = Job.objects.get(kind="community.export")
    assert job.done == job.size > 22


def test_a_lost_attachment_is_named(street: NewStreet) -> None:
    photo = create_attachment(record_request(street, "贺敏", "灯不亮").thread, build_jpeg(), role="said", now=NOW)
    storage.delete_file(photo.path)

    assert f"{photo.pk}.jpg：服务器上已找不到该文件" in export_all(street).read_all_text()


def test_it_is_entered_in_the_register_and_residents_see_the_download(street: NewStreet) -> None:
    form = street.open("/desk/exports/all/")
    assert form.submit().url == form.submit().url  # pressed twice
    assert Entry.objects.filter(verb="data.exported").count() == 1
    run_jobs()
    assert not Look.objects.exists()

    form.submit().follow("下载压缩包")

    looks = Look.objects.filter(
        field="everything", purpose="导出社区全部数据", viewer=get_viewer(street, "secretary").ref
    )
    assert sorted(looks.values_list("subject", flat=True)) == sorted(Person.objects.values_list("uuid", flat=True))


def test_only_the_entitled_get_it(street: NewStreet) -> None:
    add_place(parent=street.street, kind="community", code="YX", name="银杏社区", **SYSTEM_NOW)
    assert "社区全部数据" not in street.open("/desk/people/", "worker").text
    assert street.open("/desk/exports/all/", "worker").status == 404
    street.open("/desk/exports/all/").send(community="YX")
    assert not Job.objects.filter(kind="community.export").exists()

    address = finish_export(street).follow("下载压缩包").url
    assert street.open(address, "office").status == 404

    start_export(street)
    RoleGrant.objects.filter(role="secretary").update(ended_at=NOW - timedelta(seconds=1))
    run_jobs()
    assert Job.objects.filter(kind="community.export").latest("pk").failure == "您已无权导出该社区的数据。"
    assert street.open(address).status == 404


def test_the_stored_file_is_encrypted_and_expires(street: NewStreet, django_capture_on_commit_callbacks) -> None:
    job_page = finish_export(street)
    (name,) = list_stored_exports()
    assert b".xlsx" not in storage.read_file(name)

    with django_capture_on_commit_callbacks(execute=True):
        delete_expired_temporary_files(now=timezone.now() + timedelta(days=1, minutes=1))

    assert list_stored_exports() == []
    assert "文件已过期" in job_page.follow("下载压缩包").tree.text_content()


def test_an_erasure_deletes_the_file(street: NewStreet, django_capture_on_commit_callbacks) -> None:
    job_page = finish_export(street)

    with django_capture_on_commit_callbacks(execute=True):
        erase_person(person=street.people["贺敏"], **SYSTEM_NOW)

    assert list_stored_exports() == []
    assert "文件已过期" in job_page.follow("下载压缩包").tree.text_content()
    assert "贺敏" not in export_all(street).read_all_text()


def test_an_erasure_during_the_job_leaves_no_file(street: NewStreet, monkeypatch: pytest.MonkeyPatch) -> None:
    def write_then_erase(*args: Any, **kwargs: Any) -> archive_module.ExportSummary:
        summary = archive_module.write_archive(*args, **kwargs)
        erase_person(person=street.people["贺敏"], **SYSTEM_NOW)
        return summary

    monkeypatch.setattr(job_module, "write_archive", write_then_erase)

    assert "导出期间有居民的资料被删除" in finish_export(street).text
    assert list_stored_exports() == []


def test_the_command_exports_as_a_login_and_is_logged(street: NewStreet, tmp_path: Path) -> None:
    set_identity_number(person=street.people["高立群"], number=NUMBER, **SYSTEM_NOW)
    file = tmp_path / "all.zip"
    for code, username in (("GH", "worker"), ("GH", "nobody"), ("ZZ", "office")):
        assert cli.main(["export", code, str(file), "--as", username]) == 2
    assert not file.exists()

    assert cli.main(["export", "GH", str(file), "--as", "secretary"]) == 0

    content = file.read_bytes()
    assert Archive(content).read_table(ROLL)[0]["身份证号"] == NUMBER
    secretary = get_viewer(street, "secretary").ref
    assert Look.objects.filter(purpose="导出社区全部数据", viewer=secretary).count() == 11
    assert Entry.objects.get(verb="data.exported").actor == secretary

    assert cli.main(["export", "GH", str(file), "--as", "secretary"]) == 2
    assert file.read_bytes() == content


def test_a_list_offers_the_screen_and_everything(street: NewStreet) -> None:
    page = street.open("/desk/people/")

    menu = page.main.xpath(".//details[normalize-space(summary)='导出']//a")
    assert [link.text_content().strip() for link in menu] == ["Excel / WPS", "CSV", "社区全部数据"]
    headings, first_row, *_rows = read_csv(page.follow("CSV"))
    assert first_row[headings.index("年龄")] == "76"


def test_a_helpers_words_and_recording_are_exported(street: NewStreet) -> None:
    helper, neighbour = (Person.objects.get(name=name) for name in ("高立群", "钱美芳"))
    pair = record_existing_pair(
        pair=ExistingPair(helper=helper, person=neighbour, consent_wording="同意"), **SYSTEM_NOW
    )
    need = ReportInput(outcome="thing", words="厨房的灯坏了", recording=validate_audio_upload(build_wav()))
    sent = report_visit(pair=pair, said=need, by=Viewer(ref="login:helper", person=str(helper.uuid)), now=NOW)

    archive = export_all(street)

    (sheet_name,) = (name for name in archive.zip.namelist() if name.endswith("帮扶人反映.xlsx"))
    assert "厨房的灯坏了" in [cell.value for row in archive.open_sheet(sheet_name) for cell in row]
    (recording_name,) = (name for name in archive.zip.namelist() if name.startswith("附件/帮扶人的录音/"))
    assert archive.zip.read(recording_name) == bytes(sent.visit.reports.get().sound)
