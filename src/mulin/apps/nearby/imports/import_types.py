"""The import type of facilities."""

from __future__ import annotations

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.nearby.imports import columns
from mulin.apps.nearby.imports.facilities import FacilitiesImport
from mulin.apps.nearby.imports.undo import register_undo_handlers
from mulin.core.imports import registry
from mulin.core.imports.hints import format_choices_hint, format_example_hint
from mulin.core.imports.registry import Hints, ImportType, ValueLabels
from mulin.core.places.models import Need, Place, StepFree


def _build_facility_import_column_hints() -> Hints:
    needs = Need.objects.filter(ends_on=None).order_by("order")
    return {
        "need": format_choices_hint(dict.fromkeys(need.title for need in needs)),
        "hours": format_example_hint("8:00-17:00"),
        "step_free": _("是或否"),
    }


def _load_facility_value_labels() -> ValueLabels:
    return {
        "need": {need.code: need.title for need in Need.objects.all()},
        "step_free": dict(StepFree.choices),
        "community": {place.path: place.title for place in Place.objects.filter(parent__parent=None)},
    }


FACILITIES = ImportType(
    code="facilities",
    title=gettext_lazy("设施名单"),
    verb="map.edit",
    fields=columns.FACILITIES,
    make=FacilitiesImport,
    statuses=columns.FACILITY_STATUSES,
    rank=60,
    points=True,
    has_total_rows=True,
    hints=_build_facility_import_column_hints,
    value_labels=_load_facility_value_labels,
    shown_to_admins=True,
)


def register_imports() -> None:
    """Register the import type and how to undo it."""
    registry.register(FACILITIES)
    register_undo_handlers()
