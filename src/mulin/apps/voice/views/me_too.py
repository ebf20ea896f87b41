"""The pages on which a neighbour joins a matter (我也遇到了), and later shows who she is in order to rate it."""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import urlencode

from django.contrib import messages
from django.core.signing import BadSignature, TimestampSigner
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import speakers
from mulin.apps.voice.actions.linking import link_own_voice_to_matter
from mulin.apps.voice.actions.me_too import find_joining_resident, join_matter, require_me_too_offered
from mulin.apps.voice.forms.me_too import MeTooForm
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.matters import find_matter_by_number
from mulin.apps.voice.queries.me_too import list_offered_matters, map_matters_to_own_voices
from mulin.apps.voice.queries.speaker_choices import has_sms_gateway
from mulin.apps.voice.queries.standing import build_matter_standing
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.receipt_session import build_phone_viewer, remember_receipt_in_session
from mulin.core import gate
from mulin.core.access.phone_memory import find_own_estate, get_remembered_telephone, remember_place, remember_telephone
from mulin.core.places.models import Place
from mulin.core.records.numbering import parse_register_number
from mulin.core.refusals import Refusal, find_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

SIGN_IN_TIMEOUT = timedelta(minutes=15)  # to find the card and type its PIN


def _build_me_too_form(request: Request, *, is_resident: bool) -> MeTooForm:
    return MeTooForm(
        request.POST if request.method == "POST" else None,
        asks_phone=has_sms_gateway() and not is_resident,  # a resident's record says how to reach her
        last_phone=get_remembered_telephone(request),
    )


@declare_page_access(everybody=True, post=True)
def show_me_too_form(request: Request, number: str) -> HttpResponse:
    """Let a neighbour join a matter with one press, and lead her to her own page."""
    now = timezone.now()
    matter = find_matter_by_number(number)
    if matter is None:
        raise Http404
    while matter.merged_into:
        matter = Matter.objects.select_related("thread", "holder").get(thread__number=matter.merged_into)

    matter_number = matter.thread.number
    viewer = build_phone_viewer(request)
    is_resident = find_joining_resident(viewer, matter) is not None
    form = _build_me_too_form(request, is_resident=is_resident)
    if form.is_valid() and not reject_over_daily_limit(request, form, now=now, about=matter_number):
        with refusal_as_form_error(form):
            key = form.cleaned_data["key"]
            receipt = join_matter(number=matter_number, by=viewer, now=now, phone=form.get_phone(), key=key)
            own_number = receipt.voice.thread.number
            if receipt.secret:
                remember_receipt_in_session(request, own_number, key=key)
            response = redirect("voice:said", number=own_number)
            remember_telephone(request, response, form.get_phone())
            if not viewer.person and find_own_estate(request) is None:
                remember_place(request, response, matter.place)
            return response

    if own_number := map_matters_to_own_voices(viewer).get(matter_number, ""):
        return redirect("voice:slip", number=own_number)
    if refusal := find_refusal(lambda: require_me_too_offered(matter)):
        messages.info(request, str(refusal))
        return redirect("voice:thread", number=matter_number)

    context = {"matter": matter, "standing": build_matter_standing(matter, now), "form": form, "may_rate": is_resident}
    return render(request, "voice/me_too.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True, get=False, post=True)
def show_offered_matters(request: Request) -> HttpResponse:
    """Render the fragment that offers the open matters of the place which a resident has picked on the form."""
    places = gate.filter_visible(Place.objects.filter(path=request.POST.get("place", "")), gate.ANONYMOUS, "read")
    return render(request, "voice/me_too_offer.html", build_offer_context(request, places.first()))


def build_offer_context(request: Request, place: Place | None) -> dict[str, object]:
    """Return the matters that the form offers for a place, each with the number of the visitor's report in it."""
    matters = list_offered_matters(place) if place else []
    own_numbers = map_matters_to_own_voices(build_phone_viewer(request)) if matters else {}
    offers = [(matter, own_numbers.get(matter.thread.number)) for matter in matters]
    return {"offers": offers}


@declare_page_access(everybody=True, get=False, post=True)
def join_similar_matter(request: Request, number: str) -> HttpResponse:
    """Link a resident's already recorded voice to the matter that they chose."""
    viewer = request.viewer
    try:
        matter = link_own_voice_to_matter(
            voice=number, matter=parse_register_number(request.POST.get("number", "")), by=viewer, now=timezone.now()
        )
    except Refusal as refusal:
        messages.error(request, str(refusal))
        return redirect("voice:said", number=number)

    may_rate = matter.links.filter(voice__thread__number=number, undone_at=None, judges=True).exists()
    if may_rate:
        message = _("已与“%(title)s”合并办理。您可凭回执查询进度，办好后会请您评价。")
    else:
        message = _("已与“%(title)s”合并办理。您可凭回执查询进度。")
    messages.success(request, message % {"title": matter.title})
    return redirect("voice:said", number=number)


def _get_return_link_signer() -> TimestampSigner:
    return TimestampSigner(salt="mulin.voice.follower")


def build_card_sign_in_url(number: str) -> str:
    """Return the card sign-in URL with a signed link back to this receipt, since signing in forgets open receipts."""
    signed_number = _get_return_link_signer().sign(number)
    return_url = reverse("voice:recognise", args=[number]) + "?" + urlencode({"t": signed_number})
    return reverse("access:card") + "?" + urlencode({"next": return_url})


def _reopen_receipt_from_signed_link(request: Request, number: str) -> HttpResponse:
    """Open the receipt again if the link was signed for it and has not expired; otherwise ask for its secret."""
    try:
        signed_number = _get_return_link_signer().unsign(request.GET.get("t", ""), max_age=SIGN_IN_TIMEOUT)
    except BadSignature:
        signed_number = ""
    if signed_number != number:
        return redirect(reverse("voice:slip_door") + "?" + urlencode({"number": number}))

    remember_receipt_in_session(request, number)
    return redirect("voice:slip", number=number)


@declare_page_access(everybody=True, post=True)
def claim_voice_after_card_sign_in(request: Request, number: str) -> HttpResponse:
    """Reopen a receipt after card sign-in; a POST attributes its voice to the resident, who may then evaluate."""
    if request.method != "POST":
        return _reopen_receipt_from_signed_link(request, number)

    with refusal_as_message(request):
        speakers.promote_follower_to_evaluator(number=number, by=request.viewer, now=timezone.now())
        messages.success(request, _("已确认，办好后会请您评价。"))
    return redirect("voice:slip", number=number)
