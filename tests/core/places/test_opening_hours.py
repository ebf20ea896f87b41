"""Opening hours as people write them, and what is open when.

Hours are kept in OpenStreetMap's short form, such as "Mo-Fr 08:00-17:00; PH off", where PH is public holidays. Text in
that form, which begins with an English weekday, is taken literally on a 24-hour clock. Any other text is refused if it
may mean two things. So "Mo-Su 09:00-05:00" closes the next morning, while "08:00-04:30" may mean 16:30 and is refused.
"""

from __future__ import annotations

from datetime import datetime

import pytest
from django.utils import translation

from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours as read
from mulin.core.refusals import Refusal


@pytest.mark.parametrize(
    ("written", "kept"),
    [
        ("周一至周五 8点到11点半、下午1点到5点；周六 8-12", "Mo-Fr 08:00-11:30,13:00-17:00; Sa 08:00-12:00"),
        ("每天 6:30-18:00，法定节假日休息", "Mo-Su 06:30-18:00; PH off"),
        ("周一到五 8-17", "Mo-Fr 08:00-17:00"),
        ("星期六、日 9:00—12:00", "Sa-Su 09:00-12:00"),
        ("周一、三、五 上午8点半到11点", "Mo,We,Fr 08:30-11:00"),
        ("工作日 8:30-17:30 周末 9-16", "Mo-Fr 08:30-17:30; Sa-Su 09:00-16:00"),
        ("Tue to Thursday 9:00-17:00", "Tu-Th 09:00-17:00"),
        ("２４小时", "Mo-Su 00:00-24:00"),
        ("Fr,Sa 18:00-02:00", "Fr-Sa 18:00-02:00"),
        ("18:00-次日凌晨2点", "Mo-Su 18:00-02:00"),
        ("晚上10点到12点", "Mo-Su 22:00-24:00"),
        ("早8点到晚8点", "Mo-Su 08:00-20:00"),
        ("周五至周一 ０９３０－１７３０", "Mo,Fr-Su 09:30-17:30"),
        ("每天八点半到下午五点", "Mo-Su 08:30-17:00"),
        ("9:00-17:00（周一至周五）", "Mo-Fr 09:00-17:00"),
    ],
)
def test_hours_are_read_and_kept_in_one_form(written: str, kept: str) -> None:
    hours = read(written)
    assert hours
    assert hours.text == kept
    assert read(hours.text) == hours


def test_empty_text_gives_no_hours() -> None:
    assert not read("")


@pytest.mark.parametrize(
    ("written", "kept"),
    [
        ("每天 8-20 点；周日 9-12 点", "Mo-Sa 08:00-20:00; Su 09:00-12:00"),
        ("Mo-Su 08:00-20:00; Su 09:00-12:00; We off", "Mo-Tu,Th-Sa 08:00-20:00; Su 09:00-12:00"),
        # 每天 ("every day") does not replace the hours of a day that was named before it.
        ("周日 9-12 点，每天 8-20 点", "Mo-Sa 08:00-20:00; Su 09:00-12:00"),
        ("工作日 8-12，14-17，周五下午休息", "Mo-Th 08:00-12:00,14:00-17:00; Fr 08:00-12:00"),
        ("周末 8-12，14-17；周日上午不开", "Sa 08:00-12:00,14:00-17:00; Su 14:00-17:00"),
        ("每天8点到20点，周日休息", "Mo-Sa 08:00-20:00"),
        ("周二至周日 9:00-17:00（周一闭馆）", "Tu-Su 09:00-17:00"),
        ("周一休息，9:00-17:00", "Tu-Su 09:00-17:00"),
        ("周一闭馆，其余时间 9:00-17:00", "Tu-Su 09:00-17:00"),
        ("除周一外，每天 9:00-17:00", "Tu-Su 09:00-17:00"),
        ("每天 9:00-17:00，除周一、周二", "We-Su 09:00-17:00"),
        ("周日、节假日休息，其余时间8:30-17:00", "Mo-Sa 08:30-17:00; PH off"),
        ("每天 8:00-20:00，节假日照常", "Mo-Su 08:00-20:00"),
    ],
)
def test_a_named_day_may_have_other_hours_or_be_closed(written: str, kept: str) -> None:
    hours = read(written)
    assert hours
    assert hours.text == kept


@pytest.mark.parametrize(
    ("written", "kept"),
    [
        ("周一至周五 上午8-12点；下午1-5点", "Mo-Fr 08:00-12:00,13:00-17:00"),
        ("工作日 8:00-12:00；每天 14:00-17:00", "Mo-Fr 08:00-12:00,14:00-17:00; Sa-Su 14:00-17:00"),
        ("周一 8:00-12:00；周一 14:00-17:00", "Mo 08:00-12:00,14:00-17:00"),
        ("周一至周三上午8-12点；周二下午2-5点", "Mo,We 08:00-12:00; Tu 08:00-12:00,14:00-17:00"),
    ],
)
def test_a_rule_for_the_same_days_or_the_afternoon_adds_to_the_earlier_one(written: str, kept: str) -> None:
    hours = read(written)
    assert hours
    assert hours.text == kept


