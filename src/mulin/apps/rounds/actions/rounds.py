"""Starting, changing, closing and deleting a round.

A round is a piece of door-to-door work in one community, such as checking details or handing something out. It has a
stop for each `Target` to be visited. `Round.target` and `TargetList.target` hold the kind of these targets: people,
households, doors, shops or buildings.
"""

from __future__ import annotations

import secrets
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import ROUND_PERMISSION, Answer, Attempt, Round, Stop
from mulin.apps.rounds.queries.targets import Target, TargetList, require_no_ethnic_group
from mulin.apps.rounds.rules.kinds import PERIODS
from mulin.apps.rounds.rules.questions import RoundQuestion, dump_questions, validate_questions
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.dates import add_months, to_local_date
from mulin.core.events import FormRoundExtended, publish_event
from mulin.core.gate import Viewer
from mulin.core.people.facts.dwellings import DOOR_USE
from mulin.core.people.rules.marks import find_forbidden_topic_in_text
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

LONGEST_TITLE = 40
LONGEST_PURPOSE = 60
MOST_STOPS = 5000  # of one community
MAX_ROUND_DURATION = timedelta(days=366)
FILE_KEPT_AFTER_DEADLINE = timedelta(days=31)  # of a round that fills a form
_LINK_CODE_BYTES = 9


@dataclass(frozen=True, kw_only=True)
class RoundTerms:
    """What a worker decides about a round besides its targets."""

    title: str
    due_on: date
    purpose: str
    keep_months: int = 12
    handler: str = ""
    questions: Sequence[RoundQuestion] = ()


def _clean_terms(terms: RoundTerms, target_kind: str) -> dict[str, Any]:
    """Return the columns that a round's terms give, refusing a subject that no round may have."""
    title = clean_place_name(terms.title, LONGEST_TITLE)
    purpose = clean_place_name(terms.purpose, LONGEST_PURPOSE)
    subject = find_forbidden_topic_in_text(f"{title}。{purpose}")
    require(not subject, _("上门任务不得询问%(subject)s。") % {"subject": subject})
    require_no_ethnic_group(title, purpose)
    require(terms.keep_months in PERIODS, _("请从列表中选择。"))

    validate_questions(terms.questions)
    if target_kind != Round.Target.PEOPLE:
        # A question's `fact` is the field of the residents' register that it fills, or "" if it fills none. The only
        # field that is not about a person is the use of a door, and a whole building has no such field.
        allowed_facts = {""} if target_kind == Round.Target.BUILDINGS else {"", DOOR_USE.key}
        personal_titles = [question.title for question in terms.questions if question.fact not in allowed_facts]
        message = _("以下问题仅适用于居民：%(questions)s。请删除这些问题，或将对象改为居民。")
        require(not personal_titles, message % {"questions": _("、").join(personal_titles)})

    return {
        "title": title,
        "purpose": purpose,
        "due_on": terms.due_on,
        "handler": terms.handler,
        "keep_months": terms.keep_months,
        "keep_until": add_months(terms.due_on, terms.keep_months),
        "stored_questions": dump_questions(terms.questions),
    }


def _validate_deadline(due_on: date, today: date) -> None:
    require(today <= due_on <= today + MAX_ROUND_DURATION, _("完成期限须在今天起一年以内。"))


def _validate_handler(handler: str, community_path: str, by: Viewer, today: date) -> None:
    if handler in {"", by.ref}:
        return

    colleagues = list_grid_worker_candidates([community_path], today)[community_path]
    require(handler in colleagues, _("该同事目前不在本社区工作，请另选他人。"))


def _build_stop(round_: Round, target: Target) -> Stop:
    return Stop(
        round=round_,
        person_id=target.person_id,
        place_id=target.place_id,
        household_id=target.household_id,
        prefilled=target.prefilled,
    )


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
    """Create a round for each community of the targets.

    `form` is the key and URL of a spreadsheet from a higher authority, if the rounds are to fill its gaps. `key` is
    unrelated to it: it is the token by which a repeated submission of the web page is recognised.
    """
    target_kind = targets.target
    by_community = defaultdict[str, list[Target]](list)
    sorted_targets = sorted(
        targets.targets, key=lambda target: (build_natural_sort_key(target.path), target.person_id or 0)
    )
    for target in sorted_targets:
        require_permission_at(by, ROUND_PERMISSION, target.path)
        by_community[get_community_path(target.path)].append(target)

    require(kind in Round.Kind.values and by_community, _("所选范围内没有对象，请重新选择。"))
    too_many = _("每个社区单次最多 %(n)s 个对象，请按楼栋分批安排。") % {"n": MOST_STOPS}
    require(all(len(own_targets) <= MOST_STOPS for own_targets in by_community.values()), too_many)
    _validate_deadline(terms.due_on, to_local_date(now))
    columns = _clean_terms(terms, target_kind)

    form_key, form_url = form
    with transaction.atomic():
        # A repeated submission creates nothing more; it gets the first round that it created before.
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return list(Round.objects.filter(uuid=earlier_uuid))

        rounds = []
        for community_path, own_targets in by_community.items():
            _validate_handler(terms.handler, community_path, by, to_local_date(now))
            round_ = Round.objects.create(
                kind=kind,
                place_path=community_path,
                target=target_kind,
                selection=targets.selection,
                areas=" ".join(area for area in targets.areas if area.startswith(community_path)),
                form_key=form_key,
                form_url=form_url,
                made_at=now,
                made_by=by.ref,
                **columns,
            )
            Stop.objects.bulk_create(_build_stop(round_, target) for target in own_targets)
            rounds.append(round_)
        idempotency.store_form_token_result(key, str(rounds[0].uuid))
    return rounds


