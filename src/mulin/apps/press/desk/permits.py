"""Staff pages for the printing permits of the places where the viewer publishes."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions import permits as actions
from mulin.apps.press.actions.issues import PUBLISH
from mulin.apps.press.forms.permits import PermitForm
from mulin.apps.press.models import Permit
from mulin.apps.press.rules.permits import PROVISIONS
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    build_due_cell,
    serve_action,
    serve_list,
)


def _build_issue_list_link() -> Link:
    return Link(_("社区报"), reverse("press:issues_desk"))


@declare_page_access(verb=PUBLISH, post=True)
def list_printing_permits(request: Request) -> HttpResponse:
    """List the printing permits in use, with the legal provisions they rest on."""
    viewer = request.viewer
    now = timezone.now()
    enter_action = Action(
        _("登记许可"),
        lambda form: actions.create_printing_permit(
            permit=form.build_permit(), by=viewer, now=now, key=form.cleaned_data["key"]
        ),
        partial(PermitForm, places=list_permitted_places(viewer, PUBLISH)),
        note=_("许可信息将印在报纸上。如登记有误，请停用后重新登记。"),
        icon="plus",
    )
    permits = gate.filter_visible(Permit.objects.filter(retired_at=None).select_related("place"), viewer, "desk")
    listing = Listing(
        title=gettext_lazy("出版许可"),
        parent=_build_issue_list_link(),
        rows=permits.order_by("-ends_on", "-pk"),
        columns=[
            Column(
                gettext_lazy("批准的名称"),
                lambda permit: Cell(permit.name, note=permit.get_kind_display()),
                sort="name",
            ),
            Column(gettext_lazy("准印证号或出版物号"), lambda permit: Cell(permit.number, note=permit.record)),
            Column(gettext_lazy("主办单位"), "place__title"),
            Column(
                gettext_lazy("印刷单位和地址"), lambda permit: Cell(permit.printer, note=permit.readers, style="wraps")
            ),
            Column(gettext_lazy("生效日期"), "starts_on", sort="starts_on"),
            Column(
                gettext_lazy("有效期至"),
                lambda permit: build_due_cell(permit.ends_on, to_local_date(now)),
                sort="ends_on",
            ),
            Column(
                _("操作"),
                lambda permit: Cell(_("停用"), reverse("press:retire_permit", args=[permit.uuid]), style="link"),
                exported=False,
            ),
        ],
        export=Export(NOBODY),
        actions={"enter": enter_action},
        primary="enter",
        default_post="enter",
        empty=_("暂无出版许可。社区报将按宣传资料印制，不印期号。"),
    )
    return serve_list(request, listing, "press/permits.html", {"provisions": PROVISIONS})


@declare_page_access(verb=PUBLISH, post=True)
def confirm_permit_retirement(request: Request, uuid: UUID) -> HttpResponse:
    """Ask for confirmation, then retire a printing permit."""
    permit = gate.get_visible_or_404(Permit.objects.all(), request.viewer, "desk", uuid=uuid)
    action = Action(
        _("停用许可"),
        lambda _form: actions.retire_printing_permit(uuid=uuid, by=request.viewer, now=timezone.now()),
        note=_("使用该许可且尚未出版的报纸须重新排版。"),
    )
    subject = ActionSubject(
        title=_("出版许可"), number=permit.number, url=reverse("press:permits"), parent=_build_issue_list_link()
    )
    return serve_action(request, subject, action)