@pytest.mark.parametrize("written", ["工作日 9点半到5点", "8点-8点", "8点半-11点半，1点-5点", "晚上8点到2点"])
def test_a_time_of_two_meanings_is_asked_about(written: str) -> None:
    with pytest.raises(Refusal, match="是上午还是下午"):
        read(written)


@pytest.mark.parametrize(
    "written",
    [
        pytest.param("8:00-20:00，周日下午休息", id="the-hours-run-through-noon"),
        pytest.param("周五下午休息，8-12，14-17", id="the-day-has-no-hours-yet"),
        pytest.param("8-12，周日晚上不开", id="an-evening-is-closed"),
        pytest.param("8-12，14-17，周五下午、周六休息", id="a-second-day-is-named"),
    ],
)
def test_half_a_day_off_does_not_close_the_whole_day(written: str) -> None:
    """A morning or an afternoon can be closed only on a single day whose hours, given before, pause at noon."""
    with pytest.raises(Refusal, match="开放时间"):
        read(written)


@pytest.mark.parametrize(
    ("written", "kept"),
    [
        ("周一至周五（节假日除外）9:00-17:00", "Mo-Fr 09:00-17:00; PH off"),
        ("周一至周五（周三除外）9:00-17:00", "Mo-Tu,Th-Fr 09:00-17:00"),
        ("每天（除周一）9:00-17:00", "Tu-Su 09:00-17:00"),
        ("周二至周日（周一闭馆）9-17", "Tu-Su 09:00-17:00"),
        ("工作日除周三外 8-12，14-17", "Mo-Tu,Th-Fr 08:00-12:00,14:00-17:00"),
        ("周三休息，周一至周六 9:00-17:00", "Mo-Tu,Th-Sa 09:00-17:00"),
        ("9:00-17:00（周一至周五）；周六 9:00-12:00", "Mo-Fr 09:00-17:00; Sa 09:00-12:00"),
        ("9:00-17:00（周一至周五），节假日休息", "Mo-Fr 09:00-17:00; PH off"),
        ("周末（9-17）", "Sa-Su 09:00-17:00"),
    ],
)
def test_an_exception_is_not_about_the_days_before_it(written: str, kept: str) -> None:
    hours = read(written)
    assert hours
    assert hours.text == kept


@pytest.mark.parametrize(
    "written",
    [
        "工作日，节假日除外，9:00-17:00",
        "周二至周日，周三休息，9:00-17:00",
        "除周一 每天 9:00-17:00",
        "9:00-17:00 周一至周五，节假日休息",
        "9:00-17:00 周一至周五，周六 9:00-12:00",
        "9:00-17:00，10:00-16:00（周末）",
    ],
)
def test_days_that_may_belong_to_either_side_are_refused(written: str) -> None:
    with pytest.raises(Refusal, match="开放时间"):
        read(written)


def test_hours_that_were_stored_with_an_overlap_are_still_read() -> None:
    hours = read("Su 08:00-20:00,09:00-12:00; Mo 12:00-10:00")
    assert hours

    # Slots are minutes after that day's midnight.
    monday, *_other_days, sunday = hours.days
    assert sunday == ((480, 1200), (540, 720))
    assert monday == ((720, 2040),)


@pytest.mark.parametrize(
    "written", ["随便", "每天 8:00-21:00 more", "周一", "8:00", "8:00-25:00", "周八 8-9", "-", "8:00-9:00-10:00"]
)
def test_unreadable_hours_are_refused(written: str) -> None:
    with pytest.raises(Refusal, match="开放时间"):
        read(written)


@pytest.mark.parametrize("written", ["8:00 24小时 17:00", "周一 8:00-全天-17:00", "8:00 24 hours 17:00"])
def test_a_whole_day_between_an_opening_and_its_closing_is_refused(written: str) -> None:
    with pytest.raises(Refusal, match="开放时间"):
        read(written)


@pytest.mark.parametrize("language", ["zh-hans", "en"])
@pytest.mark.parametrize(
    "hours", ["Mo-Fr 08:00-11:30,13:00-17:00; Sa 08:00-12:00; PH off", "Mo-Su 00:00-24:00", "Tu,Th 18:00-02:00"]
)
def test_described_hours_are_read_back_unchanged(hours: str, language: str) -> None:
    with translation.override(language):
        reread_hours = read(describe_opening_hours(read(hours)))
    assert reread_hours
    assert reread_hours.text == hours


def test_a_night_belongs_to_the_day_it_begins_on_and_holidays_close() -> None:
    bar = read("周日 22:00-02:00；节假日休息")

    assert bar
    # 2 March 2026 is a Monday.
    assert bar.is_open_at(datetime(2026, 3, 2, 1, 59))  # noqa: DTZ001 - a local moment
    assert not bar.is_open_at(datetime(2026, 3, 2, 2, 0))  # noqa: DTZ001
    assert not bar.is_open_at(datetime(2026, 3, 2, 1, 59), holiday=True)  # noqa: DTZ001
    # In minutes of the week: Monday until 02:00, and Sunday from 22:00.
    assert bar.week == ((0, 120), (6 * 1440 + 1320, 10080))