def _lock_round(round_: Round, by: Viewer) -> Round:
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    return lock_row_or_404(Round, pk=round_.pk)


def update_round(*, round_: Round, terms: RoundTerms, by: Viewer, now: datetime) -> None:
    """Change a round's terms. A question that has answers stays; a new one reopens the stops that were done."""
    today = to_local_date(now)
    with transaction.atomic():
        locked_round = _lock_round(round_, by)
        if terms.due_on != locked_round.due_on:
            _validate_deadline(terms.due_on, today)
        if terms.handler != locked_round.handler:
            _validate_handler(terms.handler, locked_round.place_path, by, today)
        columns = _clean_terms(terms, locked_round.target)

        kept_keys = {question.key for question in terms.questions}
        answers = Answer.objects.filter(attempt__stop__round=locked_round)
        answered_keys = set(answers.filter(replaced=False).values_list("question", flat=True))
        for question in locked_round.questions:
            is_removed = question.key not in kept_keys
            message = _("“%(question)s”已有回答，不能删除。") % {"question": question.title}
            require(not (is_removed and question.key in answered_keys), message)

        answers.exclude(question__in=kept_keys).delete()
        Round.objects.filter(pk=locked_round.pk).update(**columns)
        if columns["stored_questions"] != locked_round.stored_questions:
            refresh_stops(locked_round.stops.exclude(outcome="").values_list("pk", flat=True), now)

        if locked_round.form_url and terms.due_on > locked_round.due_on:
            publish_event(FormRoundExtended(locked_round.form_url, terms.due_on + FILE_KEPT_AFTER_DEADLINE, now))


def turn_calls_into_visits(*, round_: Round, terms: RoundTerms, by: Viewer, now: datetime) -> None:
    """Turn a round of calls into one of visits, for those who were not reached."""
    with transaction.atomic():
        require(_lock_round(round_, by).kind == Round.Kind.CALL, _("该任务已改为上门。"))
        Round.objects.filter(pk=round_.pk).update(kind=Round.Kind.VISIT)
        update_round(round_=round_, terms=terms, by=by, now=now)
        refresh_stops(round_.stops.filter(outcome=Stop.Outcome.MISSED).values_list("pk", flat=True), now)


def add_stop(*, round_: Round, target: Target, by: Viewer) -> Stop:
    """Return a round's stop for a target, adding it if the round was made without it."""
    with transaction.atomic():
        locked_round = _lock_round(round_, by)
        require(target.path.startswith(locked_round.place_path), _("该对象不属于本社区。"))

        matching_stops = locked_round.stops.filter(
            person=target.person_id, place=target.place_id, household=target.household_id
        )
        if stop := matching_stops.first():
            return stop

        stop = _build_stop(locked_round, target)
        require_not_departed(stop.person)
        stop.save()
    return stop


def set_round_closed(*, round_: Round, closed: bool, by: Viewer, now: datetime) -> None:
    """Close a round although some targets were not reached, or reopen it."""
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    Round.objects.filter(pk=round_.pk).update(closed_at=now if closed else None)


def set_round_link(*, round_: Round, enabled: bool, by: Viewer) -> None:
    """Give a round the link through which residents answer, unless it has one, or end that link."""
    with transaction.atomic():
        locked_round = _lock_round(round_, by)
        require(locked_round.takes_replies or not enabled, _("该任务不支持居民自行填写。"))
        if not enabled:
            locked_round.link_code = ""
        elif not locked_round.link_code:
            locked_round.link_code = secrets.token_urlsafe(_LINK_CODE_BYTES)
        locked_round.save(update_fields=["link_code"])


def delete_round(*, round_: Round, by: Viewer) -> None:
    """Delete a round that was created by mistake; one with results can only be closed."""
    with transaction.atomic():
        locked_round = _lock_round(round_, by)
        has_results = Attempt.objects.filter(stop__round=locked_round).exists() or locked_round.replies.exists()
        require(not has_results, _("该任务已有登记结果，不能删除，可以提前结束。"))
        locked_round.delete()
