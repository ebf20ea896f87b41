"""The public texts of offered skills, registered so that they can be taken down."""

from __future__ import annotations

from mulin.core.takedowns import registry

SKILLS = registry.Directory(
    "timebank.Skill", ("called", "words"), place="person__place_path", pages=("timebank:skills", "timebank:skill")
)


def register_public_texts() -> None:
    registry.register("timebank", registry.PublicTexts(directories=(SKILLS,)))
