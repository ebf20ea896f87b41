"""Personal data held by the press: photos that show a person and articles that praise them."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.photos import remove_person_name_from_articles, remove_person_photos
from mulin.apps.press.actions.praise import take_down_praise_articles
from mulin.apps.press.models import Photo, Praise
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow


def _list_person_photos(person: Person) -> QuerySet[Photo]:
    return Photo.objects.filter(shown=person).select_related("article", "file__thread").order_by("pk")


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for photo in _list_person_photos(person):
        yield PersonalDataRow(photo.at, _("含有您的照片"), photo.alt, photo.file.thread.number)
    for praise in Praise.objects.filter(person=person).select_related("article__thread").order_by("pk"):
        yield PersonalDataRow(
            praise.article.made_at, _("表扬您的文章"), praise.article.title, praise.article.thread.number
        )


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(_list_person_photos(person))
    yield ErasureOutcome(Praise.objects.filter(person=person))


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Remove a person's photos and name, also from published articles and printed issues."""
    photos = list(_list_person_photos(person))
    remove_person_photos(person, photos, by=by, now=now)

    praise = Praise.objects.filter(person=person)
    take_down_praise_articles(praise, now=now)
    remove_person_name_from_articles(person, now=now)
    deleted_praise_count, _by_model = praise.delete()
    return ErasureResult(len(photos) + deleted_praise_count)


def register_personal_data() -> None:
    personal_data.register(
        "press",
        gettext_lazy("社区报"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=["press.Photo", "press.Praise"],
        rank=53,
    )
