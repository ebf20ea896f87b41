"""Staff pages of surveys: the list, one survey's page, and the preview of its results."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db.models import Count, Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, pgettext_lazy

from mulin import canon
from mulin.apps.surveys.actions import lifecycle, yearly
from mulin.apps.surveys.actions.lifecycle import RUN_SURVEY_PERMISSION, SurveyPlan
from mulin.apps.surveys.desk.paper_entry import find_recent_questionnaire_batch
from mulin.apps.surveys.desk.record import OUTCOMES, STATES, TITLE, build_survey_link, get_staff_survey_or_404
from mulin.apps.surveys.desk.survey_actions import build_survey_actions
from mulin.apps.surveys.entry_text import ENTRY_TEXTS, describe_survey_entry
from mulin.apps.surveys.forms import SurveyPlanForm, describe_survey_questions
from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries import sampling_frame
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.queries.results import build_results_context
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.results import MIN_CELL_SIZE
from mulin.apps.surveys.table import build_survey_export_rows
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.i18n.language import format_short_date
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES, list_permitted_places
from mulin.core.records.writing import load_thread_entries
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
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

ACTIONS_WITHOUT_FIELDS = ("open", "close", "back", "final", "publish", "remove", "earlier")  # also served at do/<what>/


def _build_survey_list_actions(viewer: Viewer) -> dict[str, Action]:
    def create_draft_survey(form: SurveyPlanForm) -> str:
        data = dict(form.cleaned_data)
        key = data.pop("key")
        return build_survey_link(
            lifecycle.create_survey(plan=SurveyPlan(**data), by=viewer, now=timezone.now(), key=key)
        ).href

    actions = {}
    if any(grant.verb == RUN_SURVEY_PERMISSION and grant.path.count("/") <= 1 for grant in viewer.grants):
        actions["yearly"] = Action(
            _("发起一年一问"),
            lambda _form: build_survey_link(yearly.prepare_yearly_survey(by=viewer, now=timezone.now())).href,
            note=_(
                "使用关于认同、参与、尊重、幸福的固定题目，在全辖区抽样调查。"
                "结果于调查结束次月自动发布到“我们离得有多近”。"
            ),
        )
    if viewer.can_somewhere(RUN_SURVEY_PERMISSION):
        actions["new"] = Action(
            _("新增问卷"),
            create_draft_survey,
            partial(
                SurveyPlanForm,
                places=list_permitted_places(viewer, RUN_SURVEY_PERMISSION),
                initial={"opens_on": to_local_date(timezone.now())},
            ),
            note=_("先保存为草稿，居民不可见。下一步添加题目。"),
            button=_("保存草稿"),
            icon="plus",
        )
    return actions


@declare_page_access(verb="voice.record", post=True)
def list_staff_surveys(request: Request) -> HttpResponse:
    """List the surveys that the viewer works with, or create one."""
    returned = Count("answers", filter=Q(answers__replaced_at=None))
    listing = Listing(
        title=TITLE,
        rows=survey_queries.list_visible_surveys(request.viewer, "desk").annotate(returned=returned),
        views=[ListTab(_("全部")), *(ListTab(str(cell.text), f"?state={code}") for code, cell in STATES.items())],
        filters=[
            SearchFilter(_("标题或编号"), ["title", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), [(code, str(cell.text)) for code, cell in STATES.items()]),
            DateFilter(_("截止日期"), "closes_on"),
        ],
        columns=[
            Column(
                pgettext_lazy("kind", "问卷"),
                lambda row: Cell(build_survey_link(row).label, build_survey_link(row).href, row.thread.number),
                sort="title",
            ),
            Column(gettext_lazy("调查范围"), "place__title", sort="place_path"),
            Column(gettext_lazy("状态"), lambda row: STATES[row.state], sort="rank"),
            Column(gettext_lazy("已回收"), "returned", sort="returned", numeric=True),
            Column(gettext_lazy("开始日期"), "opens_on", sort="opens_on"),
            Column(gettext_lazy("截止日期"), "closes_on", sort="closes_on"),
        ],
        actions=_build_survey_list_actions(request.viewer),
        primary="new",
        default_post="yearly" if "yearly" in request.POST else "new",
        export=Export(NOBODY, table=build_survey_export_rows),
        empty=_("暂无问卷"),
    )
    return serve_list(request, listing)


def _summarize_responses(one: Survey) -> dict[str, Any]:
    """Return a survey's response counts by stratum, and by age beside the expected counts."""
    names = {place.path: place.title for place in Place.objects.filter(kind__in=COMMUNITIES)}
    people: dict[str, int] = {}
    for figure in survey_queries.list_population_figures(one):
        people[figure.age] = people.get(figure.age, 0) + figure.count
    answered = survey_queries.count_answers_by_age(one)
    whole = sum(people.values())
    total = sum(answered.values())
    ages = [
        (rules.format_age_group(age), answered.get(age, 0), total * people.get(age, 0) // whole if whole else None)
        for age in rules.list_age_groups(one.youngest, one.oldest)
    ]
    strata = [
        row | {"label": sampling_frame.format_stratum_label(row["stratum"], names)}
        for row in survey_queries.count_outcomes_by_stratum(one)
    ]
    return {
        "strata": strata,
        "ages": ages,
        "known": whole and one.counting == CountingUnit.PERSON,
    }


def _list_progress_steps(one: Survey, questions: int) -> list[tuple[str, str, str]]:
    """Return a survey's progress steps with their status; sampling is omitted if it closed without a sample."""
    begun = one.state != Survey.State.DRAFT
    drawn = sum(one.frame_counts.values())
    over = one.state in {Survey.State.CLOSED, Survey.State.PUBLISHED}
    day = one.seed_on
    told = ngettext("%(n)d 道题", "%(n)d 道题", questions) % {"n": questions} if questions else ""
    way = [(_("设计题目"), told, bool(questions))]
    if drawn or not over:
        way += [
            (_("公布抽样办法"), format_short_date(day) if day else "", bool(one.seed)),
            (_("次日抽样"), _("从 %(n)s 户中抽取") % {"n": drawn} if drawn else "", bool(drawn)),
        ]
    way += [
        (_("开始调查"), format_short_date(one.opens_on), begun),
        (_("结束回收"), format_short_date(one.closes_on), over),
        (_("公布结果"), "", one.state == Survey.State.PUBLISHED),
    ]
    now = next((place for place, (_name, _note, done) in enumerate(way) if not done), len(way))
    return [
        (name, note, "done" if done else "now" if place == now else "todo")
        for place, (name, note, done) in enumerate(way)
    ]


def _build_survey_timeline(one: Survey) -> list[TimelineItem]:
    told = [
        (line.at, *describe_survey_entry(line)) for line in load_thread_entries(one.thread) if line.verb in ENTRY_TEXTS
    ]
    return [TimelineItem(at, title, text=text) for at, title, text in reversed(told)]


def _build_survey_staff_page(request: Request, one: Survey) -> Record:
    viewer = request.viewer
    link = build_survey_link(one)

    def build_context() -> dict[str, Any]:
        questions = survey_queries.list_localized_questions(one)
        draft = one.state == Survey.State.DRAFT
        return {
            "survey": one,
            "state": STATES[one.state],
            "steps": _list_progress_steps(one, len(questions)),
            "questions": describe_survey_questions(questions),
            "history": _build_survey_timeline(one),
            "runs": viewer.can(RUN_SURVEY_PERMISSION, one.place_path),
            "draft": draft,
            "open": one.state == Survey.State.OPEN,
            "going": find_recent_questionnaire_batch(viewer, one) if one.state == Survey.State.OPEN else None,
            "back_until": survey_queries.find_reopen_deadline(one, timezone.now()),
            "outcomes": OUTCOMES,
            "least": MIN_CELL_SIZE,
            **({} if draft else {"counts": survey_queries.count_survey_responses(one), **_summarize_responses(one)}),
        }

    return Record(
        title=link.label,
        number=one.thread.number,
        url=link.href,
        parent=Link(TITLE, reverse("surveys:list_desk")),
        template="surveys/desk.html",
        facts="surveys/facts.html",
        context=build_context,
        default_post="add",
        group_post=one.thread.number if one.thread.public else "",
    )


def _build_survey_links(one: Survey, *, runs: bool) -> dict[str, Link]:
    state = one.state
    published = one.state == Survey.State.PUBLISHED
    offered = {
        "sample": (runs and state in {Survey.State.DRAFT, Survey.State.OPEN}, _("抽样"), "list-checks"),
        "doors": (bool(one.frame_counts) or state == Survey.State.OPEN, _("样本户和打印问卷"), "door-open"),
        "words": (state != Survey.State.DRAFT, _("居民留言"), "message-circle-heart"),
        "survey": (state != Survey.State.DRAFT, _("查看结果") if published else _("预览公开页面"), "eye"),
        "csv": (runs and published, _("结果 CSV"), "download"),
        "codebook": (runs and published, _("CSV 字段说明"), "download"),
    }
    return {
        name: Link(label, reverse(f"surveys:{name}", args=[one.thread.number]), icon)
        for name, (shown, label, icon) in offered.items()
        if shown
    }


def _choose_next_step(one: Survey, actions: dict[str, Action], links: dict[str, Link]) -> str | Link:
    """Choose a survey page's primary button; a running survey shows the one for entering paper forms instead."""
    if one.state == Survey.State.PUBLISHED:
        return links["survey"]
    if not actions:
        return ""
    if one.state == Survey.State.DRAFT:
        return "add" if not actions["open"].offered else "open" if one.frame_counts else links["sample"]
    if one.state == Survey.State.OPEN:
        return "close" if one.closes_on < to_local_date(timezone.now()) else ""
    if actions["publish"].offered:
        return Link(_("预览结果"), reverse("surveys:preview", args=[one.thread.number]), "eye")
    return "final"


@declare_page_access(verb="voice.record", post=True)
def show_survey_record(request: Request, number: str) -> HttpResponse:
    """Show a survey's staff page, or serve one of its actions."""
    one = get_staff_survey_or_404(request, number)
    runs = request.viewer.can(RUN_SURVEY_PERMISSION, one.place_path)
    actions = build_survey_actions(request, one) if runs else {}
    links = _build_survey_links(one, runs=runs)
    next_step = _choose_next_step(one, actions, links)
    return serve_record(
        request, _build_survey_staff_page(request, one), actions, next_step=next_step, links=links.values()
    )


@declare_page_access(verb=RUN_SURVEY_PERMISSION, post=True)
def serve_survey_action(request: Request, number: str, what: str) -> HttpResponse:
    """Serve a survey's actions that have no form fields at their legacy URLs."""
    one = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, one)
    if what not in ACTIONS_WITHOUT_FIELDS:
        raise Http404
    if request.method != "POST":
        return redirect(f"{build_survey_link(one).href}?{urlencode({**request.GET.dict(), 'do': what})}")
    return serve_action(request, _build_survey_staff_page(request, one), build_survey_actions(request, one)[what])


@declare_page_access(verb=RUN_SURVEY_PERMISSION, post=True)
def edit_survey(request: Request, number: str) -> HttpResponse:
    """Edit a draft survey's plan, or an open survey's closing day or the wording of one question."""
    one = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, one)
    question = request.POST.get("question") or request.GET.get("question")
    name = "edit" if one.state == Survey.State.DRAFT else "wording" if question else "extend"
    action = build_survey_actions(request, one)[name]
    return (
        serve_action(request, _build_survey_staff_page(request, one), action)
        if action.offered
        else redirect(build_survey_link(one).href)
    )


@declare_page_access(verb=RUN_SURVEY_PERMISSION)
def preview_survey_results(request: Request, number: str) -> HttpResponse:
    """Show a closed survey's results as they will be published, to those who run it."""
    one = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, one)
    if one.state == Survey.State.CLOSED and not survey_queries.find_reopen_deadline(one, timezone.now()):
        with refusal_as_message(request):
            one.results = canon.to_canonical_json(survey_queries.compute_survey_results(one))  # not saved
            return render(request, "surveys/preview.html", {"survey": one, **build_results_context(one)})
    return redirect("surveys:desk", number=one.thread.number)
