"""Pages for counting table members; a printed code opens one seat on one device, without login, for the count."""

from __future__ import annotations

import secrets
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse, JsonResponse
from django.middleware.csrf import get_token
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import add_never_cache_headers
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin import canon
from mulin.apps.election.actions import counting
from mulin.apps.election.forms.election_day import BallotEntryForm, BallotNumberForm, SeatCodeForm
from mulin.apps.election.models import Seat
from mulin.apps.election.queries import count
from mulin.apps.election.queries.election_file import ElectionFile, load_election_with_state
from mulin.apps.election.rules import ballot_marks, result_text
from mulin.apps.election.rules.state import Vote
from mulin.apps.election.views.paper_tallies import serve_tally_sheet_totals_form
from mulin.core import parsing
from mulin.core.access import rate_limits, tokens
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.refusals import Refusal, require
from mulin.core.web import offline
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import Action, get_posted_action, serve_button

SEATS = "election.seats"  # in the session: open seats
TYPED = "election.typed"  # in the session: the typist's seat at each table
DEVICE_KEY = "election.device"
TRIES = 30
WINDOW = timedelta(minutes=10)
SHOWN = 5  # disputed ballots listed at a time
SHELL = offline.OfflineShell(
    name="count",
    address="election:shell",
    pages="^/count/[0-9a-f-]{36}/$",
    files=("election/election.css", "election/live.js", "election/typing.js"),
    templates=("election/shell.html",),
)
_EARLIER_SEATS_KEPT = 5
_MAX_BALLOT_NUMBER = 1_000_000


def _list_counting_seats_on_device(request: Request) -> QuerySet[Seat]:
    """Return the counting seats that this device opened and that no other device has taken since."""
    session = request.session
    # `device` is empty while no browser holds the seat; `relieved` means that another person replaced the member.
    return Seat.objects.filter(
        uuid__in=session.get(SEATS, []), device__in=("", session.get(DEVICE_KEY, "")), relieved=False
    )


def has_counting_seat(request: Request, file: ElectionFile) -> bool:
    """Return whether this device holds a counting seat in the election's latest vote."""
    latest_vote_number = len(file.state.votes)
    seats = _list_counting_seats_on_device(request)
    return seats.filter(table__election=file.row, table__vote=latest_vote_number).exists()


def _find_vote_of_counting_seat(seat: Seat, file: ElectionFile) -> Vote | None:
    """Return the vote that a counting seat belongs to, or None if that vote is no longer running."""
    vote = file.state.running_vote
    if vote is None or vote.number != seat.table.vote:
        return None
    return vote


def _get_seat_by_access_code(request: Request, code: str) -> Seat:
    """Return the seat that an access code opens, or refuse a wrong code, too many tries or a finished count."""
    bucket = f"seat:{rate_limits.get_client_ip(request)}"
    require(
        rate_limits.consume_rate_limit_attempt(bucket, limit=TRIES, window=WINDOW, now=timezone.now()),
        _("尝试次数过多，请 10 分钟后再试。"),
    )

    code_macs = tokens.compute_macs_for_all_keys("seat-code", canon.normalize_typed_code(code))
    seats = Seat.objects.filter(code_mac__in=code_macs, relieved=False)
    seat = seats.exclude(role=Seat.Role.CALLER).first()
    if seat is None:
        raise Refusal(_("口令有误或已更换，请对照口令单重新输入。"))

    # Only wrong codes count against the rate limit.
    rate_limits.refund_rate_limit_attempt(bucket)
    file = load_election_with_state(seat.table.election)
    require(_find_vote_of_counting_seat(seat, file), _("本次计票已结束。"))
    return seat


def _claim_counting_seat_with_code(request: Request, code: str) -> Seat:
    """Bind the seat of an access code to this device, and remember it in the session."""
    seat = _get_seat_by_access_code(request, code)

    # The two readings must be independent, so one device may not serve both typists of a table.
    roles_by_table = request.session.get(TYPED, {})
    if seat.role in counting.TYPISTS:
        earlier_role = roles_by_table.get(str(seat.table_id))
        is_same_typist = earlier_role is None or earlier_role == seat.role
        require(is_same_typist, _("本桌另一名计票人已在此设备上登录。两人须使用各自的设备。"))

    device = request.session.setdefault(DEVICE_KEY, secrets.token_hex(16))
    counting.bind_counting_seat_to_device(seat=seat, device=device)
    if seat.role in counting.TYPISTS:
        request.session[TYPED] = {**roles_by_table, str(seat.table_id): seat.role}

    request.session.cycle_key()
    recent_seats = request.session.get(SEATS, [])[-_EARLIER_SEATS_KEPT:]
    request.session[SEATS] = [*recent_seats, str(seat.uuid)]
    return seat


