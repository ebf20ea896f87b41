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
    created = worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    assert created.status_code == 302

    article = Article.objects.get()
    submitted = worker.post(get_article_url("write", article), {**ARTICLE_FORM, "based_on": 1, "send": "1"})
    assert submitted.status_code == 302
    assert Client().get(get_article_url("article", article)).status_code == 404

    published = office.post(get_article_url("act", article, "publish"))
    assert published.status_code == 302

    page = Client().get(get_article_url("article", article)).content.decode()
    assert "我敢下楼了。" in page
    assert "王奶奶" in page
    assert 'property="og:title" content="楼道灯亮了"' in page

    feed = ET.fromstring(Client().get("/news/feed.atom?place=BG/GH/").content)  # noqa: S314 - our own feed
    _feed_title, *entry_titles = [title.text for title in feed.iter("{http://www.w3.org/2005/Atom}title")]
    assert entry_titles == ["楼道灯亮了"]


def test_the_second_editor_sees_what_the_first_wrote(worker: Client, office: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    write_url = get_article_url("write", Article.objects.get())
    office.post(write_url, {**ARTICLE_FORM, "text": "三幢的灯昨天换好了。", "based_on": 1})

    response = worker.post(write_url, {**ARTICLE_FORM, "text": "三幢的灯前天换好了。", "based_on": 1})
    page = response.content.decode()

    assert response.status_code == 422
    assert "三幢的灯前天换好了。</textarea>" in page
    assert "<ins>三幢的灯昨天换好了。</ins>" in page
    # A script keeps unsent forms in the browser. This attribute stops it from restoring its copy, which would set
    # `based_on`, the revision that was edited, back to 1.
    assert "data-draft-given" in page
    assert 'name="based_on" value="2"' in page

    second_try = worker.post(write_url, {**ARTICLE_FORM, "text": "前天换好了。", "based_on": 2})
    assert second_try.status_code == 302


def test_nine_thousand_characters_and_rare_ones_are_kept_whole(worker: Client, office: Client) -> None:
    text = "\n".join(["𠮷家巷的𣑊树下，大家坐着说话。" * 10] * 60)
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a", "text": text})
    article = Article.objects.get()
    worker.post(get_article_url("write", article), {**ARTICLE_FORM, "text": text, "based_on": 1, "send": "1"})
    office.post(get_article_url("act", article, "publish"))

    page = Client().get(get_article_url("article", article)).content.decode()
    assert page.count("𠮷家巷的𣑊树") >= 600  # 60 lines of 10

    response = worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "b", "text": "长" * 40_000})
    assert response.status_code == 422
    assert "This field" not in response.content.decode()


def post_photo(worker: Client, article: Article, data: bytes, **overrides: str) -> str:
    """Upload a photo; return the page that refuses it, or "" if it is kept."""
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

    # These images have 108 million pixels. The limit is 50 million, but 120 million for a JPEG.
    refusal = post_photo(worker, article, huge_images["PNG"].getvalue())
    assert "照片过大" in refusal

    refusal = post_photo(worker, article, huge_images["JPEG"].getvalue())
    assert not refusal
    kept_file = Photo.objects.get().file
    assert (kept_file.width, kept_file.height) == (2000, 1500)  # the longer edge is reduced to 2000 pixels

    Photo.objects.all().delete()
    truncated_jpeg = build_jpeg()[:300]
    refusal = post_photo(worker, article, truncated_jpeg)
    assert "无法打开" in refusal

    # `shown` names the people on the photo, who must be known residents. `people="agreed"` says that all consented.
    refusal = post_photo(worker, article, build_jpeg(), people="agreed", shown="没有这个人")
    assert "未找到" in refusal

    refusal = post_photo(worker, article, build_jpeg(), shown="王桂芳 3-201")
    assert "须经所有人同意" in refusal
    assert not Photo.objects.exists()

    refusal = post_photo(worker, article, build_jpeg(), people="agreed", shown="王桂芳 3-201、李志强")
    assert not refusal
    assert Consent.objects.filter(purpose="photo", subject=article.thread.number).count() == 2


