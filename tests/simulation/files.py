"""The files that the walker uploads."""

from __future__ import annotations

import io
from typing import NamedTuple

from openpyxl import Workbook

from tests.simulation.community import Community
from tests.simulation.pages import Field
from tests.sounds import build_wav
from tests.world import build_jpeg

# The table for each kind of import; {0} and {1} are residents, {n} a number that is new each time.
TABLES = {
    "imports:people": "姓名,家庭住址,出生年份\n方{new},桂花园3幢{n}室,1950",
    "imports:helpers": "姓名,以什么身份,会帮什么,培训管到哪天\n{0},党员,有人说说话,2028-12-01",
    "imports:homes": "姓名,需要帮什么,有多要紧,多久去一次,本人签了字\n{1},有人说说话,家里帮不上多少,每周一次,是",
    "imports:pairs": "帮扶人,帮扶对象\n{0},{1}",
    "imports:books": "书名,条码\n平凡的世界,B{n}",
    "imports:voices": "姓名,日期,内容\n{0},{today},第{n}盏路灯不亮",
    "imports:facilities": "名称,类别,社区,经度,纬度\n第{n}药店,药店,GH,120.004,30.0",
    "imports:places": "类别,代号,名称,在哪里下面\n楼栋,{n},{n}幢,GH",
    "imports:units": "名称,类型,电话\n第{n}物业,物业,0571-88005{n}",
    "imports:logins": "姓名,角色,社区\n方{new},社工,桂花社区",
    "imports:assets": "资产编号,资产名称,资产类别\nZ{n},东街{n}号,商铺",
    "imports:contracts": "资产名称,承租方,起始日期,终止日期,年租金\n西街{n}号,老王面馆,2026-01-01,2028-12-31,12000",
    "imports:stakes": "姓名,份额\n{0},10\n{1},20",
}
OWN_TABLE = "姓名,电话,车牌,备注\n{0},,浙A12{n},\n{1},,,已领"
NEW_GIVEN_NAMES = "文武兰菊梅竹松柏"


class Upload(NamedTuple):
    name: str
    content: bytes

    def __repr__(self) -> str:
        return self.name


def build_map() -> Upload:
    """Return a map of one road, from longitude 120.001 to 120.020."""
    node_ids = range(1, 21)
    nodes = "".join(f'<node id="{node_id}" lat="30.0" lon="120.{node_id:03}"/>' for node_id in node_ids)
    road = "".join(f'<nd ref="{node_id}"/>' for node_id in node_ids) + '<tag k="highway" v="residential"/>'
    return Upload("map.osm", f'<osm version="0.6">{nodes}<way id="1">{road}</way></osm>'.encode())


def build_blank_form() -> Upload:
    """Return a list that the office wants filled in."""
    workbook = Workbook()
    workbook.active.append(["高龄老人名单"])
    workbook.active.append(["序号", "姓名", "性别", "年龄", "住址", "联系电话", "备注"])
    for number in range(1, 6):
        workbook.active.append([number])

    file = io.BytesIO()
    workbook.save(file)
    return Upload("高龄老人名单.xlsx", file.getvalue())


def build_table(route: str, community: Community) -> Upload:
    dice = community.dice
    names = dice.sample(community.account.residents[:12], 2)
    new_name = "".join(dice.sample(NEW_GIVEN_NAMES, 2))
    text = TABLES.get(route, OWN_TABLE).format(*names, new=new_name, n=dice.randrange(101, 999), today=community.today)
    return Upload("名单.csv", text.encode())


def build_upload(field: Field, route: str, community: Community) -> Upload:
    """Return a file of the kind that a field asks for."""
    accepted = field.element.get("accept", "")
    if route == "nearby:maps":
        return build_map()
    if field.name == "captions":
        return Upload("字幕.vtt", "WEBVTT\n\n00:00.000 --> 00:01.000\n大家好\n".encode())
    if field.name == "recording":
        return Upload("录音.wav", build_wav())
    if route.startswith("sheets:"):
        return build_blank_form()
    is_photo = "image" in accepted or "照片" in field.label or route.startswith("meetings:")
    if not is_photo and (field.name == "file" or "xls" in accepted):
        return build_table(route, community)
    return Upload("照片.jpg", build_jpeg(f"#{community.dice.randrange(16**6):06x}", (120, 90)))
