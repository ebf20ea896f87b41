"""The columns of a table, and the answers that every column allows."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from hashlib import sha256

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, NUMBER_TYPES, PHOTO, TYPE_LABELS, YES_NO, YES_NO_OPTIONS
from mulin.apps.rounds.rules.consequences import TICK_FIELDS, Consequence
from mulin.apps.rounds.rules.option_lists import list_stored_options
from mulin.apps.rounds.rules.secret_numbers import names_secret_number
from mulin.core.danger.work_reports import read_danger_in_work_report
from mulin.core.people.rules.choices import ETHNICITIES
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.questions import LONGEST_LABEL, MANY, MOST_OPTIONS, NUMBER, TEXT, Question
from mulin.core.refusals import Refusal, require

DECLINED = gettext_noop("不愿回答")
UNSURE = gettext_noop("不清楚")
NOTHING = gettext_noop("没有")  # for example, the resident has no telephone
UNCHANGED = gettext_noop("无变化")
DECLINED_OR_UNSURE = (DECLINED, UNSURE)
MOST_COLUMNS = 40

_OPTION_FIELDS = ("options", *TICK_FIELDS.values())
_FLAG_FIELDS = ("hidden", "secret", "has_imported_options")
_NUMBER_FIELDS = ("formula", "has_total")
_STORED_FIELDS = (
    "key",
    "kind",
    "label",
    "fact",
    "form_column",
    "former_options",
    *_FLAG_FIELDS,
    *_OPTION_FIELDS,
    *_NUMBER_FIELDS,
)
_JSON_KEYS = {"form_column": "column"}  # where they differ from the fields' names
_FORMER_FIELDS = ("optional", "unfinished", "receipts")  # which earlier versions stored
_DIGEST_LENGTH = 12
# Before another noun, as in 民族路 or 民族团结, the bare word says nothing about a person.
_ETHNIC_GROUP = re.compile(
    f"(?:少数民族|族别|{'|'.join(ETHNICITIES)})(?!舞)|按民族|"
    "民族(?:成[分份]|类[别型]|名称|情况|信息|身份|人[员口]|居民|[是为及和与]|(?![一-鿿]))"
)


def translate_wording(text: str) -> str:
    """Return a ready-made column, option or purpose in the reader's language, and any other text as it is."""
    return _(text) if text else ""


@dataclass(frozen=True)
class Column(Question):
    """A column of a table."""

    fact: str = ""  # the key of the field of a resident's record that the answer updates, if any
    form_column: str = ""  # the column that the answers fill, in a form that a higher office has asked for
    hidden: bool = False  # the table's page leaves the column out
    secret: bool = False  # the texts are encrypted, and only their endings are shown
    urgent: tuple[str, ...] = ()  # the options that call for help
    reported: tuple[str, ...] = ()  # the options that become a request
    former_options: tuple[tuple[str, str], ...] = ()  # earlier names, each with the option that it means now
    has_imported_options: bool = False  # they were made of cells, and so may be remarks about somebody
    formula: str = ""  # as `rules.formulas` stores it; the cells are then computed, and nobody is asked
    has_total: bool = False

    def __post_init__(self) -> None:
        """Give a yes-or-no column its two options."""
        if self.kind == YES_NO:
            object.__setattr__(self, "options", YES_NO_OPTIONS)

    @property
    def title(self) -> str:
        """The column in the reader's language."""
        return translate_wording(self.label)

    @property
    def wording_digest(self) -> str:
        """The digest of what a resident would read of the column."""
        wording = [self.key, self.label, sorted(self.options)]
        return sha256(json.dumps(wording).encode()).hexdigest()[:_DIGEST_LENGTH]

    @property
    def consequences(self) -> set[Consequence]:
        """All that the column's options may set off."""
        return self._collect_consequences(self.options)

    @property
    def other_answers(self) -> list[str]:
        """The answers that the column allows besides its own options."""
        # A need for help must be settled, and a check can stay blank.
        answers = [DECLINED] if self.urgent or self.is_check else [UNSURE, DECLINED]
        return [answer for answer in answers if answer not in self.options]

    @property
    def is_check(self) -> bool:
        """Whether the column only invites a correction of the roll, so that 无变化 answers it."""
        return bool(self.fact) and not self.form_column

    def list_chosen_options(self, stored_answer: str) -> list[str]:
        """Return the options that an answer holds; a value for a resident's record holds none."""
        if self.fact:
            return []
        if self.kind == MANY:
            return list_stored_options(stored_answer, self.options)
        return [stored_answer] if stored_answer in self.options else []

    def list_consequences(self, stored_answer: str) -> set[Consequence]:
        """Return what an answer to this column sets off. Only a chosen option sets off anything."""
        return self._collect_consequences(self.list_chosen_options(stored_answer))

    def _collect_consequences(self, options: Sequence[str]) -> set[Consequence]:
        return {
            consequence
            for consequence, field_name in TICK_FIELDS.items()
            if any(option in options for option in getattr(self, field_name))
        }


def tick_secret_by_heading(column: Column) -> Column:
    """Return a new column as a secret text if its heading asks for an identity or bank number."""
    if column.kind in {TEXT, NUMBER} and not column.fact and names_secret_number(column.label):
        return replace(column, kind=TEXT, secret=True)
    return column


def dump_columns(columns: Iterable[Column]) -> str:
    """Return columns as the JSON that a table stores."""
    stored_columns = [
        {_JSON_KEYS.get(name, name): getattr(column, name) for name in _STORED_FIELDS} for column in columns
    ]
    return json.dumps(stored_columns, ensure_ascii=False)


