"""The ends of a scale are the maker's words; the yearly questions are read in the visitor's language."""

from __future__ import annotations

import json

import pytest
from django.utils import translation

from mulin.apps.surveys.answer_form import AnswerForm
from mulin.apps.surveys.forms import QuestionForm, TypoCorrectionForm
from mulin.apps.surveys.models import Survey
from mulin.apps.surveys.queries.surveys import list_localized_questions
from mulin.apps.surveys.rules import yearly
from mulin.core.questions import Question, parse_stored_question, require_valid_question
from mulin.core.refusals import Refusal


def build_scale_question(low: str, high: str) -> Question:
    form = QuestionForm({"kind": "scale", "label": "价钱合适吗？", "low": low, "high": high}, earlier_questions=[])
    assert form.is_valid()

    question = form.build_question()
    require_valid_question(question, [])
    stored_json = json.dumps(question.to_stored_dict())
    return parse_stored_question(json.loads(stored_json))


@pytest.mark.parametrize("typed", [False, True])
def test_a_scale_is_offered_with_its_own_ends(*, typed: bool) -> None:
    question = build_scale_question("太贵了", "很合适")
    form = AnswerForm(survey=Survey(), questions=[question], typed=typed)
    field = str(form[question.key].as_field_group())

    assert field.index("1 太贵了") < field.index("5 很合适")
    assert "很不好" not in field
    assert "太贵了" in str(TypoCorrectionForm(question=question))


def test_a_scale_has_both_ends_or_the_usual_ones() -> None:
    assert build_scale_question("", "").steps == ["1 很不好", "2", "3", "4", "5 很好"]
    assert "ends" not in build_scale_question("", "").to_stored_dict()

    for low, high in (("太贵了", ""), ("好", "好")):
        with pytest.raises(Refusal, match="请分别填写"):
            build_scale_question(low, high)


def test_only_the_yearly_questions_are_translated() -> None:
    stored_questions = json.dumps([question.to_stored_dict() for question in yearly.QUESTIONS])
    with translation.override("en"):
        yearly_questions = list_localized_questions(Survey(questions=stored_questions, yearly=1))
        assert all(text.isascii() for question in yearly_questions for text in question.texts)
        assert list_localized_questions(Survey(questions=stored_questions)) == list(yearly.QUESTIONS)
