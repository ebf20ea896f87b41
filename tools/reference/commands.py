"""The page of commands: each subcommand of `mulin` with the help of its options."""

from __future__ import annotations

import argparse
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from mulin.project import cli
from tools.reference import markdown

Options = tuple[tuple[str, str], ...]


class Command(NamedTuple):
    name: str
    purpose: str
    options: Options


def render_page() -> str:
    commands = list(_list_commands(cli.parser()))
    overview = [(f"`{command.name}`", command.purpose) for command in commands]
    blocks = [markdown.format_table(["Command", "What it does"], overview)]

    names_by_options = defaultdict(list)  # most imports share theirs
    for command in commands:
        if command.options:
            names_by_options[command.options].append(command.name)

    for options, names in names_by_options.items():
        blocks += [f"## {', '.join(names)}", markdown.format_table(["Argument", "Meaning"], options)]
    return markdown.format_page("Commands", "what `mulin --help` says of each command", blocks)


def _list_arguments(parser: argparse.ArgumentParser) -> list[argparse.Action]:
    actions = parser._actions  # noqa: SLF001 - argparse has no public list of a parser's arguments
    return [action for action in actions if action.dest != "help" and action.help != argparse.SUPPRESS]


def _list_commands(parser: argparse.ArgumentParser) -> Iterator[Command]:
    for action in _list_arguments(parser):
        if not isinstance(action.choices, dict):
            continue

        for choice in action._choices_actions:  # noqa: SLF001 - nor of the subcommands' help
            subparser = action.choices[choice.dest]
            yield Command(subparser.prog, choice.help, tuple(_list_options(subparser)))
            yield from _list_commands(subparser)


def _list_options(parser: argparse.ArgumentParser) -> Iterator[tuple[str, str]]:
    for action in _list_arguments(parser):
        if isinstance(action.choices, dict):
            continue
        if not action.help:
            raise LookupError(f"`{action.dest}` of `{parser.prog}` needs a help text for the reference.")
        yield f"`{_format_usage(action)}`", action.help % vars(action)


def _format_usage(action: argparse.Action) -> str:
    flags = ", ".join(action.option_strings)
    if action.nargs == 0:
        return flags

    value = "|".join(action.choices) if action.choices else action.metavar or action.dest.upper()
    if action.nargs == "*":
        value = f"[{value} ...]"
    elif action.nargs == "?":
        value = f"[{value}]"
    return f"{flags} {value}".strip()
