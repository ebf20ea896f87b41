"""Starting, changing, closing and deleting a round.

A round is one community's table (登记表), with a stop for each of its rows. `Round.target` and `TargetList.target` say
what a row stands for: a person, a household, a door, a shop, a building, or nothing of the roll.
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from typing import Any
from uuid import uuid4

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.locks import lock_running_table, lock_stop_ids, lock_table
from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Attempt, Round, Stop
from mulin.apps.rounds.queries.new_tables import list_secretary_paths
from mulin.apps.rounds.queries.stops import LISTED, MOST_STOPS
from mulin.apps.rounds.queries.targets import Target, TargetList
from mulin.apps.rounds.rules.kinds import PERIODS, TEMPLATES
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.rules.questions import (
    RoundQuestion,
    dump_questions,
    explain_refused_wording,
    require_no_ethnic_group,
    validate_questions,
)
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.dates import add_months, to_local_date
from mulin.core.events import FormRoundExtended, publish_event
from mulin.core.gate import Viewer
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.people.models import APPROVE
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.refusals import require

LONGEST_TITLE = 40
LONGEST_PURPOSE = 60
MAX_ROUND_DURATION = timedelta(days=366)
FILE_KEPT_AFTER_DEADLINE = timedelta(days=31)  # of a round that fills a form
REVIEW_MONTHS = 12  # after which the staff are asked whether a table without a deadline is still needed
_LINK_CODE_BYTES = 9


@dataclass(frozen=True, kw_only=True)
class RoundTerms:
    """What a worker decides about a round besides its targets.

    Without `way` or `checks_safety`, a new round has that of its kind, and a changed one keeps its own.
    """

    title: str
    due_on: date | None = None
    purpose: str
    keep_months: int = 12
    handler: str = ""
    questions: Sequence[RoundQuestion] = ()
    way: str = ""
    checks_safety: bool | None = None


def require_permitted_title(title: str, target_kind: str) -> None:
    """Refuse a title that selects people by a forbidden topic or by their ethnic group."""
    if target_kind not in Round.IMPERSONAL_TARGETS:
        reason = explain_refused_wording(title)
        require(not reason, reason)
    require_no_ethnic_group(title)


def _validate_columns(questions: Sequence[RoundQuestion], target_kind: str) -> None:
    validate_questions(questions, of_residents=target_kind not in Round.IMPERSONAL_TARGETS)
    if target_kind == Round.Target.PEOPLE:
        return

    # A question's `fact` is the field of the residents' register that it fills, or "" if it fills none. The only
    # field that is not about a person is the use of a door.
    has_door = target_kind not in {Round.Target.BUILDINGS, Round.Target.FREE}
    allowed_facts = {"", DOOR_USE.key} if has_door else {""}
    personal_titles = [question.title for question in questions if question.fact not in allowed_facts]
    message = _("以下问题仅适用于居民：%(questions)s。请删除这些问题，或将对象改为居民。")
    require(not personal_titles, message % {"questions": _("、").join(personal_titles)})


def _clean_terms(terms: RoundTerms, target_kind: str) -> dict[str, Any]:
    """Return the columns that a round's terms give, refusing a subject that no round may have."""
    title = clean_place_name(terms.title, LONGEST_TITLE)
    purpose = clean_place_name(terms.purpose, LONGEST_PURPOSE)
    require_permitted_title(title, target_kind)
    require_no_ethnic_group(purpose)
    require(terms.keep_months in PERIODS and terms.way in {"", *Round.Way.values}, _("请从列表中选择。"))

    columns: dict[str, Any] = {
        "title": title,
        "purpose": purpose,
        "due_on": terms.due_on,
        "handler": terms.handler,
        "keep_months": terms.keep_months,
    }
    if terms.way:
        columns["way"] = terms.way
    if terms.checks_safety is not None:
        columns["checks_safety"] = terms.checks_safety
    if target_kind == Round.Target.FREE:  # there is nobody to contact
        columns |= {"way": Round.Way.NONE, "checks_safety": False}
    return columns


