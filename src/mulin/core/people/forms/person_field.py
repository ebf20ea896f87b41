"""The form fields that name people.

A form cleans a `PersonField` to the typed text. The view then resolves it inside `refusal_as_form_error`: somebody
certain is returned at once, and otherwise the form comes back with a choice below the field, with nobody preselected.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass
from datetime import date, datetime
from itertools import chain
from typing import Any, NoReturn

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import UNKNOWN_DAY, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.forms import disambiguation
from mulin.core.people.guests import GuestDetails, parse_marked_guest
from mulin.core.people.matching import typed_person
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.partial_names import may_be_initials
from mulin.core.people.matching.reader import TypedName
from mulin.core.people.matching.remarks import list_mention_remarks, report_remarks
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models import Person
from mulin.core.people.named_people import NamedText, map_names_to_departed
from mulin.core.people.queries import build_namesake_details
from mulin.core.people.rules.presence import require_present
from mulin.core.refusals import Refusal

_LONGEST_TEXT = 300  # a scanned card is a whole link


@dataclass(frozen=True)
class UnrecordedPerson:
    """Somebody whom a field offers although she has no record until she is chosen."""

    value: str
    label: str
    create_record: Callable[[], Person]


class PersonField(forms.CharField):
    """A field for a name, perhaps with a door, or for initials, a telephone or a card.

    `day`, `door` and `phone` name other fields of the form. Without a day, the act is today's. `with_moved` adds
    those who lived here on the day and have moved since; they come as copies, which must not be saved.
    """

    def __init__(
        self,
        *,
        day: str = "",
        door: str = "",
        phone: str = "",
        with_guests: bool = False,
        with_moved: bool = False,
        **options: Any,
    ) -> None:
        options.setdefault("max_length", _LONGEST_TEXT)
        super().__init__(**options)
        self.day_field = day
        self.door_field = door
        self.phone_field = phone
        self.with_guests = with_guests
        self.with_moved = with_moved

    def widget_attrs(self, widget: forms.Widget) -> dict[str, Any]:
        """Mark the input, so that a walk over all pages finds it."""
        return {**super().widget_attrs(widget), "data-person": True}

    def get_day(self, form: forms.BaseForm) -> date:
        """Return the day of the act that a valid form records, or today if it is unknown."""
        day: date | None = form.cleaned_data.get(self.day_field)
        if not day or day == UNKNOWN_DAY:
            day = timezone.now()
        return to_local_date(day) if isinstance(day, datetime) else day

    def list_unrecorded_people(self, name: str, scope: Scope) -> list[UnrecordedPerson]:
        """Return whom to offer for a name besides the people on record; subclasses override this hook."""
        return []


class NamesField(forms.CharField):
    """A field for one or more names that are stored as typed, because they may be anybody's.

    The view passes its form to `require_typed_names_present`, which asks about those who had died or moved away.
    """

    def widget_attrs(self, widget: forms.Widget) -> dict[str, Any]:
        """Mark the input, so that a walk over all pages finds it."""
        return {**super().widget_attrs(widget), "data-names": True}


class _TypedPerson:
    """What a valid form says in one person field, and whom that may mean."""

    def __init__(
        self,
        form: forms.BaseForm,
        name: str,
        viewer: Viewer,
        *,
        on: date | None,
        within: str,
        preferred: Collection[Person],
        door: str = "",
        marked_guest: GuestDetails | None = None,
    ) -> None:
        field = form.fields[name]
        if not isinstance(field, PersonField):  # an app of one's own may use a plain text field
            field = PersonField()

        self.form = form
        self.field_name = name
        self.text: str = form.cleaned_data[name]
        self.answer: str = form.data.get(form.add_prefix(f"{name}_is"), "")

        day = on or field.get_day(form)
        scope = Scope(viewer, within, preferred, field.with_guests, lived_here_on=day if field.with_moved else None)
        door = door or form.cleaned_data.get(field.door_field, "")
        phone = form.cleaned_data.get(field.phone_field, "")
        day = on or field.get_day(form)
        if marked_guest:  # the mark also keeps a name that the reader would cut or doubt
            typed_name = TypedName(Mention(marked_guest.name, phone=marked_guest.phone or phone, is_unregistered=True))
        else:
            typed_name = typed_person.read_typed_person(self.text, within, door=door, phone=phone, on=day)
        self.mention = typed_name.mention
        self.resolution = typed_person.resolve_typed_name(typed_name, self.text, scope, on=day)
        self.namesakes = [build_namesake_details(person) for person in self.resolution.candidates]
        if self.namesakes:  # a new guest keeps the remark in her name
            report_remarks(list_mention_remarks([self.mention]))

        is_identified = marked_guest or (self.resolution.is_certain and (self.mention.address or self.mention.phone))
        self.unrecorded_people = [] if is_identified else field.list_unrecorded_people(self.mention.name, scope)

    @property
    def has_choices(self) -> bool:
        return bool(self.namesakes or self.unrecorded_people)

    def find_person(self) -> Person | None:
        """Return the person who is certain or was chosen, or None."""
        if self.resolution.is_certain and not self.unrecorded_people:
            return self.resolution.person

        self._keep_answer()
        for unrecorded_person in self.unrecorded_people:
            if unrecorded_person.value == self.answer:
                return unrecorded_person.create_record()
        return disambiguation.find_chosen_person(self.answer, self.namesakes)

    def _keep_answer(self) -> None:
        """Add the answer's field, hidden, so that it is sent again if the form returns for another reason."""
        answer_field = f"{self.field_name}_is"
        field_names = list(self.form.fields)
        self.form.fields[answer_field] = forms.CharField(
            required=False, max_length=disambiguation.LONGEST_ANSWER, widget=forms.HiddenInput
        )
        self.form.order_fields([*field_names[: field_names.index(self.field_name) + 1], answer_field])

    def ask(self, *further_choices: tuple[str, str]) -> NoReturn:
        """Put the choices below the field, and refuse with the reason."""
        quoted_text = self.text[: typed_person.LONGEST_QUOTE]
        if not self.has_choices and not further_choices:
            raise Refusal(typed_person.describe_missing_person(self.text, self.mention))
        if len(self.namesakes) > disambiguation.MOST:
            raise disambiguation.build_too_many_matches_refusal(self.text)

        choices = disambiguation.list_person_choices(self.namesakes)
        choices += [(person.value, person.label) for person in self.unrecorded_people]
        label = _("请选择人员") if further_choices or self.unrecorded_people else _("请选择居民")
        disambiguation.show_choices(self.form, f"{self.field_name}_is", label, [*choices, *further_choices])

        if not self.has_choices:
            message = _("未找到“%(text)s”。请核对姓名；如此人没有居民档案，请在下方选择“不在册”。")
            raise Refusal(message % {"text": quoted_text})

        reason = self.resolution.question if self.namesakes else ""
        raise Refusal(
            (_("%(reason)s请在下方确认“%(text)s”是哪一位。") % {"reason": reason, "text": quoted_text}).strip()
        )


