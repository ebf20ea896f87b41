"""Pages of a voice's way: said, made a matter, promised, delivered, judged; for residents, workers, units, office.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.
`sign_in` and `prepare` are called with the visitor's client before the page is opened.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID, uuid4

from django.test import Client
from django.utils import timezone

from mulin.apps.diary.actions import entries
from mulin.apps.diary.actions.handover import hand_over_diary
from mulin.apps.reports.models import Topic
from mulin.apps.voice.actions import categories, intake, matters, paper_forms, unit_actions
from mulin.apps.voice.actions.dispatch_proofs import record_dispatch_opened
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.dispatch_links import get_dispatch_token
from mulin.apps.voice.models import CallRequest, Commitment, Dispatch, Learnt, Route, Sheet
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY, build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests import world as street
from tests.browsers import signed_in
from tests.pages.samples import not_a_page, page, world

SAID = {
    "running": "楼道灯不亮，晚上不敢下楼。",
    "done": "水管滴水滴了半个月。",
    "waiting": "门口的石阶松了，下雨天滑。",
}
NUMBERS: dict[str, str] = {}  # thread numbers by the keys of SAID; set anew whenever the sample data is rebuilt
ENTRY = UUID("7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c0d1")
STACK = "7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c001"


def _create_topic(voice: Any, now: datetime) -> None:
    topic = Topic.objects.create(
        rank=1,
        place_path="BG/GH/",
        place="桂花新村社区",
        words="石阶、松了",
        people=3,
        first_at=now,
        last_at=now,
        heat=250,
        made_at=now,
    )
    topic.voices.set([voice])


def _create_classifier_versions(now: datetime) -> None:
    """Two versions of the classifier that suggests categories: one with measured shares, and one in use."""
    measured_version = Learnt.objects.create(
        version=1,
        made_at=now,
        examples=240,
        last_decision=0,
        sha256="0" * 64,
        measured=240,
        right=891,
        right_of_three=988,
        sure=512,
        sure_right=984,
        table='{"shared shared":101,"shared utilities":7}',
    )
    assert measured_version.right_share == "89.1 %"  # shares are stored in thousandths

    Learnt.objects.create(version=2, made_at=now, examples=250, last_decision=0, sha256="1" * 64, in_use=True)


def _create_recategorised_matter(town: street.World, number: str, now: datetime) -> None:
    matter = matters.open_matter(
        number=number,
        title="石阶松了",
        description="单元门口。",
        category="other",
        klass="ordinary",
        ask=town.water,  # which has not heard of it yet
        by=town.worker,
        now=now,
    )
    categories.recategorise_matter(
        number=matter.thread.number, category="shared", reason="是公共设施", by=town.worker, now=now
    )


@world
def create_voices_and_matters() -> None:
    """One matter on its way, one done and waiting to be judged, one voice nobody has answered."""
    town = street.build_world()
    now = timezone.now()
    due_on = to_local_date(now) + timedelta(days=2)

    for state, words in SAID.items():
        speaker = Speaker(person=town.wang)
        slip = intake.record_voice(
            by=town.worker,
            now=now,
            words=words,
            channel="counter",
            place=town.door,
            speaker=speaker,
            where=ProblemLocation("3 幢二楼", for_unit=True),
            photos=[Photo(street.build_jpeg())],
        )
        NUMBERS[state] = slip.voice.thread.number

    for state, title in (("running", "3 幢楼道灯不亮"), ("done", "3 幢水管滴水")):
        matters.open_matter(
            number=NUMBERS[state],
            title=title,
            description="二楼到三楼，住户看得见。",
            category="shared",
            klass="ordinary",
            ask=town.property,
            by=town.worker,
            now=now,
        )
        unit_actions.make_commitment(
            number=NUMBERS[state], what="周六前修好", due=due_on, by=town.unit, now=now, key=state
        )

    for form in Sheet.Form.values:
        paper_forms.create_coded_paper_forms(form=form, place=town.gh, copies=1, by=town.worker, now=now)

    # A second voice about the loose steps, for the pages of topics and categories.
    similar_slip = intake.record_voice(
        by=town.worker, now=now, words=SAID["waiting"], channel="counter", place=town.door
    )
    _create_topic(similar_slip.voice, now)
    _create_classifier_versions(now)
    _create_recategorised_matter(town, similar_slip.voice.thread.number, now)

    duty = {"category": "green", "starts_on": to_local_date(now), "source": "物业服务合同", "set_by": town.clerk.ref}
    Route.objects.create(place=town.gh, place_path=town.gh.path, unit=town.property, set_at=now, **duty)

    # The first opening of a link is recorded as proof of delivery; the walks over all pages must write nothing.
    record_dispatch_opened(Dispatch.objects.get(matter__thread__number=NUMBERS["running"]), now)

    # The unit asks for a call about the running matter, and finishes the other.
    unit_actions.request_call_to_reporting_resident(
        number=NUMBERS["running"], text="问她周六在不在家", by=town.unit, now=now
    )
    unit_actions.deliver_commitment(
        number=NUMBERS["done"],
        commitment=Commitment.objects.get(matter__thread__number=NUMBERS["done"]).uuid,
        text="换了一段水管",
        photos=[Photo(street.build_jpeg())],
        by=town.unit,
        now=now,
    )


def name_sheet(form: str) -> dict[str, Any]:
    return {"code": Sheet.objects.get(form=form).code}


@world
def create_diary_entries() -> None:
    """An entry with a tagged person, a follow-up and a voice made from it; and a colleague's handed-over diary."""
    now = timezone.now()
    worker = build_login_viewer(Login.objects.get(username="gh-worker"), today=to_local_date(now))
    worker = replace(worker, grants=tuple(Grant(verb, "BG/GH/") for verb in ROLES["worker"].verbs))
    community = Place.objects.get(path="BG/GH/")

    resolution = entries.Resolution("watched", whom="物业", due_on=to_local_date(now) - timedelta(days=1))
    note = entries.DiaryInput(
        text="灯不亮，儿子不在身边。\n" * 3,
        community=community,
        door="3-201",
        heard_at=now,
        written_at=now,
        follow_on=to_local_date(now),
        settled=resolution,
        uuid=ENTRY,
    )
    entries.save_diary_entry(note=note, by=worker, now=now)

    wang = Person.objects.get(name="王桂芳")
    entries.tag_diary_entry(uuid=ENTRY, people=[str(wang.uuid)], household="", by=worker, now=now)
    entries.create_voice_from_diary_entry(
        uuid=ENTRY, words="灯不亮。", place=wang.place, person=wang, by=worker, now=now
    )

    colleague = Login.objects.get(username="gh-colleague")
    colleague_viewer = replace(worker, ref=f"login:{colleague.uuid}", name="gh-colleague")
    entries.save_diary_entry(note=replace(note, uuid=uuid4()), by=colleague_viewer, now=now)
    hand_over_diary(successor=Login.objects.get(username="gh-worker").uuid, by=colleague_viewer, now=now)


