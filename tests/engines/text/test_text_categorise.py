"""Categories are learnt, suggested with reasons, and never filed below the margin.

A model has one linear classifier for titles and one for details; each gives a text a decision value per category. A
ranking's `margin` is the lead of its best value over the second. The model publishes the least margin that it trusts.
A message that reaches it is `sure`, and may be "filed": given its category without a worker's decision.
"""

import math
import random

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.engines.text import Example, Model, ModelError, categorise, train
from tests.engines.text.sample_messages import ISSUES, generate_message, generate_messages


@pytest.fixture(scope="module")
def model() -> Model:
    return train(generate_messages(400))


def test_new_messages_get_their_category_from_title_detail_or_both(model: Model) -> None:
    rng = random.Random(1)
    for label in ISSUES:
        for _ in range(10):
            example = generate_message(rng, label)
            assert categorise(model, example.detail, title=example.title).suggestions[0].label == label
            assert categorise(model, example.title).suggestions[0].label == label
            assert categorise(model, example.detail).suggestions[0].label == label


def test_names_the_words_that_decided(model: Model) -> None:
    suggestion = categorise(model, "荷塘路的烧烤摊天天冒油烟").suggestions[0]

    assert suggestion.label == "环境"
    assert any("油烟" in term.words or "烧烤" in term.words for term in suggestion.evidence)
    assert all(term.words in "荷塘路的烧烤摊天天冒油烟" and term.weight > 0 for term in suggestion.evidence)

    weights = [term.weight for term in suggestion.evidence]
    assert weights == sorted(weights, reverse=True)


def test_influence_adds_up_to_the_decision_value(model: Model) -> None:
    text = "异地看病怎么备案,门诊报销说不清"
    # `weights` has a column for each category and a row for each n-gram, followed by one row for the bias.
    bias = model.detail.weights[-1]
    (values,) = model.detail.values([text])  # takes several texts, and gives each a value for every category
    values_without_bias = values - bias

    # `features` belong to this one text and hold the weights of its n-grams, so they need no argument to give the same.
    features = model.detail.extract_features(text)
    assert np.allclose(features.values() - features.bias, values_without_bias, atol=1e-5)

    # `influence` has a row for each chosen category and a column for each character. It says how much a character
    # favours that category over the average one, so a row adds up to the category's lead over the average.
    influence = features.compute_character_influence(len(text), chosen=range(4))  # all four categories
    lead_over_average = values_without_bias - values_without_bias.mean()
    assert np.allclose(influence.sum(axis=1), lead_over_average, atol=1e-4)


def test_ranks_by_value_and_says_the_margin(model: Model) -> None:
    ranking = categorise(model, "小学门口车太多,孩子过马路危险", most=4)
    values = [suggestion.value for suggestion in ranking.suggestions]

    assert values == sorted(values, reverse=True)
    assert ranking.margin == pytest.approx(values[0] - values[1])
    assert len({suggestion.label for suggestion in ranking.suggestions}) == 4


def test_files_nothing_below_the_published_margin(model: Model) -> None:
    quality = model.qualities["both"]  # as measured on messages with both a title and a detail

    assert quality.examples == 400
    assert quality.filed_right >= 0.98  # the share of right answers among the examples that reach the margin

    for example in generate_messages(60, seed=3):
        ranking = categorise(model, example.detail, title=example.title)
        assert ranking.sure == (ranking.margin >= quality.margin)
    assert not categorise(model, "嗯").sure


def test_noise_is_never_sure() -> None:
    rng = random.Random(5)
    shuffled = [
        Example(rng.choice(sorted(ISSUES)), example.title, example.detail) for example in generate_messages(400)
    ]
    noise_model = train(shuffled)

    for quality in noise_model.qualities.values():
        assert quality.margin == math.inf
        assert quality.filed == 0
    assert not categorise(noise_model, shuffled[0].detail, title=shuffled[0].title).sure


def test_a_new_installation_knows_its_words_and_learns() -> None:
    words = {"环境": ["噪音", "油烟", "垃圾清运"], "交通": ["公交班次", "停车位", "红绿灯"], "文化": ["图书馆", "戏台"]}
    new_model = Model.from_taxonomy(words)

    assert categorise(new_model, "楼下停车位总被占").suggestions[0].label == "交通"
    assert not categorise(new_model, "楼下停车位总被占").sure
    assert categorise(new_model, "窗台漏雨").suggestions[0].label != "房屋"

    trained_model = train([Example("房屋", "窗台漏雨"), Example("房屋", "屋顶漏雨没人修")], words)
    assert trained_model.labels == ("交通", "房屋", "文化", "环境")
    assert categorise(trained_model, "我家屋顶漏雨").suggestions[0].label == "房屋"
    assert categorise(trained_model, "想去图书馆").suggestions[0].label == "文化"


def test_equal_examples_give_equal_bytes_and_bytes_give_the_same_model(model: Model) -> None:
    model_bytes = model.to_bytes()

    assert train(generate_messages(400)).to_bytes() == model_bytes

    loaded_model = Model.from_bytes(model_bytes)
    assert loaded_model.to_bytes() == model_bytes
    assert loaded_model.qualities == model.qualities
    for example in generate_messages(20, seed=9):
        loaded_ranking = categorise(loaded_model, example.detail, title=example.title)
        original_ranking = categorise(model, example.detail, title=example.title)
        assert loaded_ranking == original_ranking


def test_damaged_or_foreign_bytes_are_refused(model: Model) -> None:
    model_bytes = bytearray(model.to_bytes())
    with pytest.raises(ModelError, match="not a model"):
        Model.from_bytes(b"PK" + bytes(100))

    with pytest.raises(ModelError, match="too short"):
        Model.from_bytes(b"")

    with pytest.raises(ModelError, match="damaged"):
        Model.from_bytes(bytes(model_bytes[:-1]))

    model_bytes[-1] ^= 1
    with pytest.raises(ModelError, match="damaged"):
        Model.from_bytes(bytes(model_bytes))

    model_bytes[16] = 9  # the version follows the 16 bytes of magic
    with pytest.raises(ModelError, match="version 9"):
        Model.from_bytes(bytes(model_bytes))


@pytest.mark.parametrize("text", ["", " \n", "😀" * 30, "\ud800\udfff坏", "\0", "路" * 50_000, "？！……", "𰻝𰻝面"])
def test_hostile_text_is_ranked_all_the_same(model: Model, text: str) -> None:
    for ranking in (categorise(model, text), categorise(model, "", title=text), categorise(model, text, title=text)):
        assert len(ranking.suggestions) == 3
        assert not ranking.sure
        assert all(np.isfinite(suggestion.value) for suggestion in ranking.suggestions)


@settings(deadline=None, max_examples=25)
@given(st.text(max_size=60), st.text(max_size=120))
def test_any_text_is_ranked(model: Model, title: str, detail: str) -> None:
    ranking = categorise(model, detail, title=title, most=9)
    assert {suggestion.label for suggestion in ranking.suggestions} == set(ISSUES)
    assert ranking.margin >= 0


@settings(deadline=None, max_examples=15)
@given(st.lists(st.tuples(st.sampled_from("甲乙丙"), st.text(max_size=8), st.text(max_size=8)), min_size=1, max_size=6))
def test_any_examples_can_be_learnt(known: list[tuple[str, str, str]]) -> None:
    trained_model = train(Example(*example) for example in known)
    assert set(trained_model.labels) == {label for label, *_ in known}
    assert Model.from_bytes(trained_model.to_bytes()).labels == trained_model.labels


def test_nothing_to_learn_is_an_error() -> None:
    with pytest.raises(ValueError, match="no category"):
        train([])
