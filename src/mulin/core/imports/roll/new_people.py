"""The steps that keep a guess from registering anybody: whose names a column holds, and whether they live there.

The page proposes no answer. The command, which has always read such lists, assumes the first and prints the question.
"""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.imports.questions import (
    UNREAD,
    AnswerOrigin,
    ColumnUse,
    ImportDraft,
    ImportQuestion,
    format_line_numbers,
)
from mulin.core.imports.roll.columns import OWNER, OWNER_PHONE, OWNERS
from mulin.core.imports.roll.dwelling_columns import PERSONAL_TEXTS, USE, names_nobody, parse_owner
from mulin.core.imports.roll.guest_rows import GUEST
from mulin.core.imports.steps import totals
from mulin.core.imports.steps.states import ENDED
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.phone import parse_imported_phone
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.column_owners import BRACKETED_TEXT, is_main_person_role
from mulin.core.spreadsheet.data_rows import is_labelled_total, skip_rows
from mulin.core.spreadsheet.fields import analyze_headings, get_known_headings

RESIDENTS = "residents"
_OWNER_WORD = re.compile("|".join(OWNERS))


def _explain_doubt(draft: ImportDraft, column: int, code: str) -> str:
    """Say why a column of names is only a guess, or return "" if it is none."""
    use = draft.uses[column]
    if use.origin.is_chosen:
        return ""
    if not use.origin.is_sure:
        return _("这一列是不是“%(field)s”，系统不能确定。") % {"field": draft.targets[code].label}
    if code == OWNER:
        return ""

    if len(get_known_headings().intersection(draft.list_texts(column))) > 1:
        return _("这一列像是竖排的表头。如果表格是横排的，请在“表头和数据行”中选择项目名称所在列。")

    return _explain_qualified_name(draft, column)


def _explain_qualified_name(draft: ImportDraft, column: int) -> str:
    """Doubt 姓名（邻居）, and 姓名 below 邻居 where an earlier column may name the row's own person."""
    qualifiers = BRACKETED_TEXT.findall(draft.source_head[column])
    headings = analyze_headings(draft.source_head)
    earlier_roles = (headings.people.roles.get(other, headings.keys[other]) for other in range(column))
    if any(map(is_main_person_role, earlier_roles)):
        qualifiers.append(draft.sheet.groups.get(column, ""))

    words = [word for word in qualifiers if word and "填" not in word and not is_main_person_role(word)]
    return _("表头写有“%(word)s”，可能不是居民本人的姓名。") % {"word": words[0]} if words else ""


def _withhold_column(draft: ImportDraft, code: str, doubt: str) -> None:
    advice = _("选为“%(field)s”后，其中的人才会登记。") % {"field": draft.targets[code].label}
    draft.set_use(draft.mapped.pop(code), ColumnUse(UNREAD, AnswerOrigin.NONE, f"{doubt} {advice}"))


def withhold_guessed_names(draft: ImportDraft) -> None:
    """Leave it to the user to choose a column of residents or owners that only a guess has found."""
    for code in ("name", OWNER):
        column = draft.mapped.get(code)
        if column is None:
            continue

        # The job that stores a long list must leave out what the page has left out.
        was_left_out = draft.find_choice(f"use:{draft.source_head[column]}")[1] == UNREAD
        doubt = _explain_doubt(draft, column, code) if draft.is_shown or was_left_out else ""
        if not doubt:
            continue

        _withhold_column(draft, code, doubt)
        # Otherwise the list would pass for one of owners alone.
        if code == "name" and OWNER in draft.mapped and not draft.uses[draft.mapped[OWNER]].origin.is_chosen:
            _withhold_column(draft, OWNER, _("请先选择居民的姓名在哪一列。"))


