"""The base class of an activity's forms, and the lookup of the people whose names are typed into them."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date
from functools import cached_property
from typing import Any

from django import forms
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.core.access import person_lookup
from mulin.core.forms.fields import TokenField
from mulin.core.gate import Viewer
from mulin.core.groups.models import Membership
from mulin.core.parsing.sign_up_lines import parse_party_wording
from mulin.core.people import guests
from mulin.core.people import queries as people
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.name_lists import (
    ListedName,
    ask_about_names,
    match_name_list,
)
from mulin.core.people.matching.pieces import UNREGISTERED
from mulin.core.people.matching.reader import TypedName, read_lines
from mulin.core.people.matching.remarks import list_line_remarks, report_remarks
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_current_community_path
from mulin.core.refusals import Refusal, require

NAME_SEPARATORS = re.compile(r"[\n、，,；;]+")
_MAX_QUOTED_LENGTH = 60  # of typed text in a refusal
MOST_NAMES = 200


def build_textarea_field(label: Any, max_length: int, rows: int = 2, **options: Any) -> forms.CharField:
    """Build a multi-line text field, optional by default."""
    options.setdefault("required", False)
    return forms.CharField(label=label, max_length=max_length, widget=forms.Textarea(attrs={"rows": rows}), **options)


class NameResolver:
    """A resolver of typed names to residents or guests, limited to the people the viewer may find.

    What the viewer may find depends on who they are:

    - A worker (`searches`) searches all the residents of the worker's places.
    - An organiser (`runs`) finds the people on the activity's lists and in its group, or types the number of a
      resident's neighbour card.
    - Any resident finds the members of their own household.

    A guest is somebody without a resident's record. Typing the marker 不在册 or "not registered" after a name says
    that the person is a guest.
    """

    def __init__(self, viewer: Viewer, activity: Activity | None, *, runs: bool) -> None:
        self.viewer = viewer
        self.activity = activity
        self.runs = runs
        self.searches = viewer.can_somewhere("people.read")

    @cached_property
    def _people_viewer_may_find(self) -> list[Person]:
        is_findable = Q(household__people__uuid=self.viewer.person) if self.viewer.person else Q(pk__in=[])
        memberships = Membership.objects.none()
        activity = self.activity
        if self.runs and activity:
            activity_and_festival = [activity, activity.parent] if activity.parent else [activity]
            group_ids = [row.group_id for row in activity_and_festival if row.group_id]
            leader_ids = [row.leader_id for row in activity_and_festival if row.leader_id]
            memberships = Membership.objects.filter(group__in=group_ids, ends_on=None)

            is_findable |= Q(pk__in=SignUp.objects.filter(activity=activity).values("person"))
            is_findable |= Q(pk__in=memberships.values("person"))
            is_findable |= Q(pk__in=Presence.objects.filter(occasion__activity=activity).values("person"))
            is_findable |= Q(pk__in=leader_ids)

        residents = people.list_current_residents().filter(is_findable).distinct()
        # A member whom her leader entered by name is a guest until a worker has matched her.
        guest_members = guests.list_guests().filter(build_presence_filter(), pk__in=memberships.values("person"))
        return [*residents, *guest_members]

    def resolve_name(self, typed: str, *, strangers: bool) -> Person | GuestDetails | str:
        """Resolve a name typed by somebody who may not search to a resident or a guest, or return it as it was.

        It is a guest if the text has the marker or gives a telephone number. A text that matches nobody is refused
        unless `_may_keep_unmatched_text` accepts it. `strangers` is true for a roll call, which can record an
        attendee by name alone, and false for signing up or naming a leader.
        """
        if guest := guests.parse_marked_guest(typed):
            return guest

        card = person_lookup.find_scanned_or_typed_card(typed) if self.runs else None
        if card:
            return card.person

        name, phone = guests.split_name_and_phone(typed)
        if name and phone:
            return GuestDetails(name, phone)

        namesakes = [person for person in self._people_viewer_may_find if person.name_key == build_name_key(typed)]
        require(
            len(namesakes) < 2, _("有多位居民名叫%(name)s，请改填邻里卡卡号。") % {"name": typed[:_MAX_QUOTED_LENGTH]}
        )
        if namesakes:
            return namesakes[0]

        self._refuse_unknown_name(typed, is_roll_call=strangers)
        return typed

    def _refuse_unknown_name(self, typed: str, *, is_roll_call: bool) -> None:
        if not self._may_keep_unmatched_text(typed, is_roll_call=is_roll_call):
            message = _("未找到“%(text)s”，请核对姓名、门牌或卡号。如此人没有居民档案，请在姓名后加“不在册”。")
            raise Refusal(message % {"text": typed[:_MAX_QUOTED_LENGTH]})

    def _may_keep_unmatched_text(self, typed: str, *, is_roll_call: bool) -> bool:
        """Return whether a text that matched nobody may be passed on as it was typed."""
        is_name_only = not any(character.isdigit() for character in typed)  # no door or card number

        # A worker's search covers all residents of their places. Only a roll call records a name that it missed.
        if self.searches:
            looks_like_initials = typed.isascii() and " " not in typed
            return is_roll_call and is_name_only and not looks_like_initials

        # Other viewers find only a few people, so an unmatched name may well be right.
        if self.runs or is_roll_call:
            return is_name_only

        # A resident may also sign up a neighbour by name and door, as in "王芳 3-201". The action looks that up.
        starts_with_chinese = not typed[:1].isascii()
        return is_name_only or starts_with_chinese

    def resolve_names(
        self, form: forms.Form, field_name: str, *, strangers: bool, on: date | None = None
    ) -> list[Person | GuestDetails | str]:
        """Resolve the names that a valid form's field lists; a worker is asked about the doubtful ones."""
        text = form.cleaned_data[field_name]
        if not self.searches:
            return [self.resolve_name(typed, strangers=strangers) for typed in self._split_names(text)]

        entries = match_name_list(text, self.viewer, within="", on=on, most=MOST_NAMES)
        people: list[Person | GuestDetails | str] = []
        for entry, person in ask_about_names(form, field_name, [self._accept_card(entry) for entry in entries]):
            is_declared_guest = entry.is_unregistered or entry.phone or not entry.is_certain
            if person or is_declared_guest:
                people.append(person or GuestDetails(entry.name, entry.phone))
            else:
                self._refuse_unknown_name(entry.label, is_roll_call=strangers)
                people.append(entry.label)
        return people

    def _accept_card(self, entry: ListedName) -> ListedName:
        """Take the holder of a card that an organiser was shown, even if she lives in another community."""
        card = person_lookup.find_scanned_or_typed_card(entry.name) if self.runs and not entry.candidates else None
        return replace(entry, candidates=(card.person,), is_certain=True) if card else entry

    def _read_names(self, text: str) -> list[TypedName]:
        """Return each person of a list, without using the roll, which the viewer may not search."""
        within = get_current_community_path(self.activity.place_path) if self.activity else ""
        lines = read_lines(text.splitlines(), within, knows_residents=False)
        names = [name for line in lines for name in line.names]
        has_excuse = any(parse_party_wording(line.wording).doubt for line in lines)
        require(len(names) <= MOST_NAMES, _("每次最多填写 %(n)s 个姓名。") % {"n": MOST_NAMES})

        for name in names:
            mention = name.mention
            message = _("%(name)s：%(doubt)s请每行只填一人的姓名。")
            # A word such as 老伴 or 小宝 may well be all that is said of a companion.
            is_unclear = mention.doubt and (mention.remark or has_excuse)
            require(not is_unclear, message % {"name": mention.label, "doubt": mention.doubt})

        report_remarks(list_line_remarks(lines))
        return names

    def _split_names(self, text: str) -> list[str]:
        """Return one text for each person of a list."""
        texts = []
        for name in self._read_names(text):
            mention = name.mention
            parts = (mention.name, mention.address, mention.phone, UNREGISTERED if name.is_unregistered else "")
            texts.append(mention.card or " ".join(filter(None, parts)))
        return texts

    def read_newcomers(self, text: str) -> list[Person | GuestDetails]:
        """Return the holder of each card in a list, and everybody else as typed; no name is looked up."""
        newcomers: list[Person | GuestDetails] = []
        for name in self._read_names(text):
            mention = name.mention
            if card := person_lookup.find_scanned_or_typed_card(mention.card or mention.name):
                newcomers.append(card.person)
                continue

            is_name = mention.name and not any(character.isdigit() for character in mention.name)
            message = _("“%(text)s”不是姓名，也不是有效的邻里卡卡号，请核对。")
            require(is_name, message % {"text": (mention.card or mention.label)[:_MAX_QUOTED_LENGTH]})
            newcomers.append(GuestDetails(mention.name, mention.phone))
        return newcomers

    def resolve_field(self, form: forms.Form, name: str, phone: str = "") -> Person | GuestDetails | str:
        """Resolve the person field `name` to a resident, a guest or the typed text.

        An organiser is offered no choice from the roll. Her `phone` declares a guest, unless she typed a card's number.
        """
        typed: str = form.cleaned_data[name]
        if self.searches:
            # Whoever runs the activity takes a card that she is shown, even from another community.
            card = person_lookup.find_scanned_or_typed_card(typed) if self.runs else None
            return resolve_person_or_guest(form, name, self.viewer, preferred=[card.person] if card else [])

        guest = guests.parse_marked_guest(typed) or GuestDetails(*guests.split_name_and_phone(typed))
        require(not NAME_SEPARATORS.search(guest.name), _("此处只能填写一人。"))
        if phone and not person_lookup.find_scanned_or_typed_card(typed):
            return GuestDetails(guest.name, phone)

        # This gets the whole text, because a marker or a telephone number in it declares a guest too.
        return self.resolve_name(typed, strangers=False)

    def resolve_leader(self, form: forms.Form, name: str) -> Person | GuestDetails | None:
        """Resolve a field to a resident or guest, refusing an unmatched name; return None if it is empty."""
        leader = self.resolve_field(form, name) if form.cleaned_data[name] else None
        if isinstance(leader, str):
            message = _("未找到“%(text)s”的居民档案。请填写邻里卡卡号；外聘人员请在姓名后加电话。")
            raise Refusal(message % {"text": leader[:_MAX_QUOTED_LENGTH]})
        return leader


class ActivityActionForm(forms.Form):
    """The base form of an action on an activity or one `occasion`; `runs` says whether the viewer organises it."""

    key = TokenField(required=False)

    def __init__(
        self,
        *args: Any,
        file: ActivityDetails,
        viewer: Viewer,
        runs: bool = True,
        occasion: Occasion | None = None,
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self.file = file
        self.viewer = viewer
        self.runs = runs
        self.occasion = occasion
        self.names = NameResolver(viewer, file.row, runs=runs)
        self.adapt_fields()

    def adapt_fields(self) -> None:
        """Adapt the fields to this activity; subclasses override this hook."""

    def set_choices(self, name: str, choices: list[tuple[Any, Any]]) -> None:
        """Set the choices of the named field."""
        field = self.fields[name]
        if isinstance(field, forms.ChoiceField):
            field.choices = choices

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the cleaned data as keyword arguments for the action."""
        arguments = dict(self.cleaned_data)
        if self.occasion:
            arguments["order"] = self.occasion.order
        return arguments