@declare_page_access(everybody=True, post=True)
def enter_counting_access_code(request: Request) -> HttpResponse:
    """Show and process the form for a counting seat's access code."""
    form = SeatCodeForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        with refusal_as_form_error(form, "code"):
            seat = _claim_counting_seat_with_code(request, form.cleaned_data["code"])
            return redirect("election:seat", seat.uuid)
    return render(request, "election/door.html", {"form": form}, status=get_form_status_code(request))


def _find_counting_seat_on_device(request: Request, uuid: UUID) -> Seat | None:
    seats = (
        _list_counting_seats_on_device(request)
        .select_related("table__election__thread", "table__election__group")
        .filter(uuid=uuid)
    )
    # `.first()` would add an ORDER BY, which makes this query with its joins slow to compile.
    return next(iter(seats), None)


def _parse_ballot_number(text: str) -> int:
    try:
        return min(max(parsing.parse_int(text), 0), _MAX_BALLOT_NUMBER)
    except Refusal:
        return 0


def _build_counting_page_refresh_context(seat: Seat, file: ElectionFile, vote: Vote) -> dict[str, Any]:
    """Return the context of a counting page's self-refreshing part; a changed `layout` reloads the page."""
    (progress,) = count.list_counting_table_progress(file, vote, seat.table.order)
    disputed_sheets = count.list_disputed_ballots(table=seat.table)[:SHOWN] if progress.disputed else []
    is_scrutineer = seat.role == Seat.Role.SCRUTINEER
    disputed = []
    for sheet in disputed_sheets:
        differences = count.list_typist_differences_on_ballot(file, vote, sheet) if is_scrutineer else []
        disputed.append((sheet.number, differences))

    # A typist's role, "first" or "second", names the attribute that holds the typist's progress.
    last_number = max(progress.first, progress.second) if is_scrutineer else getattr(progress, seat.role)

    return {
        "seat": seat,
        "file": file,
        "vote": vote,
        "judges": is_scrutineer,
        "progress": progress,
        "last": last_number,
        "disputed": disputed,
        # `struck` holds the candidates who withdrew after the ballots were printed.
        "layout": f"{vote.phase} {progress.closed} {sorted(vote.ballot.struck)}",
        "version": canon.compute_check_code(f"{progress} {disputed}"),
    }


def _build_scrutineer_buttons(request: Request, seat: Seat) -> dict[str, Action]:
    """Build the scrutineer's actions: pick a reading, delete a ballot, close or reopen the table, free a device."""
    form = BallotNumberForm(request.POST)
    number = form.cleaned_data["number"] if form.is_valid() else 0
    arguments: dict[str, Any] = {"seat": seat, "now": timezone.now()}

    def accept_reading(typist: str, _form: object) -> None:
        """Rule for the reading of one typist; "first" or "second" names the attribute that holds it."""
        if disputed_ballot := count.list_disputed_ballots(table=seat.table, number=number).first():
            reading = ballot_marks.parse_ballot_reading(getattr(disputed_ballot, typist))
            counting.rule_on_ballot(number=number, reading=reading, **arguments)

    def release_device(_form: object) -> None:
        counting.release_typist_device(role=request.POST.get("role", "").replace("\x00", ""), **arguments)

    return {
        "first": Action(_("以甲为准"), partial(accept_reading, "first"), success=""),
        "second": Action(_("以乙为准"), partial(accept_reading, "second"), success=""),
        "strike": Action(
            _("删除"), lambda _form: counting.delete_last_typed_ballot(number=number, **arguments), success=""
        ),
        "close": Action(_("完成本桌计票"), lambda _form: counting.close_counting_table(**arguments), success=""),
        "reopen": Action(_("重新开启本桌"), lambda _form: counting.reopen_counting_table(**arguments), success=""),
        "free": Action(_("允许更换设备"), release_device, success=_("请该计票人在新设备上重新输入口令。")),
    }


def _serve_scrutineer_button(request: Request, seat: Seat) -> HttpResponse:
    if seat.role != Seat.Role.SCRUTINEER:
        raise Http404

    seat_url = reverse("election:seat", args=[seat.uuid])
    buttons = _build_scrutineer_buttons(request, seat)
    if get_posted_action(request) not in buttons:
        return redirect(seat_url)
    return serve_button(request, buttons, seat_url)


def _save_ballot_form(seat: Seat, form: BallotEntryForm) -> bool:
    if form.is_valid():
        with refusal_as_form_error(form):
            number = form.cleaned_data["number"]
            now = timezone.now()
            if seat.role == Seat.Role.SCRUTINEER:
                counting.rule_on_ballot(seat=seat, number=number, reading=form.build_reading(), now=now)
            else:
                counting.record_typed_ballots(seat=seat, readings={number: form.build_reading()}, now=now)
            return True

    return False


