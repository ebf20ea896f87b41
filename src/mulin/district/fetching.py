"""Fetching all data from one sub-district, without database access, so that several can be polled at once."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from mulin.district import api_schemas, client, validation
from mulin.district.client import NoAnswerError
from mulin.district.models import OfferState, Problem
from mulin.district.validation import InvalidAnswerError

UNREADABLE = {Problem.INVALID, Problem.WRONG_HOST}  # a street's 400 or 422 to a card that it will not take


@dataclass(frozen=True)
class PollRequest:
    """The parameters of one poll of a sub-district, with the last register entry seen and the cards to send."""

    address: str
    token: str = field(repr=False)
    months: Sequence[str]
    entry: int = 0  # the number of the last register entry seen
    cards: Mapping[int, str] = field(default_factory=dict)  # the card's file, by the id of its delivery


@dataclass
class PollResult:
    """The valid parts of a sub-district's responses; after a `problem` the later parts are missing."""

    problem: str = ""
    status: dict[str, Any] | None = None
    history: dict[str, Any] | None = None
    figures: dict[str, Any] | None = None
    distances: dict[str, Any] | None = None
    methods: dict[str, Any] | None = None
    delivered: dict[int, str] = field(default_factory=dict)


def fetch_street_status(address: str, token: str) -> dict[str, Any]:
    """Fetch and validate a sub-district's status, including its identity, or raise `NoAnswerError`."""
    answer = client.request_street_api(address, token, "/status")
    try:
        answer_format = validation.conform_to_schema(answer, api_schemas.ANY_STATUS)["format"]
        if answer_format > api_schemas.FORMAT:
            raise NoAnswerError(Problem.TOO_NEW)
        return dict(validation.conform_to_schema(answer, api_schemas.STATUS))
    except InvalidAnswerError as error:
        raise NoAnswerError(Problem.INVALID) from error


def fetch_street_poll_data(question: PollRequest) -> PollResult:
    """Fetch a sub-district's status, history, figures and working-method cards, in this order.

    The history holds the daily codes by which the district notices a rewritten register. It is fetched before the
    figures, so that it is still recorded when the request for the figures fails.
    """
    if not question.token:
        return PollResult(problem=Problem.KEY_LOST)

    poll_result = PollResult()
    try:
        _fetch_history_and_figures(question, poll_result)
    except NoAnswerError as error:
        poll_result.problem = error.problem
    except InvalidAnswerError:
        poll_result.problem = Problem.INVALID
    else:
        with suppress(NoAnswerError, InvalidAnswerError):  # the figures are fresh all the same; the next round retries
            _exchange_working_method_cards(question, poll_result)

    return poll_result


def _fetch_history_and_figures(poll: PollRequest, poll_result: PollResult) -> None:
    """Fill in the result part by part, so that it keeps what arrived before an error."""
    poll_result.status = fetch_street_status(poll.address, poll.token)

    history_answer = client.request_street_api(poll.address, poll.token, f"/history?entry={poll.entry}")
    poll_result.history = validation.validate_register_history_response(history_answer)

    this_month = poll.months[-1]
    figures_path = f"/figures?last={this_month}&months={len(poll.months)}"
    figures_answer = client.request_street_api(poll.address, poll.token, figures_path)
    poll_result.figures = validation.validate_matter_statistics_response(figures_answer, poll.months)

    previous_month = poll.months[-2]
    distances_answer = client.request_street_api(poll.address, poll.token, f"/distances?month={previous_month}")
    poll_result.distances = validation.validate_indicators_response(distances_answer, previous_month)


def _exchange_working_method_cards(poll: PollRequest, poll_result: PollResult) -> None:
    """Send the queued cards and fetch the sub-district's own, noting both in the result."""
    for delivery_id, file in poll.cards.items():
        poll_result.delivered[delivery_id] = _send_working_method_card_to_street(poll, file)
    methods_answer = client.request_street_api(poll.address, poll.token, "/methods")
    poll_result.methods = validation.conform_to_schema(methods_answer, api_schemas.METHODS)


def _send_working_method_card_to_street(poll: PollRequest, file: str) -> str:
    try:
        answer = client.request_street_api(poll.address, poll.token, "/offers", {"file": file})
    except NoAnswerError as error:
        if error.problem in UNREADABLE:
            return OfferState.UNREADABLE
        raise
    return str(validation.conform_to_schema(answer, api_schemas.OFFER)["state"])
