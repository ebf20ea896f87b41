"""HTML rows of the per-community tables, built in Python because a page has hundreds of linked figures."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from html import escape

from django.utils.functional import Promise
from django.utils.safestring import SafeString, mark_safe

from mulin.apps.reports.month_summary import get_comparison_headings
from mulin.apps.reports.queries.month_report import ReportLine
from mulin.apps.voice.rules.month import Month


def render_community_rows(
    heads: Sequence[str | Promise], rows: Iterable[tuple[str, Sequence[tuple[int | None, str]]]]
) -> SafeString:
    """Render one table row per community from its (figure, link) pairs, in the order of `heads`.

    A figure that is not known is a dash.

    >>> render_community_rows(["逾期"], [("桂花里", [(3, "/list/?place=a&late=1")])])[:84]
    '<tr><th scope="row">桂花里</th><td class="num"><a href="/list/?place=a&amp;late=1">3<sp'
    """
    said = [escape(str(head)) for head in heads]  # translated and escaped once
    drawn = []
    for name, figures in rows:
        title = escape(name)
        drawn.append(f'<tr><th scope="row">{title}</th>')
        for head, (n, link) in zip(said, figures, strict=True):
            if n is None:
                drawn.append('<td class="num soft">—</td>')
                continue
            inside = f'{n}<span class="visually-hidden"> {title} {head}</span>'
            drawn.append('<td class="num">')
            drawn.append(f'<a href="{escape(link)}">{inside}</a></td>')
        drawn.append("</tr>")
    return mark_safe("".join(drawn))


def render_community_comparison_rows(
    heads: Sequence[str], rows: Iterable[tuple[str, Sequence[ReportLine]]], month: Month
) -> SafeString:
    """Render one table row per community, with last month's and last year's value below each figure."""
    said = [escape(head) for head in heads]
    earlier = [escape(head) for head in get_comparison_headings()[1:]]
    drawn = []
    for name, lines in rows:
        title = escape(name)
        drawn.append(f'<tr><th scope="row">{title}</th>')
        for head, line in zip(said, lines, strict=True):
            then = "".join(
                f"<span><i>{when} </i>{'—' if n is None else n}</span>"
                for when, n in zip(earlier, line.compared, strict=True)
            )
            drawn.append(
                f'<td class="num">'
                f'<a href="{escape(line.build_rows_url(month))}">{line.n}'
                f'<span class="visually-hidden"> {title} {head}</span></a>'
                f'<small class="month__then">{then}</small></td>'
            )
        drawn.append("</tr>")
    return mark_safe("".join(drawn))
