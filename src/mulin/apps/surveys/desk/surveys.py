"""Staff pages of surveys: the list, one survey's page, and the preview of its results."""

from __future__ import annotations

from functools import partial
from typing import Any, NamedTuple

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
from mulin.apps.surveys.desk.batches import build_batch_actions
from mulin.apps.surveys.desk.paper_entry import find_recent_questionnaire_batch
from mulin.apps.surveys.desk.record import OUTCOMES, STATES, TITLE, build_survey_link, get_staff_survey_or_404
from mulin.apps.surveys.desk.survey_actions import build_survey_actions
from mulin.apps.surveys.entry_text import ENTRY_TEXTS, describe_survey_entry
from mulin.apps.surveys.forms import NewSurveyForm, describe_survey_questions
from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries import sampling_frame
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.apps.surveys.queries.results import build_results_context, tally_own_papers
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.results import MIN_CELL_SIZE
from mulin.apps.surveys.table import build_survey_export_rows
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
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
    def create_draft_survey(form: NewSurveyForm) -> str:
        values = dict(form.cleaned_data)
        key = values.pop("key")
        questions = values.pop("questions")
        survey = lifecycle.create_survey(
            plan=SurveyPlan(**values), questions=questions, by=viewer, now=timezone.now(), key=key
        )
        return build_survey_link(survey).href

    def prepare_yearly_survey(_form: object) -> str:
        survey = yearly.prepare_yearly_survey(by=viewer, now=timezone.now())
        return build_survey_link(survey).href

    actions = {}
    # The path of a place below the sub-district has more than one slash.
    runs_surveys_everywhere = any(
        grant.verb == RUN_SURVEY_PERMISSION and grant.path.count("/") <= 1 for grant in viewer.grants
    )
    if runs_surveys_everywhere:
        actions["yearly"] = Action(
            _("发起一年一问"),
            prepare_yearly_survey,
            note=_(
                "在全辖区抽样调查居民的认同、参与、尊重和幸福感，题目固定。"
                "结果将在调查结束的次月自动发布到“我们离得有多近”。"
            ),
        )
    if viewer.can_somewhere(RUN_SURVEY_PERMISSION):
        actions["new"] = Action(
            _("新增问卷"),
            create_draft_survey,
            partial(
                NewSurveyForm,
                places=list_permitted_places(viewer, RUN_SURVEY_PERMISSION),
                initial={"opens_on": to_local_date(timezone.now())},
            ),
            note=_("先保存为草稿，居民不可见。开始调查前可以核对、增删题目。"),
            button=_("保存草稿"),
            icon="plus",
        )
    return actions


def _build_title_cell(survey: Survey) -> Cell:
    link = build_survey_link(survey)
    return Cell(link.label, link.href, note=survey.thread.number)


@declare_page_access(verb="voice.record", post=True)
def list_staff_surveys(request: Request) -> HttpResponse:
    """List the surveys that the viewer works with, or create one."""
    answer_count = Count("answers", filter=Q(answers__replaced_at=None))
    listing = Listing(
        title=TITLE,
        rows=survey_queries.list_visible_surveys(request.viewer, "desk").annotate(returned=answer_count),
        views=[ListTab(_("全部")), *(ListTab(str(cell.text), f"?state={code}") for code, cell in STATES.items())],
        filters=[
            SearchFilter(_("标题或编号"), ["title", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), [(code, str(cell.text)) for code, cell in STATES.items()]),
            DateFilter(_("截止日期"), "closes_on"),
        ],
        columns=[
            Column(pgettext_lazy("kind", "问卷"), _build_title_cell, sort="title"),
            Column(gettext_lazy("调查范围"), "place__title", sort="place_path"),
            Column(gettext_lazy("状态"), lambda survey: STATES[survey.state], sort="rank"),
            Column(gettext_lazy("已回收"), "returned", sort="returned", numeric=True),
            Column(gettext_lazy("开始日期"), "opens_on", sort="opens_on"),
            Column(gettext_lazy("截止日期"), "closes_on", sort="closes_on"),
        ],
        actions=_build_survey_list_actions(request.viewer),
        primary="new",
        default_post="yearly" if "yearly" in request.POST else "new",  # for older pages, which name no action
        export=Export(NOBODY, table=build_survey_export_rows),
        empty=_("暂无问卷"),
    )
    return serve_list(request, listing)