def test_click_on_the_photo_sets_its_focus(worker: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()

    refusal = post_photo(worker, article, build_jpeg(size=(800, 400)))
    assert not refusal

    cut_url = get_article_url("cut", article, 1)  # of the article's photo number 1
    details = {"alt": "两盏灯", "credit": "李敏"}

    # The photo is an image input named "at216", shown at 216 by 108 pixels. This click lies two tenths from the left
    # and eight from the top. `Photo.kept` gives the CSS classes that keep that point in view when the photo is cropped.
    response = worker.post(cut_url, {**details, "at216.x": "43", "at216.y": "86"})
    assert response.status_code == 302
    assert Photo.objects.get().kept == "cut-photo cut-x-2 cut-y-8"

    # (0, 0) counts as no click and keeps the focus.
    response = worker.post(cut_url, {**details, "at216.x": "0", "at216.y": "0"})
    assert response.status_code == 302
    assert Photo.objects.get().kept == "cut-photo cut-x-2 cut-y-8"

    # A spot is given in per cent from the left and from the top.
    response = worker.post(cut_url, {**details, "spot": "85-15"})
    assert response.status_code == 302
    photo = Photo.objects.get()
    assert (photo.focus_x, photo.alt) == (85, "两盏灯")

    response = worker.post(cut_url, {**details, "alt": " "})
    assert response.status_code == 422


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
    # The samples withdraw this article with the reason 地方写错了，重写了一篇。
    withdrawn_article = Article.objects.get(title="写错了的一篇")

    response = Client().get(get_article_url("article", withdrawn_article))

    assert response.status_code == 410
    assert "重写了一篇" in response.content.decode()
    assert "写错了的一篇" not in response.content.decode()


def test_figure_page_shows_the_count_for_a_community_and_refuses_a_building_or_an_unknown_figure(world: World) -> None:
    march = "since=2026-03-01&until=2026-03-31"

    of_community = Client().get(f"/figures/meetings/?place=BG/GH/&{march}")
    of_building = Client().get(f"/figures/meetings/?place=BG/GH/3/&{march}")
    unknown_figure = Client().get(f"/figures/stars/?place=BG/GH/&{march}")

    assert "<b>0</b>" in of_community.content.decode()  # no meeting has been held
    assert of_building.status_code == 404
    assert unknown_figure.status_code == 404


def test_the_filled_button_follows_an_article_from_draft_to_publication(worker: Client, office: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    write_url = get_article_url("write", Article.objects.get())

    def read_next_step(client: Client) -> str | None:
        button = read_filled_button(client.get(write_url).text)
        if button is None:
            return None
        label, _address = button
        return label

    assert read_next_step(worker) == "提交审核"
    assert read_next_step(office) == "提交审核"

    worker.post(write_url, {"do": "send"})
    assert read_next_step(worker) is None
    assert read_next_step(office) == "审核发布"

    published_by_worker = worker.post(write_url, {"do": "publish"})
    assert published_by_worker.status_code == 404

    office.post(write_url, {"do": "back", "note": "写上是哪一天"})
    assert read_next_step(worker) == "编辑稿件"
    assert read_next_step(office) == "编辑稿件"
    assert "写上是哪一天" in worker.get(write_url, {"do": "edit"}).text

    worker.post(write_url, {**ARTICLE_FORM, "text": "昨天换好了。", "based_on": 1, "send": "1"})
    assert "昨天换好了。" in office.get(write_url, {"do": "publish"}).text

    office.post(write_url, {"do": "publish"})
    list_history = office.get(write_url).context["history"]
    titles = [event.title for event in list_history()]
    assert titles == ["发布", "审核通过", "提交审核", "保存第 2 稿", "退回修改", "提交审核", "保存第 1 稿"]


def test_who_added_a_photo_is_not_offered_to_publish(worker: Client, office: Client) -> None:
    worker.post("/desk/press/new/", {**ARTICLE_FORM, "key": "a"})
    article = Article.objects.get()
    worker.post(get_article_url("write", article), {"do": "send"})
    response = office.get(get_article_url("write", article))

    assert "do=publish" in response.text

    photo_details = photos.PhotoDetails(alt="灯", credit="李敏")
    office_viewer = response.wsgi_request.viewer
    photos.add_article_photo(
        uuid=article.uuid, data=build_jpeg(), taken=photo_details, by=office_viewer, now=timezone.now()
    )
    assert "do=publish" not in office.get(get_article_url("write", article)).text
