"""The source and time of a unit's answer that a worker records for it; the source is never stored as a name."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.refusals import Refusal

UNIT_ROLES: dict[str, str | Promise] = {
    "head": gettext_lazy("负责人"),
    "duty": gettext_lazy("值班人员"),
    "handler": gettext_lazy("经办人员"),
}
CLOCK_SKEW = timedelta(minutes=5)  # clocks differ


@dataclass(frozen=True)
class RelayedAnswer:
    """Who in a unit gave an answer that a worker recorded for it, an account (`login:…`) or a role, and when."""

    by: str
    at: datetime

    def build_payload(self, now: datetime) -> dict[str, dict[str, str]]:
        """Return the entry payload for a relayed answer; refuse a time in the future."""
        if self.at > now + CLOCK_SKEW:
            raise Refusal(_("单位答复时间不能晚于当前时间。"))
        return {"relayed": {"by": self.by, "at": self.at.isoformat()}}
