"""Which tests share a core when two run side by side, and which begin (a plugin named in pyproject.toml).

The tests of a file stay together, because they share what they build. Some files stay together for the same reason, and
some long ones are split, because their tests share nothing dear. The longest begin, so that no core waits at the end.
"""

from __future__ import annotations

from typing import Any

import pytest

SOURCE_SCANS = (
    "tests/access/test_every_policy_has_a_table.py",
    "tests/actions/test_every_action_has_a_line.py",
    "tests/core/test_exports.py",
    "tests/core/test_length_limits.py",
    "tests/portal/test_print_links.py",
    "tests/test_no_compulsion.py",
    "tests/test_operating_system.py",
    "tests/test_public_fields.py",
    "tests/test_registration_points.py",
    "tests/test_translation.py",
    "tests/trust/test_forbidden_code.py",
    "tests/trust/test_network_guard.py",
    "tests/trust/test_raw_personal_values.py",
)
# The name of the share for the files whose paths begin like this. Any other file is a share of its own.
TOGETHER = {
    **dict.fromkeys(SOURCE_SCANS, "the source"),
    "tests/pages/": "the pages",
    "tests/demo/": "the demo",
    "tests/simulation/": "the simulation",
    "tests/trust/test_every_": "the walk",
    "tests/trust/test_concurrent_submissions": "the walk",
    "tests/operations/test_move.py": "migrating",  # apart, one would wait for the other's migrations
    "tests/operations/test_migrating.py": "migrating",
}
# Each of their tests builds its own data.
ALONE = {"tests/project/test_url_access_by_role.py"}
LONGEST = (
    "the pages",
    "the walk",
    "the demo",
    "tests/promises/test_installations.py",
    "migrating",
    "the source",
    "tests/apps/voice/histories/",
    "tests/project/year/",
    "tests/operations/test_interrupted_restore_and_move.py",
    "tests/operations/test_two_schemas.py",
    "tests/trust/test_database_restart.py",
    "tests/operations/test_restore.py",
    "tests/project/test_package.py",
    "tests/apps/voice/test_random_action_sequences.py",
    "tests/operations/serving/test_killed_server.py",
    "tests/project/test_url_access_by_role.py",
    "tests/operations/desktop/",  # it waits much, which the run on PostgreSQL makes use of
    "tests/bench/test_pages.py",
    "tests/test_tutorial.py",
    "tests/trust/test_sensitive_fields.py",
)


def get_share(nodeid: str) -> str:
    """Return the share (the group run by one worker) that a test belongs to."""
    file, _separator, _test = nodeid.partition("::")
    if file in ALONE:
        return nodeid
    return next((name for prefix, name in TOGETHER.items() if file.startswith(prefix)), file)


def get_start_rank(nodeid: str) -> int:
    """Return the rank at which a test's share starts; the longest shares come first."""
    name = get_share(nodeid)
    return next((rank for rank, prefix in enumerate(LONGEST) if name.startswith(prefix)), len(LONGEST))


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Put the longest shares first; within a share the order stays."""
    items.sort(key=lambda item: get_start_rank(item.nodeid))


def pytest_runtest_teardown(item: pytest.Item, nextitem: pytest.Item | None) -> None:
    """Free the syntax trees after the last scan of the source."""
    next_share = get_share(nextitem.nodeid) if nextitem else None
    if get_share(item.nodeid) == "the source" and next_share != "the source":
        from tests.source_code import list_nodes  # only where it is used

        list_nodes.cache_clear()


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> Any:
    """Hand out whole shares, in this order."""
    from xdist.scheduler import LoadScopeScheduling  # only where it is used

    class Shares(LoadScopeScheduling):
        def _split_scope(self, nodeid: str) -> str:
            return get_share(nodeid)

    config.option.loadscopereorder = False
    return Shares(config, log)
