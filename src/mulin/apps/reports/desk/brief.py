"""Staff pages for briefs: the list, the detail page and its actions."""

from __future__ import annotations

from datetime import date
from functools import partial

from django import forms
from django.db.models import Count
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.reports.actions import brief as brief_actions
from mulin.apps.reports.forms import BriefAnswerForm, BriefTextForm, NewBriefForm
from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries import brief as brief_queries
from mulin.apps.reports.table import list_brief_export_rows
from mulin.apps.reports.views import build_brief_context
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.queries import list_permitted_places
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import update_form_version
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    TimelineItem,
    serve_action,
    serve_list,
    serve_record,
)

TITLE = pgettext_lazy("menu", "建议上报")
STATES = {
    Brief.State.DRAFT.value: (_("草稿"), "tag"),
    Brief.State.PUBLISHED.value: (_("已公布，待答复"), "tag tag--gold"),
    Brief.State.ANSWERED.value: (_("已答复"), "tag"),
}
_MAX_NUMBER_LENGTH = 24  # of `Thread.number`


def get_editable_brief_or_404(request: Request, number: str) -> Brief:
    """Return a brief that the viewer may work on, or raise 404."""
    return gate.get_visible_or_404(
        Brief.objects.select_related("thread", "place"), request.viewer, "desk", thread__number=number
    )


def build_brief_link(brief: Brief) -> Link:
    """Return the link to a brief's staff page."""
    return Link(brief.title, reverse("reports:brief_desk", args=[brief.thread.number]))


def _build_brief_state_cell(brief: Brief) -> Cell:
    label, style = STATES[brief.state]
    return Cell(label, style=style)


def _get_publication_day(brief: Brief) -> date | None:
    return to_local_date(brief.published_at) if brief.published_at else None


@declare_page_access(verb=brief_actions.WRITE, post=True)
def list_staff_briefs(request: Request) -> HttpResponse:
    """List the briefs that the viewer works on, or create a new one."""
    viewer = request.viewer

    def create_draft_brief(form: NewBriefForm) -> str:
        cleaned = form.cleaned_data
        brief = brief_actions.create_brief(
            asking=form.build_brief_text(), place=cleaned["place"], by=viewer, now=timezone.now(), key=cleaned["key"]
        )
        return reverse("reports:brief_choose", args=[brief.thread.number])

    create_action = Action(
        _("新增建议"),
        create_draft_brief,
        partial(NewBriefForm, places=list_permitted_places(viewer, brief_actions.WRITE)),
        note=_("草稿对居民不可见。保存后选择依据事项。"),
        button=_("保存并选择事项"),
        icon="plus",
    )
    briefs = brief_queries.list_visible_briefs(viewer, "desk")
    listing = Listing(
        title=TITLE,
        rows=briefs.annotate(matter_count=Count("matters")),
        views=[ListTab(_("全部")), *(ListTab(label, f"?state={code}") for code, (label, _style) in STATES.items())],
        filters=[
            SearchFilter(_("标题、单位或编号"), ["title", "asked", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), [(code, label) for code, (label, _style) in STATES.items()]),
            DateFilter(_("公布日期"), "published_at__date"),
        ],
        columns=[
            Column(
                _("标题"),
                lambda brief: Cell(brief.title, href=build_brief_link(brief).href, note=brief.thread.number),
                sort="title",
            ),
            Column(_("主送单位"), "asked", sort="asked"),
            Column(_("涉及范围"), "place__title", sort="place_path"),
            Column(_("依据事项"), "matter_count", sort="matter_count", numeric=True),
            Column(_("状态"), _build_brief_state_cell, sort="state"),
            Column(_("公布日期"), _get_publication_day, sort="published_at"),
        ],
        actions={"new": create_action},
        primary="new",
        default_post="new",
        export=Export(NOBODY, table=list_brief_export_rows),
        empty=_("暂无建议"),
    )
    return serve_list(request, listing)


def _build_brief_timeline(brief: Brief) -> list[TimelineItem]:
    items = [TimelineItem(brief.made_at, _("起草建议"), icon="pencil-line")]
    if brief.published_at:
        items.append(TimelineItem(brief.published_at, pgettext_lazy("history", "公布建议"), icon="send"))
    if brief.answered_on:
        typed_at = brief.thread.entries.filter(verb="brief_answered").values_list("at", flat=True).first()
        title = mark_late_entry(_("收到答复"), brief.answered_on, typed_at)
        items.append(TimelineItem(brief.answered_on, title, who=brief.asked, quote=brief.answer))
    return items[::-1]


