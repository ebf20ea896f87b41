"""A method card of another street, as a file."""

from __future__ import annotations

from datetime import date

from mulin.apps.press.rules import working_method_file
from mulin.apps.press.rules.working_methods import MethodCard

UUID = "5a0e1c00-0000-4000-8000-000000000001"


def build_card_file(revision: int = 1) -> str:
    card = MethodCard(
        title="板凳会", problem="没有人听", steps=("摆板凳", "谈"), people="书记", cost="不花钱", result="办成了"
    )
    method = working_method_file.ExportedMethod(UUID, revision, came_from="", home="青石街道河东社区", card=card)
    return working_method_file.dump_working_method_file([method], exported_on=date(2026, 1, 5)).decode()
