"""Creating, editing and laying out a newspaper issue before it is printed.

A background job does the layout. An issue has no register entry until it is printed: it is a draft,
and its pieces have entries of their own. Once printed it can no longer be edited.
"""

from __future__ import annotations

import io
from dataclasses import asdict, dataclass
from datetime import date, datetime, timedelta
from uuid import UUID

from django.db import transaction
from django.db.models import Max
from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from PIL import Image

from mulin import canon
from mulin.apps.press.models.issues import Issue, Page, Slot
from mulin.apps.press.queries import issues as queries
from mulin.apps.press.queries.issue_offers import name_pieces_with_unchecked_photos
from mulin.apps.press.rules import issue_composition, permits
from mulin.apps.press.rules.issue_composition import PAGE_COUNTS, ComposedPiece, PieceEdit
from mulin.core import gate, jobs
from mulin.core.gate import Viewer
from mulin.core.jobs.kinds import Text
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.publications import news
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row, lock_row_or_404
from mulin.core.refusals import Changed, require
from mulin.engines.typeset import BadSheet
from mulin.engines.typeset.newspaper import (
    DroppedStory,
    Layout,
    fit_to_fewest_pages,
    render_issue_pdf,
    render_issue_pngs,
)

PUBLISH = "press.publish"
JOB = "press.layout"
FIRST_ISSUE_PERIOD = timedelta(days=92)  # how far back the first issue looks for news
# The first issue's name and motto, until an editor changes them.
DEFAULT_NAME = "睦邻之声"
DEFAULT_MOTTO = "大家的事，大家说，大家办，大家评"
PIECES_PER_PAGE = 10  # how many pieces are tried per page; those with the lowest weight are left out
PPI = 110
QUALITY = 82
# The lengths of a place's name that leave room for the other words in `Issue.licence` and `Issue.name`.
_PLACE_NAME_IN_LICENCE = 40
_PLACE_NAME_IN_TITLE = 10
_MAX_REASON_LENGTH = 300


@dataclass(frozen=True, kw_only=True)
class IssueSettings:
    """The name, date, motto and format of a newspaper issue.

    With `pages` 0 the issue gets as many pages as its content needs. Another `seed` tries another layout.
    """

    name: str
    day: date
    motto: str = ""
    pages: int = 0
    seed: int = 0
    leaflet: bool = False


def _choose_issue_number(typed_number: int | None, last_number: int) -> int:
    """Return the next issue's number. Readers count issues, so a restore skips none and the editor may type it."""
    number = typed_number or last_number + 1
    require(number > last_number, _("期号应大于上一期的 %(n)s。") % {"n": last_number})
    return number


def create_newspaper_issue(
    *,
    place: Place,
    shape: IssueSettings,
    by: Viewer,
    now: datetime,
    key: str = "",
    since: datetime | None = None,
    number: int | None = None,
) -> Issue:
    """Create a place's next newspaper issue, offering the news since the last layout (or `since`)."""
    require_permission_at(by, PUBLISH, place.path)
    require(shape.pages in (0, *PAGE_COUNTS), _("版数只能为 1、2、4 或 8。"))
    with transaction.atomic():
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Issue.objects.get(uuid=earlier_uuid)

        # Lock the place, so that two editors cannot open an issue with the same number at once.
        place = Place.objects.select_for_update(no_key=True).get(pk=place.pk)
        require(
            not Issue.objects.filter(place=place, printed_at=None).exists(),
            _("上一期尚未出版，请先完成再新建。"),
        )
        last_issue = Issue.objects.filter(place=place).aggregate(number=Max("number"), at=Max("laid_at"))
        if not since:
            since = last_issue["at"] or now - FIRST_ISSUE_PERIOD

        issue = Issue.objects.create(
            place=place,
            place_path=place.path,
            number=_choose_issue_number(number, last_issue["number"] or 0),
            since=since,
            begun_by=by.ref,
            begun_at=now,
            **asdict(shape),
        )
        idempotency.store_form_token_result(key, str(issue.uuid))

    candidate_pieces = queries.list_candidate_newspaper_pieces(issue, now)  # slow, so it runs outside the transaction
    with transaction.atomic():
        sync_newspaper_piece_slots(issue, candidate_pieces)

    return issue


