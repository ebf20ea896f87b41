"""A new secret key, the former one named: nobody is thrown out, no phone and no card must be set up again."""

from __future__ import annotations

import pytest

from mulin.core.access import actions, refusals
from tests.core.access.sign_in_steps import generate_totp_code, sign_in

db = pytest.mark.django_db


def change_key(settings, *, naming_the_former: bool) -> None:
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY] if naming_the_former else []
    settings.SECRET_KEY = "quite another key " * 4


@db
@pytest.mark.parametrize("named", [True, False])
def test_second_factor_set_up_under_the_former_key_works_only_if_that_key_is_named(town, now, settings, named):
    phone = actions.start_second_factor_setup(town.worker)
    totp_code = generate_totp_code(phone)
    change_key(settings, naming_the_former=named)
    if named:
        factor = actions.verify_second_factor_code(town.worker, code=totp_code, now=now)
        assert factor.confirmed

        # The same code is not accepted twice.
        with pytest.raises(refusals.WrongCode):
            actions.verify_second_factor_code(town.worker, code=totp_code, now=now)
    else:
        with pytest.raises(refusals.WrongCode):
            actions.verify_second_factor_code(town.worker, code=totp_code, now=now)


@db
def test_a_new_phone_is_set_up_under_the_present_key(town, now, settings):
    change_key(settings, naming_the_former=True)
    phone = actions.start_second_factor_setup(town.worker)
    settings.SECRET_KEY_FALLBACKS = []

    factor = actions.verify_second_factor_code(town.worker, code=generate_totp_code(phone), now=now)

    assert factor.confirmed


@db
@pytest.mark.parametrize(("named", "status"), [(True, 200), (False, 302)])
def test_session_survives_a_key_change_only_if_the_former_key_is_named(client, town, settings, named, status):
    actions.set_password(town.worker, password="桂花开了满院香 2026", by=town.at_counter)
    sign_in(client, town.worker)

    assert client.get("/in/password/").status_code == 200

    change_key(settings, naming_the_former=named)
    assert client.get("/in/password/").status_code == status
