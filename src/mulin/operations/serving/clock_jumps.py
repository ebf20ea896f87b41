"""Doubting the clock, at each start and every minute after it.

Time-driven changes cannot be undone: evaluation periods close, days are sealed, old rows are deleted. So they wait
after a jump, until the clock is put right or somebody confirms the date. Sleep is no jump, as the uptime goes on.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from django.conf import settings

from mulin.core.clock import HALF_DAY, JUMP_THRESHOLD, LONG_WEEKEND, ClockState, load_clock_state, save_clock_state
from mulin.core.records.misdating import Redating, estimate_right_time
from mulin.core.records.models import Day, Entry, Once

_CONFIRMATION_KEY = "clock:confirmed"


def record_date_confirmation(actor: str, now: datetime) -> None:
    """Believe the clock from now on: this machine's pages at once, and every server's worker within a minute."""
    Once.objects.update_or_create(key=_CONFIRMATION_KEY, defaults={"result": actor, "at": now})
    save_clock_state(ClockState(trusted_at=now, estimate=now, confirmed_at=now))


def _find_last_seal_time() -> datetime | None:
    return Day.objects.order_by("-date").values_list("sealed_at", flat=True).first()


def _build_first_state(now: datetime) -> ClockState:
    """Return what the database knows of the time, after an installation, an upgrade or a restore.

    A seal is the better witness, because entries are also written under a doubted date.
    """
    last_time = _find_last_seal_time() or Entry.objects.order_by("-seq").values_list("at", flat=True).first() or now
    return ClockState(trusted_at=last_time, estimate=last_time)


def _catch_up_with_register(state: ClockState) -> ClockState:
    """Keep new stamps after the last entries, which a note precedes by a minute and a restored seal by a day."""
    plausible_entries = Entry.objects.filter(at__lte=state.estimate + LONG_WEEKEND)
    last_entry_at = plausible_entries.order_by("-seq").values_list("at", flat=True).first()
    return replace(state, estimate=max(state.estimate, last_entry_at or state.estimate))


def _load_state_at_start(now: datetime) -> ClockState:
    state = load_clock_state() or _build_first_state(now)

    if state.doubted_at is None:
        return _catch_up_with_register(state) if state.is_behind(now) else state

    # Even a clock with the wrong year tells how long the machine was off, unless it was put right meanwhile.
    may_be_put_right = state.is_behind(state.doubted_at) and not state.is_behind(now)
    if not may_be_put_right and timedelta() < now - state.doubted_at <= LONG_WEEKEND:
        return replace(state, estimate=state.estimate + (now - state.doubted_at))
    return state


def _find_stamp_ahead(state: ClockState, now: datetime) -> Redating | None:
    """Return the last time that was recorded, with what it should have been, if that lies ahead of the clock."""
    wrong_time = max(state.estimate, state.doubted_at or state.estimate)
    if wrong_time <= now + HALF_DAY:
        return None

    right_time = estimate_right_time(wrong_time, latest=now)
    is_estimate_sound = state.estimate <= now + HALF_DAY  # it is not if somebody confirmed the wrong date
    return Redating(wrong_time, min(max(right_time, state.estimate), now) if is_estimate_sound else right_time)


def _is_vouched_for(state: ClockState, confirmed_at: datetime | None, now: datetime) -> bool:
    """Return whether a new confirmation, or a seal that another server made meanwhile, agrees with the clock."""
    witnesses = []
    if confirmed_at and confirmed_at != state.confirmed_at:
        witnesses.append(confirmed_at)

    sealed_at = _find_last_seal_time()
    if sealed_at and sealed_at > state.trusted_at:
        witnesses.append(sealed_at)

    return any(not ClockState(trusted_at=moment, estimate=moment).is_doubted(now) for moment in witnesses)


class ClockJumpDetector:
    """A detector of clock jumps, which compares the clock with its last believed reading and the uptime since."""

    def __init__(self) -> None:
        self.last: tuple[ClockState, float] | None = None  # the latest state, and the uptime then
        self.jumped = False  # whether the latest call of `is_clock_trusted` distrusted the clock
        self.may_have_misdated = True  # since a start or a doubt, until the worker has looked for such records
        self.last_stamp: Redating | None = None  # the last wrong time that was given out, for that search
        self.behind_since: datetime | None = None  # the first estimate that stood in for the clock in this run

    def is_clock_trusted(self, now: datetime, *, uptime: float) -> bool:
        """Return whether the time is plausible enough to act on, and note it; the worker calls this once a minute.

        `uptime` is in seconds and includes sleep.
        """
        if settings.MULIN_MODE == "demo":  # it has a clock of its own, and nothing to lose
            return True

        state = self._advance_state(now, uptime)
        confirmed_at = Once.objects.filter(key=_CONFIRMATION_KEY).values_list("at", flat=True).first()
        self.jumped = state.is_doubted(now) and not _is_vouched_for(state, confirmed_at, now)
        self._note_wrong_stamps(state, now)
        if self.jumped:
            state = replace(state, doubted_at=now, confirmed_at=confirmed_at)
        else:
            state = ClockState(trusted_at=now, estimate=now, confirmed_at=confirmed_at)

        self.last = state, uptime
        save_clock_state(state)
        return not self.jumped

    def _note_wrong_stamps(self, state: ClockState, now: datetime) -> None:
        if self.jumped:
            self.may_have_misdated = True
            if state.is_behind(now):
                self.behind_since = self.behind_since or state.estimate
            return

        # The estimate has kept pace with the uptime, so all of this run's stamps lag by what it lags now.
        if self.behind_since and now - state.estimate > HALF_DAY:
            self.last_stamp = Redating(state.estimate, now, since=self.behind_since)
        else:
            self.last_stamp = _find_stamp_ahead(state, now) or self.last_stamp
        self.behind_since = None
        if self.last_stamp:
            self.may_have_misdated = True

    def _advance_state(self, now: datetime, uptime: float) -> ClockState:
        if self.last is None:
            return _load_state_at_start(now)

        state, last_uptime = self.last
        state = replace(state, estimate=state.estimate + timedelta(seconds=uptime - last_uptime))

        # No weekend can lie between two minutes of a running machine.
        if state.doubted_at is None and now - state.estimate > JUMP_THRESHOLD:
            return replace(state, doubted_at=now)
        return state
