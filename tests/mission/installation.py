"""An installation as `mulin init` and its link leave it, and then set up through the pages alone."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.nearby.map_svg import project_to_metres
from mulin.core.access.models import Login
from mulin.core.dates import ZONE
from mulin.core.jobs.running import run_next_job
from mulin.core.places.walking_network import load_walking_map
from mulin.operations.create_admin import create_or_reset_admin
from mulin.operations.tick import run_minute_tick
from tests.browsing import Page
from tests.core.access.sign_in_steps import sign_in

ADMIN = "steward"
SECRETARY = "桂明月"
WORKER = "王芳"
COLLEAGUE = "李娜"
VILLAGE_WORKER = "周丽"
OFFICE = "赵刚"
PASSER_BY = ""
RESIDENTS = ("高立群", "贺敏", "段建军", "程嘉敏", "陆文华", "许志远", "吕福生", "钱美芳", "孙国平", "赵春兰")
PARTY_MEMBERS = RESIDENTS[:7]
FORTY_RESIDENTS = (
    *RESIDENTS,
    "沈桂英", "顾秀珍", "蒋宝林", "杨小兰", "龙志强", "吴月娥", "冯德明", "韩玉梅", "朱永康", "秦淑华",
    "何金水", "施文娟", "张海根", "孔令仪", "曹雪琴", "严守义", "华国芬", "金阿毛", "魏长庚", "陶慧珠",
    "姜伯年", "谢素云", "邹家栋", "苏巧玲", "潘荣生", "葛丽萍", "范正洪", "彭彩霞", "鲁振声", "马凤仙",
)  # fmt: skip
THIRTY_PARTY_MEMBERS = FORTY_RESIDENTS[:30]


def build_csv(*lines: str) -> SimpleUploadedFile:
    """Return an uploaded table."""
    return SimpleUploadedFile("名单.csv", "\n".join(lines).encode())


def run_jobs() -> None:
    """Do the work that the server does in the background."""
    while run_next_job(timezone.now):
        pass


class Browser(Client):
    """A test client that notes the address of each form that it sends."""

    def __init__(self, sent_forms: list[str]) -> None:
        super().__init__()
        self._sent_forms = sent_forms

    def post(self, path: str, *args: Any, **kwargs: Any) -> Any:
        self._sent_forms.append(path)
        return super().post(path, *args, **kwargs)


class Installation:
    """The browsers of an installation's users."""

    def __init__(self) -> None:
        self.sent_forms: list[str] = []
        self._browsers: dict[str, Browser] = {}

    def open(self, url: str, user: str) -> Page:
        """Open a page under a login name."""
        if user not in self._browsers:
            self._browsers[user] = Browser(self.sent_forms)
            if user != PASSER_BY:
                sign_in(self._browsers[user], Login.objects.get(username=user))
        return Page(self._browsers[user], url)

    def move_to(self, time_machine: TimeMachineFixture, moment: str) -> None:
        """Let the time pass, with the timed work that it brings; everybody then signs in again."""
        time_machine.move_to(datetime.fromisoformat(moment).replace(tzinfo=ZONE), tick=True)
        run_minute_tick(timezone.now())
        self._browsers.clear()

    def import_list(self, kind: str, user: str, *lines: str) -> None:
        """Upload a table and store it."""
        self.open(f"/desk/import/{kind}/", user).submit(file=build_csv(*lines)).press("确认导入")
        run_jobs()

    def open_branch(self) -> Page:
        """Open the party branch's page as the secretary."""
        return self.open("/desk/groups/", SECRETARY).follow("桂花社区党支部")

    def add_activity_room(self) -> None:
        """Register a facility."""
        form = self.open("/desk/nearby/", WORKER).follow("新增设施")
        form.submit(need="活动室", name="桂花活动室", source="实地看过")

    def add_map(self, *longitudes: str) -> None:
        """Adopt a map of one road from east to west, and put the buildings and then the facilities on it."""
        node_ids = range(1, 21)  # at the longitudes 120.001 to 120.020
        nodes = "".join(f'<node id="{node_id}" lat="30.0" lon="120.{node_id:03}"/>' for node_id in node_ids)
        road = "".join(f'<nd ref="{node_id}"/>' for node_id in node_ids) + '<tag k="highway" v="residential"/>'
        file = SimpleUploadedFile("map.osm", f'<osm version="0.6">{nodes}<way id="1">{road}</way></osm>'.encode())
        job = self.open("/desk/nearby/maps/", OFFICE).follow("上传地图").submit(file=file)
        finish_job(job).follow("查看地图").follow("启用地图").submit()

        for longitude in longitudes:
            place_next_on_streets(self.open("/desk/nearby/draw/", WORKER), longitude)
        run_jobs()


