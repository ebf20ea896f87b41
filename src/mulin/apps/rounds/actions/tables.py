"""Starting, changing, closing and deleting a table.

A table (登记表) belongs to one community. `Table.target` and `TargetList.target` say what a row stands for: a person, a
household, a door, a shop, a building, or nothing of the roll.
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.hand_outs import HandOutTerms, build_hand_out
from mulin.apps.rounds.actions.locks import lock_row_ids, lock_running_table, lock_table
from mulin.apps.rounds.actions.projection import refresh_rows
from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Attempt, Row, Table
from mulin.apps.rounds.queries.circulars import find_circular
from mulin.apps.rounds.queries.new_tables import list_secretary_paths
from mulin.apps.rounds.queries.periods import select_periods
from mulin.apps.rounds.queries.rows import LISTED
from mulin.apps.rounds.queries.targets import Target, TargetList
from mulin.apps.rounds.rules.columns import (
    Column,
    dump_columns,
    explain_refused_wording,
    require_no_ethnic_group,
    validate_columns,
)
from mulin.apps.rounds.rules.formulas import require_sound_formulas
from mulin.apps.rounds.rules.imported_cells import MOST_ROWS
from mulin.apps.rounds.rules.kinds import PERIODS
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.dates import add_months, to_local_date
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
REVIEW_MONTHS = 12  # after which the staff are asked whether a table is still needed
_LINK_CODE_BYTES = 9


@dataclass(frozen=True, kw_only=True)
class TableTerms:
    """What a worker decides about a table besides its targets. With `hand_out`, a new one is handed out at once."""

    title: str
    purpose: str
    keep_months: int = 12
    columns: Sequence[Column] = ()
    hand_out: HandOutTerms | None = None


def require_permitted_title(title: str, target_kind: str) -> None:
    """Refuse a title that selects people by a forbidden topic or by their ethnic group."""
    if target_kind not in Table.IMPERSONAL_TARGETS:
        reason = explain_refused_wording(title)
        require(not reason, reason)
    require_no_ethnic_group(title)


def _validate_columns(columns: Sequence[Column], target_kind: str) -> None:
    validate_columns(columns, of_residents=target_kind not in Table.IMPERSONAL_TARGETS)
    require_sound_formulas(columns)
    if target_kind == Table.Target.PEOPLE:
        return

    # A column's `fact` is the field of the residents' register that it fills, or "" if it fills none. The only
    # field that is not about a person is the use of a door.
    has_door = target_kind not in {Table.Target.BUILDINGS, Table.Target.FREE}
    allowed_facts = {"", DOOR_USE.key} if has_door else {""}
    personal_titles = [column.title for column in columns if column.fact not in allowed_facts]
    message = _("以下问题仅适用于居民：%(questions)s。请删除这些问题，或将对象改为居民。")
    require(not personal_titles, message % {"questions": _("、").join(personal_titles)})


def _clean_terms(terms: TableTerms, target_kind: str) -> dict[str, Any]:
    """Return the fields that a table's terms give, refusing a subject that no table may have."""
    title = clean_place_name(terms.title, LONGEST_TITLE)
    purpose = clean_place_name(terms.purpose, LONGEST_PURPOSE)
    require_permitted_title(title, target_kind)
    require_no_ethnic_group(purpose)
    require(terms.keep_months in PERIODS, _("请从列表中选择。"))
    return {"title": title, "purpose": purpose, "keep_months": terms.keep_months}


def compute_end_day(due_on: date | None, closed_on: date) -> date:
    """Return the day from which an ended table's period runs; ending it early does not bring its deletion forward."""
    return max(due_on or closed_on, closed_on)


def compute_keeping_days(ends_on: date | None, keep_months: int, today: date) -> dict[str, date | None]:
    """Return the fields that say how long a table is kept; one without an end is kept from its next review on."""
    if ends_on:
        return {"review_due_on": None, "keep_until": add_months(ends_on, keep_months)}

    review_due_on = add_months(today, REVIEW_MONTHS)
    return {"review_due_on": review_due_on, "keep_until": add_months(review_due_on, keep_months)}


def require_room(row_count: int) -> None:
    """Refuse more rows than a table may have."""
    message = _("每张登记表最多 %(n)s 行，请按楼栋或按年度分成几张表。") % {"n": MOST_ROWS}
    require(row_count <= MOST_ROWS, message)


