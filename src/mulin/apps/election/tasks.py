"""Election tasks: each next deadline from two weeks ahead, and logins for the elected; candidates are recused."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.models import Candidate, Election
from mulin.apps.election.policies import RUN_PERMISSION, list_candidacies_forcing_recusal, list_elections_viewer_may_run
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

TASK_LEAD_TIME = timedelta(days=14)
MANAGE = "access.manage"
# Not everybody who is elected wants a login, so the task lapses.
LOGINS_DUE = timedelta(days=7)
LOGINS_LISTED = timedelta(days=30)


def _list_elections_due_soon(viewer: Viewer, now: datetime) -> QuerySet[Election]:
    return list_elections_viewer_may_run(viewer).filter(due_on__lte=to_local_date(now) + TASK_LEAD_TIME)


def _list_elected_without_login(viewer: Viewer, now: datetime) -> QuerySet[Candidate]:
    today = to_local_date(now)
    staff = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True)
    # A login that is linked to no resident is recognised by its name.
    is_unlinked = Q(resident=None) | Q(resident__guest=True)
    own_logins = staff.filter(Q(resident=OuterRef("person")) | Q(is_unlinked, display_name=OuterRef("name")))
    is_newly_elected = Q(office__starts_on__gte=today - LOGINS_LISTED, office__ends_on__gte=today)
    return Candidate.objects.filter(
        viewer.build_scope_filter(MANAGE, "election__place__path"), is_newly_elected, ~Exists(own_logins)
    )


def register_tasks() -> None:
    """Register the election tasks, and withhold the tasks of an election's meeting from its candidates."""
    recusal = tasks.Recusal(
        verb="meeting.call", rows=list_candidacies_forcing_recusal, key="election__meeting__thread__number"
    )
    tasks.register_recusal("election", recusal)
    tasks.register(
        tasks.TaskType(
            name="election.next",
            title=_("推进换届选举"),
            verb=RUN_PERMISSION,
            icon="vote",
            rows=_list_elections_due_soon,
            day="due_on",
            text="thread__title",
            key="thread__number",
            url=lambda number: reverse("election:keep", args=[number]),
            covers=("election.Election.due_on",),
            place="place__path",
        ),
        tasks.TaskType(
            name="election.login",
            title=_("为新当选人员开通账号"),
            verb=MANAGE,
            icon="key-round",
            rows=_list_elected_without_login,
            day="office__starts_on",
            due=lambda day: day + LOGINS_DUE,
            text="office__holder_name",
            whom="office__group__name",
            key="uuid",
            url=lambda _key: reverse("access:new_staff"),
            place="election__place__path",
            suggestion=True,
        ),
    )