def _summarize_responses(survey: Survey) -> dict[str, Any]:
    """Return a survey's response counts by stratum, and by age beside the expected counts."""
    place_titles = {place.path: place.title for place in Place.objects.filter(kind__in=COMMUNITIES)}
    population_by_age: dict[str, int] = {}
    for figure in survey_queries.list_population_figures(survey):
        population_by_age[figure.age] = population_by_age.get(figure.age, 0) + figure.count

    answers_by_age = survey_queries.count_answers_by_age(survey)
    population = sum(population_by_age.values())
    answer_count = sum(answers_by_age.values())

    ages = []
    for age in rules.list_age_groups(survey.youngest, survey.oldest):
        expected_count = None
        if population:
            expected_count = answer_count * population_by_age.get(age, 0) // population
        ages.append((rules.format_age_group(age), answers_by_age.get(age, 0), expected_count))

    strata = [
        row | {"label": sampling_frame.format_stratum_label(row["stratum"], place_titles)}
        for row in survey_queries.count_outcomes_by_stratum(survey)
    ]
    return {
        "strata": strata,
        "ages": ages,
        "known": population and survey.counting == CountingUnit.PERSON,  # whether to show the expected counts
    }


class _Step(NamedTuple):
    name: str
    note: str
    is_done: bool


def _list_progress_steps(survey: Survey, question_count: int) -> list[tuple[str, str, str]]:
    """Return a survey's progress steps with their status; sampling is omitted if it runs without a sample."""
    has_begun = survey.state != Survey.State.DRAFT
    household_count = sum(survey.frame_counts.values())  # those drawn from; 0 until the sample is drawn
    is_over = survey.state in {Survey.State.CLOSED, Survey.State.PUBLISHED}

    questions_note = ""
    if question_count:
        questions_note = ngettext("%(n)d 道题", "%(n)d 道题", question_count) % {"n": question_count}
    steps = [_Step(_("设计题目"), questions_note, is_done=bool(question_count))]

    if household_count or not has_begun or (survey.seed and not is_over):
        announcement_note = format_short_date(survey.seed_on) if survey.seed_on else ""
        drawing_note = _("从 %(n)s 户中抽取") % {"n": household_count} if household_count else ""
        steps += [
            _Step(_("公布抽样办法"), announcement_note, is_done=bool(survey.seed)),
            _Step(_("次日抽样"), drawing_note, is_done=bool(household_count)),
        ]

    steps += [
        _Step(_("开始调查"), format_short_date(survey.opens_on), is_done=has_begun),
        _Step(_("结束回收"), format_short_date(survey.closes_on), is_done=is_over),
        _Step(_("公布结果"), note="", is_done=survey.state == Survey.State.PUBLISHED),
    ]

    marked_steps = []
    unfinished_status = "now"  # only the first step that is not done is the current one
    for name, note, is_done in steps:
        if is_done:
            marked_steps.append((name, note, "done"))
        else:
            marked_steps.append((name, note, unfinished_status))
            unfinished_status = "todo"
    return marked_steps


def _build_survey_timeline(survey: Survey) -> list[TimelineItem]:
    events = [
        (entry.at, *describe_survey_entry(entry))
        for entry in load_thread_entries(survey.thread)
        if entry.verb in ENTRY_TEXTS
    ]
    return [TimelineItem(at, title, text=text) for at, title, text in reversed(events)]


def _build_survey_staff_page(request: Request, survey: Survey) -> Record:
    viewer = request.viewer
    link = build_survey_link(survey)

    def build_context() -> dict[str, Any]:
        questions = survey_queries.list_localized_questions(survey)
        is_draft = survey.state == Survey.State.DRAFT
        is_open = survey.state == Survey.State.OPEN
        context = {
            "survey": survey,
            "state": STATES[survey.state],
            "steps": _list_progress_steps(survey, len(questions)),
            "questions": describe_survey_questions(questions),
            "history": _build_survey_timeline(survey),
            "runs": viewer.can(RUN_SURVEY_PERMISSION, survey.place_path),
            "draft": is_draft,
            "open": is_open,
            "going": find_recent_questionnaire_batch(viewer, survey) if is_open else None,  # the batch to carry on with
            "back_until": survey_queries.find_reopen_deadline(survey, timezone.now()),
            "awaits_publication": survey_queries.awaits_publication(survey),
            "outcomes": OUTCOMES,
            "least": MIN_CELL_SIZE,
        }
        if not is_draft:
            context["counts"] = survey_queries.count_survey_responses(survey)
            context["own_tallies"] = tally_own_papers(survey, viewer)
            context |= _summarize_responses(survey)
        return context

    return Record(
        title=link.label,
        number=survey.thread.number,
        url=link.href,
        parent=Link(TITLE, reverse("surveys:list_desk")),
        template="surveys/desk.html",
        facts="surveys/facts.html",
        context=build_context,
        default_post="add",
        group_post=survey.thread.number if survey.thread.public else "",
    )


