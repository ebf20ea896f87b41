"""Taking down as staff do it, and what a passer-by can still find afterwards.

`open_named_matter` opens a matter titled "四楼的{NAME}反映麻将声" and described as "{NAME}说夜里睡不着".
Its page quotes the report of `world.wang`, "我是{NAME}，楼上那个混蛋半夜打麻将", in which 混蛋 is an insult.
`world.worker` works for the community 桂花新村社区, and `world.clerk` for the office of the sub-district 百果街道.
"""

from __future__ import annotations

import re
from collections import Counter
from datetime import timedelta
from urllib.parse import urldefrag, urljoin, urlsplit

import lxml.html
import pytest
from django.test import Client
from django.urls import Resolver404, resolve
from django.utils import timezone

from mulin.apps.culture.models import Activity
from mulin.apps.press.actions import article_review, articles, photos
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.models import Photo as ArticlePhoto
from mulin.apps.press.rules.blocks import Paragraph, Picture
from mulin.apps.voice.actions import intake, matters, reminders, unit_actions
from mulin.apps.voice.actions.finishing import finish_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.core.meetings import actions as meetings
from mulin.core.notifications.models import Notification
from mulin.core.people.changes.erasure import erase_person
from mulin.core.records import checks, tasks
from mulin.core.records.models import Attachment, Entry, EntryMask, Sealed, Thread
from mulin.core.refusals import Changed, Refusal
from mulin.core.takedowns import actions
from mulin.core.takedowns.models import Ground, Takedown
from tests.apps.culture.activity_setup import Class
from tests.apps.deliberation import parking_story as parking
from tests.apps.press.test_articles import publish_article
from tests.browsers import signed_in
from tests.core.takedowns.matter_setup import NAME, PHONE, open_named_matter
from tests.world import World, _create_viewer, build_jpeg, build_world

PAGES_PER_VIEW = 2
SKIPPED_ADDRESS = re.compile(r"pdf|\.png|^/(photo|size|language|gallery|in|map)/")
UNLINKED_ADDRESSES = (
    "/news.atom",
    "/news/feed.atom",
    "/calendar.ics",
    "/sitemap.xml",
    "/api/v1/matters",
    "/api/v1/matters.csv",
    "/api/v1/meetings",
    "/api/v1/register?limit=100",
    "/open311/v2/requests.json",
)


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def list_findings() -> list[str]:
    return [f"{finding.where}: {finding.what}" for finding in checks.run_integrity_checks()]


def take_down_words(world: World, number: str, *words: str, **options: object) -> Takedown:
    options = {"ground": Ground.PERSONAL_DATA, "by": world.worker} | options
    return actions.take_down(number=number, words=words, now=timezone.now(), **options)


def restore_takedown(world: World, takedown: Takedown) -> None:
    actions.restore_taken_down(takedown_id=takedown.pk, by=world.clerk, now=timezone.now())


def read_matter_page(number: str) -> str:
    return Client().get(f"/t/{number}/").text


def edit_matter(world: World, number: str, **changes: str) -> None:
    matter = Matter.objects.get(thread__number=number)
    wording = {"title": matter.title, "description": matter.description} | changes
    matters.edit_matter_text(number=number, based_on=matter.version, by=world.worker, now=timezone.now(), **wording)


def finish_with_note(world: World, number: str, text: str) -> None:
    finish_matter(
        number=number, text=text, photos=[unit_actions.Photo(build_jpeg())], by=world.worker, now=timezone.now()
    )


def list_linked_addresses(html: str, page_address: str) -> list[str]:
    """Return the page's links within the site, without their fragments."""
    links = lxml.html.fromstring(html).xpath("//a/@href")
    return [urldefrag(urljoin(page_address, link)).url for link in links if link.startswith("/")]


