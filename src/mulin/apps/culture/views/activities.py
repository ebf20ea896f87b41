"""The public list of activities and the page of one activity.

That page also serves the counter: a worker signs others up where residents sign up themselves.
"""

from __future__ import annotations

from functools import partial
from typing import Any, NamedTuple

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from mulin.apps.culture import policies
from mulin.apps.culture.arrangements import has_closed_room
from mulin.apps.culture.models import Activity, Presence
from mulin.apps.culture.queries import activities, sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails, group_programme_by_day
from mulin.apps.culture.rules import formatting, kinds
from mulin.apps.culture.rules.codes import parse_sign_up_code
from mulin.apps.culture.rules.money import KINDS as MONEY_KINDS
from mulin.apps.culture.views import cardless
from mulin.apps.culture.views.page_actions import build_activity_buttons, build_sign_up_actions
from mulin.apps.culture.views.receipt_cookie import read_receipt_cookie
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.groups.queries import list_groups_managed_by
from mulin.core.places.queries import choose_duty_phone, list_communities
from mulin.core.records import money
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.queries import pin_latest_register_hash
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import InlineForms, get_posted_action, serve_button
from mulin.engines import sample
from mulin.engines.sample.lottery import SCRIPT

ROWS = 20
MOST_DATES = 60
MOST_CODES = 300
_MAX_ECHOED_CODE_LENGTH = 40


class _SignUpRights(NamedTuple):
    """What a viewer may do on an activity's page.

    Organisers and workers may sign up other people, and a signed-in resident may sign up once. Anybody else has no
    `may_sign_up`, and gets the forms for signing up without a card.
    """

    is_organiser: bool
    may_sign_up_others: bool
    may_sign_up: bool


def _build_list_context(request: Request) -> dict[str, Any]:
    """Return the context for one page of activities, with its filters."""
    query = request.GET
    places = list(list_communities())
    visible_activities = activities.list_visible_activities(
        request.viewer, timezone.now(), over=bool(query.get("over"))
    )

    place = next((community for community in places if community.path == query.get("place")), None)
    if place:
        street_path = place.path.split("/")[0] + "/"
        visible_activities = visible_activities.filter(place_path__in=[place.path, street_path])

    kind = query.get("kind", "")
    if kind in kinds.KINDS:
        visible_activities = visible_activities.filter(kind=kind)
    else:
        kind = ""
        visible_activities = visible_activities.filter(parent=None)  # a stall is found under its festival

    page = Paginator(visible_activities, ROWS).get_page(query.get("page"))
    return {"page": page, "places": places, "place": place, "kinds": kinds.list_activity_kind_choices(), "kind": kind}


@declare_page_access(everybody=True)
def list_activities(request: Request) -> HttpResponse:
    """List the activities; a signed-in resident also sees their own sign-ups and a link to those they run."""
    viewer = request.viewer
    now = timezone.now()
    context = _build_list_context(request)
    if viewer.person:
        context["hers"] = sign_up_lists.list_own_upcoming_sign_ups(viewer, now)[:ROWS]

    # The template always shows the link to staff, who have `grants`. For anybody else it takes two queries to find
    # out whether they run a group or an activity.
    if (viewer.person or viewer.groups) and not viewer.grants:
        context["runs"] = (
            list_groups_managed_by(viewer, to_local_date(now)).exists()
            or policies.list_activities_run_by(viewer, to_local_date(now)).exists()
        )

    return render(request, "culture/activities.html", context)


def _build_lottery_context(activity: Activity) -> dict[str, Any]:
    """Return the closed sign-up list's hash and size, with the recomputed result of the seat lottery."""
    if activity.stage not in (Activity.Stage.CLOSED, Activity.Stage.DRAWN):
        return {}

    tickets = sign_up_lists.list_lottery_tickets(activity)
    shows_codes = activity.day_code and len(tickets) <= MOST_CODES  # there is no result before the day's code is known
    lots = sign_up_lists.compute_lottery_result(activity, tickets) if shows_codes else []
    return {
        "hash": sample.list_hash(tickets),
        "people": sum(ticket.people for ticket in tickets),
        "placed": sorted(lot.ticket.code for lot in lots if lot.placed),
        "waiting": [lot.ticket.code for lot in lots if not lot.placed],
    }


