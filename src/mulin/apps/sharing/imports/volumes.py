"""The import steps of a list of books: the volumes of a set, and copies that are out on loan."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion, format_line_numbers, skip_declined_rows
from mulin.core.imports.steps.states import KEEP, SKIP
from mulin.core.spreadsheet.import_field import EMPTY_WORDS
from mulin.core.spreadsheet.vocabulary import normalize_heading

# The heading of a column that names a set's volume, such as 卷次, 分册 or 上下册.
_VOLUME_HEADING = re.compile("(?:分)?[卷册辑]{1,2}[次号名]|分[卷册辑]|卷册|[卷册]别|上下册")
# Words that say a book is out, such as 已借出 or 未还, but not 未借出, 可外借 or 借出过.
_LENT_WORDS = re.compile("(?<![未可不])(?:借出|外借|借走)(?!过)|借阅中|在借|未归?还")


def add_volumes_to_titles(draft: ImportDraft) -> None:
    """Add a volume's name to its title, so that the volumes of a set stay different books."""
    for column, heading in enumerate(draft.sheet.head):
        if heading not in draft.unread_columns or not _VOLUME_HEADING.fullmatch(normalize_heading(heading)):
            continue

        draft.mark_columns_read(column)
        for line in draft.sheet.lines:
            title = draft.get_row_text(line, "title")
            volume = line.cells[column].text
            if not title or not volume or volume in EMPTY_WORDS:
                continue

            title_names_volume = title.rstrip("）)").endswith(volume)  # as 红楼梦（上） does
            if not title_names_volume:
                draft.set_text(line.number, "title", f"{title}（{volume}）")


def ask_about_lent_books(draft: ImportDraft) -> None:
    """Ask about rows that say that a book is out, as the import records no loan."""
    unmapped_columns = [column for column in range(len(draft.sheet.head)) if column not in draft.mapped.values()]
    line_numbers = [
        line.number
        for line in draft.sheet.lines
        if any(_LENT_WORDS.search(line.cells[column].text) for column in unmapped_columns)
    ]
    if not line_numbers:
        return

    text = _("%(lines)s的图书已借出。导入不含借阅记录，这些书将显示为在架。请选择处理方式。")
    choices = ((KEEP, _("照常导入，之后在“借还登记”中补办借出")), (SKIP, _("暂不导入，归还后再登记")))
    question = ImportQuestion("lent", text % {"lines": format_line_numbers(line_numbers)}, choices, default=KEEP)
    if draft.ask_question(question) == SKIP:
        skip_declined_rows(draft, set(line_numbers))