def crawl_public_texts(starts: list[str]) -> dict[str, str]:
    """Return the text of every address that a passer-by reaches, a few of each view; PDFs and pictures left out."""
    client = Client()
    queue = list(starts)
    visits: Counter[str] = Counter()
    texts: dict[str, str] = {}
    for address in queue:  # it grows as links are found
        try:
            view = resolve(urlsplit(address).path).view_name
        except Resolver404:
            continue

        if address in texts or SKIPPED_ADDRESS.search(address):
            continue
        # A starting address is opened however many pages of its view were seen.
        if visits[view] >= PAGES_PER_VIEW and address not in starts:
            continue

        visits[view] += 1
        response = client.get(address)
        # A calendar file folds long lines, which could split a name.
        text = response.getvalue().decode(errors="ignore").replace("\r\n ", "")
        texts[address] = text
        if text and response["Content-Type"].startswith("text/html"):
            queue += list_linked_addresses(text, address)
    return texts


def test_words_taken_down_in_five_apps_are_at_no_public_address(world: World) -> None:
    # Words are put into a matter, an article, a council's minutes, its resolution, and an activity.
    now = timezone.now()
    matter_number = open_named_matter(world)
    edit_matter(world, matter_number, where=f"{NAME}家门口")
    finish_with_note(world, matter_number, f"已联系{NAME}，电话{PHONE}")
    article_content = ArticleContent(f"{NAME}家的灯", (Paragraph(f"{NAME}说灯亮了。"),))
    article_number = publish_article(world, article_content).thread.number

    # In `hold_debate` the council passes a resolution with the text 划出四十个车位，消防通道一律不停车。
    # `story.council` and `story.resolution` are register numbers.
    story = parking.begin_story(
        place=world.gh, committee=world.committee, unit=world.property, start=now.replace(hour=11) - timedelta(days=20)
    )
    parking.hold_talk(story, world.wang)
    parking.open_council(story)
    parking.hold_debate(story)
    parking.assign_duties(story, (now - timedelta(days=3)).date())
    meetings.post_minutes(number=story.council, text=f"{NAME}在会上说，消防通道不能停车。", by=story.keeper, now=now)

    Class(world.gh, seats=2)  # creates the activity 手机课
    activity_number = Activity.objects.get().number

    words_by_number = {
        matter_number: [NAME, PHONE],
        article_number: [NAME],
        story.council: [NAME, "一律不停车"],
        activity_number: ["手机课"],
    }
    markers = [NAME, PHONE, "一律不停车", "手机课"]
    starts = [
        *UNLINKED_ADDRESSES,
        *(f"/post/{number}/" for number in [*words_by_number, story.resolution]),
        f"/t/{matter_number}/",
        f"/t/{matter_number}/large/",
        f"/api/v1/matters/{matter_number}",
        f"/api/v1/meetings/{story.council}",
    ]

    # At first the words are public.
    text_before = "".join(Client().get(address).getvalue().decode() for address in starts)
    assert [marker for marker in markers if marker not in text_before] == []
    entries_before = list(Entry.objects.order_by("seq").values_list("payload", "hash"))

    # Taken down, they are nowhere, and the register's entries are as they were.
    takedowns = [take_down_words(world, number, *words) for number, words in words_by_number.items()]

    pages = crawl_public_texts(["/", *starts])
    assert len(pages) > 40
    for address, text in pages.items():
        for marker in markers:
            assert marker not in text, address
    assert matter_number not in Client().get("/search/", {"q": NAME}).text
    assert article_number not in Client().get("/search/", {"q": NAME}).text
    assert not [text for text in Notification.objects.values_list("text", flat=True) if NAME in text]
    entries_after = list(Entry.objects.order_by("seq").values_list("payload", "hash"))
    assert entries_after[: len(entries_before)] == entries_before
    assert list_findings() == []

    # Restored, they are back.
    for takedown in takedowns:
        restore_takedown(world, takedown)

    assert f"已联系{NAME}，电话{PHONE}" in read_matter_page(matter_number)
    assert not EntryMask.objects.exists()
    assert list_findings() == []


