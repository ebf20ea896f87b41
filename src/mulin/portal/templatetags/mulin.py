"""Template tags and filters for every page: icons, dates, amounts and query strings."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from datetime import date, datetime, timedelta
from functools import cache
from typing import Any

from django import template
from django.forms import BaseForm, BoundField
from django.templatetags.static import static
from django.urls import reverse
from django.utils import timezone
from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.dates import drop_unknown_time, get_precision, to_local_time
from mulin.core.forms.concurrent_edits import list_text_differences
from mulin.core.forms.confirmations import list_posted_confirmations
from mulin.core.forms.fields import PlannedDateMixin
from mulin.core.forms.readback import only_awaits_confirmation
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.queries import NAMES
from mulin.core.i18n import stored_titles
from mulin.core.i18n.date_formats import (
    format_clock_time,
    format_day_with_weekday,
    format_deadline,
    format_full_date,
    format_short_date,
    format_weekday,
    to_displayed_day,
)
from mulin.core.i18n.language import is_english_active
from mulin.core.places import opening_hours_parser
from mulin.core.places.labels import format_label_for_viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import HOTLINE
from mulin.core.places.queries import NAMES as PLACE_NAMES
from mulin.core.practices.state import get_feature_switches
from mulin.core.publications import news
from mulin.core.records.calendar import get_cached_calendar, list_years_without_holidays
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.records.numbering import PATTERN as NUMBER
from mulin.core.records.undated import describe_undated_deadline
from mulin.core.web.pages import lacks_permission_for_url
from mulin.core.workbench import Cell
from mulin.engines.text.excerpts import ExcerptPart

register = template.Library()
BEGINNING = date(2000, 1, 1)  # stored as the first day of the rules that Mulin comes with
IN_ENGLISH = {"：": ": ", "，": ", ", "、": ", ", "。": ". ", "（": " (", "）": ") ", "　": " "}
TIMES = re.compile(r"\d\d:\d\d–\d\d:\d\d[，；、,;]?")
PHRASE = re.compile(r".+?(?:[，。！？；：、]+|$)", re.DOTALL)


@register.simple_tag
@cache
def icon(name: str) -> SafeString:
    """Render an icon from the SVG sprite, hidden from screen readers because its label stands beside it."""
    return format_html(
        '<svg class="icon" aria-hidden="true" focusable="false"><use href="{}#{}"></use></svg>',
        static("icons/icons.svg"),
        name,
    )


@register.simple_block_tag(takes_context=True)
def offered(context: template.Context, content: SafeString) -> str:
    """Omit the content if its first link needs a permission that the viewer lacks, or is switched off at `place`."""
    _before, _attribute, after_attribute = content.partition('href="')
    href, _quote, _after = after_attribute.partition('"')
    request = context.get("request")
    if lacks_permission_for_url(href, getattr(request, "viewer", ANONYMOUS)):
        return ""

    path = getattr(context.get("place"), "path", "")
    return content if get_feature_switches().should_show_link(href, request, path) else ""


TAG_ICONS = {"late": "triangle-alert", "soon": "clock", "now": "hourglass", "done": "check", "party": "flag"}


@register.simple_block_tag
def tag(content: SafeString, state: str = "") -> SafeString:
    """Render a status badge, with an icon for known states so that colour is never the only cue."""
    state_icon = icon(TAG_ICONS[state]) if state in TAG_ICONS else ""
    return mark_safe(f'<span class="tag" data-state="{conditional_escape(state)}">{state_icon}{content}</span>')


@register.simple_block_tag
def capture(content: SafeString) -> SafeString:
    """Keep a block's text for use in two places: `{% capture as name %}`. It is safe in an attribute too."""
    return mark_safe(content.replace('"', "&quot;"))


@register.simple_tag
def mark(sign: str) -> str:
    """Return a punctuation character in the active language: full-width in Chinese, its equivalent in English."""
    return IN_ENGLISH[sign] if is_english_active() else sign


@register.filter
def listed(words: Iterable[Any]) -> str:
    """Join words with the list separator of the active language: 门牌、姓名、电话."""
    return mark("、").join(str(word) for word in words)


@register.filter
def whole(text: str) -> SafeString:
    """Wrap a text, such as a telephone number, so that it never breaks across lines."""
    return format_html('<span class="nowrap">{}</span>', text)


