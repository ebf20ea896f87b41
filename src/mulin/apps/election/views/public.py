"""Public election pages, and the page that a signed-in voter sees."""

from __future__ import annotations

from dataclasses import asdict
from functools import partial
from typing import Any

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.election.actions import result_objections, voters
from mulin.apps.election.forms.people import OwnObjectionForm
from mulin.apps.election.forms.result_objections import OwnResultObjectionForm
from mulin.apps.election.models import Election
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries import count, schedule, voter_register
from mulin.apps.election.queries.election_file import (
    ELECTION_RELATIONS,
    ElectionFile,
    get_election_file_or_404,
    list_visible_elections,
    load_election_with_state,
)
from mulin.apps.election.rules import result_text, rules_text
from mulin.apps.election.rules.defaults import TITLES
from mulin.apps.election.rules.state import ElectionState, Vote
from mulin.apps.election.views.counting import has_counting_seat
from mulin.core import gate
from mulin.core.meetings.views.page_context import PAGE_SIZE
from mulin.core.people.models import Person
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.models import Attachment
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Action, InlineForms

NAMES_PER_PAGE = 100
_MAX_QUERY_LENGTH = 60
_MAX_DISPUTED_SHOWN = 5


@declare_page_access(everybody=True)
def list_public_elections(request: Request) -> HttpResponse:
    """List all elections, and the kinds of election rules."""
    page = Paginator(list_visible_elections(request.viewer), PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "election/elections.html", {"page": page, "kinds": TITLES})


def _render_public_election_content(election: Election, *, runs: bool) -> SafeString:
    file = load_election_with_state(election)
    state = file.state
    photos = {}
    if any(notice.photo for notice in state.notices):
        attachments = file.row.thread.attachments.filter(audience=Attachment.PUBLIC)
        photos = {attachment.sha256: attachment for attachment in attachments}

    may_be_contested = state.counted_votes and not state.cancelled
    context = {
        "file": file,
        "seats": schedule.describe_election_seats(state),
        "dates": schedule.list_election_dates(state),
        "photos": [(notice, photos[notice.photo]) for notice in state.notices if notice.photo in photos],
        "standing": schedule.list_candidate_rows(file),
        "elected": schedule.list_winners_by_office(file),
        "reports": count.list_vote_reports_valid_first(file),
        "figures": list(rules_text.list_election_rule_descriptions(state.rules)),
        "rulings": count.describe_result_objection_rulings(file),
        "objecting": rules_text.describe_how_to_object(state.rules) if may_be_contested else "",
        "honest": result_text.describe_what_ballot_count_proves(),
        "runs": runs,
    }
    return render_to_string("election/election_whole.html", context)


@declare_page_access(everybody=True)
def show_public_election(request: Request, number: str) -> HttpResponse:
    """Show an election's dates, candidates, rules and result, with an extra link for its staff."""
    by = request.viewer
    election = gate.get_visible_or_404(
        Election.objects.select_related(*ELECTION_RELATIONS), by, "read", thread__number=number
    )
    may_run = by.can(RUN_PERMISSION, election.place.path) and gate.has_permission(by, "run", election)
    content = get_cached_fragment(
        f"election.{number}.{may_run}", lambda: _render_public_election_content(election, runs=may_run)
    )
    return render(request, "election/election.html", {"row": election, "whole": content})


def _build_optional_vote_fields(vote: Vote) -> dict[str, object]:
    set_aside = {**asdict(vote.set_aside), "on": vote.set_aside.on.isoformat()} if vote.set_aside else None
    # A recount is a vote of its own. Its "recounts" is the number of the vote whose ballots it counts again.
    optional_fields = {"recounts": vote.original_vote_number, "set_aside": set_aside, "on_paper": sorted(vote.on_paper)}
    return {name: value for name, value in optional_fields.items() if value}


def _serialize_vote(vote: Vote) -> dict[str, object]:
    # `vote.number` counts every vote, including void ones and recounts. `ballot.vote` is the round that the ballot was
    # printed for: 1 until a vote has a result that stands, then 2 for the runoff, and so on.
    is_first_round = vote.ballot.vote == 1
    if vote.recommending:
        kind = "recommendation"
    elif is_first_round:
        kind = "first"
    else:
        kind = "further"

    return {
        "number": vote.number,
        "kind": kind,
        "state": vote.phase,
        "printed": vote.printed,
        "entitled": vote.entitled,
        "present": vote.present,
        **asdict(vote.papers),
        "posts": [asdict(post) for post in vote.ballot.posts],
        "struck": sorted(vote.ballot.struck),
        "piles": [{"tables": pile.tables, **asdict(pile.sums)} for pile in vote.piles],
        "needed": vote.result.needed if vote.result else None,
        "outcomes": [asdict(outcome) for outcome in vote.result.outcomes] if vote.result else [],
        **_build_optional_vote_fields(vote),
    }


@declare_page_access(everybody=True)
def download_election_totals(request: Request, number: str) -> HttpResponse:
    """Return an election's published figures as JSON, for recounting with another program."""
    file = get_election_file_or_404(number, request.viewer)
    state = file.state
    votes = [_serialize_vote(vote) for vote in state.votes if vote.ended_at]
    candidates = {
        key: {"name": file.get_candidate_name(key), "woman": candidate.woman, "withdrawn": bool(candidate.withdrawn)}
        for key, candidate in state.candidates.items()
    }

    facts = {"number": number, "rules": state.rules.facts(), "candidates": candidates, "relatives": state.relatives}
    return JsonResponse({**facts, "votes": votes, "elected": state.seated}, json_dumps_params={"ensure_ascii": False})


