"""Spreadsheet exports of the time bank's cards, help, teams and applications."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.timebank.models import Account, Application, Help, Holder
from mulin.apps.timebank.queries import totals
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group
from mulin.core.places.queries import get_community_title

STATUS = {"open": "在用", "frozen": "暂停了", "closed": "注销了"}


def export_card_rows(rows: QuerySet[Holder]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per time-bank card, with its balance."""
    yield "卡号", "姓名", "社区", "存着几分钟", "在不在用", "哪天开的"

    holders = list(rows.select_related("person"))
    accounts = {account.pk: account for account in Account.objects.filter(pk__in=rows.values("account"))}
    for holder in holders:
        account = accounts[holder.account]
        yield (
            str(holder.number),
            holder.person.name,
            get_community_title(holder.place_path),
            account.posted,
            STATUS.get(account.status, account.status),
            to_local_date(holder.opened_at),
        )


def export_help_rows(rows: QuerySet[Help]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per session of help: helper, recipient, service and minutes."""
    yield "谁去帮", "帮谁", "帮什么忙", "社区", "约在", "开始", "结束", "几分钟", "到哪一步"
    for help_session in rows.iterator(chunk_size=500):
        yield (
            help_session.helper.name if help_session.helper else "",
            help_session.served.name if help_session.served else "",
            help_session.get_service_display(),
            get_community_title(help_session.place_path),
            None if help_session.is_untimed else help_session.planned_from,
            help_session.known_start,
            help_session.known_end,
            help_session.minutes or "",
            help_session.status_label,
        )


def export_national_report_rows(rows: QuerySet[Help]) -> Iterator[tuple[object, ...]]:
    """Yield the rows to enter in the national volunteer system; they omit who was helped."""
    yield "志愿者", "服务内容", "开始", "结束", "几分钟", "以前录过几分钟", "记录单位", "保险"
    for help_session in rows.iterator(chunk_size=500):
        yield (
            help_session.helper.name if help_session.helper else "",
            help_session.get_service_display(),
            help_session.known_start,
            help_session.known_end,
            help_session.minutes if help_session.state == Help.State.CREDITED else 0,
            help_session.reported or "",
            get_community_title(help_session.place_path),
            help_session.insurance,
        )


def export_team_rows(rows: QuerySet[Group], year: int) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per volunteer team, with its totals for a year."""
    yield "义工队", "哪里的", "几位队员", f"{year} 年帮了几次", f"{year} 年帮了几分钟"
    for team, member_count, total in totals.compute_team_totals(year, rows):
        yield team.title, team.place.title, member_count, total.times, total.minutes


def export_application_rows(rows: QuerySet[Application]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per card application, with its decision."""
    yield "姓名", "社区", "申请什么", "几分钟", "怎么说的", "哪天申请的", "到哪一步", "哪天定的", "为什么不同意"
    for application in rows.iterator(chunk_size=500):
        yield (
            application.person.name,
            get_community_title(application.place_path),
            application.get_kind_display(),
            application.minutes or "",
            application.words,
            to_local_date(application.asked_at),
            application.get_state_display(),
            to_local_date(application.decided_at) if application.decided_at else "",
            application.why,
        )
