"""The actions on a matter's page that edit its text and category, or change which reports belong to it."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import categories, linking, matter_merging, matters
from mulin.apps.voice.desk import matter_forms
from mulin.apps.voice.desk.dispatch_text import build_dispatch_text_action
from mulin.apps.voice.forms import matter_handling
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.guards import require_several_voices, require_step_possible
from mulin.apps.voice.rules.matter import Phase
from mulin.core.records.numbering import parse_register_number
from mulin.core.refusals import FieldRefusal
from mulin.core.workbench import Action


def build_editing_actions(matter: Matter, kwargs: dict[str, Any]) -> dict[str, Action]:
    """Return the actions that edit, merge or split a matter; `kwargs` has its `number`, `by` and `now`."""
    edit_action = partial(Action, group=_("整理"))
    is_merged = matter.phase == Phase.MERGED
    by = kwargs["by"]
    now = kwargs["now"]

    def run_with_all_fields(action: Callable[..., object]) -> Callable[[Any], object]:
        return lambda form: action(**kwargs, **form.cleaned_data)

    def merge_into_other(form: Any) -> None:
        data = form.cleaned_data
        into = parse_register_number(data["number"])
        try:
            matter_merging.merge_matters(**kwargs, into=into, reason=data["reason"], on=data["on"])
        except Http404 as missing:  # no matter has the number, or none that this worker may handle
            raise FieldRefusal("number", _("未找到该事项，请核对编号。")) from missing

    def unlink_voice(form: Any) -> None:
        voice = parse_register_number(form.cleaned_data["number"])
        reason = form.cleaned_data["reason"]
        linking.unlink_voice_from_matter(
            voice=voice, matter=matter.thread.number, reason=reason, by=by, now=now, on=form.cleaned_data["on"]
        )

    return {
        "edit": edit_action(
            _("编辑标题和说明"),
            run_with_all_fields(matters.edit_matter_text),
            partial(matter_forms.build_matter_edit_form, matter),
            offered=not is_merged,
            note=_("内容将公开，请勿填写姓名、门牌和电话。"),
            button=_("保存"),
            icon="file-text",
            edits=True,
        ),
        "dispatch_text": build_dispatch_text_action(matter, kwargs),
        "category": edit_action(
            _("修改类别"),
            run_with_all_fields(categories.recategorise_matter),
            partial(matter_handling.RecategoriseForm, initial={"category": matter.category}),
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
            run_with_all_fields(matter_merging.split_matter),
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
