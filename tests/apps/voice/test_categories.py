"""Categories as data, three suggestions with their reasons, and what the workers' decisions teach."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime, timedelta

import pytest
from django.core.cache import cache
from django.http import Http404

from mulin.apps.voice.actions import categories, classifier_training, intake
from mulin.apps.voice.models import Category, Decision, Learnt, Matter
from mulin.apps.voice.queries import categories as category_queries
from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.core import jobs
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.jobs.running import run_next_job
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import is_register_intact, open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
STEWARD = Viewer(ref="login:steward", grants=(Grant("system.run", ""),))


@pytest.fixture(autouse=True)
def _empty_cache() -> Iterator[None]:
    cache.clear()
    yield
    cache.clear()


def run_training_job(now: datetime = NOON) -> None:
    jobs.enqueue_job(classifier_training.JOB_NAME, by=SYSTEM, now=now)
    job = run_next_job(lambda: now)

    assert job is not None

    job.refresh_from_db()
    assert (job.state, job.failure) == ("done", "")


def create_training_matters(world: World, count: int = 24) -> list[Matter]:
    """Matters that this street files in its own way: what is said of cats is culture here."""
    examples = [("猫在车库里叫", "culture"), ("河边的树倒了", "green"), ("电梯里按键不灵", "shared")]
    opened_matters = []
    for index in range(count):
        words, category = examples[index % len(examples)]
        slip = intake.record_voice(
            by=world.worker, now=NOON, words=f"{words}，第{index}回", channel="counter", place=world.gh, with_slip=False
        )
        opened_matters.append(
            open_sample_matter(world, slip.voice.thread.number, title=f"{words}{index}", category=category, ask=None)
        )
    return opened_matters


def test_a_new_installation_knows_the_usual_ones_and_their_words(world: World) -> None:
    assert list(category_queries.get_current_category_names()) == [usual.code for usual in DEFAULT_CATEGORIES]

    suggestions = category_queries.suggest_categories("我家楼下停车位总被电动车占着，车都开不出来")
    assert len(suggestions) == 3
    assert suggestions[0].code == "parking"
    assert any(word in "停车位 电动车" for word in suggestions[0].words)
    assert not any(suggestion.sure for suggestion in suggestions), "nothing is certain before anything was learnt"
    assert category_queries.suggest_categories(" ") == []


def test_the_form_shows_three_with_their_words_and_says_how_certain_the_first_is(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    number = record_sample_voice(world, "停车位总被电动车占着").voice.thread.number
    client = signed_in("gh-worker", "worker", world.gh)
    page = client.get(f"/desk/voice/{number}/?do=open").content.decode()

    assert "根据原话推荐：停车与出行（" in page
    assert '<option value="parking" selected' in page
    assert "可信度较低" in page

    sure_suggestions = [category_queries.CategorySuggestion("parking", "停车与出行", ("停车位",), sure=True)]
    monkeypatch.setattr("mulin.apps.voice.queries.categories.suggest_categories", lambda _text: sure_suggestions)
    page = client.get(f"/desk/voice/{number}/?do=open").content.decode()
    assert '<option value="parking" selected' in page
    assert "可信度高" in page

    fields = {"title": "车位", "description": "占了", "category": "noise", "klass": "ordinary"}
    client.post(f"/desk/voice/{number}/open/", fields)
    decision = Decision.objects.get()
    assert (decision.kind, decision.category, decision.was) == ("chosen", "noise", "parking")


def test_a_correction_stands_in_the_register_and_is_an_example(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number, suggested="shared")

    assert Decision.objects.get().kind == "accepted"

    arguments = {"number": number, "category": "property", "reason": "归物业修", "now": later(days=1)}
    with pytest.raises(Http404):
        categories.recategorise_matter(by=world.stranger, **arguments)

    with pytest.raises(Refusal, match="请选择类别"):
        categories.recategorise_matter(by=world.worker, **{**arguments, "category": "nothing"})

    matter = categories.recategorise_matter(by=world.worker, **arguments)
    assert matter.category == "property"

    with pytest.raises(Refusal, match="类别没有变化"):
        categories.recategorise_matter(by=world.worker, **arguments)
    assert [decision.kind for decision in Decision.objects.order_by("pk")] == ["accepted", "corrected"]
    assert Entry.objects.filter(thread=matter.thread, verb="recategorised").count() == 1

    page = signed_in("gh-worker", "worker", world.gh).get(f"/t/{number}/").content.decode()
    assert "已修改类别：楼道与公共设施 → 物业服务" in page

    examples = classifier_training.iter_training_examples({"property", "shared"})
    assert [example.label for example in examples] == ["property"]
    assert is_register_intact()


def test_what_workers_decide_is_learnt_at_night_and_the_earlier_version_is_kept(world: World) -> None:
    run_training_job()

    assert not Learnt.objects.exists(), "nothing to learn from"
    assert category_queries.suggest_categories("车库里有猫在叫")[0].code != "culture"

    create_training_matters(world)
    run_training_job()
    first_version = Learnt.objects.get()
    # `measured` is the number of examples on which quality figures were taken. Under 50 examples, none are taken.
    assert (first_version.version, first_version.examples, first_version.measured) == (1, 24, 0)
    assert first_version.in_use is True
    assert category_queries.suggest_categories("车库里有猫在叫")[0].code == "culture"

    run_training_job()
    assert Learnt.objects.count() == 1, "nobody decided anything since"

    # New decisions make a second version, and the first is kept.
    create_training_matters(world, count=3)
    run_training_job(later(days=1))
    first_version.refresh_from_db()
    second_version = Learnt.objects.get(version=2)
    assert first_version.in_use is False
    assert second_version.in_use is True
    assert first_version.data

    # Activating an older version pins it, so that newer ones stay inactive; `held_by` is who pinned it. Activating the
    # newest version releases the pin.
    with pytest.raises(Http404):
        categories.activate_classifier_version(version=1, by=world.clerk, now=later(days=2))

    categories.activate_classifier_version(version=1, by=STEWARD, now=later(days=2))
    create_training_matters(world, count=3)
    run_training_job(later(days=3))
    assert Learnt.objects.get(in_use=True).version == 1, "the steward's choice holds"

    categories.activate_classifier_version(version=3, by=STEWARD, now=later(days=4))
    assert Learnt.objects.get(in_use=True).held_by == ""


def test_words_that_are_erased_go_from_every_version_the_next_night(world: World) -> None:
    training_matters = create_training_matters(world)
    run_training_job()
    create_training_matters(world, count=3)
    run_training_job(later(days=1))
    intake.withdraw_voice(number=training_matters[0].thread.number, by=world.worker, now=later(days=2), forget=True)
    run_training_job(later(days=3))
    erased_versions = Learnt.objects.filter(forgotten_at__isnull=False).order_by("version")

    assert [(version.version, bytes(version.data), version.examples) for version in erased_versions] == [
        (1, b"", 24),
        (2, b"", 27),
    ]

    current_version = Learnt.objects.get(in_use=True)
    assert (current_version.version, current_version.forgotten_at) == (3, None)
    assert current_version.examples == 27, "the matter stays, in the worker's public words"

    # Each call of `create_training_matters` made one voice with these words, and the first of the two is erased.
    example_details = [
        example.detail for example in classifier_training.iter_training_examples({"culture", "green", "shared"})
    ]
    assert example_details.count("猫在车库里叫，第0回") == 1

    with pytest.raises(Refusal, match="已删除"):
        categories.activate_classifier_version(version=1, by=STEWARD, now=later(days=4))

    run_training_job(later(days=4))
    assert Learnt.objects.count() == 3


def test_old_versions_lose_their_model_data_but_keep_their_figures(world: World) -> None:
    create_training_matters(world)
    for day in range(classifier_training.VERSIONS_KEPT + 3):
        create_training_matters(world, count=1)
        run_training_job(later(days=day))
    versions = Learnt.objects.order_by("version").values_list("version", "forgotten_at")

    # `VERSIONS_KEPT` is 5, so 8 versions were trained. The one in use and the 5 newest of the others keep their data.
    assert [version for version, forgotten_at in versions if forgotten_at is None] == [3, 4, 5, 6, 7, 8]


def test_figures_of_a_measured_version_are_on_the_page(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    for module in ("training", "model"):
        monkeypatch.setattr(f"mulin.engines.text.{module}.MIN_EXAMPLES_TO_MEASURE", 20)

    # Every text gets the same ending, which makes it longer and gives no hint of its category.
    padding = "，已经说过好几回了，请社区早点来看一看，老人孩子都不方便，等你们的回音，谢谢大家帮忙。"
    for matter in create_training_matters(world):
        words = matter.thread.voice.words
        words.text += padding
        words.save()

    run_training_job()
    classifier = Learnt.objects.get()
    confusion_matrix = classifier_training.parse_confusion_matrix(classifier)

    # `measured` is the number of examples on which the quality figures were taken.
    assert classifier.measured == sum(confusion_matrix.values()) == 24
    right_count = sum(count for (truth, prediction), count in confusion_matrix.items() if truth == prediction)
    assert classifier.right == round(1000 * right_count / 24)  # per mille

    page = signed_in("office-1", "office", world.street).get("/desk/categories/").content.decode()
    assert classifier.right_share in page
    # By cross-validation, each of the 24 matters is scored by a model that was trained without it.
    assert "24 件未参与训练的事项" in page
    assert "启用此版本" not in page

    # A suggestion is sure if it leads the next one by `margin`, and `sure` is the share of those. With fewer than 200
    # examples no margin is set, so no suggestion is ever sure.
    assert classifier.margin is None
    assert classifier.sure == 0


def test_the_office_changes_categories_from_today_on_and_old_matters_stay_readable(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number, category="culture")
    arguments = {"code": "pets", "name": "猫狗", "name_en": "Pets", "words": "猫、狗，遛狗", "order": 5, "now": NOON}
    with pytest.raises(Http404):
        categories.create_or_reword_category(by=world.worker, **arguments)

    category = categories.create_or_reword_category(by=world.clerk, **arguments)

    assert (category.words, category.starts_on) == ("猫 狗 遛狗", date(2026, 3, 2))

    for bad_arguments, message in (({"code": "Ä"}, "小写字母"), ({"name": " "}, "名称"), ({"code": "cats"}, "已存在")):
        with pytest.raises(Refusal, match=message):
            categories.create_or_reword_category(by=world.clerk, **{**arguments, **bad_arguments})

    with pytest.raises(Refusal, match="不能早于今天"):
        categories.create_or_reword_category(by=world.clerk, **arguments, ends_on=date(2026, 3, 1))

    # An old category is renamed and ends on 3 March.
    ending_arguments = {**arguments, "code": "culture", "name": "文体", "now": NOON + timedelta(days=1)}
    categories.create_or_reword_category(by=world.clerk, **ending_arguments, ends_on=date(2026, 3, 3))

    def list_codes_on(day: date) -> list[str]:
        return [listed.code for listed in category_queries.list_categories_on_date(day)]

    # The list goes by `order`, and the two edited categories have 5, so the first two defaults stay in front.
    assert list_codes_on(date(2026, 3, 3))[:2] == ["shared", "utilities"]
    assert "pets" in list_codes_on(date(2026, 3, 2))
    assert "culture" not in list_codes_on(date(2026, 3, 4))
    assert category_queries.get_category_name("culture") == "文体"
    # This asks the real clock, which is past March 2026.
    assert "culture" not in category_queries.get_current_category_names()

    page = signed_in("gh-worker", "worker", world.gh).get(f"/t/{number}/").content.decode()
    assert "文体" in page
    assert Category.objects.filter(code="culture").count() == 2  # a change on a later day adds a row


def test_category_pages_validate_input_and_are_only_for_the_office(world: World) -> None:
    office = signed_in("office-1", "office", world.street)

    response = office.post("/desk/categories/new/", {"code": "pets", "name": "猫狗", "order": 3})
    assert response.status_code == 302

    response = office.post("/desk/categories/pets/", {"name": "", "order": 3, "words": "猫 狗"})
    assert response.status_code == 422
    assert "猫 狗" in response.content.decode()
    assert office.get("/desk/categories/nothing/").status_code == 404

    response = office.post("/desk/categories/version/1/")
    assert response.status_code == 404

    worker = signed_in("gh-worker", "worker", world.gh)
    assert worker.get("/desk/categories/").status_code == 404

    response = worker.post("/desk/categories/new/", {"code": "x1", "name": "y"})
    assert response.status_code == 404
