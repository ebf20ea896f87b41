"""What needs a resident's consent: words on the public page, and the phone number for calls."""

from __future__ import annotations

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import intake, linking, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.matters import list_public_quotes
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.core.access.models import Look
from mulin.core.gate import Viewer
from mulin.core.people import actions as people
from mulin.core.people.models import Person
from mulin.core.records import checks, fragment_cache
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.reports.briefs import create_matter, deliver_matter
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, build_world

pytestmark = pytest.mark.django_db
WORDS = "灯坏了三天了"


@pytest.fixture
def world() -> World:
    return build_world()


def record_voice(world: World, speaker: Person, *, public: bool) -> Voice:
    return intake.record_voice(
        by=world.worker,
        now=timezone.now(),
        words=WORDS,
        channel="counter",
        place=world.door,
        speaker=Speaker(person=speaker),
        words_public=public,
    ).voice


def open_matter_and_list_quotes(world: World, voice: Voice) -> list[str]:
    matter = matters.open_matter(
        number=voice.thread.number,
        title="楼道灯",
        description="坏了",
        category="shared",
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=timezone.now(),
    )
    return [quote.text for quote in list_public_quotes(matter)]


def test_consent_given_on_the_slip_is_withdrawn_by_its_number_once(world: World) -> None:
    voice = record_voice(world, world.wang, public=True)
    worker = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/people/{world.wang.uuid}/withdraw/"
    typed = {"purpose": "words", "subject": voice.thread.number}

    assert f"已撤回编号 {voice.thread.number} 的授权" in worker.post(url, typed, follow=True).text
    assert not Voice.objects.get().words_public
    assert world.wang.consents.get().withdrawn_at is not None

    assert "未撤回任何授权" in worker.post(url, typed, follow=True).text


def test_public_words_are_removed_when_consent_is_withdrawn_at_the_counter(world: World) -> None:
    voice = record_voice(world, world.wang, public=True)
    other_voice = record_voice(world, world.li, public=True)

    quotes = open_matter_and_list_quotes(world, voice)
    assert quotes == [WORDS]

    people.withdraw_consent(person=world.wang, purpose="words", by=world.worker, now=timezone.now())
    assert not list_public_quotes(voice.links.get().matter)

    entry = Entry.objects.get(verb="consent_withdrawn")
    assert (entry.thread, entry.on_behalf_of) == (voice.thread, str(world.wang.uuid))

    other_voice.refresh_from_db()
    assert other_voice.words_public, "somebody else's yes stands"
    assert not list(checks.run_integrity_checks())


def test_withdrawn_words_leave_a_cached_page_at_once(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    voice = record_voice(world, world.wang, public=True)
    open_matter_and_list_quotes(world, voice)
    url = f"/t/{voice.thread.number}/"

    first_page = Client().get(url).content.decode()
    cached_page = Client().get(url).content.decode()
    assert WORDS in first_page
    assert WORDS in cached_page

    people.withdraw_consent(person=world.wang, purpose="words", by=world.worker, now=timezone.now())
    assert WORDS not in Client().get(url).content.decode()


def test_withdrawing_consent_for_one_voice_leaves_the_others_public(world: World) -> None:
    first_voice = record_voice(world, world.wang, public=True)
    second_voice = record_voice(world, world.wang, public=True)
    people.withdraw_consent(
        person=world.wang, purpose="words", subject=first_voice.thread.number, by=world.worker, now=timezone.now()
    )

    assert list(Voice.objects.filter(words_public=True)) == [second_voice]


def test_withdrawing_another_consent_leaves_the_words_public(world: World) -> None:
    record_voice(world, world.wang, public=True)
    people.withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=timezone.now())
    assert Voice.objects.get().words_public


def test_a_childs_words_are_public_only_with_her_guardian(world: World) -> None:
    now = timezone.now()
    Person.objects.filter(pk=world.wang.pk).update(birth_year=now.year - 10)
    world.wang.refresh_from_db()
    with pytest.raises(Refusal):
        record_voice(world, world.wang, public=True)

    voice = record_voice(world, world.wang, public=False)
    with pytest.raises(Refusal):
        intake.set_voice_publication_consent(number=voice.thread.number, public=True, by=world.worker, now=now)

    day = timezone.localdate()
    delegation = {"principal": world.wang, "delegate": world.li, "purposes": ["words"], "starts_on": day}
    people.create_delegation(**delegation, by=world.worker, now=now)
    people.record_consent(
        person=world.wang, purpose="words", wording="可以", given_by=world.li, by=world.worker, now=now
    )

    updated_voice = intake.set_voice_publication_consent(
        number=voice.thread.number, public=True, by=world.worker, now=timezone.now()
    )
    assert updated_voice.words_public


def test_phone_number_is_hidden_after_contact_consent_is_withdrawn(world: World) -> None:
    voice = record_voice(world, world.wang, public=False)
    worker = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/phone/{voice.thread.number}/"

    response = worker.post(url)
    assert world.wang.phone in response.content.decode()

    people.record_consent(person=world.wang, purpose="contact", wording="可以打", by=world.worker, now=timezone.now())
    response = worker.post(url)
    assert world.wang.phone in response.content.decode()

    people.withdraw_consent(person=world.wang, purpose="contact", by=world.worker, now=timezone.now())
    look_count = Look.objects.count()
    response = worker.post(url, follow=True)
    assert world.wang.phone not in response.content.decode()
    assert "本人已撤回电话联系的授权" in response.content.decode()
    assert Look.objects.count() == look_count


