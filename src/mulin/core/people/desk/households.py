"""The forms and page actions that edit a household, move its members, and record a door's use and owner."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.concurrent_edits import UnshownValuesMixin
from mulin.core.forms.fields import PhoneField
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.households import LONGEST_NUMBER, move_household_members, update_household
from mulin.core.people.desk.cells import get_home_url
from mulin.core.people.desk.editing import build_initial_address
from mulin.core.people.desk.journal import report_overtaken_edit
from mulin.core.people.forms.move_questions import (
    ask_about_destination,
    build_relation_field,
    report_open_reviews,
    resolve_typed_address,
)
from mulin.core.people.forms.person_field import PersonField, resolve_person_or_guest
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Edit, Household, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.queries.sensitive_reads import may_see_sensitive_data
from mulin.core.people.rules.choices import DoorUse, Relation
from mulin.core.people.rules.phone import mask_phone
from mulin.core.places.fields import DoorField
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path, list_communities
from mulin.core.refusals import require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


class HouseholdForm(forms.Form):
    """The form for a household's 户号, its members' relations, and who of them lives alone."""

    number = forms.CharField(label=gettext_lazy("户号"), max_length=LONGEST_NUMBER, required=False)

    def __init__(
        self, *args: Any, household: Household, members: Sequence[Person], lives_alone: Mapping[Person, bool]
    ) -> None:
        super().__init__(*args)
        self.initial = {"number": household.number}
        for person, is_alone in lives_alone.items():
            label = _("%(name)s独居") % {"name": person.name}
            self.fields[f"alone-{person.uuid}"] = forms.BooleanField(label=label, required=False, initial=is_alone)

        for person in members:
            name = f"relation-{person.uuid}"
            self.fields[name] = build_relation_field(_("%(name)s与户主关系") % {"name": person.name})
            self.initial[name] = person.relation if len(members) > 1 else Relation.HEAD
        self.fields["number"] = self.fields.pop("number")  # shown last


def _read_who_lives_alone(members: Sequence[Person], viewer: Viewer) -> dict[Person, bool]:
    """Return the members about whom 独居 is asked: those who have the mark, and a household's only member."""
    kind = mark_kinds.BUILTIN_KINDS[mark_kinds.ALONE]
    marks = read_column_values(members, [kind], viewer=viewer, now=timezone.now())
    return {
        person: bool(marks[person.pk])
        for person in members
        if may_see_sensitive_data(viewer, person) and (marks[person.pk] or len(members) == 1)
    }


def build_household_edit_action(household: Household, members: Sequence[Person], viewer: Viewer) -> Action:
    """Build the action that edits one household."""
    lives_alone = _read_who_lives_alone(members, viewer)

    def save_household(form: HouseholdForm) -> None:
        data = form.cleaned_data
        update_household(
            household=household,
            number=data["number"],
            relations={person: data[f"relation-{person.uuid}"] for person in members},
            lives_alone={person: data[f"alone-{person.uuid}"] for person in lives_alone},
            by=viewer,
            now=timezone.now(),
        )

    build_form = partial(HouseholdForm, household=household, members=members, lives_alone=lives_alone)
    return Action(_("编辑本户"), save_household, build_form, button=_("保存"), in_menu=False, edits=True)


class MoveForm(forms.Form):
    """The form for who moves, and to which door."""

    people = forms.MultipleChoiceField(label=gettext_lazy("变动成员"), widget=forms.CheckboxSelectMultiple)
    community = forms.ModelChoiceField(label=gettext_lazy("社区或村"), queryset=Place.objects.none(), empty_label=None)
    door = DoorField(label=gettext_lazy("门牌"), required=False, help_text=gettext_lazy("分户或合户无需修改门牌"))
    on = ActDayField(label=gettext_lazy("变动日期"))

    def __init__(self, *args: Any, members: Sequence[Person]) -> None:
        keys = [str(person.uuid) for person in members]
        super().__init__(*args)
        self.initial = {"people": keys, **build_initial_address(members[0].place)}
        self.fields["people"].choices = [(str(person.uuid), person.name) for person in members]  # type: ignore[attr-defined]
        limit_place_choices(self.fields["community"], list_communities())
        if members[0].place.kind != Kind.DOOR:
            self.fields["door"].help_text = ""