@pytest.mark.main_path("basics")
def test_a_worker_hides_a_note_and_its_photo_from_the_record(world: World) -> None:
    number = open_named_matter(world, title="夜间麻将声")
    finish_with_note(world, number, f"已上门，电话{PHONE}")
    picture = Attachment.objects.get(audience="public")
    worker = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/takedown/{number}/"
    assert f'href="{address}"' in worker.get(f"/desk/matter/{number}/").text
    assert f'href="{address}"' in worker.get(f"/t/{number}/").text
    assert address not in read_matter_page(number)

    page = lxml.html.fromstring(worker.get(address).text)
    form_data = {
        "texts": page.xpath(f"//label[contains(., '{PHONE}')]/input/@value"),
        "photos": [str(picture.uuid)],
        "ground": "personal_data",
        "key": "once",
    }

    for _press in range(2):
        response = worker.post(address, form_data)
        assert response.status_code == 302

    takedown = Takedown.objects.get()
    public_page = read_matter_page(number)
    assert PHONE not in public_page
    assert "已上门" not in public_page
    assert str(picture.uuid) not in public_page
    assert "说办完了" in public_page
    assert "桂花新村社区隐去了部分文字和照片：涉及个人信息。" in public_page
    assert f"桂花新村社区隐去了 {number} 的部分文字和照片：涉及个人信息" in Client().get("/register/").text
    assert Client().get(f"/photo/{picture.uuid}/").status_code == 404
    assert f"已上门，电话{PHONE}" in worker.get(address).text

    worker.post(address, {"do": "restore", "takedown": takedown.pk})

    assert PHONE in read_matter_page(number)
    assert "隐去了" not in read_matter_page(number)
    assert Client().get(f"/photo/{picture.uuid}/").status_code == 200


def test_later_actions_do_not_bring_the_words_back(world: World) -> None:
    number = open_named_matter(world)
    old_version = Matter.objects.get().version
    takedown = take_down_words(world, number, NAME)

    with pytest.raises(Changed):
        matters.edit_matter_text(
            number=number, title=NAME, description=NAME, based_on=old_version, by=world.worker, now=timezone.now()
        )
    edit_matter(world, number, description="夜里睡不着")
    finish_with_note(world, number, "已劝阻")

    assert NAME not in read_matter_page(number)
    assert Thread.objects.get(number=number).title == f"四楼的〔已隐去{takedown.pk}〕反映麻将声"
    assert list_findings() == []

    restore_takedown(world, takedown)

    matter = Matter.objects.get()
    assert (matter.title, matter.description) == (f"四楼的{NAME}反映麻将声", "夜里睡不着")
    assert list_findings() == []


def test_a_corrected_title_is_not_shown_in_the_history(world: World) -> None:
    number = open_named_matter(world, title="四楼的甲某某举报")
    unit_actions.report_matter_progress(number=number, text="已上门", by=world.worker, now=timezone.now())
    edit_matter(world, number, title="四楼的乙某某举报", description="乙某某说的", where="乙某某家")
    edit_matter(world, number, title="夜间麻将声扰民", description="夜里吵", where="四楼")

    for address in (f"/t/{number}/", f"/t/{number}/large/", f"/api/v1/matters/{number}"):
        text = Client().get(address).text
        assert "某某" not in text
        assert "已修改标题和说明" in text

    messages = str(list(Notification.objects.values_list("text", "short")))
    assert "某某" not in messages
    assert "夜间麻将声扰民" in messages

    worker = signed_in("gh-worker", "worker", world.gh)
    assert "四楼的甲某某举报" in worker.get(f"/desk/takedown/{number}/").text


