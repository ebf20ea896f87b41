"""The `mulin reindex` command, which rebuilds the search index with a progress bar."""

from __future__ import annotations

import argparse
from typing import Any

from mulin.operations.django_setup import prepare


def add_reindex_parser(commands: Any) -> None:
    parser = commands.add_parser("reindex", help="rebuild the search index")
    parser.set_defaults(run=run_reindex_command)


def run_reindex_command(args: argparse.Namespace) -> int:
    """Rebuild the search index; searches meanwhile still use the old one."""
    prepare()
    from mulin.core.records import search
    from mulin.operations.verifying import print_progress_bar

    count = search.rebuild_search_index(progress=print_progress_bar)
    print(f"\n✓ 索引已重建：{count} 条 · {count} texts indexed")  # noqa: T201 - what the command says
    return 0
