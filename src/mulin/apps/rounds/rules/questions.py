"""The questions of a round, in which workers go from door to door, and the answers that every question allows."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from hashlib import sha256

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, PHOTO, TYPE_LABELS, YES_NO, YES_NO_OPTIONS
from mulin.apps.rounds.rules.consequences import TICK_FIELDS, Consequence
from mulin.apps.rounds.rules.option_lists import list_stored_options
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
_FLAG_FIELDS = ("optional", "hidden", "has_imported_options")
_STORED_FIELDS = ("key", "kind", "label", "fact", "column", "former_options", *_FLAG_FIELDS, *_OPTION_FIELDS)
_DIGEST_LENGTH = 12
# Before another noun, as in 民族路 or 民族团结, the bare word says nothing about a person.
_ETHNIC_GROUP = re.compile(
    f"(?:少数民族|族别|{'|'.join(ETHNICITIES)})(?!舞)|按民族|"
    "民族(?:成[分份]|类[别型]|名称|情况|信息|身份|人[员口]|居民|[是为及和与]|(?![一-鿿]))"
)
_SECRET_NUMBER_WORDS = re.compile("身份证|证件号|银行|卡号|账号|帐号|密码")


def translate_wording(text: str) -> str:
    """Return a ready-made question, option or purpose in the reader's language, and any other text as it is."""
    return _(text) if text else ""


@dataclass(frozen=True)
class RoundQuestion(Question):
    """A question of a round."""

    fact: str = ""  # the key of the field of a resident's record that the answer updates, if any
    optional: bool = False  # the answer may stay blank
    column: str = ""  # the column that the answers fill, in a form that a higher office has asked for
    hidden: bool = False  # the table's page leaves the column out
    urgent: tuple[str, ...] = ()  # the options that call for help
    reported: tuple[str, ...] = ()  # the options that become a request
    unfinished: tuple[str, ...] = ()  # the options that leave the row open
    receipts: tuple[str, ...] = ()  # the options that say that something was handed out
    former_options: tuple[tuple[str, str], ...] = ()  # earlier names, each with the option that it means now
    has_imported_options: bool = False  # they were made of cells, and so may be remarks about somebody

    def __post_init__(self) -> None:
        """Give a yes-or-no column its two options."""
        if self.kind == YES_NO:
            object.__setattr__(self, "options", YES_NO_OPTIONS)

    @property
    def title(self) -> str:
        """The question in the reader's language."""
        return translate_wording(self.label)

    @property
    def wording_digest(self) -> str:
        """The digest of what a resident would read of the question."""
        wording = [self.key, self.label, sorted(self.options)]
        return sha256(json.dumps(wording).encode()).hexdigest()[:_DIGEST_LENGTH]

    @property
    def consequences(self) -> set[Consequence]:
        """All that the question's options may set off."""
        return self._collect_consequences(self.options)

    @property
    def other_answers(self) -> list[str]:
        """The answers that the question allows besides its own options."""
        answers = [UNSURE, DECLINED] if self._allows_unsure else [DECLINED]
        return [answer for answer in answers if answer not in self.options]

    @property
    def _allows_unsure(self) -> bool:
        if self.optional:  # it can stay blank instead
            return False
        needs_definite_answer = Consequence.HELP in self.consequences or Consequence.RECEIPT in self.consequences
        return not needs_definite_answer

    def list_chosen_options(self, stored_answer: str) -> list[str]:
        """Return the options that an answer holds; a value for a resident's record holds none."""
        if self.fact:
            return []
        if self.kind == MANY:
            return list_stored_options(stored_answer, self.options)
        return [stored_answer] if stored_answer in self.options else []

    def list_consequences(self, stored_answer: str) -> set[Consequence]:
        """Return what an answer to this question sets off. Only a chosen option sets off anything."""
        return self._collect_consequences(self.list_chosen_options(stored_answer))

    def _collect_consequences(self, options: Sequence[str]) -> set[Consequence]:
        return {
            consequence
            for consequence, field_name in TICK_FIELDS.items()
            if any(option in options for option in getattr(self, field_name))
        }


def drop_imported_options(question: RoundQuestion) -> RoundQuestion:
    """Return a column as other communities may see it: one whose options were made of cells becomes text."""
    if not question.has_imported_options:
        return question
    return RoundQuestion(question.key, TEXT, question.label, optional=question.optional, hidden=question.hidden)


def dump_questions(questions: Iterable[RoundQuestion]) -> str:
    """Return questions as the JSON that a round stores."""
    stored_questions = [{name: getattr(question, name) for name in _STORED_FIELDS} for question in questions]
    return json.dumps(stored_questions, ensure_ascii=False)


