"""The checklist's page that opens the installation to the office's other computers, or closes it again."""

from __future__ import annotations

from django import forms
from django.conf import settings
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.checklist.pages import build_checklist_page_context
from mulin.checklist.progress import get_managed_street_or_404
from mulin.core.web.office_computer import is_at_office_computer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.operations.desktop import sharing


class SharingForm(forms.Form):
    """A form that confirms the risks of sharing."""

    understood = forms.BooleanField(label=gettext_lazy("办公网络不对居民和访客开放，我已了解上述风险"))


@declare_page_access(verb="system.run", post=True)
def share_with_other_computers(request: Request) -> HttpResponse:
    """Start or stop sharing; the server then starts again."""
    if not request.viewer.can("system.run", get_managed_street_or_404(request.viewer).path):
        raise Http404

    title = _("局域网共享")
    if not (settings.MULIN_DESKTOP and is_at_office_computer(request)):
        return render(request, "checklist/on_server.html", {"title": title, "topic": "network"})

    is_shared = sharing.is_shared()

    def switch_sharing(_form: forms.Form) -> str:
        # The submitted form decides, not the current state, so that a second click does not switch back.
        sharing.set_sharing(shared="understood" in request.POST)
        return reverse("checklist:network")

    if is_shared:
        form_class = forms.Form
        button = _("停止共享")
        addresses = [f"http://{host}:{request.get_port()}/" for host in sharing.list_network_hosts()]
    else:
        form_class = SharingForm
        button = _("开始共享")
        addresses = []

    action = Action(
        title,
        switch_sharing,
        form_class,
        intro="checklist/network.html",
        button=button,
        success=_("已保存。睦邻正在重启，请等待约半分钟。"),
    )
    return serve_action(request, build_checklist_page_context(is_shared=is_shared, addresses=addresses), action)
