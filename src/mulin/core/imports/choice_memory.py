"""What a community has said that headings and values mean, kept for its next file."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from datetime import datetime

from django.conf import settings
from django.db.models import Q
from django.utils.crypto import salted_hmac

from mulin.core.imports.models import Import, RememberedLayout

_MAX_LAYOUTS = 200  # the latest ones, in which a heading is looked for


def list_digests(salt: str, text: str, length: int) -> list[str]:
    """Return a text's digest under the present secret key, and then under each former one."""
    secrets = (settings.SECRET_KEY, *map(str, settings.SECRET_KEY_FALLBACKS))
    return [salted_hmac(salt, text, secret, algorithm="sha256").hexdigest()[:length] for secret in secrets]


def _hash_key(parts: Iterable[str]) -> list[str]:
    """Hash a key, because it may quote a cell. Spaces and line breaks make no difference."""
    return list_digests("remembered choice", "\0".join("".join(part.split()) for part in parts), 24)


class ChoiceMemory:
    """The choices made in a place for one purpose, such as a type of import, as they apply to a file's headings.

    A key is a heading, or a heading with whatever narrows it, such as one of its values. What was said about a file
    with the same headings comes first, then the latest word about any other. An empty path is the whole sub-district.
    """

    def __init__(self, purpose: str, place_path: str, headings: Iterable[str]) -> None:
        digests = _hash_key(headings)
        self._identity = {"purpose": purpose, "place_path": place_path, "headings": digests[0]}
        self._choices: dict[str, str] = {}
        self.same_layout_choices: dict[str, str] = {}

        is_in_place = Q(place_path__startswith=place_path) | Q(place_path="")
        layouts = RememberedLayout.objects.filter(is_in_place, purpose=purpose).order_by("-at", "-pk")[:_MAX_LAYOUTS]
        for layout in sorted(layouts, key=lambda layout: (layout.place_path == place_path, layout.at, layout.pk)):
            choices = self.same_layout_choices if layout.headings in digests else self._choices
            choices.update(json.loads(layout.choices))

    @property
    def is_empty(self) -> bool:
        """Whether nothing has been said in the place for this purpose."""
        return not (self._choices or self.same_layout_choices)

    def recall(self, *key: str, same_layout: bool = False) -> str | None:
        """Return the choice under a key; with `same_layout`, only one made for a file with these very headings."""
        sources = [self.same_layout_choices] if same_layout else [self.same_layout_choices, self._choices]
        return next((choices[digest] for choices in sources for digest in _hash_key(key) if digest in choices), None)

    def remember(self, choices: Mapping[tuple[str, ...], str], *, now: datetime, source: Import | None = None) -> None:
        """Add or replace choices, which are stored as they are and must say nothing about a resident."""
        all_choices = self.same_layout_choices | {_hash_key(key)[0]: choice for key, choice in choices.items()}
        RememberedLayout.objects.filter(**self._identity, source=None).delete()
        RememberedLayout.objects.create(**self._identity, choices=json.dumps(all_choices), at=now, source=source)
