"""The first way in on an empty installation, and the way back."""

from __future__ import annotations

import re

import pytest
from django.utils import timezone

from mulin.core.access.actions import create_staff_login, disable_login, sign_in_by_password, start_second_factor_setup
from mulin.core.access.models import Login, SecondFactor
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from mulin.operations.create_admin import create_or_reset_admin
from mulin.operations.serving import preflight
from mulin.project.cli import main

NOW = timezone.now()


def create_steward(**more: str) -> tuple[str, str]:
    arguments = {"name": "周敏", "username": "steward", "street_name": "百果街道", "code": "BG", **more}
    return create_or_reset_admin(now=NOW, **arguments)


@pytest.mark.django_db
def test_empty_installation_gets_a_street_and_a_one_time_password() -> None:
    username, password = create_steward()
    login = sign_in_by_password(username=username, password=password, address="127.0.0.1", now=NOW)

    assert Place.objects.get().path == "BG/"
    assert build_login_viewer(login, today=to_local_date(NOW)).can("access.manage", "BG/")
    assert login.first_until is not None
    assert list(Entry.objects.order_by("seq").values_list("verb", "actor")) == [
        ("practices.off", "system"),
        ("login.opened", "system"),
        ("role.granted", "system"),
        ("password.first", "system"),
    ]
    assert password not in "".join(Entry.objects.values_list("payload", flat=True))
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.django_db
def test_missing_street_name_is_refused() -> None:
    with pytest.raises(Refusal, match="--street"):
        create_steward(street_name="")
    assert not Login.objects.exists()
    assert not Place.objects.exists()


@pytest.mark.django_db
def test_a_steward_who_lost_phone_and_password_comes_back_in() -> None:
    _name, old_password = create_steward()
    login = Login.objects.get()
    start_second_factor_setup(login)
    create_steward(username="second", name="胡兰")  # the last steward could not be disabled
    disable_login(login, by=SYSTEM, now=NOW)

    # For an existing username the call is a reset, and the street's name is needed only on an empty installation.
    _name, new_password = create_steward(street_name="")

    assert new_password != old_password
    assert not SecondFactor.objects.exists()

    signed_in_login = sign_in_by_password(username="steward", password=new_password, address="127.0.0.1", now=NOW)
    assert signed_in_login == login


@pytest.mark.django_db
def test_a_login_of_somebody_else_is_left_alone() -> None:
    create_steward()
    create_staff_login(username="gh", display_name="小李", place=Place.objects.get(), by=SYSTEM, now=NOW)
    with pytest.raises(Refusal, match="--login"):
        create_steward(username="gh")
    assert not Login.objects.get(username="gh").has_usable_password()


@pytest.mark.django_db
def test_command_prints_the_password(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    exit_code = main(["steward", "周敏"])
    assert exit_code == 2
    assert "--street" in capsys.readouterr().err

    exit_code = main(["steward", "周敏", "--street", "百果街道", "--code", "BG"])
    assert exit_code == 0

    output = capsys.readouterr().out
    password_match = re.search(r"([0-9A-Z]{4}-){3}[0-9A-Z]{4}", output)
    assert password_match
    assert "steward" in output

    password = password_match.group()
    login = sign_in_by_password(username="steward", password=password, address="127.0.0.1", now=timezone.now())
    assert login

    monkeypatch.setattr(preflight, "count_pending_migrations", lambda: 3)
    exit_code = main(["steward", "周敏"])
    assert exit_code == 2
    assert "mulin migrate" in capsys.readouterr().err
