"""The middleware that lets only the first of several equal submissions reach the view.

It opens no transaction around the first: a slow action must not hold the database, and a refusal may have to store a
count. The claim is committed before the view runs, and is kept only if the view stored something and redirected.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from typing import Any

from django.conf import settings
from django.contrib import messages
from django.db import Error as DatabaseFailure
from django.db import connection, transaction
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.translation import gettext as _

from mulin.core.records.idempotency import is_form_token_used
from mulin.core.web.submit import has_refusal_message
from mulin.portal.errors import render_changed_form_page, render_unconfirmed_form_page
from mulin.portal.repeated_forms.submissions import Submission, read_submission

_LONGEST_WAIT_SECONDS = 10.0
_PAUSE_SECONDS = 0.05


class _ClaimedSubmission:
    """A submission that this request has claimed; it watches what the view does."""

    def __init__(self, request: HttpRequest, submission: Submission) -> None:
        self.request = request
        self.submission = submission
        self.was_token_used = is_form_token_used(submission.form_token)
        self.earlier_message_count = len(messages.get_messages(request))
        self.has_written = False

    def finish(self, response: HttpResponse) -> None:
        """Keep the claim with the address that follows, or release it."""
        is_redirect = isinstance(response, HttpResponseRedirect)
        if is_redirect and self.has_written and not self._is_refused() and not self._sets_cookies(response):
            self.submission.store_address(response["Location"])
        else:
            self.submission.release()

        if not self.was_token_used and is_form_token_used(self.submission.form_token):
            self.submission.store_content_of_token()

    def _is_refused(self) -> bool:
        """Return whether the view's messages tell of a refusal, and of nothing that was done."""
        storage = messages.get_messages(self.request)
        levels = [message.level for message in storage][self.earlier_message_count :]
        storage.used = False  # type: ignore[union-attr]

        has_failed = messages.ERROR in levels or has_refusal_message(self.request)
        return has_failed and messages.SUCCESS not in levels

    def _sets_cookies(self, response: HttpResponse) -> bool:
        """Return whether the answer signs in or sets a cookie; a browser that missed it needs the view again."""
        session = self.request.session
        sent_session_key = self.request.COOKIES.get(settings.SESSION_COOKIE_NAME, "")
        has_new_session = session.modified and session.session_key != sent_session_key
        return has_new_session or bool(response.cookies)


def _get_claimed_submission(request: HttpRequest) -> _ClaimedSubmission | None:
    return getattr(request, "claimed_submission", None)


def _is_guarded(request: HttpRequest, view: Callable[..., Any]) -> bool:
    admission = getattr(view, "admission", None)  # set by `declare_page_access`
    if request.method != "POST" or admission is None or admission.program:
        return False
    return "HX-Request" not in request.headers  # a preview, sent while the user types


def _claim_or_wait(submission: Submission) -> str | None:
    """Claim a submission, waiting a while for an equal one that is still being served."""
    deadline = time.monotonic() + _LONGEST_WAIT_SECONDS
    address = submission.claim()
    while address == "" and time.monotonic() < deadline:
        time.sleep(_PAUSE_SECONDS)
        address = submission.claim()
    return address


def _redirect_repeat(request: HttpRequest, address: str) -> HttpResponse:
    messages.info(request, _("刚才已提交成功，未重复保存。"))
    return HttpResponseRedirect(address)


def _answer_repeat(request: HttpRequest, submission: Submission, address: str) -> HttpResponse | None:
    """Lead where the first submission did; None lets a view whose action claimed the token say its message again."""
    if not is_form_token_used(submission.form_token):
        return _redirect_repeat(request, address)

    # Nothing that the view stores around its action is kept, such as a new resident's record.
    around_view: ExitStack = request.around_view  # type: ignore[attr-defined]
    around_view.enter_context(transaction.atomic())
    around_view.callback(transaction.set_rollback, rollback=True)
    request.first_address = address  # type: ignore[attr-defined]
    return None


class RepeatedFormMiddleware:
    """Middleware that answers a repeated submission in the view's place."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        if request.method != "POST":
            return self.get_response(request)

        def note_write(execute: Callable[..., Any], sql: object, *arguments: Any) -> Any:
            claimed = _get_claimed_submission(request)
            if claimed and str(sql).lstrip().startswith(("INSERT", "UPDATE", "DELETE")):
                claimed.has_written = True
            return execute(sql, *arguments)

        with connection.execute_wrapper(note_write), ExitStack() as around_view:
            request.around_view = around_view  # type: ignore[attr-defined]
            response = self.get_response(request)

        if claimed := _get_claimed_submission(request):
            # The view's answer stands. A claim that stays open makes the next submission ask the user to look first.
            with suppress(DatabaseFailure):
                claimed.finish(response)

        # What the first submission stored can make the view refuse its repeat, before the action sees the token.
        first_address = getattr(request, "first_address", "")
        if first_address and not isinstance(response, HttpResponseRedirect):
            return _redirect_repeat(request, first_address)
        return response

    def process_view(self, request: HttpRequest, view: Callable[..., Any], *_arguments: Any) -> HttpResponse | None:
        """Claim the submission, or answer it if it was made before."""
        submission = read_submission(request) if _is_guarded(request, view) else None
        if submission is None:
            return None

        address = _claim_or_wait(submission)
        if address == "":
            return render_unconfirmed_form_page(request)
        if address is not None:
            return _answer_repeat(request, submission, address)

        claimed = _ClaimedSubmission(request, submission)
        request.claimed_submission = claimed  # type: ignore[attr-defined]

        # The action would take the used token for a repeat, store nothing and report success.
        if claimed.was_token_used and submission.differs_from_content_of_token():
            return render_changed_form_page(request)
        return None
