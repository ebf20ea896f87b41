"""The paper for the director's meeting (例会材料), and its Word file, which is always Chinese."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.utils.translation import gettext as _
from docx.document import Document
from docx.enum.table import WD_CELL_VERTICAL_ALIGNMENT
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.shared import Mm, Pt
from docx.table import Table, _Cell

from mulin.apps.reports.community_table import CommunityTable
from mulin.apps.reports.coordination import Coordination
from mulin.apps.reports.office_requests import AskedWork
from mulin.core.exports import word
from mulin.core.i18n.date_formats import format_short_date

_MARGIN_MM = 18
_TEXT_WIDTH_MM = 210 - 2 * _MARGIN_MM
_NAME_WIDTH_MM = 24
_TEXT_POINTS = 10.5
_TABLE_POINTS = 9


@dataclass(frozen=True)
class MeetingPaper:
    """What the page 各社区, its printout and its files all show."""

    street_name: str
    period_title: str
    table: CommunityTable
    coordination: Coordination
    asked_work: AskedWork | None
    made_at: datetime

    @property
    def title(self) -> str:
        """The paper's title."""
        return _("%(street)s各社区工作情况") % {"street": self.street_name}

    @property
    def coordination_heading(self) -> str:
        """The first heading, with the day, since that section does not go by the period."""
        return _("一、需要街道协调的事（截至%(day)s）") % {"day": format_short_date(self.made_at)}

    @property
    def notes(self) -> list[str]:
        """The sentences below the table."""
        return [
            _("数字来自社区的日常记录，未另行报送。顺序固定，不排名，不作考核依据。"),
            _("“单位办结”由承办单位报告，“确认解决”由反映人确认。"),
            *self.table.list_notes(),
        ]


def _set_small_page(document: Document) -> None:
    """Use narrow margins and fixed, close lines, so that a paper of 15 communities is one page in any font."""
    section = document.sections[0]
    section.left_margin = section.right_margin = Mm(_MARGIN_MM)
    section.top_margin = section.bottom_margin = Mm(15)
    section.footer_distance = Mm(9)

    sizes_and_lines = {
        "Title": (18, 26),
        "Heading 1": (12, 20),
        "Normal": (_TEXT_POINTS, 14),
        "Footer": (_TABLE_POINTS, 12),
        word.SMALL: (_TABLE_POINTS, 12),
    }
    for name, (size, line) in sizes_and_lines.items():
        style = document.styles[name]
        style.font.size = Pt(size)
        style.paragraph_format.line_spacing = Pt(line)
        style.paragraph_format.space_after = Pt(0)

    heading = document.styles["Heading 1"].paragraph_format
    heading.first_line_indent = Pt(0)
    heading.space_before = Pt(4)


def _add_text(document: Document, text: str, style: str = "Normal") -> None:
    document.add_paragraph(word.clean_document_text(text), style=style)


def _centre_cell(cell: _Cell) -> None:
    """Centre a heading, without the empty paragraphs that joined cells bring along."""
    for paragraph in cell.paragraphs[1:]:
        paragraph._p.getparent().remove(paragraph._p)  # noqa: SLF001 - the library deletes no paragraph

    cell.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.CENTER
    cell.paragraphs[0].alignment = WD_ALIGN_PARAGRAPH.CENTER


def _join_headings(grid: Table, table: CommunityTable) -> None:
    """Join the cells of each group's heading, and those of a column that has none."""
    grid.cell(0, 0).merge(grid.cell(1, 0))
    first = 1
    for label, figures in table.groups:
        last = first + len(figures) - 1
        grid.cell(0, first).merge(grid.cell(0 if label else 1, last))
        first = last + 1

    for row in grid.rows[:2]:
        for cell in row.cells:
            _centre_cell(cell)


def _format_heading(label: str, unit: str) -> str:
    """Return a column's heading in lines of two characters, above its unit."""
    lines = [label[start : start + 2] for start in range(0, len(label), 2)]
    return "\n".join([*lines, f"({unit})"])


def _add_table(document: Document, table: CommunityTable) -> None:
    group_row = ["社区 / 村"]
    heading_row = [""]
    for label, figures in table.groups:
        headings = [_format_heading(str(figure.label), figure.unit) for figure in figures]
        blanks = [""] * len(figures)
        group_row += [label, *blanks[1:]] if label else headings
        heading_row += headings if label else blanks
    figure_rows = [[row.name, *(cell.text for cell in row.cells)] for row in table.all_rows]

    rows = [[word.DocxCell(text) for text in row] for row in (heading_row, *figure_rows)]
    figure_width = (_TEXT_WIDTH_MM - _NAME_WIDTH_MM) / len(table.figures)
    widths = [_NAME_WIDTH_MM, *[figure_width] * len(table.figures)]
    grid = word.add_table(document, group_row, rows, widths, small=True, text_width=_TEXT_WIDTH_MM, header_rows=2)
    _join_headings(grid, table)

    for row in grid.rows[2:]:
        row.height = Pt(15)
        name_cell, *figure_cells = row.cells
        for cell in (name_cell, *figure_cells):
            cell.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.CENTER
        for cell in figure_cells:
            cell.paragraphs[0].alignment = WD_ALIGN_PARAGRAPH.RIGHT


def render_meeting_docx(paper: MeetingPaper) -> bytes:
    """Render a paper that was built in Chinese as a Word file."""
    document = word.create_official_document(paper.title, author=paper.street_name, made_at=paper.made_at)
    _set_small_page(document)
    _add_text(document, paper.title, "Title")
    document.add_paragraph(paper.period_title).alignment = WD_ALIGN_PARAGRAPH.CENTER

    _add_text(document, paper.coordination_heading, "Heading 1")
    for number, line in enumerate(paper.coordination.lines, 1):
        _add_text(document, f"{number}. {line.sentence}")
    if paper.coordination.closing:
        _add_text(document, paper.coordination.closing)

    _add_text(document, _("二、各社区情况"), "Heading 1")
    _add_table(document, paper.table)
    _add_text(document, "".join(paper.notes), word.SMALL)

    if paper.asked_work:
        _add_text(document, _("三、街道给社区布置的工作"), "Heading 1")
        _add_text(document, "".join(paper.asked_work.sentences))
    return word.save_document(document)
