"""Blank paper forms to download, so that what can be done on a phone can be handed in at the counter."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice import paper
from mulin.apps.voice.models import Sheet
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.pdf_response import build_pdf_unavailable_response
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset

# By name in the address. The personal data request is no form of the voice app; it is built below.
FORMS = {"say": Sheet.Form.SAY, "judge": Sheet.Form.JUDGE, "own": Sheet.Form.OWN, "my-data": None}


def _build_blank_printable_form(request: Request, name: str) -> typeset.Form:
    form = FORMS[name]
    if form:
        return paper.build_blank_paper_form(request, form)
    return _build_personal_data_request_form(request)


def _build_personal_data_request_form(request: Request) -> typeset.Form:
    """Build the personal data request form (我的资料申请表); its link leads staff to the list of requests."""
    return typeset.Form(
        title=_("个人信息申请表"),
        intro=[
            _("您可以申请查阅、更正或删除社区保存的本人信息。请带身份证件到服务窗口交表，或请社工上门收取。"),
            _("我们会在十五天内答复您，节假日顺延；如不同意，会说明理由。"),
        ],
        fields=[
            typeset.Blank(_("您的姓名和住址"), lines=1),
            typeset.Choice(_("您要办理什么"), [_("获取副本"), _("更正信息"), _("申请删除"), _("撤回授权同意")]),
            typeset.Choice(
                _("您反映的事有进展时，如何通知您"),
                [_("电话通知"), _("上门通知"), _("短信"), _("不用通知，自行查询")],
            ),
            typeset.Space(_("需更正的内容及正确信息（申请更正时填写）"), mm=50),
            typeset.Blank(_("代办人姓名及与本人的关系（代办时填写）"), lines=1, hint=_("须事先办理委托")),
            typeset.Blank(_("签名、日期"), lines=1),
        ],
        link=build_colleague_or_own_url(request, reverse("access:requests")),
        code="ML-3",
        **paper.build_form_header_and_footer(),
    )


@declare_page_access(everybody=True)
def list_paper_forms(request: Request) -> HttpResponse:
    """Show the paper forms that can be downloaded."""
    return render(request, "portal/paper.html")


@declare_page_access(everybody=True)
def download_paper_form(request: Request, name: str) -> HttpResponse:
    """Return one blank paper form as a PDF."""
    if name not in FORMS:
        raise Http404
    try:
        sheet = typeset.sheet("form", _build_blank_printable_form(request, name))
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)
    response = HttpResponse(sheet.pdf, content_type="application/pdf")
    return mark_as_download(response, f"{name}.pdf", discloses=NOBODY, inline=True)
