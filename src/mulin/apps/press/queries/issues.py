"""Queries for newspaper issues: candidate pieces, photos, masthead and printed issues."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.press.models import Article, Permit, Photo
from mulin.apps.press.models.issues import Correction, Issue, Slot
from mulin.apps.press.rules import issue_composition
from mulin.apps.press.rules.issue_composition import ComposedPiece, PiecePhoto
from mulin.core import gate, storage
from mulin.core.dates import to_local_date
from mulin.core.exports.pdf_response import find_print_theme
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.groups.queries import get_community_committee, get_subdistrict_office
from mulin.core.i18n.date_formats import format_chinese_date, format_full_chinese_date
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_path
from mulin.core.publications import news
from mulin.core.publications.news import HELP, NewsPeriod, Story, ensure_full_stop
from mulin.core.publications.result_states import ResultState
from mulin.core.publications.results import ResultStory
from mulin.core.records.models import Attachment, Day, Entry
from mulin.engines.typeset.newspaper import Newspaper

# The typesetter refuses longer texts.
_MAX_PUBLISHER_LENGTH = 26


def list_candidate_newspaper_pieces(issue: Issue, now: datetime) -> list[Story]:
    """Return all candidate pieces for an issue: news since the last issue, and corrections."""
    # The demo data prints issues with a `now` in the past, when the register already has later entries. With `past`,
    # the stories leave out what is known only of the present, such as how many matters are overdue.
    is_backdated = Entry.objects.filter(at__gt=now + timedelta(days=1)).exists()
    stories = news.collect_stories(NewsPeriod(issue.place_path, since=issue.since, until=now, past=is_backdated))
    return [
        *issue_composition.boost_top_stories_per_section(stories),
        *_build_corrections_news_story(issue),
    ]


def _find_last_sealed_register_day(now: datetime) -> Day | None:
    """Return the latest sealed day of the register before today, or None."""
    return Day.objects.filter(date__lt=to_local_date(now)).order_by("-date").first()


def _build_corrections_news_story(issue: Issue) -> Iterable[Story]:
    """Yield the newspaper story that prints the corrections made since the last issue."""
    corrections = Correction.objects.filter(issue__place_path=issue.place_path, at__gt=issue.since)
    lines = []
    for correction in corrections.select_related("issue").order_by("pk"):
        title = next((piece.heading for piece in correction.issue.pieces if piece.key == correction.key), "")
        lines.append(f"第{correction.issue.number}期《{title}》：{ensure_full_stop(correction.text)}")

    if lines:
        text = ("此前刊登的内容有误，现更正如下，并致歉意：", *lines)
        yield Story(key="corrections", section=HELP, title="更正", text=text, weight=6, must=True)


def get_newspaper_piece_photos(pieces: Sequence[Story]) -> dict[str, PiecePhoto]:
    """Return the publicly visible photos of newspaper pieces, keyed by file UUID."""
    file_uuids = [piece.photo for piece in pieces if piece.photo]
    visible_files = gate.filter_visible(
        Attachment.objects.filter(uuid__in=file_uuids, content_type="image/jpeg"), ANONYMOUS, "read"
    )
    titles = {piece.photo: piece.title.replace("\n", "") for piece in pieces}
    photos_by_file = {}
    for file in visible_files:
        file_uuid = str(file.uuid)
        alt = file.caption or titles[file_uuid]  # a photo of finished work is uploaded without a caption
        photos_by_file[file_uuid] = PiecePhoto(file_uuid, alt, caption=alt[: issue_composition.MAX_CAPTION_LENGTH])

    # An article's photo has a record of its own, which replaces the attachment's plain caption.
    for photo in Photo.objects.filter(file__uuid__in=file_uuids).select_related("file"):
        file_uuid = str(photo.file.uuid)
        photos_by_file[file_uuid] = PiecePhoto(
            file=file_uuid,
            alt=photo.alt,
            caption=issue_composition.format_photo_caption(photo.file.caption or photo.alt, photo.names),
            credit=photo.credit,
            focus=(photo.focus_x, photo.focus_y),
        )

    return photos_by_file


def _apply_chosen_photos(stories: Sequence[Story], slots: Sequence[Slot]) -> list[Story]:
    """Give stories the photos that editors chose, unless one was deleted or taken down since."""
    files = Attachment.objects.filter(uuid__in=[slot.photo for slot in slots if slot.photo])
    usable_files = gate.filter_visible(files, ANONYMOUS, "read") | files.filter(role=issue_composition.CHOSEN_PHOTO)
    usable_uuids = set(usable_files.values_list("uuid", flat=True))
    chosen_photos = {slot.key: str(slot.photo) for slot in slots if slot.photo in usable_uuids}
    return [replace(story, photo=chosen_photos.get(story.key, story.photo)) for story in stories]


def _count_reporters_if_solved(story: Story) -> int:
    if not isinstance(story, ResultStory) or not story.key.startswith("matter:"):
        return 0
    is_solved = story.result.state == ResultState.CONFIRMED
    return story.result.weight if is_solved else 0


def compose_issue_pieces(issue: Issue, slots: Sequence[Slot], pieces: Sequence[Story]) -> list[ComposedPiece]:
    """Return the pieces that go into an issue, with the editors' changes applied."""
    edits = {slot.key: slot.edit for slot in slots}
    pieces = _apply_chosen_photos(pieces, slots)
    photos_by_file = get_newspaper_piece_photos(pieces)
    community_paths = {get_community_path(piece.place_path) for piece in pieces if piece.place_path}
    community_names = dict(Place.objects.filter(path__in=community_paths).values_list("path", "name"))

    composed_pieces = []
    reporter_counts = {}
    for piece in pieces:
        edit = edits.get(piece.key)
        if not edit or edit.out:  # it has no slot in this issue, or an editor left it out
            continue

        community = community_names.get(get_community_path(piece.place_path), "") if piece.place_path else ""
        if community == issue.place.name:
            community = ""  # a community's own newspaper does not name it in every byline
        byline = "　".join(part for part in (community, piece.number) if part)
        photo = photos_by_file.get(piece.photo)
        composed_pieces.append(issue_composition.apply_piece_edit(piece, edit, byline=byline, photo=photo))
        if not edit.weight:
            reporter_counts[piece.key] = _count_reporters_if_solved(piece)

    return issue_composition.choose_lead_story(composed_pieces, reporter_counts)


