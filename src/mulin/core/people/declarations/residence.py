"""Owned flats and reviews in a resident's data copy and in an erasure."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Departure, Person
from mulin.core.people.models.residence import Dwelling, RecordReview
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DormantLink, Link, PersonalModel
from mulin.core.places.queries import format_full_address

RESIDENCE = DataSection("residence", gettext_lazy("房屋和住址变动"), rank=98)


@RESIDENCE.declare
class DwellingData(PersonalModel[Dwelling]):
    model = Dwelling
    links = (Link("owner", "she owns it wherever she lives, and a worker names the heir"),)
    blanked = {"owner": None}
    holds_record_when = ~Q(owner__in=Departure.objects.filter(died=True).values("person"))

    def describe(self, rows: QuerySet[Dwelling], person: Person) -> Iterator[PersonalDataRow]:
        for dwelling in rows.select_related("door"):
            yield PersonalDataRow(None, _("登记为房东"), format_full_address(dwelling.door), _("居民登记"))


@RESIDENCE.declare
class RecordReviewData(PersonalModel[RecordReview]):
    model = RecordReview
    links = (DormantLink("person", "nothing is asked about somebody who has left"),)

    def describe(self, rows: QuerySet[RecordReview], person: Person) -> Iterator[PersonalDataRow]:
        for review in rows:
            yield PersonalDataRow(review.opened_at, _("待核实的情况"), review.get_reason_display(), _("居民登记"))
