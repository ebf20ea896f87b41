"""Splits the tests between `make test` and `make test-full` (a plugin named in pyproject.toml).

A test without the mark `full` needs nothing but Python. It runs with an empty PATH and with a generated typeface in
place of the machine's, so a test that needs more fails on every machine, and not only on a newcomer's.
"""

from __future__ import annotations

import os
from collections.abc import Generator
from pathlib import Path

import pytest

FULL_MARKS = {"browser", "postgresql", "soak", "chrome69", "windows"}
FULL_PATHS = (
    # real typefaces or a C compiler
    "src/mulin/engines/identity/",
    "src/mulin/engines/typeset/",
    "tests/engines/identity/",
    "tests/engines/typeset/",
    "tests/test_compiled.py",
    # whole installations, packages and servers
    "tests/mission/",
    "tests/promises/test_installations.py",
    "tests/operations/checking/",
    "tests/operations/serving/",
    "tests/operations/test_backup_",
    "tests/project/test_command_errors.py",
    "tests/project/test_command_startup.py",
    "tests/operations/test_deploy.py",
    "tests/operations/test_erasure_canaries.py",
    "tests/operations/test_interrupted_restore_and_move.py",
    "tests/operations/test_migrating.py",
    "tests/operations/test_move.py",
    "tests/project/test_package.py",
    "tests/operations/test_restore.py",
    "tests/operations/test_two_schemas.py",
    "tests/trust/test_migrations_over_rows.py",
    "tests/trust/test_two_servers.py",
    # the demo, the benchmarks and simulated years
    "tests/bench/",
    "tests/demo/",
    "tests/project/year/",
)
# The run on PostgreSQL leaves these out: other tests of the same apps send their queries there.
ONCE_PATHS = (
    # how a file's layout and words are read
    "tests/apps/nearby/test_map_files.py",
    "tests/apps/sheets/test_blank_lists.py",
    "tests/apps/sheets/test_completed_files.py",
    "tests/apps/sheets/test_form_layouts.py",
    "tests/apps/sheets/test_prefilled_rows.py",
    "tests/apps/sheets/test_rules.py",
    "tests/apps/sheets/test_single_person_forms.py",
    "tests/apps/voice/wechat/test_messages.py",
    "tests/core/imports/test_blank_templates.py",
    "tests/core/imports/test_column_owners.py",
    "tests/core/imports/test_commas.py",
    "tests/core/imports/test_home_tree.py",
    "tests/core/imports/test_import_pages.py",
    "tests/core/imports/test_lists.py",
    "tests/core/imports/test_many_invalid_rows.py",
    "tests/core/imports/test_personal_details.py",
    "tests/core/imports/test_questions.py",
    "tests/core/imports/test_resident_matching.py",
    "tests/core/imports/test_row_numbers.py",
    "tests/core/imports/test_states.py",
    "tests/core/imports/test_value_descriptions.py",
    # what a paper or a page says
    "tests/apps/deliberation/test_notifications_and_tasks.py",
    "tests/apps/deliberation/test_room_page.py",
    "tests/apps/diary/test_pages.py",
    "tests/apps/election/test_election_pages.py",
    "tests/apps/election/test_next_steps_and_notifications.py",
    "tests/apps/nearby/test_without_a_map.py",
    "tests/apps/press/test_issues.py",
    "tests/apps/press/test_pages.py",
    "tests/apps/rounds/test_paper.py",
    "tests/apps/rounds/test_superiors_form.py",
    "tests/apps/surveys/test_paper.py",
    "tests/apps/voice/test_call_list.py",
    "tests/apps/voice/test_correction_pages.py",
    "tests/apps/voice/test_draft_clearing.py",
    "tests/apps/voice/test_few_presses.py",
    "tests/apps/voice/test_matter_record.py",
    "tests/apps/voice/test_matter_workflow_pages.py",
    "tests/apps/voice/test_own_reports.py",
    "tests/apps/voice/test_speaker_input.py",
    "tests/core/access/test_card_and_link_pages.py",
    "tests/core/access/test_data_request_pages.py",
    "tests/core/access/test_sign_in_pages.py",
    "tests/core/meetings/test_meeting_pages.py",
    "tests/core/notifications/test_date_changes.py",
    "tests/core/people/test_people_desk.py",
    "tests/core/worklog/test_departed_people.py",
    "tests/core/worklog/test_papers.py",
    # rules and arithmetic
    "tests/apps/collective/test_independent_rent_recount.py",
    "tests/apps/culture/test_lottery.py",
    "tests/apps/culture/test_waiting_list_offers.py",
    "tests/apps/deliberation/test_option_ballots.py",
    "tests/apps/deliberation/test_room_actions.py",
    "tests/apps/deliberation/test_room_special_cases.py",
    "tests/apps/election/test_action_limits.py",
    "tests/apps/election/test_paper_tallies.py",
    "tests/apps/election/test_recounted_independently.py",
    "tests/apps/election/test_result_objections.py",
    "tests/apps/election/test_taking_office.py",
    "tests/apps/governance/test_mandates.py",
    "tests/apps/nearby/test_room_plans.py",
    "tests/apps/voice/test_assessment_deadlines.py",
    "tests/apps/voice/test_finishing.py",
    "tests/core/meetings/test_meeting_actions.py",
    "tests/laws/test_press.py",
    # long runs whose queries shorter tests send too
    "tests/apps/voice/test_random_action_sequences.py::test_whatever_is_tried_",
    "tests/bench/test_pages.py",
    "tests/core/imports/test_ten_years_of_resident_lists.py::test_no_resident_is_lost_",
    "tests/district/test_real_streets.py",
    # no database
    "tests/demo/test_layout.py",
    "tests/demo/test_people.py",
    "tests/demo/test_story_texts.py",
)
ON_REQUEST = {
    "soak": "MULIN_SOAK",
    "postgresql": "DATABASE_URL",
    "chrome69": "CHROME69",
    "windows": "WINDOWS_ZIP",
}  # each mark runs only if its environment variable is set


