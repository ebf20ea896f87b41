"""The form of a resident's record, as it adds a resident and as it edits one."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from django import forms
from django.db.models import QuerySet
from django.http import QueryDict
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.core import parsing
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.concurrent_edits import UnshownValuesMixin
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import DayField, PhoneField, TokenField, refusal_as_validation_error
from mulin.core.parsing.identity_numbers import extract_birth_date, parse_identity_number
from mulin.core.people.actions.personal_details import NUMBER, RECORD
from mulin.core.people.facts import Fact, FactType
from mulin.core.people.facts.details import get_column_length
from mulin.core.people.forms import disambiguation
from mulin.core.people.forms.move_questions import OWN_HOUSEHOLD, build_household_field
from mulin.core.people.forms.person_field import PersonField
from mulin.core.people.forms.residents import build_arrival_field
from mulin.core.people.forms.tag_fields import TagFields, build_mark_detail_fields
from mulin.core.people.models import Dwelling, Household, IdentityNumber, Mark, MarkKind, Person
from mulin.core.people.queries.personal_details import clean_birth_date
from mulin.core.people.rules.choices import Arrival, DoorUse, HukouArea
from mulin.core.people.rules.phone import mask_phone
from mulin.core.places.fields import DoorField
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal
from mulin.core.workbench.action_pages import Text

_UNKNOWN = ("", _("不详"))


class Section(NamedTuple):
    """Some fields of the form; with a title they are a fold."""

    fields: Sequence[forms.BoundField]
    flags: Sequence[TagFields] = ()
    title: Text = ""
    note: Text = ""
    is_open: bool = False


def _build_detail_field(fact: Fact) -> forms.Field:
    label = str(fact.label)
    if fact.type is FactType.DAY:
        return DayField(label=label, required=False)
    if fact.type is FactType.CHOICE:
        choices = [(choice.code, choice.label) for choice in fact.choices]
        return forms.ChoiceField(label=label, choices=[_UNKNOWN, *choices], required=False)
    return forms.CharField(label=label, max_length=get_column_length(fact.column), required=False)


class ResidentForm(forms.Form):
    """What both uses share. Without `kinds` of tag, the viewer may not see sensitive data.

    `birth_year` also takes a whole date. `unfolded` names fields whose folds are open from the start.
    """

    name = forms.CharField(label=_("姓名"), max_length=120, widget=forms.TextInput(attrs={"autocomplete": "off"}))
    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=_("请选择"))
    door = DoorField(label=_("门牌"), required=False, help_text=_("例如 3-201（3 幢 201 室）；村民填 6组1号"))
    birth_year = forms.CharField(
        label=_("出生日期或年份"), required=False, max_length=40, help_text=_("例如 1944-03-08 或 1944")
    )
    phone = PhoneField()
    number = forms.CharField(
        label=_("身份证号"),
        required=False,
        max_length=40,
        help_text=_("加密保存，自动填入出生日期和性别"),
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )
    right = forms.ChoiceField(
        label=_("核对结果"),
        choices=[(NUMBER, _("以身份证号为准，同时更正档案")), (RECORD, _("以档案为准，仅登记号码"))],
        required=False,
        widget=forms.HiddenInput,
    )

    def __init__(
        self,
        *args: Any,
        communities: QuerySet[Place],
        details: Sequence[Fact],
        kinds: Sequence[MarkKind],
        marks: Mapping[str, Mark],
        unfolded: Iterable[str] = (),
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self.unfolded = set(unfolded)
        limit_place_choices(self.fields["community"], communities)
        if len(communities) == 1:
            self.fields["community"].widget = forms.HiddenInput()

        detail_fields = {fact.column: _build_detail_field(fact) for fact in details if fact.column != "birth_date"}
        self.fields |= detail_fields
        self.detail_names = list(detail_fields)

        shipped_first = sorted(kinds, key=lambda kind: not kind.is_shipped)
        self.tags = [TagFields(self, kind, marks.get(kind.code)) for kind in shipped_first]
        if not kinds:
            del self.fields["number"], self.fields["right"]
        elif self.data.get("right"):
            self.show_number_question()

    def show_number_question(self) -> None:
        """Ask whether the identity number or the record is right."""
        field: Any = self.fields["right"]
        field.widget = forms.RadioSelect(choices=field.choices)

    def clean_birth_year(self) -> int | None:
        """Return the year of birth, and keep a whole date as `birth_date`."""
        text = self.cleaned_data["birth_year"]
        self.cleaned_data["birth_date"] = None
        if not text:
            return None

        birth_date = None
        with suppress(Refusal):
            birth_date = parsing.parse_typed_date(text)
        with refusal_as_validation_error():
            if "birth_year" in self.changed_data:
                clean_birth_date(birth_date, timezone.now())
            year = parsing.parse_birth_year(text)

        if birth_date and birth_date.year == year:
            self.cleaned_data["birth_date"] = birth_date
        return year

    def clean_number(self) -> str:
        """Return the identity number in its 18 characters, or "" if none was typed."""
        text = self.cleaned_data["number"]
        with refusal_as_validation_error():
            return parse_identity_number(text) if text else ""

    def _list_shown_fields(self, *names: str) -> list[forms.BoundField]:
        return [self[name] for name in names if name in self.fields and not self[name].is_hidden]

    def _build_fold(self, title: Text, names: Sequence[str], note: Text = "") -> Section:
        """Build a fold, which hides neither an error nor what the user has typed."""
        changed_names = self.changed_data if self.is_bound else []
        is_open = not {*self.unfolded, *self.errors, *changed_names}.isdisjoint(names)
        return Section(self._list_shown_fields(*names), title=title, note=note, is_open=is_open)

    def _build_tag_fold(self) -> Section:
        flags = [tag for tag in self.tags if tag.kind.is_flag]
        text_names = [tag.value_name for tag in self.tags if not tag.kind.is_flag]
        names = [name for tag in self.tags for name in tag.names]

        held_titles = _("、").join(tag.kind.title for tag in self.tags if tag.is_held)
        fold = self._build_fold(_("标签"), ["tags", *names], held_titles or _("可填低保、紧急联系人、备注等"))
        return fold._replace(fields=self._list_shown_fields(*text_names), flags=flags)

    def _list_further_detail_names(self) -> list[str]:
        return [name for name in self.detail_names if name not in {"sex", "relation"}]

    def _build_sections(self) -> list[Section]:
        raise NotImplementedError

    def list_sections(self) -> list[Section]:
        """List the visible fields in their order; the questions that a refusal has added come first."""
        sections = self._build_sections()
        placed_names = {field.name for section in sections for field in section.fields}
        placed_names.update(name for tag in self.tags for name in tag.names)
        questions = [field for field in self.visible_fields() if field.name not in placed_names]
        return [section for section in (Section(questions), *sections) if section.fields]


class NewPersonForm(ResidentForm, DependentFieldsForm):
    """The form for a new resident; `person` picks an existing namesake, and `another` rejects them all.

    If it is opened from a door, `dwelling` and `households` are what is known there.
    """

    arrival = build_arrival_field()
    arrived_on = ActDayField(label=_("迁入日期"))
    household = forms.CharField(label=_("所属家庭"), required=False, max_length=36, widget=forms.HiddenInput)
    use = forms.ChoiceField(label=_("房屋使用"), choices=[("", _("不修改")), *DoorUse.choices], required=False)
    owner = PersonField(label=_("房东姓名"), day="arrived_on", phone="owner_phone", with_guests=True, required=False)
    owner_phone = PhoneField(label=_("房东电话"))
    person = forms.CharField(required=False, max_length=disambiguation.LONGEST_ANSWER, widget=forms.HiddenInput)
    another = forms.BooleanField(required=False, widget=forms.HiddenInput)
    key = TokenField(required=False)
    field_conditions = {"owner_phone": Needs("owner")}

    def __init__(
        self, *args: Any, dwelling: Dwelling | None, households: Mapping[Household, Sequence[Person]], **kwargs: Any
    ) -> None:
        super().__init__(*args, marks={}, **kwargs)
        has_other_door = self.is_bound and self.data.get("door") != self.initial.get("door")
        self.dwelling = None if has_other_door else dwelling

        if self.initial.get("arrival") == Arrival.BORN:
            self.fields["birth_year"].label = _("出生日期")
            self.fields["birth_year"].help_text = _("请填写完整日期；已填身份证号的可不填")

        choices: list[Any] = []
        if self.dwelling is None:
            choices = [("", _("随该门牌现有住户")), (OWN_HOUSEHOLD, _("单独一户"))]
        elif households:
            choices = list(build_household_field(households).widget.choices)
            if len(households) > 1:
                choices.insert(0, ("", _("请选择")))

        # An answer about a typed door's households is not among these, and travels on unseen.
        if choices and self.data.get("household", "") in {"", *dict(choices)}:
            self.fields["household"].widget = forms.Select(choices=choices)

    def clean(self) -> dict[str, Any]:
        """Take the birth from the number and a newborn's arrival from the birth, and drop nothing that was typed."""
        data = self.cleaned_data
        if data.get("number"):
            born_on = extract_birth_date(data["number"])
            fills_gap = not data.get("birth_date") and data.get("birth_year") in {None, born_on.year}
            if fills_gap or data.get("right") == NUMBER:
                data.update(birth_date=born_on, birth_year=born_on.year)

        arrival = data.get("arrival")
        if arrival == Arrival.BORN:
            data["arrived_on"] = data.get("birth_date")
            if not data["arrived_on"] and "birth_year" not in self.errors:
                self.add_error("birth_year", _("登记出生，请填写完整的出生日期。"))
        elif arrival == "" and data.get("arrived_on") not in {None, timezone.localdate()}:
            self.add_error("arrival", _("已填写迁入日期，请选择“迁入”。"))

        return data

    def _build_sections(self) -> list[Section]:
        address_names = ["community", "door"]
        address = Section(self._list_shown_fields(*address_names))
        dwelling_note = ""
        if self.dwelling:
            address = self._build_fold(_("住址"), address_names, self.dwelling.door.title)
            owner_name = self.dwelling.owner.name if self.dwelling.owner else ""
            dwelling_note = " · ".join(filter(None, (self.dwelling.get_use_display(), owner_name)))

        return [
            address,
            Section(self._list_shown_fields("name", "number", "birth_year", "sex", "household", "relation")),
            Section(self._list_shown_fields("phone", "arrival", "arrived_on")),
            self._build_fold(_("房屋和房东"), ["use", "owner", "owner_is", "owner_phone"], dwelling_note),
            self._build_fold(_("户籍信息"), self._list_further_detail_names()),
            self._build_tag_fold(),
        ]


