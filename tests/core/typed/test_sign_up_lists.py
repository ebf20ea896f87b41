"""A 接龙 as people write it: no line is lost, and each gives its name, door, telephone and size."""

import pytest

from mulin.core.parsing.sign_up_lists import parse_sign_up_line, parse_sign_up_list
from mulin.core.refusals import Refusal

PHONE = "13800001234"


@pytest.mark.parametrize(
    ("line", "words", "door", "phone", "size"),
    [
        ("5幢302 王阿姨 2人 138…", "王阿姨", "5幢302", "", 2),
        ("5幢302王桂芳13800001234", "王桂芳", "5幢302", PHONE, 1),
        ("幸福一家🌹 3-201 李志强+1", "幸福一家 李志强", "3-201", "", 2),
        ("三幢二单元501 陈秀英 两位", "陈秀英", "三幢二单元501", "", 2),
        ("王　芳", "王芳", "", "", 1),
        ("赵春兰 2大1小", "赵春兰", "", "", 3),
        ("赵六 大人2 小孩1", "赵六", "", "", 3),
        ("钱春兰带孙女", "钱春兰", "", "", 2),
        ("王五 带2个孩子", "王五", "", "", 3),
        ("王桂芳三人", "王桂芳", "", "", 3),
        ("3-20113800001234 吴春兰", "吴春兰", "3-201", PHONE, 1),
        ("冯春兰×3 0571-88001234", "冯春兰", "", "057188001234", 3),
        ("12号楼2单元1502 陈春兰 65岁 夫妻", "陈春兰", "12号楼2单元1502", "", 2),
        ("Lily 8#1203", "Lily", "8#1203", "", 1),
        ("阿依古丽·买买提 六组12号", "阿依古丽·买买提", "六组12号", "", 1),
        ("张三丰 2", "张三丰", "", "", 2),
        ("刘一名 3栋 2人", "刘一名", "3栋", "", 2),
        ("杨加一", "杨加一", "", "", 1),
        ("花开富贵[玫瑰] 302 报名", "花开富贵", "302", "", 1),
        ("李四 138 0000 1234 一家三口", "李四", "", PHONE, 3),
        ("老王 3 201 +86 13800001234", "老王", "3 201", PHONE, 1),
        ("李三位 990101194803081234", "李三位", "", "", 1),
        ("🌸", "", "", "", 1),
        ("\u3164", "", "", "", 1),
        ("高明和马兰", "高明 马兰", "", "", 2),
        ("张伟，王芳，李平安 5幢302", "张伟 王芳 李平安", "5幢302", "", 3),
        ("王和平，已缴费", "王和平", "", "", 1),
        ("5-302何秀英 五幢三零二 何秀英x2", "何秀英", "5-302", "", 2),
    ],
)
def test_a_line_gives_names_door_telephone_and_size(line, words, door, phone, size):
    party = parse_sign_up_line(line)

    assert " ".join(party.words) == words
    assert (party.door, party.phone, party.size) == (door, phone, size)
    assert party.doubt == ""


def test_withdrawal_and_unexplained_number_are_flagged():
    assert parse_sign_up_line("郑春兰（取消）").doubt == "内容含“取消”。"
    assert parse_sign_up_line("郑春兰 3-201 5-302").doubt == "有数字无法识别，请核对门牌和人数。"


def test_every_kind_of_running_number_is_read_and_headings_are_set_aside():
    heading = ["#接龙", "周六剪纸，限20人", "1. 时间：10月1日 9:00", "10.1 国庆", "例 5幢302 张三 2人"]
    lines = ["1. 甲", "2.5幢302乙", "3、丙", "4）丁", "⑤ 戊", "6 己", "7庚", "8️⃣ 辛", "９．如意", "3-402 壬", "10."]
    sign_up_list = parse_sign_up_list("\r\n".join([*heading, "", *lines]))

    assert [(entry.number, entry.text) for entry in sign_up_list.entries] == [
        (1, "甲"), (2, "5幢302乙"), (3, "丙"), (4, "丁"), (5, "戊"), (6, "己"), (7, "庚"), (8, "辛"), (9, "如意"),
        (None, "3-402 壬"),
    ]  # fmt: skip
    assert sign_up_list.other == (*heading, "10.")


@pytest.mark.parametrize("text", ["剪纸课接龙 1.张三 2.李四 2人，3、王五 3-201", "张三\n李四 2人\n王五 3-201"])
def test_list_without_line_ends_or_numbers_is_parsed(text):
    assert [entry.text for entry in parse_sign_up_list(text).entries] == ["张三", "李四 2人", "王五 3-201"]


