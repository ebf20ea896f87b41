"""Actions on public statements: freezing their content with a hash, and recording a photo of the posting."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db.models import Max
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.collective import board, queries
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.models import Books, LocalRule, Stake, Statement
from mulin.apps.collective.rules import rent
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_date, format_full_chinese_date
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from mulin.core.refusals import require


def _get_or_create_statement(locked: BooksTransaction, statement: Statement, title: str) -> Statement:
    """Save a new statement, or return the existing one with the same content and last money line (`upto`)."""
    existing_statement = locked.books.statements.filter(
        kind=statement.kind, content=statement.content, upto=statement.upto
    ).first()
    if existing_statement is not None:
        return existing_statement

    statement.books = locked.books
    statement.thread = locked.open_thread(kind="statement", title=f"{locked.books.group.name}{title}", state="made")
    locked.save_with_entry(statement, "statement_made", sha256=statement.sha256)
    return statement


def create_account_statement(*, books: Books, first: date, last: date, by: Viewer, now: datetime) -> Statement:
    """Freeze a statement of a period's accounts, with the assets' states at its end and today's contracts."""
    with books_transaction(books, by=by, now=now) as locked:
        require(first <= last <= locked.today, _("请选择公布期间。"))
        content = board.build_public_accounts_content(books, first, last, locked.today, assets_on=last)
        last_line_id = queries.list_money_lines(books).aggregate(last_id=Max("pk"))["last_id"]
        statement = Statement(
            kind=Statement.Kind.ACCOUNT,
            first=first,
            last=last,
            content=canon.to_canonical_json(content),
            upto=last_line_id or 0,
        )
        return _get_or_create_statement(
            locked,
            statement,
            f"的账（{format_full_chinese_date(first)}至{format_chinese_date(last, seen_from=first)}）",
        )


def require_members(books: Books, day: date) -> None:
    """Refuse a member list for a day on which nobody holds a stake."""
    require(queries.filter_stakes_held_on_day(books.stakes.all(), day).exists(), _("暂无成员。"))


def create_member_statement(*, books: Books, by: Viewer, now: datetime) -> Statement:
    """Freeze today's member list as stake uuids; the names are filled in when the list is printed."""
    with books_transaction(books, by=by, now=now) as locked:
        require_members(books, locked.today)

        stakes = list(queries.filter_stakes_held_on_day(books.stakes.all(), locked.today).order_by("pk"))
        content = {
            "day": locked.today.isoformat(),
            "stakes": [stake.uuid.hex for stake in stakes],
            "shares": sum(stake.shares for stake in stakes),
        }
        member_count = sum(stake.kind == Stake.Kind.MEMBER for stake in stakes)
        if member_count != len(stakes):
            content["members"] = member_count

        statement = Statement(
            kind=Statement.Kind.MEMBERS, first=locked.today, last=locked.today, content=canon.to_canonical_json(content)
        )
        return _get_or_create_statement(locked, statement, "的成员名单")


def _advance_next_posting_date(books: Books) -> None:
    """Move `next_on`, the last day of the first period not yet posted, past every period that is now covered.

    Periods may be posted out of order.
    """
    posted_statements = books.statements.filter(kind=Statement.Kind.ACCOUNT).exclude(posted_on=None)
    while True:
        period_start, _period_end = rent.get_accounting_period(books.next_on, books.months)
        if not posted_statements.filter(first__lte=period_start, last__gte=books.next_on).exists():
            return

        _next_start, next_end = rent.get_accounting_period(books.next_on + rent.DAY, books.months)
        books.next_on = next_end


def require_statement_unposted(statement: Statement) -> None:
    """Refuse to record the posting of a statement twice."""
    require(statement.posted_on is None, _("已登记张贴，请勿重复登记。"))


def record_statement_posting(
    *, statement: Statement, on: date, where: str, photo: bytes, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record that a statement was posted, which starts the objection period. Member list photos are private."""
    books = statement.books
    with books_transaction(books, statement, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_statement_unposted(statement)
        require(
            to_local_date(statement.thread.opened_at) <= on <= locked.today,
            _("张贴日期不能早于公示生成日期，也不能晚于今天。"),
        )

        audience = Attachment.PUBLIC if statement.kind == Statement.Kind.ACCOUNT else Attachment.STAFF
        statement.photo = attachments.create_attachment(
            statement.thread, photo, role="posted", audience=audience, now=now
        )
        statement.posted_on = on
        statement.where = where
        statement.objections_on = on + timedelta(days=LocalRule.get_in_force(on).objection_days)
        statement.thread.state = "posted"
        locked.save_with_entry(
            statement, "statement_posted", sha256=statement.sha256, photo=statement.photo.sha256, on=on.isoformat()
        )

        old_next_on = books.next_on
        _advance_next_posting_date(books)
        if books.next_on != old_next_on:
            locked.save_with_entry(books, "books_posted")
