"""The demo's photos: flat illustrations drawn reproducibly from their captions, with no real photographs."""

from __future__ import annotations

import io
import multiprocessing
import os
import random
import signal
from collections.abc import Iterable
from concurrent.futures import Future, ProcessPoolExecutor
from operator import itemgetter

from PIL import Image, ImageDraw

from mulin.demo import things_at_events as events
from mulin.demo import things_indoors as indoors
from mulin.demo import things_outdoors as outdoors
from mulin.demo.drawing import GLOW, Brush, ObjectPainter
from mulin.operating_system import exit_with_parent

SIZE = (1600, 1200)  # drawn twice as large as it is kept
MAX_OBJECTS = 3
_pending_photos: dict[tuple[str, str], Future[bytes]] = {}

# what a caption names, and what is drawn for it; longer words first where one contains the other
PAINTERS_BY_KEYWORD: tuple[tuple[str, ObjectPainter], ...] = (
    ("会场", events.draw_meeting),
    ("课堂", events.draw_lesson),
    ("戏台上", events.draw_stage),
    ("集市", events.draw_stall),
    ("救护车 ", outdoors.draw_ambulance),
    ("轮椅 婴儿车 坡板 坡道 推着车", outdoors.draw_wheelchair_ramp),
    ("粉笔", indoors.draw_chalk_marked_stairs),
    ("灯座", indoors.draw_burnt_lamp_socket),
    ("弯头", indoors.draw_hand_on_rail),
    ("扶手", indoors.draw_lit_stairwell),
    ("手印 小手 的手 拉手 左袖 伸手 指印", indoors.draw_hand_on_rail),
    ("三盏灯 路灯 灯杆 灯连成 夜里的小路", outdoors.draw_street_lamps),
    ("表箱 压力表 变压器 报警器 换电 插座 按钮 电机 新表 插线 屏幕", indoors.draw_meter_box),
    ("井盖 坑 取样口 圆圈", outdoors.draw_manhole_cover),
    ("管子 新管 陶管 胶管 管", indoors.draw_pipe),
    ("喇叭 音箱 音响 鼓 铃", indoors.draw_loudspeaker),
    ("头盔 布鞋 胶鞋 帽 老花镜 草帽", indoors.draw_helmets),
    ("猫 狗 鸭", outdoors.draw_sitting_cat),
    ("晒架 棉被 被面 床垫 竹匾", outdoors.draw_quilts),
    ("栏杆 围挡 木板 龙骨 限高杆 地锁 草绳 锁", outdoors.draw_fence),
    ("瓶 锅 缸 水里露 试水", indoors.draw_bottles),
    ("桶 盆 垃圾 浮萍", outdoors.draw_rubbish_bins),
    ("台阶 石阶 楼梯 阶 水面", indoors.draw_stairs),
    ("屋脊 屋面 新瓦 瓦 梁 蚕架 高窗 灶", outdoors.draw_repaired_roof),
    ("船 长篙", outdoors.draw_boat),
    ("长凳 竹椅 凳", outdoors.draw_park_bench),
    ("茶叶箱 抽签箱 信封 筐 箱 竹捆 书包 箩 篓 格", indoors.draw_stacked_boxes),
    ("借书证 底册 书架 看报 证 书 簿 台板 卡", indoors.draw_books),
    (
        "清单 告知 租约 收支表 分账表 冲洗表 通知 复印件 回执 约定 图纸 平面图 时刻 单子 账目 表 纸 信 图 字",
        indoors.draw_posted_notice,
    ),
    ("木牌 牌子 牌 箭头", outdoors.draw_arrow_sign),
    ("竹 菖蒲 茶垄 韭菜 豆", outdoors.draw_bamboo),
    ("树 枇杷 香樟 枝 荫", outdoors.draw_fruit_tree),
    ("石头 石 瓦砾 碎玻璃 砖", outdoors.draw_stacked_stones),
    ("灯", indoors.draw_hanging_lamp),
    ("门 窗 巷底 墙根", indoors.draw_door),
    ("人影 几个人 脑袋 孩子 书包 骑手 队 人 老", outdoors.draw_people),
    ("线 道 路 车位 通道 停车场 斑马线 弄 走廊 空地 晒场", outdoors.draw_lane),
    ("货车 车 挖机", outdoors.draw_van),
    ("河 塘 池", outdoors.draw_water),
)
# Painters whose picture already shows what these others would draw.
INCLUDED_PAINTERS = {
    indoors.draw_hand_on_rail: {outdoors.draw_people, outdoors.draw_lane, indoors.draw_lit_stairwell},
    indoors.draw_lit_stairwell: {
        indoors.draw_hanging_lamp,
        indoors.draw_stairs,
        outdoors.draw_people,
        outdoors.draw_lane,
    },
    indoors.draw_chalk_marked_stairs: {indoors.draw_stairs},
    indoors.draw_burnt_lamp_socket: {indoors.draw_hanging_lamp},
}
# Keywords, separated by spaces, that choose a caption's background.
INDOORS = (
    "扶手 粉笔 灯座 桌 柜台 楼梯 楼 门厅 台板 墙 证 信 表 书 柜 锅 灶 屏幕 水池 女厕 淋浴 村部 活动室 衣领 会场 课堂"
)
DARK = "夜 灯 亮起来 车灯 光圈 换电格"
WET = "河 塘 池 船 水面 埠 浮萍 沟 堤 鸭"