def build_row(table: Table, target: Target, **fields: Any) -> Row:
    """Return a target's unsaved row."""
    return Row(
        table=table,
        hand_out=table.hand_out_for_newcomers,
        person_id=target.person_id,
        place_id=target.place_id,
        household_id=target.household_id,
        prefilled=target.prefilled,
        typed_name=target.typed_name,
        typed_door=target.typed_door,
        **fields,
    )


def _create_rows(table: Table, targets: Sequence[Target]) -> None:
    matched_at = None if table.selection is None else table.made_at
    rows = [build_row(table, target, matched_at=matched_at) for target in targets]
    if placeless_rows := [row for row in rows if not (row.person_id or row.place_id)]:
        community = Place.objects.only("pk").get(path=table.place_path)
        for row in placeless_rows:
            row.place = community

    Row.objects.bulk_create(rows)


def _build_address_key(target: Target) -> tuple[Any, ...]:
    is_unmatched = bool(target.typed_name or target.typed_door)
    return is_unmatched, build_natural_sort_key(target.path), target.person_id or 0


def _group_by_community(targets: TargetList, by: Viewer) -> dict[str, list[Target]]:
    ordered_targets = list(targets.targets)
    if not targets.keeps_order:
        ordered_targets.sort(key=_build_address_key)

    by_community: dict[str, list[Target]] = {}
    for path in targets.communities:
        require_permission_at(by, TABLE_PERMISSION, path)
        by_community[path] = []
    for target in ordered_targets:
        require_permission_at(by, TABLE_PERMISSION, target.path)
        by_community.setdefault(get_community_path(target.path), []).append(target)
    return by_community


