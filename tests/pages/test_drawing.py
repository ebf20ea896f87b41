"""标注地图 in a real browser: a whole community by mouse, the keyboard, a lost connection, and no scripts."""

from __future__ import annotations

import io
from collections.abc import Iterator

import pytest
from django.core.cache import cache
from django.test import Client
from PIL import Image, ImageDraw
from playwright.sync_api import Browser, Locator, Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.drawing import find_pixel
from mulin.core.access.models import Login
from mulin.core.places.models import Facility, Kind, MapPicture, Place, WayEdit
from tests.browsers import signed_in
from tests.core.access.sign_in_steps import sign_in
from tests.drawn_map import add_scaled_picture
from tests.mission.installation import SECRETARY, run_jobs, set_up_street
from tests.new_street import list_verify_findings
from tests.pages.test_matter_workflow import read_cookies
from tests.street_map import add_building
from tests.world import build_world

WIDTH, HEIGHT = 1700, 1300  # of the picture; a pixel is a metre
ESTATES = {"桂花园": (520, 510, 18), "金桂苑": (900, 510, 16), "银桂里": (520, 800, 16)}  # left, top, buildings
ESTATE_WIDTH, ESTATE_HEIGHT = 330, 230
FACILITY_COUNTS = (3, 2, 1, 1, 1, 1, 1, 1, 2, 2)  # of the ten needs


def locate_building(estate: str, index: int) -> tuple[int, int]:
    left, top, _count = ESTATES[estate]
    return left + 40 + 50 * (index % 6), top + 45 + 70 * (index // 6)


def build_picture() -> bytes:
    picture = Image.new("RGB", (WIDTH, HEIGHT), "#eef0f2")
    pen = ImageDraw.Draw(picture)
    for estate, (left, top, count) in ESTATES.items():
        pen.rectangle((left, top, left + ESTATE_WIDTH, top + ESTATE_HEIGHT), "#f6f6ee")
        for x, y in (locate_building(estate, index) for index in range(count)):
            pen.rectangle((x - 18, y - 9, x + 18, y + 9), "#cfd3d9")

    content = io.BytesIO()
    picture.save(content, "PNG")
    return content.getvalue()


class Mouse:
    """Clicks on a page, and counts."""

    def __init__(self, page: Page, picture_width: int) -> None:
        self.page = page
        self.picture_width = picture_width
        self.count = 0

    def wait_until_saved(self) -> None:
        expect(self.page.locator(".plot:not([data-state=saving])")).to_be_visible(timeout=60_000)

    def click(self, target: Locator) -> None:
        self.count += 1
        target.click()

    def press(self, name: str) -> None:
        self.click(self.page.locator("main :is(a, button):visible", has_text=name).first)

    def find_pixel(self, x: float, y: float) -> tuple[float, float]:
        box = self.page.locator(".plot__view img").bounding_box()
        scale = box["width"] / self.picture_width
        return box["x"] + x * scale, box["y"] + y * scale

    def click_picture(self, x: float, y: float) -> None:
        self.count += 1
        self.page.mouse.click(*self.find_pixel(x, y))


@pytest.fixture
def open_page(browser: Browser, live_server: LiveServer) -> Iterator:
    """Return a function that opens an address in the session of a test client."""
    cache.clear()
    contexts = []

    def open_page(client: Client, path: str, **options: object) -> Page:
        context = browser.new_context(locale="zh-CN", viewport={"width": 1280, "height": 800}, **options)
        contexts.append(context)
        cookies = read_cookies(client)
        context.add_cookies([{"name": name, "value": cookies[name], "url": live_server.url} for name in cookies])
        page = context.new_page()
        page.goto(live_server.url + path)
        return page

    yield open_page
    for context in contexts:
        context.close()
    cache.clear()


def draw_walls(mouse: Mouse) -> None:
    for estate, (left, top, _count) in ESTATES.items():
        expect(mouse.page.get_by_role("status").filter(has_text="围墙点一圈")).to_contain_text(estate)
        right, bottom = left + ESTATE_WIDTH, top + ESTATE_HEIGHT
        corners = [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)]
        for x, y in [*corners, (left + 160, top), (left + 160, bottom)]:
            mouse.click_picture(x, y)
            mouse.wait_until_saved()
        mouse.press("下一步" if estate == "银桂里" else "门点完了")


