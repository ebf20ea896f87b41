"""Staff pages that edit a resident's personal details and identity number, and reveal the number."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField
from mulin.core.gate import Viewer
from mulin.core.parsing.identity_numbers import parse_identity_number
from mulin.core.people import journal
from mulin.core.people.actions import personal_details as actions
from mulin.core.people.actions.marks import LONGEST_VALUE, set_resident_column
from mulin.core.people.desk.journal import report_overtaken_edit
from mulin.core.people.desk.resident_record import (
    build_person_action_page_header,
    get_person_or_404,
    render_person_record,
)
from mulin.core.people.facts import Fact, FactType, list_detail_facts
from mulin.core.people.facts.details import get_column_length
from mulin.core.people.models import SENSITIVE, Edit, IdentityNumber, MarkKind, Person
from mulin.core.people.queries.identity_numbers import read_identity_numbers
from mulin.core.people.queries.mark_kinds import list_mark_kinds_for_places
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.queries.personal_details import may_see_detail, read_recorded_details
from mulin.core.people.queries.sensitive_reads import may_see_sensitive_data
from mulin.core.people.rules.choices import HukouArea
from mulin.core.people.rules.phone import mask_phone
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import FieldRefusal, Refusal, catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action

_UNKNOWN = ("", gettext_lazy("不详"))


class _HukouKindField(forms.ChoiceField):
    """The field for 户籍类别, which also accepts the rural or urban that older forms sent under its name."""

    def valid_value(self, value: str) -> bool:
        """Accept one of the choices, or rural or urban."""
        return value in HukouArea.values or super().valid_value(value)


def _build_detail_field(fact: Fact) -> forms.Field:
    label = str(fact.label)
    if fact.type is FactType.DAY:
        return DayField(label=label, required=False)
    if fact.type is FactType.CHOICE:
        choices = [(choice.code, choice.label) for choice in fact.choices]
        field_class = _HukouKindField if fact.column == "hukou_kind" else forms.ChoiceField
        return field_class(label=label, choices=[_UNKNOWN, *choices], required=False)
    return forms.CharField(label=label, max_length=get_column_length(fact.column), required=False)


def _get_column_field_name(kind: MarkKind) -> str:
    return f"column-{kind.code}"


class PersonalDetailsForm(forms.Form):
    """The form for a resident's optional details and the roll's columns; a stored telephone number is masked."""

    on = ActDayField(label=gettext_lazy("变动日期"))
    despite_number = forms.BooleanField(
        label=gettext_lazy("已核对，虽与身份证号不一致，仍按所填内容保存"), required=False, widget=forms.HiddenInput
    )
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(self, *args: Any, details: list[Fact], kinds: list[MarkKind], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        columns = {
            _get_column_field_name(kind): forms.CharField(label=kind.title, max_length=LONGEST_VALUE, required=False)
            for kind in kinds
        }
        detail_fields = {fact.column: _build_detail_field(fact) for fact in details}
        self.fields = detail_fields | columns | self.fields


def _read_column_texts(person: Person, kinds: list[MarkKind], viewer: Viewer, now: datetime) -> dict[str, str]:
    """Return the initial values of the fields of a resident's columns."""
    values = read_column_values([person], kinds, viewer=viewer, now=now)[person.pk]
    texts = {}
    for kind in kinds:
        value = values.get(kind.code, "")
        texts[_get_column_field_name(kind)] = mask_phone(value) if kind.type == MarkKind.Type.PHONE else value
    return texts


def _save_changed_columns(form: PersonalDetailsForm, person: Person, kinds: list[MarkKind], viewer: Viewer) -> None:
    for kind in kinds:
        name = _get_column_field_name(kind)
        if name in form.data and name in form.changed_data:
            with catch_refusal() as attempt:
                value = form.cleaned_data[name]
                set_resident_column(person=person, kind=kind.code, value=value, by=viewer, now=timezone.now())
            if attempt.refusal:
                raise FieldRefusal(name, attempt.why)


class IdentityNumberForm(forms.Form):
    """The form for an identity number; it asks which is right only if the number and the record disagree."""

    number = forms.CharField(
        label=gettext_lazy("身份证号"), max_length=40, widget=forms.TextInput(attrs={"autocomplete": "off"})
    )
    right = forms.ChoiceField(
        label=gettext_lazy("核对结果"),
        choices=[
            (actions.NUMBER, gettext_lazy("以身份证号为准，同时更正档案")),
            (actions.RECORD, gettext_lazy("以档案为准，仅登记号码")),
        ],
        required=False,
        widget=forms.HiddenInput,
    )

    def clean_number(self) -> str:
        """Validate the identity number, reporting a problem as a field error."""
        try:
            return parse_identity_number(self.cleaned_data["number"])
        except Refusal as refusal:
            raise forms.ValidationError(str(refusal)) from refusal


