"""Staff pages for resident marks: reviewing one, and the list of those due for review."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.people.actions import marks as actions
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.desk.resident_record import build_person_action_page_header
from mulin.core.people.forms.tag_fields import build_mark_detail_fields, describe_mark_value
from mulin.core.people.models import SENSITIVE, Mark
from mulin.core.people.queries.mark_kinds import (
    get_resident_mark_kinds_by_code,
    list_visible_resident_mark_kinds,
)
from mulin.core.people.queries.marks import list_resident_marks_to_review
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    Link,
    Listing,
    build_due_cell,
    serve_action,
    serve_list,
)

REVIEW_PURPOSE = gettext_noop("核实登记的情况")
HOLDS = "holds"
ENDED = "ended"
WRONG = "wrong"


class MarkReviewForm(forms.Form):
    """The form for the result of reviewing a resident's tag: still true, ended or mistaken."""

    found = forms.ChoiceField(
        label=gettext_lazy("核实结果"),
        choices=[
            (HOLDS, gettext_lazy("仍然属实")),
            (ENDED, gettext_lazy("已结束（不填结束日期则记为昨天结束）")),
            (WRONG, gettext_lazy("登记有误，删除")),
        ],
        widget=forms.RadioSelect,
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields |= build_mark_detail_fields()
        self.fields["value"].help_text = _("如残疾等级“二级”。请勿填写病情。")


@declare_page_access(verb=SENSITIVE, post=True)
@never_cache
def review_resident_mark(request: Request, uuid: UUID) -> HttpResponse:
    """Confirm, correct, end or delete a tag on a resident's record."""
    viewer = request.viewer
    now = timezone.now()
    mark = gate.get_visible_or_404(
        Mark.objects.in_use().select_related("person__place__parent"), viewer, "list", uuid=uuid
    )
    kind = get_resident_mark_kinds_by_code()[mark.kind]
    today = to_local_date(now)
    authorize_sensitive_read([mark.person], field="marks", purpose=REVIEW_PURPOSE, viewer=viewer, now=now)

    def save_review_from_form(form: MarkReviewForm) -> None:
        data = dict(form.cleaned_data)
        outcome = data.pop("found")
        if outcome == WRONG:
            actions.delete_resident_mark(mark=mark, by=viewer, now=now)
            return

        if "value" not in form.changed_data:  # a telephone number was shown masked
            data["value"] = mark.value

        if outcome == ENDED:
            data["ends_on"] = data["ends_on"] or today - timedelta(days=1)
            require(data["ends_on"] <= today, _("结束日期未到。请修改日期，或选择“仍然属实”。"))
        else:
            has_ended = data["ends_on"] is not None and data["ends_on"] < today
            require(not has_ended, _("结束日期已过。如仍然属实，请清空或修改结束日期。"))

        actions.update_resident_mark(mark=mark, by=viewer, now=now, **data)

    initial = {"value": describe_mark_value(mark, kind), "starts_on": mark.starts_on, "ends_on": mark.ends_on}
    is_over = mark.ends_on is not None and mark.ends_on < today
    initial["found"] = ENDED if is_over else HOLDS
    note = _("保存后记为今天已核实，%(n)s 个月后再次提醒。已结束的标签不计入名单和统计。") % {"n": kind.months}

    action = Action(
        _("核实标签：%(name)s") % {"name": kind.title},
        save_review_from_form,
        partial(MarkReviewForm, initial=initial),
        note=note,
        button=_("保存"),
        edits=True,
    )
    subject = replace(build_person_action_page_header(mark.person, kind=kind), facts="people/mark_facts.html")
    return serve_action(request, subject, action)


@declare_page_access(verb=SENSITIVE, post=True)
@never_cache
def show_resident_marks_to_review(request: Request) -> HttpResponse:
    """List the residents' tags that are due for review, with a bulk action to confirm them."""
    viewer = request.viewer
    now = timezone.now()
    kinds = get_resident_mark_kinds_by_code()

    # The list shows who has which mark, so each displayed page is written to the access log.
    def log_resident_mark_access(rows: list[Mark]) -> list[Mark]:
        authorize_sensitive_read(
            (mark.person for mark in rows), field="marks", purpose=REVIEW_PURPOSE, viewer=viewer, now=now
        )
        return rows

    def build_confirm_marks_action(rows: list[Mark]) -> Action:
        return Action(
            _("确认仍然属实"),
            lambda _form: actions.confirm_resident_marks_still_true(marks=rows, by=viewer, now=now),
            note=_("所选标签将记为今天已由您核实。如情况有变，请逐个修改。"),
        )

    listing = Listing(
        title=gettext_lazy("待核实标签"),
        parent=Link(_("居民档案"), reverse("people:list")),
        rows=list_resident_marks_to_review(viewer, now).select_related("person__place").order_by("check_due_on", "pk"),
        filters=[
            ChoiceFilter(
                "kind", _("标签"), [(kind.code, kind.title) for kind in list_visible_resident_mark_kinds(viewer)]
            )
        ],
        columns=[
            Column(
                _("姓名"),
                lambda mark: Cell(
                    mark.person.name,
                    href=reverse("people:person", args=[mark.person.uuid]),
                    note=mark.person.place,
                ),
            ),
            Column(
                _("标签"),
                lambda mark: Cell(
                    kinds[mark.kind].title,
                    href=reverse("people:mark", args=[mark.uuid]),
                    note=describe_mark_value(mark, kinds[mark.kind]),
                ),
            ),
            Column(_("上次核实"), "checked_on"),
            Column(
                _("核实期限"), lambda mark: build_due_cell(mark.check_due_on, to_local_date(now)), sort="check_due_on"
            ),
            Column(_("电话"), lambda mark: build_call_cell(mark.person, viewer)),
        ],
        key="uuid",
        bulk={"confirm": BulkAction(_("确认仍然属实"), build_confirm_marks_action)},
        links=[Link(_("标签设置"), reverse("people:mark_kinds"), "wrench")],
        prepare=log_resident_mark_access,
        export=None,
        empty=_("暂无待核实的标签"),
    )
    return serve_list(request, listing)
