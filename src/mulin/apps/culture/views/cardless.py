"""Pages for signing up without a card and for the receipts, which the browser keeps in a signed cookie.

An activity such as a festival has parts (a stall, for example), each an activity with its own number and page. The
festival's page also offers the helpers' shifts of its parts.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import add_never_cache_headers
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.culture.actions import cardless
from mulin.apps.culture.actions.cardless import SignUpReceipt
from mulin.apps.culture.forms.cardless import CardlessForm, CardlessHelpForm, ReceiptForm
from mulin.apps.culture.queries import activities, cardless_review
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.rules import formatting
from mulin.apps.culture.rules.codes import parse_sign_up_code
from mulin.apps.culture.views.receipt_cookie import keep_receipts, read_receipt_cookie
from mulin.core.access import phone_memory, rate_limits
from mulin.core.places.queries import choose_duty_phone
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import Action, get_posted_action, serve_button

HOUR = timedelta(hours=1)
SIGN_UPS_AN_HOUR = 60  # from one network address; a hall full of neighbours shares one
TRIES = 10  # wrong secrets in an hour, for one code from one address
TRIES_PER_ADDRESS = 100  # wrong secrets in an hour, from one address


def _redirect_setting_receipt_cookie(request: Request, number: str, receipts: Sequence[SignUpReceipt]) -> HttpResponse:
    response = redirect("culture:receipt", number)
    keep_receipts(request, response, number, receipts)
    return response


def build_cardless_form_context(
    request: Request, details: ActivityDetails, *data: Any, helping: bool
) -> dict[str, Any]:
    """Return the context for `cardless_form.html`: the form, its URL, and the limit and consent texts.

    `data` is `request.POST` for a bound form, and is left out for a blank one. `helping` selects the form for a
    helper's shift instead of the one for a seat.
    """
    form_class: type[CardlessForm]
    if helping:
        form_class = CardlessHelpForm
        prefix = "help"
        url_name = "culture:join_shift"
        label = _("志愿者报名")
        limit_text = formatting.describe_unverified_helper_limit()
    else:
        form_class = CardlessForm
        prefix = "come"
        url_name = "culture:join"
        label = _("报名参加")
        limit = cardless_review.find_unverified_sign_up_limit(details.row, shift=None, now=details.now)
        limit_text = formatting.describe_unverified_sign_up_limit(limit)

    # `file` is the activity that the form is for, and `runs=False` says that the viewer does not act as its organiser.
    form = form_class(*data, auto_id=f"{prefix}-%s", file=details, viewer=request.viewer, runs=False)
    form.offer_last_phone(phone_memory.get_remembered_telephone(request))
    return {
        "form": form,
        "url": reverse(url_name, args=[details.row.number]),
        "label": label,
        "limit": limit_text,
        "consent": formatting.describe_sign_up_consent(),
    }


def _is_open_for_sign_up(details: ActivityDetails, *, helping: bool) -> bool:
    if helping:
        return bool(details.slots_needing_helpers)
    return details.row.traits.signs_up and details.open


def _serve_cardless_form(request: Request, number: str, *, helping: bool) -> HttpResponse:
    details = activities.get_activity_or_404(number, request.viewer, timezone.now())
    is_posted = request.method == "POST"
    if not is_posted and not _is_open_for_sign_up(details, helping=helping):
        return redirect("culture:activity", number)

    form_args = [request.POST] if is_posted else []
    offer = build_cardless_form_context(request, details, *form_args, helping=helping)
    form = offer["form"]
    if form.is_valid():
        with refusal_as_form_error(form):
            allowed = rate_limits.consume_rate_limit_attempt(
                f"join:{rate_limits.get_client_ip(request)}", limit=SIGN_UPS_AN_HOUR, window=HOUR, now=details.now
            )
            require(allowed, _("当前网络报名次数过多，请一小时后再试，或致电社区。"))

            # A shift of a festival's part is booked under that part's number, which the form then gives.
            arguments = {"number": number} | form.build_action_arguments()
            booked_number = arguments["number"]
            receipt = cardless.sign_up_without_card(by=request.viewer, now=details.now, **arguments)
            receipts = [receipt, *read_receipt_cookie(request, booked_number)]
            response = _redirect_setting_receipt_cookie(request, booked_number, receipts)
            phone_memory.remember_telephone(request, response, arguments["phone"])
            return response

    return render(
        request, "culture/join.html", {"row": details.row, "offer": offer}, status=get_form_status_code(request)
    )


@declare_page_access(everybody=True, post=True)
def submit_cardless_sign_up(request: Request, number: str) -> HttpResponse:
    """Handle a sign-up without a card, showing the form again with its input if it is refused."""
    return _serve_cardless_form(request, number, helping=False)


@declare_page_access(everybody=True, post=True)
def submit_cardless_shift(request: Request, number: str) -> HttpResponse:
    """Handle a sign-up without a card for a shift of an activity or of one of its parts."""
    return _serve_cardless_form(request, number, helping=True)


def open_sign_up_by_receipt(request: Request, *, code: str, secret: str, number: str = "") -> HttpResponse:
    """Check a typed code and secret under a rate limit, keep the receipt in this browser and lead to it.

    Without an activity's `number`, the secret tells which of the sign-ups with that code is meant. Every wrong pair
    gets the same answer, so that nobody learns which codes have a receipt.
    """
    address = rate_limits.get_client_ip(request)
    plain_secret = canon.normalize_typed_code(secret)
    receipt = SignUpReceipt(parse_sign_up_code(code), f"{plain_secret[:4]}-{plain_secret[4:]}")

    limits_by_bucket = {f"receipt:{address} {receipt.code}": TRIES, f"receipt-from:{address}": TRIES_PER_ADDRESS}
    for bucket, limit in limits_by_bucket.items():
        allowed = rate_limits.consume_rate_limit_attempt(bucket, limit=limit, window=HOUR, now=timezone.now())
        require(allowed, _("尝试次数过多，请一小时后再试，或致电社区。"))

    sign_up = cardless.find_sign_up_by_receipt(number, receipt)
    if sign_up is None:
        raise Refusal(_("报名号或查询码不正确。请对照回执重新输入，或致电社区。"))
    for bucket in limits_by_bucket:
        # Only wrong attempts count towards the limit.
        rate_limits.refund_rate_limit_attempt(bucket)

    found_number = sign_up.activity.number
    receipts = [receipt, *read_receipt_cookie(request, found_number)]
    return _redirect_setting_receipt_cookie(request, found_number, receipts)


def _build_receipt_buttons(
    request: Request, details: ActivityDetails, kept_receipts: list[SignUpReceipt]
) -> dict[str, Action]:
    number = details.row.number
    buttons = {
        "forget": Action(
            _("清除本机保存的回执"), lambda _form: _redirect_setting_receipt_cookie(request, number, []), success=""
        )
    }

    chosen_receipt = next((receipt for receipt in kept_receipts if receipt.code == request.POST.get("code")), None)
    if chosen_receipt is None:
        return buttons

    arguments: dict[str, Any] = {"number": number, "receipt": chosen_receipt, "by": request.viewer, "now": details.now}
    buttons["accept"] = Action(
        _("确认参加"), lambda _form: cardless.accept_offer_by_receipt(**arguments), success=_("名额已确认。")
    )
    buttons["give_back"] = Action(
        _("取消报名"),
        lambda _form: cardless.cancel_sign_up_by_receipt(**arguments),
        success=_("报名已取消，感谢您的告知。"),
    )
    return buttons


def _build_receipt_rows(details: ActivityDetails, number: str, receipts: list[SignUpReceipt]) -> list[dict[str, Any]]:
    """Return what the page shows for each receipt that still belongs to a sign-up."""
    rows = []
    for receipt in receipts:
        if sign_up := cardless.find_sign_up_by_receipt(number, receipt):
            occasion = sign_up.occasion or details.next  # a helper's shift, or else the activity's next date
            is_upcoming = occasion is not None and not occasion.cancelled and occasion.ends_at > details.now
            is_still_valid = is_upcoming and not sign_up.has_ended  # it was not cancelled or refused, nor has it lapsed
            rows.append(
                {
                    "row": sign_up,
                    "secret": receipt.secret,
                    "date": occasion,
                    "coming": is_upcoming,
                    "running": is_still_valid,
                }
            )
    return rows


@declare_page_access(everybody=True, post=True)
def show_sign_up_receipts(request: Request, number: str) -> HttpResponse:
    """Show the receipts that this browser keeps, and open another by its code and secret."""
    details = activities.get_activity_or_404(number, request.viewer, timezone.now())
    kept_receipts = read_receipt_cookie(request, number)
    if get_posted_action(request):
        buttons = _build_receipt_buttons(request, details, kept_receipts)
        return serve_button(request, buttons, reverse("culture:receipt", args=[number]))

    form = ReceiptForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        with refusal_as_form_error(form):
            return open_sign_up_by_receipt(request, number=number, **form.cleaned_data)

    receipts = _build_receipt_rows(details, number, kept_receipts)
    activity = details.row
    # For a place without a telephone, `choose_duty_phone` would give the national hotline. The empty string makes
    # the template show the site's general number instead.
    duty_phone = choose_duty_phone(activity.place) if activity.place.phone else ""
    context = {"file": details, "row": activity, "receipts": receipts, "form": form, "ring": duty_phone}
    response = render(request, "culture/receipt.html", context, status=get_form_status_code(request))
    # The page shows the receipts' secrets.
    add_never_cache_headers(response)
    return response
