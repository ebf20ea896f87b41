"""A made-up brief for tests: two matters, one delivered and judged, a voice that may be quoted and one that may not."""

from __future__ import annotations

from django.test import Client

from mulin.apps.reports.actions import brief
from mulin.apps.reports.actions.brief import BriefText
from mulin.apps.reports.models import Brief
from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, later

ASKING = BriefText(title="四楼以上的灯", asked="区住建局", ask="请把老小区楼道灯列入明年的改造。")
QUOTED = "晚上一个人不敢下楼，灯坏了半年"
PRIVATE = "我家在三楼，别说是我讲的"


def build_deputy(world: World) -> Viewer:
    return Viewer(ref="login:deputy", name="代表", grants=(Grant("brief.write", world.street.path),))


def sign_in_secretary(place: Place) -> Client:
    name = f"secretary-of-{place.code.lower()}"
    Login.objects.create(username=name, display_name=name, kind=Login.Kind.STAFF, created_at=NOON, password="!")
    return signed_in(name, "secretary", place)


def create_matter(world: World, words: str, speaker: Speaker, *, public: bool = False) -> str:
    voice = intake.record_voice(
        by=world.worker, now=later(), words=words, channel="counter", place=world.door, speaker=speaker
    ).voice
    number = voice.thread.number
    if public:
        intake.set_voice_publication_consent(number=number, public=True, by=world.worker, now=later())

    matters.open_matter(
        number=number, title="楼道灯", description="灯不亮", category="shared", klass="ordinary", ask=world.property,
        by=world.worker, now=later(hours=1),
    )  # fmt: skip
    return number


def deliver_matter(world: World, number: str) -> None:
    unit_actions.make_commitment(
        number=number, what="换灯", due=to_local_date(later(days=3)), by=world.unit, now=later(hours=3)
    )
    promise = Commitment.objects.get(matter__thread__number=number)
    unit_actions.deliver_commitment(
        number=number, commitment=promise.uuid, text="换了", photos=[unit_actions.Photo(build_jpeg())], by=world.unit,
        now=later(days=5),
    )  # fmt: skip


def deliver_and_evaluate(world: World, number: str, voice: str, *, solved: bool) -> None:
    deliver_matter(world, number)
    evaluations.record_evaluation(
        voice=voice, heard=True, solved=solved, satisfied=5, how="phone", by=world.callback, now=later(days=6)
    )


def create_two_matters(world: World) -> tuple[str, str]:
    quoted_matter = create_matter(world, QUOTED, Speaker(person=world.wang), public=True)
    private_matter = create_matter(world, PRIVATE, Speaker(person=world.li))
    deliver_and_evaluate(world, quoted_matter, quoted_matter, solved=True)
    return quoted_matter, private_matter


def create_published_brief(world: World) -> tuple[Brief, tuple[str, str]]:
    numbers = create_two_matters(world)
    draft = brief.create_brief(asking=ASKING, place=world.street, by=build_deputy(world), now=later(days=7))
    number = draft.thread.number
    brief.add_matters_to_brief(number=number, matters=numbers, by=build_deputy(world))
    return brief.publish_brief(number=number, by=build_deputy(world), now=later(days=8)), numbers
