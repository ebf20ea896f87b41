"""The retention period of the names of an election's voters, counting staff and box custodians."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.models import Custody, Election, Objection, Seat, Voter
from mulin.apps.election.personal_data import CustodyData, ObjectionData, SeatData, VoterData
from mulin.apps.election.policies import ENDED_PHASES
from mulin.core.gate import SYSTEM
from mulin.core.meetings.personal_data import ERASED_NAME
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention
from mulin.core.records.retention_laws import VILLAGES_EXEMPT


def _list_expired_elections(now: datetime, days: int) -> QuerySet[Election]:
    voters = Voter.objects.filter(election=OuterRef("pk")).exclude(name=ERASED_NAME)
    seats = Seat.objects.filter(table__election=OuterRef("pk")).exclude(name=ERASED_NAME)
    old_elections = Election.objects.filter(
        phase__in=ENDED_PHASES, starts_at__lt=retention.compute_retention_cutoff(now, days)
    )
    return (
        old_elections.filter(Exists(voters) | Exists(seats))
        .exclude(build_village_filter("place__path"))
        .select_related("thread")
        .order_by("pk")
    )


def _erase_election_names(rows: Sequence[Election], now: datetime) -> int:
    ObjectionData().remove(Objection.objects.filter(election__in=rows), SYSTEM, now)
    VoterData().remove(Voter.objects.filter(election__in=rows), SYSTEM, now)
    SeatData().remove(Seat.objects.filter(table__election__in=rows), SYSTEM, now)
    CustodyData().remove(Custody.objects.filter(box__election__in=rows), SYSTEM, now)
    return len(rows)


def register_retention() -> None:
    retention.register(
        retention.RetentionCategory(
            name="election.names",
            title=_("选民名单和计票人员"),
            days=retention.FOREVER,
            source=_("选举文件永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对"),
            due=_list_expired_elections,
            remove=_erase_election_names,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        )
    )
