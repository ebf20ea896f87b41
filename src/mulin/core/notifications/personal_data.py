"""Personal data in notifications: a resident's preferences, follows and messages."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.notifications import direct
from mulin.core.notifications.models import Follow, Notification, Wish
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import Done, Fate, Row


def _lines(person: Person) -> Iterator[Row]:
    where = _("通知居民")
    for wish in Wish.objects.filter(person=person):
        said = [str(wish.get_way_display()), wish.address, str(wish.get_pace_display())]
        yield Row(wish.set_at, _("您要怎么告诉您"), " · ".join(part for part in said if part), where)
    for one in Follow.objects.filter(person=person).select_related("thread").order_by("pk"):
        yield Row(one.at, _("您说了要来") if one.comes else _("您在关注"), one.thread.title, one.thread.number)
    for row in Notification.objects.filter(person=person).exclude(text="").order_by("pk"):
        state = str(row.get_outcome_display()) or _("还没说到")
        yield Row(
            row.at, f"{row.get_way_display()} · {state}", row.text, row.about if row.app == direct.APP else row.number
        )


def _fates(person: Person) -> Iterator[Fate]:
    yield Fate(Wish.objects.filter(person=person))
    yield Fate(Follow.objects.filter(person=person))
    yield Fate(Notification.objects.filter(person=person))


def _forget(person: Person, by: Viewer, now: datetime) -> Done:  # noqa: ARG001
    gone = Notification.objects.filter(person=person).delete()[0] + Wish.objects.filter(person=person).delete()[0]
    return Done(gone + Follow.objects.filter(person=person).delete()[0])


def register() -> None:
    personal_data.register(
        "notifications",
        gettext_lazy("怎么告诉您、告诉过您什么"),
        lines=_lines,
        fates=_fates,
        erase=_forget,
        covers=["notifications.Wish", "notifications.Notification", "notifications.Follow"],
    )
