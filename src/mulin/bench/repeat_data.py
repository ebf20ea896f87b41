"""Repeated complaints for the benchmark of repeats: found in real messages by their names, or written here.

All labels are model-labelled. The settings of the comparison were chosen on `TUNING_COMPLAINTS` and on the
everyday complaints; `FRESH_COMPLAINTS` served only as a check. Both draw their unrelated messages from the same rest.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from mulin.engines.text import Message

_MAX_REPEATS = 8

# A message is about a complaint if its title and details together match both the name and the subject.
TUNING_COMPLAINTS = (
    ("丽发新城", "搅拌"),
    ("伊景园", "车位"),
    ("魅力之城", "油烟"),
    ("58车贷", "案"),
    ("中海国际", "施工"),
    ("辉煌国际", "饭店|餐饮|油烟|烟道"),
    ("泉星公园", "开工|建设|规划"),
    ("经济学院", "实习|打工|工厂"),
    ("木莲中路", "改道"),
    ("温斯顿", "退费|退款"),
    ("绿地海外滩", "高铁"),
    ("月亮岛路", "高压"),
    ("老地方美食", "招商|商户"),
    ("兰亭湾畔", "餐饮|餐厅|饭店"),
    ("洪山公园", "建设|开工"),
    ("楚行一卡通", "卡"),
    ("润芳园", "油烟"),
    ("松雅西地省站", "地下通道|出入口"),
    ("食在我家", "油烟"),
    ("星沙", "旧城改造"),
    ("中茂城", "退|拖欠"),
    ("长房云时代", "垃圾站"),
    ("城际空间站", "质量"),
    ("星湖湾", "洋房"),
    ("滨江天著", "质量|装修"),
    ("麓谷林语", "地铁.*施工|施工.*地铁"),
    ("金科时代", "停车"),
    ("江山帝景", "隐患"),
    ("恒大翡翠华庭", "麻将"),
    ("科技职业", "宿舍"),
    ("天悦幼儿园", "费|老师"),
    ("兴汝金城", "虚假宣传|学位|学区"),
)
FRESH_COMPLAINTS = (
    ("金域蓝湾", "质量"),
    ("青青家园", "住改商"),
    ("凯旋门", "幼儿园"),
    ("奥克斯缔壹城", "连廊"),
    ("万境水岸", "小学.*交通|交通.*小学"),
    ("东成大厦", "公开"),
    ("咸嘉新村", "托管|办学"),
    ("圣力华苑", "两证"),
    ("泉星物流园", "赌博"),
    ("财富名园", "空地"),
    ("恒大文化旅游城", "退"),
    ("同鑫家园", "漏水|淹|反水|排水"),
    ("生态动物园", "地铁"),
    ("楚府", "垃圾"),
    ("楚江世纪城", "传销"),
    ("楚壹府", "施工"),
    ("鑫天鑫城", "供水"),
    ("青山铺", "国道"),
    ("保利中航城", "违建"),
    ("可可小城", "停水|水压"),
    ("领东汇", "麻将"),
    ("大华宾馆", "施工"),
    ("德雅苑", "加油站"),
    ("海伦春天", "出行"),
    ("怡然翠园", "退房"),
    ("旭辉御府", "入学"),
    ("万国三期|万国城三期", "学位"),
    ("格林星城", "僵尸车"),
    ("涉外景园", "人防"),
    ("凯乐国际城", "停车|乱停"),
)
# Names that recur among the remaining messages. Found by reading false hints, so the list is not complete.
_NAMES_IN_OTHER_MATTERS = (
    "茶场村五组", "润和国际", "金域华府", "改签窗口", "三一街区", "王陵", "下柏家塘", "楚龙路", "地质家园", "湖楚财富",
)  # fmt: skip

# The worker's title, the first report, and what neighbours say later.
_EVERYDAY_COMPLAINTS = """
3幢楼道灯不亮|3幢二单元楼道的灯坏了，晚上看不见|三幢楼道灯又不亮了|3号楼楼梯间的灯坏了好几天|楼道灯坏了，3幢的
7幢电梯停运|7幢的电梯又停了，老人下不了楼|七号楼电梯坏了|电梯怎么还不能用，7幢|7栋电梯从昨天起就不动了
东门垃圾桶满溢|东门口的垃圾桶满了没人清，很臭|东门垃圾堆了一地|垃圾桶三天没倒了，臭死了|东门那边垃圾没人收
中心广场舞音响太吵|中心广场晚上跳广场舞，音响声音太大|广场舞太吵了，孩子没法写作业|跳舞的音响能不能小点声|中心广场天天放音乐到十点
5幢下水道堵塞|5幢后面下水道堵了，污水冒出来|五幢污水流得满地都是|下水道又堵了，臭水往外冒|5幢的窨井往外冒污水
消防通道被私家车占用|北边消防通道天天停着车|有车堵在消防通道上|消防通道又被占了|私家车乱停，消防车进不来
凉亭座板断裂|小花园凉亭的座板断了一块|凉亭的凳子坏了|亭子里座板断了，没法坐|小花园凉亭该修了
9幢水压低|9幢五楼水压太小，热水器打不着|九幢高层水很小|水压不够，洗不了澡|9号楼自来水水压低
车棚充电桩损坏|车棚里的充电桩充不上电|充电桩坏了两个|电动车在车棚充不了电|车棚充电插座没电
流浪狗追人|南门有几条流浪狗，追着人叫|流浪狗太多了，吓人|南门的野狗差点咬到小孩|有条流浪狗老在幼儿园门口
2幢门禁失灵|2幢单元门的门禁刷不开|二幢门禁坏了，谁都能进|门禁卡刷了没反应|2号楼单元门关不上
香樟树遮挡阳光|6幢南面的香樟树太高，家里晒不到太阳|香樟树该修剪了|6幢前面的树把阳光全挡了|树枝挡光，一点太阳都没有
菜场路口路面坑洼|菜场路口有个大坑，下雨积水|菜场门口的路坑坑洼洼|路面有坑，骑车差点摔了|去菜场的路上那个坑还没补
烧烤店油烟|西街烧烤店的油烟直往楼上飘|烧烤味太呛，不敢开窗|西街那家店油烟太大|楼下烧烤摊烟熏得受不了
健身器材松动|健身角的漫步机螺丝松了|健身器材坏了|漫步机晃得厉害|健身角的器材该修修了
11幢屋顶漏雨|11幢顶楼一下雨就漏水|十一幢屋顶又漏了|下雨天顶楼天花板滴水|11号楼房顶漏雨
"""
_OTHER_EVERYDAY_MESSAGES = """
12幢楼道有煤气味|3幢楼道里堆满了纸箱|7幢楼下有人烧纸|高龄津贴什么时候发|想问一下居住证怎么办|老年食堂的菜太咸了
河里漂着死鱼|公交站没有雨棚|楼上半夜拖椅子|快递柜老是满的|有人在绿化带里种菜|5幢有人养鸡，早上打鸣
社保卡丢了怎么补|活动室周末能不能开门|物业费为什么涨了|9幢外墙瓷砖掉了|宣传栏的玻璃碎了|东门保安态度不好
想报名书法班|2幢有人群租|监控是不是坏了，我的车被划了|幼儿园什么时候报名|公共厕所没有水|有人高空抛物
暖气不热|信报箱锁坏了|隔壁装修中午也不停|小广告贴得到处都是|体检在哪天|独居老人想装个扶手
南门的道闸抬不起来|蚊子太多了，能不能打药|11幢有人私搭阳光房|电表走得太快|菜场的秤不准|谢谢小王帮我办了证
网线被挖断了|儿童滑梯裂了一道缝|6幢地下室有老鼠|图书室的书太旧了
"""


@dataclass(frozen=True)
class Complaint:
    """A matter's title, the words of its first report, and later reports of the same thing."""

    title: str
    first: str
    repeats: tuple[str, ...] = ()


