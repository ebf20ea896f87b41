"""Bad input gets a clear Chinese message; what was typed is kept, and nothing is half written."""

from __future__ import annotations

import html
import io
import random
import re
import zipfile
import zlib
from collections.abc import Callable
from datetime import timedelta

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from PIL import Image

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.core.access import actions
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import attachments, checks
from mulin.core.records.models import Attachment, Entry
from tests.browsers import signed_in
from tests.core.records.test_attachments import build_huge_png, build_photo_with_gps
from tests.media_folder import get_media_folder
from tests.world import World, build_jpeg, build_world

pytestmark = pytest.mark.django_db
SVG = b"<?xml version='1.0'?><svg xmlns='http://www.w3.org/2000/svg'><script>alert(1)</script></svg>"
GIF = (
    b"GIF89a\x01\x00\x01\x00\x80\x00\x00\x00\x00\x00\xff\xff\xff,\x00\x00\x00\x00\x01\x00\x01\x00\x00\x02\x02D\x01\x00;"
)
TYPED = "换了一段水管，擦干净了"


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def number(world: World) -> str:
    """A matter whose unit has promised."""
    now = timezone.now()
    slip = intake.record_voice(by=world.worker, now=now, words="水管滴水", channel="counter", place=world.door)
    number = slip.voice.thread.number
    matters.open_matter(
        number=number, title="水管", description="滴水", category="shared", klass="ordinary", ask=world.property,
        by=world.worker, now=now,
    )  # fmt: skip
    due = to_local_date(now) + timedelta(days=2)
    unit_actions.make_commitment(number=number, what="修好", due=due, by=world.unit, now=now)
    return number


@pytest.fixture
def unit(world: World) -> Client:
    return signed_in("unit-gh-property", None, world.gh)


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def secretary(world: World) -> Client:
    return signed_in("gh-colleague", "secretary", world.gh)


def post_delivery(unit: Client, number: str, content: bytes, name: str = "x.jpg") -> tuple[int, str]:
    promise = Commitment.objects.get(matter__thread__number=number)
    fields = {"commitment": str(promise.uuid), "text": TYPED, "photos": SimpleUploadedFile(name, content)}
    response = unit.post(f"/unit/matter/{number}/deliver/", fields)
    return response.status_code, response.content.decode()


def build_big_photo() -> bytes:
    """Ten megabytes as a telephone takes them."""
    noise = random.Random(3).randbytes(2400 * 1800 * 3)
    buffer = io.BytesIO()
    Image.frombytes("RGB", (2400, 1800), noise).save(buffer, "JPEG", quality=98)
    return buffer.getvalue()


def build_animated_png() -> bytes:
    """A PNG with two frames."""
    first_frame = Image.new("RGB", (10, 10), "red")
    second_frame = Image.new("RGB", (10, 10), "blue")
    buffer = io.BytesIO()
    first_frame.save(buffer, "PNG", save_all=True, append_images=[second_frame])
    return buffer.getvalue()


def build_text_bomb() -> bytes:
    """A photo that carries fifty megabytes of nothing in a comment of a few kilobytes."""
    body = b"k\0\0" + zlib.compress(b"0" * 50_000_000)  # keyword "k", separator, compression method, text
    length = len(body).to_bytes(4, "big")
    checksum = zlib.crc32(b"zTXt" + body).to_bytes(4, "big")
    chunk = length + b"zTXt" + body + checksum
    buffer = io.BytesIO()
    Image.new("RGB", (8, 8)).save(buffer, "PNG")
    png = buffer.getvalue()
    # The signature and the IHDR chunk take the first 33 bytes.
    return png[:33] + chunk + png[33:]


# What builds each file, the name under which it is sent, and part of the refusal.
HOSTILE: dict[str, tuple[Callable[[], bytes], str, str]] = {
    "svg with script": (lambda: SVG, "x.jpg", "仅支持照片"),
    "html": (lambda: b"<html><script>alert(1)</script>", "x.png", "仅支持照片"),
    "page that says it is a GIF": (lambda: b"GIF89a<script>alert(1)</script>", "x.gif", "文件不是照片"),
    "animated GIF": (lambda: GIF, "x.jpg", "JPG、PNG 或 WebP"),
    "54 million pixels in few bytes": (lambda: build_huge_png(6000, 9000), "x.png", "照片"),
    "900 million pixels": (lambda: build_huge_png(30000, 30000), "x.png", "照片过大"),
    "cut off": (lambda: build_jpeg(size=(400, 300))[:600], "x.jpg", "无法打开"),
    "half a PDF": (lambda: b"%PDF-1.7 <script>alert(1)</script>", "x.pdf", "不完整"),
    "photo of an iPhone": (lambda: b"\0\0\0\x18ftypheic" + b"\0" * 500, "IMG_1.HEIC", "兼容性最佳"),
    "program": (lambda: b"MZ\x90\x00" + b"\0" * 500, "x.jpg", "文件不是照片"),
    "office file": (lambda: b"PK\x03\x04" + b"\0" * 500, "x.jpg", "文件不是照片"),
    "too large": (lambda: b"\xff\xd8\xff" + b"0" * attachments.BYTES, "x.jpg", "12 MB"),
    "comment that unfolds": (build_text_bomb, "x.png", "无法打开"),
}  # fmt: skip


