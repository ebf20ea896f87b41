"""Publishing a newspaper issue: the proofread PDF is stored unchanged and named in the register."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.press.actions.issues import PUBLISH, _lock_unprinted_issue, request_new_newspaper_layout
from mulin.apps.press.models.issues import Correction, Issue, Output
from mulin.apps.press.queries import issues as queries
from mulin.apps.press.queries.reviewers import choose_review_permission
from mulin.apps.press.rules import editions, permits
from mulin.apps.press.rules.issue_composition import CHOSEN_PHOTO
from mulin.core import gate, storage
from mulin.core.access.second_person import describe_task_taker
from mulin.core.exports.pdf_response import find_print_theme
from mulin.core.gate import Viewer
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.records import attachments, undo_window
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Attachment, Thread
from mulin.core.refusals import Changed, Refusal, require
from mulin.engines import typeset
from mulin.engines.typeset.newspaper import Newspaper

KIND = "newspaper"  # the kind of the thread that holds all issues of a place


def render_large_print_edition(issue: Issue, paper: Newspaper) -> bytes:
    """Render an issue's large-print PDF, with the same legal lines and look as the newspaper."""
    text = editions.build_large_print_text(
        issue.name, issue.number, issue.day, issue.pieces, phone=paper.phone, publisher=paper.publisher
    )
    legal_text = f"{paper.licence}　{paper.imprint}"  # full-width spaces separate its lines
    legal_lines = [typeset.Paragraph(line) for line in legal_text.split("　") if line]
    title = text.title if paper.numbered else issue.name
    text = replace(text, title=title, blocks=[*legal_lines, *text.blocks])
    return typeset.sheet("large_print", text, look=find_print_theme(issue.place_path)).pdf


def store_newspaper_issue_pdfs(
    issue: Issue, thread: Thread, pdfs: dict[Output.Kind, bytes], now: datetime
) -> dict[str, str]:
    """Store the PDF editions of an issue and return their SHA-256 hashes by kind."""
    audience = Attachment.STAFF if issue.internal else Attachment.PUBLIC
    hashes = {}
    for kind, pdf in pdfs.items():
        caption = f"{issue.name}{issue.number}{kind.label}"
        file = attachments.create_attachment(thread, pdf, role=KIND, audience=audience, caption=caption, now=now)
        Output.objects.create(issue=issue, kind=kind, file=file)
        hashes[str(kind)] = file.sha256
    return hashes


def _set_audience_of_chosen_photos(issue: Issue, audience: str) -> None:
    """Show or hide the photos that an issue took from the work log, which are public only while it is."""
    files = [piece.photo.file for piece in issue.pieces if piece.photo]
    Attachment.objects.filter(uuid__in=files, role=CHOSEN_PHOTO).update(audience=audience)


def require_proof_ready(issue: Issue) -> None:
    """Refuse to publish an issue unless its proof (`sheet`) was laid out from the latest version (`fresh`)."""
    require(issue.fresh and bytes(issue.sheet), _("版面尚未排好。"))


def require_no_own_rewrite(issue: Issue, by: Viewer) -> None:
    """Refuse to let somebody publish an issue in which a text of her own stands."""
    own_slot = issue.slots.filter(written_by=by.ref).exclude(stands=None).first()
    if own_slot:
        why = _("《%(title)s》的正文由您改写，须由其他同事审定出版。") % {"title": own_slot.heading}
        reviewer = describe_task_taker("press.proof", issue.uuid, issue.place_path)
        raise Refusal(f"{why} {reviewer}")


def _require_newspaper_ready_to_print(issue: Issue, by: Viewer, now: datetime) -> None:
    require(
        issue.licence and issue.permit == queries.find_permit_for_issue(issue, now),
        _("排版后出版许可有变动，请重新排版。"),
    )
    placed_slots = issue.slots.exclude(stands=None)  # `stands` is the page that a story is on
    for slot in placed_slots:
        placeholders = {"title": slot.heading}
        require(not slot.stale, _("《%(title)s》改写后，原稿内容有更新。请打开稿件核对，并重新保存。") % placeholders)
    require_no_own_rewrite(issue, by)

    if not issue.internal:
        return

    for piece in issue.pieces:
        words = " ".join((piece.title, piece.deck, *piece.text))
        require(
            not permits.SELF_REFERENCE_PATTERN.search(words),
            _("内部资料不得自称“本报”“本刊”，请修改《%(title)s》。") % {"title": piece.heading},
        )