@register.filter
def to_call(phone: str) -> SafeString:
    """Render a telephone number within a sentence, labelling the public hotline so that it does not seem local."""
    return format_html("{} {}", _("政务服务热线"), whole(phone)) if phone == HOTLINE else whole(phone)


@register.filter
def late_mark(happened: date | None, typed_at: datetime | None) -> str:
    """Return what follows the day of an act that was typed on a later day: " · 1月5日补记". Otherwise return ""."""
    late_entry = mark_late_entry("", happened, typed_at) if happened else ""
    return f" · {late_entry}" if late_entry else ""


@register.filter
def first_day(value: date) -> str:
    """Format the day from which a rule applies, or "from the start" for the rules shipped with Mulin."""
    return _("自始") if value == BEGINNING else day(value, "year")


@register.filter
def day(value: date | datetime | None, when: str = "") -> str:
    """Format a date as 11月24日, with the year if it differs or on "year"; "weekday" adds 星期二."""
    if not value:
        return ""
    if when == "weekday" and not get_precision(value):
        return format_day_with_weekday(value)
    return format_full_date(value) if when == "year" else format_short_date(value)


@register.filter
def weekday(value: date | datetime | None) -> str:
    """Return the name of a date's weekday in the active language, such as 星期二."""
    return format_weekday(value) if value else ""


@register.filter
def moment(value: datetime | None, when: str = "") -> str:
    """Format a date and time in the active language, such as 11月24日 14:05."""
    return f"{day(value, when)} {format_clock_time(value)}" if value else ""


@register.filter
def day_or_moment(value: datetime | None, when: str = "") -> str:
    """Format a moment that may have been entered without its time; then only the day is shown."""
    has_time = value is not None and isinstance(drop_unknown_time(value), datetime)
    return moment(value, when) if has_time else day(value, when)


@register.filter
def cell_text(cell: Cell) -> object:
    """Return the text of a staff list's cell, with a date or time in the active language."""
    if isinstance(cell.text, datetime):
        return moment(cell.text)
    if isinstance(cell.text, date):
        return day(cell.text)
    return cell.text


register.filter("deadline", format_deadline)
register.filter("undated", describe_undated_deadline)
register.filter("section_title", news.translate_section_title)
register.filter("office_hours", opening_hours_parser.translate_opening_hours)


@register.filter
def until(value: date | datetime | None, now: date | datetime) -> str:
    """Describe the time left or overdue (还有 3 天, 晚了 2 天); on the due day, in hours and minutes if timed."""
    if not value:
        return ""

    days = (to_displayed_day(value) - to_displayed_day(now)).days
    if days > 0:
        return ngettext("还有 %(days)d 天", "还有 %(days)d 天", days) % {"days": days}
    if days < 0:
        return ngettext("逾期 %(days)d 天", "逾期 %(days)d 天", -days) % {"days": -days}
    if isinstance(value, datetime) and isinstance(now, datetime) and not _is_last_minute_of_day(value):
        return _describe_minutes_left(value, now)
    return _("今天到期")


@register.filter
def past_holiday(deadline: date) -> date:
    """Return the day that a resident is told for a deadline of the staff: never a holiday."""
    return get_cached_calendar().postpone_day(deadline)


def _describe_minutes_left(deadline: datetime, now: datetime) -> str:
    minutes_left = int((deadline - now).total_seconds()) // 60
    if minutes_left == 0:  # the last minute shows as 1, not 0
        minutes_left = 1
    if minutes_left > 0:
        return _("还有 %(time)s") % {"time": minutes(minutes_left)}
    return _("逾期 %(time)s") % {"time": minutes(-minutes_left)}


def _is_last_minute_of_day(value: datetime) -> bool:
    local = to_local_time(value)
    return (local.hour, local.minute) == (23, 59)


@register.filter
def before(value: datetime | None) -> datetime | None:
    """Return the minute before a moment, so that a midnight deadline shows on the day it ends."""
    return value - timedelta(minutes=1) if value else None


@register.simple_tag
def share(percent: int) -> SafeString:
    """Render a percentage as a bar, hidden from screen readers because the figure stands beside it."""
    return format_html(
        '<svg class="share" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true" focusable="false">'
        '<rect class="share__whole" width="100" height="8"/>'
        '<rect class="chart__bar" width="{}" height="8"/></svg>',
        max(0, min(100, percent)),
    )


@register.filter
def money(fen: int | None) -> str:
    """Format an integer amount in fen as yuan: ¥1,234.50."""
    if fen is None:
        return ""
    yuan, rest = divmod(abs(fen), 100)
    sign = "−" if fen < 0 else ""
    return f"{sign}¥{yuan:,}.{rest:02d}"


