"""Issuing a resident's card or a unit's link at the counter. The secret is shown once."""

from __future__ import annotations

from dataclasses import replace
from uuid import UUID

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters

from mulin.core import gate
from mulin.core.access import actions, paper, qr, tokens
from mulin.core.access.forms import IdempotentForm, IssueCardForm
from mulin.core.access.models import Card
from mulin.core.exports.disclosure import NOBODY, Disclosure, render_printout
from mulin.core.groups.models import Group
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.places.queries import find_community_of_path
from mulin.core.refusals import Refusal
from mulin.core.web.colleague_links import build_colleague_or_own_url, build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, serve_action


def build_card_qr_code_url(request: Request, token: str) -> str:
    """Return the sign-in URL encoded in a card's QR code."""
    return build_colleague_or_own_url(request, reverse("access:card")) + "?" + urlencode({"t": token})


@declare_page_access(verb="card.issue", post=True)
@sensitive_post_parameters("pin")
@never_cache
def issue_and_print_sign_in_card(request: Request, person: UUID) -> HttpResponse:
    """Issue a resident or guest a neighbour card, and respond with the card to print."""
    holder = get_person_or_404(request.viewer, person, "card.issue", guests=True)

    def issue_card_from_form(form: IssueCardForm) -> HttpResponse:
        issued_card = actions.issue_neighbour_card(holder, by=request.viewer, now=timezone.now(), **form.cleaned_data)
        context = {
            "issued": issued_card,
            "person": holder,
            "home": find_community_of_path(holder.place_path),
            "number": tokens.format_code_in_groups(issued_card.card.number),
            "pin": f"{issued_card.pin[:3]} {issued_card.pin[3:]}",
            "qr": qr.render_qr_svg(build_card_qr_code_url(request, issued_card.token), _("邻里卡二维码")),
        }
        disclosure = Disclosure([holder.uuid], "name", gettext_noop("打印邻里卡"))
        return render_printout(request, "access/card_paper.html", context, discloses=disclosure)

    note = _("发放新卡后，旧卡立即停用。密码仅显示一次，请当场打印卡和密码。")
    action = Action(_("发放或补办邻里卡"), issue_card_from_form, IssueCardForm, note=note, button=_("发卡"), success="")
    return serve_action(request, build_person_action_page_header(holder), action)


@declare_page_access(verb="card.issue", get=False, post=True)
@sensitive_post_parameters("pin", "token")
def download_card_pdf(request: Request, card: UUID, what: str) -> HttpResponse:
    """Download a new sign-in card or its PIN letter as PDF, from the secrets that the issuing page posts."""
    viewer = request.viewer
    issued_card = gate.get_visible_or_404(Card.objects.select_related("person__place"), viewer, "print", uuid=card)
    token = request.POST.get("token", "")
    pin = tokens.normalize_pin(request.POST.get("pin", ""))
    # The secrets are not stored, so the page posts them back; the token proves it is that page.
    is_token_valid = issued_card.token_mac in tokens.compute_macs_for_all_keys("card", token)
    if not is_token_valid or not tokens.is_well_formed_pin(pin):
        raise Http404

    disclosure = Disclosure([issued_card.person.uuid], "address", gettext_noop("打印邻里卡"))
    place_path = issued_card.person.place_path
    if what == "card":
        card_document = paper.build_card_document(issued_card, build_card_qr_code_url(request, token))
        return paper.render_pdf_or_explain(
            name="card", kind="card", piece=card_document, place_path=place_path, discloses=disclosure
        )

    letter = paper.build_pin_letter(issued_card, pin)
    return paper.render_pdf_or_explain(
        name="letter", kind="letter", piece=letter, place_path=place_path, discloses=disclosure
    )


@declare_page_access(verb="card.issue", post=True)
def revoke_or_unlock_card(request: Request, card: UUID, what: str) -> HttpResponse:
    """Revoke a neighbour card, or unlock it for five more PIN attempts."""
    viewer = request.viewer
    now = timezone.now()
    issued_card = gate.get_visible_or_404(Card.objects.select_related("person__place"), viewer, "read", uuid=card)
    gate.require_permission(viewer, "card.issue", issued_card.person)
    if what == "revoke":
        action = Action(
            _("停用邻里卡"),
            lambda _form: actions.revoke_card(issued_card, by=viewer, now=now),
            note=_("该卡将立即失效，如需使用须补办新卡。"),
            success=_("邻里卡已停用。"),
        )
    else:
        action = Action(
            _("解锁邻里卡"),
            lambda _form: actions.unlock_card(issued_card, by=viewer, now=now),
            note=_("请先核实本人身份。解锁后密码不变；如忘记密码，请补办新卡。"),
            success=_("邻里卡已解锁，可再尝试五次。"),
        )

    card_number = tokens.format_code_in_groups(issued_card.number)
    subject = replace(build_person_action_page_header(issued_card.person), number=card_number)
    return serve_action(request, subject, action)


@declare_page_access(verb="card.issue", post=True)
@never_cache
def issue_unit_sign_in_link(request: Request, group: UUID) -> HttpResponse:
    """Create a one-time sign-in link for a unit, and respond with a page to print."""
    viewer = request.viewer
    unit = gate.get_visible_or_404(Group.objects.all(), viewer, "read", uuid=group)
    if not viewer.can("card.issue", unit.place_path):
        raise Http404

    def create_link_from_form(form: IdempotentForm) -> HttpResponse:
        sign_in_url = build_colleague_url(request, reverse("access:link"))
        if not sign_in_url:
            raise Refusal(_("其他电脑目前无法访问本机。请管理员在“开通清单”中开启“局域网共享”，并检查网络连接。"))

        issued_link = actions.create_unit_sign_in_link(
            unit, by=viewer, now=timezone.now(), key=form.cleaned_data["key"]
        )
        url = sign_in_url + "?" + urlencode({"t": issued_link.token})
        context = {
            "unit": unit,
            "made": issued_link,
            "address": url,
            "qr": qr.render_qr_svg(url, _("登录链接二维码")),
        }
        return render_printout(request, "access/link_paper.html", context, discloses=NOBODY)

    note = _("链接 3 天内有效，仅限使用一次。任何持有链接的人都能以该单位身份登录，请当面交付或发给可信的联系人。")
    subject = ActionSubject(
        title=unit.title, url=reverse("group", args=[group]), parent=Link(_("单位与组织"), reverse("groups"))
    )
    action = Action(_("生成登录链接"), create_link_from_form, IdempotentForm, note=note, success="")
    return serve_action(request, subject, action)
