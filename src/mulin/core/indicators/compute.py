"""Computing and storing the monthly indicators (the "four distances"), with a digest in the register.

Stored rows never change. When a recount differs, its rows are added as the next `turn`, and both
are shown.
"""

from __future__ import annotations

import hashlib
import json
import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import date, datetime
from itertools import groupby
from statistics import median_high
from typing import NamedTuple

from django.db.models import Max
from django.utils.translation import gettext_lazy as _

from mulin import canon
from mulin.core import jobs
from mulin.core.dates import last_day_of_month, shift_month, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.people import participation
from mulin.core.places.models import Kind, Place
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.places.queries import find_subdistrict, get_community_path
from mulin.core.records import checks, entry_text, indicator_definitions
from mulin.core.records.checks import Finding
from mulin.core.records.indicator_definitions import Aggregation, IndicatorDefinition, MonthRange, Observation
from mulin.core.records.models import Entry, Measured
from mulin.engines import sample

KIND = JOB = "distances"
RESIDENTS = "residents"  # stored beside the indicators, to detect places that are too small or were split
VILLAGE = "village"
ENTRY_TEXTS = {"month_kept": _("保存了上月的“四个距离”统计"), "month_recounted": _("因记录有变动，重新统计了上月数据")}
COLUMNS = [field.attname for field in Measured._meta.fields if field.name not in {"id", "counted_at"}]
MOST_MONTHS = 12  # the most months that are caught up after the machine was off
CountedObservations = list[tuple[Observation, int]]  # each with how often it occurs


class _Cell(NamedTuple):
    """The figures of one indicator at one place, as they are displayed."""

    good: int
    total: int
    value: int | None


_EMPTY_CELL = _Cell(good=0, total=0, value=None)


def _aggregate_indicator_observations(observations: CountedObservations, shape: Aggregation) -> dict[str, int | None]:
    """Return the columns of `Measured` for one place's observations.

    An observation is one item that the indicator counts, such as a household. Its `good` is 1 or 0 for yes or no, or
    None if the item does not count. With the shape MEDIAN it is a measured amount. A survey has the shape ASKED.
    """
    counted_observations = [(observation, times) for observation, times in observations if observation.good is not None]
    noted_observations = [(observation, times) for observation, times in counted_observations if observation.noted]
    good_count = sum(times for observation, times in counted_observations if observation.good)
    columns: dict[str, int | None] = {
        # Of the `n` items that count, `good` are a yes. A median has no yes or no, and gets a `value` below.
        "n": sum(times for _observation, times in counted_observations),
        "good": 0 if shape is Aggregation.MEDIAN else good_count,
        # The items whose outcome is unknown, such as matters that nobody evaluated, whether or not they are in `n`.
        "silent": sum(times for observation, times in observations if observation.silent),
        # The part of `n` that a worker wrote down for somebody else, and how many of those said yes.
        "noted": sum(times for _observation, times in noted_observations),
        "noted_good": sum(times for observation, times in noted_observations if observation.good),
        # The part of `n` that arrived in a burst of survey answers.
        "rushed": sum(times for observation, times in counted_observations if observation.rushed),
    }

    if not counted_observations:
        return columns

    repeated_observations = (observation for observation, times in counted_observations for _repeat in range(times))
    if shape is Aggregation.MEDIAN:
        columns["value"] = median_high(observation.good or 0 for observation in repeated_observations)
    elif shape is Aggregation.ASKED:
        columns |= _compute_survey_columns(list(repeated_observations))
    return columns