def place_facilities(mouse: Mouse) -> None:
    number = 0
    for count in FACILITY_COUNTS:
        if number:
            mouse.press("下一类")
        for _ in range(count):
            mouse.click_picture(150 + 350 * (number % 5), (440, 250, 1150)[number // 5])
            number += 1
        mouse.wait_until_saved()

    expect(mouse.page.get_by_label("名称")).to_be_focused()
    mouse.page.keyboard.type("梧桐路站")  # the next press saves it


def test_a_community_gets_its_circle_and_a_siting_study_in_about_120_clicks(open_page) -> None:
    site = set_up_street(["桂花社区"], [f"{SECRETARY} 书记 桂花社区"])
    homes = [f"{estate}{index + 1}幢101室" for estate, (*_, count) in ESTATES.items() for index in range(count)]
    people = [
        f"{'赵钱孙李周'[index % 5]}{'春夏秋冬梅兰竹菊松柏'[index // 5]}芳,{home},1950"
        for index, home in enumerate(homes)
    ]
    site.import_list("people", SECRETARY, "姓名,家庭住址,出生年份", *people)
    secretary = Client()
    sign_in(secretary, Login.objects.get(username=SECRETARY))
    page = open_page(secretary, "/desk/nearby/")
    mouse = Mouse(page, WIDTH)

    mouse.press("标注地图")
    mouse.press("添加底图")
    with page.expect_file_chooser() as chooser:
        mouse.click(page.get_by_label("底图"))
    chooser.value.set_files({"name": "桂花.png", "mimeType": "image/png", "buffer": build_picture()})
    mouse.press("上传")

    mouse.click_picture(100, 1200)
    mouse.click_picture(1100, 1200)
    expect(page.get_by_label("两点相距")).to_be_focused()
    page.keyboard.type("1000")
    mouse.press("下一步")
    draw_walls(mouse)

    # She does not wait for the answers.
    expect(page.get_by_role("status").filter(has_text="桂花园 1幢")).to_be_visible()
    for estate, (*_, count) in ESTATES.items():
        for index in range(count):
            mouse.click_picture(*locate_building(estate, index))
    mouse.wait_until_saved()
    mouse.press("下一步")
    mouse.wait_until_saved()
    place_facilities(mouse)

    mouse.press("下一步")
    mouse.wait_until_saved()
    expect(page.locator(".plot__choices").first.get_by_text("分钟")).to_have_count(3)
    mouse.press("向居民公布")
    mouse.wait_until_saved()
    mouse.press("选址测算")
    with page.expect_navigation():
        mouse.press("开始测算")
    run_jobs()

    assert mouse.count == 110
    assert Study.objects.get().found_at
    picture = MapPicture.objects.get()
    assert picture.is_published
    assert [WayEdit.objects.filter(kind=kind).count() for kind in ("wall", "gate")] == [3, 6]
    assert Facility.objects.count() == 15
    assert Facility.objects.latest("pk").name == "梧桐路站"
    for building in Place.objects.filter(kind=Kind.BUILDING):
        x, y = find_pixel(building, picture)
        scale = WIDTH / picture.width
        assert (x * scale, y * scale) == pytest.approx(
            locate_building(building.parent.name, int(building.number) - 1), abs=6
        )
    assert list_verify_findings() == []


@pytest.fixture
def worker(open_page) -> Client:
    """A worker whose community has a picture of 1000 by 800 metres, and the buildings 3 and 4 to place."""
    community = build_world().gh
    add_building(community, "4", east=0)
    Place.objects.update(lon_e7=None, lat_e7=None)
    add_scaled_picture(community)
    return signed_in("gh-worker", "worker", community)


def find_building(number: str) -> tuple[float, float] | None:
    return find_pixel(Place.objects.get(path=f"BG/GH/{number}/"), MapPicture.objects.get())


def test_the_keyboard_places_nudges_and_undoes(open_page, worker: Client) -> None:
    page = open_page(worker, "/desk/nearby/draw/?step=buildings")
    scale = page.locator(".plot__view img").bounding_box()["width"] / 1000
    page.get_by_role("application").focus()

    for key in ("Shift+ArrowRight", "ArrowDown", "Enter", "Tab"):
        page.keyboard.press(key)
        expect(page.locator(".plot:not([data-state=saving])")).to_be_visible()
    placed = find_building("3")
    assert placed == pytest.approx((500 + 40 / scale, 400 + 5 / scale), abs=2)
    expect(page.get_by_role("button", name="3")).to_be_focused()

    with page.expect_request(lambda request: request.method == "POST"):
        page.keyboard.press("Shift+ArrowUp")
    expect(page.locator(".plot[data-state=saved]")).to_be_visible()
    assert find_building("3") == pytest.approx((placed[0], placed[1] - 16 / scale), abs=1)
    expect(page.get_by_role("button", name="3")).to_be_focused()

    page.keyboard.press("Control+z")
    expect(page.locator(".plot[data-state=saved]")).to_be_visible()
    assert find_building("3") == pytest.approx(placed, abs=0.1)
    assert find_building("4") is None


def test_a_failed_click_stays_and_a_slip_or_a_press_on_a_pin_does_no_harm(open_page, worker: Client) -> None:
    page = open_page(worker, "/desk/nearby/draw/?step=buildings")
    mouse = Mouse(page, 1000)

    page.context.set_offline(True)
    x, y = mouse.find_pixel(300, 300)
    page.mouse.move(x - 4, y)
    page.mouse.down()
    page.mouse.move(x, y)
    page.mouse.up()
    expect(page.get_by_text("尚未保存")).to_be_visible()
    expect(page.locator(".pin--unsaved")).to_have_count(1)

    page.context.set_offline(False)
    mouse.press("重试")
    expect(page.get_by_text("已自动保存")).to_be_visible()
    assert find_building("3") == pytest.approx((300, 300), abs=3)

    mouse.click_picture(300, 300)
    expect(page.get_by_text("的新位置")).to_be_visible()
    page.mouse.down()
    page.mouse.move(*mouse.find_pixel(600, 500), steps=3)
    page.mouse.up()
    mouse.wait_until_saved()
    assert find_building("3") == pytest.approx((600, 500), abs=4)
    assert find_building("4") is None


def test_a_picture_past_the_stated_size_is_refused_before_it_is_sent(open_page, worker: Client) -> None:
    too_large = {"name": "大图.png", "mimeType": "image/png", "buffer": bytes(12 * 2**20 + 1)}
    page = open_page(worker, "/desk/nearby/draw/?do=replace")
    field = page.locator("input[type=file]")
    field.set_input_files(too_large)

    assert field.evaluate("field => field.validationMessage") == "图片超过 12 MB，请缩小后再上传。"


def test_without_scripts_each_form_takes_one_point(open_page, worker: Client) -> None:
    page = open_page(worker, "/desk/nearby/draw/?step=buildings", java_script_enabled=False)
    image = page.locator(".placing__map--desk")

    with page.expect_navigation():
        image.press("Enter")
    assert find_building("3") is None

    # The window is 560 pixels and 1000 metres wide, and begins 100 metres above the picture.
    with page.expect_navigation():
        image.click(position={"x": 140, "y": 280})
    assert find_building("3") == pytest.approx((250, 400), abs=5)

    page.get_by_role("link", name="向东移").click()
    with page.expect_navigation():
        page.get_by_role("button", name="点在十字处").click()
    assert find_building("4") == pytest.approx((750, 400), abs=0.1)

    with page.expect_navigation():
        page.get_by_role("button", name="撤销").click()
    assert find_building("4") is None
