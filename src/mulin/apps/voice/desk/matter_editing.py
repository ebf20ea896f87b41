"""The actions on a matter's page that edit its text and category, or change which reports belong to it."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import categories, linking, matter_merging, matters
from mulin.apps.voice.desk import matter_forms
from mulin.apps.voice.desk.dispatch_text import build_dispatch_text_action
from mulin.apps.voice.forms import matter_handling
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.reassignment import list_unit_choices
from mulin.apps.voice.rules.guards import require_several_voices, require_step_possible
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.state import ANSWERING, UNASSIGNED
from mulin.core.dates import to_local_date
from mulin.core.records.numbering import parse_register_number
from mulin.core.refusals import FieldRefusal
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


def _tell_of_other_route(request: Request, before: Matter, after: Matter, now: datetime) -> None:
    """Say so if a new place or category belongs to another unit; nobody is taken off a job unasked."""
    is_same_case = (before.place_path, before.category) == (after.place_path, after.category)
    if is_same_case or after.phase not in ANSWERING - UNASSIGNED:
        return

    _choices, suggestion = list_unit_choices(after, to_local_date(now))
    if suggestion:
        units = {"routed": suggestion.unit.title, "holder": after.holder.title}
        messages.warning(request, _("按分工表应由%(routed)s承办，现仍由%(holder)s办理。如需更换，请点“改派”。") % units)


def build_editing_actions(request: Request, matter: Matter, kwargs: dict[str, Any]) -> dict[str, Action]:
    """Return the actions that edit, merge or split a matter; `kwargs` has its `number`, `by` and `now`."""
    edit_action = partial(Action, group=_("整理"))
    is_merged = matter.phase == Phase.MERGED
    by = kwargs["by"]
    now = kwargs["now"]

    def run_with_all_fields(action: Callable[..., object]) -> Callable[[Any], object]:
        return lambda form: action(**kwargs, **form.cleaned_data)

    def run_and_compare_routes(action: Callable[..., Matter]) -> Callable[[Any], object]:
        return lambda form: _tell_of_other_route(request, matter, action(**kwargs, **form.cleaned_data), now)

    def merge_into_other(form: Any) -> None:
        data = form.cleaned_data
        into = parse_register_number(data["number"])
        try:
            matter_merging.merge_matters(**kwargs, into=into, reason=data["reason"], on=data["on"])
        except Http404 as missing:  # no matter has the number, or none that this worker may handle
            raise FieldRefusal("number", _("未找到该事项，请核对编号。")) from missing

    def split_off_voices(form: Any) -> None:
        new_matter = matter_merging.split_matter(**kwargs, **form.cleaned_data)
        names = {"number": new_matter.thread.number, "title": new_matter.title}
        messages.info(request, _("新事项的编号为 %(number)s，标题为“%(title)s”。") % names)

    def unlink_voice(form: Any) -> None:
        voice = parse_register_number(form.cleaned_data["number"])
        reason = form.cleaned_data["reason"]
        linking.unlink_voice_from_matter(
            voice=voice, matter=matter.thread.number, reason=reason, by=by, now=now, on=form.cleaned_data["on"]
        )

    return {
        "edit": edit_action(
            _("编辑标题和说明"),
            run_and_compare_routes(matters.edit_matter_text),
            partial(matter_forms.build_matter_edit_form, matter),
            offered=not is_merged,
            note=_("内容将公开，请勿填写姓名、门牌和电话。"),
            button=_("保存"),
            fields="voice/edit_fields.html",
            icon="file-text",
            edits=True,
        ),
        "dispatch_text": build_dispatch_text_action(matter, kwargs),
        "category": edit_action(
            _("修改类别"),
            run_and_compare_routes(categories.recategorise_matter),
            partial(matter_handling.RecategoriseForm, matter=matter),
            offered=not is_merged,
            icon="layers",
            edits=True,
        ),
        "merge": edit_action(
            _("合并"),
            merge_into_other,
            partial(matter_forms.build_matter_merge_form, matter),
            guard=partial(require_step_possible, matter, "merged"),
            note=_("本事项将合并到所选事项一并办理，之后可取消合并。"),
            icon="merge",
        ),
        "unmerge": edit_action(
            _("取消合并"),
            run_with_all_fields(matter_merging.unmerge_matter),
            matter_handling.PublicReasonForm,
            guard=partial(require_step_possible, matter, "unmerged"),
            icon="split",
        ),
        "split": edit_action(
            _("拆分"),
            split_off_voices,
            partial(matter_forms.build_matter_split_form, matter),
            guard=partial(require_several_voices, matter.voice_count),
            offered=not is_merged,
            note=_("勾选的诉求将成为新事项，单独编号。"),
            icon="split",
        ),
        "unlink": edit_action(
            _("移出诉求"),
            unlink_voice,
            partial(matter_forms.build_voice_unlink_form, matter),
            guard=partial(require_several_voices, matter.voice_count),
            note=_("移出的诉求将恢复为待受理。"),
            icon="minus",
        ),
    }
