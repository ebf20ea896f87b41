"""The permission check and access logging that precede every read of marks, ethnicity or identity numbers."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime

from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import SENSITIVE, Person

FIELDS = ("identity", "marks", "ethnicity")  # as the access log names them
BATCH = 10_000  # keys in one query; SQLite takes 32,766


def get_present_path(person: Person) -> str:
    """Return the path of a person's present home, also of a copy that `PastRoll.rewind` gave an earlier one."""
    return getattr(person, "present_path", person.place_path)


def may_see_sensitive_data(viewer: Viewer, person: Person) -> bool:
    """Return whether the viewer has the sensitive data permission where the person is registered."""
    return viewer.can(SENSITIVE, person.place_path)


def authorize_sensitive_read(
    people: Iterable[Person], *, field: str, purpose: str, viewer: Viewer, now: datetime
) -> list[Person]:
    """Return the people whose sensitive data the viewer may see, and log an access for each.

    `field` is one of `FIELDS`. `purpose` is a set phrase marked with `gettext_noop`, and names no mark.
    """
    paths = tuple(grant.path for grant in viewer.grants if grant.verb == SENSITIVE)
    allowed_by_pk = {person.pk: person for person in people if get_present_path(person).startswith(paths)}  # each once
    allowed = list(allowed_by_pk.values())
    log_person_access([person.uuid for person in allowed], field=field, purpose=purpose, viewer=viewer, now=now)
    return allowed


def split_into_batches[Item](items: Sequence[Item]) -> Iterator[Sequence[Item]]:
    """Yield slices of a sequence that are small enough for one query."""
    for start in range(0, len(items), BATCH):
        yield items[start : start + BATCH]