def _render_activity_sidebar(details: ActivityDetails) -> SafeString:
    activity = details.row
    # Filtered as for an anonymous visitor, because this HTML is cached and shown to everybody.
    lessons = gate.filter_visible(
        activity.lessons.select_related("thread").defer("text", "captions"), ANONYMOUS, "list"
    )
    context = {
        "file": details,
        "row": activity,
        "days": group_programme_by_day(details.coming_slots[:MOST_DATES]),
        "past": group_programme_by_day(details.past_slots[-MOST_DATES:]),
        "lessons": lessons.order_by("published_at") if activity.traits.learning else [],
        "real": money.build_money_table(details.money, MONEY_KINDS),
        "planned": money.build_money_table(details.money, MONEY_KINDS, planned=True),
    }
    return render_to_string("culture/activity_beside.html", context)


def _can_request_certificate(details: ActivityDetails, viewer: Viewer) -> bool:
    is_finished_course = details.row.traits.learning and not details.open
    if not viewer.person or not is_finished_course:
        return False
    return Presence.objects.filter(occasion__activity=details.row, person__uuid=viewer.person, helped=False).exists()


def _has_own_sign_up(parties: list[sign_up_lists.SignUpParty], viewer: Viewer) -> bool:
    """Return whether the viewer is signed up for the activity itself, rather than for one of its dates."""
    for party in parties:
        for sign_up in party.active:
            if sign_up.occasion is None and sign_up.person and str(sign_up.person.uuid) == viewer.person:
                return True
    return False


def _get_cached_activity_sidebar(details: ActivityDetails, number: str) -> str:
    """Return the sidebar's HTML, which is the same for every viewer.

    `get_cached_fragment` adds the hash of the register's latest entry to the key, so any new entry invalidates the
    cache. That hash was loaded with the activity, and pinning it only saves querying for it again.
    """
    register_hash = vars(details.row)["head"]  # an annotation of `get_activity_or_404`, not declared on the model
    # The key holds what changes with the clock alone: the day, and whether any date is still to come.
    cache_key = f"activity.{number}.{to_local_date(details.now)}.{details.open}.{details.next is None}"
    with pin_latest_register_hash(register_hash):
        return get_cached_fragment(cache_key, partial(_render_activity_sidebar, details))


def _build_cardless_context(request: Request, details: ActivityDetails, *, takes_sign_ups: bool) -> dict[str, Any]:
    """Return the forms with which a visitor without a resident's card signs up by name, for a seat or a shift."""
    context: dict[str, Any] = {"takes_names": details.open and (details.row.traits.signs_up or details.wants_helpers)}
    if takes_sign_ups:
        context["join"] = cardless.build_cardless_form_context(request, details, helping=False)
    if details.slots_needing_helpers:
        context["join_shift"] = cardless.build_cardless_form_context(request, details, helping=True)
    return context


def _compute_sign_up_rights(viewer: Viewer, details: ActivityDetails) -> _SignUpRights:
    is_organiser = policies.may_run_activity(viewer, details.row, to_local_date(details.now))
    may_sign_up_others = is_organiser or viewer.can_somewhere(policies.RUN_PERMISSION)
    return _SignUpRights(is_organiser, may_sign_up_others, may_sign_up=may_sign_up_others or bool(viewer.person))


def _build_receipt_context(activity: Activity, viewer: Viewer, typed_code: str) -> dict[str, Any]:
    """Return the context for the receipts of the viewer's own parties and of the party whose code was typed.

    A party is the people who signed up together under one code, and its `head` is the sign-up that stands for them.
    """
    code = parse_sign_up_code(typed_code)
    parties = sign_up_lists.find_sign_up_parties_for_viewer(activity, viewer, code)
    is_code_unknown = typed_code and not any(party.head.code == code for party in parties)
    return {
        "parties": parties,
        "asked": typed_code[:_MAX_ECHOED_CODE_LENGTH],  # quoted in the message about an unknown code
        "unknown": is_code_unknown,
    }