def place_next_on_streets(drawing_page: Page, longitude: str) -> None:
    """Put the building or facility that 标注地图 asks for at a longitude on the 30th parallel."""
    walking_map = load_walking_map(timezone.now())
    east, north = project_to_metres(walking_map, round(float(longitude) * 1e7), 300_000_000)
    drawing_page.press("点在十字处", spot=f"{east:.2f},{-north:.2f}")


def finish_job(progress: Page) -> Page:
    """Wait for a background job and open its page again."""
    run_jobs()
    return progress.open(progress.url)


def _follow_checklist(site: Installation, communities: Sequence[str], staff: Sequence[str]) -> None:
    steps = {
        "填写社区和村": "\n".join(communities),
        "填写工作人员": "\n".join(staff),
        "填写承办单位": "安和物业 0571-88005678 桂花社区",
    }
    for step, lines in steps.items():
        site.open("/desk/setup/", ADMIN).follow(step).press("检查", lines=lines).press("保存")

    routing_form = site.open("/desk/setup/", ADMIN).follow("查看默认分工")  # which unit handles which kind of report
    routing_preview = routing_form.submit()
    routing_preview.submit()


def set_up_street(communities: Sequence[str], staff: Sequence[str]) -> Installation:
    create_or_reset_admin(name="周敏", username=ADMIN, street_name="百果街道", code="BG", now=timezone.now())
    # `first_until` is the expiry of an initial password, which its owner must replace before she can work. Choosing
    # her own password through the link of `mulin init` would clear it; that step is skipped here.
    Login.objects.update(first_until=None)
    site = Installation()
    _follow_checklist(site, communities, staff)

    switches = site.open("/desk/practices/", ADMIN)
    for url in switches.main.xpath('.//a[contains(@href, "do=on")]/@href'):
        switches.open(url).submit()
    return site


def add_residents(site: Installation, names: Sequence[str], party_members: Sequence[str]) -> None:
    political_status = dict.fromkeys(names, "群众") | dict.fromkeys(party_members, "党员")
    rows = []
    for index, name in enumerate(names):
        door = f"桂花园{1 + index % 2}幢{101 + index}室"  # in buildings 1 and 2 by turns
        birth_year = 1945 + 3 * (index % 15)
        rows.append(f"{name},{door},{birth_year},138000000{index:02},{political_status[name]}")
    roll = ("姓名,家庭住址,出生年份,电话,政治面貌", *rows)
    site.import_list("people", SECRETARY, *roll)

    branch = site.open("/desk/groups/new/", SECRETARY).submit(name="桂花社区党支部", kind="branch", place="桂花社区")
    members_preview = branch.follow("添加成员").submit(file=build_csv(*roll))
    members_preview.submit()


def set_up_installation() -> None:
    """Set up a street with two communities, its staff, every practice, ten residents and a party branch."""
    staff = (
        f"{SECRETARY} 书记 桂花社区",
        f"{WORKER} 社工 桂花社区",
        f"{COLLEAGUE} 社工 桂花社区",
        f"{VILLAGE_WORKER} 社工 荷塘村",
        f"{OFFICE} 街道办",
    )
    site = set_up_street(["桂花社区 0571-88001234", "荷塘村"], staff)
    add_residents(site, RESIDENTS, PARTY_MEMBERS)


def set_up_small_installation() -> None:
    """Set up one community with a secretary, one worker, every practice, forty residents and a party branch."""
    site = set_up_street(["桂花社区 0571-88001234"], [f"{SECRETARY} 书记 桂花社区", f"{WORKER} 社工 桂花社区"])
    add_residents(site, FORTY_RESIDENTS, THIRTY_PARTY_MEMBERS)
