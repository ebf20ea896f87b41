"""Pages on which residents use their own card: donations apply at once, all else after a worker's approval."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.apps.timebank.actions import applications, transfers
from mulin.apps.timebank.forms.card_uses import CARD_USES, SELF_SERVICE_USES, CardUseForm
from mulin.apps.timebank.models import Holder, LostCard
from mulin.apps.timebank.queries.cards import get_own_card, get_relative_by_card, match_card_number
from mulin.apps.timebank.views.danger import advise_on_danger
from mulin.core.gate import ANONYMOUS
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error


def _submit_donation_or_application(use: str, person: Person, form: CardUseForm, request: Request) -> str:
    """Donate the viewer's time-bank hours or enter a card application, and return the message to show."""
    by = request.viewer
    now = timezone.now()
    cleaned = form.cleaned_data
    if use == "donate":
        holder = get_own_card(person)
        transfers.donate_minutes_to_public_pool(
            holder=holder, minutes=form.get_total_minutes(), by=by, now=now, key=cleaned["key"]
        )
        return _("已捐入公益时间池，谢谢您。")

    recipient = get_relative_by_card(cleaned["to"]) if "to" in cleaned else None
    applications.create_card_application(
        person=person,
        kind=use,
        minutes=form.get_total_minutes(),
        to=recipient,
        relation=cleaned.get("relation", ""),
        service=cleaned.get("service", ""),
        words=cleaned.get("words", ""),
        by=by,
        now=now,
        key=cleaned["key"],
    )
    return _("已提交。社工审核后，您可以在本页查看结果。")


@declare_page_access(signed_in=True, post=True)
@never_cache
def use_own_timebank_hours(request: Request, what: str) -> HttpResponse:
    """Serve the form in which residents donate their own time-bank hours or apply to use them."""
    viewer = request.viewer
    person = get_signed_in_resident(viewer)
    if what not in SELF_SERVICE_USES:
        raise Http404

    form = CardUseForm(what, request.POST or None, own=True)
    if request.method == "POST" and form.is_valid():
        with refusal_as_form_error(form):
            messages.success(request, _submit_donation_or_application(what, person, form, request))
            advise_on_danger(request, form.cleaned_data.get("words", ""))
            return redirect("timebank:mine")

    title, about, _fields = CARD_USES[what]
    context = {"form": form, "title": title, "about": about}
    return render(request, "timebank/use.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def redirect_scanned_timebank_card(request: Request, number: int) -> HttpResponse:
    """Redirect a scanned card: a worker to that card, anybody else to their own or the public page."""
    viewer = request.viewer
    if viewer is not ANONYMOUS:
        managed_holders = Holder.objects.filter(viewer.build_scope_filter("hours.keep"), match_card_number(number))
        holder = managed_holders.select_related("person").first()
        if holder is not None:
            return redirect("timebank:account", holder.person.uuid)

        lost_cards = LostCard.objects.filter(
            viewer.build_scope_filter("hours.keep", "holder__place_path"), number=number
        )
        if lost_cards.exists():
            return redirect(f"{reverse('timebank:find')}?q={number}")

    # The same answer for every number, so that a found card reveals nothing.
    return redirect("timebank:mine" if viewer.person else "timebank:bank")
