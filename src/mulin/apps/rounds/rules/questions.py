"""The questions of a round, the answers that every question allows, and what follows from an answer."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.people.mark_rules import find_forbidden_topic_in_text
from mulin.core.people.personal_details import clean_unencrypted_text
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import MANY, NUMBER, ONE, TEXT, Question, parse_question_answer, require_valid_question
from mulin.core.refusals import Refusal, require

DECLINED = gettext_noop("不愿回答")
UNSURE = gettext_noop("不清楚")
NOTHING = gettext_noop("没有")  # for example, the resident has no telephone
UNCHANGED = gettext_noop("无变化")
RECEIVED = gettext_noop("已领取")
NO_VALUE = (DECLINED, UNSURE)
KINDS = (ONE, MANY, NUMBER, TEXT)
SEPARATOR = "、"
LONGEST_ANSWER = 200
_STORED_FIELDS = ("key", "kind", "label", "options", "fact", "optional", "column")
_OPTION_SEPARATORS = (" / ", "[/／|]", "[、，,;；]")  # patterns
_LEADING_NEGATION = re.compile(r"^(?:不需?[要用]|无|没|未|暂不|暂无)")
_HELP_WORDS = re.compile("帮助|帮忙|不舒服")
_FAULT_WORDS = re.compile("隐患|故障|损坏|不合格")
_SECRET_NUMBER_WORDS = re.compile("身份证|证件号|银行|卡号|账号|帐号|密码")


class Consequence(StrEnum):
    """What follows from choosing an option."""

    HELP = "help"  # an urgent task
    FAULT = "fault"  # a report
    RECEIPT = "receipt"  # counted, so that a second one shows


def find_consequence(option: str) -> Consequence | None:
    """Return what an option's wording sets off, so that a question which a worker wrote has it too.

    >>> [find_consequence(option) for option in ("需要帮助", "不需要帮助", "有隐患", "无隐患")]
    [<Consequence.HELP: 'help'>, None, <Consequence.FAULT: 'fault'>, None]
    """
    if option == RECEIVED:
        return Consequence.RECEIPT
    if _LEADING_NEGATION.match(option):
        return None
    if _HELP_WORDS.search(option):
        return Consequence.HELP
    return Consequence.FAULT if _FAULT_WORDS.search(option) else None


def _collect_consequences(options: Iterable[str]) -> set[Consequence]:
    consequences = (find_consequence(option) for option in options)
    return {consequence for consequence in consequences if consequence}


def _lists_option(text: str, option: str) -> bool:
    """Return whether a text of options joined by 、 holds this whole option, which may itself contain 、."""
    return f"、{option}、" in f"、{text}、"


def translate_wording(text: str) -> str:
    """Return a ready-made question, option or purpose in the reader's language, and any other text as it is."""
    return _(text) if text else ""


@dataclass(frozen=True)
class RoundQuestion(Question):
    """A question of a round. It asks for a `fact` of the roll, or its answers stay with the round.

    An `optional` one may stay blank. `column` is the column of a superior's form that its answers fill.
    """

    fact: str = ""
    optional: bool = False
    column: str = ""

    @property
    def title(self) -> str:
        """The question in the reader's language."""
        return translate_wording(self.label)

    @property
    def consequences(self) -> set[Consequence]:
        """All that the question's options may set off."""
        return _collect_consequences(self.options)

    @property
    def other_answers(self) -> list[str]:
        """The answers that the question allows besides its own.

        Any question may be declined. "Unsure" is not offered for an optional question, which can stay blank, nor for
        one that asks whether help is needed or something was received. It is offered for one about a fault.
        """
        asks_about_help_or_receipt = bool(self.consequences & {Consequence.HELP, Consequence.RECEIPT})
        allows_unsure = not self.optional and not asks_about_help_or_receipt
        words = [UNSURE, DECLINED] if allows_unsure else [DECLINED]
        return [word for word in words if word not in self.options]

    def list_consequences(self, value: str) -> set[Consequence]:
        """Return what an answer to this question sets off; typed text sets off nothing."""
        if self.kind == MANY:  # only the question's own options are looked for in the value
            chosen_options = [option for option in self.options if _lists_option(value, option)]
        elif self.kind == ONE and not self.fact:  # with a `fact`, the value is the roll's and need not be an option
            chosen_options = [value]
        else:
            chosen_options = []
        return _collect_consequences(chosen_options)


