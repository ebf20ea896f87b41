"""The inputs of a newspaper issue: the masthead, stories, photos, and filler texts for spare space."""

from __future__ import annotations

import base64
import io
import re
import warnings
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Final

from PIL import Image, ImageOps, UnidentifiedImageError

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet
from mulin.engines.typeset.large_print import Heading, Paragraph
from mulin.engines.typeset.newspaper.table import Table

LONGEST: Final = 30_000
SHORT_STORY_LENGTH: Final = 200  # characters; a shorter text is never split into columns
MOST_PIXELS: Final = {"JPEG": 120_000_000}  # a JPEG is read at the size that is needed
MAX_NON_JPEG_PIXELS: Final = 40_000_000
PRINT_PPI: Final = 200
COLOUR: Final = re.compile("#[0-9a-f]{6}")
_EXIF_ORIENTATION_TAG: Final = 0x0112
_POINTS_PER_INCH: Final = 72


@dataclass(frozen=True, kw_only=True)
class Photo:
    """A photo with its alt text, caption and credit; cropping keeps the point `focus`, given in percent."""

    data: bytes
    alt: str
    caption: str
    credit: str = ""
    focus: tuple[int, int] = (50, 40)

    def __post_init__(self) -> None:
        document.validate_text("照片描述", self.alt, most=300)
        document.validate_text("照片说明", self.caption, most=120)
        document.validate_text("摄影", self.credit, most=40, needed=False)
        if not all(0 <= share <= 100 for share in self.focus):
            raise BadSheet("照片焦点", "须在 0 至 100 之间")
        self.size()  # refuses an image with too many pixels
        self.crop_to_svg(20, 20)  # decodes the whole image, so that a broken one is refused now, not at rendering

    def _open_image(self) -> Image.Image:
        try:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore", Image.DecompressionBombWarning)
                return Image.open(io.BytesIO(self.data), formats=("JPEG", "PNG", "WEBP"))
        except (UnidentifiedImageError, Image.DecompressionBombError, OSError) as error:
            raise BadSheet("照片", "无法打开，请更换") from error

    def size(self) -> tuple[int, int]:
        """Return the photo's width and height in pixels, after applying its EXIF rotation."""
        with self._open_image() as image:
            width, height = image.size
            max_pixels = MOST_PIXELS.get(image.format or "", MAX_NON_JPEG_PIXELS)
            orientation = image.getexif().get(_EXIF_ORIENTATION_TAG, 1)
            is_sideways = orientation >= 5  # EXIF orientations 5 to 8 swap width and height
        if width * height > max_pixels:
            raise BadSheet("照片", "尺寸过大，请先缩小")
        return (height, width) if is_sideways else (width, height)

    def crop_to_jpeg(self, width: int, height: int) -> bytes:
        """Return the photo as a JPEG of the given pixel size, cropped round its focus."""
        try:
            with self._open_image() as image:
                image.draft("RGB", (width, height))
                upright_image = ImageOps.exif_transpose(image).convert("RGB")
                x_percent, y_percent = self.focus
                focus = (x_percent / 100, y_percent / 100)
                cropped = ImageOps.fit(upright_image, (width, height), Image.Resampling.BICUBIC, centering=focus)
        except (OSError, SyntaxError, ValueError) as error:
            raise BadSheet("照片", "无法打开，请更换") from error

        file = io.BytesIO()
        cropped.save(file, "JPEG", quality=85)
        return file.getvalue()

    def crop_to_svg(self, width: float, height: float) -> str:
        """Return the photo cropped to a frame measured in points, embedded in an SVG document."""
        pixel_width, pixel_height = (round(side * PRINT_PPI / _POINTS_PER_INCH) for side in (width, height))
        encoded_jpeg = base64.b64encode(self.crop_to_jpeg(pixel_width, pixel_height)).decode()
        return (
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {pixel_width} {pixel_height}">'
            f'<image width="{pixel_width}" height="{pixel_height}" href="data:image/jpeg;base64,{encoded_jpeg}"/></svg>'
        )


