"""The English translation is complete, and both languages use the same placeholders."""

from __future__ import annotations

import ast
import re
import struct
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.source_code import list_nodes

Nodes = list[tuple[Path, list[Any]]]
ROOT = Path(__file__).resolve().parent.parent
FOLDER = ROOT / "src/mulin/locale/en/LC_MESSAGES"
HAN = re.compile(r"[\u3400-\u9fff]")
BLANKS = re.compile(r"%\(\w+\)[sd]")
GETTEXT_FUNCTIONS = {"gettext", "gettext_lazy", "gettext_noop", "ngettext", "_", "say"}
CONTEXT_FUNCTIONS = {"pgettext", "pgettext_lazy"}  # these take a context, since one word may have two meanings
CONTEXT_SEPARATOR = "\x04"  # stands between context and text in a compiled catalogue
HALF_WIDTH = re.compile(r"[\u3400-\u9fff][,;:!?()]|[,;:!?()][\u3400-\u9fff]")
FULL_WIDTH = re.compile(r"[\u3000-\u3002\u3008-\u301f\uff00-\uffef]")
PATTERN = re.compile(r"\(\?|\\")  # a regular expression
MARKUP = re.compile(r"\{#.*?#\}|\{[{%].*?[%}]\}|<[^>]*>")
PATTERN_MODULE = "src/mulin/apps/voice/rules/danger_words.py"  # nothing but parts of regular expressions
HALF_WIDTH_EXCEPTIONS = {"社区(村)"}  # a column heading in other people's tables
TAG = re.compile(
    r"""\{%\s*translate\s+(?P<quote>["'])(?P<text>.*?)(?P=quote)(?:\s+context\s+["'](?P<context>\w+)["'])?"""
    r"""|_\((?P<q2>["'])(?P<text2>[^"']*?)(?P=q2)\)"""
)


def read_catalogue() -> dict[str, str]:
    """Read the compiled catalogue from its bytes; a plural's first form is listed under its singular id."""
    data = (FOLDER / "django.mo").read_bytes()
    order = "<" if data[:4] == b"\xde\x12\x04\x95" else ">"
    count, id_table, text_table = struct.unpack(f"{order}3I", data[8:20])

    def read_string(table: int, index: int) -> str:
        size, offset = struct.unpack(f"{order}2I", data[table + 8 * index :][:8])
        return data[offset : offset + size].split(b"\x00")[0].decode()

    return {read_string(id_table, index): read_string(text_table, index) for index in range(count)}


@pytest.fixture(scope="module")
def nodes() -> Nodes:
    """Each module that holds Chinese, migrations aside, with its calls, strings and bare expressions."""
    node_types = (ast.Call, ast.Constant, ast.Expr)
    return [
        (path.relative_to(ROOT), [node for node in list_nodes(text) if isinstance(node, node_types)])
        for path in (ROOT / "src/mulin").rglob("*.py")
        if path.parent.name != "migrations" and not (text := path.read_text("utf-8")).isascii()
    ]


def list_python_strings(nodes: Nodes) -> Iterator[tuple[str, str]]:
    """Yield the location and text of every string that is not a docstring, including the choices of models."""
    for path, module_nodes in nodes:
        docstring_ids = {id(node.value) for node in module_nodes if isinstance(node, ast.Expr)}
        for node in module_nodes:
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in docstring_ids:
                yield f"{path}:{node.lineno}", node.value


def list_file_lines() -> Iterator[tuple[str, str]]:
    """Lines of the templates, data files and sheets that are delivered, without tags."""
    for path in (ROOT / "src/mulin").rglob("*"):
        if path.suffix in {".csv", ".json", ".txt", ".toml", ".typ", ".js", ".svg", ".html"}:
            for number, line in enumerate(path.read_text("utf-8").splitlines(), 1):
                yield f"{path.relative_to(ROOT)}:{number}", MARKUP.sub(" ", line)


PAIR = r'^(?:msgctxt "(?P<context>.+)"\n)?msgid "(?P<id>.+)"\nmsgstr "(?P<english>.+)"$'
TRANSLATIONS = read_catalogue()


def list_python_messages(nodes: Nodes) -> set[str]:
    messages = set()
    for _path, module_nodes in nodes:
        for node in module_nodes:
            if not isinstance(node, ast.Call) or not node.args:
                continue
            name = getattr(node.func, "id", getattr(node.func, "attr", ""))
            first_argument = node.args[0]
            if name in CONTEXT_FUNCTIONS:
                messages.add(CONTEXT_SEPARATOR.join(ast.literal_eval(argument) for argument in node.args[:2]))
            if (
                name in GETTEXT_FUNCTIONS
                and isinstance(first_argument, ast.Constant)
                and isinstance(first_argument.value, str)
            ):
                messages.add(first_argument.value)

    return messages


def list_template_messages() -> set[str]:
    messages = set()
    for path in (ROOT / "src/mulin").rglob("templates/**/*.html"):
        for match in TAG.finditer(path.read_text("utf-8")):
            context_prefix = match["context"] + CONTEXT_SEPARATOR if match["context"] else ""
            messages.add(context_prefix + (match["text"] or match["text2"] or ""))
    return {text for text in messages if HAN.search(text)}


def test_every_text_has_its_english(nodes: Nodes) -> None:
    messages = {text for text in list_python_messages(nodes) | list_template_messages() if HAN.search(text)}
    assert len(messages) > 800
    assert sorted(messages - TRANSLATIONS.keys()) == []


def test_translations_are_not_empty_and_keep_their_placeholders() -> None:
    assert len(TRANSLATIONS) > 800

    for text, english in TRANSLATIONS.items():
        if text:
            assert english.strip(), text
            assert sorted(set(BLANKS.findall(text))) == sorted(set(BLANKS.findall(english))), text


def test_punctuation_is_full_width_in_chinese_and_half_width_in_english(nodes: Nodes) -> None:
    half_width_texts = [
        f"{location} {text}"
        for location, text in [
            *list_python_strings(nodes),
            *list_file_lines(),
            *(("msgid", text) for text in TRANSLATIONS),
        ]
        if HALF_WIDTH.search(text) and not PATTERN.search(text) and text not in HALF_WIDTH_EXCEPTIONS
        if not location.startswith(PATTERN_MODULE)
    ]

    assert half_width_texts == []
    assert [english for english in TRANSLATIONS.values() if FULL_WIDTH.search(english)] == []


def test_compiled_catalogue_matches_the_po_file() -> None:
    """Whoever changes django.po compiles it too (make messages)."""
    text = (FOLDER / "django.po").read_text("utf-8")
    for match in re.finditer(PAIR, text, re.MULTILINE):
        message_id = match["id"].replace('\\"', '"').replace("\\n", "\n")
        if match["context"]:
            message_id = match["context"] + CONTEXT_SEPARATOR + message_id
        assert TRANSLATIONS.get(message_id) == match["english"].replace('\\"', '"').replace("\\n", "\n"), message_id
