"""Staff pages for a survey's sample and population figures, and downloads of its published results."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.apps.surveys.actions import population, sampling
from mulin.apps.surveys.actions.lifecycle import RUN_SURVEY_PERMISSION
from mulin.apps.surveys.desk.record import build_survey_link, get_staff_survey_or_404
from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries import export, sampling_frame
from mulin.apps.surveys.queries import surveys as survey_queries
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.places.queries import list_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record


class SamplingMethodForm(forms.Form):
    """The form for a sample's seed, size and allocation to strata."""

    seed = forms.CharField(
        label=gettext_lazy("抽样口令"),
        max_length=120,
        help_text=gettext_lazy("任意填写一句话。公布后，系统用这句话和当日校验码随机抽样"),
    )
    total = WholeNumberField(
        label=gettext_lazy("样本量（户）"),
        min_value=1,
        max_value=sampling.MAX_SAMPLE_SIZE,
        help_text=gettext_lazy(
            "回收 100 份时误差约 ±10 个百分点，400 份时约 ±5 个百分点。部分住户可能不作答，建议适当多抽"
        ),
    )
    fixed = forms.BooleanField(label=gettext_lazy("各处等量抽取（不勾选则按户数分配）"), required=False)


class PopulationFiguresForm(forms.Form):
    """The form for pasting known population figures."""

    rows = forms.CharField(
        label=gettext_lazy("人口数和户数（每行一条：社区代号 年龄段 人数，或 社区代号 户 户数）"),
        widget=forms.Textarea(attrs={"rows": 8}),
        max_length=20_000,
        help_text=gettext_lazy("如 GH 60-74 812、GH 户 1200；年龄段为 18-34、35-59、60-74、75+"),
    )
    starts_on = DayField(label=gettext_lazy("统计日期"))
    source = forms.CharField(label=gettext_lazy("数据来源"), max_length=200)


def _build_population_table(survey: Survey) -> dict[str, Any]:
    """Tabulate the population figures used for weighting, by community and age group, with their sources."""
    figures = survey_queries.list_population_figures(survey)
    places = {place.path: place for place in list_communities(ended=True)}
    counts_by_place: dict[str, dict[str, int]] = {}
    for figure in figures:
        counts_by_place.setdefault(figure.place_path, {})[figure.age] = figure.count

    ages = sorted({figure.age for figure in figures})
    rows = []
    for path, counts_by_age in counts_by_place.items():
        cells = [(age or _("户数"), counts_by_age.get(age)) for age in ages]  # a household figure has no age group
        rows.append((places.get(path), path, cells))

    return {
        "heads": ages if survey.counting == CountingUnit.PERSON else [_("户数")],
        "rows": rows,
        "sources": list(dict.fromkeys((figure.source, figure.starts_on) for figure in figures)),
    }


def _build_sampling_actions(request: Request, survey: Survey) -> dict[str, Action]:
    number = survey.thread.number
    by = request.viewer
    now = timezone.now()
    require_undrawn = partial(sampling.require_sample_undrawn, survey)

    def run_sampling(draw_sample: Callable[..., int], _form: object) -> str:
        drawn_count = draw_sample(number=number, by=by, now=now)
        messages.success(request, ngettext("已抽取 %(n)s 户。", "已抽取 %(n)s 户。", drawn_count) % {"n": drawn_count})
        return reverse("surveys:doors", args=[number])

    return {
        "announce": Action(
            _("重新公布抽样办法") if survey.seed else _("公布抽样办法"),
            lambda form: sampling.announce_sampling_method(number=number, **form.cleaned_data, by=by, now=now),
            SamplingMethodForm,
            guard=partial(sampling.require_method_announceable, survey),
            note=_("抽样办法记入公开台账，次日才能抽样。"),
            success=_("已公布，请明天抽样。"),
        ),
        "draw": Action(
            _("按公布的办法抽样"),
            partial(run_sampling, sampling.draw_survey_sample),
            guard=partial(sampling.require_sample_drawable, survey),
            offered=survey.seed_on != to_local_date(now),  # the draw uses that day's code, which is sealed at night
            note=_("抽样后名单不能更换。"),
            success="",
        ),
        "all": Action(
            _("调查全部住户"),
            partial(run_sampling, sampling.invite_all_households),
            guard=require_undrawn,
            offered=not survey.seed,
            note=_("不抽样，今天就能开始；名单确定后不能更换。"),
            success="",
        ),
        "figures": Action(
            _("录入人口数和户数"),
            lambda form: population.set_population_figures(
                within=survey.place_path, **form.cleaned_data, by=by, now=now
            ),
            PopulationFiguresForm,
            note=_("答卷将按这些数据加权，数据来源随结果公布。"),
            button=_("保存"),
        ),
    }


@declare_page_access(verb=RUN_SURVEY_PERMISSION, post=True)
def show_survey_sample(request: Request, number: str) -> HttpResponse:
    """Show the state of a survey's sample, or serve one of the sampling actions."""
    survey = get_staff_survey_or_404(request, number)
    gate.require_permission(request.viewer, RUN_SURVEY_PERMISSION, survey)
    actions = _build_sampling_actions(request, survey)

    # Older pages post here without naming an action, so it is told from their fields.
    default_post = request.POST.get("what")
    if not default_post:
        default_post = "announce" if "seed" in request.POST else "figures"

    def build_context() -> dict[str, Any]:
        sample_size = sum(sampling_frame.get_stratum_sample_sizes(survey).values())
        return {
            "survey": survey,
            "sizes": sample_size,
            "sealed": actions["draw"].is_offered,  # the day of the announcement is over, so the sample can be drawn
            "whole": sampling_frame.count_eligible_households(survey),
            "known": _build_population_table(survey),
            "people": survey.counting == CountingUnit.PERSON,
        }

    record = Record(
        title=_("抽样"),
        url=request.path,
        parent=build_survey_link(survey),
        template="surveys/sample.html",
        facts="surveys/sample_facts.html",
        context=build_context,
        default_post=default_post,
    )

    next_step: str | Link
    if survey.frame_counts:
        next_step = Link(_("查看样本户"), reverse("surveys:doors", args=[number]))
    else:
        next_step = "draw" if survey.seed else "announce"
    return serve_record(request, record, actions, next_step=next_step)


@declare_page_access(verb=RUN_SURVEY_PERMISSION)
def download_results_csv(request: Request, number: str) -> HttpResponse:
    """Serve a survey's published results as CSV, without the figures that the page suppresses."""
    survey = get_staff_survey_or_404(request, number, "export")
    response = HttpResponse(build_csv(export.build_results_csv_rows(survey)), content_type="text/csv; charset=utf-8")
    return mark_as_download(response, f"{survey.thread.number}.csv", discloses=NOBODY)


@declare_page_access(verb=RUN_SURVEY_PERMISSION)
def download_results_codebook(request: Request, number: str) -> HttpResponse:
    """Serve the codebook that explains the columns of a survey's CSV."""
    survey = get_staff_survey_or_404(request, number, "export")
    response = HttpResponse(export.format_results_codebook(survey), content_type="text/markdown; charset=utf-8")
    return mark_as_download(response, f"{survey.thread.number}-codebook.md", discloses=NOBODY)
