"""One class for each channel ("door") through which a voice reaches the register, for tests to submit words by."""

from __future__ import annotations

import csv
import re
from abc import ABC, abstractmethod
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from urllib.parse import quote
from uuid import uuid4

import lxml.html
from django.http import HttpResponse
from django.test import Client, override_settings
from django.utils import timezone

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.rounds.models import Row
from mulin.apps.surveys.models import Survey, SurveyWords
from mulin.apps.voice.actions import paper_forms
from mulin.apps.voice.models import Channel, Sheet, WeChatMessage
from mulin.core.access.models import ApiKey, Login
from mulin.core.gate import SYSTEM
from mulin.core.notifications.models import Wish
from mulin.core.places.models import Place
from mulin.operations.import_commands import message_import
from tests.apps.surveys import surveys
from tests.apps.voice.open311.conftest import INSIDE, build_square, create_api_token
from tests.apps.voice.wechat import fake_wechat
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import NOON, World

CALLS = re.compile(r"\bintake\.record_voice\(")


@dataclass(frozen=True)
class Answer:
    """A door's reply: whether it accepted the words, and its page or message."""

    taken: bool
    said: str


class Door(ABC):
    """A way in. `module` is the one that calls `intake.record_voice`."""

    module = ""
    channel = ""
    longest = "20000"  # the maximum length, as the refusal names it
    asks_back = True  # a person can be asked again; a program or a file cannot
    has_name = True
    gives_back = True  # the reply repeats refused words; a program and a chat still have them anyway
    bound = ""  # the constant that limits its submissions, as "module.NAME"
    refused = "提交次数已达上限"
    lead = ""  # what Mulin writes before the words

    def __init__(self, world: World, folder: Path) -> None:
        self.world = world
        self.folder = folder
        self.prepare()

    @abstractmethod
    def prepare(self) -> None:
        """Create what this door needs before words can be submitted."""

    @abstractmethod
    def say(self, words: str, name: str = "") -> Answer:
        """Submit these words."""

    def send(self, client: Client, address: str, fields: dict[str, str]) -> Answer:
        """Post a form as a browser would, lone surrogates included."""
        body = "&".join(f"{name}={quote(text.encode('utf-8', 'surrogatepass'))}" for name, text in fields.items())
        response = client.post(address, body, content_type="application/x-www-form-urlencoded")
        return self.read(response)

    def read(self, answer: HttpResponse) -> Answer:
        """A form that was accepted redirects."""
        return Answer(answer.status_code == 302, answer.content.decode())


class Line(Door):
    """The staff's form for typing in a single voice. Its channel is the counter, unless a subclass chooses another."""

    module = "apps.voice.desk.intake"
    channel = Channel.COUNTER
    address = "/desk/say/"

    def prepare(self) -> None:
        self.client = signed_in("gh-worker", "worker", self.world.gh)

    def fields(self) -> dict[str, str]:
        day = timezone.localdate().isoformat()
        return {"community": "BG/GH/", "heard_on": day, "channel": self.channel, "key": uuid4().hex}

    def say(self, words: str, name: str = "") -> Answer:
        return self.send(self.client, self.address, {**self.fields(), "words": words, "name": name})


class Phone(Line):
    channel = Channel.PHONE


class Visit(Line):
    channel = Channel.VISIT


class Talk(Line):
    channel = Channel.TALK


class Box(Line):
    channel = Channel.BOX


class ChatGroup(Line):
    channel = Channel.GROUP


class PastedChat(Line):
    """A message that is pasted, previewed and ticked."""

    module = "apps.voice.desk.pasted_chat"
    channel = Channel.GROUP
    address = "/desk/say/chat/"
    longest = "30000"
    asks_back = False

    def say(self, words: str, name: str = "") -> Answer:
        """Paste the words to get a preview, and post the preview's form with its first message ticked.

        The form numbers each message's fields from 0: `name0` is the first one's sender, and `take0` its checkbox.
        """
        text = f"{name}:\n{words}" if name else words
        preview = self.send(self.client, self.address, {"community": "BG/GH/", "text": text})
        # The page must have a form even if it lists no message.
        form = lxml.html.fromstring(preview.said).xpath("//main//form")[0]
        fields = dict(form.form_values())

        has_first_message = "name0" in preview.said
        if not has_first_message:  # there is nothing to tick, so this page is the door's answer
            return preview

        return self.send(self.client, self.address, fields | {"take0": "on"})


class Stack(Line):
    """The same form for a stack of paper notes. The uuid in its address groups them, and any new one starts a stack."""

    channel = Channel.PAPER
    address = f"/desk/stack/{uuid4()}/"


