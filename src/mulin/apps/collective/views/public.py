"""Public pages of collective assets: the list of groups, each group's board and its statements."""

from __future__ import annotations

import json
from datetime import date
from functools import partial
from typing import Any

from django.core.paginator import Paginator
from django.db.models import OuterRef, QuerySet, Subquery
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.collective import board, board_text, forms, paper, queries
from mulin.apps.collective.actions import statements
from mulin.apps.collective.desk import components
from mulin.apps.collective.desk.books_list import build_books_listing
from mulin.apps.collective.models import KINDS, Books, LocalRule, Stake, Statement
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules import law
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY, Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_title
from mulin.core.records import money
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.queries import annotate_latest_register_hash, pin_latest_register_hash
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Record, serve_list, serve_record

ROWS = 20  # money lines on a page
YEARS = 10  # years that can be chosen
POSTED = 12  # posted statements listed
SHOWN = ("day", "kind", "what", "fen", "incoming", "counters")  # the loaded fields of a money line


@declare_page_access(everybody=True, post=True)
def list_public_account_books(request: Request) -> HttpResponse:
    """List the groups that keep public books, with the rules. Bookkeepers get the staff list instead."""
    by = request.viewer
    rule = LocalRule.get_in_force(timezone.localdate())
    context = {"rule": rule, "provisions": (*law.COMMON_PROVISIONS, *law.VILLAGE_PROVISIONS, *law.ESTATE_PROVISIONS)}
    if by.can_somewhere(KEEPER_PERMISSION) or by.can_somewhere("rules.set"):
        return serve_list(request, build_books_listing(request, rule), "collective/books_list.html", context)
    if request.method == "POST":
        raise Http404

    visible_books = gate.filter_visible(Books.objects.select_related("thread", "group"), by, "list").order_by(
        "place_path", "pk"
    )
    rows = [(books, get_community_title(books.place_path)) for books in visible_books]
    return render(request, "collective/overview.html", {**context, "rows": rows})


def _build_public_accounts_context(content: dict[str, Any]) -> dict[str, Any]:
    asset_headings, asset_rows = board_text.build_asset_table(content)
    return {
        "board": content,
        "span": board_text.format_date_range(content["first"], content["last"]),
        "leases": [board_text.build_lease_description(lease) for lease in content["leases"]],
        "heads": asset_headings,
        "assets": asset_rows,
        "sums": board_text.list_account_totals(content),
        "payouts": board_text.describe_recent_payouts(content),
    }


def _annotate_viewer_shares(by: Viewer, today: date) -> QuerySet[Books]:
    books = Books.objects.select_related("thread", "group")
    if not by.person:
        return books
    own_stakes = gate.filter_visible(Stake.objects.filter(books=OuterRef("pk"), person__uuid=by.person), by, "read")
    return books.annotate(
        her_shares=Subquery(queries.filter_stakes_held_on_day(own_stakes, today).values("shares")[:1])
    )


@declare_page_access(everybody=True)
def show_public_accounts_board(request: Request, number: str) -> HttpResponse:
    """Show a group's assets, leases and accounts for this year or an earlier one."""
    by = request.viewer
    today = timezone.localdate()
    annotated_books = annotate_latest_register_hash(_annotate_viewer_shares(by, today))
    books = gate.get_visible_or_404(annotated_books, by, "read", thread__number=number)
    first_year = max(books.opened_on.year, today.year - YEARS + 1)
    years = range(today.year, first_year - 1, -1)
    year = next((candidate for candidate in years if str(candidate) == request.GET.get("year")), today.year)

    def render_board() -> SafeString:
        first_day = date(year, 1, 1)
        last_day = min(date(year, 12, 31), today)
        year_lines = queries.list_money_lines(books).filter(day__range=(first_day, last_day)).order_by("-day", "-pk")
        lines = year_lines.select_related("receipt").only(*SHOWN, "receipt__uuid")
        page = Paginator(list(lines), ROWS).get_page(request.GET.get("page"))
        # A reversal names in `counters` the line that it cancels, and has the same date, so both are in this year.
        cancelled_ids = {line.counters_id for line in lines}
        posted_statements = books.statements.exclude(posted_on=None).select_related("thread").defer("content")
        content = board.build_public_accounts_content(books, first_day, last_day, today)

        context = {
            "request": request,  # for the pager's links
            "books": books,
            **_build_public_accounts_context(content),
            "years": [other_year for other_year in years if other_year != year],
            "page": page,
            "table": {"rows": [(line, KINDS[line.kind].title, line.pk in cancelled_ids) for line in page]},
            "posted": posted_statements.order_by("-posted_on", "-pk")[:POSTED],
        }
        return render_to_string("collective/board_whole.html", context)

    # `head` is the register's latest hash, which was annotated above.
    with pin_latest_register_hash(books.head):  # type: ignore[attr-defined]
        board_html = get_cached_fragment(f"board.{number}.{today}?{request.GET.urlencode()}", render_board)

    # The cached board is shared by all readers, so the viewer's own shares are added outside it.
    shares = getattr(books, "her_shares", None)
    shares_text = None if shares is None else board_text.format_shares(shares)
    context = {
        "books": books,
        "whole": board_html,
        "stake": shares_text,
        "keeps": gate.has_permission(by, "keep", books),
    }
    return render(request, "collective/board.html", context)