def name_colleague() -> dict[str, Any]:
    return {"uuid": Login.objects.get(username="gh-colleague").uuid}


def name_undelivered_matter() -> dict[str, Any]:
    return {"number": Dispatch.objects.get(matter__title="石阶松了").matter.thread.number}


def name_wang() -> dict[str, Any]:
    return {"uuid": Person.objects.get(name="王桂芳").uuid}


def name_voice(which: str) -> dict[str, Any]:
    return {"number": NUMBERS[which]}


def _sign_in(client: Client, name: str, role: str | None, path: str) -> None:
    browser = signed_in(name, role, Place.objects.get(path=path))
    client.cookies.update(browser.cookies)


def as_worker(client: Client) -> None:
    _sign_in(client, "gh-worker", "worker", "BG/GH/")


def as_unit(client: Client) -> None:
    _sign_in(client, "unit-gh-property", role=None, path="BG/GH/")


def as_office(client: Client) -> None:
    _sign_in(client, "office-1", "office", "BG/")


def with_slip(which: str, client: Client) -> None:
    """Give the browser the receipt of one of the voices of `SAID`."""
    session = client.session
    session[RECEIPTS_SESSION_KEY] = [NUMBERS[which]]
    session.save()
    client.cookies["session"] = session.session_key


running = partial(name_voice, "running")
done = partial(name_voice, "done")
waiting = partial(name_voice, "waiting")


