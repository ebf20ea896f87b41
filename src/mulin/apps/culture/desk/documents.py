"""PDF downloads of an activity's documents that name people.

`print_context.file` holds the activity's details: its `row` is the `Activity`, and its `slots` are the dates.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext_noop

from mulin.apps.culture import policies
from mulin.apps.culture.models import Activity
from mulin.apps.culture.paper import personal_documents
from mulin.apps.culture.paper.page_layout import ActivityPrintContext
from mulin.apps.culture.queries import attendance, sign_up_lists
from mulin.apps.culture.rules.codes import parse_sign_up_code
from mulin.apps.culture.views.printing import build_print_context
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.people.models import Person, Proof
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import to_public_url
from mulin.engines.typeset import Piece
from mulin.engines.typeset.rendering import DocumentKind

PURPOSES = {
    "slip": gettext_noop("打印报名条"),
    "certificate": gettext_noop("打印证明"),
    "roll": gettext_noop("打印点名册"),
    "tasks": gettext_noop("打印活动的分工表"),
}


def _serve_pdf_with_personal_names(
    name: str,
    activity: Activity,
    kind: DocumentKind,
    document: Piece | Sequence[Piece],
    people: Iterable[Person | None],
) -> HttpResponse:
    discloses = Disclosure([person.uuid for person in people if person], "name", PURPOSES[name])
    return render_pdf_response(kind, document, file=name, place_path=activity.place_path, discloses=discloses)


def _serve_receipt(request: Request, print_context: ActivityPrintContext) -> HttpResponse:
    activity = print_context.file.row
    code = parse_sign_up_code(request.GET.get("code", ""))
    # A party is the people who signed up together; they share one code, and `head` is one of their sign-ups. Besides
    # the party with this code, the query returns the viewer's own parties, also those in sub-activities.
    for party in sign_up_lists.find_sign_up_parties_for_viewer(activity, request.viewer, code):
        is_requested = party.head.code == code and party.head.activity_id == activity.pk
        if is_requested and party.visible_sign_ups:
            receipt = personal_documents.build_sign_up_receipt(print_context, party)
            people = [sign_up.person for sign_up in party.visible_sign_ups]
            return _serve_pdf_with_personal_names("slip", activity, "poster", receipt, people)
    raise Http404


def _serve_certificates(request: Request, print_context: ActivityPrintContext, *, is_organiser: bool) -> HttpResponse:
    """Serve each person's latest certificate: all for an organiser, otherwise those the viewer may print."""
    activity = print_context.file.row
    proofs = (
        Proof.objects.filter(thread=activity.thread, person__merged_into=None).select_related("person").order_by("pk")
    )
    visible_proofs = proofs if is_organiser else gate.filter_visible(proofs, request.viewer, "print")
    latest_by_person = {proof.person_id: proof for proof in visible_proofs}
    if not latest_by_person:
        raise Http404

    check_url = to_public_url(request.build_absolute_uri(reverse("timebank:proof")))
    latest_proofs = latest_by_person.values()
    certificates = [
        personal_documents.build_course_certificate(print_context, proof, check_url) for proof in latest_proofs
    ]
    people = [proof.person for proof in latest_proofs]
    return _serve_pdf_with_personal_names("certificate", activity, "record", certificates, people)


def _serve_attendance_sheet(request: Request, print_context: ActivityPrintContext) -> HttpResponse:
    activity = print_context.file.row
    # A festival's slots include the dates of its sub-activities, and each activity numbers its own dates.
    for slot in print_context.file.slots:
        occasion = slot.row
        if slot.activity == activity and str(occasion.order) == request.GET.get("order"):
            sheet = personal_documents.build_attendance_sheet(print_context, occasion)
            people = [attendee.person for attendee in attendance.list_attendance_rows(activity, occasion)]
            return _serve_pdf_with_personal_names("roll", activity, "list", sheet, people)
    raise Http404


def _serve_duty_roster(print_context: ActivityPrintContext) -> HttpResponse:
    activity = print_context.file.row
    roster = personal_documents.build_duty_roster(print_context)
    people = [helper.person for helper in personal_documents.list_rostered_helpers(print_context)]
    return _serve_pdf_with_personal_names("tasks", activity, "list", roster, people)


@declare_page_access(signed_in=True)
def download_activity_document(request: Request, number: str, name: str) -> HttpResponse:
    """Download a PDF that names people: a receipt (`code`), attendance sheet (`order`), roster or certificates."""
    print_context = build_print_context(request, number)
    activity = print_context.file.row
    is_organiser = policies.may_run_activity(request.viewer, activity, to_local_date(print_context.file.now))

    if name == "slip":
        return _serve_receipt(request, print_context)
    if name == "certificate":
        return _serve_certificates(request, print_context, is_organiser=is_organiser)
    if name == "roll" and is_organiser:
        return _serve_attendance_sheet(request, print_context)
    if name == "tasks" and is_organiser:
        return _serve_duty_roster(print_context)
    raise Http404
