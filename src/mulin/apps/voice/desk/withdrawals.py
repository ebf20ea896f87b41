"""The actions on the page of a matter whose speakers have all withdrawn."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.actions import withdrawals
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.withdrawals import require_matter_withdrawable
from mulin.apps.voice.rules.guards import require_matter_ended_as_withdrawn
from mulin.apps.voice.rules.matter import compute_matter_state_from_entries
from mulin.core.gate import Viewer
from mulin.core.records.writing import load_thread_entries
from mulin.core.workbench import Action


def _require_withdrawable(matter: Matter) -> None:
    entries = load_thread_entries(matter.thread)
    state = compute_matter_state_from_entries(entries)
    assert state is not None  # noqa: S101  a row is created only with an `opened` entry
    require_matter_withdrawable(matter, state, entries)


def build_withdrawal_actions(matter: Matter, by: Viewer, now: datetime) -> dict[str, Action]:
    """Return the actions that keep such a matter, end it, and take it up again."""
    number = matter.thread.number
    follow_up = partial(Action, group=_("跟进"))
    decision = partial(follow_up, intro="voice/withdrawal_decision.html")
    return {
        "keep": decision(
            pgettext("matter", "继续办理"),
            lambda _form: withdrawals.keep_withdrawn_matter(number=number, by=by, now=now),
            offered=matter.withdrawn_at is not None,
            success=_("已保存：继续办理，办理时限不变。"),
            buttons="voice/withdrawal_buttons.html",
            icon="check",
        ),
        "end_withdrawn": decision(
            _("按撤回结案"),
            lambda _form: withdrawals.end_withdrawn_matter(number=number, by=by, now=now),
            offered=not (matter.speaker_count or matter.follower_count),
            guard=partial(_require_withdrawable, matter),
            success=_("已按撤回结案。如有误，可“恢复办理”。"),
            buttons="voice/withdrawal_buttons.html",
            icon="flag",
        ),
        "take_up": follow_up(
            _("恢复办理"),
            lambda _form: withdrawals.take_up_withdrawn_matter(number=number, by=by, now=now),
            guard=partial(require_matter_ended_as_withdrawn, matter.outcome),
            note=_("原承办单位须重新签收，结案期间不计入办理时限。已撤回的诉求不随之恢复。"),
            success=_("已恢复办理。"),
            icon="rotate-ccw",
            frequent=True,
        ),
    }