def read_photo_files(pieces: Iterable[ComposedPiece]) -> dict[str, bytes]:
    """Return the bytes of the pieces' photos by file UUID, omitting files that are gone."""
    files = Attachment.objects.filter(uuid__in=[piece.photo.file for piece in pieces if piece.photo])
    return {str(file.uuid): data for file in files if (data := storage.read_file(file.path)) is not None}


def strip_hidden_photos(pieces: Sequence[ComposedPiece]) -> list[ComposedPiece]:
    """Return printed pieces without the photos that the public may no longer see."""
    file_uuids = [piece.photo.file for piece in pieces if piece.photo]
    visible_files = gate.filter_visible(Attachment.objects.filter(uuid__in=file_uuids), ANONYMOUS, "read")
    visible_uuids = {str(file_uuid) for file_uuid in visible_files.values_list("uuid", flat=True)}

    stripped_pieces = []
    for piece in pieces:
        is_hidden = piece.photo is not None and piece.photo.file not in visible_uuids
        stripped_pieces.append(replace(piece, photo=None) if is_hidden else piece)
    return stripped_pieces


def find_permit_for_issue(issue: Issue, now: datetime) -> Permit | None:
    """Return the newest printing permit valid today and on the issue's date; without one it is a leaflet."""
    if issue.leaflet:
        return None

    first_day, last_day = sorted((issue.day, to_local_date(now)))
    valid_permits = Permit.objects.filter(
        place=issue.place, retired_at=None, starts_on__lte=first_day, ends_on__gte=last_day
    )
    return valid_permits.order_by("pk").last()


