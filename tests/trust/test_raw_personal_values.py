"""Only the files listed here take a speaker's unmasked words or a resident's stored telephone number.

All others read `Voice.shown_words`, `Voice.exported_words` and `Person.callable_phone`. Asking whether there is a
number, comparing it and masking it give nothing away, and are free.

The scan reads syntax, not types: it knows a person by the name of the variable, or by an annotation in the same module.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.source_code import list_nodes

SOURCE = Path(__file__).resolve().parent.parent.parent / "src" / "mulin"
NOT_IN_PRODUCTION = ("bench/", "demo/")

# Each reason with its files; a name that ends in a slash is a folder.
RAW_WORDS = {
    "the accessors themselves": ("apps/voice/models/",),
    "a query selects them, and masks them in Python": (
        "apps/voice/attention_tasks.py",
        "apps/voice/deadline_tasks.py",
        "apps/voice/desk/voice_list.py",
        "apps/voice/queries/similarity_index.py",
        "apps/voice/queries/speaker_input.py",
        "apps/voice/search.py",
    ),
    "a query only loads, sorts or compares the column": (
        "apps/voice/imports/deduplication.py",
        "apps/voice/queries/matters.py",
        "apps/voice/queries/voices.py",
        "portal/search/requests.py",
    ),
    "only a danger, a duty to report or a category comes out": (
        "apps/voice/actions/attention.py",
        "apps/voice/actions/classifier_training.py",
        "apps/voice/queries/emergency_phones.py",
        "apps/voice/templatetags/urgency.py",
    ),
    "the speaker released them, which a confidential caller cannot": (
        "apps/voice/public_text_tasks.py",
        "portal/home_outcomes.py",
    ),
    # `core` cannot import the voices.
    "another model's text, which has no masked form": ("apps/reporting/", "apps/surveys/", "core/"),
}
RAW_PHONES = {
    "the accessors themselves": ("apps/voice/models/voices.py", "core/people/models/residents.py"),
    "shown after asking whether the person may be rung": (
        "apps/culture/desk/contact_columns.py",
        "apps/voice/desk/corrections.py",
        "apps/voice/desk/evaluations.py",
        "apps/voice/views/job_sheet.py",
        "core/people/desk/call_button.py",
        "core/people/facts/personal.py",
    ),
    "the outbox turns a refused call into a visit, and leaves out the dead": (
        "apps/voice/actions/notifying.py",
        "core/notifications/actions.py",
        "core/notifications/delivery.py",
        "core/notifications/direct_recipients.py",
    ),
    "a life may be at risk": (
        "apps/care/templates/care/opened.html",
        "apps/care/templates/care/reach.html",
        "apps/voice/queries/emergency_phones.py",
    ),
    "the person's own copy of her data, or the community's": (
        "apps/voice/personal_data.py",
        "core/people/declarations/personal_data.py",
        "portal/full_export/roll.py",
    ),
    "a form gives back what its own user typed": ("apps/voice/desk/intake.py", "apps/voice/views/corrections.py"),
    "a form keeps the number unshown, or has it masked already": (
        "core/people/desk/households.py",
        "core/people/forms/",
    ),
    "stored in another row or column": (
        "apps/care/imports/outside_helpers.py",
        "apps/voice/actions/confidential.py",
        "apps/voice/actions/intake.py",
        "apps/voice/actions/voice_corrections.py",
        "core/meetings/actions/invitations.py",
        "core/people/actions/",
    ),
    "a key that tells people apart": (
        "apps/culture/queries/cardless_review.py",
        "apps/reports/actions/topics.py",
        "apps/voice/actions/speaker_marks.py",
        "apps/voice/queries/receipt_tags.py",
        "core/imports/roll/",
        "core/people/matching/",
    ),
}

WORDS_IN_TEXT = re.compile(r"\bunmasked_words\b|(?:\b|_)(?:words|comment)(?:\.|__)text\b")
PERSON_NAME = re.compile(
    r"(?:\w+_)?(?:person|people|residents?|guests?|speaker|spoken_by|representative|owner|namesake|member|delegate|who)"
)
PHONES_OF_ANY_OWNER = {"emergency_phone", "speaker_phone", "telephone"}
REVEALING_NOTHING = {
    *("bool", "can_receive_sms", "is_mobile_number", "filter", "exclude", "Q"),  # these ask
    *("extract_phone_digits", "parse_phone_search", "find_numbers"),  # these prepare a comparison
    *("mask_phone", "redact_caller_details"),
    "get_or_create_guest",
}
TEMPLATE_TAG = re.compile(r"\{\{.*?\}\}|\{%(?!\s*(?:if|elif)\b).*?%\}|\s:[\w-]+=\"[^\"]*\"", re.DOTALL)


def is_raw_phone(owner: str, attribute: str) -> bool:
    return attribute in PHONES_OF_ANY_OWNER or (attribute == "phone" and PERSON_NAME.fullmatch(owner) is not None)


def get_last_name(node: ast.AST) -> str:
    """Return `c` for `a.b.c`, and "" for what is neither a name nor an attribute."""
    return getattr(node, "attr", "") or getattr(node, "id", "")


def list_raw_words_in_module(source: str) -> Iterator[int]:
    for node in list_nodes(source):
        if isinstance(node, ast.Attribute):
            text = f"{get_last_name(node.value)}.{node.attr}"
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and " " not in node.value:
            text = node.value
        else:
            continue

        if WORDS_IN_TEXT.search(text):
            yield node.lineno


def list_inspected_values(node: ast.AST) -> list[ast.expr]:
    """Return the expressions that a node only tests, compares or masks."""
    values: list[ast.expr] = []
    match node:
        case ast.If(test=value) | ast.IfExp(test=value) | ast.UnaryOp(operand=value):
            values = [value]
        case ast.Assign() if get_last_name(node.targets[0]).startswith(("is_", "has_")):
            values = [node.value]
        case ast.comprehension():
            values = node.ifs
        case ast.Compare():
            values = [node.left, *node.comparators]
        case ast.BoolOp(op=ast.And()):
            values = node.values[:-1]  # these are the result only if they are empty
        case ast.Call() if get_last_name(node.func) in REVEALING_NOTHING:
            values = [*node.args, *(keyword.value for keyword in node.keywords)]
    return values


def list_operands(value: ast.expr) -> Iterator[ast.expr]:
    """Yield a value and those that it may stand for, such as both sides of an `or`."""
    yield value
    if isinstance(value, ast.BoolOp):
        for operand in value.values:
            yield from list_operands(operand)


def selects_raw_phone(call: ast.Call) -> bool:
    """Return whether a call is a `values()` or `values_list()` with the column of a resident's number."""
    if get_last_name(call.func) not in {"values", "values_list"}:
        return False

    is_of_people = any(PERSON_NAME.fullmatch(get_last_name(part).lower()) for part in ast.walk(call.func))
    for argument in call.args:
        if isinstance(argument, ast.Constant):
            *relations, column = str(argument.value).split("__")
            owners = ["person" if is_of_people else "", *relations]
            if is_raw_phone(owners[-1], column):
                return True
    return False