def resolve_person_field(
    form: forms.BaseForm,
    name: str,
    viewer: Viewer,
    *,
    on: date | None = None,
    within: str = "",
    preferred: Collection[Person] = (),
    door: str = "",
) -> Person:
    """Return the person whom a field means, or raise the `Refusal` with which the form asks.

    `on` and `door` stand in for fields that the form does not have. `within` and `preferred` are those of `Scope`.
    """
    typed = _TypedPerson(form, name, viewer, on=on, within=within, preferred=preferred, door=door)
    return typed.find_person() or typed.ask()


def resolve_person_or_guest(
    form: forms.BaseForm,
    name: str,
    viewer: Viewer,
    *,
    on: date | None = None,
    within: str = "",
    preferred: Collection[Person] = (),
) -> Person | GuestDetails:
    """Resolve a field that also takes somebody without a record.

    The user says so with 不在册, with a telephone beside an unknown name, or by a choice. An unknown name alone may be
    mistyped, and is asked about.
    """
    marked_guest = parse_marked_guest(form.cleaned_data[name])
    typed = _TypedPerson(form, name, viewer, on=on, within=within, preferred=preferred, marked_guest=marked_guest)
    mention = typed.mention
    if marked_guest and not typed.has_choices:
        return GuestDetails(mention.name, mention.phone)
    if person := typed.find_person():
        return person

    is_no_name = not mention.name or (may_be_initials(mention.name) and mention.name.islower())
    if is_no_name and not marked_guest:
        typed.ask()

    guest = GuestDetails(f"{mention.name} {mention.remark}".strip(), mention.phone)
    guest_answer = disambiguation.build_none_of_them_answer(guest.name)
    if typed.answer == guest_answer or (guest.phone and not typed.has_choices):
        return guest
    return typed.ask((guest_answer, _("%(name)s（不在册）") % {"name": guest.name}))


def require_typed_names_present(
    form: forms.BaseForm, viewer: Viewer, *, within: str, on: date, is_new_day: bool = False
) -> None:
    """Ask in one question about everybody in a valid form's `NamesField`s who had departed by the day of the act.

    A name that the form was opened with is asked about only if the act moves to a new day.
    """
    names = [
        NamedText(form.cleaned_data[name], within, on)
        for name, field in form.fields.items()
        if isinstance(field, NamesField) and (is_new_day or name in form.changed_data)
    ]
    departed_by_name = map_names_to_departed(names, viewer)
    require_present(*chain.from_iterable(departed_by_name.values()), on=on, by=viewer)
