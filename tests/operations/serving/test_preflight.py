"""What must not be served: another mode, a demo, a database that is behind or does not answer."""

from __future__ import annotations

import errno
import socket
from datetime import timedelta
from unittest.mock import Mock

import pytest
from django.db import OperationalError
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone

from mulin.core.records import retention
from mulin.core.records.models import Once
from mulin.demo import build
from mulin.demo.context import build_story_form_token
from mulin.operations import command_errors, demo_marker
from mulin.operations.django_setup import NotReady
from mulin.operations.serving import ports, preflight, startup
from mulin.project.cli import main


@pytest.fixture(autouse=True)
def _production(settings: object, db: None) -> None:
    settings.PRODUCTION = True  # type: ignore[attr-defined]


def test_nothing_stands_in_the_way_of_a_sound_installation() -> None:
    assert preflight.find_startup_obstacle() == ""


def test_non_production_mode_is_refused(settings: object) -> None:
    settings.PRODUCTION = False  # type: ignore[attr-defined]
    assert preflight.find_startup_obstacle() == preflight.NOT_PRODUCTION


def test_empty_allowed_hosts_are_refused(settings: object) -> None:
    settings.ALLOWED_HOSTS = []  # type: ignore[attr-defined]
    assert preflight.find_startup_obstacle() == preflight.NO_HOSTS


def test_demo_database_is_refused() -> None:
    demo_info = build.DemoInfo(timezone.localdate(), seed=1, residents=3000, actions=5)
    Once.objects.create(key=build.BUILT_KEY, result=demo_info.text, at=timezone.now())
    assert preflight.find_startup_obstacle() == preflight.DEMO


def test_demo_marker_survives_retention() -> None:
    long_ago = timezone.now() - timedelta(days=400)
    demo_info = build.DemoInfo(timezone.localdate(), seed=1, residents=3000, actions=5)
    for key in (build.BUILT_KEY, build_story_form_token("a-story"), "form-of-a-year-ago"):
        Once.objects.create(key=key, result=demo_info.text, at=long_ago)

    category = retention.find_retention_category("records.once")
    assert category is not None

    deleted_count = retention.delete_expired_batch(category, now=timezone.now())

    assert deleted_count == 1
    assert set(Once.objects.values_list("key", flat=True)) == {build.BUILT_KEY, build_story_form_token("a-story")}
    assert preflight.find_startup_obstacle() == preflight.DEMO


def test_pending_migrations_are_refused() -> None:
    MigrationRecorder.Migration.objects.filter(app="voice").order_by("-pk").first().delete()
    assert "mulin migrate" in preflight.find_startup_obstacle()
    assert "1 migrations" in preflight.find_startup_obstacle()


def test_unreachable_database_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    def raise_operational_error() -> None:
        raise OperationalError

    monkeypatch.setattr(demo_marker, "find_demo_marker", raise_operational_error)
    assert preflight.find_startup_obstacle() == command_errors.UNREACHABLE


def test_a_port_that_is_taken_is_seen() -> None:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        listener.listen()
        _host, port = listener.getsockname()
        bind = f"127.0.0.1:{port}"
        assert ports.is_port_in_use(bind)
    assert not ports.is_port_in_use(bind)
    assert not ports.is_port_in_use("unix:/run/mulin.sock")


@pytest.mark.parametrize("words", ["migrate", "verify", "backup", "reindex", "steward 周敏", "import undo", "check"])
def test_a_database_of_a_newer_version_is_refused(words: str, capsys: pytest.CaptureFixture[str]) -> None:
    MigrationRecorder.Migration.objects.create(app="voice", name="9999_later")
    assert "voice.9999_later" in preflight.find_startup_obstacle()

    status = main(words.split())

    output = capsys.readouterr()
    assert status == 2
    assert "A newer version" in output.out + output.err


def test_an_outside_app_that_was_taken_out_is_no_newer_version() -> None:
    MigrationRecorder.Migration.objects.create(app="gardens", name="0001_initial")
    assert preflight.find_startup_obstacle() == ""


@pytest.fixture
def pauses(monkeypatch: pytest.MonkeyPatch) -> Mock:
    sleep = Mock(side_effect=[None] * 5)  # a sixth pause raises, so that no test waits for ever
    monkeypatch.setattr(startup, "sleep", sleep)
    monkeypatch.setattr("django.db.connections.close_all", Mock())
    return sleep


def test_a_late_database_and_a_full_disk_are_waited_for(pauses: Mock, monkeypatch, capsys) -> None:
    startup_errors = [OperationalError("Connection refused"), OperationalError("the database system is starting up")]
    monkeypatch.setattr(demo_marker, "find_demo_marker", Mock(side_effect=[*startup_errors, "", ""]))
    collect = Mock(side_effect=[OSError(errno.ENOSPC, "full"), None])
    monkeypatch.setattr("django.core.management.call_command", collect)

    startup.wait_until_ready(static=True)
    stderr = capsys.readouterr().err

    assert pauses.call_count == 3  # twice for the database, once for the disk
    assert stderr.count(command_errors.UNREACHABLE) == 1
    assert stderr.count(command_errors.DISK_FULL) == 1
    assert [call.kwargs["clear"] for call in collect.mock_calls] == [False, True], "half-written files are not kept"


def test_a_wrong_password_is_not_waited_for(pauses: Mock, monkeypatch: pytest.MonkeyPatch) -> None:
    wrong_password = OperationalError("password authentication failed")
    monkeypatch.setattr(demo_marker, "find_demo_marker", Mock(side_effect=wrong_password))
    with pytest.raises(NotReady, match="role, password or name is incorrect"):
        startup.wait_until_ready(static=False)
    assert not pauses.called