def _get_statement_or_404(request: Request, number: str) -> Statement:
    statements = Statement.objects.select_related("thread", "books__thread", "books__group__place", "photo")
    return gate.get_visible_or_404(statements, request.viewer, "read", thread__number=number)


def _build_statement_context(statement: Statement, content: dict[str, Any]) -> dict[str, Any]:
    context: dict[str, Any] = {"statement": statement, "books": statement.books}
    if statement.kind != Statement.Kind.ACCOUNT:  # a list of members
        return context | {
            "members": content.get("members", len(content["stakes"])),
            "shares": board_text.format_shares(content["shares"]),
        }

    corrections = list(queries.list_statement_corrections(statement))
    context |= _build_public_accounts_context(content)
    return context | {
        "table": money.build_money_table(queries.list_statement_lines(statement), KINDS),
        "later": money.build_money_table(corrections, KINDS),
        "corrected": content["closing"] + money.compute_money_totals(corrections).left,  # the closing balance
    }


@declare_page_access(everybody=True, post=True)
def show_statement(request: Request, number: str) -> HttpResponse:
    """Show a frozen statement with its hash and any later corrections."""
    statement = _get_statement_or_404(request, number)
    content = json.loads(statement.content)
    is_bookkeeper = gate.has_permission(request.viewer, "keep", statement)
    context = _build_statement_context(statement, content)

    if not is_bookkeeper:
        if request.method == "POST":
            raise Http404
        return render(request, "collective/statement.html", context)

    post_action = components.build_form_action(
        request,
        _("登记张贴"),
        forms.StatementPostingForm,
        partial(statements.record_statement_posting, statement=statement),
        guard=partial(statements.require_statement_unposted, statement),
        note=_("异议期从张贴当天算起。账目的照片会公开，成员名单的照片仅工作人员可见。"),
        icon="camera",
    )
    record = Record(
        title=statement.get_kind_display(),
        number=number,
        url=request.path,
        parent=components.build_account_books_tab_link(statement.books, "statements"),
        template="collective/statement_record.html",
        facts="collective/statement_facts.html",
        dated=statement,
        context=lambda: context | {"history": components.build_books_timeline(statement.thread)},
    )
    return serve_record(request, record, {"post": post_action}, next_step="post")


@declare_page_access(everybody=True)
def download_statement_pdf(request: Request, number: str) -> HttpResponse:
    """Return a statement as a PDF for posting. Only the bookkeeper gets member lists, which stay off the web."""
    statement = _get_statement_or_404(request, number)
    link = build_colleague_url(request, reverse("collective:statement", args=[number]))
    is_member_list = statement.kind == Statement.Kind.MEMBERS
    discloses = NOBODY
    if is_member_list:
        gate.require_permission(request.viewer, "keep", statement)
        people = (stake.person.uuid for stake in paper.list_frozen_member_list_stakes(statement) if stake.person)
        discloses = Disclosure(people, "address", gettext_noop("打印集体成员名单"))

    build_notice = paper.build_member_list_notice if is_member_list else paper.build_account_notice
    notice = build_notice(statement, timezone.localdate(), link)
    return render_pdf_response(
        "record", notice, file=number, place_path=statement.books.place_path, discloses=discloses
    )
