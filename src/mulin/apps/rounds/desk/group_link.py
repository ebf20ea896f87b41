"""The page of the link through which a WeChat group answers a table's questions."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.rounds import set_round_link
from mulin.apps.rounds.models import ROUND_PERMISSION, Round
from mulin.core import gate
from mulin.core.access.qr import render_qr_svg
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import has_public_address, to_public_url
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import get_posted_action


def _write_group_message(round_: Round, link: str) -> str:
    with translation.override("zh-hans"):
        community = get_community_title(round_.place_path)
        deadline = f"在{format_short_date(round_.due_on)}前" if round_.due_on else ""
        invitation = f"{community}请您{deadline}点击链接回答几个问题，填写后我们就不再上门打扰。"
        return f"{invitation}\n用途：{round_.purpose_text}。\n{link}"


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def show_group_link(request: Request, uuid: UUID) -> HttpResponse:
    """Show the text and link through which residents answer, or on POST make or end that link."""
    round_ = gate.get_visible_or_404(Round.objects.all(), request.viewer, "read", uuid=uuid)
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            set_round_link(round_=round_, enabled=get_posted_action(request) != "end", by=request.viewer)
        return redirect("rounds:link", uuid)

    if not has_public_address() or not to_public_url(request.build_absolute_uri()):
        messages.warning(request, _("系统未设置对外网址，居民无法打开链接。请上门或电话询问。"))
        return redirect("rounds:round", uuid)

    context: dict[str, object] = {"round": round_}
    if round_.link_code:
        link = to_public_url(request.build_absolute_uri(reverse("rounds:reply_by_link", args=[round_.link_code])))
        context |= {"text": _write_group_message(round_, link), "qr": render_qr_svg(link, _("二维码"))}
    return render(request, "rounds/link.html", context)