def _build_survey_links(survey: Survey, *, runs: bool) -> dict[str, Link]:
    """Return the links of a survey's page by URL name; `runs` says whether the viewer runs the survey."""
    state = survey.state
    is_published = state == Survey.State.PUBLISHED
    links = {}

    def add_link(url_name: str, label: str, icon: str) -> None:
        links[url_name] = Link(label, reverse(f"surveys:{url_name}", args=[survey.thread.number]), icon)

    if runs and state in {Survey.State.DRAFT, Survey.State.OPEN}:
        add_link("sample", _("抽样"), icon="list-checks")
    if survey.frame_counts or state == Survey.State.OPEN:
        add_link("doors", _("样本户和打印问卷"), icon="door-open")
    if state != Survey.State.DRAFT:
        public_page_label = _("查看结果") if is_published else _("预览公开页面")
        add_link("words", _("居民留言"), icon="message-circle-heart")
        add_link("survey", public_page_label, icon="eye")
    if runs and is_published:
        add_link("csv", _("结果 CSV"), icon="download")
        add_link("codebook", _("CSV 字段说明"), icon="download")
    return links


def _choose_next_step_of_draft(survey: Survey, links: dict[str, Link]) -> str | Link:
    if not survey_queries.list_survey_questions(survey):
        return "add"
    return "open" if survey.frame_counts else links["sample"]


def _choose_next_step(survey: Survey, actions: dict[str, Action], links: dict[str, Link]) -> str | Link:
    """Choose a survey page's primary button; a running survey shows the one for entering paper forms instead."""
    if survey.state == Survey.State.PUBLISHED:
        return links["survey"]
    if not actions:  # the viewer does not run the survey
        return ""
    if survey.state == Survey.State.DRAFT:
        return _choose_next_step_of_draft(survey, links)
    if survey.state == Survey.State.OPEN:
        return "close" if survey.closes_on < to_local_date(timezone.now()) else ""

    # The survey is closed. Its results can be published once the closing can no longer be undone.
    if actions["publish"].is_offered:
        return Link(_("预览结果"), reverse("surveys:preview", args=[survey.thread.number]), "eye")

    return "final"  # the action that makes the closing final at once


@declare_page_access(verb="voice.record", post=True)
def show_survey_record(request: Request, number: str) -> HttpResponse:
    """Show a survey's staff page, or serve one of its actions."""
    survey = get_staff_survey_or_404(request, number)
    runs_survey = request.viewer.can(RUN_SURVEY_PERMISSION, survey.place_path)
    actions = build_survey_actions(request, survey) if runs_survey else {}
    links = _build_survey_links(survey, runs=runs_survey)
    next_step = _choose_next_step(survey, actions, links)
    actions = build_batch_actions(request, survey) | actions
    return serve_record(
        request, _build_survey_staff_page(request, survey), actions, next_step=next_step, links=links.values()
    )


@declare_page_access(verb=RUN_SURVEY_PERMISSION, post=True)
def serve_survey_action(request: Request, number: str, what: str) -> HttpResponse:
    """Serve a survey's actions that have no form fields at their legacy URLs."""
    survey = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, survey)
    if what not in ACTIONS_WITHOUT_FIELDS:
        raise Http404
    if request.method != "POST":
        query = urlencode({**request.GET.dict(), "do": what})
        return redirect(f"{build_survey_link(survey).href}?{query}")

    record = _build_survey_staff_page(request, survey)
    action = build_survey_actions(request, survey)[what]
    return serve_action(request, record, action)


@declare_page_access(verb=RUN_SURVEY_PERMISSION, post=True)
def edit_survey(request: Request, number: str) -> HttpResponse:
    """Edit a draft survey's plan, or an open survey's closing day or the wording of one question."""
    survey = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, survey)
    question = request.POST.get("question") or request.GET.get("question")
    if survey.state == Survey.State.DRAFT:
        action_name = "edit"
    elif question:
        action_name = "wording"
    else:
        action_name = "extend"

    action = build_survey_actions(request, survey)[action_name]
    if not action.is_offered:
        return redirect(build_survey_link(survey).href)
    return serve_action(request, _build_survey_staff_page(request, survey), action)


@declare_page_access(verb=RUN_SURVEY_PERMISSION)
def preview_survey_results(request: Request, number: str) -> HttpResponse:
    """Show a closed survey's results as they will be published, to those who run it."""
    survey = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, survey)
    if survey.state == Survey.State.CLOSED and not survey_queries.find_reopen_deadline(survey, timezone.now()):
        with refusal_as_message(request):
            survey.results = canon.to_canonical_json(survey_queries.compute_survey_results(survey))  # not saved
            return render(request, "surveys/preview.html", {"survey": survey, **build_results_context(survey)})
    return redirect("surveys:desk", number=survey.thread.number)
