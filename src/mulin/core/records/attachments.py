"""Validation and storage of uploaded photos and PDFs, whose type is read from the bytes, never the name.

A photo is decoded and encoded again, so nothing hidden in it (location, camera, script, a second
picture) is kept. An image of more than `PIXELS` is refused before it is decoded; a JPEG may have more,
as long as it can be decoded at about the size that is stored.
"""

from __future__ import annotations

import hashlib
import io
import uuid
import warnings
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from PIL import Image, ImageOps, UnidentifiedImageError

from mulin.core import storage
from mulin.core.events import FileRemoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.records import file_removal
from mulin.core.records.models import Attachment, Thread
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

MEGABYTES = 12  # of one file; the limit of a form follows from it (portal/uploads.py)
BYTES = MEGABYTES * 2**20
PIXELS = 50_000_000
PIXELS_JPEG = 120_000_000
MAX_LONG_EDGE = 2000  # the longer edge of a stored photo
MIN_SHORT_EDGE = 1000  # the shorter edge of a long one, say a screenshot of a chat: its text can still be read
PHOTOS = {"JPEG", "MPO", "PNG", "WEBP"}  # MPO: a JPEG with more pictures behind it, as phones with two lenses save it
HEIC = {"heic", "heix", "heim", "heis", "hevc", "hevx", "mif1", "msf1"}
VIDEO_SIGNATURES = (b"\x1aE\xdf\xa3", b"\x00\x00\x01\xba", b"FLV")  # Matroska and WebM, MPEG, Flash
PDF_TRAILER_BYTES = 1024  # a PDF's %%EOF marker lies within this many bytes of its end


TOO_LARGE = gettext_lazy("照片过大（超过五千万像素），请缩小后重新上传。")


class BadFile(Refusal, ValueError):  # noqa: N818 - named by what it is
    """Raised when an upload cannot be accepted; the message says why and what to do."""


def _compute_stored_image_size(width: int, height: int) -> tuple[int, int]:
    """Return the size at which an image is stored, never larger than the original."""
    longer = max(width, height)
    shorter = min(width, height)
    scale_for_long_edge = MAX_LONG_EDGE / longer
    scale_for_short_edge = MIN_SHORT_EDGE / shorter
    scale = min(1, max(scale_for_long_edge, scale_for_short_edge))
    return max(1, round(width * scale)), max(1, round(height * scale))


def _flatten_to_rgb(image: Image.Image) -> Image.Image:
    """Convert an image to RGB, with white behind transparency and 16-bit scanner greys reduced to 8 bits."""
    if image.mode.startswith("I"):  # Pillow's modes for greys of more than 8 bits
        return image.point(lambda grey: grey * (1 / 256)).convert("L").convert("RGB")
    if not image.has_transparency_data:
        return image.convert("RGB")
    rgba = image.convert("RGBA")
    return Image.alpha_composite(Image.new("RGBA", rgba.size, "white"), rgba).convert("RGB")


