"""Tasks of care workers; their texts name helpers, and name recipients only with a logged access."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast, Coalesce, Greatest
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import URGENT, Assessment, FollowUp, Helper, Pair
from mulin.apps.care.policies import CONFIRM, TRUST, VERB
from mulin.apps.care.queries import due, near, pairs, stand_ins, week
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import owed
from mulin.core.records.days import to_local_date
from mulin.core.records.owed import TaskType

HELPER, NOTICE = "helper__person__name", timedelta(days=14)
HOME: dict[str, Any] = {"place": "person__place_path", "person": "person__uuid", "sensitive": "care"}
OF_PAIR: dict[str, Any] = HOME | {"place": "pair__person__place_path", "person": "pair__person__uuid"}


def _after(days: int) -> Callable[[date], date]:
    return lambda day: day + timedelta(days=days)


def _page(name: str, action: str = "") -> Callable[[str], str]:
    return lambda key: reverse(f"care:{name}", args=[UUID(key)], query={"do": action} if action else None)


def _name_helper(task: owed.Task, _today: date) -> owed.Task:
    return replace(task, text=_("帮扶人%(name)s") % {"name": task.text})


def _list(name: str) -> Callable[[str], str]:
    return lambda _key: reverse(f"care:{name}")


def _follow_ups(name: str, title: str | Promise, which: Q, *, urgent: bool = False) -> TaskType:
    """Build a task type for follow-ups; colleagues see them too, so that none waits for an absent assignee."""
    waits = which & Q(done_at=None)
    return TaskType(
        name,
        title,
        VERB,
        lambda viewer, _now: gate.filter_visible(FollowUp.objects.filter(waits), viewer, "list"),
        day="raised_at",
        text="kind",
        key="uuid",
        url=_page("follow_up"),
        refine=lambda task, _today: replace(task, text=str(FollowUp.Kind(task.text).label)),
        by="owner__uuid",
        whose="named",
        urgent=urgent,
        shortcuts=((_("帮扶人"), "#contacts"), (_("填结果"), "?do=finish")) if urgent else (),
        **OF_PAIR,
    )


def _alone_since() -> Greatest:
    """Return an SQL expression for the later of a resident's assessment date and the last pair's end."""
    ended = Pair.objects.filter(person=OuterRef("person"), began_at__isnull=False, ended_at__isnull=False)
    # Cast to text, so that a date and a datetime can be compared.
    last = Cast(Subquery(ended.order_by("-ended_at").values("ended_at")[:1]), TextField())
    assessed = Cast("assessed_on", TextField())
    return Greatest(assessed, Coalesce(last, assessed))


def _lapsing(viewer: Viewer, now: datetime) -> QuerySet[Assessment]:
    rows = Assessment.objects.filter(
        viewer.build_scope_filter(VERB, HOME["place"]), ended_at=None, person__left_on=None
    )
    return rows.filter(expires_on__lte=to_local_date(now) + NOTICE)


def _paused(viewer: Viewer, now: datetime) -> QuerySet[Assessment]:
    here = viewer.build_scope_filter(VERB, HOME["place"])
    return due.paused().filter(here, person__left_on=None, paused_until__lte=to_local_date(now))


def _untrained(viewer: Viewer, now: datetime) -> QuerySet[Helper]:
    helping = Exists(Pair.objects.filter(helper=OuterRef("pk"), state=Pair.State.ACTIVE))
    rows = Helper.objects.filter(viewer.build_scope_filter(VERB, HOME["place"]), helping)
    return rows.filter(trained_until__lte=to_local_date(now) + NOTICE)


def register() -> None:
    owed.register(
        _follow_ups("care.danger", _("立即核实"), Q(kind__in=URGENT), urgent=True),
        _follow_ups("care.follow_up", _("跟进帮扶"), ~Q(kind__in=[*URGENT, FollowUp.Kind.FOUND])),
        # Apart from the others, so that a pile of these does not hide a death.
        _follow_ups("care.found", _("了解情况"), Q(kind=FollowUp.Kind.FOUND)),
        TaskType(
            "care.alone",
            _("安排帮扶人"),
            VERB,
            lambda viewer, _now: pairs.alone(viewer),
            day=_alone_since(),
            due=_after(7),
            text=Value(""),
            key="uuid",
            url=lambda _key: f"{reverse('care:desk')}?show={pairs.ALONE}",
            pile_url=partial(reverse, "care:desk", query={"show": pairs.ALONE}),
            by="assessed_by",
            **HOME,
        ),
        TaskType(
            "care.answers",
            _("征求结对意见"),
            VERB,
            lambda viewer, _now: pairs.arranged(viewer).filter(state=Pair.State.PROPOSED),
            day="made_at",
            due=_after(7),
            text=HELPER,
            refine=_name_helper,
            key="uuid",
            url=_page("pair"),
            pile_url=partial(reverse, "care:answers"),
            by="run__made_by",
            **HOME,
        ),
        TaskType(
            "care.stand_in",
            _("安排替班"),
            VERB,
            lambda viewer, now: stand_ins.uncovered(pairs.arranged(viewer), to_local_date(now)),
            day="helper__away_from",
            text=HELPER,
            refine=_name_helper,
            key="uuid",
            url=_page("stand_in"),
            by="run__made_by",
            **HOME,
        ),
        TaskType(
            "care.visit",
            _("安排走访"),
            VERB,
            lambda viewer, now: week.due(viewer, to_local_date(now)),
            day="next_due",
            text=HELPER,
            refine=_name_helper,
            key="uuid",
            url=_page("pair", "plan"),
            pile_url=partial(reverse, "care:week"),
            by="run__made_by",
            covers=("care.Pair.next_due",),
            **HOME,
        ),
        TaskType(
            "care.slip",
            _("录入走访回条"),
            VERB,
            week.on_paper,
            day="starts_at",
            due=_after(6),
            text=f"pair__{HELPER}",
            refine=_name_helper,
            key="uuid",
            url=_list("slips"),
            pile_url=partial(reverse, "care:slips"),
            by="planned_by",
            **OF_PAIR,
        ),
        TaskType(
            "care.confirm",
            _("核实走访"),
            CONFIRM,
            lambda viewer, _now: pairs.to_confirm(viewer),
            day="ended_at",
            due=_after(3),
            text=f"pair__{HELPER}",
            refine=_name_helper,
            key="uuid",
            url=_list("confirming"),
            pile_url=partial(reverse, "care:confirming"),
            by="planned_by",
            **OF_PAIR,
        ),
        TaskType(
            "care.assess",
            _("重新评估"),
            VERB,
            _lapsing,
            day="expires_on",
            text=Value(""),
            key="person__uuid",
            url=_page("person", "assess"),
            by="assessed_by",
            covers=("care.Assessment.expires_on",),
            **HOME,
        ),
        TaskType(
            "care.paused",
            _("询问是否恢复走访"),
            VERB,
            _paused,
            day="paused_until",
            text=Value(""),
            key="person__uuid",
            url=_page("person"),
            by="assessed_by",
            covers=("care.Assessment.paused_until",),
            **HOME,
        ),
        TaskType(
            "care.training",
            _("安排帮扶人培训"),
            VERB,
            _untrained,
            day="trained_until",
            text=Value(""),
            key="person__uuid",
            url=_page("person", "enlist"),
            by="added_by",
            covers=("care.Helper.trained_until",),
            **HOME,
        ),
        TaskType(
            "care.ask",
            _("回电居民"),
            VERB,
            lambda viewer, _now: near.open_asks(viewer),
            day="asked_at",
            due=_after(1),
            text="contact__name",
            key="uuid",
            url=_list("asks"),
            pile_url=partial(reverse, "care:asks"),
            **HOME,
        ),
        TaskType(
            "care.emergency",
            _("复核紧急调阅"),
            TRUST,
            lambda viewer, _now: near.to_look_at(viewer),
            day="until",
            text=Value(""),
            key="uuid",
            url=_page("opened"),
            by="opened_by",
            covers=("care.Emergency.until",),
            **HOME,
        ),
    )