def publish_newspaper_issue(*, uuid: UUID, version: int, by: Viewer, now: datetime) -> Issue:
    """Publish an issue exactly as proofread; `version` is that of the proof the editor saw."""
    unlocked_issue = Issue.objects.select_related("place").get(uuid=uuid)
    permission = choose_review_permission(unlocked_issue, by)
    gate.require_permission(by, permission, unlocked_issue)
    large_print_pdf = render_large_print_edition(unlocked_issue, queries.build_masthead(unlocked_issue, now))

    with write_place_register_entries(
        unlocked_issue.place_path, kind=KIND, title=f"{unlocked_issue.name}", by=by, now=now, public=True
    ) as writer:
        issue = _lock_unprinted_issue(uuid, by, permission)
        if issue.version != version:
            raise Changed(_("本期内容已被他人修改，请查看最新版面后再出版。"))

        require_proof_ready(issue)
        _require_newspaper_ready_to_print(issue, by, now)

        pdfs = {Output.Kind.PAPER: bytes(issue.sheet), Output.Kind.LARGE: large_print_pdf}
        hashes = store_newspaper_issue_pdfs(issue, writer.thread, pdfs, now)
        if not issue.internal:
            _set_audience_of_chosen_photos(issue, Attachment.PUBLIC)

        issue.state = Issue.State.PRINTED
        issue.printed_at = now
        issue.sheet = b""
        issue.save(update_fields=["state", "printed_at", "sheet"])
        writer.add_entry(
            "issue_printed", name=issue.name, issue=issue.number, pages=issue.pictures.count(), files=hashes
        )

    return issue


def _read_paper_edition(outputs: list[Output]) -> bytes:
    """Return the stored PDF of the paper edition, or b"" if its file is gone."""
    for output in outputs:
        if output.kind == Output.Kind.PAPER:
            pdf = storage.read_file(output.file.path)
            if pdf:
                return pdf

    return b""


def unpublish_newspaper_issue(*, uuid: UUID, by: Viewer, now: datetime) -> Issue:
    """Turn a just-published issue back into a proof with the same number, and remove its files."""
    unlocked_issue = gate.get_visible_or_404(Issue.objects.defer("sheet"), by, "desk", uuid=uuid)
    with write_place_register_entries(
        unlocked_issue.place_path, kind=KIND, title=unlocked_issue.name, by=by, now=now, public=True
    ) as writer:
        issue = lock_row_or_404(Issue, "place", uuid=uuid)
        undo_window.require_undo_window(issue.printed_at, now)
        later_issues = Issue.objects.filter(place=issue.place, number__gt=issue.number)
        require(not later_issues.exists(), _("下一期已开始编排，本期不能撤回。如有错误，请刊登更正。"))
        require(not (issue.sample_on or issue.corrections.exists()), _("本期已送交样本或刊登更正，不能撤回。"))

        outputs = list(issue.outputs.select_related("file"))
        issue.sheet = _read_paper_edition(outputs)
        issue.state = Issue.State.PROOF
        issue.printed_at = None
        issue.version += 1  # so that a form opened earlier cannot publish it again
        issue.laid = issue.version  # the pages stay as they were laid out, so the proof counts as fresh
        issue.save(update_fields=["state", "printed_at", "sheet", "version", "laid"])
        _set_audience_of_chosen_photos(issue, Attachment.STAFF)
        writer.add_entry("issue_taken_back", name=issue.name, issue=issue.number)

        for output in outputs:
            output.delete()
            attachments.delete_attachment(output.file, by=by, now=now)

        if not issue.sheet:  # a photo was withdrawn meanwhile, and the files were not made again yet
            request_new_newspaper_layout(issue, by=by, now=now)

    return issue


def require_issue_printed(issue: Issue) -> None:
    """Refuse a correction to an issue that can still be edited."""
    require(issue.printed_at, _("本期尚未出版，可直接修改。"))


def add_newspaper_correction(*, uuid: UUID, key: str, text: str, by: Viewer, now: datetime) -> Correction:
    """Record a correction to a printed piece, shown on the web at once and on paper in the next issue."""
    text = " ".join(text.split())[:300]
    require(text, _("请填写错误之处和正确内容。"))
    issue = Issue.objects.select_related("place").filter(uuid=uuid).first()
    if issue is None:
        raise Refusal(_("未找到该期。"))

    gate.require_permission(by, PUBLISH, issue)
    require_issue_printed(issue)
    piece = next((candidate for candidate in issue.pieces if candidate.key == key), None)
    if piece is None:
        raise Refusal(_("本期没有该稿件。"))

    with write_place_register_entries(
        issue.place_path, kind=KIND, title=issue.name, by=by, now=now, public=True
    ) as writer:
        correction = Correction.objects.create(issue=issue, key=key, text=text, by=by.ref, at=now)
        writer.add_entry("issue_corrected", name=issue.name, issue=issue.number, piece=piece.heading, text=text)

    return correction
