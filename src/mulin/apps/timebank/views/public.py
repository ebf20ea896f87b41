"""The time bank's public pages: yearly totals, rules, the ledger's head, and checking a certificate."""

from __future__ import annotations

from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin import canon
from mulin.apps.timebank import group_paper, ledger_store, paper
from mulin.apps.timebank.forms.administration import CertificateNumberForm
from mulin.apps.timebank.models import Head, Proof, RuleSet
from mulin.apps.timebank.queries import totals
from mulin.apps.timebank.queries.anchored_head import find_ledger_row_hash
from mulin.apps.timebank.queries.helps import parse_year
from mulin.apps.timebank.queries.rules import summarise_rule_set
from mulin.apps.timebank.rules.laws import list_legal_requirements
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.people import certificates
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS


@declare_page_access(everybody=True)
def show_timebank_overview(request: Request) -> HttpResponse:
    """Show the time bank's yearly totals, its current rules, and how to check the ledger."""
    today = to_local_date(timezone.now())
    number = parse_year(request.GET.get("year", ""), today)
    rules = RuleSet.objects.filter(starts_on__lte=today).order_by("-starts_on").first()
    whole, places = totals.compute_yearly_help_totals(number)
    context = {
        "year": number,
        "before": number - 1,
        "whole": whole,
        "places": places,
        "pool": totals.get_public_pool_balance(),
        "pool_year": totals.compute_public_pool_yearly_totals(number),
        "least": totals.MIN_PUBLIC_HELPERS,
        "rules": summarise_rule_set(rules) if rules else None,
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
    plain = canon.normalize_typed_code(typed)
    return "-".join(plain[start : start + 4] for start in range(0, len(plain), 4))


@declare_page_access(everybody=True)
def check_printed_certificate(request: Request) -> HttpResponse:
    """Compare a printed certificate of hours or of learning with today's records."""
    form = CertificateNumberForm(request.GET or None)
    row = None
    holds = False
    now_stands: int | None = 0
    if request.GET and form.is_valid():
        row = (
            Proof.objects.filter(number=_normalise_certificate_number(form.cleaned_data["number"]))
            .select_related("person", "thread")
            .first()
        )
        if row is None:
            form.add_error("number", CertificateNumberForm.UNKNOWN)
        elif row.thread:
            now_stands = certificates.recount_certificate_minutes(row)
        else:
            rows = totals.select_credited_postings(row.first_on, row.last_on, str(row.person.uuid))
            now_stands = sum(one.minutes for one in rows)
            issued = ledger_store.to_ledger_timestamp(row.issued_at)
            # Hours credited after the issue must not hide that some of the certified ones were reversed.
            holds = sum(one.minutes for one in rows if one.at <= issued) >= row.minutes
    context = {
        "form": form,
        "row": row,
        "name": f"{row.person.name[:1]}{'*' * (len(row.person.name) - 1)}" if row else "",
        "recorder": paper.build_letterhead(row.place_path)["community"] if row else "",
        "holds": holds,
        "stands": now_stands,
    }
    return render(
        request, "timebank/proof.html", context, status=INVALID_FORM_STATUS if form.is_bound and form.errors else 200
    )


@declare_page_access(signed_in=True)
def download_hours_certificate(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a certificate of hours, with the full name, to its holder or a worker."""
    viewer = request.viewer
    row = gate.get_visible_or_404(Proof.objects.select_related("person"), viewer, "read", uuid=uuid, thread=None)
    return paper.render_hours_certificate(request, row)
