"""The registrations of visiting rounds: tasks, resident history, personal data, merging and retention."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Max, Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import Round, Stop
from mulin.apps.care.queries.rounds import SETTLED, select_stops_where_resident_met, select_unfinished_round_stops
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import history, merging, personal_data, profile
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person
from mulin.core.records import retention, tasks
from mulin.core.workbench.action_pages import Text

TWO_YEARS = 731
TASKS = {
    Round.Kind.VISIT: (_("按名单走访"), "door-open"),
    Round.Kind.CALL: (_("按名单打电话"), "phone"),
    Round.Kind.PAIRING: (_("评估并安排结对"), "hand-heart"),
}


def _build_round_url(key: str) -> str:
    return reverse("care:round", args=[UUID(key.partition("/")[0])])


def _build_round_task_type(kind: Round.Kind, title: Text, icon: str) -> tasks.TaskType:
    round_, stop = (Cast(column, TextField()) for column in ("round__uuid", "uuid"))
    return tasks.TaskType(
        f"rounds.{kind}",
        title,
        CARE_PERMISSION,
        lambda viewer, _now: select_unfinished_round_stops(viewer).filter(round__kind=kind),
        day="round__due_on",
        text="round__title",
        key=Concat(round_, Value("/"), stop, output_field=TextField()),
        url=_build_round_url,
        pile_url=lambda: reverse("care:rounds", query={"kind": kind.value, "state": "running"}),
        covers=("care.Round.due_on",),
        by="round__handler",
        place="person__place_path",
        person="person__uuid",
        sensitive="care",
        icon=icon,
    )


def _find_last_visits(people: Sequence[Person], viewer: Viewer, _now: datetime) -> Iterable[tuple[int, datetime]]:
    return (
        select_stops_where_resident_met(viewer)
        .filter(person__in=people)
        .values_list("person")
        .annotate(at=Max("noted_at"))
    )


def _build_visited_people_filter(viewer: Viewer, since: datetime | None) -> Q:
    rows = select_stops_where_resident_met(viewer)
    return Q(pk__in=(rows.filter(noted_at__gte=since) if since else rows).values("person"))


def _list_person_visiting_round_history(person: Person, viewer: Viewer, most: int) -> Iterator[HistoryItem]:
    rows = gate.filter_visible(Stop.objects.filter(person=person, noted_at__isnull=False), viewer, "list")
    for stop in rows.select_related("round").order_by("-noted_at", "-pk")[:most]:
        url = (
            reverse("care:round", args=[stop.round.uuid]) if viewer.can(CARE_PERMISSION, stop.round.place_path) else ""
        )
        what = stop.round.get_kind_display()
        stands = stop.get_outcome_display()
        yield HistoryItem(stop.noted_at or stop.round.made_at, what, stop.round.title, stands=str(stands), url=url)


def _list_personal_data_rows(person: Person) -> Iterator[personal_data.PersonalDataRow]:
    for stop in Stop.objects.filter(person=person).select_related("round").order_by("pk"):
        text = f"{stop.round.title} {stop.get_outcome_display()}".strip()
        yield personal_data.PersonalDataRow(
            stop.noted_at or stop.round.made_at, stop.round.get_kind_display(), text, str(_("帮扶"))
        )


def _merge_round_stop_outcomes(work: merging.MergeContext) -> None:
    """When merging two people on the same visiting round, copy a final outcome to the kept person."""
    for stop in Stop.objects.filter(person=work.other, outcome__in=SETTLED).order_by("pk"):
        hers = Stop.objects.filter(person=work.kept, round=stop.round_id).exclude(outcome__in=SETTLED)
        work.update_rows(hers, outcome=stop.outcome, noted_at=stop.noted_at, noted_by=stop.noted_by)


def _select_old_visiting_rounds(now: datetime, days: int) -> QuerySet[Round]:
    return Round.objects.filter(due_on__lt=to_local_date(retention.compute_retention_cutoff(now, days))).order_by("pk")


def register_visiting_rounds() -> None:
    """Register the policies, tasks, history, merging, personal data and retention of visiting rounds."""
    gate.register(Round, gate.PermissionPolicy(CARE_PERMISSION))
    gate.register(Stop, gate.PermissionPolicy(CARE_PERMISSION, "person__place_path"))
    tasks.register(*(_build_round_task_type(kind, *words) for kind, words in TASKS.items()))
    profile.register_visit_source("rounds", _find_last_visits, verb=CARE_PERMISSION, since=_build_visited_people_filter)
    history.register("rounds", _list_person_visiting_round_history, history.Topic.VISITS)
    merging.register("rounds", merging.MergeRules(moves=("care.Stop.person",), settle=_merge_round_stop_outcomes))
    personal_data.register(
        "rounds",
        _("走访和电话名单"),
        lines=_list_personal_data_rows,
        fates=lambda person: [personal_data.ErasureOutcome(Stop.objects.filter(person=person))],
        erase=lambda person, _by, _now: personal_data.ErasureResult(Stop.objects.filter(person=person).delete()[0]),
        covers=["care.Stop"],
        rank=56,
    )
    ground = _("事情办完就不该再留（个人信息保护法第十九条），天数是本地定的")
    retention.register(
        retention.RetentionCategory(
            "care.rounds", _("走访和电话名单"), TWO_YEARS, ground, _select_old_visiting_rounds, retention.delete_rows
        )
    )