def _is_full(item: pytest.Item) -> bool:
    return (
        item.nodeid.startswith(FULL_PATHS)
        or any(mark.name in FULL_MARKS for mark in item.iter_markers())
        or "postgres_url" in getattr(item, "fixturenames", ())
    )


def _uses_database(item: pytest.Item) -> bool:
    """Whether a quick test may reach the database; pytest-django blocks it for all others."""
    return item.get_closest_marker("django_db") is not None or "django_db_setup" in getattr(item, "fixturenames", ())


@pytest.hookimpl(wrapper=True)
def pytest_collect_file(file_path: Path) -> Generator[None, list[pytest.Collector], list[pytest.Collector]]:
    """Look for doctests only in files that have some; searching all of them takes a third of the collection."""
    collectors = yield
    if file_path.suffix != ".py" or b">>>" in file_path.read_bytes():
        return collectors
    return [collector for collector in collectors if type(collector).__name__ != "DoctestModule"]


@pytest.hookimpl(tryfirst=True)  # before -m looks at the marks
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Mark the tests of `make test-full`. Those that run only on request are deselected, not skipped."""
    for item in items:
        if _is_full(item):
            item.add_marker(pytest.mark.full)
        # `once` leaves a test out of the second run, on PostgreSQL.
        may_use_database = item.get_closest_marker("full") or _uses_database(item)
        if item.nodeid.startswith(ONCE_PATHS) or not may_use_database:
            item.add_marker(pytest.mark.once)

    disabled_marks = {mark for mark, variable in ON_REQUEST.items() if not os.environ.get(variable)}
    deselected = [item for item in items if any(mark.name in disabled_marks for mark in item.iter_markers())]
    if deselected:
        deselected_set = set(deselected)
        items[:] = [item for item in items if item not in deselected_set]
        config.hook.pytest_deselected(items=deselected)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Hide the machine's programs and typefaces from a quick test and from the fixtures it sets up."""
    if item.get_closest_marker("full"):
        return (yield)
    from tests.typeface import load_font_book  # settings first

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", "")
        patch.setattr("mulin.engines.typeset.FontBook.of_machine", load_font_book)
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """In CI a skipped test fails."""
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"skipped in CI: {report.longrepr}"
    return report
