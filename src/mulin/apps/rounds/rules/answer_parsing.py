"""Turning the answer that was typed for a question of a round into the text that is stored."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.option_lists import SEPARATOR, find_spelled_out_options
from mulin.apps.rounds.rules.questions import DECLINED_OR_UNSURE, RoundQuestion
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import MANY, NUMBER, TEXT, parse_question_answer
from mulin.core.refusals import require

LONGEST_ANSWER = 200


def parse_answer(question: RoundQuestion, typed: str) -> str:
    """Return the text to store for an answer that stays with the round, and changes no resident's record."""
    text = collapse_whitespace(typed)
    if text in DECLINED_OR_UNSURE or text in question.options:
        return text
    if question.kind == TEXT:
        return clean_unencrypted_text(text, LONGEST_ANSWER)
    if question.kind == NUMBER:
        number = parse_question_answer(question, text)[0]
        return str(number)

    chosen_options = _parse_chosen_options(question, text)
    is_allowed_count = question.kind == MANY or len(chosen_options) == 1
    require(chosen_options and is_allowed_count, _("请从列表中选择。"))
    return SEPARATOR.join(chosen_options)


def _parse_chosen_options(question: RoundQuestion, text: str) -> list[str]:
    """Return the options that a text names, either in their own words or by their numbers, which count from 1."""
    spelled_out_options = find_spelled_out_options(text, question.options)
    if spelled_out_options is not None:
        return spelled_out_options

    option_numbers = parse_question_answer(question, text)
    return [question.options[number - 1] for number in option_numbers]