def sync_newspaper_piece_slots(issue: Issue, pieces: list[news.Story]) -> None:
    """Create or update the record (slot) of each story offered to a newspaper issue, keeping editors' choices.

    A slot's `offered…` columns hold the story as offered, `title`, `deck` and `text` an editor's rewrite, and `stands`
    the page that it is on.
    """
    slots_by_key = {slot.key: slot for slot in issue.slots.all()}
    new_slots = []
    for piece in pieces:
        offered_values = {
            "section": piece.section,
            "offered": piece.title,
            "offered_deck": piece.deck,
            "offered_text": "\n".join(piece.text),
            "offered_weight": piece.weight,
            "gone": False,
        }
        slot = slots_by_key.pop(piece.key, None)
        if slot is None:
            new_slots.append(Slot(issue=issue, key=piece.key, **offered_values))
        elif any(getattr(slot, name) != value for name, value in offered_values.items()):
            source_changed = (slot.offered_deck, slot.offered_text) != (piece.deck, offered_values["offered_text"])
            # An editor's rewrite goes stale when its source changes; printing is refused until it is saved again. This
            # applies only to a story about one record, such as a matter or an article, whose register number it has.
            # A round-up, such as the list of new books, has no number.
            is_about_one_record = bool(piece.number)
            is_rewritten = bool(slot.title or slot.deck or slot.text)
            is_stale = slot.stale or (source_changed and is_about_one_record and is_rewritten)
            Slot.objects.filter(pk=slot.pk).update(stale=is_stale, **offered_values)

    Slot.objects.bulk_create(new_slots)

    # The slots that were not popped above are no longer offered.
    gone_ids = [slot.pk for slot in slots_by_key.values() if not slot.gone]
    Slot.objects.filter(pk__in=gone_ids).update(gone=True, stands=None)


def require_issue_unprinted(issue: Issue) -> None:
    """Refuse to change an issue that has been published."""
    require(issue.printed_at is None, _("本期已出版，不能修改。如有错误，请刊登更正。"))


def _lock_unprinted_issue(uuid: UUID, by: Viewer, permission: str = PUBLISH) -> Issue:
    """Lock an issue for editing, refusing if it is already printed."""
    issue = lock_row_or_404(Issue, "place", uuid=uuid)
    gate.require_permission(by, permission, issue)
    require_issue_unprinted(issue)
    return issue


def request_new_newspaper_layout(issue: Issue, *, by: Viewer, now: datetime, site: str = "") -> None:
    """Increment an issue's version and queue the job that lays out its pages again.

    `site` is the website's public base URL, such as "https://example.org", for the stories' QR codes. The job has no
    request to take it from, so it is stored on the issue. An empty `site` keeps the stored one.
    """
    issue.version += 1
    issue.state = Issue.State.LAYOUT
    issue.site = site or issue.site
    issue.save(update_fields=["version", "state", "site"])
    _enqueue_layout_job(issue, by, now)


def _enqueue_layout_job(issue: Issue, by: Viewer, now: datetime) -> Job:
    facts = {"issue": str(issue.uuid), "version": issue.version}
    return jobs.enqueue_job(JOB, by=by, now=now, key=f"{JOB}:{issue.uuid}:{issue.version}", facts=facts)


def update_newspaper_piece_slot(
    *, uuid: UUID, slot: UUID, edit: PieceEdit, version: int, by: Viewer, now: datetime, site: str = ""
) -> Slot:
    """Save an editor's decision on a newspaper piece: rewrite, weight, fixed page, required or left out."""
    with transaction.atomic():
        issue = _lock_unprinted_issue(uuid, by)
        locked_slot = lock_row(Slot, uuid=slot)
        if locked_slot is None or locked_slot.issue_id != issue.pk:
            raise Http404
        if locked_slot.version != version:
            raise Changed(_("该稿件已被他人修改。您填写的内容已保留，请对照最新内容后重新保存。"))

        require(edit.page is None or 1 <= edit.page <= issue.most_pages, _("本期没有该版面。"))
        require(edit.weight is None or 1 <= edit.weight <= issue_composition.LEAD_WEIGHT, _("权重应为 1 至 10。"))
        require(
            len(edit.title) <= issue_composition.MAX_TITLE_LENGTH,
            _("标题不能超过 %(n)s 字。") % {"n": issue_composition.MAX_TITLE_LENGTH},
        )
        require(
            len(edit.deck) <= issue_composition.MAX_DECK_LENGTH,
            _("副题不能超过 %(n)s 字。") % {"n": issue_composition.MAX_DECK_LENGTH},
        )
        if edit.text != locked_slot.text:
            locked_slot.written_by = by.ref if edit.text else ""

        locked_slot.stale = False
        for name, value in asdict(edit).items():
            setattr(locked_slot, name, value)

        locked_slot.version += 1
        locked_slot.save()
        request_new_newspaper_layout(issue, site=site, by=by, now=now)

    return locked_slot