def test_a_full_title_still_fits_its_column(world: World) -> None:
    number = open_named_matter(world, title="吵" * 57 + NAME)  # the column's 60 characters

    takedown = take_down_words(world, number, NAME)

    assert len(Matter.objects.get().title) <= 60
    assert list_findings() == []
    restore_takedown(world, takedown)
    assert Matter.objects.get().title == "吵" * 57 + NAME


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        ("菊", "至少输入两个字"),  # too short
        ("12月3日前", "日期、数量"),
        ("12", "日期、数量"),
        # Only the matter's own stored texts are searched, so these two are "not found".
        ("解决了", "未找到“解决了”"),  # "solved", which is Mulin's own wording
        ("桂花新村物业", "未找到“桂花"),  # the name of the unit that handles the matter
    ],
)
def test_dates_counts_and_generated_text_cannot_be_hidden(world: World, words: str, reason: str) -> None:
    number = open_named_matter(world, title="12月3日前修好")

    with pytest.raises(Refusal, match=reason):
        take_down_words(world, number, words)


def test_a_decision_cannot_be_hidden_as_a_whole(world: World) -> None:
    """At least half of a decision's characters must stay visible, however many take-downs there are."""
    start = timezone.now().replace(hour=11) - timedelta(days=20)
    story = parking.begin_story(place=world.gh, committee=world.committee, unit=world.property, start=start)
    parking.hold_talk(story, world.wang)
    parking.open_council(story)
    parking.hold_debate(story)

    with pytest.raises(Refusal, match="不能整段隐去"):
        take_down_words(world, story.resolution, whole_texts=["划出四十个车位，消防通道一律不停车。"])

    # The decision has 18 characters. Hiding 6 leaves 12, but hiding 5 more would leave only 7.
    take_down_words(world, story.resolution, "消防通道一律")
    with pytest.raises(Refusal, match="不能整段隐去"):
        take_down_words(world, story.resolution, "不停车", "划出")
    # The figure that was decided cannot be hidden either.
    with pytest.raises(Refusal, match="日期、数量或结论"):
        take_down_words(world, story.resolution, "四十")


def test_only_the_office_may_hide_abuse_in_a_matter_that_the_community_handles(world: World) -> None:
    # As no unit is asked, the matter stays with the community's committee, which is then not impartial.
    number = open_named_matter(world, asks_unit=False)
    secretary = _create_viewer("gh-secretary", "secretary", world.gh, None)

    with pytest.raises(Refusal, match="请联系街道办处理"):
        take_down_words(world, number, "混蛋", ground=Ground.ABUSE, by=secretary)
    take_down_words(world, number, "混蛋", ground=Ground.ABUSE, by=world.clerk)

    assert "百果街道隐去了部分文字：有辱骂或人身攻击。" in read_matter_page(number)


def test_the_later_of_two_take_downs_of_one_text_is_restored_first(world: World) -> None:
    number = open_named_matter(world)
    first_takedown = take_down_words(world, number, NAME)
    second_takedown = take_down_words(world, number, whole_texts=[Matter.objects.get().title])

    with pytest.raises(Refusal, match=f"先恢复第 {second_takedown.pk} 号"):
        restore_takedown(world, first_takedown)
    restore_takedown(world, second_takedown)
    restore_takedown(world, first_takedown)

    assert Matter.objects.get().title == f"四楼的{NAME}反映麻将声"


def test_quoted_words_come_back_after_consent_was_withdrawn(world: World) -> None:
    number = open_named_matter(world)
    takedown = take_down_words(world, number, NAME)
    Voice.objects.update(words_public=False)

    restore_takedown(world, takedown)

    assert Voice.objects.get().words.text == f"我是{NAME}，楼上那个混蛋半夜打麻将"
    assert list_findings() == []


