"""The rules that every registration point shares."""

from __future__ import annotations

import sys
from contextlib import ExitStack

import pytest
from django.apps import apps

from mulin.core.exports import pdf_response
from mulin.core.meetings import pre_meeting_input
from mulin.core.meetings.actions import transition
from mulin.core.people import entry_text, search
from mulin.core.records import tasks
from mulin.core.registry import Registry


@pytest.fixture
def registry() -> Registry[str, int]:
    filled_registry: Registry[str, int] = Registry()
    filled_registry.add("voice", 1)
    filled_registry.add("care", 2)
    return filled_registry


def test_items_are_read_in_the_order_of_registration(registry: Registry[str, int]) -> None:
    assert list(registry) == ["voice", "care"]
    assert list(registry.values()) == [1, 2]
    assert len(registry) == 2
    assert registry["care"] == 2
    assert registry.get("press") is None
    assert "press" not in registry


def test_a_repeated_key_replaces_its_item_in_place(registry: Registry[str, int]) -> None:
    registry.add("voice", 3)
    assert list(registry.items()) == [("voice", 3), ("care", 2)]


def test_an_override_ends_with_its_block_even_after_an_error(registry: Registry[str, int]) -> None:
    with registry.override({"press": 3, "voice": 4}):
        registry.add("diary", 5)
        # `clear` empties the registry for the inner block, which the failed look-up ends with an error.
        with pytest.raises(KeyError, match="voice"), registry.override({"sheets": 6}, clear=True):
            registry["voice"]
        assert list(registry.items()) == [("voice", 4), ("care", 2), ("press", 3), ("diary", 5)]

    assert list(registry.items()) == [("voice", 1), ("care", 2)]


def count_values_by_key(registry: Registry) -> list[tuple[object, int]]:
    """List the keys in order, each with its number of values; an event holds a tuple of handlers."""
    counts = []
    for key, value in registry.items():
        value_count = len(value) if type(value) is tuple else 1
        counts.append((key, value_count))
    return counts


def test_running_ready_again_adds_nothing_and_keeps_the_order() -> None:
    modules = [module for name, module in list(sys.modules.items()) if name.startswith("mulin.")]
    registries = []
    for module in modules:
        registries += [value for value in vars(module).values() if type(value) is Registry]

    counts_before = [count_values_by_key(registry) for registry in registries]
    assert len(counts_before) > 60

    with ExitStack() as stack:
        for registry in registries:
            stack.enter_context(registry.override())  # puts the registry back afterwards
        for config in apps.get_app_configs():
            if config.name.startswith("mulin."):
                config.ready()

        counts_after = [count_values_by_key(registry) for registry in registries]
        assert counts_after == counts_before


@pytest.mark.parametrize(
    ("former_list", "target", "register"),
    [
        (tasks.recusals, tasks._recusals, tasks.register_recusal),
        (transition.guards, transition._guards, transition.register_guard),
        (pre_meeting_input.sources, pre_meeting_input._sources, pre_meeting_input.register),
        (pdf_response.sees_badly, pdf_response._large_print_checks, pdf_response.register_large_print_check),
        (search.by_paper, search._number_lookups, search.register_card_number_lookup),
        (search.by_phone, search._phone_lookups, search.register_phone_lookup),
        (entry_text.named_by, entry_text._name_lookups, entry_text.register_name_lookup),
    ],
)
def test_appending_to_a_former_list_registers_with_a_warning(former_list, target, register) -> None:
    values_before = list(target.values())
    first = object()
    second = object()

    with target.override():
        expected_warning = rf"call {register.__module__}\.{register.__name__}\(name"
        for value in (first, second, first):
            with pytest.deprecated_call(match=expected_warning) as caught:
                former_list.append(value)
        assert list(target.values()) == [*values_before, first, second]
    assert caught[0].filename == __file__  # the warning points at the caller