def test_number_of_a_representative_who_withdrew_consent_to_calls_is_hidden(world: World) -> None:
    now = timezone.now()
    world.li.phone = ""
    world.li.save(update_fields=["phone"])
    speaker = Speaker(person=world.li, through=world.wang)
    slip = intake.record_voice(
        by=world.worker, now=now, words=WORDS, channel="counter", place=world.door, speaker=speaker
    )
    worker = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/phone/{slip.voice.thread.number}/"
    assert world.wang.phone in worker.post(url).text

    people.record_consent(person=world.wang, purpose="contact", wording="可以打", by=world.worker, now=now)
    people.withdraw_consent(person=world.wang, purpose="contact", by=world.worker, now=now)

    page = worker.post(url, follow=True).text
    assert world.wang.phone not in page
    assert "王桂芳已撤回电话联系授权" in page

    # The speaker's own number does not depend on the representative's consent.
    world.li.phone = "00000001002"
    world.li.save(update_fields=["phone"])
    assert "00000001002" in worker.post(url).text


def test_worker_can_call_the_speaker_of_a_waiting_voice_and_return_to_it(world: World) -> None:
    voice = record_voice(world, world.wang, public=False)
    worker = signed_in("gh-worker", "worker", world.gh)
    voice_url = f"/desk/voice/{voice.thread.number}/"
    call_form_action = f'action="/desk/phone/{voice.thread.number}/"'

    assert call_form_action in worker.get(voice_url).content.decode()

    page = worker.post(f"/desk/phone/{voice.thread.number}/").content.decode()
    assert f'href="{voice_url}"' in page
    assert "记下评议" not in page, "there is nothing to judge yet"

    anonymous_voice = intake.record_voice(
        by=world.worker, now=timezone.now(), words=WORDS, channel="counter", place=world.door
    ).voice
    assert "/desk/phone/" not in worker.get(f"/desk/voice/{anonymous_voice.thread.number}/").content.decode()


def test_history_on_the_slip_addresses_the_speaker_as_you(world: World) -> None:
    slip = intake.record_voice(by=Viewer(), now=timezone.now(), words=WORDS, channel="web", place=world.door)
    number = slip.voice.thread.number
    intake.add_voice_supplement(number=number, words="在三楼", by=Viewer(slips=frozenset({number})), now=timezone.now())
    intake.add_voice_supplement(number=number, words="三楼半", by=world.worker, now=timezone.now())
    story_lines = [f"{line.who}：{line.what}" for line in build_speaker_page(slip.voice, now=timezone.now()).story]

    assert story_lines[0] == "您：反映了问题，社区已登记"
    assert story_lines[-2] == "您：补充了说明"
    assert story_lines[-1].startswith("您（")
    assert story_lines[-1].endswith("代办）：补充了说明")


def test_correction_page_hides_the_number_after_contact_consent_is_withdrawn(world: World) -> None:
    voice = record_voice(world, world.wang, public=False)
    worker = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/voice/{voice.thread.number}/?do=correct&part=phone"
    assert world.wang.phone in worker.get(url).text

    people.withdraw_consent(person=world.wang, purpose="contact", by=world.worker, now=timezone.now())

    assert world.wang.phone not in worker.get(url).text


def test_pages_show_a_withdrawn_contact_consent_instead_of_the_call_button(world: World) -> None:
    waiting = record_voice(world, world.wang, public=False).thread.number
    number = create_matter(world, "灯不亮", Speaker(person=world.wang))
    deliver_matter(world, number)
    worker = signed_in("gh-colleague", "worker", world.gh)
    urls = [
        reverse("voice:voice_desk", args=[waiting]),
        reverse("voice:matter_desk", args=[number]),
        reverse("voice:judge_desk", args=[number]),
        reverse("voice:calls"),
    ]
    for url in urls:
        assert ">拨打<" in worker.get(url).text, url

    people.withdraw_consent(person=world.wang, purpose="contact", by=world.worker, now=timezone.now())

    for url in urls:
        page = worker.get(url).text
        assert "已撤回电话授权" in page, url
        assert ">拨打<" not in page, url
        assert "请改时间再打" not in page, url
        assert "未联系上或稍后再打" not in page, url


def test_a_call_request_reads_the_consents_of_all_speakers_at_once(world: World) -> None:
    now = timezone.now()
    number = create_matter(world, "灯不亮", Speaker(person=world.wang))
    for index, name in enumerate(("赵一", "钱二", "孙三", "周四")):
        speaker = people.add_person(name=name, phone=f"1380000000{index}", place=world.door, by=world.worker, now=now)
        voice_number = record_voice(world, speaker, public=False).thread.number
        linking.link_voice_to_matter(voice=voice_number, matter=number, reason="同一件", by=world.worker, now=now)
    call = unit_actions.request_call_to_reporting_resident(number=number, text="几点在家", by=world.unit, now=now)
    worker = signed_in("gh-colleague", "worker", world.gh)

    with no_query_per_row():
        page = worker.get(reverse("voice:call_done", args=[call.pk])).text

    assert page.count(">拨打<") == 5