def name_link() -> dict[str, str]:
    return {"token": get_dispatch_token(Dispatch.objects.get(matter__thread__number=NUMBERS["running"]))}


her_slip = partial(with_slip, "done")

page("voice:say")
page("voice:say", query="?community=GH")
page("voice:said", done, prepare=her_slip)
page("voice:matters")
page("voice:matters", query="?state=running")
page("voice:matters", query="?state=ended")
page("voice:join", running)
page("voice:thread", running)
page("voice:thread", done)
page("voice:large", done)
page("voice:slip_door")
page("voice:judge_more", done, prepare=her_slip)
not_a_page("voice:slip_link", "the link in a message; it leads on to her list")
for name in ("judge_undo", "slip_clear"):
    not_a_page(f"voice:{name}", "a button of her list")
page("voice:slip", done, prepare=her_slip)
page("voice:slip", running, prepare=partial(with_slip, "running"))
not_a_page("voice:nudge", "a button of her page")
page("voice:judge", done, prepare=her_slip)
for name in ("more", "again", "confirm", "show", "hide", "withdraw", "forget", "restore", "own_phone", "own_photos"):
    page(f"voice:{name}", done, prepare=her_slip)
page("voice:intake", sign_in=as_worker, desk=True)
page("voice:tickets", sign_in=as_worker, desk=True)
page("voice:paste_chat", sign_in=as_worker, desk=True)
page("voice:stack", lambda: {"stack": STACK}, sign_in=as_worker, desk=True)
page("voice:sheets", sign_in=as_worker, desk=True)
for form in Sheet.Form.values:
    page("voice:sheet", partial(name_sheet, form), sign_in=as_worker, desk=True)
page("voice:hers", waiting, sign_in=as_worker, desk=True)
page("voice:who", waiting, sign_in=as_worker, desk=True)
page("diary:diary", sign_in=as_worker, desk=True)
page("diary:diary", query="?q=不亮", sign_in=as_worker, desk=True)
page("diary:due", sign_in=as_worker, desk=True)
page("diary:note", sign_in=as_worker, desk=True)
page("diary:write", query="?visit=door&door=3-201", sign_in=as_worker, desk=True)
page("diary:shared", sign_in=as_worker, desk=True)
page("diary:entry", lambda: {"uuid": ENTRY}, sign_in=as_worker, desk=True)
page("diary:do", lambda: {"uuid": ENTRY, "what": "add"}, sign_in=as_worker, desk=True)
page("diary:entry", lambda: {"uuid": ENTRY}, query="?do=draw", sign_in=as_worker, desk=True)
page("diary:shell", desk=True)
page("diary:note_shell", desk=True)
page("diary:handover", sign_in=as_worker, desk=True)
page("diary:handed", name_colleague, sign_in=as_worker, desk=True)
page("diary:about", name_wang, sign_in=as_worker, desk=True)
for volume in ("volume", "part", "volume_of", "part_of"):
    not_a_page(f"diary:{volume}", "a PDF")
