"""States that the page samples lack, and the pages on which their forms are then offered."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import NamedTuple

from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.models import Ask
from mulin.apps.election.actions import counting
from mulin.apps.sharing.models import Copy
from mulin.apps.timebank.models import Proof
from mulin.apps.voice.actions.intake import withdraw_voice
from mulin.checklist.models import Setup
from mulin.core.access.actions import create_staff_login, issue_neighbour_card
from mulin.core.access.models import Card, Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.meetings.models import Invitation
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.district.method_cards import build_card_file
from tests.pages import (
    samples_access,
    samples_deliberation,
    samples_jobs,
    samples_lists,
    samples_meetings,
    samples_people,
    samples_voice,
    samples_voice_votes,
)
from tests.simulation.community import PASSER_BY
from tests.trust.filled_forms.town import CALLER, OFFICE, RESIDENTS, SECRETARY, STEWARD, WORKER, Town


class Visit(NamedTuple):
    user: str
    url: str
    released_url: str = ""  # takes the page's form instead of its own address


Visits = Iterable[Visit]
State = Callable[[Town], Visits]
STATES: dict[str, list[State]] = defaultdict(list)


def state(app: str) -> Callable[[State], State]:
    """Register a function that adds rows to the samples, and yields the pages to which an app's walk then goes."""

    def register(build_state: State) -> State:
        STATES[app].append(build_state)
        return build_state

    return register


def _issue_card(name: str) -> dict[str, str]:
    issued = issue_neighbour_card(Person.objects.get(name=name), by=SYSTEM, now=timezone.now())
    return {"number": issued.card.number, "pin": issued.pin}


def _sign_in_by_card(town: Town, name: str) -> str:
    town.get_browser(name).post(reverse("access:card"), _issue_card(name))
    return name


def _locate(route: str, **arguments: object) -> str:
    return reverse(route, kwargs=arguments)


@state("access")
def add_login_without_password(town: Town) -> Visits:
    samples_access.get_login_arguments()
    yield Visit(STEWARD, _locate("access:slips"))


@state("people")
def propose_mark_kind(town: Town) -> Visits:
    mark_kind = samples_people.get_proposed_mark_kind_arguments()
    yield Visit(OFFICE, _locate("people:mark_kind", **mark_kind))


@state("access")
def issue_and_lock_cards(town: Town) -> Visits:
    _issue_card(RESIDENTS[0])
    locked_cards = Card.objects.filter(person__name=RESIDENTS[0])
    locked_cards.update(failures=5, locked_at=timezone.now())
    yield Visit(WORKER, _locate("access:unlock_card", card=locked_cards.get().uuid))

    town.typed_values = {f"access:card {name}": (value,) for name, value in _issue_card(RESIDENTS[1]).items()}
    yield Visit(PASSER_BY, _locate("access:card"))


@state("deliberation")
def open_coming_council(town: Town) -> Visits:
    number = samples_meetings.NUMBERS["council"]
    yield Visit(_sign_in_by_card(town, RESIDENTS[0]), _locate("deliberation:meeting", number=number))
    yield Visit(
        SECRETARY, _locate("deliberation:invitation", uuid=Invitation.objects.get(meeting__thread__number=number).uuid)
    )


@state("election")
def take_seat_and_object(town: Town) -> Visits:
    seat = samples_voice_votes.get_seat("first")
    counting.unbind_counting_seat_from_device(seat=seat)
    code = counting.compute_counting_seat_access_code(samples_voice_votes.get_seat("first"))
    town.typed_values = {"election:door code": (code,)}
    yield Visit(PASSER_BY, _locate("election:door"))

    election = samples_voice_votes.name_election(samples_voice_votes.PREPARING)()
    yield Visit(_sign_in_by_card(town, RESIDENTS[0]), _locate("election:mine", **election))


@state("portal")
def fail_job(town: Town) -> Visits:
    samples_jobs.job_arguments_for("failed", failure="ValueError", failures=5)()
    yield Visit(STEWARD, _locate("upkeep") + "?state=failed")


@state("press")
def bring_method_card(town: Town) -> Visits:
    town.typed_values = {"press:methods_desk bring file": (build_card_file(),)}
    yield Visit(OFFICE, _locate("press:methods_desk") + "?do=bring")


@state("sharing")
def return_book(town: Town) -> Visits:
    town.typed_values = {"sharing:line.* code": (Copy.objects.get(item__title="老街往事").barcode,)}
    yield Visit(WORKER, _locate("sharing:line"))


@state("voice")
def open_finished_and_running_matters(town: Town) -> Visits:
    yield Visit(CALLER, _locate("voice:judge_desk", **samples_voice.done()))
    yield Visit(_sign_in_by_card(town, RESIDENTS[0]), _locate("voice:thread", **samples_voice.running()))


@state("voice")
def withdraw_running_report(town: Town) -> Visits:
    worker = build_login_viewer(Login.objects.get(username=WORKER), today=timezone.localdate())
    withdraw_voice(**samples_voice.running(), by=worker, now=timezone.now())
    yield Visit(_sign_in_by_card(town, "王桂芳"), _locate("voice:slip", **samples_voice.running()))


@state("access")
def use_released_account_addresses(town: Town) -> Visits:
    stamp = {"by": SYSTEM, "now": timezone.now()}
    closed_login = create_staff_login(
        username="gone", display_name="方文兰", place=Place.objects.get(path="BG/GH/"), **stamp
    )
    Login.objects.filter(pk=closed_login.pk).update(is_active=False)
    active_login = samples_access.get_login_arguments()["login"]
    samples_access.as_worker(Client())  # she then has a second factor to reset
    for route, action, login in (
        ("access:disable", "disable", active_login),
        ("access:first_password", "password", active_login),
        ("access:reset_second", "reset", active_login),
        ("access:enable", "enable", closed_login.uuid),
    ):
        yield Visit(STEWARD, f"{_locate('access:login', login=login)}?do={action}", _locate(route, login=login))


@state("care")
def forget_requests_for_contact(town: Town) -> Visits:
    Ask.objects.all().delete()
    wang = samples_people.get_wang_arguments()
    yield Visit(WORKER, _locate("care:person", **wang))
    yield Visit(WORKER, _locate("care:manages", **wang))


@state("checklist")
def begin_setup(town: Town) -> Visits:
    Setup.objects.create(begun_at=timezone.now())
    yield Visit(STEWARD, _locate("checklist:end"))


@state("deliberation")
def use_released_resolution_address(town: Town) -> Visits:
    number = samples_deliberation.NUMBERS["waiting"]
    released_url = _locate("deliberation:resolution_do", number=number, what="answer")
    yield Visit(SECRETARY, _locate("deliberation:resolution_desk", number=number) + "?do=answer", released_url)


@state("diary")
def use_released_note_addresses(town: Town) -> Visits:
    for route in ("diary:diary", "diary:note"):
        yield Visit(WORKER, _locate("diary:write"), _locate(route))


@state("imports")
def use_released_undo_address(town: Town) -> Visits:
    past_import = samples_lists.import_arguments_for()()
    yield Visit(SECRETARY, _locate("imports:one", **past_import) + "?do=undo", _locate("imports:undo", **past_import))


@state("timebank")
def forget_certificates(town: Town) -> Visits:
    Proof.objects.all().delete()
    yield Visit(_sign_in_by_card(town, "王桂芳"), _locate("timebank:mine"))