@pytest.mark.parametrize("kind", HOSTILE)
def test_hostile_file_is_refused_with_a_message_and_the_typed_text_is_kept(
    unit: Client, number: str, kind: str
) -> None:
    build_file, name, message = HOSTILE[kind]
    entry_count = Entry.objects.count()
    status, page = post_delivery(unit, number, build_file(), name)

    assert status == 422
    assert message in page
    assert TYPED in page
    assert Attachment.objects.count() == 0
    assert Entry.objects.count() == entry_count
    assert not [path for path in get_media_folder().rglob("*") if path.is_file()]


@pytest.mark.parametrize(
    ("make", "name"),
    [
        (build_big_photo, "IMG_0001.JPG"),
        (build_photo_with_gps, "王桂芳家 3-201.jpg"),
        (lambda: build_jpeg() + b"<script>alert(1)</script>", "x.html"),
        (lambda: build_jpeg() + b"PK\x03\x04", "../../etc/passwd"),
        (lambda: build_huge_png(6000, 6000), "36.png"),
        (build_animated_png, "a.png"),
    ],
    ids=["ten megabytes", "with its place", "polyglot page", "polyglot archive", "36 million pixels", "animated"],
)
def test_photo_is_reencoded_and_stored_under_a_generated_name(
    unit: Client, number: str, make: Callable[[], bytes], name: str
) -> None:
    """The stored file is a new JPEG, without location, camera data, appended content or the uploaded name."""
    status, page = post_delivery(unit, number, make(), name)

    assert status == 302, page

    attachment = Attachment.objects.get()
    stored_bytes = (get_media_folder() / attachment.path).read_bytes()
    assert attachment.path == f"{attachment.uuid.hex[:2]}/{attachment.uuid.hex}.jpg"
    assert b"<script" not in stored_bytes
    assert b"PK\x03\x04" not in stored_bytes

    with Image.open(io.BytesIO(stored_bytes)) as image:
        assert image.format == "JPEG"
        assert dict(image.getexif()) == {}
        assert max(image.size) <= attachments.MAX_LONG_EDGE

    response = unit.get(f"/photo/{attachment.uuid}/")
    assert response["Content-Type"] == "image/jpeg"
    assert response["X-Content-Type-Options"] == "nosniff"


def test_pdf_is_served_as_a_download(unit: Client, number: str) -> None:
    status, _page = post_delivery(unit, number, b"%PDF-1.7 <script>alert(1)</script>\n%%EOF\n", "x.html")

    assert status == 302

    attachment = Attachment.objects.get()
    response = unit.get(f"/photo/{attachment.uuid}/")
    assert response["Content-Type"] == "application/pdf"
    assert response["Content-Disposition"] == f'attachment; filename="{attachment.uuid}.pdf"'
    assert response["X-Content-Type-Options"] == "nosniff"


def build_zip(**parts: bytes) -> bytes:
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in parts.items():
            archive.writestr(name.replace("__", "/"), content)
    return buffer.getvalue()


