"""Factories for the matter action forms that need a query; each takes the matter, then the form's arguments."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import timedelta
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.forms import matter_handling
from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries import response_classes
from mulin.apps.voice.queries.matters import list_matter_commitments
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.apps.voice.queries.similarity_index import UNCLOSED_PHASES
from mulin.apps.voice.queries.unit import find_finishing_unit
from mulin.apps.voice.queries.voices import list_splittable_voices
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.dates import to_deadline_day
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.groups.queries import list_units_for_place
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.paths import get_community_path

EXCERPT_LENGTH = 40
MAX_LISTED_MATTERS = 100


def _list_open_commitment_choices(
    matter: Matter, include: Callable[[Commitment], bool] = lambda _commitment: True
) -> list[tuple[str, str]]:
    """Return the current round's undelivered commitments, with their dates, as form choices."""
    choices = []
    for commitment in list_matter_commitments(matter):
        is_open = not (commitment.delivered_at or commitment.dropped_at)
        if commitment.round == matter.round and is_open and include(commitment):
            label = _("%(what)s（%(days)s）") % {"what": commitment.what, "days": commitment.staff_days}
            choices.append((str(commitment.uuid), label))
    return choices


def _describe_allowed_due_dates(matter: Matter) -> str:
    """Describe which due dates a unit may set without the community's approval."""
    if matter.phase != Phase.PROMISED and matter.due_at is not None and matter.due_at <= timezone.now():  # overdue
        overdue_text = _("已超过办理时限 %(day)s。新日期须经社区同意，同意前仍算逾期。")
        return overdue_text % {"day": format_short_date(to_deadline_day(matter.due_at))}

    days = response_classes.get_max_commitment_days(matter)
    if matter.phase in {Phase.PROMISED, Phase.PLANNED}:
        return _("以下情况须经社区同意：推迟已承诺的日期，或新日期距首次作出承诺超过 %(days)s 天。") % {"days": days}
    last_day = format_short_date(timezone.localdate() + timedelta(days=days))
    return _("晚于%(day)s的日期须经社区同意，同意前期限仍为%(day)s。") % {"day": last_day}


def _list_splittable_voices(matter: Matter) -> list[tuple[str, str]]:
    voices = list_splittable_voices(matter)
    return [
        (voice.thread.number, f"{voice.thread.number} · {voice.place.title} · {voice.shown_words[:EXCERPT_LENGTH]}")
        for voice in voices
    ]


def build_commitment_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form in which a unit commits to a due date (承诺时限)."""
    return matter_handling.PromiseForm(*form_args, rule=_describe_allowed_due_dates(matter))


def build_next_milestone_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for marking a matter as planned (列入计划)."""
    return matter_handling.PlanForm(*form_args, rule=_describe_allowed_due_dates(matter))


def build_outside_referral_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for handing a matter to a body outside (转外部门)."""
    form = matter_handling.ReferOutsideForm(*form_args, rule=_describe_allowed_due_dates(matter))
    form.fields["due"].label = _("反馈结果的期限")
    return form


def build_commitment_delivery_form(matter: Matter, viewer: Viewer, *form_args: Any) -> forms.Form:
    """Build the form for reporting work as done (办结), with the unit's own open commitments ticked."""
    unit = find_finishing_unit(matter, viewer)
    own_choices = _list_open_commitment_choices(matter, lambda commitment: commitment.owner_id == unit.pk)
    # Whoever answers for the whole matter may report any unit's commitment as done; other units only their own.
    choices = _list_open_commitment_choices(matter) if gate.has_permission(viewer, "answer", matter) else own_choices
    own_uuids = [uuid for uuid, _label in own_choices]
    return matter_handling.DeliverForm(*form_args, commitments=choices, own=own_uuids)


def build_deadline_extension_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for requesting a deadline extension (申请延期)."""
    return matter_handling.RescheduleForm(*form_args, commitments=_list_open_commitment_choices(matter))


def build_extension_review_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for approving or refusing an extension (审核延期)."""
    awaiting_approval = _list_open_commitment_choices(matter, lambda commitment: commitment.asks)
    return matter_handling.ReviewExtensionForm(*form_args, commitments=awaiting_approval)


def build_handover_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for handing a matter over to another unit (改派)."""
    return matter_handling.MatterHandoverForm(
        *form_args, units=[unit for unit in list_units_for_place(matter.place_path) if unit != matter.holder]
    )


def build_matter_edit_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for editing a matter's title and description."""
    form = matter_handling.EditMatterForm(*form_args, matter=matter)
    form.initial = {**vars(matter), "description": matter.details, "based_on": matter.version}
    return form


def group_matter_choices(sections: Mapping[str, Sequence[Matter]]) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return matters as the choices of a list with headings, leaving out those that have none."""
    return [
        (heading, [(matter.thread.number, f"{matter.title} · {matter.thread.number}") for matter in matters])
        for heading, matters in sections.items()
        if matters
    ]


def build_matter_merge_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the merge form (合并), which lists the likely matters and then the community's other open ones."""
    text = f"{matter.title} {matter.description}"
    matches = find_similar_items(
        text, viewer=ANONYMOUS, path=matter.place_path, now=timezone.now(), without=matter.thread.number, public=True
    )

    unclosed = Matter.objects.filter(place_path__below=get_community_path(matter.place_path), phase__in=UNCLOSED_PHASES)
    others = list(unclosed.exclude(pk=matter.pk).select_related("thread").order_by("-pk")[:MAX_LISTED_MATTERS])
    problem = (matter.place_id, matter.category, matter.problem_kind)
    likely = [other for other in others if (other.place_id, other.category, other.problem_kind) == problem]
    likely += [match.row for match in matches if isinstance(match.row, Matter) and match.row not in likely]

    sections = {_("疑似同一事项"): likely, _("本社区在办事项"): [other for other in others if other not in likely]}
    form = matter_handling.MergeForm(*form_args, matters=group_matter_choices(sections))
    if matter.phase == Phase.PROMISED:
        form.fields["reason"].help_text = _("合并后，本事项的承诺不再跟踪。如需保留，请将另一事项合并到本事项。")
    return form


def build_voice_unlink_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for unlinking one voice from a matter."""
    return matter_handling.UnlinkForm(*form_args, voices=_list_splittable_voices(matter))


def build_matter_split_form(matter: Matter, *form_args: Any) -> forms.Form:
    """Build the form for splitting voices off into a new matter (拆分)."""
    initial = {"klass": matter.klass}
    classes = response_classes.list_response_class_choices(timezone.localdate())
    return matter_handling.SplitForm(
        *form_args, voices=_list_splittable_voices(matter), classes=classes, initial=initial
    )
