"""The import step that asks about status words such as ended, lost, deceased or moved away.

Each import type has a `StatusVocabulary` (in its `columns.py`), whose questions run after the type's own steps.
There is one question for each distinct word: import its rows, skip them, or import them as ended. In the
last case, a row's validation finds the code of the `EndedStatus` in `row.text(ENDED)`, the cell that said so in
`row.text(ENDED_WORDS)`, and the cell of a date column such as 注销日期 in `row.text(ENDED_ON)`.

In a status column (状态, 是否注销) every word that is not known to be harmless is asked about. Remarks are
free text, so only the words of an `EndedStatus` are, and all like remarks make one question. In a list of people no
remark with such a word is passed over, whatever stands beside it.
"""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum
from functools import cache, cached_property, partial
from typing import NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.spreadsheet.column_owners import BRACKETED_TEXT, HIDDEN_SUFFIX
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.import_field import EMPTY_WORDS
from mulin.core.spreadsheet.vocabulary import normalize_heading

ENDED = "ended"
ENDED_WORDS = "ended_words"
ENDED_ON = "ended_on"
# The answers besides the code of an `EndedStatus`; a question that is still open has the answer "".
KEEP = "keep"  # import the rows and ignore the word
SKIP = "skip"  # leave the rows out
BACK = "back"  # reject the rows, so that the user checks them and uploads again
MOST_UNKNOWN = 8  # unknown words of a column with a question each; the rarer ones share one
LONGEST_WORD = 8
LONGEST_SUBJECT = 3  # characters of a clause that may be the subject of the next
MOST_REMARKS = 30  # unlike remarks of a column with a question each; the rarer ones share one
MAX_QUOTE_LENGTH = 20
MAX_EXAMPLES = 3
_MAX_CELL_LENGTH = 2 * MAX_QUOTE_LENGTH  # of a cell in a question's text, and of a word in its key
_DIGEST_LENGTH = 8
YES = frozenset({"是", "是的", "y", "yes", "true", "1", "√", "✓", "✔", "有"})
NO = frozenset({"否", "不是", "不", "n", "no", "false", "0", "×", "x", "未"})

_OTHER_TOPIC = (
    "婚|健康|身体|就业|就学|学籍|政治|党|参保|保险|[医社低]保|缴|[付收]款|租金|支付|发放|经济|生活|自理|残|能力|接种|孕|育|"
    "兵役|审[核批]|核[实验查]|认证|采集|绑定|激活|同步|上报|录入|打印|编目|加工|回访|评价|满意|超期|逾期|时限|督办|签收|"
    "签约|培训|房屋|住房|产权|权属|确权|抵押|卫生|交通"
)
# The heading of a status column: 户籍状态 or 经营情况, but not 婚姻状态.
_STATE_HEAD = re.compile(
    rf"(?!.*(?:{_OTHER_TOPIC})).{{0,6}}(?:状态|现状)|(?:使用|经营|营业|运营|运行|开放|履行|履约|存续|生存|馆藏)(?:情况|状况)"
    "|状况|status|state"
)
# The heading of a relative's status: 配偶状态 or 配偶是否在世. 户主状态 does not match, as a household's head has
# a row too. Neither does 子女情况, whose free text may say that the row's person has moved away with a child.
_RELATIVES_STATE_HEAD = re.compile(
    "(?:配偶|老伴|丈夫|妻子|[父母]亲|父母|子女|儿子|女儿|监护人)的?(?:(?:生存|户籍)?(?:状态|现状|状况)|是否.+)"
)
# The heading of a column of free text: 备注, 情况说明, 其他.
_REMARK_HEAD = re.compile(
    r".*(?:[备附标]注|[变异]动).*|.{0,8}(?:说明|状态|现状|状况|情况|去向|结果|类别|类型|标记|标签)\d?|注|其[他它]|[a-z]{1,2}列"
)
_REMARK_HEADS = frozenset({"note", "notes", "remark", "remarks", "comment", "comments"})
_CLAUSE_SEPARATOR = re.compile(r"[，,；;。！!\n（）()]")
_DAY_OR_FILLER = re.compile(r"\d+[-./年月日号]?[份初底]?|[今去前]年|已经?|[于了]|本人|因病|不幸|将?户口|\s")
_DESTINATION = re.compile("^[至往到去].*")  # 至上海, after 迁出
_NEGATED_OR_HYPOTHETICAL = re.compile(  # before the word: denied, planned or only a condition
    r"(?:[未没非]|不(?![幸慎善久])).?$|(?:未办理|[无将])$|如果|如有|若|一旦|否则|有权|(?<![许认])可(?!能)|拟|即将|将[于要在]|"
    "准备|计划|打算|防止|避免"
)


