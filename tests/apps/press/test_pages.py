"""What readers and writers find on the pages."""

from __future__ import annotations

import io
import xml.etree.ElementTree as ET

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from PIL import Image

from mulin.apps.press.actions import photos
from mulin.apps.press.models import Article, Photo
from mulin.core.people.models import Consent
from tests.apps.press.test_articles import publish_article
from tests.browsers import signed_in
from tests.pages import samples_press
from tests.queries import no_query_per_row
from tests.staff_pages import read_filled_button
from tests.world import World, build_jpeg


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def office(world: World) -> Client:
    return signed_in("office-1", "office", world.street)


def get_article_url(name: str, article: Article, *url_args: object) -> str:
    return reverse(f"press:{name}", args=[article.thread.number, *url_args])


ARTICLE_FORM = {
    "kind": "story",
    "title": "楼道灯亮了",
    "text": "三幢的灯换好了。\n【引语】我敢下楼了。——王奶奶",
    "place": "BG/GH/",
}


def test_from_the_first_line_to_the_reader_without_a_script(worker: Client, office: Client) -> None:
    assert worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"}).status_code == 302

    article = Article.objects.get()
    assert (
        worker.post(get_article_url("write", article), {**ARTICLE_FORM, "based_on": 1, "send": "1"}).status_code == 302
    )
    assert Client().get(get_article_url("article", article)).status_code == 404
    assert office.post(get_article_url("act", article, "publish")).status_code == 302

    page = Client().get(get_article_url("article", article)).content.decode()
    assert "我敢下楼了。" in page
    assert "王奶奶" in page
    assert 'property="og:title" content="楼道灯亮了"' in page

    feed = ET.fromstring(Client().get("/news/feed.atom?place=BG/GH/").content)  # noqa: S314 - our own feed
    assert [title.text for title in feed.iter("{http://www.w3.org/2005/Atom}title")][1:] == ["楼道灯亮了"]


def test_the_second_editor_sees_what_the_first_wrote(worker: Client, office: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()
    office.post(get_article_url("write", article), {**ARTICLE_FORM, "text": "三幢的灯昨天换好了。", "based_on": 1})
    response = worker.post(
        get_article_url("write", article), {**ARTICLE_FORM, "text": "三幢的灯前天换好了。", "based_on": 1}
    )
    page = response.content.decode()

    assert response.status_code == 422
    assert "三幢的灯前天换好了。</textarea>" in page
    assert "<ins>三幢的灯昨天换好了。</ins>" in page
    assert "data-draft-given" in page, "what the device kept would say again that it was typed over the first version"
    assert 'name="based_on" value="2"' in page
    assert (
        worker.post(
            get_article_url("write", article), {**ARTICLE_FORM, "text": "前天换好了。", "based_on": 2}
        ).status_code
        == 302
    )


def test_nine_thousand_characters_and_rare_ones_are_kept_whole(worker: Client, office: Client) -> None:
    text = "\n".join(["𠮷家巷的𣑊树下，大家坐着说话。" * 10] * 60)
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a", "text": text})
    article = Article.objects.get()
    worker.post(get_article_url("write", article), {**ARTICLE_FORM, "text": text, "based_on": 1, "send": "1"})
    office.post(get_article_url("act", article, "publish"))

    assert Client().get(get_article_url("article", article)).content.decode().count("𠮷家巷的𣑊树") >= 600

    response = worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "b", "text": "长" * 40_000})
    assert response.status_code == 422
    assert "This field" not in response.content.decode()


def post_photo(worker: Client, article: Article, data: bytes, **overrides: str) -> str:
    file = io.BytesIO(data)
    file.name = "x.jpg"
    form_values = {"file": file, "alt": "一盏灯", "credit": "李敏", "people": "nobody", **overrides}
    response = worker.post(get_article_url("photo", article), form_values)
    return "" if response.status_code == 302 else response.content.decode()


def test_photos_are_kept_or_refused_in_words(worker: Client, world: World) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()
    huge_images = {kind: io.BytesIO() for kind in ("PNG", "JPEG")}
    for kind, file in huge_images.items():
        Image.new("L", (12_000, 9_000)).save(file, kind)

    assert "照片过大" in post_photo(worker, article, huge_images["PNG"].getvalue())
    assert not post_photo(worker, article, huge_images["JPEG"].getvalue())
    assert (Photo.objects.get().file.width, Photo.objects.get().file.height) == (2000, 1500)

    Photo.objects.all().delete()
    assert "无法打开" in post_photo(worker, article, build_jpeg()[:300])
    assert "未找到" in post_photo(worker, article, build_jpeg(), people="agreed", shown="没有这个人")
    assert "须经所有人同意" in post_photo(worker, article, build_jpeg(), shown="王桂芳 3-201")
    assert not Photo.objects.exists()
    assert not post_photo(worker, article, build_jpeg(), people="agreed", shown="王桂芳 3-201、李志强")
    assert Consent.objects.filter(purpose="photo", subject=article.thread.number).count() == 2


