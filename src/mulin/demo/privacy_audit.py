"""The demo's yearly audit of minors' data, which the sub-district office has filed before it could be overdue."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime, timedelta

from mulin.apps.privacy import actions
from mulin.apps.privacy.models import SheetKind
from mulin.core.dates import start_of_day, to_local_date
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext

ANSWERS = {
    "consent": "抽查了课程报名表，不满十四周岁的都有监护人签字。",
    "need": "只登记姓名、出生年份和监护人电话，到期的已删除。",
    "access": "逐一核对了账号和权限，没有多余的授权。",
    "incidents": "没有泄露，也没有投诉。",
    "result": "符合要求。纸质报名表改为上锁保管。",
}


def seed_yearly_audit(stage: DemoContext) -> Iterator[datetime]:
    """Have the audit written, approved and filed on 20 December of last year."""
    day = date(TODAY.year - 1, 12, 20)
    yield (now := start_of_day(day) + timedelta(hours=10))
    author = stage.staff.get_office_member(turn=1)
    sheet = actions.create_compliance_sheet(
        kind=SheetKind.AUDIT, subject="未成年人个人信息", year=day.year, answers=ANSWERS, by=author, now=now
    )

    yield (now := now + timedelta(hours=5))
    approver = stage.staff.get_office_member(turn=2)
    actions.approve_or_return_compliance_sheet(uuid=sheet.uuid, approved=True, note="", by=approver, now=now)
    actions.record_audit_filing(uuid=sheet.uuid, authority="区网信办", on=to_local_date(now), by=author, now=now)
    stage.action_count += 3
