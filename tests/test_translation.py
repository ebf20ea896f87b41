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
SAYS = {"gettext", "gettext_lazy", "gettext_noop", "ngettext", "_", "say"}
SAYS_WHERE = {"pgettext", "pgettext_lazy"}  # these take a context, since one word may have two meanings
BETWEEN = "\x04"  # stands between context and text in a compiled catalogue
HALF_WIDTH = re.compile(r"[\u3400-\u9fff][,;:!?()]|[,;:!?()][\u3400-\u9fff]")
FULL_WIDTH = re.compile(r"[\u3000-\u3002\u3008-\u301f\uff00-\uffef]")
PATTERN = re.compile(r"\(\?|\\")  # a regular expression
MARKUP = re.compile(r"\{#.*?#\}|\{[{%].*?[%}]\}|<[^>]*>")
PATTERN_MODULE = "src/mulin/apps/voice/rules/danger_words.py"  # nothing but parts of regular expressions
WRITTEN_SO = {"社区(村)"}  # a column heading in other people's tables
TAG = re.compile(
    r"""\{%\s*translate\s+(?P<quote>["'])(?P<text>.*?)(?P=quote)(?:\s+context\s+["'](?P<context>\w+)["'])?"""
    r"""|_\((?P<q2>["'])(?P<text2>[^"']*?)(?P=q2)\)"""
)


def catalogue() -> dict[str, str]:
    """Read the compiled catalogue from its bytes; a plural's first form is listed under its singular id."""
    data = (FOLDER / "django.mo").read_bytes()
    order = "<" if data[:4] == b"\xde\x12\x04\x95" else ">"
    count, ids, texts = struct.unpack(f"{order}3I", data[8:20])
    found = {}
    for index in range(count):
        (size, at), (size2, at2) = (
            struct.unpack(f"{order}2I", data[start + 8 * index :][:8]) for start in (ids, texts)
        )
        found[data[at : at + size].split(b"\x00")[0].decode()] = data[at2 : at2 + size2].split(b"\x00")[0].decode()

    return found


@pytest.fixture(scope="module")
def nodes() -> Nodes:
    """Each module that holds Chinese, migrations aside, with its calls, strings and bare expressions."""
    node_types = (ast.Call, ast.Constant, ast.Expr)
    return [
        (path.relative_to(ROOT), [node for node in list_nodes(text) if isinstance(node, node_types)])
        for path in (ROOT / "src/mulin").rglob("*.py")
        if path.parent.name != "migrations" and not (text := path.read_text("utf-8")).isascii()
    ]


def written_in_python(nodes: Nodes) -> Iterator[tuple[str, str]]:
    """Yield the location and text of every string that is not a docstring, including the choices of models."""
    for path, module_nodes in nodes:
        docstring_ids = {id(node.value) for node in module_nodes if isinstance(node, ast.Expr)}
        for node in module_nodes:
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in docstring_ids:
                yield f"{path}:{node.lineno}", node.value


def written_in_files() -> Iterator[tuple[str, str]]:
    """Lines of the templates, data files and sheets that are delivered, without tags."""
    for path in (ROOT / "src/mulin").rglob("*"):
        if path.suffix in {".csv", ".json", ".txt", ".toml", ".typ", ".js", ".svg", ".html"}:
            for number, line in enumerate(path.read_text("utf-8").splitlines(), 1):
                yield f"{path.relative_to(ROOT)}:{number}", MARKUP.sub(" ", line)


PAIR = r'^(?:msgctxt "(?P<context>.+)"\n)?msgid "(?P<id>.+)"\nmsgstr "(?P<english>.+)"$'
KNOWN = catalogue()


def said_in_python(nodes: Nodes) -> set[str]:
    messages = set()
    for _path, module_nodes in nodes:
        for node in module_nodes:
            if not isinstance(node, ast.Call) or not node.args:
                continue
            name = getattr(node.func, "id", getattr(node.func, "attr", ""))
            first_argument = node.args[0]
            if name in SAYS_WHERE:
                messages.add(BETWEEN.join(ast.literal_eval(argument) for argument in node.args[:2]))
            if name in SAYS and isinstance(first_argument, ast.Constant) and isinstance(first_argument.value, str):
                messages.add(first_argument.value)

    return messages


def said_in_templates() -> set[str]:
    messages = set()
    for path in (ROOT / "src/mulin").rglob("templates/**/*.html"):
        for match in TAG.finditer(path.read_text("utf-8")):
            context_prefix = match["context"] + BETWEEN if match["context"] else ""
            messages.add(context_prefix + (match["text"] or match["text2"] or ""))
    return {text for text in messages if HAN.search(text)}


def test_every_text_has_its_english(nodes: Nodes) -> None:
    messages = {text for text in said_in_python(nodes) | said_in_templates() if HAN.search(text)}
    assert len(messages) > 800
    assert sorted(messages - KNOWN.keys()) == []


def test_english_is_english_and_keeps_its_blanks() -> None:
    assert len(KNOWN) > 800

    for text, english in KNOWN.items():
        if text:
            assert english.strip(), text
            assert sorted(set(BLANKS.findall(text))) == sorted(set(BLANKS.findall(english))), text


def test_marks_are_full_width_between_chinese_signs_and_never_so_in_english(nodes: Nodes) -> None:
    half_width_texts = [
        f"{location} {text}"
        for location, text in [*written_in_python(nodes), *written_in_files(), *(("msgid", text) for text in KNOWN)]
        if HALF_WIDTH.search(text) and not PATTERN.search(text) and text not in WRITTEN_SO
        if not location.startswith(PATTERN_MODULE)
    ]

    assert half_width_texts == []
    assert [english for english in KNOWN.values() if FULL_WIDTH.search(english)] == []


def test_the_compiled_catalogue_is_that_of_the_text() -> None:
    """Whoever changes django.po compiles it too (make messages)."""
    text = (FOLDER / "django.po").read_text("utf-8")
    for match in re.finditer(PAIR, text, re.MULTILINE):
        message_id = match["id"].replace('\\"', '"').replace("\\n", "\n")
        message_id = match["context"] + BETWEEN + message_id if match["context"] else message_id
        assert KNOWN.get(message_id) == match["english"].replace('\\"', '"').replace("\\n", "\n"), message_id