@declare_page_access(everybody=True)
def show_ballot_count_on_projector(request: Request, number: str) -> HttpResponse:
    """Show the count for a projector; running totals reveal single ballots, so only the hall's staff see them."""
    by = request.viewer
    file = get_election_file_or_404(number, by)
    state = file.state
    vote = file.state.running_vote
    context: dict[str, object] = {"file": file, "vote": vote, "tabs": ""}
    if vote is None:
        last_reports = count.list_vote_reports(file)[-1:]
        context |= {"reports": last_reports, "elected": schedule.list_winners_by_office(file)}
    else:
        may_run = by.can(RUN_PERMISSION, file.row.place.path) and gate.has_permission(by, "run", file.row)
        is_in_hall = may_run or has_counting_seat(request, file)
        tables = count.list_counting_table_progress(file, vote)
        revealed_tables: list[int] | None = None if is_in_hall else []  # None stands for all tables
        sums = count.compute_vote_totals(file, vote, revealed_tables)
        disputed_sheets = count.list_disputed_ballots(table__election=file.row, table__vote=vote.number)
        context |= {
            "title": result_text.format_vote_title(state, vote),
            "inside": is_in_hall,
            "tables": tables,
            "counted": sum(table.settled for table in tables),
            "void": sums.void,
            "posts": count.build_vote_results_per_office(file, vote, sums),
            "disputed": disputed_sheets.values_list("table__order", "number")[:_MAX_DISPUTED_SHOWN],
        }

    return render(request, "election/wall_live.html" if "live" in request.GET else "election/wall.html", context)


def _build_objection_actions(request: Request, file: ElectionFile, person: Person | None) -> dict[str, Action]:
    """Build the actions by which a resident objects to the voter list and to the result."""
    by = request.viewer
    arguments: dict[str, Any] = {"number": file.number, "person": person, "by": by, "now": timezone.now()}
    return {
        "objection": Action(
            _("对名单提出申诉"),
            lambda form: voters.object_to_voter_list(**arguments, **form.cleaned_data),
            partial(OwnObjectionForm, file=file, viewer=by),
            success=_("已提交。"),
        ),
        "contest": Action(
            _("对结果提出异议"),
            lambda form: result_objections.object_to_result(**arguments, **form.cleaned_data),
            partial(OwnResultObjectionForm, file=file, viewer=by, auto_id="contest-%s"),
            success=_("已提交。"),
        ),
    }


def _may_object_to_voter_list(state: ElectionState) -> bool:
    deadline = state.objections_until
    return deadline is not None and timezone.localdate() <= deadline and not state.is_over


def _may_contest_result(file: ElectionFile, person: Person) -> bool:
    is_result_standing = bool(file.state.counted_votes) and not file.state.cancelled
    return is_result_standing and result_objections.may_object_to_result(file.row, person)


@declare_page_access(signed_in=True, post=True)
def show_my_voter_status(request: Request, number: str) -> HttpResponse:
    """Show a resident's registration, polling station and objections, and the posted list to those on it."""
    by = request.viewer
    query = collapse_whitespace(request.GET.get("q", ""))[:_MAX_QUERY_LENGTH]
    file = get_election_file_or_404(number, by)
    own_records = Person.objects.filter(uuid=by.person) if by.person else Person.objects.none()
    person = own_records.first()
    if request.method == "POST" and person is None:
        raise Http404

    # `submit` runs the action that a POST names, and returns None on a GET or if the action is refused. The actions
    # check for themselves whether the person may object.
    page_forms = InlineForms(request, _build_objection_actions(request, file, person), default_post="objection")
    if redirection := page_forms.submit(request.get_full_path()):
        return redirection

    voter = file.row.voters.select_related("person", "holder").filter(person=person).first() if person else None
    paginator = None
    if voter and file.row.listed_on:
        paginator = Paginator(voter_register.list_visible_voters(file, by, query), NAMES_PER_PAGE)

    # Each keyword names an action and says whether to show its form. A refused form is always shown, with its errors.
    shown_forms = page_forms.get_shown_forms(
        objection=person and _may_object_to_voter_list(file.state),
        contest=person and _may_contest_result(file, person),
    )

    box = None
    if voter and not voter.holder:  # `holder` is the proxy who votes in their place
        box = voter_register.StationAssigner(file).find_voter_box(voter)

    own_objections = file.row.objections.none()
    if person and file.state.objections:
        own_objections = file.row.objections.filter(person=person).select_related("text", "ruling")

    context = {
        "file": file,
        "contest": shown_forms.get("contest"),
        "form": shown_forms.get("objection"),
        "person": person,
        "line": voter,
        "box": box,
        "page": paginator.get_page(request.GET.get("page")) if paginator else None,
        "words": query,
        "objections": own_objections,
    }
    return render(request, "election/mine.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def redirect_legacy_rules_page(request: Request, code: str) -> HttpResponse:
    """Redirect the former URL of one kind of election rules to its procedure page."""
    return redirect(reverse("meetings:procedure", args=[code], query=request.GET), permanent=True)