def build_entity_bomb() -> bytes:
    """A sheet whose XML doubles itself thirty times."""
    original = io.BytesIO()
    workbook = openpyxl.Workbook()
    workbook.active.append(["姓名"])
    workbook.save(original)

    declarations = "".join(f'<!ENTITY a{level} "&a{level - 1};&a{level - 1};">' for level in range(1, 31))
    buffer = io.BytesIO()
    with zipfile.ZipFile(original) as source, zipfile.ZipFile(buffer, "w") as target:
        for name in source.namelist():
            body = source.read(name)
            if name.endswith("sheet1.xml"):
                start = f'<?xml version="1.0"?><!DOCTYPE x [<!ENTITY a0 "0123456789">{declarations}]>'.encode()
                body = start + body.replace(b"<sheetData>", b"<sheetData><row><c t='str'><v>&a30;</v></c></row>")
            target.writestr(name, body)

    return buffer.getvalue()


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"PK\x03\x04 broken", "无法打开，可能已损坏"),
        (build_zip(xl__worksheets__sheet1_xml=b"<"), "无法打开，可能已损坏"),
        (build_zip(xl__worksheets__sheet1_xml=b"0" * (101 * 1024 * 1024)), "解压后过大"),
        (build_entity_bomb(), "损坏"),
        (b"\xd0\xcf\x11\xe0" + b"0" * 99, "另存后重新上传"),
        (build_jpeg(), "CSV"),
        (SVG, "没有"),
        (b"", "文件内容为空"),
    ],
    ids=["broken", "no workbook", "unfolds", "doubles itself", "old", "photo", "svg", "empty"],
)
def test_invalid_spreadsheet_is_refused_with_a_message(secretary: Client, content: bytes, message: str) -> None:
    response = secretary.post("/desk/import/people/", {"file": SimpleUploadedFile("名单.xlsx", content)})
    page = response.content.decode()
    if response.status_code == 302:  # read as a list: then its columns make no sense, which the next page says
        page = secretary.get(response["Location"]).content.decode()

    assert message in page
    assert Person.objects.count() == 2  # those of the world


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "gbk", "gb18030"])
def test_a_list_in_any_encoding_people_have_is_read(secretary: Client, encoding: str) -> None:
    content = "姓名,门牌\n赵建国,3-201\n".encode(encoding)
    response = secretary.post("/desk/import/people/", {"file": SimpleUploadedFile("名单.csv", content)})

    assert response.status_code == 302
    assert "赵建国" in secretary.get(response["Location"]).content.decode()


def test_half_a_character_in_a_list_is_named_with_its_line(secretary: Client) -> None:
    heading = "姓名,门牌,出生年份\n".encode("gbk")
    rows = "".join(f"赵建国,3-201,{1940 + turn % 60}\n" for turn in range(60)).encode("gbk")
    name_without_last_byte = "王桂芳".encode("gbk")[:-1]
    content = heading + rows + name_without_last_byte + b",3-202,1944\n"
    response = secretary.post("/desk/import/people/", {"file": SimpleUploadedFile("名单.csv", content)})

    assert response.status_code == 302

    page = secretary.get(response["Location"]).content.decode()
    assert "部分文字为乱码" in page
    assert "62" in page  # the line after the heading and 60 rows


@pytest.mark.parametrize(
    ("name", "status"),
    [("王" * 500, 422), ("𠮷𣑊𠀀", 302), ("阿依古丽·买买提", 302), ("王🏮芳", 302), ("<b>王</b>", 302)],
)
def test_unusual_name_is_stored_or_refused_beside_its_field(
    worker: Client, world: World, name: str, status: int
) -> None:
    fields = {"name": name, "community": read_offered_community(worker), "door": "3-201", "key": "n1"}
    response = worker.post("/desk/people/new/", fields)
    page = response.content.decode()
    is_stored = Person.objects.filter(name=name).exists()

    assert response.status_code == status
    assert is_stored is (response.status_code == 302)
    if response.status_code == 422:
        assert html.escape(name)[:120] in page
        assert 'aria-invalid="true"' in page


def find_first_value(markup: str) -> str:
    """Return the first `value` attribute that is not empty."""
    return re.findall(r'value="([^"]+)"', markup)[0]


def read_offered_community(client: Client) -> str:
    """The value the form itself offers for the community."""
    page = client.get("/desk/people/new/").content.decode()
    _before, _name, from_field = page.partition('name="community"')
    select_markup, _end, _after = from_field.partition("</select>")
    return find_first_value(select_markup)


@pytest.mark.parametrize("words", ["🏮👵🏽‍🦳 楼道灯坏了", "𠮷大爷家𣑊木门坏了", "话" * 20000])
def test_words_of_every_kind_are_kept_as_they_were_said(client: Client, world: World, words: str) -> None:
    response = client.post("/say/", {"community": world.gh.pk, "words": words, "kind": "complaint", "key": "w"})
    assert response.status_code == 302
    assert Voice.objects.get().words.text == words


