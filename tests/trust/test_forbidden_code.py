"""What the source must never do, read from its syntax: every module there is, so a new one joins by itself."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest
from django.apps import apps

from mulin.core import gate
from tests.source_code import list_nodes

SOURCE = Path(__file__).resolve().parent.parent.parent / "src" / "mulin"

# the modules that may say of a text that it is safe HTML, and why
SAFE = {
    "apps/reports/by_community.py": "a table of figures, names and links escaped first",
    "apps/reports/map_svg.py": "a map of figures, names and links escaped first",
    "core/web/bar_charts.py": "bars of figures, names and links escaped first",
    "portal/templatetags/mulin.py": "phrases of a heading and pieces of a text, each escaped first",
}
# where SQL is put together: from names of our own tables, columns and schemas, never from what somebody sent
SQL = {
    "core/db/bulk_insert.py": "the columns of one of our own tables",
    "core/access/actions/access_log.py": "the lock of one of our own tables",
    "core/records/appendonly.py": "triggers on our own tables",
    "core/records/planner_statistics.py": "analysing tables by their own names",
    "core/records/vacuum.py": "removing freed pages",
    "operations/backup/": "copies of our own tables",
    "operations/installing/empty_home.py": "the names of our own tables",
    "operations/migrating.py": "our own tables, before a migration",
    "operations/moving/": "copies of our own tables; names of schemas are checked first",
    "demo/tamper.py": "a copy in memory",
}
# where a form token is not wanted, and why
TOKENLESS = {
    "core/web/pages.py": "addresses for programs: there whoever asks is a passer-by, so that no cookie can be borrowed",
}
CHECKED_NODES = (ast.Call, ast.Import, ast.ImportFrom, ast.Name, ast.Attribute, ast.alias)
DANGEROUS = {"eval", "exec", "compile", "__import__"}
VIEWER_CHECKS = (".build_scope_filter", ".can", ".can_somewhere")


def list_modules() -> list[Path]:
    return [path for path in sorted(SOURCE.rglob("*.py")) if "migrations" not in path.parts]


def get_dotted_name(node: ast.AST) -> str:
    """The dotted name of a call or an attribute, as far as it is plain."""
    if isinstance(node, ast.Attribute):
        return f"{get_dotted_name(node.value)}.{node.attr}"
    return node.id if isinstance(node, ast.Name) else ""


def is_built_at_runtime(node: ast.AST) -> bool:
    """Whether a text is put together while the program runs."""
    if isinstance(node, ast.JoinedStr):
        return any(isinstance(part, ast.FormattedValue) for part in node.values)
    if isinstance(node, ast.BinOp):
        return isinstance(node.op, ast.Add | ast.Mod)
    return isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr in {"format", "join"}


def _list_call_faults(call: ast.Call, where: str) -> Iterator[str]:
    dotted_name = get_dotted_name(call.func)
    name = dotted_name.split(".")[-1]
    takes_built_text = bool(call.args) and is_built_at_runtime(call.args[0])
    runs_sql = name in {"execute", "executemany", "raw", "RawSQL", "extra"}
    may_build_sql = where.startswith(("engines/", "bench/", *SQL))

    if runs_sql and takes_built_text and not may_build_sql:
        yield "SQL put together"
    if name in {"RawSQL", "extra"}:
        yield name
    if dotted_name in DANGEROUS:
        yield dotted_name
    if name in {"mark_safe", "SafeString", "SafeText"} and where not in SAFE:
        yield name
    if name == "format_html" and takes_built_text:
        yield "format_html of a text put together"
    if _asks_for_shell(call):
        yield "shell"


def _asks_for_shell(call: ast.Call) -> bool:
    """Whether the call has a keyword such as `shell=True`."""
    shell_arguments = [keyword.value for keyword in call.keywords if keyword.arg == "shell"]
    return any(getattr(argument, "value", False) for argument in shell_arguments)


def _list_import_faults(statement: ast.Import | ast.ImportFrom) -> set[str]:
    names = {alias.name for alias in statement.names}
    if isinstance(statement, ast.ImportFrom) and statement.module:
        names.add(statement.module)
    return {"pickle", "marshal", "shelve", "telnetlib", "ftplib"} & names


def _get_identifier(node: ast.Name | ast.Attribute | ast.alias) -> str:
    if isinstance(node, ast.Attribute):
        return node.attr
    return node.name if isinstance(node, ast.alias) else node.id


def list_forbidden_code(text: str, where: str) -> Iterator[str]:
    """Yield each fault in a module's source `text`. `where` is the module's path below `SOURCE`."""
    for node in list_nodes(text):
        if not isinstance(node, CHECKED_NODES):
            continue

        location = f"{where}:{node.lineno}"
        if isinstance(node, ast.Call):
            for fault in _list_call_faults(node, where):
                yield f"{location} {fault}"
        elif isinstance(node, ast.Import | ast.ImportFrom):
            for module in _list_import_faults(node):
                yield f"{location} {module}"
        elif _get_identifier(node) == "csrf_exempt" and where not in TOKENLESS:
            yield f"{location} csrf_exempt"


def test_nothing_dangerous_in_any_module() -> None:
    faults = [
        fault
        for path in list_modules()
        for fault in list_forbidden_code(path.read_text(encoding="utf-8"), str(path.relative_to(SOURCE)))
    ]
    assert not faults, "\n".join(faults)
    assert len(list_modules()) > 2000


@pytest.mark.parametrize(
    "line",
    [
        "cursor.execute(f'SELECT {x}')", "cursor.execute('SELECT ' + x)", "Voice.objects.raw('SELECT %s' % x)",
        "cursor.execute('SELECT {}'.format(x))", "mark_safe(x)", "@csrf_exempt\ndef view(): pass", "eval(x)",
        "from django.views.decorators.csrf import csrf_exempt", "import pickle", "subprocess.run(x, shell=True)",
        "format_html(f'<b>{x}')", "Voice.objects.extra(where=[x])",
    ],
)  # fmt: skip
def test_each_kind_of_forbidden_code_is_detected(line: str) -> None:
    assert list(list_forbidden_code(line, "apps/new/views.py"))


def test_modules_with_a_reason_are_there_and_no_page_is_among_them() -> None:
    for where in SAFE:
        assert "mark_safe" in (SOURCE / where).read_text(encoding="utf-8")
    for where in SQL:
        assert (SOURCE / where).exists()
        assert not {"apps", "portal", "views", "desk", "forms.py", "queries"} & set(Path(where).parts)


def list_gated_model_names() -> set[str]:
    return {model.__name__ for model in gate.get_registered_policies()}


def list_ungated_queries(text: str, where: str) -> Iterator[str]:
    """Lists that a page makes straight from a model with a policy, in a function that never asks the gate.

    A row found by a key of the visitor's own (her person, her form's token) is hers; a list of all is not.
    """
    for function in list_nodes(text):
        if not isinstance(function, ast.FunctionDef):
            continue

        calls = [node for node in ast.walk(function) if isinstance(node, ast.Call)]
        called_names = {get_dotted_name(call.func) for call in calls}
        is_guarded = any(name.startswith("gate.") or name.endswith(VIEWER_CHECKS) for name in called_names)
        if is_guarded:
            continue

        for call in calls:
            dotted_name = get_dotted_name(call.func)
            model_name, _dot, query = dotted_name.partition(".")
            lists_all_rows = query in {"objects.all", "objects.order_by"}
            if lists_all_rows and model_name in list_gated_model_names():
                yield f"{where}:{call.lineno} {dotted_name}"


def is_page_module(path: Path) -> bool:
    folder_and_module_names = {*path.relative_to(SOURCE).parts, path.stem}
    return bool({"views", "desk"} & folder_and_module_names)


def test_no_page_lists_rows_past_the_gate() -> None:
    assert {"Voice", "Matter", "Person", "Attachment"} <= list_gated_model_names()
    assert all(hasattr(gate.Viewer, name.removeprefix(".")) for name in VIEWER_CHECKS)

    pages = [path for path in list_modules() if is_page_module(path)]
    assert len(pages) > 250

    faults = [
        fault
        for path in pages
        for fault in list_ungated_queries(path.read_text(encoding="utf-8"), str(path.relative_to(SOURCE)))
    ]
    assert not faults, "\n".join(faults)


def test_a_list_past_the_gate_is_detected() -> None:
    ungated_page = "def page(request):\n    return Voice.objects.all()"
    gated_page = "def page(v):\n    return gate.filter_visible(Voice.objects.all(), v, 'list')"

    assert list(list_ungated_queries(ungated_page, "x"))
    assert not list(list_ungated_queries(gated_page, "x"))


def test_every_app_of_ours_is_read() -> None:
    """Each installed app of ours lies where these tests read."""
    for config in apps.get_app_configs():
        if config.name.startswith("mulin."):
            assert Path(config.path).is_relative_to(SOURCE)