def test_click_on_the_photo_sets_its_focus(worker: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()

    assert not post_photo(worker, article, build_jpeg(size=(800, 400)))

    details = {"alt": "两盏灯", "credit": "李敏"}
    assert (
        worker.post(get_article_url("cut", article, 1), {**details, "at216.x": "43", "at216.y": "86"}).status_code
        == 302
    )
    assert Photo.objects.get().kept == "cut-photo cut-x-2 cut-y-8"
    assert (
        worker.post(get_article_url("cut", article, 1), {**details, "at216.x": "0", "at216.y": "0"}).status_code == 302
    )
    assert Photo.objects.get().kept == "cut-photo cut-x-2 cut-y-8"
    assert worker.post(get_article_url("cut", article, 1), {**details, "spot": "85-15"}).status_code == 302
    assert (Photo.objects.get().focus_x, Photo.objects.get().alt) == (85, "两盏灯")
    assert worker.post(get_article_url("cut", article, 1), {**details, "alt": " "}).status_code == 422


def test_no_page_sends_a_query_per_row(world: World, office: Client) -> None:
    samples_press.create_articles_in_every_state()
    article = Article.objects.get(title=samples_press.LIGHT)
    public_paths = ["/", "/news/", "/news/?place=BG/GH/", "/news/board/", get_article_url("article", article)]
    for path in public_paths:
        with no_query_per_row():
            assert Client().get(path).status_code == 200

    for title in ("重阳节一起包饺子", "科普大学开课了", samples_press.LIGHT):
        other_article = Article.objects.get(title=title)
        with no_query_per_row():
            assert office.get(get_article_url("write", other_article)).status_code == 200


def test_withdrawn_article_shows_only_the_reason(world: World) -> None:
    samples_press.create_articles_in_every_state()
    response = Client().get(get_article_url("article", Article.objects.get(title="写错了的一篇")))

    assert response.status_code == 410
    assert "重写了一篇" in response.content.decode()
    assert "写错了的一篇" not in response.content.decode()


def test_a_figure_is_counted_when_it_is_read(world: World) -> None:
    article = publish_article(world)
    page = (
        Client()
        .get(f"/figures/meetings/?place={article.place_path}&since=2026-03-01&until=2026-03-31")
        .content.decode()
    )

    assert "<b>0</b>" in page
    assert Client().get("/figures/meetings/?place=BG/GH/3/&since=2026-03-01&until=2026-03-31").status_code == 404
    assert Client().get("/figures/stars/?place=BG/GH/&since=2026-03-01&until=2026-03-31").status_code == 404


def test_the_filled_button_follows_an_article_from_draft_to_publication(worker: Client, office: Client) -> None:
    def read_next_steps() -> list[str]:
        buttons = [
            read_filled_button(client.get(get_article_url("write", article)).text) for client in (worker, office)
        ]
        return [button[0] if button else "" for button in buttons]

    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()
    assert read_next_steps() == ["提交审核", "提交审核"]

    worker.post(get_article_url("write", article), {"do": "send"})
    assert read_next_steps() == ["", "审核发布"]
    assert worker.post(get_article_url("write", article), {"do": "publish"}).status_code == 404

    office.post(get_article_url("write", article), {"do": "back", "note": "写上是哪一天"})
    assert read_next_steps() == ["编辑稿件", "编辑稿件"]
    assert "写上是哪一天" in worker.get(get_article_url("write", article), {"do": "edit"}).text

    worker.post(get_article_url("write", article), {**ARTICLE_FORM, "text": "昨天换好了。", "based_on": 1, "send": "1"})
    assert "昨天换好了。" in office.get(get_article_url("write", article), {"do": "publish"}).text

    office.post(get_article_url("write", article), {"do": "publish"})
    titles = [event.title for event in office.get(get_article_url("write", article)).context["history"]()]
    assert titles == ["发布", "审核通过", "提交审核", "保存第 2 稿", "退回修改", "提交审核", "保存第 1 稿"]


def test_who_added_a_photo_is_not_offered_to_publish(worker: Client, office: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()
    worker.post(get_article_url("write", article), {"do": "send"})
    response = office.get(get_article_url("write", article))

    assert "do=publish" in response.text

    photo_details = photos.PhotoDetails("灯", "李敏")
    office_viewer = response.wsgi_request.viewer
    photos.add_article_photo(
        uuid=article.uuid, data=build_jpeg(), taken=photo_details, by=office_viewer, now=timezone.now()
    )
    assert "do=publish" not in office.get(get_article_url("write", article)).text