page("voice:job", name_link)
page("voice:job_code")
not_a_page("voice:job_photo", "a photo")
not_a_page("voice:her_photo", "a photo")
not_a_page("voice:recording", "a sound")
not_a_page("voice:carried", "a PDF")
not_a_page("diary:who", "JSON for the diary's own script")
not_a_page("diary:worker", "the service worker")
not_a_page("diary:note_worker", "the service worker")
not_a_page("diary:note_send", "JSON for the script of the quick note")
not_a_page("diary:photo", "a picture")
not_a_page("diary:recording", "a sound")
page("voice:pile", sign_in=as_worker, desk=True)
page("voice:sentences", sign_in=as_worker, desk=True)
page("voice:voice_desk", waiting, sign_in=as_worker, desk=True)
page("voice:voice_do", lambda: waiting() | {"what": "open"}, sign_in=as_worker, desk=True)
page("voice:desk", sign_in=as_worker, desk=True)
page("voice:desk", query="?state=late", sign_in=as_office, desk=True)
page("voice:voice_desk", waiting, query="?back=next", sign_in=as_worker, desk=True)
page("voice:matter_desk", running, query="?do=ask", sign_in=as_worker, desk=True)
page("voice:matter_desk", running, query="?do=promise", sign_in=as_worker, desk=True)
page("voice:matter_desk", running, query="?do=correct", sign_in=as_worker, desk=True)
page("voice:matter_desk", running, sign_in=as_worker, desk=True)
page("voice:matter_desk", name_undelivered_matter, sign_in=as_worker, desk=True)
page("voice:matter_desk", name_undelivered_matter, query="?do=copy", sign_in=as_worker, desk=True)
page("voice:matter_do", lambda: running() | {"what": "edit"}, sign_in=as_worker, desk=True)
page("notifications:waiting", sign_in=as_worker, desk=True)
page("notifications:waiting", query="?list=told", sign_in=as_worker, desk=True)
page("voice:calls", sign_in=as_worker, desk=True)
page("voice:call_done", lambda: {"pk": CallRequest.objects.get().pk}, sign_in=as_worker, desk=True)
page("voice:judge_desk", done, sign_in=as_worker, desk=True)
page("voice:unjudge", done, sign_in=as_worker, desk=True)
page("voice:unit", sign_in=as_unit, desk=True)
page("voice:unit_say", sign_in=as_unit, desk=True)
page("voice:unit_matter", running, sign_in=as_unit, desk=True)
page("voice:unit_do", lambda: running() | {"what": "report"}, sign_in=as_unit, desk=True)
page("reports:office", sign_in=as_office, desk=True)
page("voice:rates", query="?by=unit&span=12")
page("voice:rate_rows", query="?rate=satisfied&part=silent")
page("voice:routes", sign_in=as_office, desk=True)
page("voice:route_end", lambda: {"route": Route.objects.earliest("pk").uuid}, sign_in=as_office, desk=True)
page("reports:topics", sign_in=as_office, desk=True)
page("reports:topic", lambda: {"name": Topic.objects.get().uuid}, sign_in=as_office, desk=True)
page("voice:categories", sign_in=as_office, desk=True)
page("voice:new_kind", sign_in=as_office, desk=True)
page("voice:kind", lambda: {"code": "drain"}, sign_in=as_office, desk=True)
page("voice:new_category", sign_in=as_office, desk=True)
page("voice:category", lambda: {"code": "parking"}, sign_in=as_office, desk=True)
page("voice:said", waiting, prepare=partial(with_slip, "waiting"))
page("voice:thread", waiting)  # a voice that is no matter yet has another template
page("voice:emergency_phones", sign_in=as_office, desk=True)
page("voice:rules", sign_in=as_office, desk=True)
page("voice:rule", lambda: {"code": "ordinary"}, sign_in=as_office, desk=True)
page("records:calendar", query="?year=2026", sign_in=as_office, desk=True)
for name in ("told", "phone"):
    not_a_page(f"notifications:{name}", "a button")
not_a_page("notifications:doors_pdf", "a PDF")
not_a_page("voice:scanned", "leads on: a worker to typing in, everybody else to the phone")
for name in ("print_sheets", "her_sheet"):
    not_a_page(f"voice:{name}", "a button that makes a PDF")
not_a_page("voice:recognise", "a button; a GET, which comes after signing in by card, redirects to the slip")
not_a_page("voice:known", "a button")
for name in ("new_stack", "print_run"):
    not_a_page(f"voice:{name}", "a button; a GET redirects to the intake form")
for name in ("said_pdf", "large_pdf"):
    not_a_page(f"voice:{name}", "a PDF")
for way in ("open311", "open311_test"):
    for name in ("services", "requests"):
        for form in ("", "_json", "_xml"):
            not_a_page(f"voice:{way}_{name}{form}", "XML or JSON for programs")
    for name in ("service", "request", "token"):
        not_a_page(f"voice:{way}_{name}", "XML or JSON for programs")
for form in ("", "_json", "_xml"):
    not_a_page(f"voice:open311{form}", "XML or JSON for programs")
not_a_page("voice:wechat_messages", "XML for WeChat")
not_a_page("voice:wechat_in", "redirects to WeChat and back")
not_a_page("voice:wechat", "404 without an official account; tests/apps/voice/wechat opens it")
for name in ("desk_csv", "desk_json"):
    not_a_page(f"voice:{name}", "a file")