def ask_about_rows_called_total(draft: ImportDraft) -> None:
    """Ask about a row that is labelled as a total and yet holds more than figures."""
    choices = (("skip", _("是合计，不导入")), ("keep", _("是真实内容，导入")))
    for line in filter(is_labelled_total, draft.sheet.lines):
        if line.number not in draft.sheet.outline.shape.roles:
            text = _("第 %(line)s 行像是合计，请核对。") % {"line": line.number}
            question = ImportQuestion(f"{totals.KEY}line:{line.number}", text, choices, default="keep", remember=False)
            if draft.ask_question(question) == "skip":
                draft.sheet = skip_rows(draft.sheet, "total", [line])


def _find_owner_word(draft: ImportDraft) -> str:
    """Return the word by which a list without a column of owners says that it is about owners, or ""."""
    if OWNER in draft.mapped:
        return ""

    sheet = draft.sheet
    # Beside 房东电话 the names are the tenants', but beside 业主电话 they may well be the owners'.
    own_headings = [head for head in sheet.head if (word := _OWNER_WORD.search(head)) and is_main_person_role(word[0])]
    word = _OWNER_WORD.search(" ".join([sheet.title, sheet.name, sheet.file_name, *own_headings]))
    return word[0] if word else ""


def _register_as_owner(draft: ImportDraft, line: SheetRow) -> None:
    """Make a row one about a flat, whose owner it names; an owner in a column of her own goes first."""
    if not draft.get_row_text(line, OWNER):
        try:
            name, phone = parse_owner(draft.get_row_text(line, "name"))
            phone = parse_imported_phone(draft.get_row_text(line, "phone")) or phone
        except Refusal:
            draft.reject_row(line.number, "name", _("房东的姓名或电话有误，请核对。"))
            return
        draft.set_text(line.number, OWNER, name)
        draft.set_text(line.number, OWNER_PHONE, phone)

    for code in ("name", *PERSONAL_TEXTS):
        draft.set_text(line.number, code, "")


def ask_whether_owners_live_there(draft: ImportDraft) -> None:
    """Ask who lives there, in a list that seems to be one of owners or that names somebody at an empty flat."""
    if "name" not in draft.mapped or "door" not in draft.mapped:
        return

    lines = [
        line
        for line in draft.sheet.lines
        if not (names_nobody(draft, line) or draft.get_row_text(line, ENDED) or draft.get_row_text(line, GUEST))
    ]
    of_empty_flats = [line for line in lines if draft.get_row_text(line, USE) == DoorUse.EMPTY]
    word = _find_owner_word(draft)
    if not lines or not (word or of_empty_flats):
        return

    # By answer: its label, and the rows that it makes owners. An answer that makes the same ones is left out.
    answers = {RESIDENTS: (_("都住在这里，登记为居民"), list[SheetRow]())}
    not_occupied = [line for line in lines if draft.get_row_text(line, USE) != DoorUse.OWNER_OCCUPIED]
    offers = {"empty": (_("空置房的不计入居民，只登记为房东（业主）；其余登记为居民"), of_empty_flats)}
    if OWNER not in draft.mapped:
        offers = {
            "owners": (_("都只登记为房东（业主），不计入居民"), lines),
            "occupied": (_("“自住”的登记为居民；其余只登记为房东（业主）"), not_occupied),
            **offers,
        }
    for answer, (label, owner_lines) in offers.items():
        if all(owner_lines != other_lines for _label, other_lines in answers.values()):
            answers[answer] = (label, owner_lines)

    text = _("“%(column)s”列的人是否住在这里？") % {"column": draft.sheet.head[draft.mapped["name"]]}
    if of_empty_flats:
        empty_lines = format_line_numbers([line.number for line in of_empty_flats])
        text = " ".join([_("%(lines)s是空置房，却写有姓名。") % {"lines": empty_lines}, text])

    choices = tuple((answer, label) for answer, (label, _lines) in answers.items())
    evidence = _("文件中写有“%(word)s”，可能是业主名单。") % {"word": word} if word else ""
    # Whether somebody lives in a flat that is called empty holds for this file alone.
    question = ImportQuestion(
        "owners", text, choices, evidence=evidence, default=RESIDENTS, remember=not of_empty_flats
    )
    for line in answers[draft.ask_question(question)][1]:
        _register_as_owner(draft, line)
