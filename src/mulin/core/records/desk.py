"""The administrator's pages on data retention: each category of data, and what would be deleted tonight."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django import forms
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.records import retention, retention_laws
from mulin.core.records.models import RetentionRule
from mulin.core.web.pages import Request, declare_page_access, may_open_url
from mulin.core.workbench import (
    Action,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    Record,
    SearchFilter,
    TimelineItem,
    render_action,
    serve_list,
    serve_record,
)

TITLE = gettext_lazy("资料保存期限")
ROWS = 25


class RetentionRuleForm(forms.Form):
    """A form for a retention period: its days, its start date and its legal or local basis."""

    days = WholeNumberField(label=gettext_lazy("保存天数"), min_value=1, max_value=retention.LONGEST)
    starts_on = DayField(label=gettext_lazy("开始日期"))
    source = forms.CharField(
        label=gettext_lazy("依据"), max_length=200, help_text=gettext_lazy("规定名称，或作出决定的人员和会议")
    )


def build_retention_basis_cell(period: retention.RetentionPeriod) -> Cell:
    """Return the table cell with the basis of a retention period and its legal minimum."""
    category = period.kept
    minimum_note = ""
    if category.floor:  # the fewest days that a law demands
        minimum_note = _("至少 %(days)s 天：%(law)s") % {"days": category.floor, "law": category.floor_source}
    return Cell(period.source, note=minimum_note)


def build_retention_columns(url_name: str) -> list[Column]:
    """Return the columns of a list of retention periods; each category links to the URL `url_name`."""
    return [
        Column(
            gettext_lazy("类别"), lambda period: Cell(period.kept.title, reverse(url_name, args=[period.kept.name]))
        ),
        Column(gettext_lazy("保存期限"), "span", sort="days"),
        Column(gettext_lazy("依据"), build_retention_basis_cell, wraps=True),
    ]


@declare_page_access(verb="system.run")
def list_retention_categories(request: Request) -> HttpResponse:
    """List every category of data with its current retention period."""
    archives_url = reverse("archives")
    listing = Listing(
        title=TITLE,
        subtitle=_("到期资料每晚自动删除；销毁档案须经两人办理。保存期限不得低于法定最短期限。"),
        rows=list(retention.list_retention_periods(on=to_local_date(timezone.now()))),
        filters=[SearchFilter(_("类别"), ["kept__title"], storable=True)],
        columns=build_retention_columns("records:kept"),
        export=Export(NOBODY),
        links=[Link(_("到期档案"), archives_url)] if may_open_url(archives_url, request.viewer) else [],
    )
    return serve_list(request, listing, "workbench/list_with_provisions.html", {"provisions": retention_laws.RETENTION})


def _build_rule_timeline_item(rule: RetentionRule) -> TimelineItem:
    title = ngettext("保存 %(n)s 天", "保存 %(n)s 天", rule.days) % {"n": rule.days}
    return TimelineItem(rule.starts_on, title, text=rule.source, icon="history")


def _build_category_page(
    request: Request, period: retention.RetentionPeriod, now: datetime, preview: dict[str, int]
) -> Record:
    """Build a category's page; `preview` has the `days` that were tried out and the `count` they would delete."""
    category = period.kept
    rules = RetentionRule.objects.filter(kind=category.name).order_by("-starts_on", "-pk")[:ROWS]
    return Record(
        title=category.title,
        url=request.path,
        parent=Link(TITLE, reverse("records:retention")),
        template="records/kept.html",
        facts="records/kept_facts.html",
        default_post="change",
        context=lambda: {
            "kept": category,
            "period": period,
            "provisions": retention_laws.ARCHIVES if category.archive else (),
            "tonight": retention.count_expired_rows(retention.list_expired_rows(category, now=now)),
            "history": [_build_rule_timeline_item(rule) for rule in rules],
            "tried": preview,
        },
    )


@declare_page_access(verb="system.run", post=True)
def edit_retention_period(request: Request, name: str) -> HttpResponse:
    """Show a data category with what would be deleted tonight, and preview or change its retention period."""
    category = retention.find_retention_category(name)
    if category is None:
        raise Http404

    now = timezone.now()
    period = retention.RetentionPeriod(category, retention.find_retention_rule(name, on=to_local_date(now)))
    action = Action(
        _("修改保存期限"),
        lambda form: retention.create_retention_rule(kept=category, by=request.viewer, now=now, **form.cleaned_data),
        partial(RetentionRuleForm, initial={"days": period.days, "starts_on": to_local_date(now)}),
        note="" if category.archive else _("超过保存期限的资料将在夜间自动删除，无法恢复。"),
        fields="records/kept_form.html",
        edits=True,
    )

    if "try" in request.POST:  # the form's second button, which only counts what the period would delete
        form = RetentionRuleForm(request.POST)
        if form.is_valid():
            days = form.cleaned_data["days"]
            count = retention.count_expired_rows(retention.list_expired_rows(category, now=now, days=days))
            record = _build_category_page(request, period, now, preview={"days": days, "count": count})
            return render_action(request, record, action, "change", form)

    record = _build_category_page(request, period, now, preview={})
    return serve_record(request, record, {"change": action}, next_step="change")
