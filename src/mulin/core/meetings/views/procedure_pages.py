"""Staff versions of the procedure pages: a list, and a record whose history is the versions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from django.http import HttpResponse
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.models import Place
from mulin.core.web.pages import Request
from mulin.core.workbench import (
    Cell,
    Column,
    Export,
    Link,
    Listing,
    Record,
    SearchFilter,
    TimelineItem,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text

TITLE = _("议事规程")
# A list of groups, each of the form `(heading_object, [(procedure, one_line_summary), ...])`.
Groups = Sequence[tuple[Any, Sequence[tuple[Any, str]]]]


class ProcedureRow(NamedTuple):
    """One procedure in the staff list, with a one-line summary of its requirements."""

    code: str
    name: str
    group: Text
    summary: str


def render_staff_procedure_list(
    request: Request, sequences: Groups, app_groups: Groups, place: Place | None
) -> HttpResponse:
    """Render the staff list of meeting procedures, followed by the other rules that are versioned like them.

    A sequence is a procedure made of several meetings, such as forum, council and review. Each group of `sequences`
    is a sequence with its steps, or None with the procedures that stand alone. Each group of `app_groups` is a
    `RuleKind` that another app has registered, such as the election rules, with its rules in force.
    """
    groups = [(sequence.name if sequence else _("其他会议"), procedures) for sequence, procedures in sequences]
    groups += [(kind.title, procedures) for kind, procedures in app_groups]
    procedure_rows = []
    for group_name, procedures in groups:
        for procedure, summary in procedures:
            procedure_rows.append(ProcedureRow(procedure.code, procedure.name, group_name, summary))

    query = f"?place={place.code}" if place else ""

    def build_name_cell(row: ProcedureRow) -> Cell:
        return Cell(row.name, href=reverse("meetings:procedure", args=[row.code]) + query, note=row.summary)

    listing = Listing(
        title=TITLE,
        subtitle=place.title if place else "",
        rows=procedure_rows,
        columns=[
            Column(_("规程"), build_name_cell),
            Column(_("类别"), "group"),
            Column(_("要求"), "summary", shown=False),
        ],
        filters=[SearchFilter(_("名称"), ["name", "group"], storable=True)],
        export=Export(NOBODY),
    )
    return serve_list(request, listing)


def _build_version_history(context: Mapping[str, Any], place_code: str) -> list[TimelineItem]:
    """Return a timeline item for each version of a procedure, newest first; the original one has no date."""
    versions = [version for version, _last_day in context["versions"]]
    history = []
    for version in versions:
        is_original = version is versions[-1]
        is_current = version == context["current"]
        item = TimelineItem(
            at=None if is_original else version.starts_on,
            title=_("初始版本") if is_original else _("修订生效"),
            who=_("现行") if is_current else "",
            href=f"?version={version.starts_on.isoformat()}&place={place_code}",
            icon="book-open",
        )
        history.append(item)
    return history


def render_staff_procedure_record(request: Request, context: Mapping[str, Any]) -> HttpResponse:
    """Render the staff record of one procedure; `context` is that of its public page."""
    procedure = context["procedure"]
    place = context["place"]
    place_code = place.code if place else ""

    links = []
    if context["may_call"]:
        links.append(Link(_("按此规程新建会议"), f"{reverse('meetings:new')}?way={procedure.code}", "plus"))
    if context["may_differ"]:  # the viewer may set rules for this community that differ from the sub-district's
        local_url = reverse("meetings:local_figures", args=[procedure.code, place_code])
        links.append(Link(_("修改本社区规程"), local_url, "pencil-line"))
    if context["may_change"]:
        links.append(Link(_("修改规程"), reverse("meetings:change_procedure", args=[procedure.code]), "pencil-line"))

    history = _build_version_history(context, place_code)
    query = f"?place={place_code}" if place_code else ""
    record = Record(
        title=procedure.name,
        url=request.path,
        parent=Link(TITLE, reverse("meetings:procedures") + query),
        template="meetings/procedure_record.html",
        context=lambda: {**context, "history": history},
    )
    return serve_record(request, record, next_step=links[0] if links else "", links=links)