@pytest.mark.parametrize(("words", "message"), [("话" * 20001, "20000"), ("", "请填"), ("  \n", "请填")])
def test_empty_or_overlong_words_are_refused(client: Client, world: World, words: str, message: str) -> None:
    response = client.post("/say/", {"community": world.gh.pk, "words": words, "kind": "complaint", "name": "王阿姨"})
    page = response.content.decode()

    assert response.status_code == 422
    assert 'aria-invalid="true"' in page or message in page
    assert "王阿姨" in page
    assert words.strip()[:100] in page
    assert Voice.objects.count() == 0


@pytest.mark.parametrize("day", ["1899-01-01", "2999-12-31", "9999-12-31", "2026-02-30", "昨天"])
def test_implausible_dates_are_refused(unit: Client, worker: Client, number: str, day: str) -> None:
    """A promise, a day it was heard, a pause: refused beside the field, and the words stay."""
    promise_response = unit.post(f"/unit/matter/{number}/promise/", {"text": "再来一趟", "due": day, "key": "d"})
    intake_response = worker.post(
        "/desk/say/",
        {"community": "BG/GH/", "heard_on": day, "channel": "counter", "words": "路灯坏了", "key": "h"},
    )
    pause_response = worker.post(
        f"/desk/matter/{number}/pause/",
        {"reason": read_first_pause_reason(worker, number), "until": day, "text": "等零件"},
    )

    for response, typed in ((promise_response, "再来一趟"), (intake_response, "路灯坏了"), (pause_response, "等零件")):
        assert response.status_code == 422
        assert typed in response.content.decode()
    assert Voice.objects.count() == 1
    assert Matter.objects.get().paused_until is None


def read_first_pause_reason(client: Client, number: str) -> str:
    page = client.get(f"/desk/matter/{number}/?do=pause").content.decode()
    _before, _name, from_field = page.partition('name="reason"')
    return find_first_value(from_field)


@pytest.mark.parametrize(
    ("typed", "search_message"),
    [
        ("GH-2026-000999-9", "未找到相关内容"), ("12", ""), ("GH-2026-000001-0", "未找到相关内容"),
        ("𠮷", "未找到相关内容"), ("", ""),
    ],
)  # fmt: skip
def test_unknown_number_or_code_gets_a_message(client: Client, world: World, typed: str, search_message: str) -> None:
    search_response = client.get("/search/", {"q": typed})

    assert search_response.status_code == 200
    assert search_message in search_response.content.decode()

    slip_response = client.post("/slip/", {"number": typed, "secret": "7K3Q9XHB"})
    assert slip_response.status_code == 422
    assert typed in slip_response.content.decode()

    for code, message in ((f"{typed}x", "校验码应为 12 位"), ("7K3Q 9XHB 7K3Q", "未查到该校验码")):
        check_response = client.get("/register/check/", {"code": code})
        assert check_response.status_code == 422
        assert message in check_response.content.decode()


def test_wrong_revoked_and_unknown_cards_are_refused_alike(client: Client, world: World) -> None:
    now = timezone.now()
    issued = actions.issue_neighbour_card(world.wang, by=SYSTEM, now=now)
    for number, pin in ((issued.card.number, "000000"), ("7K3Q9XHB", issued.pin), ("不是卡号", issued.pin)):
        response = client.post("/card/", {"number": number, "pin": pin})
        assert response.status_code == 422
        assert "卡号或密码错误，请重试" in response.content.decode()
        assert number in response.content.decode()
        assert pin not in response.content.decode().replace(number, "")

    actions.revoke_card(issued.card, by=SYSTEM, now=now)
    response = client.post("/card/", {"number": issued.card.number, "pin": issued.pin})

    assert response.status_code == 422
    assert "卡号或密码错误" in response.content.decode()

    scan_response = client.get("/card/", {"t": issued.token}, follow=True)
    assert scan_response.status_code == 200


def test_two_workers_edit_one_matter_and_the_second_sees_both(worker: Client, number: str) -> None:
    version = Matter.objects.get().version
    fields = {"title": "水管滴水", "description": "二楼到三楼", "based_on": version}

    first_response = worker.post(f"/desk/matter/{number}/edit/", fields)
    assert first_response.status_code == 302

    # The second edit is based on the same version, which is no longer the latest.
    response = worker.post(f"/desk/matter/{number}/edit/", {**fields, "title": "另一个标题"})
    page = response.content.decode()
    assert response.status_code == 422
    assert "另一个标题" in page
    assert "水管滴水" in page
    assert Matter.objects.get().title == "水管滴水"
    assert list(checks.run_integrity_checks()) == []
    assert Place.objects.exists()
