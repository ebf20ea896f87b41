"""The tags and columns that an import adds: those that the user asks for, and those that a full export defines."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.questions import NEW, ImportDraft, ImportQuestion
from mulin.core.imports.roll.fact_columns import get_viewer_for_resident_lookups
from mulin.core.imports.roll.person_records import HEADING
from mulin.core.people.actions.mark_kinds import LONGEST_NAME, build_resident_mark_kind
from mulin.core.people.models import APPROVE, SENSITIVE, MarkKind
from mulin.core.people.queries.mark_kinds import (
    OFFERED_COLUMNS,
    PURPOSES,
    find_offered_column_name,
    list_mark_kinds_for_places,
)
from mulin.core.people.rules.marks import require_no_forbidden_topic
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.refusals import Refusal, catch_refusal, require
from mulin.core.spreadsheet import Sheet, SheetRow

OWN_COLUMN_WORD = "自设列"
_KEYS = {"name": "名称", "type": "类型", "purpose": "用途", "ground": "依据", "months": "核实周期"}
# The kinds to add are passed to every batch as a text of line 0, which no row has.
_WHOLE_LIST = SheetRow(0, ())
_PLANNED = "planned_kinds"


def format_own_column(kind: MarkKind) -> str:
    """Return the cell that defines a tag or column."""
    return json.dumps({key: getattr(kind, name) for name, key in _KEYS.items()}, ensure_ascii=False)


def _parse_own_column(text: str) -> MarkKind:
    try:
        fields = json.loads(text)
        texts = {name: str(fields[key]) for name, key in _KEYS.items()}
        return MarkKind(months=int(texts.pop("months")), **texts)
    except (ValueError, TypeError, KeyError, RecursionError) as error:
        raise Refusal(_("“%(column)s”的内容无法导入，请修改。") % {"column": HEADING}) from error


def _find_kind_in_use(name: str, path: str) -> MarkKind | None:
    return next((kind for kind in list_mark_kinds_for_places([path]) if kind.name == name), None)


def _has_ready_made_purpose(kind: MarkKind) -> bool:
    terms = (kind.purpose, kind.ground, kind.months)
    return any(terms == (purpose.text, purpose.ground, purpose.months) for purpose in PURPOSES.values())


def _may_approve(viewer: Viewer, path: str) -> bool:
    return viewer.ref == SYSTEM.ref or viewer.can(APPROVE, path)


def _plan_kind(listed: MarkKind, community: Place | None, by: Viewer) -> MarkKind | None:
    """Return the unsaved kind that a list defines, or None if the community has it; refuse what 新增标签 would."""
    if community is None:
        raise Refusal(_("请填写所属社区（村）。"))

    if stored := _find_kind_in_use(listed.name, community.path):
        require(stored.type == listed.type, _("“%(name)s”已存在，但类型不同。") % {"name": listed.name})
        return None

    # A file is no approval, so a purpose in a community's own words needs somebody who could give one.
    viewer = get_viewer_for_resident_lookups(by)
    may_use_purpose = _has_ready_made_purpose(listed) or _may_approve(by, community.path)
    message = _("“%(name)s”须由社区书记或街道办导入。") % {"name": listed.name}
    require(viewer.can(SENSITIVE, community.path) and may_use_purpose, message)

    return build_resident_mark_kind(
        community,
        viewer,
        name=listed.name,
        purpose=listed.purpose,
        ground=listed.ground,
        months=listed.months,
        value_type=listed.type,
    )


def read_own_column_rows(draft: ImportDraft, lines: Sequence[SheetRow]) -> None:
    """Take the rows that define columns out of the list, and say which columns the import will add."""
    if not lines:
        return

    column = draft.sheet.head.index(HEADING)
    place_index = PlaceIndex(doors=False)
    kinds = {}
    for line in lines:
        name = draft.get_row_text(line, "community")
        community = place_index.find_place_by_name(name, tuple(COMMUNITIES)) if name else draft.community
        with catch_refusal() as attempt:
            if kind := _plan_kind(_parse_own_column(line.cells[column].text), community, draft.by):
                kinds[kind.place_path, kind.name] = kind
        if attempt.refusal:
            draft.add_note(_("第 %(line)s 行的自设标签无法添加：%(why)s") % {"line": line.number, "why": attempt.why})

    for kind in kinds.values():
        _add_planned_kind(draft, kind)
    draft.skip_rows(line.number for line in lines)


def _add_planned_kind(draft: ImportDraft, kind: MarkKind) -> None:
    message = _(
        "将添加自设标签“%(name)s”（%(type)s），每 %(months)s 个月核实一次。用途：%(purpose)s。依据：%(ground)s。"
    )
    draft.add_note(message % {**{name: getattr(kind, name) for name in _KEYS}, "type": kind.get_type_display()})

    kinds = [*list_planned_kinds(draft), kind]
    planned = [{name: getattr(kind, name) for name in (*_KEYS, "code", "place_path")} for kind in kinds]
    draft.set_text(_WHOLE_LIST.number, _PLANNED, json.dumps(planned))


def plan_own_column(draft: ImportDraft, heading: str, name: str, value_type: str) -> MarkKind:
    """Return the community's tag or column of a name. If it has none, ask for a purpose and have the import add it."""
    if draft.community is None:
        raise Refusal(_("请先选择默认社区，再新建。"))

    require_no_forbidden_topic(name)  # before it is shortened
    name = find_offered_column_name(name) or "".join(name.split())[:LONGEST_NAME]
    for kind in (*list_mark_kinds_for_places([draft.community.path]), *list_planned_kinds(draft)):
        if kind.name == name:
            return kind

    # A remembered choice must not bring back a column that a secretary has retired.
    origin, code = draft.find_choice(f"use:{heading}")
    require(not (origin.is_earlier and code.startswith(NEW)), _("原先选择的项目已不可用"))

    label = _("新建内容的用途")
    choices = tuple((code, _(purpose.text)) for code, purpose in PURPOSES.items())
    default = OFFERED_COLUMNS[name].purpose_code if name in OFFERED_COLUMNS else "service"
    question = ImportQuestion(f"word:{heading}", label, choices, default=default, heading=heading, word=label)
    purpose = PURPOSES[draft.ask_question(question)]

    listed = MarkKind(name=name, type=value_type, purpose=purpose.text, ground=purpose.ground, months=purpose.months)
    kind = _plan_kind(listed, draft.community, draft.by) or listed
    _add_planned_kind(draft, kind)
    return kind


