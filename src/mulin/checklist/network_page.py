"""The checklist's page that opens the installation to the office's other computers, or closes it again."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.conf import settings
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.checklist.pages import build_checklist_page_context
from mulin.checklist.progress import get_managed_street_or_404
from mulin.core.web.office_computer import is_at_office_computer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action
from mulin.operations.desktop import sharing


class SharingForm(forms.Form):
    """A form that confirms the risks of sharing."""

    understood = forms.BooleanField(label=gettext_lazy("办公网络不对居民和访客开放，我已了解上述风险"))


class OriginForm(forms.Form):
    """A form that chooses the address which colleagues are told."""

    def __init__(self, *args: Any, origins: sharing.SharedOrigins, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["origin"] = forms.ChoiceField(
            label=_("同事使用的网址"),
            choices=[(origin, f"{origin}/") for origin in origins.available],
            initial=origins.current,
            widget=forms.RadioSelect,
        )


def _build_origin_action(origins: sharing.SharedOrigins) -> Action:
    def record_origin(form: OriginForm) -> str:
        sharing.record_told_origin(form.cleaned_data["origin"])
        return reverse("checklist:network")

    return Action(
        _("确认共享网址"),
        record_origin,
        partial(OriginForm, origins=origins),
        note=_("请选择同事能打开的网址并告知同事。此后打印的密码条和链接都使用该网址。"),
        button=_("已告知同事"),
        success=_("已保存。"),
    )


@declare_page_access(verb="system.run", post=True)
def share_with_other_computers(request: Request) -> HttpResponse:
    """Start or stop sharing; the server then starts again."""
    if not request.viewer.can("system.run", get_managed_street_or_404(request.viewer).path):
        raise Http404

    title = _("局域网共享")
    if not (settings.MULIN_DESKTOP and is_at_office_computer(request)):
        return render(request, "checklist/on_server.html", {"title": title, "topic": "network"})

    is_shared = sharing.is_shared()
    origins = sharing.read_shared_origins(request)
    context = build_checklist_page_context(is_shared=is_shared, origins=origins)
    if get_requested_action(request) == "address":
        if not (is_shared and origins.available):
            return redirect("checklist:network")
        return serve_action(request, context, _build_origin_action(origins))

    def switch_sharing(_form: forms.Form) -> str:
        # The submitted form decides, not the current state, so that a second click does not switch back.
        should_share = "understood" in request.POST
        if should_share and not is_shared:
            sharing.record_told_origin(origins.current)
        sharing.set_sharing(shared=should_share)
        return reverse("checklist:network")

    if is_shared:
        form_class = forms.Form
        button = _("停止共享")
    else:
        form_class = SharingForm
        button = _("开始共享")

    action = Action(
        title,
        switch_sharing,
        form_class,
        intro="checklist/network.html",
        button=button,
        success=_("已保存。睦邻正在重启，请等待约半分钟。"),
    )
    return serve_action(request, context, action)
