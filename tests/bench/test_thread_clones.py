"""A copied matter's entries refer to the copy's own rows."""

from __future__ import annotations

from datetime import timedelta

from mulin.bench.pages.thread_clones import PayloadRewriter


def test_ids_are_replaced_where_they_are_keys() -> None:
    rewriter = PayloadRewriter(timedelta(days=1), names={"old": "new"})
    assert rewriter.rewrite_value({"days": {"old": "2027-01-02"}}) == {"days": {"new": "2027-01-03"}}
