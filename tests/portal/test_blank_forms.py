"""The blank paper forms that anybody can print."""

from __future__ import annotations

import pytest
from django.test import Client

from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("name", ["say", "judge", "own", "my-data"])
def test_blank_form_is_printed_in_english(client: Client, name: str) -> None:
    # English is longer than Chinese, and the typesetter refuses a text that is too long for its place.
    build_world()
    client.cookies["language"] = "en"

    response = client.get(f"/paper/{name}.pdf")

    assert response.status_code == 200
    assert response["Content-Type"] == "application/pdf"
