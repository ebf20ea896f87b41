"""What is stored of a work summary: its outline and the decisions about its lines."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.db.models import Max, QuerySet

from mulin.apps.reports.models import SummaryLine, SummaryOutline
from mulin.apps.reports.rules.outline import NEXT_STEPS, PROBLEMS, WORK, Outline, OutlineHeading, parse_outline
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Place
from mulin.core.publications.results import Heading
from mulin.core.worklog.periods import Period, build_period

_WORK_TITLES = [heading.value for heading in Heading if heading != Heading.OPENING]
DEFAULT_TITLES = [*_WORK_TITLES, PROBLEMS, NEXT_STEPS]
_DEFAULT_HEADINGS = [OutlineHeading(title, is_minor=title in _WORK_TITLES) for title in (WORK, *DEFAULT_TITLES)]
_RECENT_DRAFTS = 5


@dataclass(frozen=True)
class SummarySubject:
    """Whose work in which period; for a worker's own, `author` is her reference and `place` the sub-district."""

    place: Place
    period: Period
    author: str = ""

    @property
    def owner_lookups(self) -> dict[str, str]:
        """The columns that say whose an outline or a line is."""
        return {"place_path": self.place.path, "author": self.author}

    @property
    def draft_lookups(self) -> dict[str, str | date]:
        """The columns that say to which draft a line belongs."""
        return {**self.owner_lookups, "first_day": self.period.first, "last_day": self.period.last}


def load_outline(subject: SummarySubject) -> tuple[Outline, SummaryOutline]:
    """Return the outline in force and the subject's row, perhaps unsaved; the sub-district's headings serve all."""
    street_path = subject.place.path.partition("/")[0] + "/"
    rows = SummaryOutline.objects.filter(
        place_path__in=(street_path, subject.place.path), author__in=("", subject.author)
    )
    rows_by_owner = {(row.place_path, row.author): row for row in rows}
    own_row = rows_by_owner.get((subject.place.path, subject.author), SummaryOutline(**subject.owner_lookups))
    street_row = rows_by_owner.get((street_path, ""), own_row)
    source_row = own_row if own_row.text else street_row

    outline = Outline(
        headings=parse_outline(source_row.text) or _DEFAULT_HEADINGS,
        successors=source_row.successors | own_row.successors,
        categories=source_row.categories | own_row.categories,
    )
    return outline, own_row


def list_stored_lines(subject: SummarySubject, viewer: Viewer) -> QuerySet[SummaryLine]:
    return gate.filter_visible(SummaryLine.objects.filter(**subject.draft_lookups).order_by("pk"), viewer, "read")


def list_drafted_periods(subject: SummarySubject, viewer: Viewer) -> list[Period]:
    """Return the periods whose drafts were worked on last."""
    lines = gate.filter_visible(SummaryLine.objects.filter(**subject.owner_lookups), viewer, "list")
    drafts = lines.values("first_day", "last_day").annotate(saved_at=Max("at")).order_by("-saved_at")
    return [build_period(draft["first_day"], draft["last_day"]) for draft in drafts[:_RECENT_DRAFTS]]


def get_default_signature(subject: SummarySubject, viewer: Viewer) -> str:
    if subject.author:
        return viewer.name

    bodies = Group.objects.filter(place=subject.place, kind__in=(GroupKind.OFFICE, GroupKind.COMMITTEE), ended_on=None)
    return bodies.order_by("pk").values_list("name", flat=True).first() or subject.place.name


def list_replaced_titles(subject: SummarySubject, outline: Outline) -> list[str]:
    """Return the titles that are not in the outline and may have lines: Mulin's, and former ones that were used."""
    lines = SummaryLine.objects.filter(**subject.owner_lookups).exclude(heading="")
    used_titles = {*outline.categories.values(), *lines.values_list("heading", flat=True).distinct()}
    titles = dict.fromkeys([*DEFAULT_TITLES, *sorted(used_titles)])
    return [title for title in titles if title not in outline.titles]
