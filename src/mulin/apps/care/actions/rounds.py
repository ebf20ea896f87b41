"""Door-to-door rounds made from a list of residents; being personal data, they write no register entry."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime, timedelta

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import Round, Stop
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.refusals import require

LONGEST_TITLE = 40
MOST_STOPS = 1000  # of one community; each is a task
MAX_ROUND_DURATION = timedelta(days=366)


def _validate_deadline_and_assignee(home: str, due_on: date, handler: str, by: Viewer, now: datetime) -> None:
    today = to_local_date(now)
    require(today <= due_on <= today + MAX_ROUND_DURATION, _("完成期限要在今天到一年以内。"))
    is_known = handler in {"", by.ref} or handler in list_grid_worker_candidates([home], today)[home]
    require(is_known, _("这位同事现在不在这个社区工作，请另选一位。"))


def create_visiting_rounds(
    *,
    kind: str,
    title: str,
    people: Sequence[Person],
    due_on: date,
    by: Viewer,
    now: datetime,
    handler: str = "",
    key: str = "",
) -> list[Round]:
    """Create one visiting round for each community that the people live in, with its stops in walking order."""
    homes = defaultdict[str, list[Person]](list)
    for person in sorted(set(people), key=lambda one: (build_natural_sort_key(one.place_path), one.name_key, one.pk)):
        require_permission_at(by, CARE_PERMISSION, person.place_path)
        if person.left_on is None:
            homes[get_community_path(person.place_path)].append(person)
    require(kind in Round.Kind.values and homes, _("名单里没有在住的居民。"))
    too_many = _("一个社区一次最多 %(n)s 人，请按网格或楼栋分几次安排。") % {"n": MOST_STOPS}
    require(max(map(len, homes.values())) <= MOST_STOPS, too_many)
    known = {"kind": kind, "title": clean_place_name(title, LONGEST_TITLE), "due_on": due_on, "handler": handler}
    with transaction.atomic():
        if earlier := idempotency.claim_form_token(key, now=now):
            first = Round.objects.filter(uuid=earlier).first()
            return [first] if first else []
        made = []
        for home, some in homes.items():
            _validate_deadline_and_assignee(home, due_on, handler, by, now)
            made.append(Round.objects.create(place_path=home, made_at=now, made_by=by.ref, **known))
            Stop.objects.bulk_create(Stop(round=made[-1], person=person) for person in some)
        idempotency.store_form_token_result(key, str(made[0].uuid))
    return made


def update_visiting_round(*, round_: Round, title: str, due_on: date, handler: str, by: Viewer, now: datetime) -> None:
    """Change a round's title, deadline and assignee; a deadline already past may be left unchanged."""
    require_permission_at(by, CARE_PERMISSION, round_.place_path)
    _validate_deadline_and_assignee(
        round_.place_path, to_local_date(now) if due_on == round_.due_on else due_on, handler, by, now
    )
    Round.objects.filter(pk=round_.pk).update(
        title=clean_place_name(title, LONGEST_TITLE), due_on=due_on, handler=handler
    )


def record_round_stop_outcomes(
    *, stops: Sequence[Stop], outcome: str, by: Viewer, now: datetime, day: date | None = None
) -> None:
    """Record the outcome for residents on a visiting round, today or on an earlier `day`; empty clears it."""
    today = to_local_date(now)
    for stop in stops:
        require_permission_at(by, CARE_PERMISSION, stop.round.place_path)
        pairing = stop.round.kind == Round.Kind.PAIRING
        require(outcome in (("", Stop.Outcome.SKIPPED) if pairing else ("", *Stop.Outcome.values)), _("请选择结果。"))
        require(to_local_date(stop.round.made_at) <= (day or today) <= today, _("日期要在建名单那天到今天之间。"))
    at = now if day in {None, today} else start_of_day(day or today) + timedelta(hours=12)
    rows = Stop.objects.filter(pk__in=[stop.pk for stop in stops])
    if outcome:  # a page that was open for long must not undo a colleague's success
        rows = rows.exclude(outcome=Stop.Outcome.REACHED)
    rows.update(outcome=outcome, noted_at=at if outcome else None, noted_by=by.ref if outcome else "")


def close_or_reopen_visiting_round(*, round_: Round, closed: bool, by: Viewer, now: datetime) -> None:
    """Close a visiting round even though some residents are not yet reached, or reopen it."""
    require_permission_at(by, CARE_PERMISSION, round_.place_path)
    Round.objects.filter(pk=round_.pk).update(closed_at=now if closed else None)


def delete_visiting_round(*, round_: Round, by: Viewer) -> None:
    """Delete a visiting round that was created by mistake; one with results can only be closed."""
    require_permission_at(by, CARE_PERMISSION, round_.place_path)
    require(not round_.stops.exclude(outcome="").exists(), _("已经登记过结果，不能删除。可以提前结束。"))
    Round.objects.filter(pk=round_.pk).delete()
