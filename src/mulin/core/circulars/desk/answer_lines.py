"""An answer as pages show it: its state, its day, and what it holds."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.circulars.kinds import Figures, get_circular_kind
from mulin.core.circulars.models import Answer, Circular, File
from mulin.core.gate import Viewer

STATE_STYLES: dict[str, str] = {
    Answer.State.UNREAD: "state",
    Answer.State.READ: "state state--doing",
    Answer.State.SUBMITTED: "state state--sent",
    Answer.State.RETURNED: "state state--back",
}


@dataclass(frozen=True)
class AnswerLine:
    """An answer with the name of whoever changed it last; it has `figures` if it has submitted rows."""

    answer: Answer
    name: str
    figures: Figures | None
    files: Sequence[File]

    @property
    def style(self) -> str:
        """The class of the state's mark."""
        return STATE_STYLES[self.answer.state]

    @property
    def changed_at(self) -> datetime | None:
        """When it was last submitted, taken back, returned or edited."""
        moments = (self.answer.changed_at, self.figures.changed_at if self.figures else None)
        return max(filter(None, moments), default=None)

    @property
    def outcome(self) -> str:
        """What the answer says, where that is not a number of rows."""
        answer = self.answer
        if answer.state == Answer.State.RETURNED:
            return answer.returned_for
        if not answer.is_submitted:
            return _("报送后已撤回") if answer.changed_at else ""
        if answer.is_nil:
            return _("无此情况")
        return "" if answer.circular.asks_for_rows else _("已办好")

    @property
    def remarks(self) -> list[str]:
        """What the office should know of a submitted answer."""
        answer = self.answer
        if not answer.is_submitted:
            return []

        remarks = []
        if self.figures and self.figures.gap_count:
            remarks.append(_("%(n)s 格没填") % {"n": self.figures.gap_count})
        if self.figures and self.figures.remark:
            remarks.append(self.figures.remark)
        if answer.told_by:
            remarks.append(_("%(told_by)s告知，%(name)s代录") % {"told_by": answer.told_by, "name": self.name})
        if answer.place.successor_id:
            remarks.append(_("已并入%(place)s，请留意是否重复") % {"place": answer.community.title})
        return remarks


def load_answer_lines(circular: Circular, answers: Sequence[Answer], viewer: Viewer) -> list[AnswerLine]:
    """Look up the names, figures and files of some answers to one circular at once."""
    names = get_public_actor_names(answer.changed_by for answer in answers)
    submitted_answers = [answer for answer in answers if answer.is_submitted]
    answers_with_rows = [answer for answer in submitted_answers if not answer.is_nil]
    figures = get_circular_kind(circular.kind).measure_answers(answers_with_rows, viewer) if answers_with_rows else {}

    files = defaultdict[int | None, list[File]](list)
    for file in File.objects.filter(answer__in=submitted_answers).defer("content").order_by("pk"):
        files[file.answer_id].append(file)

    return [
        AnswerLine(answer, names.get(answer.changed_by, ""), figures.get(answer.pk), files[answer.pk])
        for answer in answers
    ]
