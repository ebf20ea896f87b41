"""Captions: their times, their words and their size."""

from __future__ import annotations

from mulin.apps.culture.rules.captions import convert_to_webvtt
from tests.boundary_values import refusal_of

CUE = "00:01.000 --> 00:02.000\n大家好\n"
CUE_AS_WEBVTT = "WEBVTT\n\n00:00:01.000 --> 00:00:02.000\n大家好\n"


def test_times_are_written_in_full() -> None:
    times = {
        "0:01,5 --> 0:01,501": "00:00:01.500 --> 00:00:01.501",
        "59:59.99-->1:00:00.0 align:start": "00:59:59.990 --> 01:00:00.000",
        "9:02:03,004 --> 10:05:06,007": "09:02:03.004 --> 10:05:06.007",
    }

    for typed_line, expected_line in times.items():
        webvtt = convert_to_webvtt(f"{typed_line}\n好".encode())
        _header, _blank_line, time_line, *_words = webvtt.split("\n")
        assert time_line == expected_line


def test_a_cue_that_does_not_end_after_it_begins_is_refused_with_its_line() -> None:
    for line in ("00:02.000 --> 00:02.000", "00:02.000 --> 00:01.999", "00:59.000 --> 00:60.000", "开头 --> 结尾"):
        assert refusal_of(convert_to_webvtt, f"{CUE}\n{line}\n好".encode()) == f"字幕第 4 行的时间有误：{line}"

    # The message quotes at most 60 characters of the line.
    long_line = "-->" + "长" * 58
    assert refusal_of(convert_to_webvtt, long_line.encode()) == "字幕第 1 行的时间有误：-->" + "长" * 57


def test_numbers_notes_and_markup_are_dropped_and_words_stay_text() -> None:
    subtitles = (
        "WEBVTT\n"
        "1\n"  # a number just above a time line is that cue's number
        "0:01.0 --> 0:02.0\n"
        '<i>甲</i> &amp; "乙" < 丙\n'
        "{\\an8}\n"  # markup for the position on the screen
        "2\n"  # a cue's number
        "0:03.0 --> 0:04.0\n"
        "一共\n"
        "120\n"  # words, because an empty line follows and not a time line
        "\n"
        "NOTE 不要\n"  # outside any cue
        "\n"
        "0:05.0 --> 0:06.0\n"
        "丁\n"
        "0:07.0 --> 0:08.0\n"
        "戊\n"
        "己\n"
        "5\n"  # a cue's number
        "0:09.0 --> 0:10.0\n"
        "庚"
    )

    assert convert_to_webvtt(subtitles.encode()).split("\n\n") == [
        "WEBVTT",
        '00:00:01.000 --> 00:00:02.000\n甲 &amp; "乙" &lt; 丙',
        "00:00:03.000 --> 00:00:04.000\n一共\n120",
        "00:00:05.000 --> 00:00:06.000\n丁",
        "00:00:07.000 --> 00:00:08.000\n戊\n己",
        "00:00:09.000 --> 00:00:10.000\n庚\n",
    ]


def test_the_usual_encodings_are_read() -> None:
    files = [CUE.encode(encoding) for encoding in ("utf-8", "utf-8-sig", "gb18030", "utf-16")]
    files += [b"\xfe\xff" + CUE.encode("utf-16-be"), CUE.replace("家", "\x00家").encode()]

    assert {convert_to_webvtt(content) for content in files} == {CUE_AS_WEBVTT}
    for content in (b"", "只有字".encode(), b"\x80\xff"):
        assert refusal_of(convert_to_webvtt, content) == "文件中没有字幕，请选择 SRT 或 VTT 文件。"


def test_a_file_has_at_most_one_megabyte() -> None:
    assert convert_to_webvtt(CUE.encode().ljust(1_048_576)) == CUE_AS_WEBVTT
    assert refusal_of(convert_to_webvtt, CUE.encode().ljust(1_048_577)) == "字幕文件不能超过 1 MB。"
