"""Pure functions that fill a provider's message template without truncating anything.

A template is a fixed text with named gaps, and each gap is filled from one of Mulin's variables:

- `title` is the subject, `news` says in full what happened, and `note` is what somebody typed about it.
- A message about a date also gives its news in parts: `event` is a label of up to five characters (时间变更), `when`
  and `place` are the time and place, and `was` is the former time. These seven variables are the `CONTENT`.
- The others include `number`, the reference number of the subject, and `time`, when the notification was written.

A message's `form` is its `TemplateKind`, such as a cancellation. Each kind may have a template of its own.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

from mulin.core.notifications.message import CONTENT, WILL_CALL, Message
from mulin.core.notifications.template_fields import TemplateKind

Accepts = Callable[[str, str, str], bool]  # the template's name for a variable, our name, and the value
PAUSE = re.compile(r"(?<=[。；！？，：;])")  # the position just after a punctuation mark
OPEN_LINK = "有新消息，请点击查看"
MORE = "，另有说明"
FILLERS = ("-", "无", "0")  # providers refuse an empty value; one of these suits each type


@dataclass(frozen=True)
class Template:
    """A provider-approved template, with the Mulin variable that fills each of its variables.

    `is_event_specific`: its fixed text says what happened, because it serves one kind of event.
    """

    code: str
    variables: Mapping[str, str]
    is_event_specific: bool = False

    def uses_variables(self, *mulin_names: str) -> bool:
        """Return whether each of the given Mulin variables fills one of the template's variables."""
        return set(mulin_names) <= set(self.variables.values())


def _collapse_to_one_line(text: str) -> str:
    return " ".join(text.split())


def _join_sentences(*parts: str) -> str:
    text = ""
    for part in filter(None, parts):
        needs_full_stop = text and text[-1] not in "。！？：；，"
        text += f"。{part}" if needs_full_stop else part
    return text


class _SubjectNaming(NamedTuple):
    """Where a message names its subject: in the variable `title`, at the start of the news, or in neither."""

    title: str = ""
    news_heading: str = ""


def _list_ways_to_split_text(text: str, template: Template, note_start: int) -> Iterator[dict[str, str]]:
    """Yield the ways to split a text over the variables `news` and `note`, with as much as possible in `news` first.

    A cut is made between sentences. A comma will do only within the note, which begins at the index `note_start` of
    `text`. Nothing is yielded if there is a text and the template has neither variable.
    """
    text_variables = [name for name in ("news", "note") if template.uses_variables(name)]
    text = text.removesuffix("。")
    if not text:
        yield {}  # one way, which needs neither variable
        return
    if not text_variables:
        return  # no way: the template has no place for the text

    yield {text_variables[0]: text}
    if len(text_variables) == 1:
        return

    cut_positions = [pause.start() for pause in PAUSE.finditer(text) if pause.start() < len(text)]
    for cut in reversed(cut_positions):
        ends_sentence = text[cut - 1] in "。；！？"
        if ends_sentence or cut > note_start:
            yield {"news": text[:cut].rstrip("。，；"), "note": text[cut:]}


def _list_message_bodies(message: Message, template: Template, values: Mapping[str, str]) -> list[str]:
    """List the texts that could fill `news`, best first, leaving out what the template's other parts already say.

    For example, a message has the news 9:00改在10:00，活动室, and gives the same in parts: event=时间变更, was=9:00,
    when=10:00 and place=活动室. If the template has variables for `when` and `place`, the text 时间变更。原定9:00 is
    enough. The whole news will always do, and comes last.
    """
    whole_news = values["news"]
    # A short text leaves out the time and the place, so the template must show them in variables of their own.
    shows_time_and_place = all(template.uses_variables(name) for name in ("when", "place") if values[name])
    if not values["event"] or not shows_time_and_place:
        return [whole_news]

    must_say_former_time = values["was"] and not template.uses_variables("was")
    former_time = f"原定{values['was']}" if must_say_former_time else ""
    short_bodies = _list_short_bodies(message, template, event=values["event"], former_time=former_time)
    return [*short_bodies, whole_news]


def _list_short_bodies(message: Message, template: Template, *, event: str, former_time: str) -> list[str]:
    """List the short texts for `news`, best first: with the `event` label (时间变更。原定9:00), or without (原定9:00).

    `former_time` is "" if it need not be said. The text without the label is then empty too: nothing is left to say.
    """
    with_label = _join_sentences(event, former_time)
    without_label = former_time

    fixed_text_says_cancelled = template.is_event_specific and message.form == TemplateKind.CANCELLED
    if template.uses_variables("event") or fixed_text_says_cancelled:  # the label would be a repetition
        return [without_label]
    if template.is_event_specific:  # the fixed text names the kind of event, but the label is more exact
        return [with_label, without_label]
    return [with_label]  # nothing else in the general template says what happened


