"""What an activity's pages show and offer about telling people of a changed date."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.culture.actions import telling
from mulin.apps.culture.desk.activity_desk import ActivityDesk
from mulin.apps.culture.forms.telling import TellingForm, ToldPeopleForm
from mulin.apps.culture.models import Occasion
from mulin.apps.culture.queries.told_people import list_told_people
from mulin.core.notifications.models import Notification
from mulin.core.workbench import Action


class Telling:
    """The people whom a change of some dates concerns, with the actions on them, for `culture/told_people.html`."""

    def __init__(self, desk: ActivityDesk, occasions: QuerySet[Occasion]) -> None:
        self.desk = desk
        self.people = list_told_people(desk.file.row, occasions)
        self.told_people = [person for person in self.people if person.is_told]
        self.untold_people = [person for person in self.people if not person.is_told]
        self.muted_people = [person for person in self.untold_people if person.is_muted]

    @property
    def untold_texts(self) -> list[tuple[str, list[str]]]:
        """Return each wording that is still to be passed on, with the names of those whom it is for."""
        names_by_text: dict[str, list[str]] = {}
        for person in self.untold_people:
            for message in person.messages:
                names_by_text.setdefault(message.text, []).append(person.name)
        return list(names_by_text.items())

    @property
    def hint(self) -> str:
        """Return the page's hint while somebody could still come in vain, or else ""."""
        now = self.desk.file.now
        count = sum(
            any(message.stale_at and message.stale_at > now for message in person.messages)
            for person in self.untold_people
        )
        if not count:
            return ""
        return ngettext("安排有变，还有 %(n)s 人没通知到。", "安排有变，还有 %(n)s 人没通知到。", count) % {"n": count}

    def build_actions(self) -> dict[str, Action]:
        """Return the actions that say whom the viewer has told, and that take this back."""
        viewer = self.desk.request.viewer
        arguments: dict[str, Any] = {"number": self.desk.file.row.number, "by": viewer, "now": self.desk.file.now}
        told_by_viewer = [
            person
            for person in self.people
            if person.last_message.outcome == Notification.Outcome.TOLD and person.last_message.done_by == viewer.ref
        ]

        def record_told(form: TellingForm) -> None:
            cleaned = form.cleaned_data
            telling.record_people_told(
                messages=form.list_told_messages(), on=cleaned["on"], key=cleaned["key"], **arguments
            )

        return {
            "told": Action(
                _("登记已通知"),
                record_told,
                partial(TellingForm, people=self.untold_people),
                offered=bool(self.untold_people),
                note=_("登记后，社区不再另行通知这些人。"),
                intro="culture/told_intro.html",
                icon="phone",
                group=_("活动安排"),
            ),
            "untold": Action(
                _("撤销已通知登记"),
                lambda form: telling.undo_people_told(**form.cleaned_data, **arguments),
                partial(ToldPeopleForm, people=told_by_viewer),
                offered=bool(told_by_viewer),
                note=_("撤销后，这些人重新列为还没通知到。"),
                icon="undo-2",
                group=_("活动安排"),
            ),
        }
