"""Rate limit counters, which all server processes share."""

from __future__ import annotations

import subprocess
import sys
from datetime import timedelta

import pytest
from django.db import connection

from mulin.core.access import rate_limits
from mulin.core.access.models import Attempt

WINDOW = timedelta(minutes=15)


@pytest.mark.django_db
def test_attempts_pass_up_to_the_limit_in_each_window(now):
    def attempt(bucket, at):
        return rate_limits.consume_rate_limit_attempt(bucket, limit=3, window=WINDOW, now=at)

    first_window = [attempt("card:1.2.3.4", now) for _ in range(5)]
    passes_in_other_bucket = attempt("card:5.6.7.8", now)
    passes_in_last_second = attempt("card:1.2.3.4", now + WINDOW - timedelta(seconds=1))
    second_window = [attempt("card:1.2.3.4", now + WINDOW) for _ in range(4)]

    assert first_window == [True, True, True, False, False]
    assert passes_in_other_bucket
    assert not passes_in_last_second
    assert second_window == [True, True, True, False]


@pytest.mark.django_db
def test_limit_of_zero_refuses_every_attempt(now):
    passes = rate_limits.consume_rate_limit_attempt("post:x", limit=0, window=WINDOW, now=now)
    assert not passes


@pytest.mark.django_db
def test_reset_clears_the_counter_and_expired_windows_are_deleted(now):
    rate_limits.consume_rate_limit_attempt("a:1", limit=1, window=WINDOW, now=now)
    rate_limits.reset_rate_limit("a:1")

    passes_after_reset = rate_limits.consume_rate_limit_attempt("a:1", limit=1, window=WINDOW, now=now)
    assert passes_after_reset

    rate_limits.consume_rate_limit_attempt("b:1", limit=1, window=2 * WINDOW, now=now)
    deleted_count = rate_limits.delete_expired_rate_limits(now=now + WINDOW)
    assert deleted_count == 1
    assert Attempt.objects.count() == 1


@pytest.mark.django_db
def test_neither_name_nor_address_is_stored(now):
    rate_limits.consume_rate_limit_attempt("password:xiaoli@203.0.113.9", limit=3, window=WINDOW, now=now)
    bucket = Attempt.objects.get().bucket

    assert bucket.startswith("password:")
    assert "xiaoli" not in bucket
    assert "203.0" not in bucket


PROGRAM = """
import os, sys
import django
django.setup()
from datetime import datetime, timedelta, UTC
from django.conf import settings
from django.db import connection
settings.DATABASES["default"]["NAME"] = connection.settings_dict["NAME"] = sys.argv[1]
from mulin.core.access import rate_limits
now = datetime(2026, 11, 24, tzinfo=UTC)
sys.stdout.write("ready\\n"); sys.stdout.flush(); sys.stdin.readline()
window = timedelta(minutes=15)
hits = [rate_limits.consume_rate_limit_attempt("password:x", limit=50, window=window, now=now) for _ in range(40)]
print(sum(hits))
"""


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_two_server_processes_share_one_counter():
    """80 tries from two processes at the same time: 50 pass, not one more."""
    database_name = str(connection.settings_dict["NAME"])
    processes = [
        subprocess.Popen(
            [sys.executable, "-c", PROGRAM, database_name],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        for _ in range(2)
    ]

    for process in processes:
        assert process.stdout is not None
        assert process.stdout.readline() == "ready\n"

    for process in processes:
        assert process.stdin is not None
        process.stdin.write("go\n")
        process.stdin.flush()

    passed_counts = []
    for process in processes:
        output, _errors = process.communicate(timeout=60)
        passed_counts.append(int(output))
    assert sum(passed_counts) == 50
    assert Attempt.objects.get().count == 50


@pytest.mark.parametrize(("peer", "client_ip"), [("127.0.0.1", "192.0.2.7"), ("192.0.2.9", "192.0.2.9")])
def test_without_https_only_a_local_proxy_may_forward_the_client_ip(peer: str, client_ip: str, rf, settings) -> None:
    settings.PRODUCTION = True
    settings.SECURE_PROXY_SSL_HEADER = None
    request = rf.get("/", REMOTE_ADDR=peer, headers={"X-Forwarded-For": "192.0.2.1, 192.0.2.7"})

    assert rate_limits.get_client_ip(request) == client_ip
