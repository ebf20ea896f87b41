"""The Word files of the work log: the record of one event, and the index of a period. They are always Chinese."""

from __future__ import annotations

import io
import re
from collections.abc import Sequence
from dataclasses import replace

from django.utils import timezone, translation
from docx.document import Document
from docx.enum.table import WD_CELL_VERTICAL_ALIGNMENT, WD_ROW_HEIGHT_RULE
from docx.enum.text import WD_TAB_ALIGNMENT
from docx.shared import Mm, Pt
from docx.table import Table, _Cell, _Row
from docx.text.paragraph import Paragraph
from PIL import Image

from mulin.core import storage
from mulin.core.dates import to_local_date
from mulin.core.exports import word
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_date, format_full_chinese_date
from mulin.core.i18n.numerals import format_chinese_numeral
from mulin.core.records.models import Attachment
from mulin.core.worklog import queries
from mulin.core.worklog.models import Category
from mulin.core.worklog.periods import Period
from mulin.core.worklog.sources import Event, EventDetails, EventMinutes

COLUMN_WIDTHS = (24, 62, 24, 46)  # mm
PHOTO_BOX = (56, 42)  # mm; two fit side by side, with the margin that LibreOffice adds to each
SHEET_BOX = (150, 200)
ROW_HEIGHT = 9  # mm
PIXELS_PER_MM = 12  # about 300 dpi
FONT = "宋体"
_FONT_POINTS = 12
_MAX_TITLE_IN_FILE_NAME = 50
_PHOTOS_PER_LINE = 2
ACTIVITY_CATEGORIES = (Category.ACTIVITY, Category.SERVICE, Category.PARTY_DAY)
# The facts of a meeting's minutes that have their own place in the record.
_PLACED_FACTS = frozenset({"时间", "地点", "召集单位", "主持", "记录", "应到", "实到", "缺席"})
RECORD_NAMES = {
    Category.TALK: "恳谈议事记录",
    Category.ACTIVITY: "活动记录",
    Category.SERVICE: "志愿服务记录",
    Category.PARTY_DAY: "主题党日活动记录",
    Category.PARTY_MEETING: "“三会一课”记录",
    Category.WORK: "工作会议记录",
}


def format_file_stem(event: Event) -> str:
    """Return an event's day and title as a file name that Windows accepts."""
    title = re.sub(r'[\\/:*?"<>|\x00-\x1f]', " ", event.title)
    return f"{event.day:%Y-%m-%d} {title[:_MAX_TITLE_IN_FILE_NAME]}".rstrip(" .")


def format_event_time(event: Event) -> str:
    """Return an event's day in Chinese, with its time if that was recorded."""
    return (
        f"{format_full_chinese_date(event.day)} {event.clock:%H:%M}"
        if event.clock
        else format_full_chinese_date(event.day)
    )


def list_notice_lines(event: Event, details: EventDetails) -> list[str]:
    """Return what is known of how an event was announced."""
    if event.writeup and event.writeup.notified_on:
        return [f"{format_full_chinese_date(event.writeup.notified_on)}通知。"]
    return list(details.notice)


def list_content_lines(event: Event, details: EventDetails) -> list[str]:
    """Return the numbered points of what was said and done."""
    points = list(details.speeches)
    for note in queries.list_notes(event):
        suffix = "（已登记为诉求）" if note.report_number else ""
        points.append(note.text + suffix)

    if len(points) == 1:
        return points
    return [f"{format_chinese_numeral(number)}、{point}" for number, point in enumerate(points, 1)]


def list_agreed_lines(event: Event, details: EventDetails) -> list[str]:
    """Return what was agreed: the results of the agenda, then the write-up's own lines."""
    agreed_lines = event.writeup.agreed.splitlines() if event.writeup else []
    return [*details.results, *agreed_lines]


def format_attendees(event: Event, details: EventDetails) -> str:
    """Return the names of those who came, with the total if some were only counted."""
    names = "、".join(attendee.name for attendee in details.attendees)
    if names and event.headcount > len(details.attendees):
        return f"{names}等{event.headcount}人"
    return names


def _fill_cell(cell: _Cell, lines: Sequence[str], font: str = FONT) -> None:
    cell.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.CENTER
    for position, line in enumerate(lines or [""]):
        paragraph = cell.paragraphs[0] if position == 0 else cell.add_paragraph()  # a cell starts with one
        paragraph.style = word.IN_TABLES
        paragraph.paragraph_format.line_spacing = Pt(20)
        word.set_run_font(paragraph.add_run(word.clean_document_text(line)), font, _FONT_POINTS)


