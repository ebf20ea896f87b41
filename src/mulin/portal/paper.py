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
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset

FORMS = {"say": Sheet.Form.SAY, "judge": Sheet.Form.JUDGE, "own": Sheet.Form.OWN, "my-data": None}


def _build_blank_printable_form(request: Request, name: str) -> typeset.Form:
    form = FORMS[name]
    return paper.build_blank_paper_form(request, form) if form else _build_personal_data_request_form(request)


def _build_personal_data_request_form(request: Request) -> typeset.Form:
    """Build the personal data request form (我的资料申请表); its link leads staff to the list of requests."""
    return typeset.Form(
        title=_("我的资料申请表"),
        intro=[
            _("社区记着哪些关于您的事，您都可以看、可以要求改、可以要求删。带上身份证件交到窗口，或者请社工上门来取。"),
            _("十五天内答复您；不同意的，会写明理由。"),
        ],
        fields=[
            typeset.Blank(_("您的姓名、住在哪里"), 1),
            typeset.Choice(
                _("您要什么"), [_("要一份副本"), _("有地方不对，要改"), _("要求删除"), _("收回以前同意过的")]
            ),
            typeset.Choice(
                _("您说过的事有了进展，怎么告诉您"),
                [_("打电话说一声"), _("上门说一声"), _("发短信"), _("不用，我自己凭回执看")],
            ),
            typeset.Space(_("哪里不对、应该是什么（要改的才写）"), 50),
            typeset.Blank(_("替别人来办的，写您的姓名和跟本人的关系"), 1, _("要先办过委托")),
            typeset.Blank(_("签名、日期"), 1),
        ],
        link=request.build_absolute_uri(reverse("access:requests")),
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
