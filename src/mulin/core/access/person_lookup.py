"""What naming a person needs of accounts and cards; the field itself is `people.forms.person_field`."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access.colleagues import (
    describe_colleague,
    get_or_create_colleague_record,
    map_colleagues_by_name,
)
from mulin.core.access.models import Card
from mulin.core.access.queries import (
    find_card_by_scan_or_number,
    is_card_searchable,
)
from mulin.core.people.forms.person_field import PersonField, UnrecordedPerson
from mulin.core.people.matching.partial_names import may_be_initials
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.engines.text.initials import matches_pinyin_initials


class AnybodyField(PersonField):
    """A person field for somebody who takes part, and may be a resident, a guest or a colleague."""

    def __init__(self, **options: Any) -> None:
        super().__init__(with_guests=True, **options)
        self.record_path = ""  # where the act takes place, if the view knows

    def list_unrecorded_people(self, name: str, scope: Scope) -> list[UnrecordedPerson]:
        """Return the viewer's colleagues of this name who have never taken part in anything."""
        if scope.viewer is None or not name:
            return []

        # The record must lie where the viewer will find it again.
        own_paths = [grant.path for grant in scope.viewer.grants if grant.verb == "people.read"]
        colleagues = []
        for login in map_colleagues_by_name(scope.viewer).get(build_name_key(name), []):
            workplace_path = login.place.path if login.place else ""
            path = workplace_path if workplace_path.startswith(tuple(own_paths)) else own_paths[0]
            create_record = partial(
                get_or_create_colleague_record,
                login,
                place_path=self.record_path or scope.within or path,
                now=timezone.now(),
            )
            colleagues.append(UnrecordedPerson(f"login:{login.uuid}", describe_colleague(login), create_record))
        return colleagues


def find_scanned_or_typed_card(typed: str) -> Card | None:
    """Return the neighbour card that was scanned or whose number was typed, or None; refuse a revoked one."""
    card = find_card_by_scan_or_number(typed)
    if card is not None and not is_card_searchable(card):
        raise Refusal(_("该邻里卡已停用，请按姓名查找。"))
    return card


def name_matches_typed_text(name: str, typed: str) -> bool:
    """Return whether a name contains the typed text or begins with these initials."""
    if may_be_initials(typed):
        return matches_pinyin_initials(name, typed)
    return build_name_key(typed) in build_name_key(name)