def _fill_label(cell: _Cell, label: str) -> None:
    # Ideographic spaces spread a label of two characters to the width of four.
    spread_label = "　　".join(label) if len(label) == 2 else label
    _fill_cell(cell, [spread_label], font=word.HEADS)
    cell.paragraphs[0].alignment = word.CENTER


def _add_row(table: Table, height: int) -> Sequence[_Cell]:
    row: _Row = table.add_row()  # type: ignore[no-untyped-call]
    row.height = Mm(height)
    row.height_rule = WD_ROW_HEIGHT_RULE.AT_LEAST
    for cell, width in zip(row.cells, COLUMN_WIDTHS, strict=True):
        cell.width = Mm(width)
    return row.cells


def _add_wide_row(table: Table, label: str, lines: Sequence[str], height: int = ROW_HEIGHT) -> _Cell:
    label_cell, first_content_cell, _middle_cell, last_cell = _add_row(table, height)
    _fill_label(label_cell, label)
    content: _Cell = first_content_cell.merge(last_cell)
    _fill_cell(content, lines)
    return content


def _add_double_row(table: Table, left: tuple[str, str], right: tuple[str, str]) -> None:
    """Add a row with two pairs of a label and its text."""
    left_label, left_text = left
    right_label, right_text = right
    left_label_cell, left_cell, right_label_cell, right_cell = _add_row(table, ROW_HEIGHT)
    _fill_label(left_label_cell, left_label)
    _fill_cell(left_cell, [left_text])
    _fill_label(right_label_cell, right_label)
    _fill_cell(right_cell, [right_text])


def _add_picture(paragraph: Paragraph, file: Attachment, box: tuple[int, int]) -> None:
    """Add a stored photo at the largest size that fits a box, with no more pixels than a printer needs."""
    content = storage.read_file(file.path)
    if content is None:
        paragraph.add_run("（文件缺失）")
        return

    box_width, box_height = box
    with Image.open(io.BytesIO(content)) as image:
        scale = min(box_width / image.width, box_height / image.height)
        width = Mm(image.width * scale)
        height = Mm(image.height * scale)

        image.thumbnail((box_width * PIXELS_PER_MM, box_height * PIXELS_PER_MM))
        reduced_jpeg = io.BytesIO()
        image.save(reduced_jpeg, "JPEG", quality=85)

    paragraph.add_run().add_picture(reduced_jpeg, width=width, height=height)


def _add_photo_row(table: Table, label: str, photos: Sequence[Attachment]) -> None:
    cell = _add_wide_row(table, label, lines=[])
    for start in range(0, len(photos), _PHOTOS_PER_LINE):
        paragraph = cell.paragraphs[0] if start == 0 else cell.add_paragraph(style=word.IN_TABLES)
        paragraph.alignment = word.CENTER
        paragraph.paragraph_format.line_spacing = 1  # a fixed line height would crop the pictures
        paragraph.paragraph_format.space_before = paragraph.paragraph_format.space_after = Pt(3)
        for position, photo in enumerate(photos[start : start + _PHOTOS_PER_LINE]):
            paragraph.add_run("" if position == 0 else " ")
            _add_picture(paragraph, photo, PHOTO_BOX)


def _add_attendance_rows(
    table: Table, event: Event, details: EventDetails, minutes: EventMinutes, viewer: Viewer
) -> None:
    members = queries.list_expected_members(event, details, viewer)
    facts = dict(minutes.facts)
    entitled = f"{event.proceedings.entitled}人" if event.proceedings.entitled else facts.get("应到", "")
    headcount = f"{event.headcount}人" if event.headcount else ""

    if members and queries.is_for_whole_branch(event):
        _add_double_row(
            table, ("党员人数", f"{queries.count_expected_members(event, members)}人"), ("实到人数", headcount)
        )
    elif event.category == Category.SERVICE and event.minutes:
        hours = round(event.minutes / 60, 1)
        _add_double_row(table, ("参加人数", headcount), ("服务时长", f"{hours:g}小时"))
    elif entitled:
        _add_double_row(table, ("应到人数", entitled), ("实到人数", facts.get("实到", headcount)))
    elif not event.read_only_kind:
        _add_wide_row(table, "参加人数", [facts.get("实到", headcount)])

    if details.attendees:
        _add_wide_row(table, "参加人员", [format_attendees(event, details)])

    typed_absentees = event.proceedings.absent
    absent_members = queries.list_absentees(event, details, members) or minutes.absentees
    absentees = [typed_absentees, *(name for name in absent_members if name not in typed_absentees), facts.get("缺席")]
    if any(absentees):
        _add_wide_row(table, "未到人员", ["、".join(filter(None, absentees))])


