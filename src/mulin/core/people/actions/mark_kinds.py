"""Actions on a community's custom kinds of resident marks (标签): one person proposes, another approves."""

from __future__ import annotations

from datetime import datetime
from uuid import uuid4

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people import facts
from mulin.core.people.changes.former_values import get_mark_field
from mulin.core.people.models import APPROVE, SENSITIVE, Change, Mark, MarkKind
from mulin.core.people.queries.mark_kinds import PURPOSES, find_offered_column_name
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.marks import require_mark_not_duplicating_field, require_no_forbidden_topic
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal, require

LONGEST_NAME = 20
LONGEST_PERIOD = 60  # months


def _validate_resident_mark_kind_name(name: str, path: str, by: Viewer) -> None:
    require_mark_not_duplicating_field(name)

    kinds_in_use = MarkKind.objects.filter(retired_at=None).values_list("name", "place_path")
    names_in_use = {
        build_name_key(other_name)
        for other_name, other_path in kinds_in_use
        if other_path.startswith(path) or path.startswith(other_path)
    }
    message = _("“%(name)s”已存在，无需重复添加。") % {"name": name}
    require(build_name_key(name) not in names_in_use, message)

    fact_with_heading = facts.find_fact_by_heading(name, facts.list_facts(by, path, internal=True))
    require(not fact_with_heading, message)


def build_resident_mark_kind(
    place: Place, viewer: Viewer, *, name: str, purpose: str, ground: str, months: int, value_type: str
) -> MarkKind:
    """Return a valid, unsaved kind of mark whose name is free; the caller checks the permission."""
    name = clean_unencrypted_text(name, LONGEST_NAME)
    purpose = clean_unencrypted_text(purpose, 200)
    ground = clean_unencrypted_text(ground, 200)
    # The privacy notice adds its own full stop.
    purpose = purpose.rstrip("。.")
    ground = ground.rstrip("。.")

    require(name and purpose and ground, _("请填写名称、用途和依据，这些内容将写入隐私说明。"))
    require(value_type in MarkKind.Type.values, _("请从列表中选择。"))
    require(1 <= months <= LONGEST_PERIOD, _("核实周期须为 1 至 %(most)s 个月。") % {"most": LONGEST_PERIOD})
    require_no_forbidden_topic(name)
    require_no_forbidden_topic(purpose)
    _validate_resident_mark_kind_name(name, place.path, viewer)

    uuid = uuid4()
    return MarkKind(
        uuid=uuid,
        code=f"own{uuid.hex}",
        place_path=place.path,
        name=name,
        type=value_type,
        purpose=purpose,
        ground=ground,
        months=months,
    )


def propose_resident_mark_kind(
    *,
    place: Place,
    name: str,
    purpose: str,
    ground: str,
    months: int,
    by: Viewer,
    now: datetime,
    type: str = MarkKind.Type.FLAG,  # noqa: A002 - the name of the column
) -> MarkKind:
    """Propose a kind of mark for a community or the sub-district; it is unusable until approved."""
    require_permission_at(by, SENSITIVE, place.path)

    with transaction.atomic():
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)  # so that a double click proposes it once
        kind = build_resident_mark_kind(
            place, by, name=name, purpose=purpose, ground=ground, months=months, value_type=type
        )
        kind.proposed_at = now
        kind.proposed_by = by.ref
        kind.save()
    return kind


def add_resident_column(
    *, place: Place, name: str, purpose: str, by: Viewer, now: datetime, value_type: str = MarkKind.Type.TEXT
) -> MarkKind:
    """Add a column with one of the ready-made purposes to a community's roll; it can be used at once.

    A kind of mark is usable once it has `approved_at`, and is on the secretaries' list of tasks until it also has
    `approved_by`. It needs no such review if a secretary adds it, or if its name is one that Mulin offers, such as
    工作单位 (employer).
    """
    require_permission_at(by, SENSITIVE, place.path)
    require(purpose in PURPOSES, _("请从列表中选择。"))
    ready_made = PURPOSES[purpose]
    offered_name = find_offered_column_name(name)

    with transaction.atomic():
        kind = propose_resident_mark_kind(
            place=place,
            name=offered_name or name,
            purpose=ready_made.text,
            ground=ready_made.ground,
            months=ready_made.months,
            type=value_type,
            by=by,
            now=now,
        )
        kind.approved_at = now
        needs_no_review = offered_name or by.can(APPROVE, place.path)
        if needs_no_review:
            kind.approved_by = by.ref
        kind.save(update_fields=["approved_at", "approved_by"])
    return kind


def require_kind_unretired(kind: MarkKind | None) -> MarkKind:
    """Return a kind of mark, refusing one that was withdrawn, rejected or retired."""
    if kind is None or kind.retired_at:
        raise Refusal(_("该标签已撤回、驳回或停用。"))
    return kind


def _lock_resident_mark_kind(kind: MarkKind) -> MarkKind:
    return require_kind_unretired(MarkKind.objects.select_for_update().filter(pk=kind.pk).first())


def require_kind_approvable(kind: MarkKind, by: Viewer) -> None:
    """Refuse to approve a retired kind of mark, or one that the worker proposed herself."""
    require_kind_unretired(kind)
    require(kind.proposed_by != by.ref, _("不能审核自己提交的标签。"))


def approve_resident_mark_kind(*, kind: MarkKind, by: Viewer, now: datetime) -> None:
    """Approve a kind of mark that another worker proposed, adding it to the privacy notice."""
    require_permission_at(by, APPROVE, kind.place_path)
    with transaction.atomic():
        current = _lock_resident_mark_kind(kind)
        require_kind_approvable(current, by)
        if not current.approved_by:
            current.approved_at = current.approved_at or now
            current.approved_by = by.ref
            current.save(update_fields=["approved_at", "approved_by"])


def retire_resident_mark_kind(*, kind: MarkKind, by: Viewer, now: datetime) -> int:
    """Decline, withdraw or retire a kind of mark, delete its marks with their history and return how many."""
    with transaction.atomic():
        current = _lock_resident_mark_kind(kind)
        is_own_proposal = not current.approved_by and current.proposed_by == by.ref
        verb = SENSITIVE if is_own_proposal else APPROVE
        require_permission_at(by, verb, current.place_path)
        return retire_kind_with_marks(current, now)


def retire_kind_with_marks(kind: MarkKind, now: datetime) -> int:
    """Retire a kind, delete its marks with their history and return how many; the caller checks the permission."""
    kind.retired_at = now
    kind.save(update_fields=["retired_at"])
    Change.objects.filter(field=get_mark_field(kind.code)).delete()
    deleted_count, _counts_by_model = Mark.objects.filter(kind=kind.code).delete()
    return deleted_count
