"""Staff pages for newspaper issues: the proof pages and, beside them, each piece with its settings."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django.db import transaction
from django.db.models import F
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.press.actions import issue_publishing, permits, photos
from mulin.apps.press.actions import issues as actions
from mulin.apps.press.actions.articles import WRITE, ArticleContent, create_article
from mulin.apps.press.actions.issues import JOB, PUBLISH
from mulin.apps.press.desk.articles import LAYOUT
from mulin.apps.press.forms.issues import IssueCorrectionForm, IssueSettingsForm, NewIssueForm, PrintIssueForm, SlotForm
from mulin.apps.press.models import Kind, Photo
from mulin.apps.press.models.issues import Issue, Slot
from mulin.apps.press.news import FROM_ISSUE
from mulin.apps.press.queries import issue_offers
from mulin.apps.press.queries import issues as queries
from mulin.apps.press.rules.blocks import Block, Heading, Paragraph
from mulin.apps.press.rules.editions import format_table_sentences
from mulin.apps.press.rules.issue_composition import MIN_PIECES
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.act_day import ActDayForm
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job, State
from mulin.core.people.matching.name_lists import (
    resolve_resident_list,
)
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import list_permitted_places
from mulin.core.records import undo_window
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import to_public_url
from mulin.core.web.submit import update_form_version
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    TimelineItem,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.day_pages import CORRECT_DAY

STATES: dict[str, tuple[Text, str]] = {
    Issue.State.COLLECT: (gettext_lazy("组稿中"), "state"),
    Issue.State.LAYOUT: (gettext_lazy("排版中"), "state state--doing"),
    Issue.State.PROOF: (gettext_lazy("待审版"), "state state--waiting"),
    Issue.State.PRINTED: (gettext_lazy("已出版"), "state state--done"),
}


def _get_site_url(request: Request) -> str:
    return to_public_url(request.build_absolute_uri("/")).rstrip("/")


def _get_staff_issue_or_404(request: Request, uuid: UUID) -> Issue:
    issues = Issue.objects.select_related("place", "permit").defer("sheet")
    return gate.get_visible_or_404(issues, request.viewer, "desk", uuid=uuid)


def _format_issue_title(issue: Issue) -> str:
    return _("%(name)s第 %(n)s 期") % {"name": issue.name, "n": issue.number}


def _build_issue_state_cell(issue: Issue) -> Cell:
    label, style = STATES.get(issue.state, ("", ""))
    return Cell(label, style=style)


@declare_page_access(verb=PUBLISH)
def list_staff_newspaper_issues(request: Request) -> HttpResponse:
    """List the newspaper issues the viewer edits, unprinted ones first."""
    listing = Listing(
        title=gettext_lazy("社区报"),
        rows=queries.list_editable_issues(request.viewer).order_by(F("printed_at").desc(nulls_first=True), "-pk"),
        views=[ListTab(_("全部")), ListTab(_("待审版"), "?state=proof"), ListTab(_("已出版"), "?state=printed")],
        filters=[
            ChoiceFilter("state", _("状态"), [(code, label) for code, (label, _style) in STATES.items()]),
            build_community_filter(request.viewer, PUBLISH),
            DateFilter(_("出版日期"), "day"),
        ],
        columns=[
            Column(
                gettext_lazy("期次"),
                lambda issue: Cell(_format_issue_title(issue), reverse("press:issue_desk", args=[issue.uuid])),
                sort="number",
            ),
            Column(gettext_lazy("主办单位"), "place__title", sort="place_path"),
            Column(gettext_lazy("出版日期"), "day", sort="day"),
            Column(gettext_lazy("状态"), _build_issue_state_cell),
        ],
        export=Export(NOBODY),
        links=[
            Link(_("预览公开页面"), reverse("press:issues"), "eye"),
            Link(_("出版许可"), reverse("press:permits"), "shield-check"),
        ],
        primary=Link(_("新建一期"), reverse("press:issue_new"), "plus"),
        empty=_("暂无已出版的报纸"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=PUBLISH, post=True)
def start_newspaper_issue(request: Request) -> HttpResponse:
    """Show the form for the next newspaper issue, then create the issue and queue its layout."""
    viewer = request.viewer
    now = timezone.now()
    last_issue = queries.list_editable_issues(viewer).first()
    initial = {"day": to_local_date(now), "name": actions.DEFAULT_NAME, "motto": actions.DEFAULT_MOTTO}
    if last_issue:
        initial |= {"name": last_issue.name, "motto": last_issue.motto}

    def create_and_lay_out_issue(form: NewIssueForm) -> str:
        cleaned = form.cleaned_data
        issue = actions.create_newspaper_issue(
            place=cleaned["place"],
            shape=form.to_issue_settings(),
            by=viewer,
            now=now,
            key=cleaned["key"],
            number=cleaned.get("number"),
        )
        # Creating an issue only collects its pieces; this call queues the first layout.
        actions.update_newspaper_issue_settings(
            uuid=issue.uuid, shape=form.to_issue_settings(), by=viewer, now=now, site=_get_site_url(request)
        )
        return reverse("press:issue_desk", args=[issue.uuid])

    action = Action(
        _("新建一期"),
        create_and_lay_out_issue,
        partial(NewIssueForm, places=list_permitted_places(viewer, PUBLISH), initial=initial),
        button=_("自动排版"),
        success="",
        note=_("上一期以来的稿件将自动排版，出版前不公开。"),
    )
    return serve_action(request, ActionSubject(title=_("社区报"), url=reverse("press:issues_desk")), action)


def _build_issue_timeline(issue: Issue) -> list[TimelineItem]:
    corrections = list(issue.corrections.order_by("-pk"))
    actor_names_by_ref = actor_names.get_public_actor_names(
        [issue.begun_by, *(correction.by for correction in corrections)]
    )
    items = [
        TimelineItem(
            correction.at, _("更正"), actor_names_by_ref.get(correction.by, ""), correction.text, icon="pencil-line"
        )
        for correction in corrections
    ]

    steps = (
        (issue.sample_on, _("送交样本"), "send"),
        (issue.printed_at, _("出版"), "newspaper"),
        (issue.laid_at, _("排版完成"), "layout-list"),
    )
    items += [TimelineItem(moment, title, icon=icon) for moment, title, icon in steps if moment]

    begun_by = actor_names_by_ref.get(issue.begun_by, "")
    items.append(TimelineItem(issue.begun_at, pgettext("history", "新建一期"), begun_by, icon="plus"))
    return items


def _build_issue_page_context(issue: Issue, viewer: Viewer) -> dict[str, Any]:
    # Pieces in page order (`stands` is the page); of the rest, those left out or no longer offered come last.
    slots = list(issue.slots.order_by(F("stands").asc(nulls_last=True), "out", "gone", "-offered_weight", "pk"))
    job = None
    if issue.state == Issue.State.LAYOUT:
        job = Job.objects.filter(key=f"{JOB}:{issue.uuid}:{issue.version}").first()

    is_editable = not issue.printed_at and viewer.can(PUBLISH, issue.place_path)
    events = issue_offers.list_issue_events(issue, viewer) if is_editable else []
    pictured_numbers = {piece.number for piece in issue.pieces if piece.photo}
    piece_count = len(issue.pieces) if issue.fresh else sum(not slot.out and not slot.gone for slot in slots)

    return {
        "issue": issue,
        "is_dated_back": is_editable and issue.day < timezone.localdate(),
        "is_thin": is_editable and piece_count < MIN_PIECES,
        "unreported": issue_offers.filter_unreported_events(events),
        "numbers_with_unused_photos": {event.thread.number for event in events if event.photos} - pictured_numbers,
        "state": _build_issue_state_cell(issue),
        "back_until": undo_window.find_undo_deadline(issue.printed_at, timezone.now()),
        "standing": [slot for slot in slots if slot.stands],
        "waiting": [slot for slot in slots if not slot.stands and not slot.gone],
        "pictures": list(issue.pictures.order_by("number").values_list("number", flat=True)),
        "job": job,
        "failed": job is not None and job.state == State.FAILED,
        "white": f"{issue.white / 10:.1f}",  # the share of empty lines, from per thousand to per cent
        "history": partial(_build_issue_timeline, issue),
    }


def _build_issue_staff_page(issue: Issue, viewer: Viewer) -> Record:
    return Record(
        dated=issue if issue.sample_on else None,
        title=_format_issue_title(issue),
        url=reverse("press:issue_desk", args=[issue.uuid]),
        parent=Link(_("社区报"), reverse("press:issues_desk")),
        layout=LAYOUT,
        template="press/issue_desk.html",
        facts="press/issue_side.html",
        context=partial(_build_issue_page_context, issue, viewer),
    )


def _draft_notice(issue: Issue, key: str, by: Viewer) -> str:
    """Draft a notice from the few pieces of an issue, and return its address."""
    blocks: list[Block] = []
    for piece in issue.pieces:
        blocks.append(Heading(piece.heading))
        blocks += [Heading(text) if is_heading else Paragraph(text) for is_heading, text in piece.blocks]
        blocks += map(Paragraph, format_table_sentences(piece))

    content = ArticleContent(f"{issue.place.name}近期情况", tuple(blocks), kind=Kind.NOTICE)
    notice = create_article(said=content, place=issue.place, by=by, now=timezone.now(), key=key, about=FROM_ISSUE)
    return reverse("press:write", args=[notice.thread.number])


def _build_issue_actions(request: Request, issue: Issue) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"uuid": issue.uuid, "by": request.viewer, "now": timezone.now()}
    require_unprinted = partial(actions.require_issue_unprinted, issue)
    settings_form = partial(
        IssueSettingsForm,
        initial={name: getattr(issue, name) for name in ("name", "number", "motto", "day", "pages", "leaflet")},
    )

    if issue.internal:
        audience_note = _("出版后工作人员可见，并记入公开台账。")
        published_message = _("已出版。本期为内部资料，仅工作人员可见。")
    else:
        audience_note = _("出版后所有人可见，并记入公开台账。")
        published_message = _("已出版。PDF 可送印，网页版已公开。")
    undo_note = _("出版后十分钟内可撤回，之后只能刊登更正。如有人撤回同意，仍可删除其照片和姓名。")
    relayout_note = _("将重新排版，各稿件的设置保留。")

    def require_publishable() -> None:
        require_unprinted()
        issue_publishing.require_proof_ready(issue)
        issue_publishing.require_no_own_rewrite(issue, request.viewer)

    def save_issue_settings(seed: int, form: IssueSettingsForm) -> None:
        actions.update_newspaper_issue_settings(
            shape=form.to_issue_settings(seed),
            number=form.cleaned_data.get("number"),
            site=_get_site_url(request),
            **action_kwargs,
        )

    return {
        "print": Action(
            _("审定出版"),
            lambda form: issue_publishing.publish_newspaper_issue(
                version=form.cleaned_data["version"] or 0, **action_kwargs
            ),
            partial(PrintIssueForm, initial={"version": issue.version}, pieces=issue.pieces),
            guard=require_publishable,
            note=f"{audience_note} {undo_note}",
            icon="newspaper",
            success=published_message,
        ),
        "shape": Action(
            _("版面设置"),
            partial(save_issue_settings, issue.seed),  # the seed of the layout search
            settings_form,
            guard=require_unprinted,
            note=relayout_note,
            button=_("重新排版"),
            success="",
            icon="layout-list",
            edits=True,
        ),
        "notice": Action(
            _("改发公告"),
            lambda form: _draft_notice(issue, form.cleaned_data["key"], request.viewer),
            TokenForm,
            offered=not issue.printed_at and 0 < len(issue.pieces) < MIN_PIECES,
            note=_("将用本期稿件生成一份公告草稿。本期保留，有了新稿件可重新排版。"),
            button=_("生成草稿"),
            success=_("草稿已保存。"),
            icon="file-text",
        ),
        "other": Action(
            _("更换版式"),
            partial(save_issue_settings, issue.seed + 1),  # another seed gives another layout
            settings_form,
            guard=require_unprinted,
            note=relayout_note,
            success="",
            icon="rotate-ccw",
        ),
        "sample": Action(
            _("登记样本送交"),
            lambda form: permits.record_sample_copy_sent(**action_kwargs, on=form.cleaned_data["on"]),
            ActDayForm,
            guard=partial(permits.require_sample_copy_due, issue),
            offered=not issue.sample_on,
            icon="send",
            note=_("内部资料印刷完成后 10 天内，须向发证部门送交样本。"),
        ),
        "correct": Action(
            _("刊登更正"),
            lambda form: issue_publishing.add_newspaper_correction(
                key=form.cleaned_data["piece"], text=form.cleaned_data["text"], **action_kwargs
            ),
            partial(IssueCorrectionForm, pieces=[(piece.key, piece.heading) for piece in issue.pieces]),
            guard=partial(issue_publishing.require_issue_printed, issue),
            icon="pencil-line",
            note=_("更正将显示在网页版该稿件下方，并在下一期刊登。"),
        ),
        "back": Action(
            _("撤回本期"),
            lambda _form: issue_publishing.unpublish_newspaper_issue(**action_kwargs),
            in_menu=False,
            note=_("网页版和 PDF 将下线，版面和期号保留，修改后可重新出版。已下载的文件无法收回。"),
            success=_("已撤回，网页版已下线。如 PDF 已发出，请通知对方暂停印刷。"),
        ),
    }


def _serve_proof_to_colleague(request: Request, issue: Issue, print_action: Action) -> HttpResponse:
    """Serve a proof that the secretary rewrote to a worker, who may only read it and print it."""

    def print_and_leave(form: PrintIssueForm) -> str:
        print_action.run(form)
        return reverse("press:issue", args=[issue.place.code, issue.number])

    record = replace(_build_issue_staff_page(issue, request.viewer), parent=None)
    return serve_record(request, record, {"print": replace(print_action, run=print_and_leave)}, next_step="print")


@declare_page_access(verb=WRITE, post=True)
def show_issue_record(request: Request, uuid: UUID) -> HttpResponse:
    """Show staff a newspaper issue's pages and pieces, and answer the browser's polling during layout."""
    issue = _get_staff_issue_or_404(request, uuid)
    if request.headers.get("HX-Request") == "true":
        # The page polls while the layout job runs; once the job is done, htmx is told to reload.
        response = HttpResponse(status=204)
        if issue.state != Issue.State.LAYOUT:
            response["HX-Refresh"] = "true"
        return response

    issue_actions = _build_issue_actions(request, issue)
    if not request.viewer.can(PUBLISH, issue.place_path):
        return _serve_proof_to_colleague(request, issue, issue_actions["print"])

    links = [Link(_("出版许可"), reverse("press:permits"), "shield-check")]
    public_link = None
    if issue.printed_at:
        public_link = Link(_("查看本期"), reverse("press:issue", args=[issue.place.code, issue.number]), "eye")
        links.insert(0, public_link)
    if issue.sample_on:  # the menu leaves this out beside an action named "correct"
        links.append(Link(_("更正日期"), f"?do={CORRECT_DAY}", "calendar-days"))

    next_step: str | Link
    if issue_actions["print"].is_offered:
        next_step = "print"
    elif issue_actions["sample"].is_offered:
        next_step = "sample"
    else:
        next_step = public_link or ""

    return serve_record(
        request, _build_issue_staff_page(issue, request.viewer), issue_actions, next_step=next_step, links=links
    )


@declare_page_access(verb=WRITE)
def show_proof_page_image(request: Request, uuid: UUID, number: int) -> HttpResponse:
    """Serve one page of an issue to staff as a JPEG."""
    page = _get_staff_issue_or_404(request, uuid).pictures.filter(number=number).first()
    if page is None:
        raise Http404
    return HttpResponse(bytes(page.picture), content_type="image/jpeg")


@declare_page_access(verb=PUBLISH, post=True)
def serve_issue_action(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Serve one action of an issue's staff page at its own URL."""
    issue = _get_staff_issue_or_404(request, uuid)
    if (action := _build_issue_actions(request, issue).get(what)) is None:
        raise Http404
    return serve_action(request, _build_issue_staff_page(issue, request.viewer), action)