def _format_imprint(issue: Issue, publisher: str) -> str:
    permit = issue.permit
    if permit is None:
        return ""
    if not permit.internal:
        return f"主办单位：{publisher}　{permit.record}　印刷单位：{permit.printer}"

    return (
        f"编印单位：{publisher}　发送对象：{permit.readers}　印刷单位：{permit.printer}　"
        f"印刷日期：{format_full_chinese_date(issue.day)}　印数：{permit.copies}份"
    )


def build_masthead(issue: Issue, now: datetime) -> Newspaper:
    """Build an issue's masthead and footer for the typesetter."""
    is_subdistrict = issue.place.kind == Kind.STREET
    publisher = get_subdistrict_office() if is_subdistrict else get_community_committee(issue.place_path)
    publisher_name = publisher.name[:_MAX_PUBLISHER_LENGTH]

    check_code_line = ""
    if sealed_day := _find_last_sealed_register_day(now):
        check_code_line = f"{format_chinese_date(sealed_day.date)}校验码 {sealed_day.code}，应与公告栏和网页上的一致"

    link = ""
    if issue.site:
        link = issue.site + reverse("press:issue", args=[issue.place.code, issue.number])

    # Laying out an issue always sets `licence`, the legal line on its front page: the permit's number or, without a
    # permit, a line that calls it a free leaflet. An empty `licence` means that no layout has set it.
    is_leaflet = issue.permit is None and bool(issue.licence)
    theme = find_print_theme(issue.place_path)
    return Newspaper(
        colour=theme.main if theme else Newspaper.colour,
        mark=theme.mark if theme else "",
        licence=issue.licence,
        imprint=_format_imprint(issue, publisher_name),
        numbered=not is_leaflet,
        name=issue.name,
        publisher=publisher_name,
        issue=issue.number,
        day=issue.day,
        phone=choose_duty_phone(issue.place, find_subdistrict()),
        motto=issue.motto,
        link=link,
        proof=check_code_line,
    )


def list_printed_issues(place: str = "") -> QuerySet[Issue]:
    """Return the public printed issues, newest first, with their large fields deferred."""
    issues = Issue.objects.select_related("place").defer("content", "sheet", "remarks")
    issues = gate.filter_visible(issues, ANONYMOUS, "read")
    if place:
        issues = issues.filter(place_path=place)
    return issues.order_by("-printed_at", "-pk")


def list_editable_issues(viewer: Viewer) -> QuerySet[Issue]:
    """Return the issues of the places where the viewer publishes, newest first."""
    issues = Issue.objects.select_related("place").defer("content", "sheet", "remarks")
    return gate.filter_visible(issues, viewer, "desk").order_by("-day", "-pk")


def get_corrections_by_piece(issue: Issue) -> dict[str, list[str]]:
    """Return the notes added to each piece since printing: corrections and withdrawn articles."""
    notes_by_piece: dict[str, list[str]] = {}
    for key, text in issue.corrections.order_by("pk").values_list("key", "text"):
        notes_by_piece.setdefault(key, []).append(text)

    numbers = [piece.number for piece in issue.pieces if piece.key.startswith("article:")]
    articles = Article.objects.filter(thread__number__in=numbers).select_related("thread").prefetch_related("revisions")
    for article in articles:
        notes = notes_by_piece.setdefault(f"article:{article.thread.number}", [])
        notes += [
            revision.correction
            for revision in article.revisions.all()
            if revision.correction and issue.printed_at and revision.at > issue.printed_at
        ]
        if article.state == "withdrawn":
            notes.append(_("该文章已撤稿。%(why)s") % {"why": article.why})

    return {key: notes for key, notes in notes_by_piece.items() if notes}


def assign_pieces_to_pages(pieces: Iterable[ComposedPiece], pages: Mapping[str, int]) -> list[ComposedPiece]:
    """Return an issue's laid-out pieces with their page numbers, in reading order, omitting those left out."""
    positions = {key: position for position, key in enumerate(pages)}
    placed_pieces = [replace(piece, page=pages[piece.key]) for piece in pieces if piece.key in pages]
    return sorted(placed_pieces, key=lambda piece: positions[piece.key])
