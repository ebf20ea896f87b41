"""The page on which the office adds or changes a kind of problem; the page of the categories lists them."""

from __future__ import annotations

from functools import partial

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.categories import EDIT_CATEGORIES_PERMISSION, create_or_reword_kind
from mulin.apps.voice.forms.rules import KindForm
from mulin.apps.voice.models import ProblemKind
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


@declare_page_access(verb=EDIT_CATEGORIES_PERMISSION, post=True)
def edit_kind(request: Request, code: str = "") -> HttpResponse:
    """Show and save the form that creates a kind or changes one."""
    kind = get_object_or_404(ProblemKind, code=code) if code else None
    initial = {name: getattr(kind, name) for name in KindForm.base_fields} if kind else {"in_use": True}

    def save_kind(form: KindForm) -> None:
        saved = create_or_reword_kind(code=code, **form.cleaned_data, by=request.viewer, now=timezone.now())
        messages.success(request, _("已保存小类：%(name)s。") % {"name": saved.title})

    action = Action(
        _("编辑小类：%(name)s") % {"name": kind.title} if kind else _("新增小类"),
        save_kind,
        partial(KindForm, initial=initial),
        note=_("保存后即用于受理。已有事项的标题和位置不变。"),
        success="",
        button=_("保存"),
        edits=True,
    )
    return serve_action(request, ActionSubject(title=_("事项类别"), url=reverse("voice:categories")), action)