@register.filter
def minutes(value: int | None) -> str:
    """Format minutes as hours and minutes (1 小时 30 分钟), with no line break before a unit."""
    if value is None:
        return ""

    hours, rest = divmod(abs(value), 60)
    parts = []
    if hours:
        parts.append(ngettext("%(n)d 小时", "%(n)d 小时", hours) % {"n": hours})
    if rest or not hours:
        parts.append(ngettext("%(n)d 分钟", "%(n)d 分钟", rest) % {"n": rest})

    sign = "−" if value < 0 else ""
    return sign + " ".join(part.replace(" ", "\u00a0") for part in parts)


@register.filter
def of_unit(name: str) -> str:
    """Translate the stored name of a responsible organisation (unit) into the visitor's language."""
    return NAMES.translate_name(name)


@register.filter
def of_place(name: str) -> str:
    """Translate a place's stored name into the visitor's language."""
    return PLACE_NAMES.translate_name(name)


@register.simple_tag(takes_context=True)
def place_label(context: template.Context, place: Place | str) -> str:
    """Return a place's label, with its community if the viewer may think of another; a text is left as it is."""
    return format_label_for_viewer(place, context["viewer"]) if isinstance(place, Place) else place


@register.simple_tag(takes_context=True)
def query(context: template.Context, **changes: Any) -> str:
    """Return the current query string with some parameters changed, or dropped when None or empty."""
    parameters = context["request"].GET.copy()
    for name, value in changes.items():
        if value is None or value == "":
            parameters.pop(name, None)
        else:
            parameters[name] = str(value)
    return f"?{parameters.urlencode()}"


@register.filter
def mistakes(form: BaseForm) -> int:
    """Count a form's fields with errors; non-field errors count as one."""
    return len(form.errors)


register.filter(only_awaits_confirmation)
register.filter(list_posted_confirmations)
register.filter(list_text_differences)


@register.filter
def anchor(field: BoundField) -> str:
    """Return the id that an error summary links to: a group's first choice, else the field."""
    return f"{field.auto_id}_0" if field.use_fieldset else field.id_for_label


@register.simple_tag
def label(columns: Sequence[Any], position: int) -> Any:
    """Return a cell's column heading, shown beside the cell when a table is stacked on a phone."""
    return columns[position] if position < len(columns) else ""


@register.filter
def numbers(text: str) -> SafeString:
    """Escape a text and turn each register number in it into a link."""
    escaped = conditional_escape(text)
    search_url = reverse("search")
    return mark_safe(
        NUMBER.sub(lambda match: f'<a class="nowrap" href="{search_url}?q={match[0]}">{match[0]}</a>', escaped)
    )


@register.filter
def marked(pieces: Iterable[ExcerptPart]) -> SafeString:
    """Render a search excerpt with the matching words highlighted."""
    html_parts: list[str] = []
    for piece in pieces:
        text = conditional_escape(piece.text)
        html_parts.append(f"<mark>{text}</mark>" if piece.found else text)
    return mark_safe("".join(html_parts))


@register.filter
def phrases(text: str) -> SafeString:
    """Wrap each phrase of a heading in a span, so that lines break at punctuation, not inside words."""
    escaped = conditional_escape(text)
    heading_phrases = PHRASE.findall(escaped)
    if len(heading_phrases) < 2:
        return mark_safe(escaped)
    return mark_safe("".join(f'<span class="phrase">{phrase}</span>' for phrase in heading_phrases))


@register.filter
def retold(text: str) -> str:
    """Translate a title that Mulin composed and stored in Chinese into the visitor's language."""
    return stored_titles.translate_stored_text(text, NAMES.translate_name)


@register.filter
def times(text: str) -> SafeString:
    """Render opening hours so that no line breaks inside a range such as 10:45–12:30."""
    return mark_safe(TIMES.sub(r'<span class="nowrap">\g<0></span>', conditional_escape(text)))


@register.filter
def years_missing(field: BoundField) -> list[int]:
    """List the years relevant to a deadline field whose public holidays have not been entered."""
    if not (isinstance(field.field, PlannedDateMixin) and field.field.planned):
        return []
    value = field.value()
    chosen_year_start = date(value.year, 1, 1) if isinstance(value, date) else None
    return list(list_years_without_holidays(timezone.localdate(), chosen_year_start))
