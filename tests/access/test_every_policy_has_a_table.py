"""No policy, purpose or verb is without a table, and the tables notice a wrong answer.

Each protected model has a policy, which the source consults through `gate`. A question to it is a pair of a kind and a
word. ("visible", "export") asks which rows a viewer sees for the purpose "export", and ("may", "answer") whether a
viewer may do the verb "answer" to a row.

A table belongs to a test in a `test_policies*.py`. For some questions and rows, it lists the roles that must get a yes.
"""

from __future__ import annotations

from collections import defaultdict
from importlib import import_module
from pathlib import Path

import pytest
from django.db.models import Model

from mulin.apps.care.models import Visit
from mulin.apps.voice.models import Matter
from mulin.core import gate
from mulin.core.access.models import Card
from tests.access.gate_calls import SIGNATURES, find_gate_calls, find_special_cases
from tests.access.tables import Question, Table, parse_table
from tests.access.town import Town

ROOT = Path(__file__).resolve().parents[2]


@pytest.fixture(scope="module")
def table_questions() -> dict[type[Model], set[Question]]:
    """The questions that the tables put about each model."""
    questions_by_model = defaultdict(set)
    for path in ROOT.glob("tests/**/test_policies*.py"):
        module_path = path.relative_to(ROOT).with_suffix("")
        module = import_module(".".join(module_path.parts))
        for name, test in vars(module).items():
            if name.startswith("test_") and hasattr(test, "table"):
                for model in test.table.models:
                    questions_by_model[model] |= test.table.expected.keys()
    return questions_by_model


def test_every_policy_has_a_table_for_seeing_and_for_doing(table_questions):
    models = gate.get_registered_policies()
    incomplete_models = []
    for model in models:
        kinds = {kind for kind, _word in table_questions[model]}
        if "visible" not in kinds or "may" not in kinds:
            incomplete_models.append(model._meta.label)

    assert len(models) > 90
    assert incomplete_models == []


def test_every_purpose_and_verb_that_a_policy_names_is_in_its_table(table_questions):
    special_cases = {
        (model, question)
        for model, policy in gate.get_registered_policies().items()
        for question in find_special_cases(policy)
    }
    missing_questions = [
        (model._meta.label, question) for model, question in special_cases if question not in table_questions[model]
    ]

    assert (Visit, ("visible", "confirm")) in special_cases
    assert sorted(missing_questions) == []


def test_every_purpose_and_verb_that_the_source_asks_is_in_a_table(table_questions):
    """Where the model of a call is unknown, a table of the same app or of core must have the question."""
    calls = find_gate_calls()
    asked_questions = {(call.kind, call.word, call.model) for call in calls}
    assert ("visible", "made", Visit) in asked_questions
    assert ("may", "answer", Matter) in asked_questions
    # `find_gate_calls` searches for the function names in `SIGNATURES`, such as "gate.has_permission". It would miss
    # the calls of a function that has been renamed, so each name must still exist.
    assert all(name.removeprefix("gate.") in vars(gate) for name in SIGNATURES)

    def list_candidate_models(module: str) -> list[type[Model]]:
        package = "mulin"
        if module.startswith("mulin.apps."):
            app_name = module.removeprefix("mulin.apps.").split(".")[0]
            package = f"mulin.apps.{app_name}"
        return [model for model in table_questions if model.__module__.startswith((package, "mulin.core."))]

    missing_questions = []
    for call in calls:
        models = [call.model] if call.model else list_candidate_models(call.module)
        if not any((call.kind, call.word) in table_questions[model] for model in models):
            label = call.model._meta.label if call.model else "some model"
            missing_questions.append(f"{call.module}: {call.kind} {call.word} of {label}")

    assert sorted(missing_questions) == []


def test_a_table_names_who_is_wrongly_let_in_or_kept_out(db):
    """The policy admits worker, secretary and office. The table wrongly lists `unit` in place of `office`."""
    town = Town()
    rows = {"card": town.make(Card, person=town.resident)}
    # The heading asks who sees the row for the purpose "read" and who may "read" it; the line names the row and roles.
    expected = parse_table("visible: read | may: read\n card  worker secretary unit")
    wrong_table = Table(models=(Card,), expected=expected, functions={})

    assert list(wrong_table.find_faults(town.viewers, rows)) == [
        "visible read, card: let in ['office'], kept out ['unit']",
        "may read, card: let in ['office'], kept out ['unit']",
    ]

    # A table must have a line for every row.
    rows["second card"] = town.make(Card)
    with pytest.raises(AssertionError, match="no line for"):
        list(wrong_table.find_faults(town.viewers, rows))