def _list_ways_to_name_subject(message: Message, template: Template, title: str) -> list[_SubjectNaming]:
    """List the ways to name a message's subject, best first."""
    ways = []
    if template.uses_variables("title") or not title:
        ways.append(_SubjectNaming(title=title))
    if title:
        ways.append(_SubjectNaming(news_heading=f"{title}："))
    # `own_number` means that the recipient holds a receipt with the `number`, which then names the subject by itself.
    if message.own_number and template.uses_variables("number"):
        ways.append(_SubjectNaming())
    return ways


def _list_variable_arrangements(message: Message, template: Template) -> Iterator[dict[str, str]]:
    """Yield the ways to fill a template's content variables without omitting anything, best first.

    Each is a choice of where the title goes, of the text that says what happened, and of how that text and the note
    are split over `news` and `note`. For example, the title 路灯 with the news 已修好 gives title=路灯, news=已修好,
    and then an empty title with news=路灯：已修好.
    """
    values = {name: _collapse_to_one_line(message.variables.get(name, "")) for name in CONTENT}
    bodies = _list_message_bodies(message, template, values)

    for title, heading in _list_ways_to_name_subject(message, template, values["title"]):
        values_without_text = values | {"title": title, "news": "", "note": ""}
        for body in bodies:
            text = heading + _join_sentences(body, values["note"])
            for news_and_note in _list_ways_to_split_text(text, template, note_start=len(heading + body)):
                yield values_without_text | news_and_note


def _are_template_values_accepted(values: Mapping[str, str], template: Template, accepts: Accepts) -> bool:
    return all(
        accepts(name, mulin_name, values[mulin_name])
        for name, mulin_name in template.variables.items()
        if values.get(mulin_name)
    )


def _find_accepted_arrangement(message: Message, template: Template, accepts: Accepts) -> dict[str, str] | None:
    for values in _list_variable_arrangements(message, template):
        if _are_template_values_accepted(values, template, accepts):
            return values
    return None


def fit_message_to_template(
    message: Message, templates: Mapping[str, Template], accepts: Accepts, *, opens_link: bool
) -> Message:
    """Return the message with the variables and form of a template that carries all of it.

    If none does, the result is not `whole`: the general template says what fits, or just that there is news.
    """
    for form in dict.fromkeys((message.form, TemplateKind.NEWS)):  # its own kind of template, then the general one
        if form not in templates:
            continue
        values = _find_accepted_arrangement(message, templates[form], accepts)
        if values is not None:
            return replace(message, form=form, variables={**message.variables, **values})

    variables = _fit_shortened_message(message, templates[TemplateKind.NEWS], accepts, opens_link=opens_link)
    return replace(message, form=TemplateKind.NEWS, variables=variables, whole=False)


def _fit_shortened_message(
    message: Message, template: Template, accepts: Accepts, *, opens_link: bool
) -> dict[str, str]:
    """Return the variables that say the news without its note or, failing that, only that there is news."""
    news, note, title = (_collapse_to_one_line(message.variables.get(name, "")) for name in ("news", "note", "title"))
    notice = OPEN_LINK if opens_link and message.link else WILL_CALL
    blank_values = {**message.variables, **dict.fromkeys(CONTENT, "")}

    fallback_texts = [f"{news}{MORE}", notice] if note else [notice]
    for text in fallback_texts:
        shorter_message = replace(message, variables=blank_values | {"title": title, "news": text})
        values = _find_accepted_arrangement(shorter_message, template, accepts)
        if values is not None:
            return blank_values | values

    return blank_values | {"title": title, "news": notice}


def fill_template_variables(message: Message, template: Template, accepts: Accepts) -> dict[str, str]:
    """Return a template's variables for a fitted message; an empty one gets a filler of its type."""
    values = {}
    for name, mulin_name in template.variables.items():
        value = _collapse_to_one_line(message.variables.get(mulin_name, ""))
        stand_ins = ("有新消息",) if mulin_name == "event" else ()
        time_filler = message.variables["time"]  # a variable of the type time accepts none of the `FILLERS`
        choices = (value, *stand_ins, *FILLERS, time_filler)
        accepted = (choice for choice in choices if choice and accepts(name, mulin_name, choice))
        values[name] = next(accepted, FILLERS[0])
    return values


def split_text_to_fit(text: str, fits: Callable[[str], bool]) -> list[str]:
    """Break a text into as few pieces as fit, at punctuation where there is any.

    >>> split_text_to_fit("后台停了：十分钟没有动静。备份靠它。", lambda piece: len(piece) <= 13)
    ['后台停了：十分钟没有动静。', '备份靠它。']
    """
    pieces = [""]
    for clause in filter(None, PAUSE.split(_collapse_to_one_line(text))):
        parts = [clause] if fits(clause) else list(clause)  # a clause that is too long is split by character
        for part in parts:
            if fits(pieces[-1] + part) or not pieces[-1]:
                pieces[-1] += part
            else:
                pieces.append(part)
    return pieces
