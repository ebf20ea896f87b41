"""Every action has a line in a `test_action_permissions.py`, and the lines of unchecked ones are true.

An action's line says who may call it. For an action that checks its caller, the line is a text such as
"care.work or helper" in the `table` of a test. Any other action is in the module's `UNCHECKED`, with one of these:

- `Open(reason)`: everybody may call the action.
- `Step(caller)`: the action `caller` checks first and then calls this one. If that call is not made in the module of
  `caller`, `through` is the module that makes it.
"""

from __future__ import annotations

import ast
import inspect
from collections import Counter
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType

from tests.actions.permission_lines import Action, Open, Step
from tests.actions.scenarios import get_action_name
from tests.source_code import parse_module

ROOT = Path(__file__).parents[2]
ONLY_RUN_BY_THE_OPERATOR = ("mulin.bench.", "mulin.demo.")
LAZY_RETURN_TYPES = ("Iterator[", "Generator[", "AbstractContextManager[")


def get_module_name(path: Path, root: Path) -> str:
    module_path = path.relative_to(root).with_suffix("")
    return ".".join(module_path.parts).removesuffix(".__init__")


def is_action(function: ast.FunctionDef) -> bool:
    """Whether it is public and takes the keyword `by: Viewer`. Context managers and generators are not actions."""
    if function.name.startswith("_"):
        return False
    if function.returns and ast.unparse(function.returns).startswith(LAZY_RETURN_TYPES):
        return False

    for argument in function.args.kwonlyargs:
        if argument.arg == "by" and argument.annotation:
            return ast.unparse(argument.annotation).endswith("Viewer")
    return False


@cache
def find_actions_in_source() -> set[str]:
    action_names = set()
    for path in (ROOT / "src/mulin").rglob("*.py"):
        text = path.read_text(encoding="utf-8")
        module = get_module_name(path, ROOT / "src")
        if "Viewer" in text and not module.startswith(ONLY_RUN_BY_THE_OPERATOR):
            functions = (node for node in parse_module(text).body if isinstance(node, ast.FunctionDef))
            action_names |= {f"{module}.{function.name}" for function in functions if is_action(function)}
    return action_names


@cache
def list_permission_lines() -> list[tuple[Action, str | Open | Step]]:
    permission_lines = []
    for path in (ROOT / "tests").rglob("test_action_permissions.py"):
        module = import_module(get_module_name(path, ROOT))
        for name, test in vars(module).items():
            if name.startswith("test_"):
                permission_lines += test.table.items()
        permission_lines += getattr(module, "UNCHECKED", {}).items()
    return permission_lines


def test_every_action_has_a_line() -> None:
    actions_with_a_line = {get_action_name(action) for action, _line in list_permission_lines()}
    missing = sorted(find_actions_in_source() - actions_with_a_line)

    assert not missing, (
        "Give each of these a line in the test_action_permissions.py of its package "
        "(see tests/actions/permission_lines.py): "
        "in the table of a scenario that calls it with `s.do`, or, if it checks nothing, in UNCHECKED.\n"
        + "\n".join(missing)
    )


def test_no_action_has_two_lines() -> None:
    line_counts = Counter(get_action_name(action) for action, _line in list_permission_lines())
    assert [name for name, count in line_counts.items() if count > 1] == []


def test_the_source_is_searched_for_all_kinds_of_actions() -> None:
    assert find_actions_in_source() >= {
        "mulin.apps.sharing.actions.lending.lend_copy",
        "mulin.apps.mediation.actions.record_agreement_signing",
        "mulin.core.access.actions.roles.grant_role",
        "mulin.core.jobs.enqueue_job",
        "mulin.core.notifications.following.follow_thread",
    }


def find_names_used_in(module: ModuleType) -> set[str]:
    names = set()
    for node in ast.walk(ast.parse(inspect.getsource(module))):
        if isinstance(node, ast.Attribute):
            names.add(node.attr)
        elif isinstance(node, ast.Name):
            names.add(node.id)
    return names


def test_the_caller_of_a_step_calls_it() -> None:
    faults = []
    for action, line in list_permission_lines():
        if isinstance(line, Step):
            caller = inspect.unwrap(line.caller)
            calling_module = line.through or inspect.getmodule(caller)
            if action.__name__ not in find_names_used_in(calling_module):
                faults.append(f"{get_action_name(caller)} does not call {get_action_name(action)}")

    assert faults == []
