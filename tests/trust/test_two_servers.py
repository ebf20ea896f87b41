"""One database, two server processes: the limit of wrong passwords is one limit, and a crowd is heard once each."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from datetime import timedelta

import pytest
from django.contrib.auth.hashers import make_password
from django.utils import timezone

from mulin.apps.voice.models import Voice
from mulin.core.access.actions.passwords import TRIES
from mulin.core.access.models import Login
from mulin.core.records import checks
from tests.child_processes import build_child_environment
from tests.trust.servers import Answer, Visit, server
from tests.world import build_world

pytestmark = pytest.mark.both_databases

PASSWORD = "院子里有三棵银杏树"
WRONG = "登录名或密码错误"
LOCKED = "尝试次数过多"


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory, django_db_setup: object) -> Iterator[tuple[Visit, Visit]]:
    env = build_child_environment(tmp_path_factory.mktemp("servers"))
    with server(env) as first, server(env) as second:
        yield first, second


@pytest.mark.django_db(transaction=True)
def test_the_eleventh_wrong_password_is_locked_wherever_it_is_typed(servers: tuple[Visit, Visit]) -> None:
    """Twelve tries on each of two servers, all at once: ten are looked at, no more; then the right one is refused."""
    build_world()
    tomorrow = timezone.now() + timedelta(days=1)
    Login.objects.filter(username="unit-water").update(password=make_password(PASSWORD), first_until=tomorrow)
    first, second = servers
    pages = []

    def guess(number: int) -> None:
        visit = Visit(servers[number % 2].port)
        pages.append(visit.send("/in/unit/", {"username": "unit-water", "password": f"falsch {number}"}).text)

    threads = [threading.Thread(target=guess, args=(number,)) for number in range(24)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert len(pages) == 24
    assert sum(WRONG in text for text in pages) == TRIES
    assert sum(LOCKED in text for text in pages) == 24 - TRIES

    for visit in (first, second):
        answer = visit.send("/in/unit/", {"username": "unit-water", "password": PASSWORD})
        assert answer.status == 422
        assert LOCKED in answer.text

    other_answer = second.send("/in/unit/", {"username": "unit-gh-property", "password": "falsch"})
    assert WRONG in other_answer.text


@pytest.mark.django_db(transaction=True)
def test_forty_say_the_same_at_the_same_moment(servers: tuple[Visit, Visit]) -> None:
    """Forty phones send the same words at once, half of them to each server: forty voices, each with its own number."""
    community = str(build_world().gh.pk)
    answers = list[Answer]()
    barrier = threading.Barrier(40)

    def speak(number: int) -> None:
        visit = Visit(servers[number % 2].port, source=f"127.0.1.{number + 1}")
        visit.ask("GET", "/say/")
        barrier.wait()
        answers.append(visit.send("/say/", {"community": community, "words": "路灯坏了", "kind": "complaint"}))

    threads = [threading.Thread(target=speak, args=(number,)) for number in range(40)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert [answer.status for answer in answers] == [302] * 40
    numbers = {answer.location.removeprefix("/said/").split("/")[0] for answer in answers}
    assert len(numbers) == 40
    assert numbers == set(Voice.objects.values_list("thread__number", flat=True))
    assert list(checks.run_integrity_checks()) == []
