"""Which rows go along when a place moves or is merged.

A model's columns that name a place are found by field. Every such model is in `FOLLOWING` or in `STAYING`; a test fails
for one that is in neither.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.apps import apps
from django.db import models
from django.db.models import Model, Q, QuerySet
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import pgettext_lazy

from mulin.apps.timebank.models import Help
from mulin.apps.voice.models import Matter, Round, Voice
from mulin.apps.voice.queries.as_of import match_voices_waiting_at
from mulin.apps.voice.rules.state import Phase
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.groups.models import GroupKind
from mulin.core.meetings.models import Meeting
from mulin.core.people.models import Change
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records.models import Entry

_FINISHED = (Phase.CLOSED, Phase.MERGED)
_OPEN = [phase for phase in Phase if phase not in _FINISHED]
# A merged community elects these anew, and a collective's property does not change hands with a merger.
_BODIES_OF_A_COMMUNITY = (GroupKind.COMMITTEE, GroupKind.SUPERVISORS, GroupKind.DELEGATES, GroupKind.COLLECTIVE)
_MEETINGS_OF_THOSE_BODIES = (
    Meeting.Kind.ASSEMBLY,
    Meeting.Kind.DELEGATES,
    Meeting.Kind.GROUP,
    Meeting.Kind.SUPERVISORS,
    Meeting.Kind.COLLECTIVE,
)


class Scope(NamedTuple):
    """The path of the place that changes, and the day; a double's past goes along too."""

    path: str
    on: date
    is_double: bool = False

    @property
    def since(self) -> datetime:
        """The moment from which finished work is the successor's; a change of today comes after all that is typed."""
        return start_of_day(self.on) if self.on < timezone.localdate() else end_of_day(self.on)


def list_place_columns(model: type[Model]) -> list[models.Field[Any, Any]]:
    """List a model's foreign keys to a place, and its texts that are named like a place's path."""
    return [
        field
        for field in model._meta.concrete_fields
        if field.related_model is Place
        or (isinstance(field, models.CharField) and field.name.rpartition("_")[-1] in {"path", "place"})
    ]


@dataclass(frozen=True)
class Following:
    """The rows of a model that go along: those that meet `when`, or only a double's if that is None.

    `past` names columns that say where something happened. `title` puts the number of rows into the preview.
    """

    label: str
    when: Q | Callable[[Scope], Q] | None = None
    past: tuple[str, ...] = ()
    title: str | Promise = ""

    @property
    def model(self) -> type[Model]:
        """The model."""
        return apps.get_model(self.label)

    def list_columns(self, scope: Scope) -> list[models.Field[Any, Any]]:
        """List the columns that change."""
        return [field for field in list_place_columns(self.model) if scope.is_double or field.name not in self.past]

    def select_rows(self, scope: Scope) -> QuerySet[Any]:
        """Return the rows that go along."""
        in_scope = Q()
        for field in self.list_columns(scope):
            lookup = f"{field.name}__path__below" if field.is_relation else f"{field.name}__below"
            in_scope |= Q((lookup, scope.path))
        rows = self.model._base_manager.filter(in_scope)

        if scope.is_double:
            return rows
        if self.when is None:
            return rows.none()
        return rows.filter(self.when if isinstance(self.when, Q) else self.when(scope))


def _is_open_round(scope: Scope) -> Q:
    """Match the rounds that run, and those that ended after the day of a change which is entered late."""
    return Q(ended_at=None, matter__phase__in=_OPEN) | Q(ended_at__gte=scope.since)


def _is_open_matter(scope: Scope) -> Q:
    ended_since = Round.objects.filter(ended_at__gte=scope.since)
    return Q(phase__in=_OPEN) | Q(pk__in=ended_since.values("matter"))


def _is_open_voice(scope: Scope) -> Q:
    """Match the requests whose problem lies in the place; `Voice.place` is only where the speaker lives."""
    was_waiting = match_voices_waiting_at(scope.since) & ~Q(state=Voice.State.MISTAKE)
    has_ended_since = (Q(heard_at__gte=scope.since) | was_waiting) & ~Q(state=Voice.State.LINKED)
    is_here = Q(spot=None) | Q(spot__path__below=scope.path)
    is_waiting_here = (Q(state=Voice.State.WAITING) | has_ended_since) & is_here
    open_matters = Matter.objects.filter(_is_open_matter(scope), place_path__below=scope.path)
    of_open_matters = Voice.objects.filter(links__undone_at=None, links__matter__in=open_matters)
    return is_waiting_here | Q(pk__in=of_open_matters.values("pk"))


def _is_done_since(column: str) -> Callable[[Scope], Q]:
    """Match the work that was done between the day of a change and its recording."""
    return lambda scope: Q((f"{column}__gte", scope.since))


def _is_open_until(column: str) -> Callable[[Scope], Q]:
    """Match the rows that are open, or still were on the day of a change."""
    return lambda scope: Q((column, None)) | _is_done_since(column)(scope)


def _is_meeting_since(scope: Scope) -> Q:
    """Match the meetings from the day of a change on; one that was called for a body which stays is that body's."""
    is_written_up = Q(thread__in=Entry.objects.filter(verb="recorded").values("thread"))
    is_of_staying_body = Q(kind__in=_MEETINGS_OF_THOSE_BODIES) & ~is_written_up
    return (Q(starts_at__gte=scope.since) | Q(state=Meeting.State.WANTED)) & ~is_of_staying_body