def compute_end_day(due_on: date | None, closed_on: date) -> date:
    """Return the day from which an ended round's period runs; ending it early does not bring its deletion forward."""
    return max(due_on or closed_on, closed_on)


def _compute_period(ends_on: date | None, keep_months: int, today: date) -> dict[str, date | None]:
    """Return the columns that say how long a round is kept; one without an end is kept from its next review on."""
    if ends_on:
        return {"review_due_on": None, "keep_until": add_months(ends_on, keep_months)}

    review_due_on = add_months(today, REVIEW_MONTHS)
    return {"review_due_on": review_due_on, "keep_until": add_months(review_due_on, keep_months)}


def _validate_deadline(due_on: date | None, today: date, form_url: str) -> None:
    if due_on is None:
        require(not form_url, _("补齐上级表格须填写截止日期。"))
    else:
        require(today <= due_on <= today + MAX_ROUND_DURATION, _("截止日期须在今天起一年以内。"))


def require_room(row_count: int) -> None:
    """Refuse more rows than a table may have."""
    message = _("每张登记表最多 %(n)s 行，请按楼栋或按年度分成几张表。") % {"n": MOST_STOPS}
    require(row_count <= MOST_STOPS, message)


def validate_handler(handler: str, community_path: str, by: Viewer, today: date) -> None:
    """Refuse to give work to a colleague who is not of the community."""
    if handler in {"", by.ref}:
        return

    colleagues = list_grid_worker_candidates([community_path], today)[community_path]
    require(handler in colleagues, _("该同事目前不在本社区工作，请另选他人。"))


def build_stop(round_: Round, target: Target, **fields: Any) -> Stop:
    """Return a target's unsaved stop."""
    return Stop(
        round=round_,
        person_id=target.person_id,
        place_id=target.place_id,
        household_id=target.household_id,
        prefilled=target.prefilled,
        typed_name=target.typed_name,
        typed_door=target.typed_door,
        **fields,
    )


def _create_stops(round_: Round, targets: Sequence[Target]) -> None:
    matched_at = None if round_.selection is None else round_.made_at
    stops = [build_stop(round_, target, matched_at=matched_at) for target in targets]
    if placeless_stops := [stop for stop in stops if not (stop.person_id or stop.place_id)]:
        community = Place.objects.only("pk").get(path=round_.place_path)
        for stop in placeless_stops:
            stop.place = community

    Stop.objects.bulk_create(stops)


def _build_address_key(target: Target) -> tuple[Any, ...]:
    is_unmatched = bool(target.typed_name or target.typed_door)
    return is_unmatched, build_natural_sort_key(target.path), target.person_id or 0


def _group_by_community(targets: TargetList, by: Viewer) -> dict[str, list[Target]]:
    ordered_targets = list(targets.targets)
    if not targets.keeps_order:
        ordered_targets.sort(key=_build_address_key)

    by_community: dict[str, list[Target]] = {}
    for path in targets.communities:
        require_permission_at(by, ROUND_PERMISSION, path)
        by_community[path] = []
    for target in ordered_targets:
        require_permission_at(by, ROUND_PERMISSION, target.path)
        by_community.setdefault(get_community_path(target.path), []).append(target)
    return by_community


