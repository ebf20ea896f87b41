"""HTML rows of the per-community tables, built in Python because a page has hundreds of linked figures."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from html import escape

from django.utils.functional import Promise
from django.utils.safestring import SafeString, mark_safe

from mulin.apps.reports.community_table import CommunityTable, TableRow
from mulin.apps.reports.month_summary import get_earlier_month_headings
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
    escaped_heads = [escape(str(head)) for head in heads]  # translated and escaped once
    html_parts = []
    for name, figures in rows:
        title = escape(name)
        html_parts.append(f'<tr><th scope="row">{title}</th>')
        for head, (count, link) in zip(escaped_heads, figures, strict=True):
            if count is None:
                html_parts.append('<td class="num soft">—</td>')
                continue
            link_text = f'{count}<span class="visually-hidden"> {title} {head}</span>'
            html_parts.append('<td class="num">')
            html_parts.append(f'<a href="{escape(link)}">{link_text}</a></td>')

        html_parts.append("</tr>")

    return mark_safe("".join(html_parts))


def render_community_comparison_rows(
    heads: Sequence[str], rows: Iterable[tuple[str, Sequence[ReportLine]]], month: Month
) -> SafeString:
    """Render one table row per community, with last month's and last year's value below each figure."""
    escaped_heads = [escape(head) for head in heads]
    period_heads = [escape(head) for head in get_earlier_month_headings()]
    html_parts = []
    for name, lines in rows:
        title = escape(name)
        html_parts.append(f'<tr><th scope="row">{title}</th>')
        for head, line in zip(escaped_heads, lines, strict=True):
            comparisons = ""
            for period, count in zip(period_heads, line.compared_counts, strict=True):
                figure = "—" if count is None else count
                comparisons += f"<span><i>{period} </i>{figure}</span>"

            html_parts.append(
                f'<td class="num">'
                f'<a href="{escape(line.build_rows_url(month))}">{line.n}'
                f'<span class="visually-hidden"> {title} {head}</span></a>'
                f'<small class="month__then">{comparisons}</small></td>'
            )

        html_parts.append("</tr>")

    return mark_safe("".join(html_parts))


def render_figure_rows(table: CommunityTable, rows: Iterable[TableRow], *, with_links: bool = False) -> SafeString:
    """Render rows of the table 各社区; with `with_links`, each name leads to its community's overview."""
    escaped_heads = [escape(str(figure.label)) for figure in table.figures]
    first_figures = {group.figures[0].name for group in table.groups}
    cell_tags = ['<td class="matrix__first">' if figure.name in first_figures else "<td>" for figure in table.figures]

    html_parts = []
    for name, href, cells in rows:
        title = escape(name)
        heading = f'<a href="{escape(href)}">{title}</a>' if with_links else title
        html_parts.append(f'<tr><th scope="row">{heading}</th>')
        for tag, head, cell in zip(cell_tags, escaped_heads, cells, strict=True):
            text = escape(cell.text)
            if cell.href:
                text = f'<a href="{escape(cell.href)}">{text}<span class="visually-hidden"> {title} {head}</span></a>'
            html_parts.append(f"{tag}{text}</td>")

        html_parts.append("</tr>")

    return mark_safe("".join(html_parts))