def build_move_action(request: Request, members: Sequence[Person]) -> Action:
    """Build the action that splits a household, joins it to another, or moves it or some of its members."""
    viewer = request.viewer
    home = members[0].place

    def resolve_new_place(form: MoveForm) -> Place:
        """Return the door that the members move to, or only the community if its own staff must fill in the door."""
        data = form.cleaned_data
        community = data["community"]
        is_same_community = community.path == get_community_path(home.path)
        is_door_field_unchanged = data["door"].strip() in {home.title, home.name}  # the form opens with it filled in
        if is_door_field_unchanged and is_same_community:
            return home

        # Only a community's own staff may give a door there, and `resolve_typed_address` refuses one from anybody else.
        # A worker who just chose another community has not typed a door, so the prefilled one is ignored.
        if is_door_field_unchanged and not viewer.can("people.edit", community.path):
            data["door"] = ""
        return resolve_typed_address(form, viewer, on=data["on"])  # without a door it returns the community

    def move_members(form: MoveForm) -> str:
        """Move the ticked members; return the URL of their new door, or "" to go back to this one."""
        data = form.cleaned_data
        people = [person for person in members if str(person.uuid) in data["people"]]
        place = resolve_new_place(form)

        # If it needs to know which household they join or who its head is, this adds fields to the form and raises
        # `Question`. Nothing is saved then: the page shows the form again, and its next POST brings the answers here.
        destination = ask_about_destination(form, people, place)
        is_whole_household = people == list(members) and bool(people[0].household_id)
        is_unchanged = place == home and is_whole_household and not destination.household_to_join
        require(not is_unchanged, _("未作任何更改。如需搬迁，请修改门牌；如需分户，请只勾选要分出的成员。"))

        now = timezone.now()
        with journal.record_edit(Edit.Source.MOVE, by=viewer, now=now, on=data["on"]) as edit:
            move_household_members(
                people=people,
                to=place,
                joins=destination.household_to_join,
                relations=destination.relations,
                by=viewer,
                now=now,
            )
        if edit.is_overtaken:
            report_overtaken_edit(request)

        # `people` were loaded before the move, so they still name the old household.
        new_household_ids = Person.objects.filter(pk=people[0].pk).values_list("household", flat=True)
        report_open_reviews(request, [people[0].household_id, *new_household_ids])
        return get_home_url(place) if viewer.can("people.read", place.path) else ""

    note = _("如迁往本街道其他社区，只需选择社区，门牌由该社区填写。如迁出本街道，请到任一成员的档案中一并登记。")
    build_form = partial(MoveForm, members=members)
    return Action(_("搬迁、分户或合户"), move_members, build_form, note=note, button=_("保存"), in_menu=False)


class DwellingForm(UnshownValuesMixin, forms.Form):
    """The form for a door's use and its owner; the owner's stored number can be replaced but is not shown."""

    use = forms.ChoiceField(
        label=gettext_lazy("房屋使用"), choices=[("", gettext_lazy("不详")), *DoorUse.choices], required=False
    )
    owner = PersonField(label=gettext_lazy("房东姓名"), day="on", phone="phone", with_guests=True, required=False)
    phone = PhoneField(label=gettext_lazy("房东电话"))
    on = ActDayField()

    def __init__(self, *args: Any, dwelling: Dwelling) -> None:
        owner = dwelling.owner
        super().__init__(*args)
        self.initial = {"use": dwelling.use, "owner": owner.name if owner else ""}
        phone = owner.phone if owner else ""
        self.unshown_values = {"phone": (phone, mask_phone(phone))}
        if phone:
            self.fields["phone"].help_text = _("原号码不显示，需更换时再填写")


def _resolve_owner(form: DwellingForm, dwelling: Dwelling, viewer: Viewer) -> Person | GuestDetails:
    """Return the typed owner; an unchanged name is not looked up again, and an empty one removes the owner."""
    name = form.cleaned_data["owner"]
    if not name or name == form.initial["owner"]:
        return GuestDetails(name, form.cleaned_data["phone"])

    occupants = list(Person.objects.filter(place=dwelling.door))
    return resolve_person_or_guest(form, "owner", viewer, preferred=occupants)


def report_unchanged_owner_phone(request: Request, dwelling: Dwelling, typed_phone: str) -> None:
    """Say so if the owner is a resident who has another number on record."""
    if dwelling.owner and typed_phone and typed_phone != dwelling.owner.phone:
        text = _("%(name)s已有居民档案，电话未修改。如需更换电话，请在其档案中修改。")
        messages.warning(request, text % {"name": dwelling.owner.name})


def build_dwelling_action(request: Request, dwelling: Dwelling) -> Action:
    """Build the action that records a door's use and owner."""

    def save_dwelling(form: DwellingForm) -> None:
        data = form.cleaned_data
        owner = _resolve_owner(form, dwelling, request.viewer)
        now = timezone.now()
        with journal.record_edit(Edit.Source.FORM, by=request.viewer, now=now, on=data["on"]) as edit:
            saved = update_dwelling(
                door=dwelling.door, use=data["use"], owner=owner, owner_phone=data["phone"], by=request.viewer, now=now
            )

        if edit.is_overtaken:
            report_overtaken_edit(request)
        report_unchanged_owner_phone(request, saved, data["phone"])

    return Action(
        _("编辑房屋信息"),
        save_dwelling,
        partial(DwellingForm, dwelling=dwelling),
        note=_("房东可以不在此居住。信息仅用于联系，不公开。"),
        button=_("保存"),
        icon="house",
        frequent=True,
        edits=True,
    )