def _name_speakers_of_opinions(lines: Sequence[str], details: EventDetails) -> tuple[list[str], EventDetails]:
    """Put each opinion, with its speaker and present answer, where the minutes quote it, and not among the speeches."""
    named_lines = list(lines)
    speeches = list(details.speeches)
    for opinion in details.questions.opinions or ():
        quotation = f"）：{opinion.text}（"
        positions = [
            position for position, line in enumerate(named_lines) if line.startswith("意见（") and quotation in line
        ]
        if positions and opinion.describe() in speeches:
            named_lines[positions[0]] = opinion.describe()
            speeches.remove(opinion.describe())
    return named_lines, replace(details, speeches=speeches)


def _add_minutes_rows(table: Table, event: Event, details: EventDetails, minutes: EventMinutes) -> None:
    """Add the text of the minutes, and then what only the staff's own record holds."""
    lines = [line for heading, paragraphs in minutes.sections for line in (heading, *paragraphs) if line]
    lines, details = _name_speakers_of_opinions(lines, details)
    headings = {heading for heading, _paragraphs in minutes.sections}
    for paragraph in _add_wide_row(table, "主要内容", lines, height=30).paragraphs:
        if paragraph.text in headings:
            paragraph.runs[0].bold = True

    further_rows = {
        "表决情况": [vote.describe() for vote in event.proceedings.votes],
        "议定事项": event.writeup.agreed.splitlines() if event.writeup else [],
        "评议情况": [rating for rating in details.ratings if rating not in lines],
        "发言记录": list_content_lines(event, details),
        "纪要状态": [minutes.status],
    }
    for label, row_lines in further_rows.items():
        if any(row_lines):
            _add_wide_row(table, label, row_lines)


def _add_writeup_rows(table: Table, event: Event, details: EventDetails) -> None:
    content_cell = _add_wide_row(table, "主要内容", list_content_lines(event, details), height=30)
    content_cell.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.TOP
    if details.votes:
        _add_wide_row(table, "表决情况", details.votes)
    if agreed_lines := list_agreed_lines(event, details):
        _add_wide_row(table, "议定事项", agreed_lines, height=14)
    if details.ratings:
        _add_wide_row(table, "评议情况", details.ratings)


def _get_recorder(event: Event, minutes: EventMinutes) -> str:
    if event.proceedings.recorder:
        return event.proceedings.recorder

    typist = dict(minutes.facts).get("记录") or queries.get_recorder_name(event)
    return "" if typist in minutes.absentees else typist


def _get_chair(event: Event, minutes: EventMinutes) -> str:
    published_chair = dict(minutes.facts).get("主持", "")
    if minutes.chair not in published_chair:  # the public minutes give a resident's capacity, and no name
        return minutes.chair
    return published_chair or event.proceedings.chair


def _describe_sheets(event: Event) -> str:
    page_count = sum(sheet.content_type == "image/jpeg" for sheet in event.sheets)
    pdf_count = len(event.sheets) - page_count

    parts = []
    if page_count:
        parts.append(f"签到表{page_count}页")
    if pdf_count:
        parts.append(f"签到表PDF文件{pdf_count}份（另附）")
    return "；".join(parts)


def _add_record_table(
    document: Document, event: Event, details: EventDetails, minutes: EventMinutes, viewer: Viewer
) -> None:
    noun = "活动" if event.category in ACTIVITY_CATEGORIES else "会议"
    table = document.add_table(rows=0, cols=len(COLUMN_WIDTHS), style="Table Grid")
    table.autofit = False
    for column, width in zip(table.columns, COLUMN_WIDTHS, strict=True):
        column.width = Mm(width)

    event_form = "、".join(event.counts_as_labels) or details.kind_name or str(event.category.label)
    _add_wide_row(table, f"{noun}主题", [event.title])
    facts = dict(minutes.facts)
    _add_double_row(
        table, ("时间", facts.get("时间") or format_event_time(event)), ("地点", facts.get("地点", event.room))
    )
    organiser = event.group.name if event.group else event.place.name
    _add_double_row(table, ("组织单位", organiser), (f"{noun}形式", event_form))
    if chair := _get_chair(event, minutes):
        _add_double_row(table, ("主持人", chair), ("记录人", _get_recorder(event, minutes)))
    if notice_lines := list_notice_lines(event, details):
        _add_wide_row(table, "通知", notice_lines)
    _add_attendance_rows(table, event, details, minutes, viewer)
    for name, value in minutes.facts:
        if value and name not in _PLACED_FACTS:
            _add_wide_row(table, name, value.splitlines())

    if minutes.sections:
        _add_minutes_rows(table, event, details, minutes)
    else:
        _add_writeup_rows(table, event, details)

    if event.photos:
        _add_photo_row(table, f"{noun}照片", event.photos)
    if event.sheets:
        _add_wide_row(table, "附件", [_describe_sheets(event)])