def _build_sign_up_context(
    request: Request, details: ActivityDetails, page_forms: InlineForms, rights: _SignUpRights, *, is_signed_up: bool
) -> dict[str, Any]:
    """Return the context for the forms that sign up for a seat ("come") and for a helper's shift ("help")."""
    takes_sign_ups = details.row.traits.signs_up and details.open
    shows_seat_form = rights.may_sign_up and takes_sign_ups and (rights.may_sign_up_others or not is_signed_up)
    shows_shift_form = rights.may_sign_up and details.slots_needing_helpers
    context: dict[str, Any] = {
        "forms": page_forms.get_shown_forms(come=shows_seat_form, help=shows_shift_form),
        "sums": sign_up_lists.compute_sign_up_totals(details.row) if takes_sign_ups else None,
    }
    if not rights.may_sign_up:
        context |= _build_cardless_context(request, details, takes_sign_ups=takes_sign_ups)
    return context


def _build_activity_page_context(
    request: Request, number: str, details: ActivityDetails, page_forms: InlineForms, rights: _SignUpRights
) -> dict[str, Any]:
    activity = details.row
    # After a refused form, the previous sign-up's receipt must not be shown above the error.
    typed_code = "" if page_forms.posted_name else request.GET.get("code", "").strip()
    receipt_context = _build_receipt_context(activity, request.viewer, typed_code)
    is_signed_up = _has_own_sign_up(receipt_context["parties"], request.viewer)

    return {
        "file": details,
        "row": activity,
        "runs": rights.is_organiser,
        "writes": rights.may_sign_up_others,
        "beside": _get_cached_activity_sidebar(details, number),
        # The telephone number to ring. If it is empty, the template shows the site's general number.
        "ring": choose_duty_phone(activity.place) if activity.place.phone else "",
        "room_closed": has_closed_room(details),
        **receipt_context,
        **_build_sign_up_context(request, details, page_forms, rights, is_signed_up=is_signed_up),
        "draw": _build_lottery_context(activity),
        "rule": formatting.describe_lottery_rules(),
        "method": formatting.describe_lottery_algorithm(),
        "learnt": _can_request_certificate(details, request.viewer),
        "has_receipt": bool(read_receipt_cookie(request, number)),
    }


@declare_page_access(everybody=True, post=True)
def show_activity(request: Request, number: str) -> HttpResponse:
    """Show an activity's public page: dates, sign-up forms, the draw, helpers wanted, money and outcome."""
    details = activities.get_activity_or_404(number, request.viewer, timezone.now())

    # A POST comes either from a button, which accepts a seat, cancels a sign-up or requests a certificate...
    buttons = build_activity_buttons(request, details)
    if get_posted_action(request) in buttons:
        code = parse_sign_up_code(request.POST.get("code", ""))
        return serve_button(request, buttons, f"{request.path}?code={code}" if code else request.path)

    # ...or from one of the sign-up forms.
    rights = _compute_sign_up_rights(request.viewer, details)
    if request.method == "POST" and not rights.may_sign_up:
        raise Http404

    page_forms = InlineForms(request, build_sign_up_actions(request, details, is_organiser=rights.is_organiser))
    if redirection := page_forms.submit(request.path):
        return redirection

    context = _build_activity_page_context(request, number, details, page_forms, rights)
    return render(request, "culture/activity.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def download_lottery_data_or_script(request: Request, number: str, what: str) -> HttpResponse:
    """Download the data of an activity's seat lottery, or the script that recomputes the result from it."""
    activity = activities.get_activity_or_404(number, request.viewer, timezone.now()).row
    if activity.stage != Activity.Stage.DRAWN or what not in ("txt", "py"):
        raise Http404

    if what == "py":
        text = SCRIPT
    else:
        ticket_list = sample.list_text(sign_up_lists.list_lottery_tickets(activity))
        text = f"{activity.words}\n{activity.day_code}\n{activity.drawn_for}\n{ticket_list}\n"

    response = HttpResponse(text, content_type="text/plain; charset=utf-8")
    return mark_as_download(response, f"draw.{what}", discloses=NOBODY)