def create_tables(
    *,
    kind: str,
    terms: TableTerms,
    targets: TargetList,
    by: Viewer,
    now: datetime,
    form: tuple[str, str] = ("", ""),
    key: str = "",
) -> list[Table]:
    """Create a table for each community of the targets.

    `form` is the key and URL of a spreadsheet from a higher authority, if the tables are to fill its gaps. `key` is
    unrelated to it: it is the token by which a repeated submission of the web page is recognised.
    """
    today = to_local_date(now)
    form_key, form_url = form
    by_community = _group_by_community(targets, by)
    require(kind in Table.Kind.values and by_community, _("所选范围内没有对象，请重新选择。"))
    require_room(max(map(len, by_community.values())))

    due_on = terms.hand_out.due_on if terms.hand_out else None
    columns = {
        "stored_columns": dump_columns(terms.columns),
        **_clean_terms(terms, targets.target),
        **compute_keeping_days(due_on, terms.keep_months, today),
    }
    _validate_columns(terms.columns, targets.target)

    with transaction.atomic():
        # A repeated submission creates nothing more; it gets the first table that it created before.
        if earlier_uuid := idempotency.claim_form_token(key, now=now):
            return list(Table.objects.filter(uuid=earlier_uuid))

        tables = []
        for community_path, own_targets in by_community.items():
            table = Table.objects.create(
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
            if terms.hand_out:
                build_hand_out(table, terms.hand_out, by, now, takes_newcomers=True).save()
            _create_rows(table, own_targets)
            tables.append(table)
        idempotency.store_form_token_result(key, str(tables[0].uuid))
    return tables


def _replace_columns(table: Table, columns: Sequence[Column]) -> None:
    require_running(table)
    require(table.series is None, _("页面已过期，请刷新后重试。"))  # its columns change in all its tables at once
    _validate_columns(columns, table.target)

    lock_row_ids(table.rows.all())
    new_kinds = {column.key: column.kind for column in columns}
    answers = Answer.objects.filter(attempt__row__table=table)
    answered_keys = set(answers.filter(replaced=False).values_list("column", flat=True))
    for column in table.columns:
        if column.key in answered_keys:
            message = _("“%(question)s”已有回答，不能删除或更改类型。") % {"question": column.title}
            require(new_kinds.get(column.key) == column.kind, message)

    answers.exclude(column__in=[*new_kinds, *table.deleted_columns]).delete()
    Table.objects.filter(pk=table.pk).update(stored_columns=dump_columns(columns))


def _find_end_day(table: Table) -> date | None:
    """Return the day from which a table's period runs, or None for one that is reviewed each year."""
    if table.closed_at:
        return compute_end_day(table.last_due_on, to_local_date(table.closed_at))
    return None if table.review_due_on else table.last_due_on


def update_table_terms(*, table: Table, terms: TableTerms, by: Viewer, now: datetime) -> None:
    """Change a table's terms. A column that has answers stays."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        columns = _clean_terms(terms, locked_table.target)
        if terms.keep_months != locked_table.keep_months:
            columns |= compute_keeping_days(_find_end_day(locked_table), terms.keep_months, to_local_date(now))
        Table.objects.filter(pk=locked_table.pk).update(**columns)
        select_periods(locked_table).update(title=columns["title"])

        # Compared with the caller's copy, so that a column which a colleague has just added stays.
        if list(terms.columns) != table.columns:
            _replace_columns(locked_table, terms.columns)
            refresh_rows(locked_table.rows.exclude(outcome="").values_list("pk", flat=True), now)


def mark_table_seen(*, table: Table, by: Viewer) -> None:
    """Note that the secretary has seen a new table."""
    require_permission_at(by, APPROVE, table.place_path)
    Table.objects.filter(pk=table.pk).update(is_new_to_secretary=False)


def add_target_row(*, table: Table, target: Target, by: Viewer) -> Row:
    """Return a table's row for a target, adding it if the table was made without it."""
    with transaction.atomic():
        locked_table = lock_running_table(table, by)
        require(target.path.startswith(locked_table.place_path), _("该对象不属于本社区。"))

        matching_rows = locked_table.rows.filter(
            person=target.person_id, place=target.place_id, household=target.household_id
        )
        if row := matching_rows.first():
            if row.deleted_at or row.change == Row.Change.UNFIT:  # it comes back, whatever the rule says
                matching_rows.update(deleted_at=None, change="", matched_at=None)
                row.refresh_from_db()
            return row

        require_room(locked_table.rows.filter(LISTED).count() + 1)
        row = build_row(locked_table, target)
        require_not_departed(row.person)
        row.save()
    return row


def set_table_closed(*, table: Table, closed: bool, by: Viewer, now: datetime) -> None:
    """End a table, or go on with it, which also answers the yearly review."""
    today = to_local_date(now)
    with transaction.atomic():
        locked_table = lock_table(table, by)
        if closed and locked_table.closed_at:
            return

        ends_on = compute_end_day(locked_table.last_due_on, today) if closed else None
        has_common_period = locked_table.keep_until is None and locked_table.last_due_on  # as earlier versions had
        period = {} if closed and has_common_period else compute_keeping_days(ends_on, locked_table.keep_months, today)
        Table.objects.filter(pk=table.pk).update(closed_at=now if closed else None, followed_at=None, **period)


def set_opened_columns(*, table: Table, digests: Collection[str], by: Viewer) -> None:
    """Let residents fill in the columns whose wording the worker has seen; none closes the table and ends its link."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        require(locked_table.can_be_opened or not digests, _("本表不支持居民自行填写。"))
        present_digests = {column.wording_digest for column in locked_table.asked_columns}
        require(present_digests.issuperset(digests), _("同事刚修改过本表的列，请重新核对后再开放。"))

        locked_table.opened_columns = " ".join(sorted(set(digests)))
        if not digests:
            locked_table.link_code = ""
        locked_table.save(update_fields=["opened_columns", "link_code"])


def set_table_link(*, table: Table, enabled: bool, by: Viewer) -> None:
    """Give a table the link through which residents answer, unless it has one, or end that link."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        require(locked_table.can_be_opened or not enabled, _("本表不支持居民自行填写。"))
        require(locked_table.takes_replies or not enabled, _("请先核对居民将看到的内容，并向居民开放。"))
        if not enabled:
            locked_table.link_code = ""
        elif not locked_table.link_code:
            locked_table.link_code = secrets.token_urlsafe(_LINK_CODE_BYTES)
        locked_table.save(update_fields=["link_code"])


def has_results(table: Table) -> bool:
    """Return whether anything was entered in a table, besides the cells that it was imported with."""
    attempts = Attempt.objects.filter(row__table=table, row__deleted_at=None)
    return attempts.exclude(Attempt.IMPORTED, at=table.made_at).exists() or table.replies.exists()


def require_table_deletable(table: Table) -> None:
    """Refuse to delete a table that has results, or that the office still waits for."""
    circular = find_circular(table)
    require(
        circular is None or not circular.is_running(timezone.localdate()), _("这是街道下发的表，下发结束前不能删除。")
    )
    require(not has_results(table), _("本表已有登记结果，不能删除，可以结束本表。"))


def delete_table(*, table: Table, by: Viewer) -> None:
    """Delete a table that was created by mistake; one with results can only be closed."""
    with transaction.atomic():
        locked_table = lock_table(table, by)
        require_table_deletable(locked_table)
        locked_table.delete()
