"""Form fields in which a worker who answers for a unit records who in the unit said so, and when."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.dispatches import is_viewer_of_unit
from mulin.apps.voice.rules.relayed_answers import UNIT_ROLES, RelayedAnswer
from mulin.core.access.models import Login
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.forms.fields import MomentField
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind

RELAYABLE_ACTIONS = frozenset({"accept", "decline", "promise", "plan", "deliver"})
MAX_LISTED_CONTACTS = 20
TIME_TO_FILL_IN = timedelta(minutes=30)


def _list_unit_contact_choices(matter: Matter) -> list[tuple[str, Any]]:
    """Return the responsible unit's accounts and the generic job titles as choices, cached on the matter."""
    cache = vars(matter)  # the instance's own attributes
    if "contact_choices" not in cache:
        logins = Login.objects.filter(group=matter.holder, is_active=True).order_by(NaturalOrder("display_name"), "pk")
        contacts = logins.values_list("uuid", "display_name")[:MAX_LISTED_CONTACTS]
        staff = [(f"login:{uuid}", name) for uuid, name in contacts]
        cache["contact_choices"] = [("", _("请选择")), *staff, *UNIT_ROLES.items()]
    return list(cache["contact_choices"])


def _is_dated_back(form: forms.BaseForm) -> bool:
    """Return whether the posted `told_at` lies further in the past than filling in the form explains.

    The field opens with the current time, so a value older than `TIME_TO_FILL_IN` is taken to be backdated.
    """
    try:
        told_at = form.fields["told_at"].to_python(form["told_at"].data)
    except forms.ValidationError:
        return False  # the field shows its own error
    return told_at is not None and told_at < timezone.now() - TIME_TO_FILL_IN


def add_who_answered_fields[AnyForm: forms.BaseForm](
    form: AnyForm, action_name: str, matter: Matter, viewer: Viewer
) -> AnyForm:
    """Add fields for who in the unit answered, and when, if a worker acts for another unit.

    The committee counts as the worker's own unit.
    """
    is_own_unit = is_viewer_of_unit(viewer, matter.holder) or matter.holder.kind == GroupKind.COMMITTEE
    if action_name not in RELAYABLE_ACTIONS or is_own_unit:
        return form
    # The page always posts `told_by`, if only as "". A POST that lacks the key altogether is accepted without these
    # fields, and its answer then names nobody in the unit.
    if form.is_bound and "told_by" not in form.data:
        return form

    is_delivery = action_name == "deliver"
    form.fields["told_by"] = forms.ChoiceField(label=_("单位答复人"), choices=_list_unit_contact_choices(matter))
    label = _("办结时间") if is_delivery else _("答复时间")
    form.fields["told_at"] = MomentField(label=label, initial=timezone.localtime)
    # A worker may report work as finished just now without naming anybody. Any other answer, and a backdated
    # delivery, must name the person in the unit who said so.
    is_delivery_of_just_now = is_delivery and not _is_dated_back(form)
    form.fields["told_by"].required = not is_delivery_of_just_now
    return form


def read_who_answered_and_when(data: Mapping[str, Any]) -> RelayedAnswer | None:
    """Return who in the unit answered, and when, from a form's cleaned data; None if not given."""
    return RelayedAnswer(data["told_by"], data["told_at"]) if data.get("told_by") else None
