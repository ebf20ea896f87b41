"""The world of the page samples as a watched `Community`, in which every step can be undone and taken again alike."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from copy import deepcopy
from datetime import date, datetime, timedelta
from pathlib import Path
from random import Random

from django.conf import settings
from django.core.cache import cache
from django.db import transaction
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.core.access.actions import set_password
from mulin.core.access.models import Login
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.imports import staging
from mulin.core.jobs.models import Job
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.practices.state import broadcast_feature_switch_change
from tests.browsers import signed_in
from tests.mission.installation import run_jobs
from tests.pages import samples, samples_access
from tests.pages.samples_voice import NUMBERS
from tests.simulation.account import Account, Death
from tests.simulation.browser import Exchange
from tests.simulation.community import PASSER_BY, Community

BUILT_AT = datetime(2026, 12, 16, 10, tzinfo=ZONE)
WORKER = "gh-worker"
SECRETARY = "gh-colleague"
OFFICE = "office-1"
STEWARD = "page.steward"
CALLER = "callback"
STRANGER = "yx-worker"  # works in the other community
ROLES = {
    WORKER: ("worker", "BG/GH/"),
    SECRETARY: ("secretary", "BG/GH/"),
    OFFICE: ("office", "BG/"),
    STEWARD: ("steward", "BG/"),
    CALLER: ("callback", "BG/"),
    STRANGER: ("worker", "BG/YX/"),
}
RESIDENTS = ("郗春晓", "蔺夏至", "宓秋实", "郜冬青", "佟立本", "邝守信")
DEAD = "闻人故"
DEAD_OF_OTHER_COMMUNITY = "澹台远"  # some samples, such as the collective's, are of that one
DIED_ON = date(2020, 1, 1)
# The jobs whose results lead to further forms. No other job is run, so nothing is sent and no backup is made.
AWAITED_JOBS = ("import.list", "import.undo", "nearby.map", "nearby.siting", "care.pair")


def build_rows() -> None:
    """Fill the empty database with the samples' rows, six residents whom no sample knows, and two who have died."""
    for build_sample_rows in samples.WORLD:
        build_sample_rows()
    samples_access.get_steward()
    for login in Login.objects.filter(kind=Login.Kind.STAFF):
        set_password(login, password=samples_access.PASSWORD, by=SYSTEM)

    stamp = {"by": SYSTEM, "now": timezone.now()}
    door = Place.objects.get(path="BG/GH/3/202/")
    for name in RESIDENTS:
        add_person(name=name, place=door, birth_year=1950, **stamp)
    for name, place in ((DEAD, door), (DEAD_OF_OTHER_COMMUNITY, Place.objects.get(path="BG/YX/"))):
        person = add_person(name=name, place=place, birth_year=1950, **stamp)
        record_departure(person=person, on=DIED_ON, died=True, **stamp)


class Town(Community):
    """The staff of `ROLES` and a passer-by; `secrets` must be the source of the process's uuids and tokens."""

    def __init__(self, clock: TimeMachineFixture, secrets: Random) -> None:
        clock.move_to(BUILT_AT + timedelta(minutes=1), tick=False)
        logins = Login.objects.filter(username__in=[WORKER, SECRETARY, OFFICE]).order_by("pk")
        account = Account(list(RESIDENTS), [], numbers=list(NUMBERS.values()))
        super().__init__(account, dict(logins.values_list("username", "pk")), clock)

        self.secrets = secrets
        self.typed_values: dict[str, tuple[str, ...]] = {}
        self._write_count = 0
        self._uploads_folder = Path(settings.MEDIA_ROOT) / staging.FOLDER  # lists that wait to be imported
        self._signed_in_users.update(ROLES)
        self.get_browser(PASSER_BY)
        for user, (role, path) in ROLES.items():
            self.get_browser(user).cookies = signed_in(user, role, Place.objects.get(path=path)).cookies

    @contextmanager
    def undone(self) -> Iterator[None]:
        """Afterwards, put back the rows, the uploaded lists, the cookies, the clock and the source of secrets."""
        cookies = {user: deepcopy(browser.cookies) for user, browser in self._browsers.items()}
        now = timezone.now()
        secrets = self.secrets.getstate()
        numbers = list(self.account.numbers)
        write_count = self._write_count
        uploads = {path: path.read_bytes() for path in self._uploads_folder.glob("*")}

        with transaction.atomic():
            yield
            transaction.set_rollback(True)

        for path in self._uploads_folder.glob("*"):
            path.unlink()
        for path, content in uploads.items():
            path.write_bytes(content)

        self._browsers = {user: self._browsers[user] for user in cookies}
        for user, browser in self._browsers.items():
            browser.cookies = cookies[user]
        self._signed_in_users.update(ROLES)
        self.clock.move_to(now, tick=False)
        self.secrets.setstate(secrets)
        self.account.numbers = numbers
        self.exchanges.clear()
        if self._write_count > write_count:
            self.forget_cached_rows()

    def find_death(self, url: str) -> Death:
        """Return the dead resident of the community whose record an address names."""
        name = DEAD_OF_OTHER_COMMUNITY if "/YX-" in url else DEAD
        return Death(name, Person.objects.get(name=name).pk, DIED_ON)

    def forget_cached_rows(self) -> None:
        """Do what a commit would; there is none inside the test's transaction."""
        cache.clear()
        broadcast_feature_switch_change()

    def run_awaited_jobs(self) -> bool:
        """Return whether there was such a job."""
        if not Job.objects.filter(kind__in=AWAITED_JOBS, ended_at=None).exists():
            return False

        Job.objects.exclude(kind__in=AWAITED_JOBS).update(due_at=timezone.now() + timedelta(days=365))
        run_jobs()
        self.forget_cached_rows()
        return True

    def _watch(self, exchange: Exchange) -> None:
        if exchange.method == "POST" and exchange.writes:
            self._write_count += 1
            self.forget_cached_rows()
        super()._watch(exchange)