def test_an_article_corrected_from_an_older_form_keeps_the_words_hidden(world: World) -> None:
    article = publish_article(world, ArticleContent(f"{NAME}家的灯", (Paragraph(f"{NAME}说灯亮了。"),)))
    take_down_words(world, article.thread.number, NAME)

    corrected_content = ArticleContent(f"{NAME}家的灯", (Paragraph(f"{NAME}说两盏灯都亮了。"),))
    articles.correct_article(
        uuid=article.uuid,
        said=corrected_content,
        correction="是两盏",
        based_on=article.version,
        by=world.clerk,
        now=timezone.now(),
    )

    page = Client().get(f"/news/{article.thread.number}/").text
    assert NAME not in page
    assert "两盏灯都亮了" in page
    assert list_findings() == []


def test_an_article_is_shown_without_its_hidden_photo(world: World) -> None:
    now = timezone.now()
    content = ArticleContent("楼道灯亮了", (Picture(1, "笑得真开心"), Paragraph("昨天换好了。")))
    article = articles.create_article(said=content, place=world.gh, by=world.worker, now=now)
    details = PhotoDetails(alt="楼道", credit="李敏", people=ArticlePhoto.People.AGREED, shown=[world.wang])
    photos.add_article_photo(
        uuid=article.uuid, data=build_jpeg("red", (900, 600)), taken=details, by=world.worker, now=now
    )
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=now)
    article_review.approve_article(uuid=article.uuid, by=world.clerk, now=now)
    photo_uuid = str(Attachment.objects.get().uuid)
    addresses = ("/news/", f"/news/{article.thread.number}/")
    for address in addresses:
        assert photo_uuid in Client().get(address).text

    take_down_words(world, article.thread.number, photos=[photo_uuid])

    for address in addresses:
        assert photo_uuid not in Client().get(address).text


@pytest.mark.parametrize("erased", ["words", "person"])
def test_an_erasure_makes_a_task_that_ends_on_the_page(world: World, erased: str) -> None:
    number = open_named_matter(world)
    takedown = take_down_words(world, number, "混蛋")
    now = timezone.now()

    if erased == "words":
        intake.withdraw_voice(number=number, forget=True, by=world.worker, now=now)
    else:
        erase_person(person=world.wang, by=world.clerk, now=now)

    assert not Sealed.objects.filter(text__contains="混蛋").exists()
    with pytest.raises(Refusal, match="无法恢复"):
        restore_takedown(world, takedown)
    assert list_findings() == []
    assert tasks.list_open_tasks(world.stranger, now=now, only="takedown.review") == []

    (task,) = tasks.list_open_tasks(world.worker, now=now, only="takedown.review")
    worker = signed_in("gh-worker", "worker", world.gh)
    assert "核查完毕" in worker.get(task.url).text
    worker.post(task.url, {"do": "reviewed"})
    assert tasks.list_open_tasks(world.worker, now=now, only="takedown.review") == []


def test_verify_finds_a_mask_that_was_changed_or_removed(world: World) -> None:
    number = open_named_matter(world)
    take_down_words(world, number, NAME)
    mask = EntryMask.objects.get(entry__verb="opened")

    EntryMask.objects.filter(pk=mask.pk).update(payload=mask.payload.replace("睡不着", "睡得着"))
    assert list_findings() == [f"{number}: 第 {mask.entry.seq} 条显示的内容与隐去记录不一致"]

    mask.delete()
    assert f"#{mask.entry.seq}: 第 {mask.entry.seq} 条隐去的文字重新显示，但没有恢复记录" in list_findings()


@pytest.mark.both_databases
def test_the_units_task_quotes_a_reminder_without_the_words_taken_down(world: World) -> None:
    number = open_named_matter(world, title="麻将声")
    now = timezone.now()
    due = timezone.localdate() + timedelta(days=3)
    reminders.remind_responsible_unit(number=number, text=f"请尽快答复{NAME}", due=due, by=world.clerk, now=now)

    take_down_words(world, number, NAME)

    [text] = [task.text for task in tasks.list_open_tasks(world.unit, now=now) if "请尽快答复" in task.text]
    assert NAME not in text
