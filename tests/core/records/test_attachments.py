"""Uploads are recognized by their content, stripped of metadata, and refused with a reason when hostile."""

from __future__ import annotations

import hashlib
import io
import zlib

import pytest
from PIL import Image

from mulin.core.gate import SYSTEM
from mulin.core.records import attachments
from mulin.core.records.models import Attachment, Thread
from mulin.core.records.writing import write_to_register
from tests.media_folder import get_media_folder
from tests.world import NOON, build_jpeg

pytestmark = pytest.mark.django_db
GPS = 0x8825  # EXIF tags
CAMERA_MODEL = 0x0110
GPS_LATITUDE = 2


def create_thread() -> Thread:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        new_thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        writer.add_entry(new_thread, "said", {})
    return new_thread


def build_photo_with_gps() -> bytes:
    exif = Image.Exif()
    exif[CAMERA_MODEL] = "某某手机"
    exif.get_ifd(GPS)[GPS_LATITUDE] = (30.0, 15.0, 0.0)
    buffer = io.BytesIO()
    Image.new("RGB", (64, 48), "teal").save(buffer, "JPEG", exif=exif)
    return buffer.getvalue()


def build_huge_png(width: int, height: int) -> bytes:
    """A PNG of very few bytes and very many pixels."""

    def chunk(kind: bytes, data: bytes) -> bytes:
        return len(data).to_bytes(4, "big") + kind + data + zlib.crc32(kind + data).to_bytes(4, "big")

    one_bit_grey = b"\x01\x00\x00\x00\x00"
    head = width.to_bytes(4, "big") + height.to_bytes(4, "big") + one_bit_grey
    row_bytes = width // 8 + 1
    body = zlib.compress(bytes(row_bytes * min(height, 64)))
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", head) + chunk(b"IDAT", body) + chunk(b"IEND", b"")


def test_gps_data_is_stripped_from_a_photo() -> None:
    data = build_photo_with_gps()
    with Image.open(io.BytesIO(data)) as original_image:
        assert original_image.getexif().get_ifd(GPS)

    attachment = attachments.create_attachment(create_thread(), data, role="after", now=NOON)
    stored = (get_media_folder() / attachment.path).read_bytes()
    with Image.open(io.BytesIO(stored)) as stored_image:
        assert not dict(stored_image.getexif())
        assert stored_image.size == (64, 48)
    assert hashlib.sha256(stored).hexdigest() == attachment.sha256
    assert attachment.content_type == "image/jpeg"


def test_a_comment_is_stripped_from_a_photo() -> None:
    comment = "王桂芳家 3-201".encode()
    buffer = io.BytesIO()
    Image.new("RGB", (64, 48), "teal").save(buffer, "JPEG", comment=comment)
    assert comment in buffer.getvalue()

    attachment = attachments.create_attachment(create_thread(), buffer.getvalue(), role="after", now=NOON)

    assert comment not in (get_media_folder() / attachment.path).read_bytes()


