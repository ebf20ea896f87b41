"""Queries for response classes: those available today, and the version under which a matter was opened."""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

from django.core.cache import cache
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.voice.defaults import LOCAL
from mulin.apps.voice.models import Matter, ResponseClass
from mulin.core.i18n.language import choose_localized_name

KEY = "mulin.response-classes"
SECONDS = 60


class ResponseClassInfo(NamedTuple):
    """A response class as pages show it: name, time allowed and source."""

    name: str
    span: str
    source: str


def list_response_class_versions() -> list[ResponseClass]:
    """Return every version of every response class; cached for a minute."""
    versions: list[ResponseClass] | None = cache.get(KEY)
    if versions is None:
        versions = list(ResponseClass.objects.order_by("order", "code", "starts_on"))
        cache.set(KEY, versions, SECONDS)
    return versions


def get_response_class_name(row: ResponseClass) -> str:
    """Return a response class's name in the active language."""
    return choose_localized_name(row.name, row.name_en)


def format_response_time(row: ResponseClass) -> str:
    """Return a response class's time limit as text, in hours, days or working days."""
    if row.hours:
        return ngettext("%(n)d 小时", "%(n)d 小时", row.hours) % {"n": row.hours}
    if row.working_days:
        return ngettext("%(n)d 个工作日", "%(n)d 个工作日", row.working_days) % {"n": row.working_days}
    return ngettext("%(n)d 天", "%(n)d 天", row.days) % {"n": row.days}


def list_response_classes_on_date(day: date) -> list[ResponseClass]:
    """Return the version of each response class that is in force on a day."""
    return [
        version
        for version in list_response_class_versions()
        if version.starts_on <= day and (version.ends_on is None or day <= version.ends_on)
    ]


def list_response_class_choices(day: date) -> list[tuple[str, str]]:
    """Return the code and name of each response class that may be chosen on a day."""
    return [(version.code, get_response_class_name(version)) for version in list_response_classes_on_date(day)]


def _find_matter_class_version(matter: Matter) -> ResponseClass | None:
    for version in list_response_class_versions():
        if version.code == matter.klass and version.starts_on == matter.klass_from:
            return version
    return None


def get_max_commitment_days(matter: Matter) -> int:
    """Return how many days ahead a unit may commit without approval, under the matter's response class."""
    version = _find_matter_class_version(matter)
    return version.promise_days if version else 0


def describe_response_class(matter: Matter) -> ResponseClassInfo:
    """Return the name, time limit and source of the response class version under which a matter was opened."""
    version = _find_matter_class_version(matter)
    if version is None:
        return ResponseClassInfo(name=matter.klass, span="", source=_(LOCAL))
    return ResponseClassInfo(
        name=get_response_class_name(version), span=format_response_time(version), source=_(version.source or LOCAL)
    )
