"""Staff pages for sharing method cards: the district's list and detail, and a sub-district's offers."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.press.rules import working_method_file
from mulin.apps.press.rules.working_methods import PARTS
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Export, Link, Listing, Record, serve_list, serve_record
from mulin.district import actions, forms
from mulin.district.models import MethodCard, Offer, OfferState
from mulin.district.policies import PUBLISH_PERMISSION, VIEW_PERMISSION, require_district_access
from mulin.district.queries import list_active_streets
from mulin.district.street import offers

TITLE = pgettext_lazy("menu", "各街道工作法")


def _build_working_method_card_context(file: str, **extra_context: Any) -> dict[str, Any]:
    sent_card, *ancestors = working_method_file.parse_working_method_file(file.encode())
    texts = [(label, getattr(sent_card.card, name)) for name, (label, _max_length) in PARTS.items() if name != "title"]
    filled_texts = [(label, text) for label, text in texts if text]
    return {"sent": sent_card, "ancestors": ancestors, "texts": filled_texts, **extra_context}


@declare_page_access(verb=VIEW_PERMISSION)
def list_district_working_method_cards(request: Request) -> HttpResponse:
    """List the cards describing working practices (method cards) that the sub-districts have published."""
    require_district_access(request.viewer)
    cards = gate.filter_visible(MethodCard.objects.filter(street__removed_at=None), request.viewer, "list")
    listing = Listing(
        title=TITLE,
        rows=cards.defer("file").order_by("street__position", "pk"),
        columns=[
            Column(gettext_lazy("名称"), lambda card: Cell(card.title, reverse("district:card", args=[card.uuid]))),
            Column(gettext_lazy("来源"), "home"),
        ],
        export=Export(NOBODY),
        empty=_("各街道暂无公开的工作法"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=VIEW_PERMISSION, post=True)
def show_district_working_method_card(request: Request, uuid: UUID) -> HttpResponse:
    """Show a card describing a working practice, with the action that forwards it to other sub-districts."""
    by = request.viewer
    card = gate.get_visible_or_404(MethodCard.objects.filter(street__removed_at=None), by, "read", uuid=uuid)

    send = Action(
        _("推荐给其他街道"),
        lambda form: actions.forward_working_method_card(
            card=card, streets=list(form.cleaned_data["streets"]), by=by, now=timezone.now()
        ),
        partial(forms.ForwardCardForm, streets=list_active_streets(by).exclude(pk=card.street_id)),
        note=_("所选街道将收到待办。对方导入后，该工作法才会在当地公开，并注明来源。"),
    )

    deliveries = card.deliveries.select_related("street").order_by("street__position")
    record = Record(
        title=card.title,
        url=request.path,
        parent=Link(TITLE, reverse("district:cards")),
        template="district/card.html",
        context=lambda: _build_working_method_card_context(card.file, deliveries=deliveries),
    )
    return serve_record(request, record, {"send": send}, next_step="send")


@declare_page_access(verb=PUBLISH_PERMISSION, post=True)
def show_offered_working_method_card(request: Request, uuid: UUID) -> HttpResponse:
    """Show a working-method card that the district offered to this sub-district, to accept or decline."""
    by = request.viewer
    offer = gate.get_visible_or_404(Offer.objects.all(), by, "read", uuid=uuid)

    def accept_and_redirect(form: forms.AcceptOfferForm) -> str:
        cleaned = form.cleaned_data
        method = offers.accept_working_method_card_offer(
            offer=offer, based_on=cleaned["revision"], place=cleaned["place"], by=by, now=timezone.now()
        )
        return reverse("press:method", args=[method.thread.number])

    page_actions = {
        "accept": Action(
            _("导入工作法"),
            accept_and_redirect,
            partial(
                forms.AcceptOfferForm,
                places=list_permitted_places(by, PUBLISH_PERMISSION),
                initial={"revision": offer.revision},
            ),
            offered=offer.state != OfferState.TAKEN,
            success=_("已导入。"),
            note=_("导入后即公开，并注明来源。"),
        ),
        "decline": Action(
            _("暂不采用"),
            lambda _form: offers.decline_working_method_card_offer(offer=offer, by=by),
            offered=offer.state == OfferState.WAITING,
            note=_("区级将看到“未采用”。"),
        ),
    }

    record = Record(
        title=offer.title,
        url=request.path,
        parent=Link(_("工作法"), reverse("press:methods_desk")),
        template="district/card.html",
        context=lambda: _build_working_method_card_context(offer.file, offer=offer),
    )
    return serve_record(request, record, page_actions, next_step="accept")
