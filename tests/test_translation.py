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
PLACEHOLDER = re.compile(r"%\(\w+\)[sd]")
GETTEXT_FUNCTIONS = {"gettext", "gettext_lazy", "gettext_noop", "ngettext", "_", "say"}
CONTEXT_FUNCTIONS = {"pgettext", "pgettext_lazy"}  # these take a context, since one word may have two meanings
CONTEXT_SEPARATOR = "\x04"  # stands between context and text in a compiled catalogue
HALF_WIDTH = re.compile(r"[\u3400-\u9fff][,;:!?()]|[,;:!?()][\u3400-\u9fff]")  # ASCII punctuation beside Chinese
FULL_WIDTH = re.compile(r"[\u3000-\u3002\u3008-\u301f\uff00-\uffef]")  # Chinese punctuation
REGEX_SYNTAX = re.compile(r"\(\?|\\")
FORMULA_CALL = re.compile(r"(?:SUM|ROUND|IF|MIN|MAX)\([^()]*\)")  # an example of a formula is written as in Excel
MARKUP = re.compile(r"\{#.*?#\}|\{[{%].*?[%}]\}|<[^>]*>")  # {# #}, {{ }}, {% %} and HTML tags
# These hold nothing but parts of regular expressions.
PATTERN_PATHS = ("src/mulin/core/danger/words.py", "src/mulin/core/danger/hints.py", "src/mulin/core/danger/signs/")
HALF_WIDTH_EXCEPTIONS = {"社区(村)"}  # a column heading in other people's tables
# In a template: {% translate "text" context "word" %}, or _("text") as an argument.
TAG = re.compile(
    r"""\{%\s*translate\s+(?P<quote>["'])(?P<text>.*?)(?P=quote)(?:\s+context\s+["'](?P<context>\w+)["'])?"""
    r"""|_\((?P<call_quote>["'])(?P<call_text>[^"']*?)(?P=call_quote)\)"""
)


def read_catalogue() -> dict[str, str]:
    """Read the compiled catalogue from its bytes; a plural's first form is listed under its singular id."""
    data = (FOLDER / "django.mo").read_bytes()
    is_little_endian = data.startswith(b"\xde\x12\x04\x95")
    order = "<" if is_little_endian else ">"
    count, id_table, text_table = struct.unpack_from(f"{order}3I", data, offset=8)  # after magic and revision

    def read_string(table: int, index: int) -> str:
        # An entry of a table has 8 bytes: the string's size and its offset.
        size, offset = struct.unpack_from(f"{order}2I", data, offset=table + 8 * index)
        first_form, *_plurals = data[offset : offset + size].split(b"\x00")
        return first_form.decode()

    return {read_string(id_table, index): read_string(text_table, index) for index in range(count)}


@pytest.fixture(scope="module")
def nodes() -> Nodes:
    """Each module that holds Chinese, migrations aside, with its calls, strings and bare expressions."""
    node_types = (ast.Call, ast.Constant, ast.Expr)
    nodes_by_module = []
    for path in (ROOT / "src/mulin").rglob("*.py"):
        if path.parent.name == "migrations":
            continue
        text = path.read_text("utf-8")
        if not text.isascii():
            module_nodes = [node for node in list_nodes(text) if isinstance(node, node_types)]
            nodes_by_module.append((path.relative_to(ROOT), module_nodes))
    return nodes_by_module


def is_string_literal(node: ast.AST) -> bool:
    return isinstance(node, ast.Constant) and isinstance(node.value, str)


def list_python_strings(nodes: Nodes) -> Iterator[tuple[str, str]]:
    """Yield the location and text of every string that is not a docstring, including the choices of models."""
    for path, module_nodes in nodes:
        docstring_ids = {id(node.value) for node in module_nodes if isinstance(node, ast.Expr)}
        for node in module_nodes:
            if is_string_literal(node) and id(node) not in docstring_ids:
                yield f"{path}:{node.lineno}", node.value


def list_file_lines() -> Iterator[tuple[str, str]]:
    """Lines of the templates, data files and sheets that are delivered, without tags."""
    for path in (ROOT / "src/mulin").rglob("*"):
        if path.suffix in {".csv", ".json", ".txt", ".toml", ".typ", ".js", ".svg", ".html"}:
            for number, line in enumerate(path.read_text("utf-8").splitlines(), 1):
                yield f"{path.relative_to(ROOT)}:{number}", MARKUP.sub(" ", line)


PO_ENTRY = r'^(?:msgctxt "(?P<context>.+)"\n)?msgid "(?P<id>.+)"\nmsgstr "(?P<english>.+)"$'
TRANSLATIONS = read_catalogue()


def list_python_messages(nodes: Nodes) -> set[str]:
    messages = set()
    for _path, module_nodes in nodes:
        for node in module_nodes:
            if not isinstance(node, ast.Call) or not node.args:
                continue
            name = node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, "id", "")
            if name in CONTEXT_FUNCTIONS:
                context_and_text = [ast.literal_eval(argument) for argument in node.args[:2]]
                messages.add(CONTEXT_SEPARATOR.join(context_and_text))
            if name in GETTEXT_FUNCTIONS and is_string_literal(node.args[0]):
                messages.add(node.args[0].value)

    return messages


def list_template_messages() -> set[str]:
    messages = set()
    for path in (ROOT / "src/mulin").rglob("templates/**/*.html"):
        for match in TAG.finditer(path.read_text("utf-8")):
            context_prefix = match["context"] + CONTEXT_SEPARATOR if match["context"] else ""
            text = match["text"] if match["quote"] else match["call_text"]
            messages.add(context_prefix + text)
    return {text for text in messages if HAN.search(text)}


def test_every_text_has_its_english(nodes: Nodes) -> None:
    messages = {text for text in list_python_messages(nodes) | list_template_messages() if HAN.search(text)}
    assert len(messages) > 800
    assert sorted(messages - TRANSLATIONS.keys()) == []


def test_translations_are_not_empty_and_keep_their_placeholders() -> None:
    assert len(TRANSLATIONS) > 800

    for text, english in TRANSLATIONS.items():
        if text:  # the empty id holds the catalogue's header
            assert english.strip(), text
            assert set(PLACEHOLDER.findall(text)) == set(PLACEHOLDER.findall(english)), text


def test_punctuation_is_full_width_in_chinese_and_half_width_in_english(nodes: Nodes) -> None:
    message_ids = [("msgid", text) for text in TRANSLATIONS]
    half_width_texts = []
    for location, text in [*list_python_strings(nodes), *list_file_lines(), *message_ids]:
        if not HALF_WIDTH.search(FORMULA_CALL.sub("", text)) or text in HALF_WIDTH_EXCEPTIONS:
            continue
        is_regex = REGEX_SYNTAX.search(text) or location.startswith(PATTERN_PATHS)
        if not is_regex:
            half_width_texts.append(f"{location} {text}")

    assert half_width_texts == []
    assert [english for english in TRANSLATIONS.values() if FULL_WIDTH.search(english)] == []


def unescape_po_string(text: str) -> str:
    return text.replace('\\"', '"').replace("\\n", "\n")


def test_compiled_catalogue_matches_the_po_file() -> None:
    """Whoever changes django.po compiles it too (make messages)."""
    text = (FOLDER / "django.po").read_text("utf-8")
    for match in re.finditer(PO_ENTRY, text, re.MULTILINE):
        message_id = unescape_po_string(match["id"])
        if match["context"]:
            message_id = match["context"] + CONTEXT_SEPARATOR + message_id
        assert TRANSLATIONS.get(message_id) == unescape_po_string(match["english"]), message_id
