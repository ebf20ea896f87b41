"""The public names of actor references, including references that match nobody."""

from __future__ import annotations

import pytest

from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.models import Login
from tests.core.street_setup import build, sign_in_with_role


@pytest.mark.django_db
def test_staff_get_their_name_and_malformed_references_get_none() -> None:
    town = build()
    sign_in_with_role("worker", town.gh)
    login = Login.objects.exclude(kind=Login.Kind.RESIDENT).order_by("-pk").first()

    assert login is not None

    malformed_references = ["login:", "login:x", "login:1", "unit:?", "unit:", "passer-by", "login:" + "9" * 40]
    names = get_public_actor_names([f"login:{login.uuid}", "system", *malformed_references])

    staff_name = names.pop(f"login:{login.uuid}")
    assert login.display_name in staff_name
    assert set(names) == {"system", "scrutineer"}  # these two are always given
    assert get_public_actor_names(malformed_references).keys() == {"system", "scrutineer"}