def load_questions(text: str) -> list[RoundQuestion]:
    """Return the questions in a round's stored JSON."""
    questions = []
    for fields in json.loads(text):
        # Erasing residents' names and numbers can leave an option empty, or two alike.
        fields |= {name: tuple(dict.fromkeys(filter(None, fields.get(name, ())))) for name in _OPTION_FIELDS}
        fields["former_options"] = tuple(map(tuple, fields.get("former_options", ())))
        lacks_danger_ticks = fields.pop("lacks_danger_ticks", False)
        question = RoundQuestion(**fields)
        questions.append(_untick_ethnic_groups(_tick_dangers(question) if lacks_danger_ticks else question))
    return questions


def _untick_ethnic_groups(question: RoundQuestion) -> RoundQuestion:
    """Drop the ticks that earlier versions allowed on a column of ethnic groups."""
    if not question.consequences or not tells_ethnic_group(question):
        return question

    # Under 回族老人是否需要帮助, a call for help must still be heard.
    asks_for_group = _has_group_option(question) or question.label.rstrip("?？吗").endswith("族")
    return replace(question, urgent=(), reported=(), unfinished=(), receipts=()) if asks_for_group else question


def _tick_dangers(question: RoundQuestion) -> RoundQuestion:
    """Tick the options of an upgraded round that name a sure danger, since earlier versions reported these.

    A migration cannot call the reader of dangers. The ticks are stored when the columns are next saved.
    """
    reported_options = []
    for option in question.options:
        sign = read_danger_in_work_report(option)
        if option in question.reported or (sign and sign.is_sure):
            reported_options.append(option)
    return replace(question, reported=tuple(reported_options))


def require_no_ethnic_group(*texts: str) -> None:
    """Refuse words that single out an ethnic group."""
    require(not any(map(_ETHNIC_GROUP.search, texts)), _("登记表不得按民族筛选对象。"))


def _has_group_option(question: RoundQuestion) -> bool:
    return any(option.removeprefix("少数") in {"民族", *ETHNICITIES} for option in question.options)


def tells_ethnic_group(question: RoundQuestion) -> bool:
    """Return whether a column says which ethnic group somebody belongs to, as a superior's form may ask."""
    return question.fact == "ethnicity" or _has_group_option(question) or bool(_ETHNIC_GROUP.search(question.label))


def explain_refused_wording(*texts: str) -> str:
    """Return why a table of residents or their homes may not have such a title, column or option, or ""."""
    topic = next(filter(None, map(find_forbidden_topic, texts)), "")
    return _("登记表不得询问%(subject)s。") % {"subject": topic} if topic else ""


def explain_refused_subject(question: RoundQuestion, *, of_residents: bool = True) -> str:
    """Return why a question may not be asked, or ""; forbidden topics are refused only in a table `of_residents`."""
    if question.fact:  # residents' records have that field already
        return ""
    if of_residents and (reason := explain_refused_wording(*question.texts)):
        return reason
    if question.kind in {TEXT, NUMBER, PHOTO} and _SECRET_NUMBER_WORDS.search(question.label):
        return _("证件号码和银行账号必须加密保存。")
    return ""


def validate_questions(questions: Sequence[RoundQuestion], *, of_residents: bool = True) -> None:
    """Refuse the first question that may not be asked, with its title before the reason."""
    require(len(questions) <= MOST_COLUMNS, _("每张登记表最多 %(n)s 列。") % {"n": MOST_COLUMNS})
    for position, question in enumerate(questions):
        try:
            validate_question(question, earlier_questions=questions[:position], of_residents=of_residents)
        except Refusal as refusal:
            raise Refusal(_("%(act)s：%(subject)s") % {"act": question.title, "subject": refusal}) from refusal


def validate_question(
    question: RoundQuestion, earlier_questions: Sequence[RoundQuestion], *, of_residents: bool = True
) -> None:
    """Refuse a question that may not be asked, or not beside the others."""
    require(question.kind in TYPE_LABELS, _("请从列表中选择。"))
    require(question.label.strip(), _("请填写列名。"))
    is_short_enough = all(len(text) <= LONGEST_LABEL for text in question.texts)
    require(is_short_enough, _("列名和每个选项最多 %(n)s 个字。") % {"n": LONGEST_LABEL})

    if question.kind in CHOICE_TYPES:
        require(1 <= len(question.options) <= MOST_OPTIONS, _("请填写 1 至 %(n)s 个选项。") % {"n": MOST_OPTIONS})
        require(len(set(question.options)) == len(question.options), _("选项不能重复。"))

    earlier_labels = [other.label for other in earlier_questions]
    require(question.label not in earlier_labels, _("已有同名的列。"))

    # A tick sets the rows with its option apart: in the filters, on 待办 or among the requests.
    if question.consequences and tells_ethnic_group(question):
        raise Refusal(_("登记表不得按民族筛选对象。此列的列名或选项涉及民族，请取消各选项后的勾选。"))
    if reason := explain_refused_subject(question, of_residents=of_residents):
        raise Refusal(reason)