class TypedForm(Line):
    """A printed form with its code, typed in."""

    channel = Channel.PAPER

    def say(self, words: str, name: str = "") -> Answer:
        [sheet] = paper_forms.create_coded_paper_forms(
            form=Sheet.Form.SAY, place=self.world.gh, copies=1, by=self.world.worker, now=timezone.now()
        )
        fields = {**self.fields(), "words": words, "name": name, "words_public": "no"}
        return self.send(self.client, f"/desk/paper/{sheet.code}/", fields)


class HotlineTicket(Line):
    """A hotline's ticket, typed in."""

    module = "apps.voice.actions.tickets"
    channel = Channel.PHONE
    address = "/desk/tickets/"

    def fields(self) -> dict[str, str]:
        return {"do": "new", "community": "BG/GH/", "ticket": uuid4().hex, "key": uuid4().hex}


class Diary(Line):
    """An entry, and the voice drawn from it."""

    module = "apps.diary.actions.entries"
    channel = Channel.DIARY
    has_name = False

    def say(self, words: str, name: str = "") -> Answer:
        uuid = str(uuid4())
        heard_at = timezone.localtime().strftime("%Y-%m-%dT%H:%M")
        fields = {"uuid": uuid, "text": words, "community": "BG/GH/", "heard_at": heard_at}
        entry_answer = self.send(self.client, "/desk/diary/", fields)
        if not entry_answer.taken:
            return entry_answer

        entry = DiaryEntry.objects.get(uuid=uuid)
        voice_fields = {"words": words, "kind": "complaint", "person": "", "key": uuid4().hex}
        return self.send(self.client, f"/desk/diary/{entry.uuid}/draw/", voice_fields)


class Inspection(Door):
    """A fault that a worker notes on a round."""

    module = "apps.voice.actions.faults"
    channel = Channel.VISIT
    longest = "200"
    has_name = False
    lead = "安全检查：消防通道，有隐患。"

    def prepare(self) -> None:
        self.client = signed_in("gh-worker", "worker", self.world.gh)

    def say(self, words: str, name: str = "") -> Answer:
        Page(self.client, f"/desk/rounds/new/inspection/?id={self.world.wang.uuid}").submit()
        row_uuid = Row.objects.latest("pk").uuid
        fields = {"stop": row_uuid.hex, f"{row_uuid.hex}-exits": "有隐患", f"{row_uuid.hex}-exits-note": words}
        return self.send(self.client, f"/desk/rounds/doors/{row_uuid}/", fields)


class Web(Door):
    """One's own phone, without an account."""

    module = "apps.voice.views.intake"
    channel = Channel.WEB
    bound = "mulin.apps.voice.views.rate_limit.DAILY_LIMIT"

    def prepare(self) -> None:
        self.client = Client()

    def say(self, words: str, name: str = "") -> Answer:
        fields = {"community": str(self.world.gh.pk), "kind": "complaint", "key": uuid4().hex}
        return self.send(self.client, "/say/", {**fields, "words": words, "name": name})


class SignedIn(Web):
    """A resident who is signed in by card, so the name is already known."""

    has_name = False

    def prepare(self) -> None:
        self.client = Client()
        person = self.world.wang
        kind = Login.Kind.RESIDENT
        login = Login.objects.create(username="wang", kind=kind, person=person, created_at=NOON, password="!")
        self.client.force_login(login)


class UnitSays(Door):
    """A unit of the territory speaks up."""

    module = "apps.voice.desk.units"
    channel = Channel.WEB
    bound = "mulin.apps.voice.views.rate_limit.DAILY_LIMIT"
    has_name = False

    def prepare(self) -> None:
        self.client = signed_in("unit-gh-property", None, self.world.gh)

    def say(self, words: str, name: str = "") -> Answer:
        return self.send(self.client, "/unit/say/", {"text": words, "key": uuid4().hex})


class FreeWords(Door):
    """A comment in a survey's answer, which becomes a voice with its author's consent."""

    module = "apps.surveys.actions.answers"
    channel = Channel.SURVEY
    longest = "2000"

    def prepare(self) -> None:
        surveys.create_households(12)
        self.survey = surveys.open_street_survey(self.world, total=24, named=True)
        Survey.objects.update(closes_on=timezone.localdate() + timedelta(days=3))
        codes_and_paths = zip(surveys.list_invitation_codes(self.survey), self.paths(), strict=True)
        self.codes = [code for code, path in codes_and_paths if "/GH/" in path]
        self.worker = signed_in("gh-worker", "worker", self.world.gh)

    def paths(self) -> list[str]:
        return list(self.survey.invitations.order_by("pk").values_list("place_path", flat=True))

    def say(self, words: str, name: str = "") -> Answer:
        number = self.survey.thread.number
        fields = {"code": self.codes.pop(), "age": "2", "q1": "1", "q7": words, "name": name, "key": uuid4().hex}
        survey_answer = self.send(Client(), f"/survey/{number}/answer/", fields)
        if survey_answer.taken:
            comment = SurveyWords.objects.latest("pk")
            conversion_fields = {"words": str(comment.pk), "agreed": "yes", "key": uuid4().hex}
            return self.send(self.worker, f"/desk/survey/{number}/words/", conversion_fields)
        return survey_answer