def create_rounds(
    *,
    kind: str,
    terms: RoundTerms,
    targets: TargetList,
    by: Viewer,
    now: datetime,
    form: tuple[str, str] = ("", ""),
    key: str = "",
) -> list[Round]:
    """Create a round for each community of the targets; several form a series.

    `form` is the key and URL of a spreadsheet from a higher authority, if the rounds are to fill its gaps. `key` is
    unrelated to it: it is the token by which a repeated submission of the web page is recognised.
    """
    today = to_local_date(now)
    form_key, form_url = form
    by_community = _group_by_community(targets, by)
    require(kind in Round.Kind.values and by_community, _("所选范围内没有对象，请重新选择。"))
    require_room(max(map(len, by_community.values())))
    _validate_deadline(terms.due_on, today, form_url)

    columns = {
        "way": TEMPLATES[kind].way,
        "checks_safety": TEMPLATES[kind].checks_safety,
        "series": uuid4() if len(by_community) > 1 else None,
        "stored_questions": dump_questions(terms.questions),
        **_clean_terms(terms, targets.target),
        **_compute_period(terms.due_on, terms.keep_months, today),
    }
    _validate_columns(terms.questions, targets.target)

    with transaction.atomic():
        # A repeated submission creates nothing more; it gets the first round that it created before.
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return list(Round.objects.filter(uuid=earlier_uuid))

        rounds = []
        for community_path, own_targets in by_community.items():
            validate_handler(terms.handler, community_path, by, today)
            round_ = Round.objects.create(
                kind=kind,
                place_path=community_path,
                target=targets.target,
                matches_any=targets.matches_any,
                selection=targets.selection,
                areas=" ".join(area for area in targets.areas if area.startswith(community_path)),
                form_key=form_key,
                form_url=form_url,
                made_at=now,
                made_by=by.ref,
                is_new_to_secretary=community_path not in list_secretary_paths(by),
                **columns,
            )
            _create_stops(round_, own_targets)
            rounds.append(round_)
        idempotency.store_form_token_result(key, str(rounds[0].uuid))
    return rounds


def _replace_questions(round_: Round, questions: Sequence[RoundQuestion]) -> None:
    require_running(round_)
    require(round_.series is None, _("页面已过期，请刷新后重试。"))  # its columns change in all its tables at once
    _validate_columns(questions, round_.target)

    lock_stop_ids(round_.stops.all())
    new_kinds = {question.key: question.kind for question in questions}
    answers = Answer.objects.filter(attempt__stop__round=round_)
    answered_keys = set(answers.filter(replaced=False).values_list("question", flat=True))
    for question in round_.questions:
        if question.key in answered_keys:
            message = _("“%(question)s”已有回答，不能删除或更改类型。") % {"question": question.title}
            require(new_kinds.get(question.key) == question.kind, message)

    answers.exclude(question__in=[*new_kinds, *round_.deleted_columns]).delete()
    Round.objects.filter(pk=round_.pk).update(stored_questions=dump_questions(questions))


def update_round(*, round_: Round, terms: RoundTerms, by: Viewer, now: datetime) -> None:
    """Change a round's terms. A question that has answers stays; a new one reopens the stops that were done."""
    today = to_local_date(now)
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        if terms.due_on != locked_round.due_on:
            _validate_deadline(terms.due_on, today, locked_round.form_url)
        if terms.handler != locked_round.handler:
            validate_handler(terms.handler, locked_round.place_path, by, today)

        columns = _clean_terms(terms, locked_round.target)
        if (terms.due_on, terms.keep_months) != (locked_round.due_on, locked_round.keep_months):
            closed_at = locked_round.closed_at
            ends_on = compute_end_day(terms.due_on, to_local_date(closed_at)) if closed_at else terms.due_on
            columns |= _compute_period(ends_on, terms.keep_months, today)
        Round.objects.filter(pk=locked_round.pk).update(**columns)

        # Compared with the caller's copy, so that a column which a colleague has just added stays.
        changes_questions = list(terms.questions) != round_.questions
        if changes_questions:
            _replace_questions(locked_round, terms.questions)
        if changes_questions or terms.way not in {"", locked_round.way}:
            refresh_stops(locked_round.stops.exclude(outcome="").values_list("pk", flat=True), now)

        if locked_round.form_url and terms.due_on and terms.due_on > (locked_round.due_on or today):
            publish_event(FormRoundExtended(locked_round.form_url, terms.due_on + FILE_KEPT_AFTER_DEADLINE, now))


def mark_table_seen(*, round_: Round, by: Viewer) -> None:
    """Note that the secretary has seen a new table."""
    require_permission_at(by, APPROVE, round_.place_path)
    Round.objects.filter(pk=round_.pk).update(is_new_to_secretary=False)


def require_round_of_calls(round_: Round) -> None:
    """Refuse to turn calls into visits in a round that has ended, or that is one of visits already."""
    require_running(round_)
    require(round_.way == Round.Way.CALL, _("该任务已改为上门。"))