def _split_into_clauses(remark: str) -> list[str]:
    clauses = (clause.strip() for clause in _CLAUSE_SEPARATOR.split(remark))
    return [clause for clause in clauses if clause]


def _summarize_clause(clause: str, status_match: re.Match[str], *, subject: str) -> str:
    """Return a clause behind its subject, without dates, filler words and the destination of a move.

    For example, 2020年迁出至上海 gives 迁出, and 已迁至上海 gives 迁至.
    """
    status_word = status_match[0]
    before = _DAY_OR_FILLER.sub("", subject + clause[: status_match.start()])
    if status_word.endswith(("至", "往", "到", "去")):  # the word itself ends in "to", so the rest is the destination
        return before + status_word

    after = _DAY_OR_FILLER.sub("", clause[status_match.end() :])
    return before + status_word + _DESTINATION.sub("", after)


@dataclass(frozen=True)
class EndedStatus:
    """One way in which an imported record can have ended, such as lost or deceased.

    Attributes
    ----------
    code
        The answer that brings rows in as ended this way, and what `row.text(ENDED)` then gives.
    words
        A pattern of the words that say so.
    label
        What is stored for that answer. Without it the rows can only be brought in or left out.
    default, default_elsewhere
        The answer that the command-line import assumes if it is given none: `default` for these words in a state
        column, and `default_elsewhere` in any other column. "" means that it assumes none. The web page always asks.
    """

    code: str
    words: str
    label: str | Promise = ""
    default: str = ""
    default_elsewhere: str = ""


