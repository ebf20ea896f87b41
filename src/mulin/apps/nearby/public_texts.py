"""Registration of the public texts of `nearby`, for take-downs."""

from __future__ import annotations

from mulin.apps.nearby.actions.map_thread import KIND
from mulin.core.takedowns import registry

DIRECTORIES = (
    registry.Directory(
        "places.Facility",
        ("name", "name_en", "phone", "source"),
        thread_kind=KIND,
        pages=("nearby:facility", "nearby:keep"),
    ),
    registry.Directory(
        "nearby.Errand",
        ("name", "name_en", "other_names", "papers", "papers_en"),
        place="facility__place_path",
        thread_kind=KIND,
        pages=("nearby:everyday",),
    ),
    registry.Directory(
        "nearby.HomeService",
        ("name", "name_en", "does", "does_en", "phone", "fee", "source"),
        thread_kind=KIND,
        pages=("nearby:building",),
    ),
)


def register_public_texts() -> None:
    # A take-down may not change the models in `untouched`. A study is a computed result, such as the best site for a
    # facility, and is stored with a proof by which it can be verified. Its texts are the input and the output of that
    # computation, so they must stay as they are.
    registry.register("nearby", registry.PublicTexts(untouched=("nearby.Study",), directories=DIRECTORIES))
