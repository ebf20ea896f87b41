"""Method cards offered by the district; its API key can only offer, and the sub-district's office decides."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.press.actions import working_methods
from mulin.apps.press.models import Method
from mulin.apps.press.rules import working_method_file
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Changed, require
from mulin.district.entry_text import get_top_place, lock_district
from mulin.district.models import Offer, OfferState
from mulin.district.policies import PUBLISH_PERMISSION

MAX_WAITING_OFFERS = 50


def _find_local_working_method_card(card: object, revision: int) -> Method | None:
    """Return the local working-method card if it originated here or this revision is already imported."""
    method = Method.objects.select_related("thread").filter(uuid=str(card)).first()
    if method is None:
        return None

    originated_here = not method.home
    return method if originated_here or method.revision >= revision else None


def store_working_method_card_offer(*, file: str, now: datetime) -> Offer:
    """Store an offered working-method card; a newer revision replaces the offer, even a decided one."""
    sent_card = working_method_file.parse_working_method_file(file.encode())[0]  # the exported one comes first
    with transaction.atomic():
        lock_district()
        offer = Offer.objects.filter(card=sent_card.uuid).first() or Offer(card=sent_card.uuid, revision=0)
        if offer.revision >= sent_card.revision:
            return offer

        waiting_offers = Offer.objects.filter(state=OfferState.WAITING).exclude(card=sent_card.uuid)
        require(waiting_offers.count() < MAX_WAITING_OFFERS, _("该街道待处理的工作法过多，请稍后再推荐。"))

        offer.place_path = get_top_place().path
        offer.received_at = now
        offer.revision = sent_card.revision
        offer.title = sent_card.card.title
        offer.file = file
        local_method = _find_local_working_method_card(sent_card.uuid, sent_card.revision)
        offer.state = OfferState.TAKEN if local_method else OfferState.WAITING
        offer.save()

    return offer


def accept_working_method_card_offer(*, offer: Offer, based_on: int, place: Place, by: Viewer, now: datetime) -> Method:
    """Import an offered working-method card with its origin; `based_on` is the revision that the user saw."""
    with transaction.atomic():
        offer = lock_row_or_404(Offer, pk=offer.pk)
        gate.require_permission(by, PUBLISH_PERMISSION, offer)
        if offer.revision != based_on:
            raise Changed(_("区级刚发来该工作法的新版本，请返回查看后再导入。"))

        method = _find_local_working_method_card(offer.card, offer.revision)
        if method is None:
            method = working_methods.import_working_method_file(data=offer.file.encode(), place=place, by=by, now=now)
        offer.state = OfferState.TAKEN
        offer.save(update_fields=["state"])

    return method


def decline_working_method_card_offer(*, offer: Offer, by: Viewer) -> None:
    """Remove an offered working-method card from the task list; it can still be imported later."""
    gate.require_permission(by, PUBLISH_PERMISSION, offer)
    Offer.objects.filter(pk=offer.pk, state=OfferState.WAITING).update(state=OfferState.DECLINED)