def update_newspaper_issue_settings(
    *, uuid: UUID, shape: IssueSettings, by: Viewer, now: datetime, site: str = "", number: int | None = None
) -> Issue:
    """Save an issue's settings and queue a new layout, which also picks up the latest news."""
    require(shape.pages in (0, *PAGE_COUNTS), _("版数只能为 1、2、4 或 8。"))
    with transaction.atomic():
        issue = _lock_unprinted_issue(uuid, by)
        if number not in {None, issue.number}:
            other_issues = Issue.objects.filter(place=issue.place_id).exclude(pk=issue.pk)
            issue.number = _choose_issue_number(number, other_issues.aggregate(last=Max("number", default=0))["last"])

        for name, value in asdict(shape).items():
            setattr(issue, name, value)
        issue.save(update_fields=["number", *asdict(shape)])
        issue.slots.filter(page__gt=issue.most_pages).update(page=None)
        request_new_newspaper_layout(issue, site=site, by=by, now=now)

    return issue


@dataclass(frozen=True)
class LayoutResult:
    """The pieces of an issue, their page layout, and the reason for each refused piece."""

    pieces: list[ComposedPiece]
    layout: Layout
    refusal_reasons: dict[str, str]


def _fit_newspaper_pieces_on_pages(issue: Issue, pieces: list[ComposedPiece]) -> LayoutResult:
    """Lay out an issue's highest-weighted pieces and record why any piece cannot be printed."""
    photos = queries.read_photo_files(pieces)
    pinned_pages = {key: page for key, page in issue.slots.values_list("key", "page") if page}
    if lead := next((piece for piece in pieces if piece.weight >= issue_composition.LEAD_WEIGHT), None):
        pinned_pages.setdefault(lead.key, 1)

    def rank_piece(piece: ComposedPiece) -> tuple[bool, bool, int]:
        """Sort pinned pieces first, then required ones, then the heaviest."""
        return piece.key not in pinned_pages, not piece.must, -piece.weight

    ranked_pieces = sorted(pieces, key=rank_piece)
    chosen_keys = {piece.key for piece in ranked_pieces[: PIECES_PER_PAGE * issue.most_pages]}

    refusal_reasons = {}
    stories = []
    for piece in pieces:
        if piece.key not in chosen_keys:
            refusal_reasons[piece.key] = "稿件过多，版面已被权重更高的稿件排满。可提高权重、指定版面或设为必登。"
            continue
        try:
            stories.append(issue_composition.build_typesetter_story(piece, photos, issue.site))
        except BadSheet as error:
            refusal_reasons[piece.key] = str(error)

    require(stories, _("暂无可排版的稿件。"))
    story_keys = {story.key for story in stories}
    page_counts = (issue.pages,) if issue.pages else PAGE_COUNTS
    layout = fit_to_fewest_pages(
        stories,
        page_counts,
        pins={key: page for key, page in pinned_pages.items() if key in story_keys},
        seed=issue.seed,
        node_budget=issue.node_budget,
    )
    return LayoutResult(pieces, layout, refusal_reasons)


def _apply_printing_permit_to_issue(issue: Issue, now: datetime) -> list[str]:
    """Set an issue's permit, licence line and permitted name, and return remarks for the editor."""
    typed_name = issue.name
    permit = queries.find_permit_for_issue(issue, now)
    issue.permit = permit
    if permit:
        issue.licence = permit.licence
        issue.name = permit.name
    else:
        issue.licence = f"宣传资料　{issue.place.name[:_PLACE_NAME_IN_LICENCE]}情况介绍　免费取阅"
        if permits.is_reserved_newspaper_name(typed_name):
            issue.name = f"{issue.place.name[:_PLACE_NAME_IN_TITLE]}情况"

    if issue.name == typed_name:
        return []
    return [_("“%(typed)s”不是批准的名称，本期按“%(name)s”印刷。") % {"typed": typed_name, "name": issue.name}]


def _warn_about_unchecked_photos(pieces: list[ComposedPiece]) -> list[str]:
    """Return a remark naming the pieces whose photo no editor has checked for recognisable people."""
    titles = name_pieces_with_unchecked_photos(pieces)
    remark = _("%(titles)s的照片尚未登记其中的人物。请打开稿件，填写照片中能认出的人，或勾选“不用照片”。")
    return [remark % {"titles": titles}] if titles else []


def _collect_and_fit_pieces(issue: Issue, now: datetime) -> LayoutResult:
    """Bring an issue's slots up to date with the news, drop duplicate stories, and lay out the rest."""
    offered_stories = queries.list_candidate_newspaper_pieces(issue, now)
    with transaction.atomic():
        sync_newspaper_piece_slots(issue, offered_stories)

    slots = list(issue.slots.all())
    edits_by_key = {slot.key: slot.edit for slot in slots}
    stories, duplicate_titles = issue_composition.drop_duplicate_stories(offered_stories, edits_by_key)
    fitted = _fit_newspaper_pieces_on_pages(issue, queries.compose_issue_pieces(issue, slots, stories))
    for key, title in duplicate_titles.items():
        fitted.refusal_reasons[key] = f"与《{title}》内容重复。如需同时刊登，请设为必登。"
    return fitted


