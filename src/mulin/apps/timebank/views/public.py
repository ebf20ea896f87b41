"""The time bank's public pages: yearly totals, rules, the ledger's head, and checking a certificate."""

from __future__ import annotations

from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.timebank import group_paper, paper
from mulin.apps.timebank.forms.administration import CertificateNumberForm
from mulin.apps.timebank.models import Head, Proof, RuleSet
from mulin.apps.timebank.queries import totals
from mulin.apps.timebank.queries.anchored_head import find_ledger_row_hash
from mulin.apps.timebank.queries.certificates import recount_hours_certificate
from mulin.apps.timebank.queries.helps import parse_year
from mulin.apps.timebank.queries.rules import summarise_rule_set
from mulin.apps.timebank.rules.laws import list_legal_requirements
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.i18n.begun_periods import mark_begun_year
from mulin.core.people import certificates
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS


@declare_page_access(everybody=True)
def show_timebank_overview(request: Request) -> HttpResponse:
    """Show the time bank's yearly totals, its current rules, and how to check the ledger."""
    today = to_local_date(timezone.now())
    year = totals.choose_year_of_totals(request.GET.get("year", ""), today)
    rule_set = RuleSet.objects.filter(starts_on__lte=today).order_by("-starts_on").first()
    overall_total, community_totals = totals.compute_yearly_help_totals(year)

    context = {
        "year": year,
        "year_title": mark_begun_year(_("%(year)s 年互助情况") % {"year": year}, year, today),
        "before": year - 1,
        "after": year + 1 if year < today.year else None,
        "whole": overall_total,
        "places": community_totals,
        "pool": totals.get_public_pool_balance(),
        "pool_year": totals.compute_public_pool_yearly_totals(year),
        "least": totals.MIN_PUBLIC_HELPERS,
        "rules": summarise_rule_set(rule_set) if rule_set else None,
        "laws": list_legal_requirements(),
        "head": Head.objects.first(),
        "asked_row": find_ledger_row_hash(request.GET.get("row", "")),
        "form": CertificateNumberForm(),
    }
    return render(request, "timebank/bank.html", context)


@declare_page_access(everybody=True)
def download_yearly_hours_poster(request: Request) -> HttpResponse:
    """Return the PDF of the time bank's yearly totals, for the notice board."""
    today = to_local_date(timezone.now())
    return group_paper.render_yearly_hours_poster(request, parse_year(request.GET.get("year", ""), today), today=today)


def _normalise_certificate_number(typed: str) -> str:
    """Return a typed certificate number in its stored form: groups of four characters joined by hyphens."""
    code = canon.normalize_typed_code(typed)
    return "-".join(code[start : start + 4] for start in range(0, len(code), 4))


def _recount_certificate(proof: Proof) -> tuple[int | None, bool]:
    """Return a certificate's minutes by today's records, and whether the hours that it certifies are all intact.

    The second value lets the page tell hours that were added later from hours that were corrected. The page uses it
    only for a certificate of help; for one of learning it is always False, and the minutes are None if the records
    no longer exist.
    """
    is_learning_certificate = proof.thread is not None
    if is_learning_certificate:
        return certificates.recount_certificate_minutes(proof), False

    recount = recount_hours_certificate(proof)
    return recount.minutes, not recount.is_superseded


@declare_page_access(everybody=True)
def check_printed_certificate(request: Request) -> HttpResponse:
    """Compare a printed certificate of hours or of learning with today's records."""
    form = CertificateNumberForm(request.GET or None)
    proof = None
    if request.GET and form.is_valid():
        number = _normalise_certificate_number(form.cleaned_data["number"])
        proof = Proof.objects.filter(number=number).select_related("person", "thread").first()
        if proof is None:
            form.add_error("number", CertificateNumberForm.UNKNOWN)

    current_minutes: int | None = 0
    are_certified_hours_intact = False
    masked_name = ""
    recorder = ""
    if proof:
        current_minutes, are_certified_hours_intact = _recount_certificate(proof)
        masked_name = proof.person.name[:1] + "*" * (len(proof.person.name) - 1)
        recorder = paper.build_letterhead(proof.place_path)["community"]

    context = {
        "form": form,
        "row": proof,
        "name": masked_name,
        "recorder": recorder,
        "holds": are_certified_hours_intact,
        "stands": current_minutes,
    }
    status = INVALID_FORM_STATUS if form.is_bound and form.errors else 200
    return render(request, "timebank/proof.html", context, status=status)


@declare_page_access(signed_in=True)
def download_hours_certificate(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a certificate of hours, with the full name, to its holder or a worker.

    A superseded certificate is not printed. It leads to the page that checks it, which gives the corrected hours.
    """
    viewer = request.viewer
    proof = gate.get_visible_or_404(Proof.objects.select_related("person"), viewer, "read", uuid=uuid, thread=None)
    if recount_hours_certificate(proof).is_superseded:
        return redirect(reverse("timebank:proof", query={"number": proof.number}))

    return paper.render_hours_certificate(request, proof)
