"""An invented sample of each kind of document. Each builder is named after its kind and takes changed fields."""

from datetime import date

from mulin.engines.typeset import (
    Ballot,
    Bars,
    Blank,
    Brief,
    Card,
    Choice,
    Column,
    Facts,
    Form,
    Framed,
    Heading,
    Label,
    LargePrint,
    Letter,
    ListSheet,
    Noted,
    Notice,
    Paragraph,
    Point,
    Points,
    Poster,
    Record,
    Section,
    Signing,
    Slip,
    SmallForm,
    Space,
    Step,
    Steps,
    Table,
    Volume,
)

DAY = date(2026, 11, 24)
PHONE = "0571-8800 1234"
COMMUNITY = "桂花新村社区"
ENGLISH = "Saint Mary’s Riverside International Garden Residential Community"
# A resident's name of about sixty characters.
SIXTY = "阿布都热依木·买买提艾力·库尔班江·吐尔逊·艾合买提·玉素甫·依明江·阿卜杜拉·穆罕默德·萨迪克·热合曼·托合"


def slip(**changes):
    defaults = {
        "number": "GH-2026-000123-7",
        "secret": "7KQ4M2XP",
        "community": COMMUNITY,
        "heard": date(2026, 11, 20),
        "recorded": DAY,
        "answer_by": date(2026, 12, 3),
        "phone": PHONE,
        "link": "http://mulin.example/t/GH-2026-000123-7",
        "next_step": "社区先上门看一看，再定由谁来办。",
        "handed_to": "3幢2单元501 王桂芳",
    }
    return Slip(**(defaults | changes))


def large_print(**changes):
    defaults = {
        "title": "3幢2单元楼道夜里没有灯",
        "number": "GH-2026-000123-7",
        "community": COMMUNITY,
        "phone": PHONE,
        "printed": DAY,
        "blocks": [
            Heading("办到哪一步"),
            Steps([Step("登记了", "11月20日", "done"), Step("正在换灯", "", "now"), Step("请您评一评")]),
            Heading("谁在办"),
            Paragraph("物业公司，联系人老周。"),
        ],
    }
    return LargePrint(**(defaults | changes))


def notice(**changes):
    defaults = {
        "community": COMMUNITY,
        "title": "关于更换楼道灯的公告",
        "paragraphs": ["十二月一日起换灯，楼道会短时停电。"],
        "day": DAY,
        "phone": PHONE,
        "link": "http://mulin.example/n/GH-2026-000211-4",
        "day_code": "K7QM-2XPD-9R4T",
    }
    return Notice(**(defaults | changes))


def card(**changes):
    defaults = {
        "name": "王桂芳",
        "community": COMMUNITY,
        "token": "mulin:7QK4M2XPD9R4T8WN",
        "number": "0037 1206 8",
        "phone": PHONE,
        "valid_to": "2028年12月",
    }
    return Card(**(defaults | changes))


def letter(**changes):
    defaults = {
        "sender": COMMUNITY,
        "phone": PHONE,
        "recipient": ["王桂芳 女士", "桂花新村3幢2单元501室"],
        "day": DAY,
        "greeting": "王桂芳阿姨：",
        "paragraphs": ["您好！您的邻里卡办好了，密码在下面，请和卡分开放。"],
        "signature": ["居民委员会", "社工 张敏"],
        "code_label": "六位密码",
        "code": "408 215",
    }
    return Letter(**(defaults | changes))


def list_sheet(**changes):
    defaults = {
        "title": "走访电话名单",
        "community": COMMUNITY,
        "phone": PHONE,
        "day": DAY,
        "columns": [Column("门牌", 2), Column("姓名", 2), Column("电话", 3)],
        "rows": [[f"{number}幢101", f"邻居{number}", PHONE] for number in range(1, 6)],
    }
    return ListSheet(**(defaults | changes))


def form(**changes):
    defaults = {
        "title": "说说心里话",
        "community": COMMUNITY,
        "phone": PHONE,
        "hand_in": "投进居委会一楼的意见箱。",
        "link": "http://mulin.example/f/7QK4",
        "code": "F-7QK4",
        "intro": ["写错了划掉，不要紧。"],
        "fields": [
            Blank("您说的事", lines=4, hint="在哪里"),
            Choice("急不急", ["急", "不急"]),
            Choice("和哪些有关", ["楼道", "电梯"], many=True),
            Space("画个图", mm=30),
        ],
    }
    return Form(**(defaults | changes))