@dataclass(frozen=True)
class RepeatSet:
    """Repeated complaints, other matters that may be open beside them, and messages about none of these."""

    complaints: Sequence[Complaint]
    other_matters: Sequence[Complaint]
    unrelated: Sequence[str]


def build_everyday_set() -> RepeatSet:
    """Build the set of short messages such as are said at a counter."""
    rows = (line.split("|") for line in _EVERYDAY_COMPLAINTS.split())
    complaints = [Complaint(title, first, tuple(repeats)) for title, first, *repeats in rows]
    unrelated = _OTHER_EVERYDAY_MESSAGES.replace("|", " ").split()
    return RepeatSet(complaints, other_matters=[], unrelated=unrelated)


def drop_repeats_of(matters: Sequence[Complaint], messages: Sequence[str]) -> list[str]:
    """Return the messages without those that are known to repeat one of these matters, and so are not unrelated."""
    open_texts = " ".join(matter.title + matter.first for matter in matters)
    open_names = [name for name in _NAMES_IN_OTHER_MATTERS if name in open_texts]
    return [message for message in messages if not any(name in message for name in open_names)]


def find_repeated_complaints(messages: Sequence[Message], patterns: Sequence[tuple[str, ...]]) -> RepeatSet:
    """Group messages into complaints by patterns; only their details count as what the resident said.

    A text that was sent twice counts once, and a complaint has at most eight repeats, so that the largest do not
    decide the figure. A message that names a complaint's place but not its subject is left out.
    """
    # Of the messages with one text, the first is kept, but in the place of the last. For example, the texts A, B, A
    # come out as B, A. The order decides which message is a complaint's first report and how the rest are dealt out,
    # so another order would change the benchmark's figures.
    first_by_text = {message.text: message for message in reversed(messages)}
    distinct = list(reversed(first_by_text.values()))

    complaints = []
    for pattern in patterns:
        matching = [
            message for message in distinct if all(re.search(part, message.title + message.text) for part in pattern)
        ]
        if len(matching) > 1:
            first, *repeats = matching
            repeat_texts = tuple(message.text for message in repeats[:_MAX_REPEATS])
            complaints.append(Complaint(first.title, first.text, repeat_texts))

    place_names = [name for name, *_subject in (*patterns, *TUNING_COMPLAINTS, *FRESH_COMPLAINTS)]
    any_place_name = re.compile("|".join(place_names))
    remaining = [message for message in distinct if not any_place_name.search(message.title + message.text)]

    # The remaining messages are dealt out in turn.
    other_matters = [Complaint(message.title, message.text) for message in remaining[::2]]
    unrelated = [message.text for message in remaining[1::2]]
    return RepeatSet(complaints, other_matters, unrelated)