def _load_kinds(text: str) -> list[MarkKind]:
    return [MarkKind(**fields) for fields in json.loads(text or "[]")]


def list_planned_kinds(draft: ImportDraft) -> list[MarkKind]:
    """Return the unsaved kinds that a list will add, for the steps that read their columns."""
    return _load_kinds(draft.get_row_text(_WHOLE_LIST, _PLANNED))


def list_missing_kinds(sheet: Sheet) -> list[MarkKind]:
    """Return those of a list's planned kinds that no earlier batch has added."""
    kinds = _load_kinds(sheet.texts.get(_WHOLE_LIST.number, {}).get(_PLANNED, ""))
    stored_codes = set(MarkKind.objects.values_list("code", flat=True)) if kinds else set()
    return [
        kind for kind in kinds if kind.code not in stored_codes and not _find_kind_in_use(kind.name, kind.place_path)
    ]


def write_kinds(kinds: Sequence[MarkKind], journal: ImportJournal, *, by: Viewer, now: datetime) -> None:
    """Save kinds as in use. Unless a secretary chose a ready-made purpose, another is asked to review each."""
    for kind in kinds:
        kind.proposed_at = kind.approved_at = now
        kind.proposed_by = by.ref
        if _has_ready_made_purpose(kind) and (kind.name in OFFERED_COLUMNS or _may_approve(by, kind.place_path)):
            kind.approved_by = by.ref
        kind.save()
    journal.track_created(kinds)