def turn_calls_into_visits(*, round_: Round, terms: RoundTerms, by: Viewer, now: datetime) -> None:
    """Turn a round of calls into one of visits, for those who were not reached."""
    with transaction.atomic():
        require_round_of_calls(lock_table(round_, by))
        Round.objects.filter(pk=round_.pk, kind=Round.Kind.CALL).update(kind=Round.Kind.VISIT)
        update_round(round_=round_, terms=replace(terms, way=Round.Way.VISIT), by=by, now=now)


def add_stop(*, round_: Round, target: Target, by: Viewer) -> Stop:
    """Return a round's stop for a target, adding it if the round was made without it."""
    with transaction.atomic():
        locked_round = lock_running_table(round_, by)
        require(target.path.startswith(locked_round.place_path), _("该对象不属于本社区。"))

        matching_stops = locked_round.stops.filter(
            person=target.person_id, place=target.place_id, household=target.household_id
        )
        if stop := matching_stops.first():
            if stop.deleted_at or stop.change == Stop.Change.UNFIT:  # it comes back, whatever the rule says
                matching_stops.update(deleted_at=None, change="", matched_at=None)
                stop.refresh_from_db()
            return stop

        require_room(locked_round.stops.filter(LISTED).count() + 1)
        stop = build_stop(locked_round, target)
        require_not_departed(stop.person)
        stop.save()
    return stop


def set_round_closed(*, round_: Round, closed: bool, by: Viewer, now: datetime) -> None:
    """End a round, or go on with it, which also answers the yearly review."""
    today = to_local_date(now)
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        if closed and locked_round.closed_at:
            return

        # A round that is reopened after its deadline must not be deleted the next night.
        ends_on = compute_end_day(locked_round.due_on, today) if closed or locked_round.due_on else None
        has_common_period = locked_round.due_on and locked_round.keep_until is None  # a round of an earlier version
        period = {} if has_common_period else _compute_period(ends_on, locked_round.keep_months, today)
        Round.objects.filter(pk=round_.pk).update(closed_at=now if closed else None, followed_at=None, **period)


def set_opened_columns(*, round_: Round, digests: Collection[str], by: Viewer) -> None:
    """Let residents fill in the columns whose wording the worker has seen; none closes the table and ends its link."""
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        require(locked_round.can_be_opened or not digests, _("本表不支持居民自行填写。"))
        present_digests = {question.wording_digest for question in locked_round.questions}
        require(present_digests.issuperset(digests), _("同事刚修改过本表的列，请重新核对后再开放。"))

        locked_round.opened_columns = " ".join(sorted(set(digests)))
        if not digests:
            locked_round.link_code = ""
        locked_round.save(update_fields=["opened_columns", "link_code"])


def set_round_link(*, round_: Round, enabled: bool, by: Viewer) -> None:
    """Give a round the link through which residents answer, unless it has one, or end that link."""
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        require(locked_round.can_be_opened or not enabled, _("本表不支持居民自行填写。"))
        require(locked_round.takes_replies or not enabled, _("请先核对居民将看到的内容，并向居民开放。"))
        if not enabled:
            locked_round.link_code = ""
        elif not locked_round.link_code:
            locked_round.link_code = secrets.token_urlsafe(_LINK_CODE_BYTES)
        locked_round.save(update_fields=["link_code"])


def has_results(round_: Round) -> bool:
    """Return whether anything was entered in a round, besides the cells that it was imported with."""
    attempts = Attempt.objects.filter(stop__round=round_, stop__deleted_at=None)
    return attempts.exclude(Attempt.IMPORTED, at=round_.made_at).exists() or round_.replies.exists()


def require_round_deletable(round_: Round) -> None:
    """Refuse to delete a round that has results."""
    require(not has_results(round_), _("本表已有登记结果，不能删除，可以结束本表。"))


def delete_round(*, round_: Round, by: Viewer) -> None:
    """Delete a round that was created by mistake; one with results can only be closed."""
    with transaction.atomic():
        locked_round = lock_table(round_, by)
        require_round_deletable(locked_round)
        locked_round.delete()