class EditPersonForm(UnshownValuesMixin, ResidentForm):
    """The form that edits a resident; the telephone and identity numbers can be replaced but are not shown."""

    no_phone = forms.BooleanField(label=_("删除电话号码"), required=False)
    no_number = forms.BooleanField(label=_("删除身份证号（无法恢复）"), required=False)
    despite_number = forms.BooleanField(
        label=_("已核对，虽与身份证号不一致，仍按所填内容保存"), required=False, widget=forms.HiddenInput
    )
    on = ActDayField(label=_("变动日期"))
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(self, *args: Any, person: Person, stored_number: IdentityNumber | None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.person = person
        self.has_stored_number = stored_number is not None

        # The boxes are among these, because a tick would delete a number that a colleague has just entered.
        phone = (person.phone, mask_phone(person.phone))
        number = (str(stored_number.uuid), str(_("另一个号码"))) if stored_number else ("", "")
        self.unshown_values = {"phone": phone, "no_phone": phone, "number": number, "no_number": number}
        for name, is_stored in (("phone", bool(person.phone)), ("number", self.has_stored_number)):
            if is_stored:
                self.fields[name].help_text = _("原号码不显示，需更换时再填写")
            else:
                del self.fields[f"no_{name}"]

        if self.is_bound:
            data = self.data.copy()  # type: ignore[attr-defined]
            self._read_former_fields(data)
            self._fill_in_unsent_fields(data)
            if data["door"] == self.initial["door"]:
                data.pop("door_reading", None)  # the stored door needs no confirming
            self.data = data

    def _read_former_fields(self, data: QueryDict) -> None:
        """Understand what the separate forms of earlier releases sent."""
        is_year_only_field = "sex" not in data
        if "birth_date" in data:
            data["birth_year"] = str(data["birth_date"] or self.person.birth_year or "")
        elif is_year_only_field and data.get("birth_year") == str(self.person.birth_year):
            del data["birth_year"]  # the same year keeps the day

        if data.get("hukou_kind") in HukouArea.values:
            data["hukou_area"] = str(data["hukou_kind"])
            data["hukou_kind"] = ""

        if "kind" in data:
            kinds = [(tag.kind.code, tag.kind.title) for tag in self.tags]
            self.fields |= {"kind": forms.ChoiceField(label=_("标签"), choices=kinds), **build_mark_detail_fields()}

    def _fill_in_unsent_fields(self, data: QueryDict) -> None:
        """Give each field that was left out its stored value; an empty box counts as sent if its input was."""
        inputs_by_box = {tag.tick_name: tag.value_name for tag in self.tags} | {"no_number": "number"}
        sent_names = set(data)
        for name, field in self.fields.items():
            if name not in sent_names and inputs_by_box.get(name) not in sent_names:
                data[name] = str(field.prepare_value(self.get_initial_for_field(field, name)) or "")

    def clean(self) -> dict[str, Any]:
        """Refuse a new identity number together with the tick that deletes it."""
        if self.cleaned_data.get("number") and self.cleaned_data.get("no_number"):
            self.add_error("no_number", _("更换号码无需勾选此项。"))
        return self.cleaned_data

    def _build_sections(self) -> list[Section]:
        title = _("身份证号和户籍") if self.tags else _("户籍信息")
        return [
            Section(self._list_shown_fields("name", "sex", "birth_year", "relation")),
            Section(self._list_shown_fields("community", "door")),
            Section(self._list_shown_fields("phone", "no_phone")),
            self._build_fold(title, ["number", "no_number", *self._list_further_detail_names()]),
            self._build_tag_fold(),
            Section(self._list_shown_fields("on")),
        ]
