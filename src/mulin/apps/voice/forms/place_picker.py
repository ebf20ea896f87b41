"""The place picker: an estate, then a building or its yard, then outside or at home; or elsewhere, in words.

It needs no script, as its style sheet `voice/place_picker.css` shows the part that follows each chosen answer.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Any, NamedTuple

from django import forms
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import LocationField
from mulin.apps.voice.queries.picked_place import Area, PickedPlace, list_areas
from mulin.core.places import address
from mulin.core.places.normalization import collapse_whitespace

ELSEWHERE = "elsewhere"


class PickerAnswers(NamedTuple):
    """The picker's inputs, each posted as `<name>_<input>`; `building` is the area's own path for its yard."""

    area: str = ""
    building: str = ""
    words: str = ""
    home: str = ""
    door: str = ""


class PlacePicker(forms.Widget):
    """The picker's radio buttons and boxes; without a `home_label` it does not ask about the home."""

    template_name = "voice/place_picker.html"
    use_fieldset = True
    community_path = ""
    asks_words = True  # after 别处; a form with its own field for the location does not
    first_area = ""  # the path of the area that is open while nothing is picked
    home_label: str | Promise = ""
    door_placeholder: str | Promise = _("如：2单元302")

    @cached_property
    def areas(self) -> Sequence[Area]:
        return list_areas(self.community_path) if self.community_path else []

    def value_from_datadict(self, data: Mapping[str, Any], files: Any, name: str) -> PickerAnswers:
        """Return the posted answers."""
        return PickerAnswers(*(data.get(f"{name}_{part}", "") for part in PickerAnswers._fields))

    def value_omitted_from_data(self, data: Mapping[str, Any], files: Any, name: str) -> bool:
        """Return whether the form was posted without the picker, as a page of an earlier version does."""
        return all(f"{name}_{part}" not in data for part in PickerAnswers._fields)

    def id_for_label(self, id_: str) -> str:
        """Return no id, since the picker has many inputs."""
        return ""

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Add the community's areas and the answers to the widget's context."""
        answers = value or PickerAnswers()
        answers = answers._replace(area=answers.area or self.first_area)

        context = super().get_context(name, None, attrs)
        context["widget"] |= {
            "areas": self.areas,
            "answers": answers,
            "elsewhere": ELSEWHERE,
            "asks_words": self.asks_words,
            "home_label": self.home_label,
            "door_placeholder": self.door_placeholder,
        }
        return context


class PlacePickerField(forms.Field):
    """An optional field whose initial and cleaned values are a `PickedPlace`; call `set_community` first."""

    widget: Any = PlacePicker

    def __init__(self, *, home_label: str | Promise = "", **kwargs: Any) -> None:
        kwargs.setdefault("label", _("在哪里"))
        super().__init__(required=False, **kwargs)
        self.widget.home_label = home_label

    def set_community(self, community_path: str) -> None:
        """Offer the estates and buildings of a community."""
        self.widget.community_path = community_path

    def prepare_value(self, value: Any) -> Any:
        """Return the answers that an initial place stands for; posted ones stay as they are."""
        if not isinstance(value, PickedPlace):
            return value

        area_path = value.area.path if value.area else ""
        yard_path = area_path if value.is_yard else ""
        return PickerAnswers(
            area=area_path or (ELSEWHERE if value.words else ""),
            building=value.building.path if value.building else yard_path,
            words=value.words,
            home="on" if value.is_home else "",
            door=value.door,
        )

    def to_python(self, value: Any) -> PickedPlace:
        """Return the picked place, without the answers in parts that were hidden, or that are no longer offered."""
        answers = value or PickerAnswers()
        is_home = answers.home == "on" and bool(self.widget.home_label)
        door = collapse_whitespace(answers.door) if is_home else ""

        area = next((area for area in self.widget.areas if area.place.path == answers.area), None)
        if area is None:
            return PickedPlace(words=collapse_whitespace(answers.words), is_home=is_home, door=door)

        building = next((building for building in area.buildings if building.path == answers.building), None)
        is_yard = answers.building == area.place.path and not is_home
        return PickedPlace(area.place, building, is_yard=is_yard, is_home=is_home, door=door)

    def validate(self, value: PickedPlace) -> None:
        """Reject words or a door that are too long."""
        LocationField().validate(value.words)
        if len(value.door) > address.LONGEST:
            raise forms.ValidationError(_("门牌太长了，写几单元、几零几就行。"), code="long")

    def has_changed(self, initial: Any, data: Any) -> bool:
        """Return whether another place was picked than the initial one."""
        return self.to_python(self.prepare_value(initial)) != self.to_python(data)
