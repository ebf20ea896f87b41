"""Saving a table as a template, sharing that with the sub-district, and deleting it."""

from __future__ import annotations

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.rounds import LONGEST_TITLE, require_permitted_title
from mulin.apps.rounds.models import ROUND_PERMISSION, Round, SavedTemplate
from mulin.apps.rounds.queries.targets import RESIDENT_TARGETS
from mulin.apps.rounds.rules.conditions import dump_conditions
from mulin.apps.rounds.rules.kinds import build_template
from mulin.apps.rounds.rules.questions import drop_imported_options, dump_questions
from mulin.core.gate import Viewer
from mulin.core.people.facts import Selection
from mulin.core.places.actions import clean_place_name
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require

_PLACE_FACTS = ("community", "compound", "building", "grid")


def _clean_title(typed_title: str, target_kind: str, place_path: str, template_id: int | None = None) -> str:
    title = clean_place_name(typed_title, LONGEST_TITLE)
    require_permitted_title(title, target_kind)

    namesake_ids = SavedTemplate.objects.filter(place_path=place_path, title=title).values_list("pk", flat=True)
    require(set(namesake_ids) <= {template_id}, _("本社区已有同名模板，请换一个名称。"))
    return title


def _drop_place_conditions(round_: Round) -> str | None:
    """Return a round's selection without its places, which mean nothing in another community."""
    if not round_.selection or round_.target not in RESIDENT_TARGETS:
        return round_.selection

    conditions = Selection.from_query(round_.selection).conditions
    return dump_conditions(condition for condition in conditions if condition.key not in _PLACE_FACTS)


def _dump_columns(original: Round | SavedTemplate, *, is_shared: bool) -> str:
    questions = build_template(original).questions
    return dump_questions(map(drop_imported_options, questions) if is_shared else questions)


def save_template(*, round_: Round, title: str, is_shared: bool, by: Viewer) -> SavedTemplate:
    """Keep a table's columns, rule and terms for further tables; none of its rows is kept."""
    require_permission_at(by, ROUND_PERMISSION, round_.place_path)
    with transaction.atomic():
        return SavedTemplate.objects.create(
            title=_clean_title(title, round_.target, round_.place_path),
            place_path=round_.place_path,
            is_shared=is_shared,
            target=round_.target,
            selection=_drop_place_conditions(round_),
            matches_any=round_.matches_any,
            stored_questions=_dump_columns(round_, is_shared=is_shared),
            way=round_.way,
            checks_safety=round_.checks_safety,
            purpose=round_.purpose,
            keep_months=round_.keep_months,
        )


def update_template(*, template: SavedTemplate, title: str, is_shared: bool, by: Viewer) -> None:
    """Rename a template, and share it or stop sharing it."""
    require_permission_at(by, ROUND_PERMISSION, template.place_path)
    with transaction.atomic():
        cleaned_title = _clean_title(title, template.target, template.place_path, template.pk)
        stored_questions = _dump_columns(template, is_shared=is_shared)
        SavedTemplate.objects.filter(pk=template.pk).update(
            title=cleaned_title, is_shared=is_shared, stored_questions=stored_questions
        )


def delete_template(*, template: SavedTemplate, by: Viewer) -> None:
    """Delete a template; the tables that were started from it stay."""
    require_permission_at(by, ROUND_PERMISSION, template.place_path)
    SavedTemplate.objects.filter(pk=template.pk).delete()
