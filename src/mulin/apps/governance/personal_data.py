"""Governance's models about a person: signatures and ratings."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.governance.models import Rating, Signature
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import ALL_ROWS, DormantLink, Link, PersonalModel, Retention
from mulin.core.records.retention import FOREVER

GOVERNANCE = DataSection("governance", gettext_lazy("联名和民主评议"), rank=48)


@GOVERNANCE.declare
class SignatureData(PersonalModel[Signature]):
    model = Signature
    links = (DormantLink("person", "a demand counts only signers who live here"),)
    blanked = {"person": None, "recorded_by": ""}
    holds_record_when = ALL_ROWS
    retention = (
        Retention(
            "governance.signatures",
            gettext_lazy("联名名单"),
            FOREVER,
            gettext_lazy("按本地规定，随会议记录保存"),
            archive=True,
            since="demand__thread__changed_at",
        ),
    )

    def describe(self, rows: QuerySet[Signature], person: Person) -> Iterator[PersonalDataRow]:
        for signature in rows.select_related("demand__thread"):
            demand = signature.demand
            yield PersonalDataRow(signature.at, _("联名提议开会"), demand.topic, demand.thread.number)


@GOVERNANCE.declare
class RatingData(PersonalModel[Rating]):
    model = Rating
    links = (Link("person", "it was given while she lived here"),)
    kept_because = gettext_lazy("任职期间的评议结果须依法公布、存档")

    def describe(self, rows: QuerySet[Rating], person: Person) -> Iterator[PersonalDataRow]:
        for rating in rows.select_related("review__thread"):
            thread = rating.review.thread
            yield PersonalDataRow(thread.opened_at, _("民主评议"), rating.result, thread.number)
