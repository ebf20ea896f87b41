"""What take-downs must know of offered skills."""

from __future__ import annotations

from mulin.core.takedowns import registry

SKILLS = registry.Directory(
    "timebank.Skill", ("called", "words"), place="person__place_path", pages=("timebank:skills", "timebank:skill")
)


def register_public_texts() -> None:
    registry.register("timebank", registry.PublicTexts(directories=(SKILLS,)))
