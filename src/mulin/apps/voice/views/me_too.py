"""The "me too" (我也是) pages, on which a resident links their own voice to a similar matter or follows it."""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import urlencode

from django.contrib import messages
from django.core.signing import BadSignature, TimestampSigner
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import speakers
from mulin.apps.voice.actions.linking import link_own_voice_to_matter
from mulin.apps.voice.queries.similar import MAX_TYPED_CHARACTERS, find_similar_items
from mulin.apps.voice.views.receipt_session import remember_receipt_in_session
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import find_community_of_path
from mulin.core.records.numbering import parse_register_number
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message

SIGN_IN_TIMEOUT = timedelta(minutes=15)  # to find the card and type its PIN
MAX_KEY_DIGITS = 9  # of a primary key sent by the form


def _find_visitor_community(viewer: Viewer, chosen: str) -> Place | None:
    """Return the community chosen in the form, or else that of the signed-in resident."""
    if chosen.isdecimal() and len(chosen) <= MAX_KEY_DIGITS:
        return Place.objects.filter(pk=int(chosen)).first()
    if not viewer.person:
        return None

    person = Person.objects.filter(uuid=viewer.person).first()
    return find_community_of_path(person.place_path) if person else None


@declare_page_access(everybody=True, get=False, post=True)
def show_similar_public_matters(request: Request) -> HttpResponse:
    """Render the fragment of public matters similar to what a resident is typing; the text is not stored."""
    viewer = request.viewer
    chosen = request.POST.get("community", "")
    place = _find_visitor_community(viewer, chosen)
    similar = []
    if place is not None:
        words = request.POST.get("words", "")[:MAX_TYPED_CHARACTERS]
        similar = find_similar_items(words, viewer=viewer, path=place.path, now=timezone.now(), public=True, most=3)
    return render(request, "voice/alike_typing.html", {"alike": similar, "public": True})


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
