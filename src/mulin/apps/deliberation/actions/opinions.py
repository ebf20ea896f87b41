"""Recording the opinions given at a hearing and the answer to each.

`number` is the meeting's register number. `act` is the uuid of the submission, by which a repeated one is recognised
(`room.is_replay`). `at` is when the action took place in the room, if that was not `now`.
"""

from __future__ import annotations

from datetime import date, datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.actions.room_transaction import LONGEST_GIST, room_transaction
from mulin.apps.deliberation.models import Opinion
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.models import Sealed
from mulin.core.records.sealed_texts import redact_sealed_texts
from mulin.core.refusals import Refusal


def record_opinion(
    *,
    number: str,
    item: int,
    seat: UUID,
    side: str,
    text: str,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Opinion:
    """Record an attendee's opinion on an agenda item; the text is stored erasably, outside the register."""
    clean_text = clean_long_text(text, LONGEST_GIST)
    if not clean_text:
        raise Refusal(_("请填写意见内容。"))

    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            room.apply_entry(
                "opinion_given",
                {"item": item, "seat": str(seat), "side": side, "text": room.store_erasable_text(clean_text)},
            )
        # Applying the entry creates the `Opinion` row, with `room.act` as its uuid.
        return Opinion.objects.get(uuid=room.act)


def answer_opinion(
    *,
    number: str,
    opinion: UUID,
    answer: str,
    reason: str,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
    on: date | None = None,
    corrects: bool = False,
) -> Opinion:
    """Record whether an opinion is adopted, partly adopted or refused, and why.

    Every opinion must be answered before the resolution is posted. With `corrects`, an answer replaces the last.
    """
    clean_reason = clean_long_text(reason, LONGEST_GIST)
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            payload = {"opinion": str(opinion), "answer": answer, "reason": clean_reason}
            verb = "opinion_answer_corrected" if corrects else "opinion_answered"
            room.apply_entry(verb, payload | build_day_fact(on, room.at))
            notifying.notify_opinion_answered(Opinion.objects.get(uuid=opinion), now)
        return Opinion.objects.get(uuid=opinion)


def strike_opinion(*, number: str, opinion: UUID, by: Viewer, now: datetime) -> None:
    """Strike out an opinion that was recorded wrongly. Its words are erased, as no speaker could ask for that later."""
    with room_transaction(number, by=by, now=now) as room:
        opinions_before = room.state.opinions
        room.apply_entry("opinion_struck", {"opinion": str(opinion)})
        words = Sealed.objects.get(uuid=opinions_before[str(opinion)].text)
        redact_sealed_texts([(room.thread, words)], by=by, now=now)
