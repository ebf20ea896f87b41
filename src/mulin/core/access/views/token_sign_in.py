"""Signing in with a neighbour card or a one-time link.

A token in an address is moved into the session (as its MAC) and the address is cleaned at once, so that it stays in
no history and no picture of the screen.
"""

from __future__ import annotations

from datetime import timedelta

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_post_parameters

from mulin.core.access import actions, pending_sign_in, queries, rate_limits, sessions, tokens
from mulin.core.access.forms import CardSignInForm
from mulin.core.access.refusals import TooManyTries
from mulin.core.access.views.sign_in import complete_sign_in
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

CARD = "access.card"
LINK = "access.link"
# Wrong attempts allowed from one IP address; everybody at a service centre shares it.
TRIES = 30
WINDOW = timedelta(minutes=10)


def _move_token_to_session(request: Request, session_key: str, purpose: str, url_name: str) -> HttpResponse | None:
    """Move a token from the URL into the session and redirect; an empty token clears it."""
    if "t" not in request.GET:
        return None

    token = request.GET["t"]
    request.session.pop(session_key, None)
    if token:
        request.session[session_key] = tokens.compute_macs_for_all_keys(purpose, token)

    next_url = pending_sign_in.clean_redirect_url(request, request.GET.get("next", ""))
    query_string = f"?{urlencode({'next': next_url})}" if next_url else ""
    return redirect(reverse(url_name) + query_string)


@declare_page_access(everybody=True, post=True)
@sensitive_post_parameters("pin", "number")
@never_cache
def sign_in_with_card(request: Request) -> HttpResponse:
    """Show and process the sign-in form for a scanned or typed neighbour card and its PIN."""
    clean_url_redirect = _move_token_to_session(request, session_key=CARD, purpose="card", url_name="access:card")
    if clean_url_redirect is not None:
        return clean_url_redirect

    macs = request.session.get(CARD)
    was_scanned = bool(macs)  # then the form does not ask for the card's number
    form = CardSignInForm(request.POST or None, read=was_scanned, initial={"next": request.GET.get("next", "")})
    if form.is_valid():
        cleaned_data = form.cleaned_data
        now = timezone.now()
        with refusal_as_form_error(form, "pin"):
            bucket = f"card:{rate_limits.get_client_ip(request)}"
            if not rate_limits.consume_rate_limit_attempt(bucket, limit=TRIES, window=WINDOW, now=now):
                raise TooManyTries

            if macs:
                card = queries.find_card_by_token_hmacs(macs)
            else:
                card = queries.find_card_by_number(cleaned_data["number"])
            login = actions.sign_in_by_card(card, pin=cleaned_data["pin"], now=now)
            # Only wrong attempts count: everybody at a service centre shares one IP address.
            rate_limits.refund_rate_limit_attempt(bucket)
            response = complete_sign_in(request, login, method=sessions.CARD, onward=cleaned_data["next"])
            request.session[sessions.CARD_SHOWN] = str(card.uuid) if card else None
            return response

    context = {"form": form, "read": was_scanned}
    return render(request, "access/card.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True, post=True)
@never_cache
def sign_in_with_link(request: Request) -> HttpResponse:
    """Sign in with a one-time link; only the POST uses it up, so a link preview does no harm."""
    clean_url_redirect = _move_token_to_session(request, session_key=LINK, purpose="link", url_name="access:link")
    if clean_url_redirect is not None:
        return clean_url_redirect

    macs = request.session.get(LINK)
    link = queries.find_sign_in_link_by_hmacs(macs) if macs else None
    now = timezone.now()
    with catch_refusal() as attempt:
        if request.method == "POST":
            login = actions.redeem_unit_sign_in_link(link, now=now)
            return complete_sign_in(request, login, method=sessions.LINK, onward="")

    is_usable = link is not None and link.used_at is None and link.expires_at > now
    context = {"link": link if is_usable else None, "refusal": attempt.why}
    return render(request, "access/link.html", context, status=get_form_status_code(request))
