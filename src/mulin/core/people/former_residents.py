"""Residents who have moved away and go on helping or taking part under their own record.

They stay off the roll, and count as present wherever a guest would. What says so is their consent to
`Purpose.TAKING_PART`, which also covers keeping their record and contacting them.
"""

from __future__ import annotations

from datetime import date

from django.db.models import Q

from mulin.core.people.models.residents import select_people_taking_part_after_move
from mulin.core.people.rules.presence import build_presence_filter

CONSENT_WORDING = "迁出后继续参加社区的志愿服务和活动，社区可为此保存我的档案并联系我。"


def build_taking_part_filter(on: date | None = None, column: str = "") -> Q:
    """Return `build_presence_filter` for what is open to guests too."""
    takes_part_after_move = Q(**{f"{column or 'pk'}__in": select_people_taking_part_after_move()})
    return build_presence_filter(on, column) | takes_part_after_move