def _add_signature_line(document: Document, event: Event, recorder: str) -> None:
    if event.writeup and not event.own_url:  # one without a page of its own was entered afterwards
        recorder += f"（{format_full_chinese_date(to_local_date(event.writeup.recorded_at))}补记）"

    paragraph = document.add_paragraph(style=word.IN_TABLES)
    paragraph.paragraph_format.space_before = Pt(8)
    paragraph.paragraph_format.tab_stops.add_tab_stop(Mm(104), WD_TAB_ALIGNMENT.LEFT)
    text = word.clean_document_text(f"记录人：{recorder}\t主持人（签字）：")
    word.set_run_font(paragraph.add_run(text), FONT, _FONT_POINTS)


def _add_sheet_pages(document: Document, event: Event) -> None:
    for sheet in event.sheets:
        if sheet.content_type == "image/jpeg":
            caption = document.add_paragraph("附件：签到表")
            caption.paragraph_format.page_break_before = True
            _add_picture(document.add_paragraph(style=word.IN_TABLES), sheet, SHEET_BOX)


def _name_record(event: Event, details: EventDetails) -> str:
    if event.category == Category.PARTY_MEETING and len(event.counts_as) == 1:
        return f"{event.counts_as_labels[0]}记录"
    if details.kind_name and event.category in (Category.TALK, Category.WORK):
        return f"{details.kind_name}记录"
    return RECORD_NAMES[event.category]


def render_event_record(event: Event, viewer: Viewer) -> bytes:
    """Render an event's record as a Word file, with its photos and the signed sheet."""
    with translation.override("zh-hans"):
        details = queries.load_event_details(event)
        minutes = details.load_minutes()
        title = word.clean_document_text(event.place.name + _name_record(event, details))
        document = word.create_official_document(title, author=event.place.name, made_at=timezone.now())
        document.sections[0].top_margin = document.sections[0].bottom_margin = Mm(24)  # a usual record is one page
        document.add_heading(title, level=0)

        _add_record_table(document, event, details, minutes, viewer)
        _add_signature_line(document, event, _get_recorder(event, minutes))
        _add_sheet_pages(document, event)
        return word.save_document(document)


def render_index(events: Sequence[Event], period: Period) -> bytes:
    """Render the table of contents of a period's records, numbered like their files."""
    place_names = {event.place.name for event in events}
    place_name = place_names.pop() if len(place_names) == 1 else ""
    title = word.clean_document_text(f"{place_name}{period.name}工作台账目录")
    document = word.create_official_document(title, author=place_name, made_at=timezone.now())
    document.add_heading(title, level=0)

    with translation.override("zh-hans"):
        rows = [
            (
                str(position),
                format_chinese_date(event.day, period.first),
                event.title,
                event.kind_label,
                event.group.name if event.group else event.place.name,
                str(event.headcount or "—"),
                str(len(event.photos)),
                "有" if event.sheets else "无",
            )
            for position, event in enumerate(events, 1)
        ]

    headings = ("序号", "日期", "主题", "类型", "组织单位", "人数", "照片", "签到表")
    cells = [[word.DocxCell(text) for text in row] for row in rows]
    column_widths = (10, 25, 39, 18, 29, 11, 10, 14)
    word.add_table(document, headings, cells, column_widths)

    attendance = sum(event.headcount for event in events)
    total_line = f"共{len(events)}场，{attendance}人次。" if attendance else f"共{len(events)}场。"
    total_paragraph = document.add_paragraph(total_line, style=word.IN_TABLES)
    total_paragraph.paragraph_format.space_before = Pt(8)
    return word.save_document(document)