def volume(**changes):
    defaults = {
        "title": "民情日记",
        "writer": "社工 张敏",
        "community": COMMUNITY,
        "period": "2026年",
        "phone": PHONE,
        "notes": [
            Noted(day=DAY, time="9:30", place="3 幢 201", text="灯不亮", margin=["王桂芳"], later=[("补记", "修好了")])
        ],
        "about": ["一条"],
        "found": "捡到请打电话。",
    }
    return Volume(**(defaults | changes))


def brief(**changes):
    defaults = {
        "kind": "建议",
        "number": "BG-2026-000002-7",
        "title": "老小区的楼道灯",
        "standing": "百果街道 · 9月10日公布",
        "asked": "请区住建局办",
        "ask": "请列入明年的改造。",
        "sections": [
            Section("有多少", "figures", [["8", "件事，来自 15 位邻居。"]]),
            Section("在哪里", "bars", [["桂花新村社区", "6"], ["银杏里社区", "2"]]),
            Section("一步一步", "events", [["2026年3月2日", "第一次有人说起"]]),
            Section("试过什么", "tried", [["楼道灯", "物业：换灯，办完。"]]),
            Section("他们自己说的", "quotes", [["晚上不敢下楼", "窗口"]], note="本人同意"),
            Section("根据", "matters", [["GH-2026-000123-7", "楼道灯", "桂花新村社区", "3 次"]]),
        ],
        "scan": "扫码看",
        "proof": "指纹 1234",
        "community": "百果街道",
        "phone": PHONE,
        "day": DAY,
        "link": "http://mulin.example/briefs/BG-2026-000002-7/",
    }
    return Brief(**(defaults | changes))


def poster(**changes):
    defaults = {
        "community": COMMUNITY,
        "kind": "民生恳谈会",
        "title": "桂花新村的车怎么停",
        "blocks": [
            Paragraph("小区里车越来越多，消防通道常常堵住。请大家坐下来，一起想办法。"),
            Facts([("时间", "11月28日 星期六 晚上7:00"), ("地点", "社区服务中心二楼会议室")], large=True),
            Facts(
                [
                    ("谁可以来", "住在这里的人都可以来，来听来说都行"),
                    ("请到场", "百果街道综合执法队 队长 郑某\n桂花新村物业公司 经理 周某"),
                ]
            ),
            Heading("议什么"),
            Points([Point("消防通道上的车", "听一听，议一议"), Point("晚上外来的车收不收费", "议一议")]),
            Bars([("收", 62, "上下 5 个点"), ("不收", 38, "上下 5 个点")], "314 份答了这题"),
            Heading("怎么说话"),
            Paragraph("每人两次，每次两分钟，没说过的先说。来不了的打电话，我们替您带话。"),
        ],
        "day": DAY,
        "phone": PHONE,
        "link": "http://mulin.example/meetings/GH-2026-000123-7/",
        "scan": "扫码看这个会",
        "day_code": "K7QM-2XPD-9R4T",
        "number": "GH-2026-000123-7",
    }
    return Poster(**(defaults | changes))


def result_poster(**changes):
    defaults = {
        "kind": "议事结果",
        "blocks": [
            Framed(
                "通过：划出四十个车位，消防通道一律不停车。", "到会 18 人，过半数是 10 人；赞成 14 人。", tone="good"
            ),
            Table(
                [Column("表决"), Column("人数", align="right")],
                [["赞成", "14"], ["反对", "3"], ["弃权", "1"]],
            ),
            Heading("谁在什么时候以前做什么"),
            Table(
                [Column("做什么", 5), Column("谁来做", 3), Column("到哪天", 2)],
                [["划车位线", "桂花新村物业公司", "12月20日"], ["清理消防通道", "百果街道综合执法队", "12月5日"]],
            ),
        ],
    }
    return poster(**(defaults | changes))


def promises_poster(**changes):
    rows = [
        ["划车位线", "桂花新村物业公司", "12月20日", "做到了，12月18日"],
        ["装道闸", "物业公司", "12月31日", "还没做，晚了 5 天"],
    ]
    columns = [Column("我们答应的", 4), Column("谁", 3), Column("到哪天", 2), Column("做到了没有", 4)]
    defaults = {"kind": "兑现情况", "title": "我们答应的，我们做到的", "blocks": [Table(columns, rows)]}
    return poster(**(defaults | changes))


def record(**changes):
    defaults = {
        "community": COMMUNITY,
        "title": "桂花新村停车议事会会议纪要",
        "number": "GH-2026-000123-7",
        "standing": "已确认",
        "blocks": [
            Facts([("时间", "2026年11月28日 19:00 至 20:40"), ("应到", "21 人"), ("主持", "")]),
            Heading("一、发言摘要"),
            Paragraph("赞成的人说，消防车进不来，出了事谁也担不起。"),
            Signing(["主持人", "记录人"]),
        ],
        "phone": PHONE,
        "day": DAY,
        "proof": "纪要的指纹 0123456789ab",
    }
    return Record(**(defaults | changes))