@dataclass(frozen=True, kw_only=True)
class Story:
    """One newspaper story, with its title, text, priority and optional photo or table.

    Attributes
    ----------
    key
        By which the caller knows it again.
    title
        A line end in it is kept where the lines fit.
    text
        Paragraphs and headings.
    deck, byline, section
        A line under the title, who wrote it, and the part of the paper it belongs to; may be empty.
    priority
        1 to 10; the most important leads its page.
    must
        Whether the issue cannot appear without it.
    photo, table
        One of them, or neither.
    link, number
        A small QR code behind the text, and the register number beside it; may be empty.

    """

    key: str
    title: str
    text: Sequence[Heading | Paragraph]
    deck: str = ""
    byline: str = ""
    section: str = ""
    priority: int = 5
    must: bool = False
    photo: Photo | None = None
    table: Table | None = None
    link: str = ""
    number: str = ""

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title, most=120)
        document.validate_text("副题", self.deck, most=120, needed=False)
        document.validate_text("作者", self.byline, most=60, needed=False)
        document.validate_text("栏目", self.section, most=12, needed=False)
        document.validate_alphanumeric_code("编号", self.number, needed=False)
        if self.link:
            document.validate_url_for_qr_code(self.link)
        if self.photo and self.table:
            raise BadSheet("照片", "同一篇稿件不能同时包含照片和表格")
        if not 1 <= self.priority <= 10:
            raise BadSheet("权重", "须在 1 至 10 之间")
        if not any(isinstance(block, Paragraph) and not document.is_blank(block.text) for block in self.text):
            raise BadSheet("正文", "不能为空")

        for block in self.text:
            document.validate_text("正文", block.text, most=LONGEST, needed=False)

    @property
    def is_short(self) -> bool:
        """Return whether the text is too short to be split into columns."""
        return sum(len(block.text) for block in self.text) < SHORT_STORY_LENGTH


@dataclass(frozen=True)
class Filler:
    """A short filler text (补白) for spare space in a column, such as a number to ring."""

    title: str
    text: str

    def __post_init__(self) -> None:
        document.validate_text("补白标题", self.title, most=12)
        document.validate_text("补白", self.text, most=60)


@dataclass(frozen=True, kw_only=True)
class Newspaper:
    """A newspaper issue's masthead and imprint details.

    Attributes
    ----------
    name, publisher, issue, day, phone, motto
        Its masthead; the last may be empty.
    link
        Where the QR code of the masthead leads, such as the issue on the web; may be empty.
    proof
        The line at the foot of the last page, such as the day's head of the register; may be empty.
    colour
        That of the community's kit.
    mark
        SVG of the community's mark, set before the name; may be empty.
    licence, imprint
        The lines above the masthead and at the foot of the front page; may be empty.
    numbered
        Whether the number of the issue is printed. A leaflet has none.

    """

    name: str
    publisher: str
    issue: int
    day: date
    phone: str
    motto: str = ""
    link: str = ""
    proof: str = ""
    colour: str = "#a3201d"
    mark: str = ""
    licence: str = ""
    imprint: str = ""
    numbered: bool = True

    def __post_init__(self) -> None:
        document.validate_text("报纸名称", self.name, most=12)
        document.validate_text("主办", self.publisher, most=26)
        document.validate_text("报头标语", self.motto, most=26, needed=False)
        document.validate_text("核对", self.proof, most=90, needed=False)
        document.validate_text("许可", self.licence, most=60, needed=False)
        document.validate_text("版本记录", self.imprint, most=200, needed=False)
        document.validate_phone(self.phone)
        if self.link:
            document.validate_url_for_qr_code(self.link)

        document.validate_field_against_regex("颜色", self.colour, COLOUR, "格式应如 #a3201d")