def _get_person_for_sensitive_access(request: Request, uuid: UUID) -> Person:
    person = get_person_or_404(request.viewer, uuid)
    require_permission_at(request.viewer, SENSITIVE, person.place_path)
    return person


@declare_page_access(verb="people.edit", post=True)
@never_cache
def edit_personal_details(request: Request, uuid: UUID) -> HttpResponse:
    """Edit the personal details of a resident that the viewer may see."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit")

    details = [fact for fact in list_detail_facts() if may_see_detail(fact, person, viewer)]
    recorded = read_recorded_details([person], viewer=viewer, purpose=gettext_noop("更正居民档案"), now=now)
    initial = {fact.column: getattr(person, fact.column) for fact in recorded}
    initial["based_on"] = actions.compute_personal_details_version(person)

    kinds = list_mark_kinds_for_places([person.place_path]) if may_see_sensitive_data(viewer, person) else []
    kinds = [kind for kind in kinds if not kind.is_flag]
    kinds.sort(key=lambda kind: not kind.is_shipped)  # the shipped ones first
    initial |= _read_column_texts(person, kinds, viewer, now)

    def save_details(form: PersonalDetailsForm) -> None:
        data = form.cleaned_data
        try:
            actions.update_personal_details(
                person=person,
                values={fact.column: data[fact.column] for fact in details},
                based_on=data["based_on"],
                despite_number=data["despite_number"],
                by=viewer,
                now=now,
            )
        except actions.Disagreement:
            # The override is offered only after a conflict, on the form that is shown again.
            form.fields["despite_number"].widget = forms.CheckboxInput()
            raise
        _save_changed_columns(form, person, kinds, viewer)

    def update_details_from_form(form: PersonalDetailsForm) -> None:
        with journal.record_edit(Edit.Source.FORM, by=viewer, now=now, on=form.cleaned_data["on"]) as edit:
            save_details(form)
        if edit.is_overtaken:
            report_overtaken_edit(request)

    form = partial(PersonalDetailsForm, details=details, kinds=kinds, initial=initial)
    note = _("均为选填，仅登记工作所需的信息。填写出生日期后，年龄和选民资格按周岁计算。")
    action = Action(_("编辑基本信息"), update_details_from_form, form, note=note, button=_("保存"), edits=True)
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb=SENSITIVE, post=True)
@never_cache
def edit_identity_number(request: Request, uuid: UUID) -> HttpResponse:
    """Set a resident's identity number, or with `do=remove` delete it; the stored one is not shown."""
    viewer = request.viewer
    now = timezone.now()
    person = _get_person_for_sensitive_access(request, uuid)

    if get_requested_action(request) == "remove":
        removal = Action(
            _("删除身份证号"),
            lambda _form: actions.remove_identity_number(person=person, by=viewer, now=now),
            note=_("删除后无法恢复，出生日期和性别保留。"),
            success=_("身份证号已删除。"),
        )
        return serve_action(request, build_person_action_page_header(person), removal, "remove")

    def set_number_from_form(form: IdentityNumberForm) -> None:
        try:
            filled_fields = actions.set_identity_number(person=person, by=viewer, now=now, **form.cleaned_data)
        except actions.Disagreement:
            form.fields["right"].widget = forms.RadioSelect(choices=form.fields["right"].widget.choices)
            form.fields["right"].required = True
            raise

        person.refresh_from_db()
        message = _("身份证号已登记，已自动填入：%(facts)s。") if filled_fields else _("身份证号已登记。")
        descriptions = {"birth_date": _("%(day)s 生") % {"day": person.birth_date}, "sex": person.get_sex_display()}
        messages.success(request, message % {"facts": _("，").join(descriptions[name] for name in filled_fields)})

    label = _("更正身份证号") if IdentityNumber.objects.filter(person=person).exists() else _("登记身份证号")
    note = _("仅在工作需要时登记。号码加密保存，每次查看均有记录。档案缺少的出生日期和性别将自动填入。")
    action = Action(label, set_number_from_form, IdentityNumberForm, note=note, button=_("保存"), success="")
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb=SENSITIVE, get=False, post=True)
@never_cache
def reveal_identity_number(request: Request, uuid: UUID) -> HttpResponse:
    """Show a resident's record with the identity number, and log the access."""
    person = _get_person_for_sensitive_access(request, uuid)
    purpose = gettext_noop("办事时核对身份")
    number = read_identity_numbers([person], viewer=request.viewer, purpose=purpose, now=timezone.now()).get(person.pk)
    if number is None:
        messages.warning(request, _("没有可读取的身份证号。"))
        return redirect("people:person", uuid)
    return render_person_record(request, person, identity_number=number)