def lay_out_newspaper_issue(*, uuid: UUID, version: int, now: datetime) -> bool:
    """Lay out an issue's pages and store the proof; return False if it has changed or been printed.

    A later change has its own layout job. The computation runs outside any transaction, so it blocks nobody.
    """
    issue = Issue.objects.select_related("place").get(uuid=uuid)
    if issue.version != version or issue.printed_at:
        return False

    fitted = _collect_and_fit_pieces(issue, now)
    permit_remarks = _apply_printing_permit_to_issue(issue, now)
    paper = queries.build_masthead(issue, now)
    rendered = render_issue_pdf(paper, fitted.layout)
    pictures = [compress_page_image(png) for png in render_issue_pngs(paper, fitted.layout, ppi=PPI)]
    pages = map_pieces_to_start_pages(fitted.layout)

    font_remarks = []
    if rendered.missing:
        font_remarks.append(_("以下字符缺少字体，将印为编码：%(signs)s") % {"signs": "，".join(rendered.missing)})

    with transaction.atomic():
        # The layout was computed without a lock, so check again that the issue has not changed meanwhile.
        locked_issue = lock_row(Issue, uuid=uuid)
        if locked_issue is None or locked_issue.version != version or locked_issue.printed_at:
            return False

        placed_pieces = queries.assign_pieces_to_pages(fitted.pieces, pages)
        locked_issue.name = issue.name
        locked_issue.permit = issue.permit
        locked_issue.licence = issue.licence
        locked_issue.content = issue_composition.dump_newspaper_pieces(placed_pieces)
        locked_issue.remarks = canon.to_canonical_json(
            [*permit_remarks, *font_remarks, *_warn_about_unchecked_photos(placed_pieces), *fitted.layout.remarks]
        )
        locked_issue.white = round(fitted.layout.white_percent * 10)  # empty lines per thousand
        locked_issue.sheet = rendered.pdf
        locked_issue.laid = version  # the version that the pages show
        locked_issue.laid_at = now
        locked_issue.state = Issue.State.PROOF
        locked_issue.save()

        refused_stories = [DroppedStory(key, reason) for key, reason in fitted.refusal_reasons.items()]
        _record_newspaper_piece_pages(locked_issue, pages, [*fitted.layout.dropped, *refused_stories])
        replace_page_images(locked_issue, pictures)

    return True


def map_pieces_to_start_pages(layout: Layout) -> dict[str, int]:
    """Return the page on which each piece begins, in reading order."""
    start_pages = {}
    for number, page in enumerate(layout.pages, start=1):
        for frame in page:
            if frame.part == 0:
                start_pages[frame.story.key] = number
    return start_pages


def replace_page_images(issue: Issue, pictures: list[bytes]) -> None:
    """Replace the stored preview images of an issue's pages."""
    issue.pictures.all().delete()
    Page.objects.bulk_create(
        Page(issue=issue, number=number, picture=picture) for number, picture in enumerate(pictures, 1)
    )


def _record_newspaper_piece_pages(issue: Issue, pages: dict[str, int], dropped: list[DroppedStory]) -> None:
    """Store for each newspaper story the page it is on, or the reason it was left out."""
    reasons = {story.key: story.reason for story in dropped}
    slots = list(issue.slots.all())
    for slot in slots:
        slot.stands = pages.get(slot.key)
        slot.why = "" if slot.key in pages else reasons.get(slot.key, "")[:_MAX_REASON_LENGTH]
    Slot.objects.bulk_update(slots, ["stands", "why"])


def compress_page_image(png: bytes) -> bytes:
    """Convert a page's PNG to a JPEG for display on screen."""
    with Image.open(io.BytesIO(png)) as image:
        buffer = io.BytesIO()
        image.convert("RGB").save(buffer, "JPEG", quality=QUALITY, optimize=False)
    return buffer.getvalue()


def _run_layout_job(work: JobRun) -> None:
    with work.keep_lease_alive():
        lay_out_newspaper_issue(uuid=UUID(work.facts["issue"]), version=work.facts["version"], now=work.now())


def _link_to_newspaper_proof(job: Job) -> tuple[str, Text]:
    return reverse("press:issue_desk", args=[job.asked["issue"]]), gettext_lazy("查看版面")


def register_layout_job() -> None:
    jobs.register(JOB, _run_layout_job, title=gettext_lazy("报纸排版"), leads_to=_link_to_newspaper_proof)
