"""What the office has asked of the communities (街道下发), for the page 各社区 and the meeting's paper."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.queries import COUNTED, OfficeRequests, count_office_requests, list_awaited_circulars
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.queries import is_community_alone
from mulin.core.worklog.periods import Period

_LOOKING_AHEAD = timedelta(days=7)
_MOST_LISTED = 3  # more would not fit on the paper's one page


@dataclass(frozen=True)
class AskedWork:
    """The figures of a period, and the circulars that are awaited within the coming week."""

    figures: OfficeRequests
    due_soon: Sequence[Circular]
    answer_states: Sequence[tuple[int, str]]  # each with its circular's primary key

    @property
    def sentence(self) -> str:
        """The figures in words."""
        if not self.figures.sent:
            return _("本期没有下发。")
        wording = _("本期下发 %(sent)s 件，其中要回复或填表的 %(asking)s 件，只给了不到 3 个工作日的 %(rushed)s 件。")
        return wording % self.figures._asdict()

    @property
    def listed(self) -> Sequence[Circular]:
        """The circulars that are named."""
        return self.due_soon[:_MOST_LISTED]

    @property
    def closing(self) -> str:
        """How many more are due, or ""."""
        rest_count = len(self.due_soon) - len(self.listed)
        sentence = ngettext("另有 %(n)s 件未列出。", "另有 %(n)s 件未列出。", rest_count)
        return sentence % {"n": rest_count} if rest_count else ""

    def _describe_due_circular(self, circular: Circular) -> str:
        states = [state for circular_id, state in self.answer_states if circular_id == circular.pk]
        return _("%(title)s（%(day)s截止，%(asked)s 个中已报送 %(submitted)s 个）") % {
            "title": circular.title,
            "day": format_short_date(circular.due_on or circular.last_day),
            "asked": len(states),
            "submitted": states.count(Answer.State.SUBMITTED),
        }

    @property
    def sentences(self) -> list[str]:
        """The paper's paragraph: the figures, and what is due."""
        titles = _("、").join(map(self._describe_due_circular, self.listed))
        deadlines = _("未来 7 天到期的：%(titles)s。") % {"titles": titles} if titles else ""
        return list(filter(None, (self.sentence, deadlines, self.closing)))


def build_asked_work(viewer: Viewer, period: Period, today: date) -> AskedWork | None:
    """Count what was sent in a period, and list what is due in the week from today; a lone community has neither."""
    if is_community_alone():
        return None

    awaited = list_awaited_circulars(viewer, today)
    due_soon = [
        circular for circular in awaited if circular.due_on and today <= circular.due_on <= today + _LOOKING_AHEAD
    ]
    answer_states = Answer.objects.filter(COUNTED, circular__in=due_soon).values_list("circular", "state")
    return AskedWork(count_office_requests(period.first, period.last), due_soon, list(answer_states))