class FreeWordsAtHome(FreeWords):
    """The same at home: the resident ticks that a reply is wanted, and gets a slip at once."""

    def say(self, words: str, name: str = "") -> Answer:
        number = self.survey.thread.number
        fields = {"code": self.codes.pop(), "age": "2", "q1": "1", "q7": words, "name": name, "reply": "on"}
        return self.send(Client(), f"/survey/{number}/answer/", {**fields, "key": uuid4().hex})


class FromFile(Door):
    """A file of messages; what cannot come in is handed back in a file."""

    module = "apps.voice.imports.voices"
    channel = Channel.IMPORT
    asks_back = False

    def prepare(self) -> None:
        self.lines = 0

    def say(self, words: str, name: str = "") -> Answer:
        path = self.folder / "in.csv"
        rejects_path = self.folder / "back.csv"
        self.lines += 1
        with path.open("w", encoding="utf-8", errors="ignore", newline="") as file:
            csv.writer(file).writerows([["编号", "用户", "内容"], [self.lines, name, words]])

        outcome = message_import.import_messages_file(
            path, place=self.world.gh, by=SYSTEM, now=timezone.now(), chosen={}, dry=False
        )
        message_import.write_rejects_file(rejects_path, outcome)
        return Answer(outcome.new == 1, rejects_path.read_text("utf-8-sig"))


class Program(Door):
    """GeoReport v2. Refused words are not repeated in the reply, since the sending program still has them."""

    module = "apps.voice.actions.open311_intake"
    channel = Channel.OPEN311
    asks_back = False
    bound = "mulin.apps.voice.views.open311.endpoints.POSTS_PER_MINUTE"
    refused = "请求过于频繁"
    gives_back = False

    def prepare(self) -> None:
        Place.objects.filter(pk=self.world.street.pk).update(shape=build_square(121.1, 31.1, 0.04))
        Place.objects.filter(pk=self.world.gh.pk).update(shape=build_square(121.1, 31.1, 0.01))
        self.key = create_api_token(ApiKey.Scope.POST)
        self.posts = 0

    def say(self, words: str, name: str = "") -> Answer:
        self.posts += 1  # identical posts would count as one voice, so each gets its own device id
        fields = {"api_key": self.key, "service_code": "clean", "description": words, "device_id": str(self.posts)}
        return self.send(Client(), "/open311/v2/requests.json", {**fields, "first_name": name, **INSIDE})

    def read(self, answer: HttpResponse) -> Answer:
        return Answer(answer.status_code == 201, answer.content.decode())


class OfficialAccount(Door):
    """Messages to the official account, each long after the one before."""

    module = "apps.voice.wechat.receiving"
    channel = Channel.ACCOUNT
    bound = "mulin.apps.voice.wechat.receiving.DAILY_LIMIT"
    has_name = gives_back = False

    def prepare(self) -> None:
        self.phone = fake_wechat.Phone()
        Wish.objects.create(person=self.world.wang, way="wechat", address=self.phone.openid, set_at=NOON)

    def say(self, words: str, name: str = "") -> Answer:
        WeChatMessage.objects.update(at=timezone.now() - timedelta(hours=1))
        with override_settings(MULIN_WECHAT="official", MULIN_GATEWAYS=fake_wechat.SETTINGS):
            reply = self.phone.write(words)
        return Answer(reply.startswith("已收到"), reply)


DOORS: tuple[type[Door], ...] = (
    Line, Inspection, Phone, Visit, Talk, Box, Stack, TypedForm, Diary, Web, SignedIn, UnitSays, FreeWords,
    FreeWordsAtHome, FromFile, Program, HotlineTicket, ChatGroup, PastedChat, OfficialAccount,
)  # fmt: skip


def find_recording_modules(source: Path) -> set[str]:
    """The modules that record a voice, except those of demo and bench."""
    modules = set()
    for path in source.rglob("*.py"):
        relative_path = path.relative_to(source)
        is_demo_or_bench = "demo" in relative_path.parts or "bench" in relative_path.parts
        if CALLS.search(path.read_text("utf-8")) and not is_demo_or_bench:
            modules.add(".".join(relative_path.with_suffix("").parts))
    return modules
