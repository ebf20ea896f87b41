"""The gate itself: where a grant holds, and that hidden and missing rows look alike."""

from __future__ import annotations

import pytest
from django.http import Http404

from mulin.core import gate
from mulin.core.access.models import Attempt
from mulin.core.gate import Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.access.town import Town

PATHS = ("BG/", "BG/GH/", "BG/GH/3/", "BG/GHX/", "BG/YX/")


@pytest.mark.parametrize(
    ("grants", "expected"),
    [
        ([], []),
        ([Grant("other.verb", "BG/")], []),
        ([Grant("other.verb")], []),
        ([Grant("the.verb", "BG/GH/")], ["BG/GH/", "BG/GH/3/"]),
        ([Grant("the.verb", "BG/GH/3/"), Grant("other.verb", "BG/")], ["BG/GH/3/"]),
        ([Grant("the.verb", "BG/GH/3/"), Grant("the.verb", "BG/YX/")], ["BG/GH/3/", "BG/YX/"]),
        ([Grant("the.verb", "BG/")], list(PATHS)),
        ([Grant("the.verb", "BG/YX/"), Grant("the.verb")], list(PATHS)),
        ([Grant("the.verb", "GH/")], []),
    ],
)
def test_a_grant_holds_for_its_verb_at_its_place_and_below(db, grants, expected):
    """A grant without a path holds everywhere."""
    Place.objects.bulk_create(Place(code=str(number), path=path) for number, path in enumerate(PATHS))
    viewer = Viewer(grants=tuple(grants))

    assert [path for path in PATHS if viewer.can("the.verb", path)] == expected
    # The lookup "below" selects the same rows as the default, "startswith", in a form that can use the column's index.
    for scope in (
        viewer.build_scope_filter("the.verb", column="path"),
        viewer.build_scope_filter("the.verb", column="path", lookup="below"),
    ):
        assert sorted(Place.objects.filter(scope).values_list("path", flat=True)) == expected


def test_a_verb_is_held_somewhere_whatever_its_place():
    viewer = Viewer(grants=(Grant("the.verb", "BG/GH/3/"),))
    assert viewer.can_somewhere("the.verb") is True
    assert viewer.can_somewhere("other.verb") is False


def test_hidden_missing_and_forbidden_rows_all_answer_404(db):
    town = Town()
    everybody = Person.objects.all()
    uuid = town.people["neighbour"].uuid

    assert gate.get_visible_or_404(everybody, town.viewers["worker"], "read", uuid=uuid) == town.people["neighbour"]

    with pytest.raises(Http404):
        gate.get_visible_or_404(everybody, town.viewers["resident"], "read", uuid=uuid)

    with pytest.raises(Http404):
        gate.get_visible_or_404(everybody, town.viewers["worker"], "read", name="nobody")

    gate.require_permission(town.viewers["resident"], "read", town.resident)
    with pytest.raises(Http404):
        gate.require_permission(town.viewers["resident"], "people.edit", town.resident)


def test_get_asks_the_policy_for_its_purpose(db):
    town = Town()
    # A `Pair` joins a helper to a resident. The purpose "asked" shows her only the pairs that are still proposed to
    # her, and this one has begun.
    own_pair = town.pairs["helper"]
    pair_model = type(own_pair)
    pairs = pair_model.objects.all()
    helper = town.viewers["helper"]

    assert gate.get_visible_or_404(pairs, helper, "read") == own_pair

    with pytest.raises(Http404):
        gate.get_visible_or_404(pairs, helper, "asked")


def test_a_model_without_a_policy_is_an_error_and_never_open():
    with pytest.raises(KeyError):
        gate.filter_visible(Attempt.objects.all(), gate.SYSTEM, "list")
    with pytest.raises(KeyError):
        gate.has_permission(gate.SYSTEM, "read", Attempt())


@gate._policies.override(clear=True)
def test_registering_names_the_policy_of_one_model():
    gate.register(Attempt, gate.PublicPolicy())
    assert gate.get_registered_policies() == {Attempt: gate.PublicPolicy()}