@dataclass(frozen=True)
class StatusVocabulary:
    """The status words of one import type.

    Attributes
    ----------
    harmless
        A pattern of the whole cells of a state column that need no question.
    others_before, others
        Patterns that make a remark about something else: before the word (老伴去世), or anywhere near (注销了低保).
    name_field
        The field whose brackets may hold such a word: 孙三（迁出）.
    state_field
        A field that stores the state itself. It is given the code of the ending.
    exists
        A pattern of the words that make a yes/no column in which "no" ends a row, such as 在世 in 是否在世. Such a
        row gets the first of `endings`, which is the usual way for a record of this type to end.
    about_people
        Every unread column counts as a remark, and a denial or a plan is asked about too. As 老伴去世 and 已去世 need
        different answers, remarks share a question only if they differ in no more than dates and destinations.
    """

    harmless: str
    endings: tuple[EndedStatus, ...]
    others_before: str = "(?!)"  # this pattern never matches
    others: str = "(?!)"
    name_field: str = "name"
    state_field: str = ""
    exists: str = "在世|健在|在住|在院|在册|在用|在营|在租|营业|正常(?:营业|使用)?|开放|有效|启用|存续"
    about_people: bool = False

    @cached_property
    def _words(self) -> re.Pattern[str]:
        """A pattern that matches the words of every ended status, with one named group for each."""
        return re.compile("|".join(f"(?P<e{index}>{ending.words})" for index, ending in enumerate(self.endings)))

    def is_active_status(self, word: str) -> bool:
        """Return whether a whole cell of a status column says that the record has not ended."""
        if re.fullmatch(f"正常|有效|normal|active|{self.harmless}", word):
            return True
        # A denied ending, such as 未注销.
        return word.startswith("未") and self.match_status_word(word.removeprefix("未")) is not None

    def match_status_word(self, word: str) -> EndedStatus | None:
        """Return the ended status that a word names exactly, if any."""
        match = self._words.fullmatch(word) or self._words.fullmatch(word.removeprefix("已"))
        return self._get_matched_status(match) if match else None

    def search_remark(self, remark: str) -> tuple[str, EndedStatus] | None:
        """Return the word under which a remark is asked about, with its status; None if it needs no question.

        In a list of people, every remark with a status word is asked about, under a summary such as 老伴去世. In other
        lists, only a word that says that the row's own record has ended is asked about.
        """
        if not self._words.search(remark):
            return None
        if self.about_people:
            return self._summarize_remark(remark)
        return self._find_own_ending(remark)

    def _find_own_ending(self, remark: str) -> tuple[str, EndedStatus] | None:
        """Return the first status word that is not about something else, denied or only planned, with its status."""
        subject = ""  # a short clause may be the subject of the next one: 老伴，2020年去世
        for clause in _split_into_clauses(remark):
            match = self._words.search(clause)
            if match:
                before = clause[: match.start()]
                is_about_other = re.search(self.others_before, subject + before) or re.search(self.others, clause)
                if not is_about_other and not _NEGATED_OR_HYPOTHETICAL.search(before):
                    return match[0], self._get_matched_status(match)
            subject = clause if len(clause) <= LONGEST_SUBJECT else ""
        return None

    def _summarize_remark(self, remark: str) -> tuple[str, EndedStatus] | None:
        """Return what like remarks have in common, with the status of their first word.

        That is the clauses with a status word, each as `_summarize_clause` shortens it. A short clause without such a
        word is taken as the subject of the next one, so 老伴，2020年去世 gives 老伴去世.
        """
        clauses = []
        matches = []
        subject = ""
        for clause in _split_into_clauses(remark):
            match = self._words.search(clause)
            if match:
                clauses.append(_summarize_clause(clause, match, subject=subject))
                matches.append(match)
            may_be_subject = not match and len(clause) <= LONGEST_SUBJECT
            subject = clause if may_be_subject else ""

        if not matches:
            return None
        return "，".join(clauses), self._get_matched_status(matches[0])

    def _get_matched_status(self, match: re.Match[str]) -> EndedStatus:
        # The groups of `_words` are named e0, e1 and so on, after the index of their ending.
        index = int(str(match.lastgroup).removeprefix("e"))
        return self.endings[index]

    def ask_about_status_words(self, draft: ImportDraft) -> None:
        """Ask about each status word in a list and apply the answers, which may drop rows."""
        # `column.sort` is the column's `StatusColumnType`. The most explicit columns and their groups come first.
        columns = sorted(_find_status_columns(draft, self), key=lambda column: column.sort)
        groups = list(_group_rows_by_status(draft, self, columns))
        answers = [(group, draft.ask_question(_build_status_question(draft, self, group))) for group in groups]

        # Columns that exist only to state a status count as read; so do remark columns that raised a question.
        read_columns = [
            column for column in columns if column.sort not in {StatusColumnType.NAME, StatusColumnType.REMARK}
        ]
        read_columns += [
            group.column for group in groups if _is_remark_heading(draft.sheet.head[group.column.position])
        ]
        draft.mark_columns_read(*(column.position for column in read_columns))

        skipped_lines = {line for group, answer in answers if answer == SKIP for line in group.cells}
        # A row can be in the groups of several columns, and each answer overwrites what an earlier one set. The answers
        # are therefore applied in reverse, so that the one for the most explicit column stays.
        for group, answer in reversed(answers):
            for line in group.cells:
                _apply_status_answer(draft, self, group, answer, line)

        _copy_ending_dates(draft, columns)
        skip_declined_rows(draft, skipped_lines)


class StatusColumnType(IntEnum):
    """The ways in which a column can state a status, most explicit first."""

    STATE = 0
    FLAG = 1  # 是否注销
    NEGATED_FLAG = 2  # 是否在世
    DAY = 3  # 注销日期
    DETAIL = 4  # 注销原因
    NAME = 5
    REMARK = 6


class StatusColumn(NamedTuple):
    """A column that may state a status; `sort` is its type, and `ending` the status that its heading names."""

    position: int
    sort: StatusColumnType
    ending: EndedStatus | None = None