def _decode_upright_photo(data: bytes) -> Image.Image:
    """Decode a photo to RGB and turn it upright, unless its format or its number of pixels is refused."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", Image.DecompressionBombWarning)  # the size is looked at below
        with Image.open(io.BytesIO(data)) as image:
            if image.format not in PHOTOS:
                raise BadFile(_("请上传 JPG、PNG 或 WebP 格式的照片。"))

            full_pixels = image.width * image.height

            # `draft` asks a JPEG to decode at a smaller size, and changes `image.width` and `image.height` to that.
            image.draft("RGB", (MAX_LONG_EDGE, MAX_LONG_EDGE))
            draft_pixels = image.width * image.height

            # The limit is about memory. A progressive JPEG's decoder holds the whole image even for a smaller result.
            draft_saves_memory = image.format in {"JPEG", "MPO"} and not image.info.get("progressive")
            decoded_pixels = draft_pixels if draft_saves_memory else full_pixels
            if full_pixels > PIXELS_JPEG or decoded_pixels > PIXELS:
                raise BadFile(str(TOO_LARGE))
            return _flatten_to_rgb(ImageOps.exif_transpose(image))


def _reencode_photo(data: bytes) -> tuple[bytes, int, int]:
    """Return a photo as a new JPEG, with its width and height."""
    try:
        upright = _decode_upright_photo(data)
    except Image.DecompressionBombError as error:
        raise BadFile(str(TOO_LARGE)) from error
    except UnidentifiedImageError as error:
        raise BadFile(_("文件不是照片或已损坏。仅支持照片（JPG、PNG、WebP）和 PDF。")) from error
    except (OSError, SyntaxError, ValueError) as error:
        if isinstance(error, BadFile):  # a ValueError too
            raise
        raise BadFile(_("照片无法打开，可能已损坏，请另选一张。")) from error

    resized = upright.resize(_compute_stored_image_size(*upright.size), Image.Resampling.LANCZOS, reducing_gap=2)
    output = io.BytesIO()
    resized.save(output, "JPEG", quality=85, optimize=True, comment=b"")  # Pillow would keep the upload's comment
    return output.getvalue(), resized.width, resized.height


def _reject_heic_and_video(data: bytes) -> None:
    """Reject HEIC photos and videos with their own message, before they are mistaken for broken photos."""
    # An MP4 or HEIC file names the type of its first box, then its brand; a RIFF file has its format there.
    box_type = data[4:8]
    subtype = data[8:12]
    brand = subtype.decode("ascii", "replace") if box_type == b"ftyp" else ""
    if brand in HEIC:
        raise BadFile(
            _("暂不支持苹果手机的 HEIC 照片。请在手机“设置 > 相机 > 格式”中选择“兼容性最佳”后重拍，或上传截图。")
        )

    is_mp4 = bool(brand) and brand not in {"avif", "avis"}
    is_quicktime = box_type in {b"moov", b"mdat", b"wide"}
    is_avi = data.startswith(b"RIFF") and subtype == b"AVI "
    if is_mp4 or is_quicktime or is_avi or data.startswith(VIDEO_SIGNATURES):
        raise BadFile(_("不支持视频，仅支持照片和 PDF。请截图后上传。"))


def sanitize_upload(data: bytes) -> tuple[bytes, str, int | None, int | None]:
    """Validate and re-encode an upload; return the bytes to store, content type, width and height.

    Raises
    ------
    BadFile
        Empty, too large, or neither a photo nor a PDF.
    """
    if not data:
        raise BadFile(_("文件为空。"))
    if len(data) > BYTES:
        raise BadFile(_("文件过大，不能超过 %(most)s MB。") % {"most": MEGABYTES})

    if data.startswith(b"%PDF-"):
        if b"%%EOF" not in data[-PDF_TRAILER_BYTES:]:
            raise BadFile(_("PDF 文件不完整，请重新保存后上传。"))
        return data, "application/pdf", None, None

    if data.lstrip().startswith(b"<"):  # markup, such as SVG or HTML
        raise BadFile(_("仅支持照片（JPG、PNG、WebP）和 PDF。"))
    _reject_heic_and_video(data)
    photo, width, height = _reencode_photo(data)
    return photo, "image/jpeg", width, height


def write_attachment_file(name: uuid.UUID, data: bytes, suffix: str) -> str:
    """Write a file to the storage atomically and return its path there."""
    path = f"{name.hex[:2]}/{name.hex}{suffix}"
    storage.save_file(path, data)
    return path


def create_attachment(
    thread: Thread, data: bytes, *, role: str, audience: str = Attachment.STAFF, caption: str = "", now: datetime
) -> Attachment:
    """Sanitize and store a file of a thread; the caller records its SHA-256 in an entry."""
    return store_sanitized_upload(thread, sanitize_upload(data), role=role, audience=audience, caption=caption, now=now)


def store_sanitized_upload(
    thread: Thread,
    upload: tuple[bytes, str, int | None, int | None],
    *,
    role: str,
    audience: str,
    caption: str = "",
    now: datetime,
) -> Attachment:
    """Store the result of `sanitize_upload` as a file of a thread."""
    stored, content_type, width, height = upload
    name = uuid.uuid4()
    suffix = ".pdf" if content_type == "application/pdf" else ".jpg"
    path = write_attachment_file(name, stored, suffix)
    return Attachment.objects.create(
        uuid=name,
        thread=thread,
        role=role,
        audience=audience,
        caption=caption,
        content_type=content_type,
        size=len(stored),
        sha256=hashlib.sha256(stored).hexdigest(),
        width=width,
        height=height,
        path=path,
        at=now,
    )


def delete_attachment(row: Attachment, *, by: Viewer, now: datetime) -> None:
    """Delete an attachment and record a redaction entry; the file is deleted when the transaction commits.

    Earlier entries keep its SHA-256, which then refers to nothing. The caller checks the permission.
    """
    with write_to_register(by=by, now=now) as writer:
        # Published before the deletion, so that subscribers can still read the file.
        publish_event(FileRemoved(str(row.uuid), now))
        writer.add_entry(row.thread, "redacted", {"sealed": [], "files": [row.sha256]}, on_behalf_of="")
        row.delete()
        # A conversion that was killed leaves a second file under the row's UUID. The final dot matches every extension.
        file_removal.delete_files_on_commit(row.path, f"{row.uuid.hex[:2]}/{row.uuid.hex}.", now=now)