def load_columns(text: str) -> list[Column]:
    """Return the columns in a table's stored JSON."""
    columns = []
    for stored_fields in json.loads(text):
        fields = {name: value for name, value in stored_fields.items() if name not in _FORMER_FIELDS}
        # Erasing residents' names and numbers can leave an option empty, or two alike.
        fields |= {name: tuple(dict.fromkeys(filter(None, fields.get(name, ())))) for name in _OPTION_FIELDS}
        fields["former_options"] = tuple(map(tuple, fields.get("former_options", ())))
        fields |= {name: fields.pop(key) for name, key in _JSON_KEYS.items() if key in fields}
        # Earlier versions summed every column of numbers.
        fields.setdefault("has_total", fields["kind"] in NUMBER_TYPES and not fields.get("fact"))
        lacks_danger_ticks = fields.pop("lacks_danger_ticks", False)
        column = Column(**fields)
        columns.append(_untick_ethnic_groups(_tick_dangers(column) if lacks_danger_ticks else column))
    return columns


def _untick_ethnic_groups(column: Column) -> Column:
    """Drop the ticks that earlier versions allowed on a column of ethnic groups."""
    if not column.consequences or not tells_ethnic_group(column):
        return column

    # Under 回族老人是否需要帮助, a call for help must still be heard.
    asks_for_group = _has_group_option(column) or column.label.rstrip("?？吗").endswith("族")
    return replace(column, urgent=(), reported=()) if asks_for_group else column


def _tick_dangers(column: Column) -> Column:
    """Tick the options of an upgraded table that name a sure danger, since earlier versions reported these.

    A migration cannot call the reader of dangers. The ticks are stored when the columns are next saved.
    """
    reported_options = []
    for option in column.options:
        sign = read_danger_in_work_report(option)
        if option in column.reported or (sign and sign.is_sure):
            reported_options.append(option)
    return replace(column, reported=tuple(reported_options))


def require_no_ethnic_group(*texts: str) -> None:
    """Refuse words that single out an ethnic group."""
    require(not any(map(_ETHNIC_GROUP.search, texts)), _("登记表不得按民族筛选对象。"))


def _has_group_option(column: Column) -> bool:
    return any(option.removeprefix("少数") in {"民族", *ETHNICITIES} for option in column.options)


def tells_ethnic_group(column: Column) -> bool:
    """Return whether a column says which ethnic group somebody belongs to, as a superior's form may ask."""
    return column.fact == "ethnicity" or _has_group_option(column) or bool(_ETHNIC_GROUP.search(column.label))


def explain_refused_wording(*texts: str) -> str:
    """Return why a table of residents or their homes may not have such a title, column or option, or ""."""
    topic = next(filter(None, map(find_forbidden_topic, texts)), "")
    return _("登记表不得询问%(subject)s。") % {"subject": topic} if topic else ""


def explain_refused_subject(column: Column, *, of_residents: bool = True) -> str:
    """Return why a column may not be asked, or ""; forbidden topics are refused only in a table `of_residents`."""
    if column.fact:  # residents' records have that field already
        return ""
    if of_residents and (reason := explain_refused_wording(*column.texts)):
        return reason
    if column.form_column and (column.secret or names_secret_number(column.label)):
        return _("证件号码和银行账号请在下载上级表格后填写。")
    if column.kind == PHOTO and names_secret_number(column.label):
        return _("照片不加密，不能用于保存证件和银行卡。")
    return ""


def validate_columns(columns: Sequence[Column], *, of_residents: bool = True) -> None:
    """Refuse the first column that may not be asked, with its title before the reason."""
    require(len(columns) <= MOST_COLUMNS, _("每张登记表最多 %(n)s 列。") % {"n": MOST_COLUMNS})
    for position, column in enumerate(columns):
        try:
            validate_column(column, earlier_columns=columns[:position], of_residents=of_residents)
        except Refusal as refusal:
            raise Refusal(_("%(act)s：%(subject)s") % {"act": column.title, "subject": refusal}) from refusal


def validate_column(column: Column, earlier_columns: Sequence[Column], *, of_residents: bool = True) -> None:
    """Refuse a column that may not be asked, or not beside the others."""
    require(column.kind in TYPE_LABELS, _("请从列表中选择。"))
    require(column.label.strip(), _("请填写列名。"))
    is_short_enough = all(len(text) <= LONGEST_LABEL for text in column.texts)
    require(is_short_enough, _("列名和每个选项最多 %(n)s 个字。") % {"n": LONGEST_LABEL})

    if column.kind in CHOICE_TYPES:
        require(1 <= len(column.options) <= MOST_OPTIONS, _("请填写 1 至 %(n)s 个选项。") % {"n": MOST_OPTIONS})
        require(len(set(column.options)) == len(column.options), _("选项不能重复。"))

    earlier_labels = [other.label for other in earlier_columns]
    require(column.label not in earlier_labels, _("已有同名的列。"))

    # A tick sets the rows with its option apart: in the filters, on 待办 or among the requests.
    if column.consequences and tells_ethnic_group(column):
        raise Refusal(_("登记表不得按民族筛选对象。此列的列名或选项涉及民族，请取消各选项后的勾选。"))
    if reason := explain_refused_subject(column, of_residents=of_residents):
        raise Refusal(reason)
