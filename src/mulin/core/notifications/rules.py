"""When notifications are sent. Defaults: none at night, digests at six in the evening, weekly ones on Fridays."""

from __future__ import annotations

from datetime import datetime, time, timedelta

from mulin.core.dates import ZONE, to_local_date
from mulin.core.notifications.models import Pace

# quiet from nine in the evening to eight in the morning
MORNING = time(8, 0)
NIGHT = time(21, 0)
DIGEST = time(18, 0)
FRIDAY = 4
# Growing pauses give a failed gateway time to recover.
RETRY_DELAYS = tuple(timedelta(minutes=minutes) for minutes in (2, 10, 50, 240))
FIRST_RECEIPT_CHECK = timedelta(minutes=2)
RECEIPT_WAIT = timedelta(hours=72)  # for so long a carrier tries to reach a phone that is off
DIGEST_MARGIN = timedelta(days=2)  # time for a worker to ring, should the digest fail
TIME_TO_CALL = timedelta(hours=18)  # has some office hours in it, also when it spans a night
MAX_FAILED_CONTACTS = 3  # calls or visits in vain, after which another way must be found
MAX_PENDING_AGE = timedelta(days=30)  # an older message is no longer news and leaves the call list


def skip_quiet_hours(moment: datetime) -> datetime:
    """Return the moment itself, or the next morning if it falls in the quiet hours.

    Examples
    --------
    >>> from datetime import UTC
    >>> skip_quiet_hours(datetime(2026, 3, 2, 14, 0, tzinfo=UTC)).isoformat()  # ten in the evening in Shanghai
    '2026-03-03T00:00:00+00:00'
    """
    local_time = moment.astimezone(ZONE)
    if MORNING <= local_time.time() < NIGHT:
        return moment
    day = local_time.date()
    if local_time.time() >= NIGHT:
        day += timedelta(days=1)
    return datetime.combine(day, MORNING, ZONE).astimezone(moment.tzinfo)


def compute_retry_time(now: datetime, tries: int) -> datetime:
    """Return when to retry a failed gateway: after ever longer pauses, and never at night.

    >>> from datetime import UTC
    >>> noon = datetime(2026, 3, 2, 4, tzinfo=UTC)
    >>> [(compute_retry_time(noon, tries) - noon).seconds // 60 for tries in (1, 2, 3, 4)]
    [2, 10, 50, 240]
    """
    delay = RETRY_DELAYS[min(tries, len(RETRY_DELAYS)) - 1]  # the last pause is repeated
    return skip_quiet_hours(now + delay)


def compute_next_receipt_check(sent_at: datetime, now: datetime) -> datetime | None:
    """Return when to ask next whether an SMS arrived, after ever longer pauses; None once no receipt can come.

    >>> from datetime import UTC
    >>> noon = datetime(2026, 3, 2, 4, tzinfo=UTC)
    >>> [str(compute_next_receipt_check(noon, noon + timedelta(hours=hours))) for hours in (0, 1, 72)]
    ['2026-03-02 04:02:00+00:00', '2026-03-02 06:00:00+00:00', 'None']
    """
    waited = now - sent_at
    if waited >= RECEIPT_WAIT:
        return None
    return now + max(waited, FIRST_RECEIPT_CHECK)


def is_too_late_to_retry(retry_at: datetime, needed_by: datetime | None) -> bool:
    """Return whether waiting for another try would leave a worker too little time to call."""
    return needed_by is not None and retry_at + TIME_TO_CALL > needed_by


def compute_send_time(at: datetime, pace: str, needed_by: datetime | None = None) -> datetime:
    """Return when a notification goes out at a given frequency; at once if the digest would be too late."""
    if pace == Pace.ONCE:
        return skip_quiet_hours(at)

    day = to_local_date(at)
    if at.astimezone(ZONE).time() >= DIGEST:
        day += timedelta(days=1)
    if pace == Pace.WEEK:
        day += timedelta(days=(FRIDAY - day.weekday()) % 7)

    digest_at = datetime.combine(day, DIGEST, ZONE).astimezone(at.tzinfo)
    is_digest_too_late = needed_by is not None and digest_at + DIGEST_MARGIN > needed_by
    return skip_quiet_hours(at) if is_digest_too_late else digest_at
