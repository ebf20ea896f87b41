"""The tool that writes the reference pages reads the code rightly; `make check` compares its pages with docs/."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from mulin.bench.report import find_figure_label
from mulin.core import event_bus
from mulin.core.events import MeetingHeld
from mulin.core.records import entry_text
from mulin.core.registry import Registry
from tools.reference import commands, entries, events, points, settings
from tools.reference.__main__ import show_differences
from tools.reference.markdown import ROOT


@pytest.mark.parametrize(
    "row",
    [
        "| `card.issued` | 已发放邻里卡 |",  # a plain table
        "| `judged` | 一位反映人评价：已解决 / 一位反映人评价：未解决 |",  # a lambda that chooses
        "| `milestone` | 已列入计划，{day} 前完成下一步 |",  # a function, without its detail
        "| `speech_asked` | 1 人申请发言 |",  # a table made of two
        "| `signed_in` | 1 人签到 |",  # a describer that another falls back on
        "| `practices.on` | 启用了功能：{names} |",  # a local table whose keys are another module's constants
        "| `written_up` | 已整理工作台账 |",  # an entry of any thread
    ],
)
def test_an_entry_has_its_sentences(row: str) -> None:
    assert row in entries.render_page().splitlines()


def test_a_describer_whose_verbs_cannot_be_read_is_refused() -> None:
    with (
        entry_text._describers_by_kind.override({"gardens": lambda line: (line.verb, "")}),
        pytest.raises(LookupError, match="gardens"),
    ):
        entries.render_page()


def test_an_event_has_its_fields_and_handlers() -> None:
    section = (
        "## FileRemoved\n\n"
        "A photo or document is being removed; subscribers can still read its file.\n\n"
        "Fields: `file`, `at`.\n\n"
        "- [press](../src/mulin/apps/press/actions/redaction.py): Remove a deleted photo and its caption"
    )
    assert section in events.render_page()


def test_a_handler_without_a_docstring_is_refused() -> None:
    handlers = {MeetingHeld: (Registry.__len__,)}
    with event_bus._handlers.override(handlers), pytest.raises(LookupError, match="needs a docstring"):
        events.render_page()


def test_a_point_is_private_unless_it_was_promised() -> None:
    page = points.render_page()

    assert "| [`mulin.core.jobs.register`](../src/mulin/core/jobs/kinds.py) | `name, run, " in page
    assert "(../src/mulin/core/publications/results.py) (private) | `name, source, [last=]` |" in page


def test_commands_and_settings_have_their_meanings() -> None:
    assert "| `--database sqlite\\|postgresql` | the database to measure (default: sqlite) |" in commands.render_page()
    assert "| `mulin district revoke` | on a sub-district server: revoke all district keys |" in commands.render_page()
    assert "| `MULIN_THREADS` | threads of each web process; default: 8 |" in settings.render_page()


def test_every_stored_figure_has_a_label() -> None:
    results = [json.loads(path.read_text(encoding="utf-8")) for path in (ROOT / "docs" / "benchmarks").glob("*.json")]
    names = {(result["bench"], figure["name"]) for result in results for figure in result["figures"]}
    # The table of pages has a column for these.
    labelled_names = {(bench, name) for bench, name in names if not name.endswith(("ratio_to_list", "ratio_to_bare"))}

    assert len(labelled_names) > 300
    assert not [(bench, name) for bench, name in labelled_names if find_figure_label(bench, name) is None]


def test_a_page_that_differs_or_is_missing_fails_the_check(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "events.md").write_text("old\n", encoding="utf-8")

    assert show_differences({"events.md": "old\n"}, tmp_path) == 0
    assert show_differences({"settings.md": "new\n"}, tmp_path) == 1
    assert show_differences({"events.md": "new\n"}, tmp_path) == 1
    assert "-old\n+new" in capsys.readouterr().out
