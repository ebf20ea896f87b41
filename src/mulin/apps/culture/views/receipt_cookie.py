"""The sign-up receipts that a browser keeps, by the number of their activity."""

from __future__ import annotations

from collections.abc import Sequence

from django.http import HttpResponse
from django.urls import reverse

from mulin.apps.culture.actions.cardless import SignUpReceipt
from mulin.core.access.phone_memory import read_lasting_cookie, set_lasting_cookie
from mulin.core.web.pages import Request

COOKIE = "sign_ups"  # holds "number.code.secret" for each receipt, joined by "_"
MAX_RECEIPTS = 40  # about 1.5 KB of a cookie's 4
# Earlier versions kept a cookie for each activity, which only the activities' pages receive.
_FORMER_COOKIE = "sign_up_receipts_{}"


def list_kept_receipts(request: Request) -> list[tuple[str, SignUpReceipt]]:
    """Return each receipt with its activity's number, the latest first."""
    parts = [serialized.split(".") for serialized in read_lasting_cookie(request, COOKIE).split("_") if serialized]
    return [(number, SignUpReceipt(code, secret)) for number, code, secret in parts]


def read_receipt_cookie(request: Request, number: str) -> list[SignUpReceipt]:
    """Return the receipts for one activity, the latest first."""
    receipts = [receipt for kept_number, receipt in list_kept_receipts(request) if kept_number == number]
    former_cookie = request.get_signed_cookie(_FORMER_COOKIE.format(number), default="") or ""
    return receipts + [SignUpReceipt(*serialized.split(".")) for serialized in former_cookie.split("_") if serialized]


def keep_receipts(request: Request, response: HttpResponse, number: str, receipts: Sequence[SignUpReceipt]) -> None:
    """Replace the receipts that this browser keeps for one activity."""
    kept = [(number, receipt) for receipt in dict.fromkeys(receipts)]
    kept += [(other_number, receipt) for other_number, receipt in list_kept_receipts(request) if other_number != number]
    if value := "_".join(".".join([kept_number, *receipt]) for kept_number, receipt in kept[:MAX_RECEIPTS]):
        set_lasting_cookie(response, COOKIE, value)
    else:
        forget_receipts(request, response)

    if _FORMER_COOKIE.format(number) in request.COOKIES:
        response.delete_cookie(_FORMER_COOKIE.format(number), path=reverse("culture:activities"))


def forget_receipts(_request: Request, response: HttpResponse) -> None:
    """Remove every receipt from this browser; the sign-ups stay."""
    response.delete_cookie(COOKIE, samesite="Lax")