def _is_help_since(scope: Scope) -> Q:
    """Match the help that was given since or is planned; a request or an offer follows its person."""
    return Q(began__gte=scope.since) | Q(began=None, state=Help.State.PLANNED)


def _is_loan_since(scope: Scope) -> Q:
    """Match the loans that had not gone out; the others count where they did, and are returned at their station."""
    return Q(out_at__gte=scope.since) | (Q(out_at=None) & _is_open_until("closed_at")(scope))


def _is_incident_since(scope: Scope) -> Q:
    return Q(seen_on__gte=scope.since.date()) | Q(seen_on=None, noted_at__gte=scope.since)


ALL = Q()
PEOPLE = Following("people.Person", lambda scope: Q(left_on=None) | Q(left_on__gt=scope.on))
MATTERS = Following("voice.Matter", _is_open_matter, title=pgettext_lazy("place change", "事项"))
FOLLOWING = (
    PEOPLE,
    Following("people.Household", ALL),
    Following("people.Dwelling", ALL),
    Following("people.MarkKind", ALL),
    Following("people.Vacancy", ALL),
    Following("people.DataRequest", _is_open_until("answered_at")),
    Following("people.Change", lambda scope: Q(field=Change.PLACE, on__gt=scope.on, day_unknown=False, undone=None)),
    Following("people.ContactRecord", _is_done_since("at")),
    Following("access.Login", ALL),
    Following(
        "groups.Group",
        Q(ended_on=None) & ~Q(kind__in=_BODIES_OF_A_COMMUNITY),
        title=pgettext_lazy("place change", "组织"),
    ),
    Following("notifications.Notification", Q(done_at=None)),
    Following("notifications.Setback", Q(handled_at=None)),
    Following("places.Facility", Q(ends_on=None), title=pgettext_lazy("place change", "设施")),
    Following("places.WayEdit", ALL),
    Following("places.MapPicture", ALL),
    # What one community lacks nearby, the other may have.
    Following("places.DeclaredAbsence", Q(need="")),
    MATTERS,
    Following("voice.Voice", _is_open_voice, title=pgettext_lazy("place change", "诉求")),
    Following("voice.Round", _is_open_round),
    Following("voice.FormerPlace"),
    Following("voice.Sheet", Q(voice=None)),
    # The other community has routes of its own for the whole, and its own committee.
    Following("voice.Route", ~Q(place__kind__in=COMMUNITIES) & ~Q(unit__kind=GroupKind.COMMITTEE)),
    Following("care.Contact", ALL, title=pgettext_lazy("place change", "联系人")),
    Following("care.Visit", _is_done_since("began_at")),
    Following("diary.DiaryEntry", _is_done_since("heard_at")),
    Following("reporting.Report", _is_incident_since),
    Following("mediation.Case", _is_done_since("thread__opened_at")),
    Following("meetings.Meeting", _is_meeting_since),
    Following("deliberation.Resolution", lambda scope: Q(meeting__in=Meeting.objects.filter(_is_meeting_since(scope)))),
    Following("culture.Activity", lambda scope: ~Q(occasions__starts_at__lt=scope.since)),
    Following("timebank.Help", _is_help_since),
    Following("rounds.Table", _is_open_until("closed_at")),
    Following(
        "rounds.Row",
        lambda scope: _is_open_until("table__closed_at")(scope) & Q(table__place_path__below=scope.path),
        past=("noted_place",),
    ),
    Following("nearby.HomeService", ALL),
    Following("nearby.Report", _is_open_until("looked_at")),
    Following("press.Sign", ALL),
    Following("sharing.Station", ALL),
    Following("sharing.Item", ALL),
    Following("sharing.Copy", ALL),
    Following("sharing.Loan", _is_loan_since),
)

STAYING = {
    "`succession` or `actions` has a rule of its own": """
        places.Place places.PlaceChange places.Grid places.GridPlace records.Thread access.RoleGrant access.SavedView
    """,
    "it follows its person, on the event `PeopleMoved`": "timebank.Holder timebank.Application",
    "the register or a hash covers it, or it is a figure of the past": """
        records.Measured people.ErasedCount people.Proof people.RecordReview imports.Import takedowns.Takedown
        surveys.Survey surveys.Invitation surveys.SurveyAnswer surveys.PopulationFigure timebank.Signature
        reports.Brief reports.MonthNote reports.MonthSubmission reports.SummaryDownload reports.Topic
        sheets.Fill nearby.Study nearby.MapFile care.Run district.Offer
    """,
    "it is a proceeding or a publication of the community that began it": """
        deliberation.Series election.Election timebank.Goods
        election.Box_places governance.Demand governance.Mandate governance.Review culture.Lesson
        press.Article press.Issue press.Method press.Permit reports.SummaryLine
    """,
    "the successor answers for it; see `circulars.queries.COUNTED`": "circulars.Circular circulars.Answer",
    "it is a collective's property": "collective.Books collective.Asset collective.Contract collective.Stake",
    "it is a setting, and the other community has its own": """
        meetings.LocalFigures voice.EmergencyPhones voice.WeChatMessage press.Identity imports.RememberedLayout
        reports.SummaryOutline
    """,
    "its path is that of a file": "records.Attachment",
}
