"""Tasks of those who arrange help. They name workers and helpers, never who needs help."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast, Coalesce, Greatest
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.models import URGENT, Assessment, FollowUp, Helper, Pair
from mulin.apps.care.policies import CONFIRM, TRUST, VERB
from mulin.apps.care.queries import near, pairs, stand_ins, week
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.records import owed
from mulin.core.records.days import local_day
from mulin.core.records.owed import Kind

HELPER, NOTICE = "helper__person__name", timedelta(days=14)
HOME, OF_PAIR = "person__place_path", "pair__person__place_path"


def _after(days: int) -> Callable[[date], date]:
    return lambda day: day + timedelta(days=days)


def _page(name: str) -> Callable[[str], str]:
    return lambda key: reverse(f"care:{name}", args=[UUID(key)])


def _list(name: str) -> Callable[[str], str]:
    return lambda _key: reverse(f"care:{name}")


def _follow_ups(name: str, title: str | Promise, which: Q, *, urgent: bool = False) -> Kind:
    """Colleagues see them too, under the owner's name, so that none waits for somebody who is ill."""
    waits = which & Q(done_at=None)
    return Kind(
        name,
        title,
        VERB,
        lambda viewer, _now: gate.visible(FollowUp.objects.filter(waits), viewer, "list"),
        day="raised_at",
        text="kind",
        key="uuid",
        url=_page("follow_up"),
        refine=lambda task, _today: replace(task, text=str(FollowUp.Kind(task.text).label)),
        by="owner__uuid",
        whose="named",
        urgent=urgent,
        place=OF_PAIR,
    )


def _alone_since() -> Greatest:
    """Since she was assessed, or since her last helper stopped. As text, a day and a moment compare."""
    ended = Pair.objects.filter(person=OuterRef("person"), began_at__isnull=False, ended_at__isnull=False)
    last = Cast(Subquery(ended.order_by("-ended_at").values("ended_at")[:1]), TextField())
    assessed = Cast("assessed_on", TextField())
    return Greatest(assessed, Coalesce(last, assessed))


def _lapsing(viewer: Viewer, now: datetime) -> QuerySet[Assessment]:
    rows = Assessment.objects.filter(viewer.scope(VERB, HOME), ended_at=None, person__left_on=None)
    return rows.filter(expires_on__lte=local_day(now) + NOTICE)


def _untrained(viewer: Viewer, now: datetime) -> QuerySet[Helper]:
    helping = Exists(Pair.objects.filter(helper=OuterRef("pk"), state=Pair.State.ACTIVE))
    rows = Helper.objects.filter(viewer.scope(VERB, HOME), helping)
    return rows.filter(trained_until__lte=local_day(now) + NOTICE)


def register() -> None:
    """Name the kinds."""
    owed.register(
        _follow_ups("care.danger", _("马上去问：帮扶的人家可能出事了"), Q(kind__in=URGENT), urgent=True),
        _follow_ups("care.follow_up", _("跟进结对和走访里的事"), ~Q(kind__in=[*URGENT, FollowUp.Kind.FOUND])),
        # Apart from the others, so that a pile of these does not hide a death.
        _follow_ups("care.found", _("问清走访时说的事"), Q(kind=FollowUp.Kind.FOUND)),
        Kind(
            "care.alone",
            _("给还没有人的一户找帮扶人"),
            VERB,
            lambda viewer, _now: pairs.alone(viewer),
            day=_alone_since(),
            due=_after(7),
            text=Value(""),
            key="uuid",
            url=lambda _key: f"{reverse('care:desk')}?show={pairs.ALONE}",
            by="assessed_by",
            place=HOME,
        ),
        Kind(
            "care.answers",
            _("问双方愿不愿意结对"),
            VERB,
            lambda viewer, _now: pairs.arranged(viewer).filter(state=Pair.State.PROPOSED),
            day="made_at",
            due=_after(7),
            text=HELPER,
            key="uuid",
            url=_page("pair"),
            by="run__made_by",
            place=HOME,
        ),
        Kind(
            "care.stand_in",
            _("给请假的帮扶人找替班"),
            VERB,
            lambda viewer, now: stand_ins.uncovered(pairs.arranged(viewer), local_day(now)),
            day="helper__away_from",
            text=HELPER,
            key="uuid",
            url=_page("stand_in"),
            by="run__made_by",
            place=HOME,
        ),
        Kind(
            "care.visit",
            _("约下一次走访"),
            VERB,
            lambda viewer, now: week.due(viewer, local_day(now)),
            day="next_due",
            text=HELPER,
            key="uuid",
            url=_page("pair"),
            by="run__made_by",
            covers=("care.Pair.next_due",),
            place=HOME,
        ),
        Kind(
            "care.slip",
            _("录走访回条"),
            VERB,
            week.on_paper,
            day="starts_at",
            due=_after(6),
            text=f"pair__{HELPER}",
            key="uuid",
            url=_list("slips"),
            by="planned_by",
            place=OF_PAIR,
        ),
        Kind(
            "care.confirm",
            _("核实走访"),
            CONFIRM,
            lambda viewer, _now: pairs.to_confirm(viewer),
            day="ended_at",
            due=_after(3),
            text=f"pair__{HELPER}",
            key="uuid",
            url=_list("confirming"),
            by="planned_by",
            place=OF_PAIR,
        ),
        Kind(
            "care.assess",
            _("重新评估一户"),
            VERB,
            _lapsing,
            day="expires_on",
            text=Value(""),
            key="person__uuid",
            url=_page("person"),
            by="assessed_by",
            covers=("care.Assessment.expires_on",),
            place=HOME,
        ),
        Kind(
            "care.training",
            _("请帮扶人再培训"),
            VERB,
            _untrained,
            day="trained_until",
            text="person__name",
            key="person__uuid",
            url=_page("person"),
            by="added_by",
            covers=("care.Helper.trained_until",),
            place=HOME,
        ),
        Kind(
            "care.ask",
            _("联系等回音的居民"),
            VERB,
            lambda viewer, _now: near.open_asks(viewer),
            day="asked_at",
            due=_after(1),
            text="contact__name",
            key="uuid",
            url=_list("asks"),
            place=HOME,
        ),
        Kind(
            "care.emergency",
            _("复看一次紧急查看"),
            TRUST,
            lambda viewer, _now: near.to_look_at(viewer),
            day="until",
            text=Value(""),
            key="uuid",
            url=_page("opened"),
            by="opened_by",
            covers=("care.Emergency.until",),
            place=HOME,
        ),
    )