def _build_brief_staff_page(brief: Brief) -> Record:
    return Record(
        title=brief.title,
        number=brief.thread.number,
        url=build_brief_link(brief).href,
        parent=Link(TITLE, reverse("reports:briefs_desk")),
        template="reports/brief_desk.html",
        facts="reports/brief_facts.html",
        dated=brief,
        context=lambda: {
            **build_brief_context(brief, now=timezone.now()),
            "state": STATES[brief.state],
            "history": _build_brief_timeline(brief),
        },
        default_post="edit" if brief.state == Brief.State.DRAFT else "answer",
    )


def _build_brief_actions(request: Request, brief: Brief) -> dict[str, Action]:
    by = request.viewer
    number = brief.thread.number
    require_draft = partial(brief_actions.require_brief_state, brief, Brief.State.DRAFT)
    requested_matter = request.POST.get("matter") or request.GET.get("matter", "")
    matter_to_drop = requested_matter.replace("\x00", "")  # PostgreSQL refuses NUL in a query

    def save_brief_text(form: BriefTextForm) -> None:
        version = form.cleaned_data["version"] or 0
        # If the save is refused as stale, the form returns with the current version, so that saving again succeeds.
        update_form_version(form, brief.version, field="version")
        brief_actions.update_brief_text(
            number=number, asking=form.build_brief_text(), version=version, by=by, now=timezone.now()
        )

    def save_brief_answer(form: forms.Form) -> None:
        brief_actions.record_brief_answer(
            number=number, text=form.cleaned_data["text"], on=form.cleaned_data["on"], by=by, now=timezone.now()
        )

    initial = {"title": brief.title, "asked": brief.asked, "ask": brief.ask, "version": brief.version}
    return {
        "edit": Action(
            _("编辑建议"),
            save_brief_text,
            partial(BriefTextForm, initial=initial),
            guard=require_draft,
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        ),
        "publish": Action(
            _("公布建议"),
            lambda _form: brief_actions.publish_brief(number=number, by=by, now=timezone.now()),
            guard=require_draft,
            offered=brief.matters.exists(),
            note=_("公布后所有人可见，并记入公开台账；内容和依据不能再修改，也不能撤回。"),
            success=_("已公布。"),
            icon="send",
        ),
        "answer": Action(
            _("登记答复"),
            save_brief_answer,
            BriefAnswerForm,
            guard=partial(brief_actions.require_brief_state, brief, Brief.State.PUBLISHED),
            note=_("答复随建议一起公开，并记入公开台账，不能再修改。"),
            button=_("保存并公开答复"),
        ),
        "drop": Action(
            _("移除依据事项"),
            lambda _form: brief_actions.remove_matter_from_brief(number=number, matter=matter_to_drop, by=by),
            guard=require_draft,
            note=_("%(number)s 将不再作为该建议的依据，事项本身不受影响。")
            % {"number": matter_to_drop[:_MAX_NUMBER_LENGTH]},
            in_menu=False,
        ),
    }


@declare_page_access(verb=brief_actions.WRITE, post=True)
def show_staff_brief(request: Request, number: str) -> HttpResponse:
    """Show a brief with its evidence, or serve one of its actions."""
    brief = get_editable_brief_or_404(request, number)
    actions = _build_brief_actions(request, brief)
    if brief.state == Brief.State.DRAFT:
        choose_link = Link(_("选择事项"), reverse("reports:brief_choose", args=[number]), "plus")
        links = [choose_link]
        next_step: str | Link = "publish" if actions["publish"].is_offered else choose_link
    else:
        links = [
            Link(_("预览公开页面"), reverse("reports:brief", args=[number]), "eye"),
            Link(_("打印"), reverse("reports:brief_pdf", args=[number]), "printer"),
        ]
        next_step = "answer"

    return serve_record(request, _build_brief_staff_page(brief), actions, next_step=next_step, links=links)


@declare_page_access(verb=brief_actions.WRITE, post=True)
def serve_legacy_brief_action(request: Request, number: str, what: str) -> HttpResponse:
    """Serve a brief's remove-matter and publish actions at their old URLs."""
    brief = get_editable_brief_or_404(request, number)
    if what not in {"drop", "publish"}:
        raise Http404
    return serve_action(request, _build_brief_staff_page(brief), _build_brief_actions(request, brief)[what])
