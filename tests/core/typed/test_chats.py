"""Messages copied from a chat group keep their speaker, their time and every word."""

from datetime import datetime

import pytest

from mulin.core.dates import ZONE
from mulin.core.parsing.chats import parse_chat_messages

NOW = datetime(2026, 12, 20, 10, tzinfo=ZONE)  # a Sunday
LAMP = ("王阿姨", "2026-12-18 09:12", "灯坏了")  # an expected message: speaker, time and words


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param(
            (
                "群的聊天记录如下\n\n—————  2026-12-18  —————\n\n王阿姨  09:12\n\n灯坏了\n\n"
                "小李  下午3:05\n\n[图片]\n电话：138"
            ),
            [("", "", "群的聊天记录如下"), LAMP, ("小李", "2026-12-18 15:05", "[图片]\n电话：138")],
            id="day_in_a_dividing_line",
        ),
        pytest.param(
            "王阿姨\n2026年12月18日 09:12\n灯坏了\n\n小李\n2026年12月18日 19:12\n是的\n明天 9:00\n再说",
            [LAMP, ("小李", "2026-12-18 19:12", "是的\n明天 9:00\n再说")],
            id="name_and_time_on_lines_of_their_own",
        ),
        pytest.param("王阿姨@微信@微信联系人 12/18 09:12:03\n灯坏了", [LAMP], id="wecom_suffix_after_the_name"),
        pytest.param("2026-12-18 09:12:03 王阿姨(123456)\n灯坏了", [LAMP], id="time_first_and_an_account_number"),
        pytest.param("王阿姨 星期五 上午9:12\n灯坏了", [LAMP], id="weekday_means_last_friday"),
        pytest.param(
            "王阿姨 12-31 09:12\n灯坏了",
            [("王阿姨", "2025-12-31 09:12", "灯坏了")],
            id="day_still_ahead_means_last_year",
        ),
        pytest.param("王阿姨 2-30 09:12\n灯坏了", [("王阿姨", "", "灯坏了")], id="impossible_day_gives_no_time"),
        pytest.param(
            "王阿姨 09:12\n我们约在 10:30",
            [("王阿姨", "2026-12-20 09:12", "我们约在 10:30")],
            id="words_that_end_in_a_time",
        ),
        pytest.param(
            "[23:15] 小李：灯坏了，时间：三天",
            [("小李", "2026-12-19 23:15", "灯坏了，时间：三天")],
            id="time_still_ahead_means_yesterday",
        ),
        pytest.param(
            "王阿姨:\n问题如下：\n电话：138\n\n小李:\n「王阿姨：灯坏了」\n我家也是",
            [("王阿姨", "", "问题如下：\n电话：138"), ("小李", "", "「王阿姨：灯坏了」\n我家也是")],
            id="no_times_and_colons_within_the_words",
        ),
        pytest.param(
            "昨天 21:05\n王阿姨：9:30灯就灭了\n地址：3幢\n08:10\n老张: 是",
            [("王阿姨", "2026-12-19 21:05", "9:30灯就灭了\n地址：3幢"), ("老张", "2026-12-20 08:10", "是")],
            id="time_on_the_line_above_the_name",
        ),
        pytest.param("王阿姨@微信@微信联系人12/18 9:12:3\n灯坏了", [LAMP], id="wecom_suffix_without_a_space"),
        pytest.param("王阿姨 12/18/26 9:12 AM\n灯坏了", [LAMP], id="american_date_and_time"),
        pytest.param("王阿姨 12-18 09:12：灯坏了", [LAMP], id="name_time_and_words_on_one_line"),
        pytest.param("小李 12-18 09:11\n\n王阿姨 12-18 09:12\n灯坏了", [LAMP], id="empty_message_is_dropped"),
        pytest.param(
            "小李 2025/12/31 23:10:01\n好\n王阿姨 12/18 09:12:02\n灯坏了",
            [("小李", "2025-12-31 23:10", "好"), LAMP],
            id="year_is_not_carried_to_the_next_message",
        ),
        pytest.param(
            "小李 12-18 09:11\n停水是从 12月16日 08:00\n施工时间 22:30\n太晚了\n王阿姨 12-18 09:12\n灯坏了",
            [("小李", "2026-12-18 09:11", "停水是从 12月16日 08:00\n施工时间 22:30\n太晚了"), LAMP],
            id="words_that_look_like_a_name_and_a_time",
        ),
        pytest.param(
            "。\n2026年12月18日 09:11\n停水了，从\n09:00\n开始\n\n王阿姨\n2026年12月18日 09:12\n灯坏了",
            [("。", "2026-12-18 09:11", "停水了，从\n09:00\n开始"), LAMP],
            id="speaker_named_with_a_full_stop_and_a_lone_time_in_the_words",
        ),
        pytest.param(
            '王阿姨 12-18 09:12\n灯坏了\n"小李" 撤回了一条消息',
            [LAMP, ("", "", '"小李" 撤回了一条消息')],
            id="notice_of_a_recalled_message_stands_apart",
        ),
        pytest.param(
            "王阿姨:\n灯坏了\n物业回复：\n明天修\n\n小李:\n这是一条引用/回复消息：\n“王阿姨:\n灯坏了”\n是的",
            [
                ("王阿姨", "", "灯坏了\n物业回复：\n明天修"),
                ("小李", "", "这是一条引用/回复消息：\n“王阿姨:\n灯坏了”\n是的"),
            ],
            id="quoted_speaker_starts_no_message",
        ),
        pytest.param(
            "灯坏了\n垃圾早上7:30还在",
            [("", "", "灯坏了"), ("", "", "垃圾早上7:30还在")],
            id="without_names_each_line_is_a_message",
        ),
        pytest.param(
            "王阿姨：灯坏了\n李四：12幢漏水\n早上7:30就漏了\n赵六3-201：15号楼也是\n小李：20分钟后到",
            [
                ("王阿姨", "", "灯坏了"),
                ("李四", "", "12幢漏水\n早上7:30就漏了"),
                ("赵六3-201", "", "15号楼也是"),
                ("小李", "", "20分钟后到"),
            ],
            id="words_may_begin_with_a_number",
        ),
        pytest.param(
            "王阿姨 2026-12-18 09:12：灯坏了\n李四 2026-12-18 09:15：12幢漏水",
            [("王阿姨", "2026-12-18 09:12", "灯坏了"), ("李四", "2026-12-18 09:15", "12幢漏水")],
            id="a_building_after_the_time_is_not_its_seconds",
        ),
    ],
)
def test_each_layout_gives_speaker_time_and_words(text, expected):
    parsed_messages = []
    for message in parse_chat_messages(text, NOW):
        sent_at = f"{message.at:%Y-%m-%d %H:%M}" if message.at else ""
        parsed_messages.append((message.name, sent_at, message.words))

    assert parsed_messages == expected