def _serve_ended_count(request: Request, file: ElectionFile) -> HttpResponse:
    if request.method == "POST":
        raise Http404
    if "live" in request.GET:
        return render(request, "election/seat_live.html", {"layout": "over"})
    messages.info(request, _("本次计票已结束，感谢您的参与。"))
    return redirect("election:election", file.number)


@declare_page_access(everybody=True, post=True)
@never_cache
def show_ballot_counting_page(request: Request, uuid: UUID) -> HttpResponse:
    """Serve a counting seat's page: the ballot form for a typist, the disputed ballots for the scrutineer.

    Everything has one address, so that a device keeps one page. With `?live`, only the self-refreshing part is served.
    """
    seat = _find_counting_seat_on_device(request, uuid)
    button = get_posted_action(request)
    if seat is None:
        if request.method == "POST" or "live" in request.GET:
            raise Http404
        return redirect("election:door")

    file = load_election_with_state(seat.table.election)
    vote = _find_vote_of_counting_seat(seat, file)
    if button == "leave":
        counting.unbind_counting_seat_from_device(seat=seat)
        request.session[SEATS] = [seat_uuid for seat_uuid in request.session[SEATS] if seat_uuid != str(uuid)]
        return redirect("election:door")

    if vote is None:
        return _serve_ended_count(request, file)
    if button:
        return _serve_scrutineer_button(request, seat)
    if "live" in request.GET:
        return render(request, "election/seat_live.html", _build_counting_page_refresh_context(seat, file, vote))

    counts_on_paper = seat.table.order in vote.on_paper  # such a table submits only its totals
    serve_form = serve_tally_sheet_totals_form if counts_on_paper else _serve_ballot_form
    return serve_form(request, seat, file, vote)


def _render_ballot_entry_form(form: BallotEntryForm) -> SafeString:
    return render_to_string("election/seat_ballot.html", {"form": form})


def _serve_ballot_form(request: Request, seat: Seat, file: ElectionFile, vote: Vote) -> HttpResponse:
    """Show or process the form for one ballot, answering a device's queued submission in JSON."""
    form = None
    if request.method != "POST":  # a blank ballot is the same at every seat, so its HTML is cached
        ballot_html = get_cached_fragment(
            f"ballot.{file.number}.{vote.number}.{sorted(vote.ballot.struck)}",
            lambda: _render_ballot_entry_form(BallotEntryForm(file=file, vote=vote)),
        )
    else:
        form = BallotEntryForm(request.POST, file=file, vote=vote)
        is_saved = _save_ballot_form(seat, form)
        if request.headers.get("Accept") == "application/json":
            error_text = "".join(str(error) for errors in form.errors.values() for error in errors)
            return JsonResponse({"error": error_text}, status=200 if is_saved else 422)
        if is_saved:
            return redirect("election:seat", seat.uuid)
        ballot_html = _render_ballot_entry_form(form)

    context = _build_counting_page_refresh_context(seat, file, vote)
    requested_number = _parse_ballot_number(request.POST.get("number") or request.GET.get("number", ""))
    # A typist goes on with the ballot after the last one typed. The scrutineer has no next ballot, and 0 shows none.
    last_typed_number = context["last"]
    next_number = 0 if seat.role == Seat.Role.SCRUTINEER else last_typed_number + 1
    number = requested_number or next_number
    context |= {
        "form": form,
        "ballot": ballot_html,
        "number": number,  # the ballot to show
        "asked": requested_number,  # not 0 if that ballot was asked for by number, as when correcting one
        "title": result_text.format_vote_title(file.state, vote),
        "marks": ballot_marks,
        "tabs": "",  # a phone needs the room for the ballot
    }
    return render(request, "election/seat.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def show_counting_seat_status(request: Request, uuid: UUID) -> HttpResponse:
    """Return whether a device is still signed in at a counting table; asked before sending queued ballots."""
    if _find_counting_seat_on_device(request, uuid):
        response = JsonResponse({"owner": str(uuid), "token": get_token(request)})
    else:
        response = JsonResponse({"owner": ""})

    add_never_cache_headers(response)
    return response


@declare_page_access(everybody=True)
def show_offline_ballot_counting_page(request: Request) -> HttpResponse:
    """Show the empty typist's page that a device caches and fills in while it is offline."""
    return render(request, "election/shell.html")


@declare_page_access(everybody=True)
def serve_counting_service_worker(request: Request) -> HttpResponse:
    """Serve the service worker that caches the offline counting page."""
    return offline.serve_service_worker(request, SHELL)
