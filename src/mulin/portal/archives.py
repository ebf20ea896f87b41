"""Staff pages for archives past their retention period: classes, disposal lists and approvals.

An `Appraisal` (鉴定) is one disposal list. It lists records that had expired at the moment when it was proposed,
so `Appraisal.until` is both the cut-off and the time of the proposal. An archive class is a `RetentionCategory`
with `archive` set; attributes and arguments named `kept` hold such a category.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, pgettext

from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.records import archive_disposal, retention, retention_laws
from mulin.core.records.desk import build_retention_columns
from mulin.core.records.models import Appraisal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    TimelineItem,
    serve_list,
    serve_record,
)

TITLE = gettext_lazy("到期档案")
MAX_PREVIEW_ROWS = 50


class DisposalReasonForm(forms.Form):
    """Form for the reason why expired archives may be destroyed."""

    reason = forms.CharField(
        label=gettext_lazy("鉴定意见"),
        max_length=archive_disposal.LONGEST_REASON,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=gettext_lazy("请写明鉴定范围和不再保存的理由"),
    )


class KeepArchivesForm(forms.Form):
    """Form for choosing the items on a disposal list that are to be kept."""

    names = forms.MultipleChoiceField(label=gettext_lazy("需保留的档案"), widget=forms.CheckboxSelectMultiple)

    def __init__(self, *args: Any, listed: list[str]) -> None:
        super().__init__(*args)
        self.fields["names"].choices = [(name, name) for name in listed]  # type: ignore[attr-defined]


def _describe_archive_disposal_state(appraisal: Appraisal) -> str:
    # `agreed` is None until a colleague has decided on the list.
    if appraisal.agreed is None:
        return _("待审批")
    if not appraisal.agreed:
        return _("已退回")
    return _("已销毁") if appraisal.ended_at else _("已批准，今晚销毁")


def _get_archive_class_title(appraisal: Appraisal) -> str:
    category = retention.find_retention_category(appraisal.kind)
    return str(category.title) if category else appraisal.kind


def _build_disposal_list_link_cell(appraisal: Appraisal) -> Cell:
    return Cell(_get_archive_class_title(appraisal), reverse("archives-list", args=[appraisal.uuid]))


@declare_page_access(verb=archive_disposal.VERB)
def list_archive_classes(request: Request) -> HttpResponse:
    """List the classes of archives with their retention periods, or the disposal lists."""
    today = to_local_date(timezone.now())
    archive_periods = [period for period in retention.list_retention_periods(on=today) if period.kept.archive]
    listing = Listing(
        title=TITLE,
        subtitle=_("到期档案须经一人鉴定、另一人批准后才会销毁。销毁清单永久保存。"),
        rows=archive_periods,
        views=[ListTab(_("各类档案")), ListTab(_("销毁清单"), "?view=lists")],
        columns=build_retention_columns("archives-class"),
        export=Export(NOBODY),
    )

    if request.GET.get("view") == "lists":
        columns = [
            Column(gettext_lazy("类别"), _build_disposal_list_link_cell),
            Column(gettext_lazy("日期"), lambda appraisal: to_local_date(appraisal.until), sort="until"),
            Column(gettext_lazy("件数"), "size", sort="size", numeric=True),
            Column(gettext_lazy("状态"), _describe_archive_disposal_state),
        ]
        listing = replace(listing, rows=Appraisal.objects.defer("listed").order_by("-pk"), columns=columns)

    return serve_list(request, listing, "workbench/list_with_provisions.html", {"provisions": retention_laws.ARCHIVES})


@declare_page_access(verb=archive_disposal.VERB, post=True)
def show_archive_class(request: Request, name: str) -> HttpResponse:
    """Show the expired records of one archive class, and propose their disposal for a colleague's approval."""
    category = retention.find_retention_category(name)
    now = timezone.now()
    if category is None or not category.archive:
        raise Http404

    expired_records = retention.list_expired_rows(category, now=now)
    expired_count = retention.count_expired_rows(expired_records)

    def propose_archive_disposal(form: DisposalReasonForm) -> str:
        appraisal = archive_disposal.create_disposal_list(
            kept=category, reason=form.cleaned_data["reason"], by=request.viewer, now=now
        )
        return reverse("archives-list", args=[appraisal.uuid])

    def build_context() -> dict[str, Any]:
        rule = retention.find_retention_rule(name, on=to_local_date(now))
        labels = {archive_disposal.get_disposal_list_label(expired) for expired in expired_records[:MAX_PREVIEW_ROWS]}
        return {
            "kept": category,
            "period": retention.RetentionPeriod(category, rule),
            "count": expired_count,
            "first": sorted(labels),
        }

    record = Record(
        title=category.title,
        url=request.path,
        parent=Link(TITLE, reverse("archives")),
        template="portal/archives_class.html",
        facts="records/kept_facts.html",
        default_post="ask",
        context=build_context,
    )

    limit_note = ""
    if expired_count > archive_disposal.MOST:
        limit_note = _("每份清单最多 %(most)s 件，其余请另行提请。") % {"most": archive_disposal.MOST}

    action = Action(
        _("提请销毁"),
        propose_archive_disposal,
        DisposalReasonForm,
        guard=partial(archive_disposal.require_no_open_disposal_list, category),
        offered=expired_count > 0,
        note=_("须经另一位同事批准后才会销毁。") + limit_note,
        success=_("已提请销毁，待另一位同事审批。"),
    )
    return serve_record(request, record, {"ask": action}, next_step="ask")


