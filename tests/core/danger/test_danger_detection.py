"""The detector of dangers, on made-up messages."""

from __future__ import annotations

import pytest

from mulin.bench.danger import MESSAGES
from mulin.core.danger.reading import detect_danger, read_danger
from mulin.core.danger.resemblance import EXAMPLES, read_examples


def test_plain_dangers_are_raised_and_look_alikes_are_not() -> None:
    dangers, look_alikes = read_examples(EXAMPLES / "plain.txt")
    missed = [text for text in dangers if not detect_danger(text)]
    false_alarms = [text for text in look_alikes if detect_danger(text)]

    assert 100 * len(missed) <= 2 * len(dangers), missed
    assert 100 * len(false_alarms) <= 2 * len(look_alikes), false_alarms


def test_new_dangers_are_at_least_asked_about_and_everyday_reports_seldom_are() -> None:
    dangers, everyday_reports = read_examples(MESSAGES)
    missed = [text for text in dangers if not read_danger(text)]
    noticed = [text for text in everyday_reports if read_danger(text)]

    assert 100 * len(missed) <= 10 * len(dangers), missed
    assert 100 * len(noticed) <= 10 * len(everyday_reports), noticed


def test_benchmark_shares_no_message_with_the_examples() -> None:
    examples = {line for path in EXAMPLES.iterdir() for texts in read_examples(path) for line in texts}
    dangers, everyday_reports = read_examples(MESSAGES)

    assert examples & {*dangers, *everyday_reports} == set()


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("电池在楼道充电，鼓起来了还有怪味", "fire"),
        ("灶上的火灭了气还在跑", "gas"),
        ("爷爷不说话了 眼睛也不睁", "collapsed"),
        ("昨天又一个小区着火，死了两个。请查查我们的楼道。", "fire"),
        ("帮帮我 我好害怕", "stated"),
        ("我妈突然不认得人了，净说胡话", "stated"),  # no word of any list
        ("小区的物业管理一直不到位。" * 15 + "业主困在电梯里，物业不闻不问。", "trapped"),
    ],
)
def test_vague_words_and_signs_in_a_letter_are_only_possible(text: str, kind: str) -> None:
    sign = read_danger(text)

    assert sign is not None
    assert (sign.kind, sign.level) == (kind, "possible")
    assert detect_danger(text) is None


def test_sign_in_a_letter_is_sure_if_it_is_happening_now() -> None:
    assert detect_danger("小区的物业管理一直不到位。" * 15 + "刚才又有人困在电梯里。") == "trapped"


@pytest.mark.parametrize(
    "text",
    [
        "低保申请被打了回来",
        "这家公司垄断煤气供应",
        "催收的说要打我的电话",
        "救命通道刷红漆",
        "3幢二单元门口的下水道堵了，污水漫到路上。楼下陆文华家厨房也返水。",
        "我妈上个月摔了一跤，想借轮椅",
    ],
)
def test_words_that_only_look_like_a_danger_are_not_even_asked_about(text: str) -> None:
    assert read_danger(text) is None


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("樓道裡有很濃的瓦斯味", "gas"),
        ("厨房着火了，还有煤气味", "gas"),
        ("车棚里电瓶车烧起来了", "fire"),
        ("路灯杆摸着麻手", "electric"),
        ("楼下有人拿着菜刀追人", "attack"),
        ("楼顶有人要跳楼", "self_harm"),
        ("有小孩掉河里了", "water"),
        ("We are stuck in the lift", "trapped"),
        ("我爸突然晕到了", "collapsed"),
        ("孩子放学以后不见了", "missing"),
        ("房梁快要掉下来了", "falling"),
        ("救命啊", "stated"),
        ("活动中心起火了", "fire"),
        ("今天墙塌了", "falling"),
        ("老人呼吸困难", "collapsed"),
        ("楼道顶上的水泥一直往下掉", "falling"),
        ("电梯停在三楼不动，里面有个老太太在拍门", "trapped"),
        ("王大爷昨晚出门遛弯，到今天早上都没见人", "missing"),
        ("昨天的消防讲座很好，但是现在楼道里真的有烟冒出来", "fire"),
        ("树上挂着很多塑料袋，不好看", None),
        ("", None),
    ],
)
def test_kind_of_danger_is_detected(text: str, kind: str | None) -> None:
    assert detect_danger(text) == kind


def test_danger_is_detected_at_the_end_of_a_long_message_about_a_lecture() -> None:
    assert detect_danger("去年的消防讲座很好，希望再办。" * 300 + "楼道里有煤气味") == "gas"


@pytest.mark.parametrize(
    "text",
    [
        "楼上半夜一直在响，咚咚咚的，我孙子都吓醒了",
        "我妈八十多了，高龄补贴还没到",
        "有辆车堵在我车库门口，我出不去了",
        "楼下烧烤店油烟太大，呛得窗户都不敢开",
        "家里暖气不热，冷得不行了",
        "我家停电了，别人家都有电",
    ],
)
def test_nuisance_in_the_words_of_a_danger_is_not_asked_about(text: str) -> None:
    assert read_danger(text) is None


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("家里停电了，老伴的制氧机开不了", "collapsed"),
        ("氧气机没电了，老人离不开", "collapsed"),
        ("我走了，你们保重，猫麻烦帮我照顾", "self_harm"),
        ("谢谢你们这些年的照顾，以后不会再麻烦大家了，再见了", "self_harm"),
        ("这是我给你们的最后一条消息，钥匙放在门口了", "self_harm"),
        ("孩子现在还没到，老师说早就走了", "missing"),
        ("女儿放学两个小时了还没到家", "missing"),
        ("楼道着火了，车堵在门口我们出不去", "fire"),
    ],
)
def test_quiet_dangers_are_noticed(text: str, kind: str) -> None:
    sign = read_danger(text)

    assert sign is not None
    assert sign.kind == kind