def list_raw_phones_in_module(source: str) -> Iterator[int]:
    nodes = list_nodes(source)
    inspected = {part for node in nodes for value in list_inspected_values(node) for part in list_operands(value)}
    annotated_people = {
        node.arg
        for node in nodes
        if isinstance(node, ast.arg) and node.annotation and ast.unparse(node.annotation) in {"Person", "Person | None"}
    }

    for node in nodes:
        if isinstance(node, ast.Call) and selects_raw_phone(node):
            yield node.lineno
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Load) and node not in inspected:
            owner = get_last_name(node.value)
            if is_raw_phone("person" if owner in annotated_people else owner, node.attr):
                yield node.lineno


def list_template_reads(source: str, is_raw: Callable[[str, str], object]) -> Iterator[int]:
    """Yield the line of each tag, other than a condition, in which `is_raw(owner, attribute)` holds for a lookup."""
    for tag in TEMPLATE_TAG.finditer(source):
        if any(is_raw(owner, attribute) for owner, attribute in re.findall(r"(\w+)\.(?=(\w+))", tag.group())):
            yield source.count("\n", 0, tag.start()) + 1


def list_raw_words(source: str, where: str) -> Iterator[int]:
    if where.endswith(".py"):
        return list_raw_words_in_module(source)
    return list_template_reads(source, lambda owner, attribute: WORDS_IN_TEXT.search(f"{owner}.{attribute}"))


