"""Public newspaper pages: each issue as a web page, as files, as e-mail and as a read-aloud script."""

from __future__ import annotations

from datetime import datetime, time
from email.message import EmailMessage

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.feedgenerator import Atom1Feed
from django.utils.translation import gettext as _

from mulin.apps.press.actions.issue_publishing import KIND
from mulin.apps.press.models.issues import Issue
from mulin.apps.press.queries import issues as queries
from mulin.apps.press.rules import editions
from mulin.apps.press.views.articles import list_rare_characters
from mulin.core import gate
from mulin.core.dates import ZONE
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.records.models import Thread
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access

ROWS = 12
LATEST = 8
HOUR = 3600


def _get_printed_issue_or_404(request: Request, code: str, number: int) -> Issue:
    issues = Issue.objects.select_related("place").defer("sheet").filter(place__code=code)
    return gate.get_visible_or_404(issues, request.viewer, "read", number=number)


@declare_page_access(everybody=True)
def show_newspaper_archive(request: Request) -> HttpResponse:
    """List the printed newspaper issues, newest first."""
    page = Paginator(queries.list_printed_issues(), ROWS).get_page(request.GET.get("page"))
    return render(request, "press/issues.html", {"page": page})


@declare_page_access(everybody=True)
def show_newspaper_issue(request: Request, code: str, number: int) -> HttpResponse:
    """Show the web edition of a newspaper issue, with the corrections made since printing."""
    issue = _get_printed_issue_or_404(request, code, number)
    notes = queries.get_corrections_by_piece(issue)
    pieces = [(piece, notes.get(piece.key, ())) for piece in queries.strip_hidden_photos(issue.pieces)]
    files = {output.kind: output.file for output in issue.outputs.select_related("file")}
    rare_characters = list_rare_characters(
        text for piece, _notes in pieces for text in (piece.title, piece.deck, *piece.text)
    )

    context = {
        "issue": issue,
        "pieces": pieces,
        "files": files,
        "rare": rare_characters,
        "takedown_threads": Thread.objects.filter(kind=KIND, place_path=issue.place_path),
    }
    return render(request, "press/issue.html", context)


@declare_page_access(everybody=True)
def serve_issue_page_image(request: Request, code: str, number: int, sheet: int) -> HttpResponse:
    """Serve one page of a printed issue as a JPEG."""
    page = _get_printed_issue_or_404(request, code, number).pictures.filter(number=sheet).first()
    if page is None:
        raise Http404

    response = HttpResponse(bytes(page.picture), content_type="image/jpeg")
    response["Cache-Control"] = "private, no-cache"  # the issue may be internal, or a photo may be withdrawn
    return response


@declare_page_access(everybody=True)
def serve_issue_as_text(request: Request, code: str, number: int, kind: str) -> HttpResponse:
    """Serve a newspaper issue as plain text, either as a read-aloud script or as a letter."""
    issue = _get_printed_issue_or_404(request, code, number)
    if kind == "aloud":
        text = editions.format_read_aloud_script(issue.name, issue.number, issue.day, issue.pieces)
    else:
        link = build_colleague_url(request, reverse("press:issue", args=[code, number]))
        text = editions.format_email_edition(issue.name, issue.number, issue.day, issue.pieces, link=link)
    return HttpResponse(text, content_type="text/plain; charset=utf-8")


@declare_page_access(everybody=True)
def download_issue_email(request: Request, code: str, number: int) -> HttpResponse:
    """Serve an issue as an .eml file that opens as a draft, for anybody with a mailing list to send on."""
    issue = _get_printed_issue_or_404(request, code, number)
    link = build_colleague_url(request, reverse("press:issue", args=[code, number]))

    draft = EmailMessage()
    draft["Subject"] = f"{issue.name}第{issue.number}期"
    draft["X-Unsent"] = "1"
    draft.set_content(editions.format_email_edition(issue.name, issue.number, issue.day, issue.pieces, link=link))
    draft.add_alternative(render_to_string("press/letter.html", {"issue": issue, "link": link}), subtype="html")

    response = HttpResponse(draft.as_bytes(), content_type="message/rfc822")
    return mark_as_download(response, f"{code}-{number}.eml", discloses=NOBODY)


@declare_page_access(everybody=True)
def serve_newspaper_feed(request: Request) -> HttpResponse:
    """Serve the latest newspaper issues in full as an Atom feed."""
    archive_url = request.build_absolute_uri(reverse("press:issues"))
    feed = Atom1Feed(title=_("社区报"), link=archive_url, description="", feed_url=request.build_absolute_uri())
    # The query defers `content`, which the feed needs: clear the deferral and defer only the rest.
    for issue in queries.list_printed_issues().defer(None).defer("sheet", "remarks")[:LATEST]:
        link = request.build_absolute_uri(reverse("press:issue", args=[issue.place.code, issue.number]))
        feed.add_item(
            title=f"{issue.name} {issue.number}",
            link=link,
            description=editions.format_email_edition(issue.name, issue.number, issue.day, issue.pieces, link=link),
            pubdate=issue.printed_at or datetime.combine(issue.day, time(), ZONE),
            unique_id=f"urn:uuid:{issue.uuid}",
        )

    response = HttpResponse(feed.writeString("utf-8"), content_type="application/atom+xml; charset=utf-8")
    response["Cache-Control"] = f"public, max-age={HOUR}"
    return response