def minutes():
    vote = Table(
        [Column("表决", 2), Column("赞成"), Column("反对"), Column("弃权"), Column("无效"), Column("结果", 2)],
        [["动议 1", "14", "3", "1", "0", "通过"]],
    )
    return record(
        blocks=[
            Facts(
                [
                    ("时间", "2026年11月28日 星期六 19:00 至 20:40"),
                    ("地点", "社区服务中心二楼会议室"),
                    ("主持", "沈某（居民委员会主任）"),
                    ("记录", "张敏（社区工作者）"),
                    ("应到", "21 人"),
                    ("实到", "18 人"),
                    ("列席", "百果街道综合执法队 郑某；桂花新村物业公司 周某"),
                    ("缺席", "区交警大队（已请，没有到）"),
                    ("议题", "1. 消防通道上的车\n2. 晚上外来的车收不收费"),
                ]
            ),
            Heading("一、消防通道上的车"),
            Paragraph("赞成的人说：消防车进不来，出了事谁也担不起。"),
            Paragraph("反对的人说：先有地方停，再来划线，不然只是把车赶到马路上去。"),
            vote,
            Framed("决议：划出四十个车位，消防通道一律不停车。", "由桂花新村物业公司在12月20日前办完。", tone="good"),
            Heading("二、异议"),
            Paragraph("没有人提出异议。"),
            Heading("三、签名"),
            Signing(["主持人", "记录人", "居民代表", "居民代表"]),
        ]
    )


def agenda():
    return record(
        title="议程和材料",
        standing="会前三天发给参加的人",
        blocks=[
            Facts([("时间", "2026年11月28日 星期六 19:00"), ("地点", "社区服务中心二楼会议室")]),
            Heading("议程"),
            Points([Point("消防通道上的车", "议一议，定下来。\n物业公司先说五分钟。"), Point("外来的车", "听一听。")]),
            Heading("材料一：消防通道上的车"),
            Paragraph("十月里数了七个晚上，通道上每晚停着十一到十九辆车。"),
        ],
    )


def tally():
    rows = [[name, "", ""] for name in ("赞成", "反对", "弃权", "无效")]
    return record(
        title="计票单（第一次）",
        standing="",
        blocks=[
            Facts([("动议", "划出四十个车位，消防通道一律不停车。"), ("发出", ""), ("收回", "")]),
            Table([Column("票", 2), Column("画“正”字", 8), Column("张数", 2)], rows, row_mm=26),
            Table([Column("一共", 8), Column("张数", 2)], [["", ""]], row_mm=14),
            Paragraph("收回的不能比发出的多。两次数的不一样，从头再数。"),
            Signing(["唱票", "计票", "监票", "时间"]),
        ],
        proof="",
    )


def ballot(**changes):
    defaults = {
        "community": COMMUNITY,
        "title": "表决票",
        "meeting": "桂花新村停车议事会",
        "number": "GH-2026-000123-7",
        "motion": "划出四十个车位，消防通道一律不停车。",
        "options": ["赞成", "反对", "弃权"],
        "rule": "只在一个方框里打勾。一个不选或选了几个，这张不算。",
        "seal": "盖章",
        "phone": PHONE,
    }
    return Ballot(**(defaults | changes))


def label(**changes):
    defaults = {"title": "老街往事", "owner": "桂花图书室", "code": "1010000011", "spine": "I247.5/12"}
    return Label(**(defaults | changes))


def small_form(**changes):
    defaults = {
        "title": "发言条",
        "serial": "7",
        "community": COMMUNITY,
        "meeting": "桂花新村停车议事会",
        "number": "GH-2026-000123-7",
        "fields": [
            Blank("第几个议题"),
            Blank("姓名"),
            Blank("楼栋或单位"),
            Choice("我要", ["赞成", "反对", "提问"]),
            Blank("想说的话", lines=4, hint="不想自己说，有人替您念"),
        ],
        "rule": "每人两次，每次两分钟。没有说过的人先说。",
        "phone": PHONE,
    }
    return SmallForm(**(defaults | changes))


PLAIN = {
    "slip": slip,
    "large_print": large_print,
    "notice": notice,
    "card": card,
    "letter": letter,
    "list": list_sheet,
    "form": form,
    "volume": volume,
    "brief": brief,
    "poster": poster,
    "record": record,
    "ballot": ballot,
    "small_form": small_form,
    "label": label,
}
PAGES = {"volume": 3}  # a title page and an index; everything else begins with one page
