"""A photo for every meeting and activity in the demo's work log, and a signed sheet for those written up by hand."""

from __future__ import annotations

import io
import random
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from functools import cache

from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image, ImageDraw

from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.worklog.actions import update_event_files
from mulin.core.worklog.files import hold_uploads
from mulin.core.worklog.models import Category
from mulin.core.worklog.queries import list_events
from mulin.core.worklog.sources import PHOTO, SHEET, EventQuery
from mulin.demo.context import DemoContext
from mulin.demo.drawing import BLUE, INK, STEEL, SURFACE
from mulin.demo.pictures import get_demo_photo
from mulin.demo.schedule import YEAR, get_demo_date

MEETING = "会场"
# The caption of the photo, and the words of a title that call for it; the first that fits is taken.
CAPTIONS_BY_KEYWORD = (
    ("课堂", "智能手机 骗 吃药 毛笔 八段锦 种点菜 窗花 急救 本地话 自家的茶 竹篮 老照片"),
    ("戏台上", "锣鼓 合唱 越剧 猜一猜"),
    ("集市", "磨剪子 量血压 茶水摊 旧书 修一修 拍张照 粽子 送水"),
    ("树下的几个人", "植树 鲜花 重阳"),
    ("几个人和桶", "大扫除 清理"),
    ("路上的几个人", "排查 护学"),
    ("门口的几个人", "走访"),
)
VARIANTS = 5  # of each photo; drawing one for every event would slow the build
UPLOAD_INTERVAL_DAYS = 28
SHEET_ROWS = 16


@cache
def _render_event_photo(caption: str, variant: int) -> bytes:
    return get_demo_photo(caption, f"event {variant}")


@cache
def _render_signed_sheet(signatures: int) -> bytes:
    """Draw a ruled sheet on which so many people have scribbled."""
    rng = random.Random(f"sheet {signatures}")
    image = Image.new("RGB", (420, 594), SURFACE)
    draw = ImageDraw.Draw(image)
    draw.rectangle((140, 36, 280, 50), INK)  # the title

    for x in (40, 90, 250, 380):
        draw.line((x, 80, x, 80 + 30 * SHEET_ROWS), STEEL)
    for row in range(SHEET_ROWS + 1):
        top = 80 + 30 * row
        draw.line((40, top, 380, top), STEEL)
        if row < min(signatures, SHEET_ROWS):
            scribble_end = rng.randint(170, 230)
            scribble = [(x, top + rng.randint(7, 23)) for x in range(105, scribble_end, 6)]
            draw.line(scribble, BLUE, width=2)

    output = io.BytesIO()
    image.save(output, "JPEG")
    return output.getvalue()


def _choose_caption(title: str) -> str:
    for caption, keywords in CAPTIONS_BY_KEYWORD:
        if any(keyword in title for keyword in keywords.split()):
            return caption
    return MEETING


def hold_event_files(title: str, day: date, token: str, by: Viewer, now: datetime, *, signatures: int = 0) -> None:
    """Upload a photo that suits a title under a form's token, and a sheet if anybody signed one."""
    variant = random.Random(f"{title} {day}").randrange(VARIANTS)
    photo = _render_event_photo(_choose_caption(title), variant)
    uploads = {PHOTO: [SimpleUploadedFile("photo.jpg", photo)]}
    if signatures:
        uploads[SHEET] = [SimpleUploadedFile("sheet.jpg", _render_signed_sheet(signatures))]
    hold_uploads(uploads, token, by, now)


def seed_event_photos(stage: DemoContext) -> Iterator[datetime]:
    """Add a photo to each meeting and activity held in the last weeks, every four weeks until this morning.

    As a timeline, it yields the moment of its next step and is resumed when the demo's clock gets there.
    """
    office = stage.staff.get_office_member(turn=0)
    upload_days_from_the_last = range(YEAR, 0, -UPLOAD_INTERVAL_DAYS)
    for day in reversed(upload_days_from_the_last):
        today = get_demo_date(day)
        now = start_of_day(today) + timedelta(hours=9, minutes=30)  # after yesterday's attendance was typed in
        yield now

        # A week more, for events whose attendance was typed in after the last upload.
        first_day = today - timedelta(days=UPLOAD_INTERVAL_DAYS + 7)
        for event in list_events(EventQuery(viewer=office, first_day=first_day, last_day=today)):
            if event.photos:
                continue
            # Not every worker may see a meeting of the Party branch.
            _street, community, *_rest = event.place.path.split("/")
            secretary = stage.staff.viewers[f"{community.lower()}-secretary"]
            token = f"demo-photo-{event.key}"
            # Without a title the photo is that of a meeting, whatever the talk was about.
            title = "" if event.category == Category.TALK else event.title
            hold_event_files(title, event.day, token, secretary, now)
            # Its attendance is already recorded, so no signed sheet is needed.
            update_event_files(event_key=event.key, needs_sheet=False, key=token, by=secretary, now=now)
            stage.action_count += 1
