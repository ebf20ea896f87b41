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
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel

PRESS = DataSection("press", gettext_lazy("社区报"), rank=53)


@PRESS.declare
class PraiseData(PersonalModel[Praise]):
    model = Praise
    links = (Link("person", "it was published with her consent"),)

    def describe(self, rows: QuerySet[Praise], person: Person) -> Iterator[PersonalDataRow]:
        for praise in rows.select_related("article__thread"):
            article = praise.article
            yield PersonalDataRow(article.made_at, _("表扬您的文章"), article.title, article.thread.number)

    def erase(self, rows: QuerySet[Praise], person: Person, by: Viewer, now: datetime) -> None:
        """Remove a person's name, also from published articles and printed issues."""
        take_down_praise_articles(rows, now=now)
        remove_person_name_from_articles(person, now=now)
        rows.delete()


@PRESS.declare
class PhotoData(PersonalModel[Photo]):
    model = Photo
    links = (Link("shown", "it was published with her consent"),)

    def describe(self, rows: QuerySet[Photo], person: Person) -> Iterator[PersonalDataRow]:
        for photo in rows.select_related("file__thread"):
            yield PersonalDataRow(photo.at, _("含有您的照片"), photo.alt, photo.file.thread.number)

    def erase(self, rows: QuerySet[Photo], person: Person, by: Viewer, now: datetime) -> None:
        remove_person_photos(person, list(rows.select_related("article", "file__thread")), by=by, now=now)
