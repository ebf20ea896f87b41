"""Handing a matter to a body outside the installation, which a community alone does instead of escalating."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.matters import assign_matter_to_unit
from mulin.apps.voice.actions.transition import matter_transaction
from mulin.apps.voice.actions.unit_actions import make_commitment
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import UNANSWERED, Phase
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.refusals import require


def require_matter_referable(matter: Matter) -> None:
    """Refuse to refer a matter outside unless it is with the community's committee, and unanswered."""
    is_with_committee = matter.holder.kind == GroupKind.COMMITTEE
    require(is_with_committee and matter.phase in UNANSWERED, _("该事项已有单位在办理，不能再转外部门。"))


def refer_matter_outside(
    *, number: str, where: str, due: date, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Record to whom a matter was handed, as the committee's commitment to report the result by a day.

    The matter stays open, so its clock runs and its speakers judge the result.
    """
    with matter_transaction(number, "matter.open", by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return locked.matter
        require(where.strip(), _("请填写转办部门。"))
        require_matter_referable(locked.matter)

        # In these phases the committee holds the matter only because no unit is assigned: none was chosen yet, or the
        # chosen one declined. The committee is recorded as the assigned unit before it makes its commitment.
        if locked.matter.phase in {Phase.OPEN, Phase.RETURNED}:
            assign_matter_to_unit(number=number, unit=locked.matter.holder, by=by, now=now, on=on)
        locked.store_result(number)
        return make_commitment(
            number=number, what=f"已转{where.strip()}办理，社区跟进并反馈结果", due=due, by=by, now=now, on=on
        )