def _find_first_keyword(words: str, caption: str) -> int:
    """Return the position of the first keyword in a caption, or the caption's length if none occurs."""
    positions = [caption.find(word) for word in words.split() if word in caption]
    return min(positions) if positions else len(caption)


def _mentions_any_keyword(words: str, caption: str) -> bool:
    return any(word in caption for word in words.split())


def choose_drawing_functions_for_caption(caption: str) -> list[ObjectPainter]:
    """Return the drawing functions for at most three objects named in a caption, in order of mention."""
    mentions = []
    for words, painter in PAINTERS_BY_KEYWORD:
        position = _find_first_keyword(words, caption)
        if position < len(caption):
            mentions.append((position, painter))
    painters = [painter for _position, painter in sorted(mentions, key=itemgetter(0))]

    # An object that already shows others comes first, and those are not drawn again.
    for composite, parts in INCLUDED_PAINTERS.items():
        if composite in painters:
            others = [painter for painter in painters if painter not in parts and painter is not composite]
            painters = [composite, *others]

    if not painters:
        return [indoors.draw_door, outdoors.draw_people]
    return list(dict.fromkeys(painters))[:MAX_OBJECTS]


def _draw_background(brush: Brush, caption: str) -> float:
    """Draw the background that suits a caption, and return the y coordinate on which objects stand."""
    is_dark = _mentions_any_keyword(DARK, caption)
    if _mentions_any_keyword(INDOORS, caption):
        _draw_room(brush, is_dark=is_dark)
        return 960

    width, height = SIZE
    _draw_sky(brush, is_dark=is_dark)
    _draw_houses(brush, is_dark=is_dark)
    ground_colour = "#5d6a60" if is_dark else brush.chance.choice(("#c9c0ab", "#bfc4a9", "#d3c3a4"))
    brush.draw_box(0, 860, width, height, ground_colour)
    if _mentions_any_keyword(WET, caption):
        outdoors.draw_water(brush, width / 2, 1010, 420)
        return 1040

    return 1010


def _draw_room(brush: Brush, *, is_dark: bool) -> None:
    width, height = SIZE
    wall_colour, floor_colour = ("#d9c9a8", "#a98d6c") if is_dark else ("#f1e7d3", "#d2bd9b")
    brush.draw_box(0, 0, width, 880, wall_colour)
    brush.draw_box(0, 880, width, height, floor_colour)
    brush.draw_box(0, 610, width, 622, "#cdbb98")  # a rail along the wall
    brush.draw_box(0, 868, width, 884, "#9b7f5e")  # the skirting board