def _compute_survey_columns(answers: Sequence[Observation]) -> dict[str, int | None]:
    """Return the weighted share of a survey's answers in percent, with its interval if there are enough of them."""
    share = sample.share(
        weights=[answer.weight for answer in answers],
        chosen=[bool(answer.good) for answer in answers],
        unseen=[answer.unseen for answer in answers],
    )
    columns: dict[str, int | None] = {"value": (share.permille + 5) // 10}  # to the nearest percent
    if share.sure:
        # From permille to percent, widening the interval: the lower bound rounds down, the upper one up.
        columns |= {"low": share.low // 10, "high": math.ceil(share.high / 10)}
    return columns


def _group_observations_by_compound(
    observations: Iterable[Observation],
) -> dict[tuple[str, tuple[str, ...]], CountedObservations]:
    """Group observations by their compound's path and their respondent groups, counting equal ones together.

    A path runs "sub-district/community/compound/building/door/", so "s/c/k/3/201/" belongs to "s/c/k/". A shorter
    path, such as a community's "s/c/", stays as it is. If `observations` is a `Counter`, its counts are kept.
    """
    by_compound_and_groups: dict[tuple[str, tuple[str, ...]], CountedObservations] = defaultdict(list)
    for observation, times in Counter(observations).items():
        codes_down_to_compound = observation.path.split("/", 3)[:3]
        compound = "/".join(codes_down_to_compound).rstrip("/") + "/"
        by_compound_and_groups[compound, observation.groups].append((observation, times))
    return by_compound_and_groups


def _group_observations_by_place(
    observations: Iterable[Observation], street_path: str, estates: dict[str, str]
) -> dict[str, CountedObservations]:
    """Group an indicator's observations by sub-district, community, kind of estate and population group.

    The keys are the values of `Measured.place`, which holds three sorts of string: the path of the sub-district or
    of a community, a kind of estate, or a group of survey respondents. One observation is listed under every key that
    applies to it, for example under "s/", "s/c/", "old" and "newcomers". `estates` gives the kind of estate by path.
    """
    # Grouping by compound first means that the places are looked up once for many observations.
    by_compound_and_groups = _group_observations_by_compound(observations)

    by_place: dict[str, CountedObservations] = defaultdict(list)
    by_place[street_path] = []  # the sub-district has a row even if nothing was observed
    for (compound, groups), compound_observations in by_compound_and_groups.items():
        community_path = get_community_path(compound)
        places = {street_path, community_path, *groups}
        estate_kind = estates.get(community_path) or estates.get(compound)  # a village is one kind as a whole
        if estate_kind:
            places.add(estate_kind)

        for place in places:
            by_place[place] += compound_observations

    return by_place


def _compute_indicator_rows(
    indicator: IndicatorDefinition, span: MonthRange, month: date, street_path: str, estates: dict[str, str]
) -> list[Measured]:
    """Return one indicator's rows for all places; a survey has none unless one ended in the span."""
    if indicator.about:  # gives a survey's register number and days
        survey = indicator.about(span)
        if not survey:
            return []
        number, first_day, last_day = survey
    else:
        number = ""
        first_day = span.first
        last_day = span.last

    is_survey = indicator.shape is Aggregation.ASKED  # a survey's figures are not broken down by kind of estate
    estates_to_group_by = {} if is_survey else estates
    observations_by_place = _group_observations_by_place(indicator.count(span), street_path, estates_to_group_by)
    return [
        Measured(
            month=month,
            key=indicator.key,
            version=indicator.version,
            place=place,
            number=number,
            first=first_day,
            last=last_day,
            **_aggregate_indicator_observations(observations, indicator.shape),
        )
        for place, observations in observations_by_place.items()
    ]


def compute_monthly_indicators(
    month: date, top: str, between: Callable[[int], None] = lambda _done: None
) -> list[Measured]:
    """Return a month's indicator rows, unsaved, from the current records.

    `top` is the sub-district's path, and `between` receives the number of indicators done after each.
    """
    estates = dict(Place.objects.exclude(estate="").values_list("path", "estate"))
    estates |= dict.fromkeys(Place.objects.filter(kind=Kind.VILLAGE).values_list("path", flat=True), VILLAGE)

    whole_month = MonthRange(month, last_day_of_month(month))
    residents = participation.count_residents_by_compound(whole_month)
    residents_by_place = _group_observations_by_place(residents, top, estates={})
    rows = [
        Measured(
            month=month,
            key=RESIDENTS,
            place=place,
            first=month,
            last=whole_month.last,
            n=sum(times for _observation, times in observations),
        )
        for place, observations in residents_by_place.items()
    ]

    for done_count, indicator in enumerate(indicator_definitions.list_indicators_in_force(month), 1):
        span = MonthRange(shift_month(month, 1 - indicator.months), whole_month.last, memo=whole_month.memo)
        rows += _compute_indicator_rows(indicator, span, month, top, estates)
        between(done_count)

    return rows


def _hash_indicator_rows(rows: Iterable[Measured]) -> str:
    lines = sorted([str(getattr(row, name)) for name in COLUMNS] for row in rows)
    return hashlib.sha256(canon.encode_json_unchecked(lines).encode()).hexdigest()


def _store_indicator_rows(rows: Sequence[Measured], street_path: str, turn: int, now: datetime) -> None:
    month = rows[0].month
    with write_place_register_entries(
        street_path, kind=KIND, title="四个距离，每月的数", by=SYSTEM, now=now
    ) as entries:
        if Measured.objects.filter(month=month, turn=turn).exists():  # another worker was faster
            return

        for row in rows:
            row.turn = turn
            row.counted_at = now

        Measured.objects.bulk_create(rows)
        verb = "month_recounted" if turn else "month_kept"
        entries.add_entry(verb, month=str(month), turn=turn, digest=_hash_indicator_rows(rows))


def find_latest_indicator_month(today: date) -> date | None:
    """Return the latest past month with stored indicators, or None."""
    first_of_this_month = shift_month(today, 0)
    past_rows = Measured.objects.filter(month__lt=first_of_this_month)
    latest_month: date | None = past_rows.aggregate(last=Max("month"))["last"]
    return latest_month


def _index_displayed_indicator_values(rows: Iterable[Measured]) -> dict[str, dict[str, _Cell]]:
    """Return the values that a recount can be compared with, by indicator and place, from each one's latest turn.

    An indicator that is not `recounted` is left out. Its records keep no past states, so counting a month again would
    give another figure although nothing was corrected. The number of residents is left out too.
    """
    values_by_key = {}
    sorted_rows = sorted(rows, key=lambda row: (row.key, row.turn))
    for (key, _turn), turn_rows in groupby(sorted_rows, lambda row: (row.key, row.turn)):
        # The turns come in rising order, so a later one replaces an earlier one.
        values_by_key[key] = {row.place: _Cell(row.good, row.n, row.value) for row in turn_rows if row.n}

    indicators = indicator_definitions.list_indicators_in_force(date.max)
    never_recounted_keys = {RESIDENTS, *(indicator.key for indicator in indicators if not indicator.recounted)}
    return {key: cells for key, cells in values_by_key.items() if key not in never_recounted_keys}


def _was_personal_data_erased_since(at: datetime) -> bool:
    return Entry.objects.filter(verb="rights.erased", at__gt=at).exists()


def store_monthly_indicators(*, now: datetime, between: Callable[[int], None] = lambda _done: None) -> None:
    """Store the indicators of every ended month not yet stored; if there is none, recount the last month."""
    street = find_subdistrict()
    last_ended_month = shift_month(to_local_date(now), -1)
    last_stored_month = find_latest_indicator_month(to_local_date(now))
    if street is None:
        return

    month_end = MonthRange(last_ended_month, last_day_of_month(last_ended_month)).end
    was_in_use = Entry.objects.filter(at__lt=month_end).exists()
    if not was_in_use:
        return

    if last_stored_month == last_ended_month:
        _store_changes_of_recount(last_ended_month, street.path, now, between)
        return

    for month in _list_months_to_store(last_stored_month, last_ended_month):
        rows = compute_monthly_indicators(month, street.path, between)
        _store_indicator_rows(rows, street.path, turn=0, now=now)


def _list_months_to_store(last_stored_month: date | None, last_ended_month: date) -> list[date]:
    """Return the ended months that are not stored yet, oldest first; on the first run, only the latest."""
    if last_stored_month is None:
        return [last_ended_month]
    recent_months = [shift_month(last_ended_month, -months_back) for months_back in reversed(range(MOST_MONTHS))]
    return [month for month in recent_months if month > last_stored_month]


def _store_changes_of_recount(month: date, street_path: str, now: datetime, between: Callable[[int], None]) -> None:
    """Recount a stored month, and store the indicators that have changed as its next turn."""
    stored_rows = list(Measured.objects.filter(month=month).order_by("turn"))
    stored_values = _index_displayed_indicator_values(stored_rows)
    recounted_rows = compute_monthly_indicators(month, street_path, between)
    recounted_values = _index_displayed_indicator_values(recounted_rows)
    changed_keys = {
        key for key, cells in recounted_values.items() if key in stored_values and stored_values[key] != cells
    }

    # A figure that was stored under an earlier definition differs although no record has changed.
    stored_versions = {(row.key, row.version) for row in stored_rows}
    changed_rows = [
        row for row in recounted_rows if row.key in changed_keys and (row.key, row.version) in stored_versions
    ]
    if not changed_rows:
        return

    was_erased = _was_personal_data_erased_since(stored_rows[0].counted_at)
    for row in changed_rows:
        row.erased = was_erased
    _store_indicator_rows(changed_rows, street_path, turn=stored_rows[-1].turn + 1, now=now)


def _run_indicator_job(work: JobRun) -> None:
    """Run the nightly indicator job without locks; each step renews the lease and lets the worker stop."""
    size = len(indicator_definitions.list_indicators_in_force(to_local_date(work.now())))

    def save_progress(done: int) -> None:
        with work.step(done=done, size=size):
            pass

    store_monthly_indicators(now=work.now(), between=save_progress)


def _format_month(first_day: str) -> str:
    """Shorten an ISO date to its year and month."""
    return first_day[: len("YYYY-MM")]


def _verify_indicator_digests() -> Iterator[int | Finding]:
    """Verify that the stored indicator rows match their digests in the register; a number reports rows checked."""
    payloads = map(json.loads, Entry.objects.filter(verb__in=ENTRY_TEXTS).values_list("payload", flat=True))
    digests = {(payload["month"], payload["turn"]): payload["digest"] for payload in payloads}
    rows = Measured.objects.order_by("month", "turn").iterator()
    for (month, turn), group in groupby(rows, lambda row: (str(row.month), row.turn)):
        turn_rows = list(group)
        if digests.pop((month, turn), "") != _hash_indicator_rows(turn_rows):
            yield Finding(_format_month(month), f"{_format_month(month)} 保存的四个距离与台账不一致")
        yield len(turn_rows)

    for month, _turn in digests:  # those left have no rows
        yield Finding(_format_month(month), f"{_format_month(month)} 保存的四个距离已缺失")


def list_indicators_changed_by_recount(now: datetime) -> Iterator[Finding]:
    """Yield how the latest month's indicators, counted now, differ from the figures that were first stored (turn 0).

    The verification of the installation prints these as notes, not as errors, since corrected records make differences
    normal. They include those that the nightly recount has already stored as a later turn.
    """
    street = find_subdistrict()
    month = find_latest_indicator_month(to_local_date(now))
    if street is None or month is None:
        return

    stored_rows = list(Measured.objects.filter(month=month, turn=0))
    indicators_by_key: dict[str, IndicatorDefinition] = {
        indicator.key: indicator for indicator in indicator_definitions.list_indicators_in_force(month)
    }
    was_erased = _was_personal_data_erased_since(stored_rows[0].counted_at)
    reason = "此后有人依法删除了个人信息，或记录有变动" if was_erased else "此后记录有变动"
    recounted_values = _index_displayed_indicator_values(compute_monthly_indicators(month, street.path))

    # A figure that was stored under an earlier definition differs although no record has changed.
    comparable_rows = [
        row for row in stored_rows if row.key in indicators_by_key and row.version == indicators_by_key[row.key].version
    ]
    for key, stored_cells in _index_displayed_indicator_values(comparable_rows).items():
        if key not in recounted_values:
            continue

        recounted_cells = recounted_values[key]
        for place in sorted({*stored_cells, *recounted_cells}):
            stored_cell = stored_cells.get(place, _EMPTY_CELL)
            recounted_cell = recounted_cells.get(place, _EMPTY_CELL)
            if stored_cell != recounted_cell:
                title = indicators_by_key[key].title
                stored_text = _format_indicator_cell(*stored_cell)
                recounted_text = _format_indicator_cell(*recounted_cell)
                yield Finding(
                    f"{month:%Y-%m} {place}", f"{title}：保存值为 {stored_text}，重新统计为 {recounted_text}；{reason}"
                )


def _format_indicator_cell(good: int, total: int, value: int | None) -> str:
    return f"{good}/{total}" if value is None else f"{value}（{total} 个）"


def register_indicator_job() -> None:
    """Register the nightly indicator job, its integrity check and its register entry texts."""
    jobs.register(JOB, _run_indicator_job, title=_("“四个距离”夜间统计"))
    checks.register(checks.Check("四个距离", Measured.objects.count, _verify_indicator_digests))
    entry_text.register((KIND,), lambda line: (str(ENTRY_TEXTS[line.verb]), ""))
