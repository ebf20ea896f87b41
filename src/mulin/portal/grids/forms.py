"""Forms for creating and editing grids (网格)."""

from __future__ import annotations

import re
from datetime import date
from typing import Any, cast

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.access.actions.grids import LONGEST_NAME, compute_grid_edit_fingerprint
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.forms.fields import PhoneField, TokenForm
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.grids import GridMap, get_grid_title
from mulin.core.places.models import Grid, Kind, Place
from mulin.core.places.normalization import build_natural_sort_key

_MAX_ADDRESS_LENGTH = 120
# How many unknown doors an error message lists, and how many characters of each.
_MAX_LISTED_DOORS = 10
_MAX_LISTED_LENGTH = 40
_BETWEEN_DOORS = re.compile(r"[\n,，、;；]+")


class CommunityForm(forms.Form):
    """Form for choosing the community in which a new grid lies."""

    community = forms.ModelChoiceField(Place.objects.none(), label=_("社区或村"), to_field_name="path")

    def __init__(self, *args: Any, communities: QuerySet[Place]) -> None:
        super().__init__(*args)
        limit_place_choices(self.fields["community"], communities)


def _sort_places(places: QuerySet[Place]) -> list[Place]:
    return sorted(places, key=lambda place: build_natural_sort_key(place.path))


class GridForm(TokenForm):
    """Form for a grid's name, worker, telephone and places.

    `offered_places` holds the places that can be ticked, by UUID; `linked_doors` the grid's single doors, by address.
    """

    name = forms.CharField(label=_("名称"), max_length=LONGEST_NAME)
    worker = forms.ChoiceField(label=_("网格员"), required=False, help_text=_("只能选择已有账号的同事。"))
    phone = PhoneField(label=_("公开电话"), help_text=_("留空则显示社区值班电话。"))
    places = forms.MultipleChoiceField(
        label=_("范围"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("勾选小区后，该小区中未划入其他网格的楼栋都归本网格。如勾选的地点已属于其他网格，将改划到本网格。"),
    )
    doors = forms.CharField(
        label=_("单独划入的门牌"),
        required=False,
        max_length=20_000,
        widget=forms.Textarea(attrs={"rows": 2}),
        help_text=_("仅在同一楼栋或村民小组分属多个网格时填写，如 3-201、3-202。"),
    )
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(self, *args: Any, community: Place, today: date, grid: Grid | None = None) -> None:
        super().__init__(*args)
        self.community = community

        self.offered_places = {str(place.uuid): place for place in self._list_places_above_doors()}
        self.linked_doors: dict[str, Place] = {}

        workers = list_grid_worker_candidates([community.path], today)[community.path]
        grid_map = GridMap()
        cast("forms.ChoiceField", self.fields["worker"]).choices = [("", _("暂不指定")), *workers.items()]
        cast("forms.ChoiceField", self.fields["places"]).choices = [
            (uuid, self._format_place_choice_label(place, grid_map.by_path.get(place.path), grid))
            for uuid, place in self.offered_places.items()
        ]

        if grid:
            linked_places = _sort_places(Place.objects.standing().filter(grid_link__grid=grid))
            doors = [place for place in linked_places if place.kind == Kind.DOOR]
            self.linked_doors = {door.exported_address: door for door in doors}
            self.initial = self._build_initial_values(grid, linked_places)
        else:
            self.initial = {"name": self._suggest_unused_grid_name()}

    def _list_places_above_doors(self) -> list[Place]:
        places = Place.objects.standing().filter(path__below=self.community.path).exclude(kind=Kind.DOOR)
        return _sort_places(places.exclude(pk=self.community.pk).select_related("parent").defer("shape"))

    def _format_place_choice_label(self, place: Place, assigned_grid: Grid | None, grid: Grid | None) -> str:
        is_nested = place.parent and place.parent != self.community
        label = place.title_with_area if is_nested else place.title
        if place.kind != Kind.BUILDING:
            label = gettext("%(place)s（全部）") % {"place": label}
        if assigned_grid and assigned_grid != grid:
            return gettext("%(place)s，现属%(grid)s") % {"place": label, "grid": get_grid_title(assigned_grid)}
        return label

    def _suggest_unused_grid_name(self) -> str:
        # The `name_key` of a numbered name is the bare number: 第3网格 and 第三网格 both have the key "3".
        taken_keys = set(Grid.objects.filter(community=self.community).values_list("name_key", flat=True))
        # Of n + 1 numbers, at least one is not among the n taken.
        free_number = next(number for number in range(1, len(taken_keys) + 2) if str(number) not in taken_keys)
        return f"第{free_number}网格"

    def _build_initial_values(self, grid: Grid, places: list[Place]) -> dict[str, Any]:
        return {
            "name": grid.name,
            "worker": grid.worker,
            "phone": grid.phone,
            "places": [str(place.uuid) for place in places if place.kind != Kind.DOOR],
            "doors": "、".join(self.linked_doors),
            "based_on": compute_grid_edit_fingerprint(grid),
        }

    def clean_doors(self) -> list[Place]:
        """Resolve each typed flat number to a registered place."""
        stripped_texts = [text.strip() for text in _BETWEEN_DOORS.split(self.cleaned_data["doors"])]
        texts = dict.fromkeys(text for text in stripped_texts if text)
        gazetteer = load_gazetteer(self.community.path)
        gazetteer.prefetch_doors(texts)
        places_by_text = {
            text: self.linked_doors.get(text) or gazetteer.find_place(text[:_MAX_ADDRESS_LENGTH]) for text in texts
        }

        unknown_doors = [text[:_MAX_LISTED_LENGTH] for text, place in places_by_text.items() if place is None]
        if unknown_doors:
            message = gettext("未找到以下门牌：%(doors)s。请核对；不同小区楼号相同时，请在前面加上小区名称。")
            raise forms.ValidationError(message % {"doors": gettext("、").join(unknown_doors[:_MAX_LISTED_DOORS])})

        return [place for place in places_by_text.values() if place]

    def read_values(self) -> dict[str, Any]:
        """Return the cleaned arguments shared by the actions that add and edit a grid."""
        cleaned_data = self.cleaned_data
        places = [*(self.offered_places[uuid] for uuid in cleaned_data["places"]), *cleaned_data["doors"]]
        return {
            "name": cleaned_data["name"],
            "worker": cleaned_data["worker"],
            "phone": cleaned_data["phone"],
            "places": places,
        }