@pytest.mark.parametrize(
    ("written", "kept"),
    [
        ("朝九晚六", "Mo-Su 09:00-18:00"),
        ("周1-6 早8晚5", "Mo-Sa 08:00-17:00"),
        ("全年无休 5:30-21:00", "Mo-Su 05:30-21:00"),
        ("每逢周二 下午两点到四点", "Tu 14:00-16:00"),
        ("上午9点到2点", "Mo-Su 09:00-14:00"),
        ("8:30am-4:30pm", "Mo-Su 08:30-16:30"),
        ("晚上6点到8点半，早上6点到8点", "Mo-Su 06:00-08:00,18:00-20:30"),
        ("午餐10:30-12:30 晚餐4:30-6:30", "Mo-Su 10:30-12:30,16:30-18:30"),
        ("法定工作日 9:00-17:30（12:00-14:00午休）", "Mo-Fr 09:00-12:00,14:00-17:30"),
        ("9:00-17:30，午休12:00-14:00", "Mo-Su 09:00-12:00,14:00-17:30"),
        ("9:00-17:30（11:30-13:00休息），周日休息", "Mo-Sa 09:00-11:30,13:00-17:30"),
        ("9:00-17:30，中午不休", "Mo-Su 09:00-17:30"),
        # Further hours for one day add to its earlier ones if they begin at 17:00 or later.
        ("工作日 9:00-17:00，周五 18:30-20:30", "Mo-Th 09:00-17:00; Fr 09:00-17:00,18:30-20:30"),
        ("17:00-1:00", "Mo-Su 17:00-01:00"),
        ("上午8-11 下午2-5", "Mo-Su 08:00-11:00,14:00-17:00"),
        ("22点到6点", "Mo-Su 22:00-06:00"),
        ("晚上10点-02:00", "Mo-Su 22:00-02:00"),
        ("10:00-次日02:00", "Mo-Su 10:00-02:00"),
        ("Mo-Su 09:00-05:00", "Mo-Su 09:00-05:00"),
        # In the short form, further hours for one of the days replace its earlier ones, even in the evening.
        ("Mo-Fr 08:00-12:00; We 18:00-20:00", "Mo-Tu,Th-Fr 08:00-12:00; We 18:00-20:00"),
    ],
)
def test_halves_of_the_day_pauses_and_evenings_are_read(written: str, kept: str) -> None:
    hours = read(written)
    assert hours
    assert hours.text == kept


@pytest.mark.parametrize(
    "written",
    [
        # The whole slot may be twelve hours later.
        "周四 2:00-4:00",
        "两点到四点",
        "7点到9点",
        "6:00-9:00",
        # It closes before it opens, so it either runs overnight or is on a 12-hour clock.
        "08:00-04:30",
        "19:00-9:30",
        "晚上8点到6点",
        # The second slot names no part of the day, and as written it begins before the first.
        "09:00-11:00，01:30-04:00",
        "下午2-3点，4-5点",
        "下午1:00-4:00 8:00-11:00",
    ],
)
def test_hours_that_may_be_at_night_or_in_the_afternoon_are_asked_about(written: str) -> None:
    with pytest.raises(Refusal, match="是上午还是下午"):
        read(written)


@pytest.mark.parametrize(
    "written",
    [
        pytest.param("逢二、七 6:00-12:00", id="market-days-of-the-lunar-month"),
        pytest.param("三、五 9:00-11:00", id="weekdays-or-days-of-the-month"),
        pytest.param("9:00-17:00（12:00-13:00）", id="inner-slot-not-called-a-break"),
        pytest.param("午休12:00-13:00", id="break-without-opening-hours"),
        pytest.param("八九点到11点", id="from-eight-or-nine"),
        # Wednesday's hours begin before 17:00 and are not called 下午, so they may add or replace.
        pytest.param("每天 8:00-12:00，周三 14:00-16:00", id="in-addition-or-instead"),
        pytest.param("8:00-次日10:00", id="longer-than-a-day"),
        pytest.param("8、10点", id="two-times-and-no-range"),
        pytest.param("8:305-17:00", id="three-digits-of-minutes"),
        pytest.param("8:00-17:00" + "，" * 600, id="over-the-limit-of-600-characters"),
    ],
)
def test_hours_that_can_be_read_in_two_ways_are_refused(written: str) -> None:
    with pytest.raises(Refusal, match="无法识别"):
        read(written)


@pytest.mark.parametrize("language", ["zh-hans", "en"])
def test_stored_hours_that_end_next_morning_say_so_and_can_be_typed_again(language: str) -> None:
    with translation.override(language):
        words = describe_opening_hours(read("Mo-Su 09:00-05:00"))
    assert words.endswith(("09:00–次日 05:00", "09:00–next day 05:00"))
    assert read(words) == read("Mo-Su 09:00-05:00")