def test_a_large_photo_becomes_smaller() -> None:
    attachment = attachments.create_attachment(create_thread(), build_jpeg(size=(4000, 3000)), role="after", now=NOON)
    assert (attachment.width, attachment.height) == (attachments.MAX_LONG_EDGE, attachments.MAX_LONG_EDGE * 3 // 4)


def test_a_second_picture_behind_a_jpeg_is_left_out() -> None:
    """Portrait photos hold the depth, newer ones a brighter copy; Pillow calls such a file MPO."""
    file = io.BytesIO()
    second_image = Image.new("RGB", (300, 200), "red")
    Image.new("RGB", (1200, 900), "green").save(file, "MPO", save_all=True, append_images=[second_image])

    stored, kind, width, height = attachments.sanitize_upload(file.getvalue())

    assert (kind, width, height) == ("image/jpeg", 1200, 900)
    with Image.open(io.BytesIO(stored)) as stored_image:
        assert (stored_image.format, stored_image.size) == ("JPEG", (1200, 900))
        _red, green, _blue = stored_image.getpixel((600, 450))
        assert green > 100


@pytest.mark.parametrize(
    ("mode", "colour", "seen"),
    [
        ("RGBA", (255, 0, 0, 0), 255),
        ("LA", (0, 0), 255),
        ("RGBA", (0, 0, 0, 255), 0),
        ("I;16", 0x8000, 128),  # grey as a scanner saves it
    ],
)
def test_a_png_looks_as_on_white_paper(mode: str, colour: object, seen: int) -> None:
    file = io.BytesIO()
    Image.new(mode, (40, 30), colour).save(file, "PNG")

    stored, *_details = attachments.sanitize_upload(file.getvalue())
    with Image.open(io.BytesIO(stored)) as stored_image:
        assert stored_image.getpixel((20, 15)) == pytest.approx((seen, seen, seen), abs=2)


@pytest.mark.parametrize(
    ("size", "kept"),
    [((1080, 24000), (1000, 22222)), ((24000, 1080), (22222, 1000)), ((720, 9000), (720, 9000)), ((90, 60), (90, 60))],
)
def test_a_long_screenshot_stays_readable(size: tuple[int, int], kept: tuple[int, int]) -> None:
    """A photo shrinks to a long edge of 2000 pixels, but its short edge not below 1000, and it is never enlarged.

    So 1080 by 24000 shrinks by 1000/1080, and 24000 * 1000/1080 = 22222.
    """
    _stored, _kind, width, height = attachments.sanitize_upload(build_jpeg(size=size))
    assert (width, height) == kept


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        (b"\x00\x00\x00\x18ftypheic\x00\x00\x00\x00", "HEIC"),
        (b"\x00\x00\x00\x18ftypmp42\x00\x00\x00\x00", "视频"),
        (b"\x00\x00\x00\x14ftypqt  \x00\x00\x02\x00", "视频"),
        (b"RIFF\x00\x00\x00\x00AVI LIST", "视频"),
        (b"PK\x03\x04 a document", "不是照片"),
    ],
)
def test_unsupported_phone_formats_are_refused_by_name(data: bytes, reason: str) -> None:
    with pytest.raises(attachments.BadFile, match=reason):
        attachments.sanitize_upload(data)


def test_a_pdf_is_kept_as_it_is() -> None:
    attachment = attachments.create_attachment(create_thread(), b"%PDF-1.7 bill %%EOF", role="bill", now=NOON)
    assert attachment.content_type == "application/pdf"
    assert attachment.path.endswith(".pdf")


@pytest.mark.parametrize(
    "data",
    [
        b"",
        b"plain words",
        b"<svg xmlns='http://www.w3.org/2000/svg'><script>alert(1)</script></svg>",
        b"  <html><script>alert(1)</script>",
        b"GIF89a\x01\x00\x01\x00\x80\x00\x00\x00\x00\x00\xff\xff\xff,\x00\x00\x00\x00\x01\x00\x01\x00\x00\x02\x02D\x01\x00;",
        b"\xff\xd8\xff\xe0 broken",
        build_jpeg()[:200],
        b"MZ\x90\x00 a program",
        b"0" * (attachments.BYTES + 1),
        build_huge_png(6000, 9000),
        build_huge_png(30000, 30000),
    ],
    ids=["empty", "text", "svg", "html", "gif", "broken", "cut off", "program", "too large", "54 Mpx", "900 Mpx"],
)
def test_what_is_hostile_or_broken_is_refused_in_words(data: bytes) -> None:
    new_thread = create_thread()
    with pytest.raises(attachments.BadFile, match=r"[一-龥]"):  # any Chinese character
        attachments.create_attachment(new_thread, data, role="after", now=NOON)
    assert Attachment.objects.count() == 0
    assert not list(get_media_folder().rglob("*.*"))
