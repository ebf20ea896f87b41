"""Nightly training of the category classifier on the workers' decisions.

The classifier learns from the words of voices, so it is erased with them: the training data is read afresh
each night, shredded words are never read again, and every version trained on words shredded since is
emptied the same night. A version's quality figures stay.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from datetime import datetime

from django.db.models import Exists, Max, OuterRef, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin import canon
from mulin.apps.voice.models import Decision, Learnt, Voice
from mulin.apps.voice.queries import categories
from mulin.core import jobs
from mulin.core.dates import to_local_date
from mulin.core.db import shared_cache
from mulin.core.jobs.work import JobRun
from mulin.engines.text import Example, Model, Quality, train

JOB_NAME = "voice.learn"
MIN_TRAINING_EXAMPLES = 20  # decisions before anything but the words of the categories is used
VERSIONS_KEPT = 5  # versions whose bytes are kept
KIND = "detail"  # suggestions are made from what was said, before a title is written


def iter_training_examples(codes: set[str]) -> Iterator[Example]:
    """Yield each decided matter's current category, public title and the words of its first voice."""
    decisions = Decision.objects.order_by("matter", "-pk")
    seen_matters = set()
    rows = decisions.values_list(
        "matter", "matter__category", "matter__title", "matter__thread__voice__words__text", "matter__description"
    )

    for matter_id, label, title, words, description in rows.iterator():
        if matter_id not in seen_matters and label in codes:
            yield Example(label, title, words or description)
        seen_matters.add(matter_id)


def list_classifiers_using_erased_text() -> QuerySet[Learnt]:
    """Return the classifier versions trained on words that were shredded afterwards."""
    shredded = Voice.objects.filter(
        thread__matter__decisions__pk__lte=OuterRef("last_decision"),
        words__shredded_at__gt=OuterRef("made_at"),
    )
    return Learnt.objects.filter(Exists(shredded), forgotten_at=None)


def train_category_classifier(work: JobRun) -> None:
    """Retrain the classifier after new decisions or erasures, and activate it unless an older version is pinned."""
    now = work.now()
    erased_versions = list(list_classifiers_using_erased_text().values_list("version", flat=True))
    newest = Learnt.objects.order_by("-version").defer("data").first()
    last_decision = Decision.objects.aggregate(last=Max("pk"))["last"] or 0
    work.report_counters(examples=newest.examples if newest else 0, erased=len(erased_versions))
    is_up_to_date = newest is not None and newest.last_decision == last_decision
    if is_up_to_date and not erased_versions:
        return

    taxonomy = categories.build_category_keywords(categories.list_categories_on_date(to_local_date(now)))
    with work.keep_lease_alive():
        examples = list(iter_training_examples(set(taxonomy)))
        model = train(examples, taxonomy) if len(examples) >= MIN_TRAINING_EXAMPLES else None

    with work.step():
        pinned_versions = Learnt.objects.filter(in_use=True).exclude(held_by="")  # `held_by` is who pinned it
        is_pinned = pinned_versions.exclude(version__in=erased_versions).exists()
        _erase_classifier_versions(Learnt.objects.filter(version__in=erased_versions), now)
        if model is not None:
            next_version = newest.version + 1 if newest else 1
            _save_classifier_version(
                model, version=next_version, last_decision=last_decision, now=now, activate=not is_pinned
            )

        _erase_surplus_versions(now)
        work.report_counters(examples=len(examples))
    shared_cache.drop_cached_value(categories.ACTIVE_CLASSIFIER_CACHE_KEY)


def _erase_surplus_versions(now: datetime) -> None:
    """Erase the unused versions beyond the newest `VERSIONS_KEPT`."""
    unused_versions = Learnt.objects.filter(forgotten_at=None, in_use=False).order_by("-version")
    surplus_ids = [classifier.pk for classifier in unused_versions[VERSIONS_KEPT:].defer("data")]
    _erase_classifier_versions(Learnt.objects.filter(pk__in=surplus_ids), now)


def _erase_classifier_versions(classifiers: QuerySet[Learnt], now: datetime) -> None:
    classifiers.update(data=b"", forgotten_at=now, in_use=False, held_by="")


def _save_classifier_version(
    model: Model, *, version: int, last_decision: int, now: datetime, activate: bool
) -> Learnt:
    data = model.to_bytes()
    if activate:
        Learnt.objects.filter(in_use=True).update(in_use=False)
    return Learnt.objects.create(
        version=version,
        made_at=now,
        examples=model.examples,
        last_decision=last_decision,
        sha256=hashlib.sha256(data).hexdigest(),
        data=data,
        in_use=activate,
        **_build_classifier_accuracy_fields(model),
    )


def _to_thousandths(share: float) -> int:
    return round(share * 1000)


def _build_classifier_accuracy_fields(model: Model) -> dict[str, object]:
    """Return the `Learnt` fields for a model's quality on held-out examples, with shares in thousandths.

    The classifier is sure of an example if its best category leads by at least `quality.margin`. `quality.filed` is
    the share of such examples, and `quality.filed_right` the share of those that it got right. If no lead is reliable
    enough, `filed` is 0 and the margin is infinite, which is stored as None.
    """
    quality: Quality | None = model.qualities.get(KIND)
    if quality is None:
        return {}

    table = {}  # the confusion matrix, keyed "actual predicted" because a JSON key is a text
    for actual, row in enumerate(quality.table):
        for predicted, count in enumerate(row):
            if count:
                table[f"{model.labels[actual]} {model.labels[predicted]}"] = count

    return {
        "measured": quality.examples,
        "right": _to_thousandths(quality.accuracy),
        "right_of_three": _to_thousandths(quality.top3),
        "sure": _to_thousandths(quality.filed),
        "sure_right": _to_thousandths(quality.filed_right),
        "margin": _to_thousandths(quality.margin) if quality.filed else None,
        "table": canon.to_canonical_json(table),
    }


def parse_confusion_matrix(row: Learnt) -> dict[tuple[str, str], int]:
    """Return a classifier version's counts by (true category, predicted category)."""
    counts = {}
    for pair, count in json.loads(row.table).items():
        actual, predicted = pair.split()
        counts[actual, predicted] = count
    return counts


def register_training_job() -> None:
    counter_labels = {"examples": _("训练事项数"), "erased": _("随原话删除的版本数")}
    jobs.register(JOB_NAME, train_category_classifier, title=_("训练分类模型"), tells=counter_labels)