def _draw_sky(brush: Brush, *, is_dark: bool) -> None:
    width, _height = SIZE
    if is_dark:
        upper_sky, lower_sky = ("#33454f", "#46606a")
    else:
        upper_sky, lower_sky = brush.chance.choice(
            (("#d5e5e2", "#e9efe6"), ("#e6e4d4", "#f2ecdc"), ("#dfe6df", "#f1efe3"))
        )
    brush.draw_box(0, 0, width, 375, upper_sky)
    brush.draw_box(0, 375, width, 860, lower_sky)

    sun_x = brush.chance.choice((260, 1320))
    sun_colour = "#f3e3b0" if is_dark else "#f6d9a8"
    brush.draw_disc(sun_x, 210, 74, sun_colour)


def _draw_houses(brush: Brush, *, is_dark: bool) -> None:
    """Draw a row of seven houses, each with three by three windows."""
    for step in range(7):
        left = step * 240 - brush.chance.randint(0, 120)
        top = brush.chance.randint(430, 620)
        right = left + brush.chance.randint(170, 250)
        house_colour = "#5a6f74" if is_dark else brush.chance.choice(("#d8c8ae", "#cfc3b2", "#e0cdb0"))
        brush.draw_box(left, top, right, 900, house_colour)
        for row in range(3):
            for column in range(3):
                pane_colour = "#b9aa94"
                if is_dark:
                    pane_colour = GLOW if brush.chance.random() < 0.4 else "#42555c"
                pane_left = left + 28 + column * 54
                pane_top = top + 40 + row * 78
                brush.draw_box(pane_left, pane_top, pane_left + 30, pane_top + 44, pane_colour, radius=4)


def prerender_photos(captions_and_salts: Iterable[tuple[str, str]]) -> None:
    """Start drawing the photos for (caption, salt) pairs in a second process, which exits when done."""
    context = multiprocessing.get_context("spawn")  # a child of Linux's fork server would outlive this process
    pool = ProcessPoolExecutor(1, context, initializer=_tie_to_parent, initargs=(os.getpid(),))
    _pending_photos.update(
        {(caption, salt): pool.submit(_render_photo, caption, salt) for caption, salt in captions_and_salts}
    )
    pool.shutdown(wait=False)


def _tie_to_parent(parent: int) -> None:
    """Leave Ctrl-C to the process that started this one, and end with it."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    exit_with_parent(parent)


def get_demo_photo(caption: str, salt: str = "") -> bytes:
    """Return the JPEG for a caption; the same caption and salt always give the same bytes."""
    pending_photo = _pending_photos.pop((caption, salt), None)
    return pending_photo.result() if pending_photo else _render_photo(caption, salt)


def _render_photo(caption: str, salt: str) -> bytes:
    rng = random.Random(f"{salt} {caption}")
    image = Image.new("RGB", SIZE)
    brush = Brush(image, ImageDraw.Draw(image), rng)
    floor = _draw_background(brush, caption)

    # Water belongs to the background.
    painters = [
        painter for painter in choose_drawing_functions_for_caption(caption) if painter is not outdoors.draw_water
    ]
    painters = painters or [outdoors.draw_bamboo]

    width, _height = SIZE
    middle = width / 2
    spots_by_count = {  # the x, y and size of each object
        1: ((middle, floor, 430.0),),
        2: ((middle - 330, floor - 10, 350.0), (middle + 400, floor + 30, 290.0)),
        3: ((middle, floor - 30, 360.0), (middle - 560, floor + 40, 230.0), (middle + 570, floor + 50, 230.0)),
    }
    objects = list(zip(painters, spots_by_count[len(painters)], strict=True))

    # Roads, covers and stairs are drawn first, so that the other objects stand in front of them.
    flat_painters = {outdoors.draw_lane, outdoors.draw_manhole_cover, indoors.draw_stairs, indoors.draw_lit_stairwell}
    flat_objects = [(painter, spot) for painter, spot in objects if painter in flat_painters]
    upright_objects = [(painter, spot) for painter, spot in objects if painter not in flat_painters]
    for painter, (x, y, size) in flat_objects + upright_objects:
        painter(brush, x + rng.randint(-30, 30), y, size)

    reduced = image.reduce(2)
    output = io.BytesIO()
    reduced.save(output, "JPEG", quality=88)
    return output.getvalue()