def dump_questions(questions: Iterable[RoundQuestion]) -> str:
    """Return questions as the JSON that a round stores."""
    stored_questions = [{name: getattr(question, name) for name in _STORED_FIELDS} for question in questions]
    return json.dumps(stored_questions, ensure_ascii=False)


def load_questions(text: str) -> list[RoundQuestion]:
    """Return the questions in a round's stored JSON."""
    return [RoundQuestion(**{**stored, "options": tuple(stored["options"])}) for stored in json.loads(text)]


def explain_refused_subject(question: RoundQuestion) -> str:
    """Return why a question may not be asked at a door, or ""."""
    if question.fact:
        return ""
    if subject := find_forbidden_topic_in_text("。".join(question.texts)):
        return _("上门任务不得询问%(subject)s。") % {"subject": subject}
    if _SECRET_NUMBER_WORDS.search(question.label):
        return _("证件号码和银行账号必须加密保存。")
    return ""


def validate_questions(questions: Sequence[RoundQuestion]) -> None:
    """Refuse questions that are malformed, doubled or about a subject that the roll refuses."""
    for position, question in enumerate(questions):
        earlier_questions = questions[:position]
        try:
            require(question.kind in KINDS, _("请从列表中选择。"))
            require_valid_question(question, earlier_questions)
            require(question.label not in [other.label for other in earlier_questions], _("该问题重复。"))
            if reason := explain_refused_subject(question):
                raise Refusal(reason)  # noqa: TRY301 - named with its question below
        except Refusal as refusal:
            raise Refusal(_("%(act)s：%(subject)s") % {"act": question.title, "subject": refusal}) from refusal


def split_options(text: str) -> tuple[str, ...]:
    """Return the options in a typed line.

    >>> split_options("已装 / 未装"), split_options("米、油、面"), split_options("够，不多了／没有")
    (('已装', '未装'), ('米', '油', '面'), ('够，不多了', '没有'))
    """
    # The first kind of separator that occurs wins, so that an option may contain the later kinds.
    separator = next((pattern for pattern in _OPTION_SEPARATORS if re.search(pattern, text)), r"\s")
    options = [collapse_whitespace(part) for part in re.split(separator, text)]
    return tuple(option for option in options if option)


def _find_options_named_in_words(question: RoundQuestion, text: str) -> list[str] | None:
    """Return the options that a text such as "米、油" spells out, or None if they do not cover all of the text."""
    typed_parts = split_options(text)
    named_options = []
    for option in question.options:
        is_one_part = option in typed_parts
        # Splitting cuts an option such as "米、油" in two, so the unsplit text is searched as well.
        is_in_unsplit_text = _lists_option(text, option)
        if is_one_part or is_in_unsplit_text:
            named_options.append(option)

    # As one option may cover several parts, characters are counted rather than parts. With the options "米、油" and
    # "面", the text "米、油、盐" has 5 characters and the option found has 3, so something else was typed as well.
    # The options found can also be longer than the text, if they overlap as "米" and "米、油" do.
    has_leftover_text = len(SEPARATOR.join(named_options)) < len(SEPARATOR.join(typed_parts))
    return None if has_leftover_text else named_options


def _find_chosen_options(question: RoundQuestion, text: str) -> list[str]:
    """Return the options that a text names, either in their own words or by their numbers."""
    named_options = _find_options_named_in_words(question, text)
    if named_options is not None:
        return named_options

    option_numbers = parse_question_answer(question, text)
    return [question.options[number - 1] for number in option_numbers]


def parse_answer(question: RoundQuestion, typed: str) -> str:
    """Return the text to store for a typed answer that is not written to the roll; options may be typed as numbers."""
    text = collapse_whitespace(typed)
    if text in (*NO_VALUE, *question.options):
        return text
    if question.kind == TEXT:
        return clean_unencrypted_text(text, LONGEST_ANSWER)
    if question.kind == NUMBER:
        number = parse_question_answer(question, text)[0]
        return str(number)

    chosen_options = _find_chosen_options(question, text)
    is_allowed_count = question.kind == MANY or len(chosen_options) == 1
    require(chosen_options and is_allowed_count, _("请从列表中选择。"))
    return SEPARATOR.join(chosen_options)