@dataclass
class StatusGroup:
    """The import rows with the same status word in one column, and the ended status it means, if known."""

    column: StatusColumn
    word: str
    ending: EndedStatus | None
    cells: dict[int, str] = field(default_factory=dict)  # the cell's text, by line number


def _copy_ending_dates(draft: ImportDraft, columns: Sequence[StatusColumn]) -> None:
    """Hand each cell of a date column such as 注销日期 to its row as `ENDED_ON`."""
    day_columns = [column for column in columns if column.sort is StatusColumnType.DAY]
    for column in day_columns:
        draft.mark_columns_read(column.position)
        for line in draft.sheet.lines:
            text = line.cells[column.position].text
            if text:
                draft.set_text(line.number, ENDED_ON, text)


def _find_status_columns(draft: ImportDraft, vocabulary: StatusVocabulary) -> Iterator[StatusColumn]:
    codes_by_column = {index: code for code, index in draft.mapped.items()}
    for index, head in enumerate(draft.sheet.head):
        key = normalize_heading(head)
        if index in codes_by_column:
            if codes_by_column[index] == vocabulary.state_field:
                yield StatusColumn(index, StatusColumnType.STATE)
            elif codes_by_column[index] == vocabulary.name_field:
                yield StatusColumn(index, StatusColumnType.NAME)
        elif _is_heading_about_something_else(key, vocabulary):
            continue
        elif _STATE_HEAD.fullmatch(key):
            yield StatusColumn(index, StatusColumnType.STATE)
        elif column := _parse_status_heading(index, key, vocabulary):
            yield column
        elif _is_remark_heading(head) or (vocabulary.about_people and HIDDEN_SUFFIX not in head):
            yield StatusColumn(index, StatusColumnType.REMARK)


def _is_remark_heading(heading: str) -> bool:
    key = normalize_heading(heading)
    return bool(_REMARK_HEAD.fullmatch(key)) or key in _REMARK_HEADS


def _is_heading_about_something_else(key: str, vocabulary: StatusVocabulary) -> bool:
    """Return whether a heading is about something other than the row itself, such as a spouse or a former contract."""
    if vocabulary.about_people and _RELATIVES_STATE_HEAD.fullmatch(key):
        return True

    # The subject is 原合同 in 原合同状态 and in 原合同是否解除.
    match = re.fullmatch(r"(.+?)(?:状态|现状|状况|情况|类别|类型|是否.+)", key)
    if match is None:
        return False
    subject = match[1]
    return re.search(vocabulary.others_before, subject) is not None