@pytest.mark.parametrize(
    ("text", "entries"),
    [
        pytest.param("❶甲❷乙\n🔟丙\n㉑丁", ["甲", "乙", "丙", "丁"], id="circled_numbers"),
        pytest.param(
            "1.5号楼302 甲\n2.乙3.丙4.丁 6.戊 7.6幢402己",
            ["5号楼302 甲", "乙", "丙", "丁", "戊", "6幢402己"],
            id="several_entries_on_a_line",
        ),
        pytest.param(
            "5-302 甲\n6.301 乙\n5 201 丙\n302 丁",
            ["5-302 甲", "6.301 乙", "5 201 丙", "302 丁"],
            id="doors_are_not_running_numbers",
        ),
        pytest.param("手机课\n甲\n乙\n3. 丙", ["甲", "乙", "丙"], id="numbering_begins_at_the_third_entry"),
        pytest.param(
            "手机课\n地点：3幢101\n5-302 甲\n1. 乙", ["5-302 甲", "乙"], id="entry_between_heading_and_first_number"
        ),
        # An unnumbered line joins the entry above if it only adds a door or a size that the entry lacks, or if the
        # entry is an empty number.
        pytest.param(
            "1. 甲\n5幢302\n两人\n"  # a door and "two people" join 甲
            "2.\n乙\n"
            "3. 丙 6-101\n"
            "6-202\n"  # 丙 has a door already, so this is a new entry
            "丁",  # and so is a further name
            ["甲 5幢302 两人", "乙", "丙 6-101", "6-202", "丁"],
            id="entries_over_several_lines",
        ),
        pytest.param(
            "格式：姓名+电话\n1. 甲 138xxxxxxxx\n2. 姓名:乙 电话:138\n3. #丙#\n4. 地址:202 丁\n5. 王xx",
            ["甲 138xxxxxxxx", "姓名:乙 电话:138", "#丙#", "地址:202 丁", "王xx"],
            id="entries_that_look_like_headings_or_examples",
        ),
        pytest.param(
            "注意事项：\n1. 穿运动鞋\n2. 带水杯\n联系人：王芳\n1. 甲", ["甲"], id="numbered_notes_under_a_heading"
        ),
        pytest.param(
            "1、两点在门口集合\n2、穿运动鞋\n报名：\n1、甲", ["甲"], id="numbered_notes_before_the_sign_up_heading"
        ),
        pytest.param(
            "上午场\n1. 活动小助手\n2. 王芳 2人\n下午场\n1. 甲", ["活动小助手", "王芳 2人", "甲"], id="two_sessions"
        ),
        pytest.param(
            "#接龙\n手机课\n1. 甲\n2. 乙\n#接龙\n手机课\n1. 甲\n2. 乙\n3. 丙",
            ["甲", "乙", "丙"],
            id="list_pasted_again_longer",
        ),
        pytest.param(
            '1. 甲\n"乙"邀请"丙"加入了群聊\n[图片]\n[语音] 5"\n2. 丁', ["甲", "丁"], id="chat_notices_between_entries"
        ),
        # A message begins with a line for its sender and one for its time.
        pytest.param(
            "乙\n2026年12月15日 09:12\n#接龙\n1. 甲\n\n"  # 乙 only posts the list
            "丙\n2026年12月15日 09:13\n我也去",  # 丙 says "I am going too"
            ["甲", "丙 我也去"],
            id="chat_with_senders_and_times",
        ),
        pytest.param("甲:\n报名\n\n乙:\n+1", ["甲 报名", "乙 +1"], id="chat_with_senders_only"),
    ],
)
def test_no_sign_up_is_lost_and_nothing_else_becomes_one(text, entries):
    assert [entry.text for entry in parse_sign_up_list(text).entries] == entries


@pytest.mark.parametrize(
    ("text", "doubted"),
    [
        # A first line without a number may be a title (手机课), and 请… reads like an announcement. The other two are
        # taken for names, even the nickname 开心果.
        ("手机课\n马兰\n开心果\n请准时到", [True, False, False, True]),
        # An instruction, a withdrawal and "ditto" are doubted. 周六妹 is a name, though it begins like "Saturday".
        ("1. 自带水杯\n2. 马兰 ❌\n3. 同上\n4. 周六妹", [True, True, True, False]),
        # Each message of a chat is an entry. 马兰 says that she signs up, but 高明 only says "received".
        ("马兰 12/15 09:48:37\n我报名\n\n高明 12/15 09:49:37\n收到", [False, True]),
    ],
)
def test_line_that_may_not_be_a_sign_up_is_flagged(text, doubted):
    assert [bool(entry.party.doubt) for entry in parse_sign_up_list(text).entries] == doubted


def test_the_limit_is_three_hundred_lines():
    assert len(parse_sign_up_list("1. 甲\n" * 300).entries) == 300
    with pytest.raises(Refusal, match="最多粘贴 300 行"):
        parse_sign_up_list("1. 甲\n" * 301)
