"""The actions on a matter's page for the units' links: stopping one, and making a new one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import link_revocation
from mulin.apps.voice.dispatch_links import build_dispatch_url
from mulin.apps.voice.forms.fields import UnitField
from mulin.apps.voice.models import Dispatch, Matter
from mulin.core.forms.fields import TokenForm
from mulin.core.groups.models import Group
from mulin.core.web.pages import Request
from mulin.core.web.public_links import has_public_address
from mulin.core.workbench import Action


class _LinkForm(TokenForm):
    """A form that asks whose link is meant, if several units have one."""

    unit = UnitField(empty=gettext_lazy("请选择单位"))

    def __init__(self, *args: Any, units: Sequence[Group]) -> None:
        super().__init__(*args)
        self.fields["unit"].set_unit_choices(units)  # type: ignore[attr-defined]
        if len(units) == 1:
            self.initial["unit"] = str(units[0].uuid)
            self.fields["unit"].widget = forms.HiddenInput()


def build_link_actions(request: Request, matter: Matter, now: datetime) -> dict[str, Action]:
    """Return a worker's actions for a matter's links; an installation without a public address has no links."""
    if not request.viewer.can("matter.open", matter.place_path) or not has_public_address():
        return {}

    arguments: dict[str, Any] = {"number": matter.thread.number, "by": request.viewer, "now": now}
    dispatches = list(Dispatch.objects.filter(matter=matter, ended_at=None).select_related("unit").order_by("pk"))
    form = partial(_LinkForm, units=[dispatch.unit for dispatch in dispatches])

    def renew_link(form: _LinkForm) -> None:
        dispatch = link_revocation.renew_dispatch_link(**arguments, **form.cleaned_data)
        message = _("已生成新链接，请发给%(unit)s的经办人：%(url)s")
        messages.success(request, message % {"unit": dispatch.unit.title, "url": build_dispatch_url(dispatch)})

    return {
        "revoke_link": Action(
            _("停用链接"),
            lambda form: link_revocation.revoke_dispatch_link(**arguments, unit=form.cleaned_data["unit"]),
            form,
            offered=any(dispatch.link_revoked_at is None for dispatch in dispatches),
            note=_("已发出的派单链接将立即失效，承办单位和办理时限不变。之后可生成新链接。"),
            success=_("链接已停用。"),
            icon="lock",
            group=_("跟进"),
        ),
        "renew_link": Action(
            _("生成新链接"),
            renew_link,
            form,
            offered=bool(dispatches),
            note=_("原链接将失效，新链接不会自动发送。持有链接的人都能代表该单位答复，请只发给经办人。"),
            success="",
            icon="link",
            group=_("跟进"),
        ),
    }