def list_raw_phones(source: str, where: str) -> Iterator[int]:
    return list_raw_phones_in_module(source) if where.endswith(".py") else list_template_reads(source, is_raw_phone)


def list_source_files() -> list[str]:
    paths = [*SOURCE.rglob("*.py"), *SOURCE.rglob("*.html")]
    names = [path.relative_to(SOURCE).as_posix() for path in paths if "migrations" not in path.parts]
    return sorted(name for name in names if not name.startswith(NOT_IN_PRODUCTION))


@pytest.mark.parametrize(
    ("list_reads", "reasons"), [(list_raw_words, RAW_WORDS), (list_raw_phones, RAW_PHONES)], ids=["words", "phones"]
)
def test_raw_values_are_read_only_where_a_reason_is_given(
    list_reads: Callable[[str, str], Iterator[int]], reasons: dict[str, tuple[str, ...]]
) -> None:
    reads = [
        f"{where}:{line}"
        for where in list_source_files()
        for line in list_reads((SOURCE / where).read_text(encoding="utf-8"), where)
    ]

    listed = tuple(where for files in reasons.values() for where in files)
    unexplained = [read for read in reads if not read.startswith(listed)]
    assert not unexplained, "\n".join(unexplained)
    assert [where for where in listed if not any(read.startswith(where) for read in reads)] == []


@pytest.mark.parametrize(
    ("source", "where", "is_raw"),
    [
        ("Cell(voice.words.text)", "x.py", True),
        ("Cell(voice.unmasked_words)", "x.py", True),
        ("rows.values_list('voice__words__text')", "x.py", True),
        ("Column('内容', 'words.text')", "x.py", True),
        ("<p>{{ row.comment.text|linebreaksbr }}</p>", "x.html", True),
        ("Cell(voice.shown_words)", "x.py", False),
        ("<p>{{ voice.shown_words }}</p>", "x.html", False),
    ],
)
def test_the_scan_tells_raw_words_from_masked_ones(source: str, where: str, *, is_raw: bool) -> None:
    assert list(list_raw_words(source, where)) == ([1] if is_raw else [])


@pytest.mark.parametrize(
    ("source", "where", "is_raw"),
    [
        ("Cell(loan.person.phone or '—')", "x.py", True),
        ("Cell(person and person.phone)", "x.py", True),
        ("number = guest.phone", "x.py", True),
        ("def describe(row: Person): return row.phone", "x.py", True),
        ("Cell(voice.telephone)", "x.py", True),
        ("loans.values_list('person__phone')", "x.py", True),
        ("Person.objects.filter(pk=1).values('phone')", "x.py", True),
        ("<b>{{ pair.helper.person.phone }}</b>", "x.html", True),
        ("<b>{% firstof who.emergency_phone '' %}</b>", "x.html", True),
        ('<c-ui.call :phone="person.phone" />', "x.html", True),
        ("Cell(person.callable_phone if person.phone else group.phone)", "x.py", False),
        ("Cell(mask_phone(person.phone))", "x.py", False),
        ("is_same = extract_phone_digits(person.phone) == digits", "x.py", False),
        ("people.values_list('place__phone')", "x.py", False),
        ("{% if person.phone %}{{ person.callable_phone }}{% endif %}", "x.html", False),
    ],
)
def test_the_scan_tells_a_raw_number_from_a_harmless_use(source: str, where: str, *, is_raw: bool) -> None:
    assert list(list_raw_phones(source, where)) == ([1] if is_raw else [])
