"""Associations as results: those that were active on a period's last day, and those filed or registered in it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.apps.culture.models import Association
from mulin.apps.culture.rules.associations import ASLEEP, CLOSED, STEPS, compute_association_state
from mulin.core.groups.models import Group
from mulin.core.publications.results import Heading, Result, ResultScope, build_total
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Entry

MAX_NAMED = 5


def _describe_active_associations(associations: QuerySet[Association], scope: ResultScope) -> list[str]:
    steps = Entry.objects.filter(thread__in=associations.values("thread"), verb__in=STEPS, at__lt=scope.end)
    verbs_by_thread = defaultdict(list)
    for thread_id, verb in steps.order_by("seq").values_list("thread", "verb"):
        verbs_by_thread[thread_id].append(verb)

    # One that was entered later existed by then if its filing is older.
    was_filed = Q(filed_on__lte=scope.last_day) | Q(registered_on__lte=scope.last_day)
    existing = associations.filter(Q(thread__opened_at__lt=scope.end) | was_filed).order_by("pk")
    names = [
        name
        for thread_id, name in existing.values_list("thread", "group__name")
        if compute_association_state(verbs_by_thread[thread_id]) not in {ASLEEP, CLOSED}
    ]
    if not names:
        return []

    ending = "等" if len(names) > MAX_NAMED else ""
    return [f"截至{scope.format_day(scope.last_day)}，有社团{len(names)}个：{'、'.join(names[:MAX_NAMED])}{ending}。"]


def list_association_results(scope: ResultScope) -> Iterator[Result]:
    if scope.own_work or scope.public:
        return

    groups = Group.objects.filter(scope.match_past_place(Group))
    associations = Association.objects.filter(group__in=groups)
    link = reverse("culture:associations")
    yield build_total("clubs", Heading.CULTURE, _describe_active_associations(associations, scope), "社团", link)

    days = (scope.first_day, scope.last_day)
    sentences = join_counted_clauses(
        (associations.filter(filed_on__range=days).count(), "{}个社团在街道备案"),
        (associations.filter(registered_on__range=days).count(), "{}个社团在民政部门登记"),
    )
    yield build_total("associations", Heading.CULTURE, sentences, "社团", link)
