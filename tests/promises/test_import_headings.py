"""A list made from an English template of an earlier release is still read, although its headings were reworded."""

from __future__ import annotations

import pytest

from mulin.apps.care.imports import pairs
from mulin.apps.care.imports.columns import HOMES
from mulin.apps.collective.imports.columns import ASSETS, CONTRACTS, STAKES
from mulin.apps.nearby.imports.columns import FACILITIES
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.core.spreadsheet.import_field import ImportField


@pytest.mark.parametrize(
    ("fields", "heading", "code"),
    [
        (HOMES, "What help is needed", "needs"),
        (HOMES, "How urgent", "risk"),
        (HOMES, "Assess again by", "expires_on"),
        (HOMES, "Signed by the person", "agreed"),
        (pairs.FIELDS, "Helper's door", "helper_door"),
        (pairs.FIELDS, "Care recipient", "name"),
        (pairs.FIELDS, "Resident's door", "door"),
        (ASSETS, "Kind of asset", "kind"),
        (CONTRACTS, "Assets let", "assets"),
        (CONTRACTS, "First day", "starts_on"),
        (CONTRACTS, "Last day", "ends_on"),
        (CONTRACTS, "Tenant found by", "found"),
        (CONTRACTS, "Kind of contract", "ground"),
        (STAKES, "Relation to the head", "relation"),
        (STAKES, "Ground of membership", "why"),
        (FACILITIES, "Which need", "need"),
        (FACILITIES, "How you know this", "source"),
    ],
)
def test_former_english_heading_is_recognised(fields: tuple[ImportField, ...], heading: str, code: str) -> None:
    assert list(guess_column_mapping(fields, (heading,))) == [code]