def _build_archive_disposal_timeline(appraisal: Appraisal) -> list[TimelineItem]:
    actor_names = get_public_actor_names([appraisal.asked_by, appraisal.decided_by])
    timeline = [
        TimelineItem(
            at=appraisal.until,
            title=pgettext("history", "提请销毁"),
            who=actor_names.get(appraisal.asked_by, ""),
            text=appraisal.reason,
            icon="clipboard-list",
        )
    ]
    if appraisal.agreed is not None:
        decision = pgettext("history", "批准销毁") if appraisal.agreed else pgettext("history", "退回")
        timeline.append(TimelineItem(appraisal.decided_at, decision, actor_names.get(appraisal.decided_by, "")))

    if appraisal.agreed and appraisal.ended_at:
        destroyed_text = ngettext("已销毁 %(n)s 件。", "已销毁 %(n)s 件。", appraisal.gone) % {"n": appraisal.gone}
        timeline.append(TimelineItem(appraisal.ended_at, destroyed_text, icon="trash-2"))

    return timeline[::-1]  # the latest first


@declare_page_access(verb=archive_disposal.VERB, post=True)
def show_archive_disposal_list(request: Request, uuid: UUID) -> HttpResponse:
    """Show one archive disposal list; anybody but its author may approve or reject it."""
    appraisal = get_object_or_404(Appraisal, uuid=uuid)
    by = request.viewer
    now = timezone.now()
    labels = archive_disposal.list_disposal_labels(appraisal)
    is_author = appraisal.asked_by == by.ref
    require_decidable = partial(archive_disposal.require_list_decidable, appraisal, by)

    def decide(*, agreed: bool) -> None:
        require_second_person(
            by,
            archive_disposal.VERB,
            "",
            is_barred=lambda viewer: viewer.ref == appraisal.asked_by,
            why=_("清单编制人不能自行审批，请由其他同事审批。"),
        )
        archive_disposal.decide_disposal_list(row=appraisal, agreed=agreed, by=by, now=now)

    actions = {
        "agree": Action(
            _("批准销毁"),
            lambda _form: decide(agreed=True),
            guard=require_decidable,
            note=_("批准后，清单所列档案将于今晚销毁，无法恢复。"),
            success=_("已批准，将于今晚销毁。"),
        ),
        "refuse": Action(
            _("退回清单"),
            lambda _form: decide(agreed=False),
            guard=require_decidable,
            note=_("清单所列档案全部保留，日后可重新提请。"),
            success=_("已退回，档案全部保留。"),
        ),
        "spare": Action(
            _("移出清单"),
            lambda form: archive_disposal.remove_from_disposal_list(
                row=appraisal, names=form.cleaned_data["names"], by=by, now=now
            ),
            partial(KeepArchivesForm, listed=labels),
            guard=partial(archive_disposal.require_list_editable, appraisal),
        ),
    }

    # The action of a POST that has no `do` field.
    if "spare" in request.POST:
        default_post = "spare"
    elif "agree" in request.POST:
        default_post = "agree"
    else:
        default_post = "refuse"

    record = Record(
        title=_("销毁清单：%(kind)s") % {"kind": _get_archive_class_title(appraisal)},
        url=request.path,
        parent=Link(TITLE, f"{reverse('archives')}?view=lists"),
        template="portal/archives_list.html",
        may_hand_over=appraisal.agreed is None and is_author,
        facts="portal/archives_listed.html",
        default_post=default_post,
        context=lambda: {
            "row": appraisal,
            "listed": labels,
            "own": is_author,
            "state": _describe_archive_disposal_state(appraisal),
            "history": _build_archive_disposal_timeline(appraisal),
        },
    )
    return serve_record(request, record, actions, next_step="agree")
