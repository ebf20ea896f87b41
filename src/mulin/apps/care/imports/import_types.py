"""The import types of helpers, of residents who need one, and of pairs."""

from __future__ import annotations

from functools import partial

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.imports import columns, pairs
from mulin.apps.care.imports.importers import CareNeedsImport, HelpersImport
from mulin.apps.care.imports.outside_helpers import ask_about_outside_helpers
from mulin.apps.care.imports.undo import register_undo_handlers
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.imports import registry
from mulin.core.imports.hints import format_choices_hint
from mulin.core.imports.registry import Hints, ImportType
from mulin.core.imports.roll.name_cells import read_names_out_of_cells
from mulin.core.imports.roll.roads import read_road_columns

MULTIPLE_CHOICE_FIELDS = {"skills", "dialects", "slots", "needs", "tips"}


def _build_care_import_column_hints(reader: type[HelpersImport | CareNeedsImport]) -> Hints:
    choice_hints = {
        code: format_choices_hint(labels.values(), several=code in MULTIPLE_CHOICE_FIELDS)
        for code, labels in reader.coded.items()
    }
    return {**choice_hints, "agreed": _("已签字请填“是”")}


HELPERS = ImportType(
    "helpers",
    gettext_lazy("帮扶人名单"),
    "care.work",
    columns.HELPERS,
    HelpersImport,
    columns.HELPER_STATUSES,
    rank=50,
    last_steps=(
        partial(ask_about_outside_helpers, name_code="name", door_code="door", phone_code="phone"),
        read_names_out_of_cells,
    ),
    steps=(read_road_columns,),
    hints=lambda: _build_care_import_column_hints(HelpersImport),
    value_labels=lambda: HelpersImport.coded,
    template_page="imports:care_form",
)
HOMES = ImportType(
    "homes",
    gettext_lazy("帮扶登记表"),
    "care.work",
    columns.HOMES,
    CareNeedsImport,
    columns.HOME_STATUSES,
    rank=51,
    last_steps=(read_names_out_of_cells,),
    steps=(read_road_columns,),
    hints=lambda: _build_care_import_column_hints(CareNeedsImport),
    value_labels=lambda: CareNeedsImport.coded,
    template_page="imports:care_form",
)
PAIRS = ImportType(
    "pairs",
    gettext_lazy("结对名单"),
    "care.work",
    pairs.FIELDS,
    pairs.PairsImport,
    columns.HOME_STATUSES,
    rank=52,
    last_steps=(
        pairs.read_kind_from_heading,
        pairs.read_months_as_typed,
        pairs.ask_about_consent,
        partial(ask_about_outside_helpers, name_code="helper", door_code="helper_door", phone_code="helper_phone"),
    ),
    hints=lambda: {code: format_choices_hint(labels.values()) for code, labels in pairs.CHOICES.items()},
    value_labels=lambda: pairs.CHOICES,
    value_formats={"since": format_full_moment},
)


def register_imports() -> None:
    """Register the import types and how to undo them."""
    registry.register(HELPERS, HOMES, PAIRS)
    register_undo_handlers()
