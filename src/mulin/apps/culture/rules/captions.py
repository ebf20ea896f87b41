"""Pure conversion of SRT or WebVTT captions in UTF-8, UTF-16 or GBK to the WebVTT that browsers read."""

from __future__ import annotations

import codecs
import html
import re

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal, require

MAX_CAPTION_BYTES = 2**20
# Hours (optional), minutes, seconds and thousandths: 00:01:02,500 in SRT, 01:02.500 in WebVTT.
_TIME = r"(?:([0-9]{1,2}):)?([0-5]?[0-9]):([0-5][0-9])[,.]([0-9]{1,3})"
_TIMING_LINE = re.compile(rf"{_TIME}\s*-->\s*{_TIME}(?:\s.*)?")  # 00:01.500 --> 00:03.000 align:start
_MARKUP = re.compile(r"</?(?:[biuvc]|font)\b[^>]*>|\{\\[^}]*\}")  # <i>, </font>, {\an8}


def _decode_caption_file(data: bytes) -> str:
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    encodings = ("utf-16",) if is_utf16 else ("utf-8-sig", "gb18030")
    for encoding in encodings:
        try:
            return data.decode(encoding).replace("\x00", "")
        except UnicodeError:
            continue
    return ""


def _format_cue_time(hours: str | None, minutes: str, seconds: str, thousandths: str) -> str:
    return f"{int(hours or 0):02}:{int(minutes):02}:{seconds}.{thousandths:0<3}"


def _parse_cue_times(line: str, number: int) -> str:
    """Return a cue's timing line in WebVTT form; refuse an unreadable one, or one that does not end after its start."""
    if match := _TIMING_LINE.fullmatch(line):
        # Each time has four groups: hours, minutes, seconds and thousandths.
        start = _format_cue_time(*match.groups()[:4])
        end = _format_cue_time(*match.groups()[4:])
        if start < end:  # zero-padded times compare correctly as text
            return f"{start} --> {end}"
    raise Refusal(_("字幕第 %(n)s 行的时间有误：%(line)s") % {"n": number, "line": line[:60]})


def convert_to_webvtt(data: bytes) -> str:
    """Convert an uploaded caption file to WebVTT, keeping only each cue's times and plain text.

    >>> convert_to_webvtt("1\\n00:00:01,5 --> 00:00:03,000\\n<i>大家好</i>\\n".encode("gbk")).split("\\n")
    ['WEBVTT', '', '00:00:01.500 --> 00:00:03.000', '大家好', '']
    """  # noqa: D301 - the doctest writes line ends
    require(len(data) <= MAX_CAPTION_BYTES, _("字幕文件不能超过 1 MB。"))
    lines = [line.strip() for line in _decode_caption_file(data).splitlines()]

    cues: list[list[str]] = []  # each is a timing line followed by its lines of text
    inside_cue = False
    for number, line in enumerate(lines, 1):
        if "-->" in line:
            timing = _parse_cue_times(line, number)
            # A number just above the timing line is this cue's, if no empty line ended the previous one.
            if inside_cue and cues[-1][-1].isdecimal():
                cues[-1].pop()

            cues.append([timing])
            inside_cue = True
        elif not line:
            inside_cue = False
        elif inside_cue:
            words = html.unescape(_MARKUP.sub("", line)).strip()
            if words:
                cues[-1].append(html.escape(words, quote=False))

    require(cues, _("文件中没有字幕，请选择 SRT 或 VTT 文件。"))
    blocks = ["\n".join(cue) for cue in cues]
    return "\n\n".join(["WEBVTT", *blocks]) + "\n"