def _parse_status_heading(index: int, key: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    """Recognise a column whose heading itself contains the status word, such as 是否注销 or 注销日期."""
    return _parse_yes_no_heading(index, key, vocabulary) or _parse_date_or_detail_heading(index, key, vocabulary)


def _parse_yes_no_heading(index: int, key: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    """Recognise a column in which "yes" ends a row (是否注销), or one in which "no" does (是否在世)."""
    # Leaves 注销 of 是否已注销 and of 注销标志.
    status_word = re.sub(r"^.{0,4}?是否(?:已经?|仍然?|还)?|标[志记识]$", "", key)
    ending = vocabulary.match_status_word(status_word)
    if ending:
        return StatusColumn(index, StatusColumnType.FLAG, ending)

    # Most import types share one `exists` pattern, with words for people (在世) as well as for shops (营业). A word
    # applies to this type only if it would also be a harmless status in one of its cells.
    is_yes_no_heading = status_word != key
    if is_yes_no_heading and re.fullmatch(vocabulary.exists, status_word) and vocabulary.is_active_status(status_word):
        usual_ending = vocabulary.endings[0]  # the heading names none
        return StatusColumn(index, StatusColumnType.NEGATED_FLAG, usual_ending)
    return None


def _parse_date_or_detail_heading(index: int, key: str, vocabulary: StatusVocabulary) -> StatusColumn | None:
    """Recognise a column for the date of an ending (注销日期), or for its reason, manner or place (注销原因)."""
    # 注销日期 has the subject 注销 and the date word 日期; 注销原因 has no date word.
    match = re.fullmatch(r"(?:实际)?(.+?)的?(?:(日期|日子|时间|年月|年份)|原因|方式|地点?)", key)
    # The heading of an ordinary import field is no sign of an ending: a running contract has its 终止日期 too.
    if not match or key in get_known_headings():
        return None

    subject, date_word = match.groups()
    ending = vocabulary.match_status_word(subject)
    if not ending:
        return None
    column_type = StatusColumnType.DAY if date_word else StatusColumnType.DETAIL
    return StatusColumn(index, column_type, ending)


def _read_status_word(
    vocabulary: StatusVocabulary, column: StatusColumn, text: str
) -> tuple[str, EndedStatus | None] | None:
    """Return a cell's status word to ask the user about, and its meaning if known; None for a harmless cell."""
    key = build_name_key(text)
    if not key or text.lower() in EMPTY_WORDS:
        return None

    if column.sort is StatusColumnType.NAME:
        return vocabulary.search_remark("，".join(BRACKETED_TEXT.findall(text)))
    if column.sort is StatusColumnType.REMARK:
        return vocabulary.search_remark(text)
    if column.sort is StatusColumnType.STATE:
        return _read_status_column_cell(vocabulary, text)
    if column.sort is StatusColumnType.NEGATED_FLAG:
        return _read_negated_flag_cell(vocabulary, column, text)
    return _read_flag_column_cell(vocabulary, column, text)


def _read_negated_flag_cell(
    vocabulary: StatusVocabulary, column: StatusColumn, text: str
) -> tuple[str, EndedStatus | None] | None:
    """Read a cell of a column such as 是否在世 (still alive?), in which "no" ends the row."""
    key = build_name_key(text)
    if key in YES or vocabulary.is_active_status(key):
        return None  # harmless
    if key in NO:
        return "否", column.ending  # one word for every way of saying no, so that they share one question
    return key, None  # an unknown word


def _read_flag_column_cell(
    vocabulary: StatusVocabulary, column: StatusColumn, text: str
) -> tuple[str, EndedStatus | None] | None:
    """Read a cell of a column whose heading names an ending, such as 是否注销 or 注销日期."""
    key = build_name_key(text)
    if key in NO or vocabulary.is_active_status(key):
        return None  # harmless

    # A date or a reason confirms the ending by being there; a yes/no column has to say so, or give a year.
    confirms_ending = (
        column.sort is not StatusColumnType.FLAG
        or key in YES
        or vocabulary.search_remark(text)
        or re.match(r"是|(?:19|20)\d\d", key)
    )
    if confirms_ending:
        return "是", column.ending  # one word for every confirmation, so that they share one question
    return key, None  # an unknown word


def _read_status_column_cell(vocabulary: StatusVocabulary, text: str) -> tuple[str, EndedStatus | None] | None:
    """Read a cell of a column such as 状态, where any word that is not known to be harmless is asked about.

    Cells for which the same word is returned share one question. For example, if 注销 is an ending:

    - 正常 and 正常（新开） are harmless and give None.
    - 待定 is unknown and gives ("待定", None).
    - 已注销 and 注销中 are single words that may need different answers, so each is returned whole, with the ending.
    - 2020年注销 is read like a remark and gives ("注销", ending), so that there is no question for each year.
    """
    whole_cell = build_name_key(text)
    word_and_ending = None if vocabulary.is_active_status(whole_cell) else vocabulary.search_remark(text)
    if word_and_ending is None:
        cell_without_brackets = build_name_key(BRACKETED_TEXT.sub("", text))
        return None if vocabulary.is_active_status(cell_without_brackets) else (whole_cell, None)

    matched_word, ending = word_and_ending
    is_single_word = len(whole_cell) <= LONGEST_WORD and whole_cell.isalpha()
    return (whole_cell, ending) if is_single_word else (matched_word, ending)


def _group_rows_by_status(
    draft: ImportDraft, vocabulary: StatusVocabulary, columns: Sequence[StatusColumn]
) -> Iterator[StatusGroup]:
    """Yield the rows to ask about, by word; a row that one column marks as ended is skipped in later ones."""
    ended_lines: set[int] = set()
    for column in columns:
        read_status = cache(partial(_read_status_word, vocabulary, column))
        cells_by_status: dict[tuple[str, EndedStatus | None], dict[int, str]] = defaultdict(dict)
        for line in draft.sheet.lines:
            text = line.cells[column.position].text
            if not text or line.number in ended_lines:
                continue
            if status := read_status(text):
                cells_by_status[status][line.number] = text

        groups = [StatusGroup(column, word, ending, rows) for (word, ending), rows in cells_by_status.items()]
        known_groups = [group for group in groups if group.ending]
        unknown_groups = [group for group in groups if not group.ending]
        for group in known_groups:
            ended_lines.update(group.cells)

        yield from _limit_questions_about_endings(known_groups, column, vocabulary)
        yield from _merge_rare_status_words(unknown_groups, limit=MOST_UNKNOWN)


def _limit_questions_about_endings(
    groups: list[StatusGroup], column: StatusColumn, vocabulary: StatusVocabulary
) -> Iterable[StatusGroup]:
    """Return a column's groups with a known ending, merging the rare ones where there can be very many."""
    if vocabulary.about_people:
        # 已故 (has died) and 老伴去世 (the spouse has died) name the same ending, but only one ends the row. A merged
        # group may hold both, so it must not be imported as ended, and more groups keep a question of their own.
        return _merge_rare_status_words(groups, limit=MOST_REMARKS, may_import_as_ended=False)
    if column.sort is StatusColumnType.STATE:  # each spelling, such as 已注销 and 注销中, is a group
        return _merge_rare_status_words(groups, limit=MOST_UNKNOWN)
    return groups  # these are named by the words of the vocabulary, which are few


def _merge_rare_status_words(
    groups: list[StatusGroup], *, limit: int, may_import_as_ended: bool = True
) -> Iterator[StatusGroup]:
    """Keep the `limit` largest groups, and merge the others into one for each ending; each group becomes a question."""
    has_few_words = len(groups) <= limit + 1  # merging a single word would save no question
    if has_few_words:
        yield from groups
        return

    by_size = sorted(groups, key=lambda group: -len(group.cells))
    yield from by_size[:limit]
    rare_groups_by_ending: dict[EndedStatus | None, list[StatusGroup]] = defaultdict(list)
    for group in by_size[limit:]:
        rare_groups_by_ending[group.ending].append(group)

    for ending, rare_groups in rare_groups_by_ending.items():
        if len(rare_groups) == 1:
            yield rare_groups[0]
        else:
            yield _combine_status_groups(rare_groups, ending, may_import_as_ended=may_import_as_ended)


def _combine_status_groups(
    groups: list[StatusGroup], ending: EndedStatus | None, *, may_import_as_ended: bool
) -> StatusGroup:
    # Named by all its words, so that the answer is not remembered for other ones.
    all_words = "\0".join(sorted(group.word for group in groups))
    digest = hashlib.sha256(all_words.encode()).hexdigest()[:_DIGEST_LENGTH]
    cells = dict(sorted(cell for group in groups for cell in group.cells.items()))
    if ending and not may_import_as_ended:
        # Without a label, importing the rows as ended is not offered.
        ending = replace(ending, label="", default=BACK, default_elsewhere=BACK)
    return StatusGroup(column=groups[0].column, word=digest, ending=ending, cells=cells)


def format_line_numbers(lines: Sequence[int]) -> str:
    """Format line numbers for a message: the first few, and the total if there are more."""
    first_lines = _("第 %(line)s 行") % {"line": _("、").join(map(str, lines[:MAX_EXAMPLES]))}
    if len(lines) <= MAX_EXAMPLES:
        return first_lines
    return _("%(lines)s 等 %(count)s 行") % {"lines": first_lines, "count": len(lines)}


def _quote_cell(text: str) -> str:
    return mask_identity_numbers_in_text(collapse_whitespace(text))[:_MAX_CELL_LENGTH]


def _list_ending_choices(vocabulary: StatusVocabulary, ending: EndedStatus | None) -> dict[str, str]:
    """Return the endings that rows can be imported with: any for an unknown word, else only the word's own."""
    labels = {status.code: str(status.label) for status in vocabulary.endings if status.label}
    if ending is None:
        return labels
    if not ending.label:
        return {}
    return {code: label for code, label in labels.items() if code == ending.code}


def _build_status_question(draft: ImportDraft, vocabulary: StatusVocabulary, group: StatusGroup) -> ImportQuestion:
    head = draft.sheet.head[group.column.position]
    ending = group.ending
    texts = list(dict.fromkeys(_quote_cell(text) for text in group.cells.values()))
    quotes = "".join(_("“%(text)s”") % {"text": text} for text in texts[:MAX_EXAMPLES])
    if len(texts) > MAX_EXAMPLES:
        quotes += "…"
    placeholders = {"column": head, "words": quotes, "lines": format_line_numbers(list(group.cells))}

    # `default` is the answer that the command-line import assumes if it is given none.
    if ending is None:
        text = _("“%(column)s”的内容为%(words)s（%(lines)s），无法识别其含义。这些行如何处理？")
        is_state_field = draft.mapped.get(vocabulary.state_field) == group.column.position
        default = BACK if is_state_field else ""
    else:
        text = _("“%(column)s”的内容为%(words)s（%(lines)s）。这些行如何处理？")
        default = ending.default if group.column.sort is StatusColumnType.STATE else ending.default_elsewhere

    choices = _list_ending_choices(vocabulary, ending)
    choices |= {SKIP: _("不导入"), KEEP: _("忽略该内容，继续导入")}
    if default == BACK:
        choices[BACK] = _("先退回，核对后再导入")

    return ImportQuestion(
        f"state:{head}:{group.word[:_MAX_CELL_LENGTH]}",
        text % placeholders,
        tuple(choices.items()),
        default=default,
    )


def _apply_status_answer(
    draft: ImportDraft, vocabulary: StatusVocabulary, group: StatusGroup, answer: str, line: int
) -> None:
    """Reject a row or mark it as ended, as answered; the caller drops the rows that are skipped."""
    column = group.column
    text = group.cells[line]
    is_state_field = draft.mapped.get(vocabulary.state_field) == column.position
    # The row's own validation parses the state field, and must not see a word that is to be ignored (KEEP), is reported
    # below (BACK) or is still being asked about (""). For an ending, the word is replaced by its code further down.
    if is_state_field and answer in {KEEP, BACK, ""}:
        draft.set_text(line, vocabulary.state_field, "")

    if answer == BACK:
        message = _("本行填有“%(text)s”。请核对“%(column)s”，并在重新上传时选择处理方式。")
        quote = text
        if column.sort is StatusColumnType.NAME:  # quote only the brackets, not the name
            asides = BRACKETED_TEXT.findall(text)
            quote = next((aside for aside in asides if vocabulary.search_remark(aside)), "")
        placeholders = {"text": quote[:MAX_QUOTE_LENGTH], "column": draft.sheet.head[column.position]}
        draft.reject_row(line, vocabulary.state_field or vocabulary.name_field, message % placeholders)
    elif answer not in {KEEP, SKIP, ""}:  # the answer is the code of an ending
        draft.set_text(line, ENDED, answer)
        draft.set_text(line, ENDED_WORDS, text)
        if vocabulary.state_field:
            draft.set_text(line, vocabulary.state_field, answer)
        if column.sort is StatusColumnType.NAME:
            draft.set_text(line, vocabulary.name_field, _remove_status_asides(vocabulary, text))


def _remove_status_asides(vocabulary: StatusVocabulary, name: str) -> str:
    """Return a name without the brackets that hold a status word; other brackets stay."""

    def keep_unless_status(aside: re.Match[str]) -> str:
        whole_aside, bracketed_words = aside.group(0, 1)
        return "" if vocabulary.search_remark(bracketed_words) else whole_aside

    return BRACKETED_TEXT.sub(keep_unless_status, name).strip()


def skip_declined_rows(draft: ImportDraft, lines: set[int]) -> None:
    """Drop the rows that the user chose not to import, and add a note saying so."""
    if lines:
        draft.skip_rows(lines)
        draft.add_note(_("已按您的选择跳过：%(lines)s。") % {"lines": format_line_numbers(sorted(lines))})
