"""The tables of people that a community's secretary has not seen yet.

No list of words catches a table that singles people out under a mild title, but somebody who knows the community does.
"""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet

from mulin.apps.rounds.models import Answer, Table
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import APPROVE


def list_secretary_paths(viewer: Viewer) -> list[str]:
    """Return the places at which the viewer approves tags. For the office that is the street, which has no tables."""
    return [grant.path for grant in viewer.grants if grant.verb == APPROVE]


def select_new_tables(viewer: Viewer) -> QuerySet[Table]:
    """Return the new tables of the viewer's communities whose rows are residents or their homes, or name residents."""
    names_residents = Exists(Answer.objects.filter(shown_in__table=OuterRef("pk"), person__isnull=False))
    is_of_people = ~Q(target__in=Table.IMPERSONAL_TARGETS) | names_residents

    tables = Table.objects.filter(is_of_people, is_new_to_secretary=True, place_path__in=list_secretary_paths(viewer))
    return gate.filter_visible(tables, viewer, "list")
