"""The form question that asks which of several people is meant; nobody is preselected."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django import forms
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from mulin.core.people.models import Person
from mulin.core.people.queries import Namesake
from mulin.core.people.rules.presence import build_presence_confirmation, has_departed
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path, get_community_title
from mulin.core.refusals import CONFIRMATION_PREFIX, Refusal

MOST = 8  # candidates offered: as many as can be taken in at a glance
NEW = "new"
LONGEST_ANSWER = 250  # "none of them" with the longest name and door
_HIDDEN_ID_LENGTH = 32
_LONGEST_QUOTED_NAME = 60  # characters of a typed name that a refusal repeats


def build_none_of_them_answer(name: str, door: str = "") -> str:
    """Return the form value for "none of them", valid only for the name and door that were asked about."""
    return f"{NEW}:{build_name_key(name)}:{build_name_key(door)}"


def is_none_of_them_answer(answer: str, name: str, door: str = "") -> bool:
    """Return whether a form value rejects all the people shown for this name and door.

    Forms offer the value from `build_none_of_them_answer`, so that retyping the name or door brings a new question.
    No form offers a bare `NEW`; if one is posted, it is tied to no name and counts for any.
    """
    return answer in {NEW, build_none_of_them_answer(name, door)}


def find_chosen_person(answer: str, people: Sequence[Namesake]) -> Person | None:
    """Return the candidate that a form value selects, or None."""
    chosen_id = answer.removeprefix(CONFIRMATION_PREFIX)
    for namesake in people:
        if _get_choice_value(namesake).removeprefix(CONFIRMATION_PREFIX) == chosen_id:
            return namesake.person
    return None


def _get_choice_value(namesake: Namesake) -> str:
    """Return a candidate's form value; that of another community's resident does not reveal the record's uuid."""
    uuid = str(namesake.person.uuid)
    if not namesake.is_elsewhere:
        # The choice shows a departure, so the action need not ask about it again.
        return build_presence_confirmation(namesake.person) if has_departed(namesake.person) else uuid
    return salted_hmac("people.elsewhere", uuid, algorithm="sha256").hexdigest()[:_HIDDEN_ID_LENGTH]


def describe_person_among_namesakes(namesake: Namesake) -> str:
    """Return the text that tells a person from namesakes: name, door, birth year and masked phone."""
    if namesake.is_elsewhere:
        return _("本街道其他社区的居民")

    born = _("%(year)s 年生") % {"year": namesake.birth_year} if namesake.birth_year else ""
    parts = (
        namesake.person.name,
        _("来宾") if namesake.person.guest else namesake.door or _("门牌不详"),
        born,
        namesake.phone,
        namesake.person.departure_label,
    )
    return " · ".join(filter(None, parts))


class _PersonChoiceWidget(forms.RadioSelect):
    """Radio buttons with the first focused and none selected; left out of drafts saved on the device."""

    def use_required_attribute(self, initial: Any) -> bool:
        """Require no choice unless told to, as the browser would block a retyped name."""
        return self.is_required

    def create_option(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        """Create a radio option, giving the first one the focus."""
        option = super().create_option(*args, **kwargs)
        if option["index"] == "0":
            option["attrs"]["autofocus"] = True
        return option


def list_person_choices(people: Sequence[Namesake]) -> list[tuple[str, str]]:
    """Return each candidate's form value and label, with the community if they are of several."""
    communities = {get_community_path(namesake.person.place_path) for namesake in people if not namesake.is_elsewhere}
    choices = []
    for namesake in people:
        label = describe_person_among_namesakes(namesake)
        if len(communities) > 1 and not namesake.is_elsewhere:
            label += f" · {get_community_title(namesake.person.place_path)}"
        choices.append((_get_choice_value(namesake), label))
    return choices


def show_choices(form: forms.BaseForm, name: str, label: str, choices: Sequence[tuple[str, str]]) -> None:
    """Turn a hidden form field into radio buttons.

    It is called on a form that has already been validated and is about to be shown again. The next request builds the
    field as optional once more, so an empty answer is no error: the question comes again, unless the name was retyped
    and now leaves no doubt.
    """
    for field in form.fields.values():
        field.widget.attrs.pop("autofocus", None)

    bound_field = form[name]
    bound_field.label = label
    bound_field.field.widget = _PersonChoiceWidget(
        attrs={"autocomplete": "off", "data-draft-skip": True}, choices=choices
    )
    bound_field.field.required = True  # for display only: without it the template labels the field optional (选填)


def _describe_namesake_question(people: Sequence[Namesake]) -> str:
    if len(people) > 1:
        return _("有多位同名居民，请选择")
    if has_departed(people[0].person) and not people[0].is_elsewhere:
        return _("有一位同名居民。是否为同一人？")
    # A lone namesake who lives at the typed door is taken without asking.
    return _("有一位同名居民，但住址不符。是否为同一人？")


def add_person_choice_field(form: forms.Form, name: str, people: Sequence[Namesake], *, other: str = "") -> None:
    """Turn a hidden form field into a choice between people; `other` is the value for "none of them"."""
    choices = list_person_choices(people)
    if not other:
        show_choices(form, name, _("请选择居民"), choices)
        return

    show_choices(form, name, _describe_namesake_question(people), [*choices, (other, _("以上都不是"))])
    form.fields[name].widget.is_required = True


def build_too_many_matches_refusal(typed: str) -> Refusal:
    """Return the refusal for a typed name that matches too many people to list."""
    return Refusal(_("与“%(who)s”匹配的居民较多，请输入更完整的姓名或门牌。") % {"who": typed[:_LONGEST_QUOTED_NAME]})