@declare_page_access(verb=PUBLISH, post=True)
def edit_newspaper_piece(request: Request, uuid: UUID, slot: UUID) -> HttpResponse:
    """Show or save the settings of one newspaper piece: rewrite, weight, fixed page or omission."""
    viewer = request.viewer
    now = timezone.now()
    issue = _get_staff_issue_or_404(request, uuid)
    piece_slot = get_object_or_404(Slot, issue=issue, uuid=slot)
    placed_piece = next((candidate for candidate in issue.pieces if candidate.key == piece_slot.key), None)
    placed_file = placed_piece.photo.file if placed_piece and placed_piece.photo else ""
    # An article's own photo already has its consents.
    needs_people_named = bool(placed_file) and not Photo.objects.filter(file__uuid=placed_file).exclude(article=None)
    other_photos = [
        photo for photo in issue_offers.list_offered_photos(piece_slot, viewer) if str(photo.file.uuid) != placed_file
    ]

    def save_piece_changes(form: SlotForm) -> None:
        cleaned = form.cleaned_data
        try:
            people_category = cleaned.get("people", "")  # one of `Photo.People`
            named_people = resolve_resident_list(form, "shown", viewer)
            with transaction.atomic():
                actions.update_newspaper_piece_slot(
                    uuid=uuid,
                    slot=slot,
                    edit=form.to_piece_edit(),
                    version=cleaned["version"],
                    by=viewer,
                    now=now,
                    site=_get_site_url(request),
                )
                if people_category or named_people:
                    photos.record_people_on_photo(
                        issue=issue,
                        key=piece_slot.key,
                        people=people_category,
                        shown=named_people,
                        chosen=cleaned.get("photo", ""),
                        caption=cleaned.get("caption", ""),
                        by=viewer,
                        now=now,
                    )
        except Refusal:
            # Give the form the current version, so that the editor can save the same input again.
            piece_slot.refresh_from_db()
            update_form_version(form, piece_slot.version, "version")
            raise

    action = Action(
        _("编辑稿件"),
        save_piece_changes,
        partial(SlotForm, slot=piece_slot, pages=issue.most_pages, pictured=needs_people_named, photos=other_photos),
        button=_("保存并重排"),
        success="",
        intro="press/issue_slot.html",
        edits=True,
        note=_("修改仅对本期有效。改写正文后，须由其他同事审定出版。"),
    )
    subject = replace(
        _build_issue_staff_page(issue, request.viewer),
        facts="press/issue_piece.html",
        context=lambda: {"slot": piece_slot, "piece": placed_piece},
    )
    return serve_action(request, subject, action)
