"""Pure functions that fill a provider's message template without truncating anything.

Mulin's variables are `title` (the subject), `news` (what happened) and `note` (what was written about it). For a date
there are also `event`, `when`, `place` and `was`, the former time.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from mulin.core.notifications.message import CONTENT, WILL_CALL, Message
from mulin.core.notifications.template_fields import TemplateKind

Accepts = Callable[[str, str, str], bool]  # the template's name for a variable, our name, and the value
PAUSE = re.compile(r"(?<=[。；！？，：;])")  # the position just after a punctuation mark
OPEN_LINK = "有新消息，请点开看全文"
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


def _list_ways_to_split_text(text: str, template: Template, note_start: int) -> Iterator[dict[str, str]]:
    """Yield the ways to split a text over the variables `news` and `note`: between sentences, or at a comma.

    A comma will do only within the note, which begins at `note_start`.
    """
    text_variables = [name for name in ("news", "note") if template.uses_variables(name)]
    text = text.removesuffix("。")
    if not text:
        yield {}
        return
    if not text_variables:
        return

    yield {text_variables[0]: text}
    if len(text_variables) == 1:
        return

    cut_positions = [pause.start() for pause in PAUSE.finditer(text) if pause.start() < len(text)]
    for cut in reversed(cut_positions):
        ends_sentence = text[cut - 1] in "。；！？"
        if ends_sentence or cut > note_start:
            yield {"news": text[:cut].rstrip("。，；"), "note": text[cut:]}


def _list_message_bodies(message: Message, template: Template, values: Mapping[str, str]) -> list[str]:
    """List the texts that could say what happened, given what the template's own variables already say.

    The whole `news` will always do, and comes last. Shorter texts need a template with the event's time and place.
    """
    filled_names = [name for name in ("when", "place") if values[name]]
    if not values["event"] or not template.uses_variables(*filled_names):
        return [values["news"]]

    must_say_former_time = values["was"] and not template.uses_variables("was")
    former_time = f"原定{values['was']}" if must_say_former_time else ""
    has_event_variable = template.uses_variables("event")
    says_cancelled = template.is_event_specific and message.form == TemplateKind.CANCELLED

    bodies = []
    if not has_event_variable and not says_cancelled:
        bodies.append(_join_sentences(values["event"], former_time))
    if has_event_variable or template.is_event_specific:  # the template itself says what happened
        bodies.append(former_time)
    return [*bodies, values["news"]]


def _list_variable_arrangements(message: Message, template: Template) -> Iterator[dict[str, str]]:
    """Yield the ways to fill a template's content variables without omitting anything, best first."""
    values = {name: _collapse_to_one_line(message.variables.get(name, "")) for name in CONTENT}
    bodies = _list_message_bodies(message, template, values)

    # Each way of naming the subject: what goes into `title`, and what goes before the news.
    titles = []
    if template.uses_variables("title") or not values["title"]:
        titles.append((values["title"], ""))
    if values["title"]:
        titles.append(("", f"{values['title']}："))
    if message.own_number and template.uses_variables("number"):
        titles.append(("", ""))  # the number alone names the subject

    for title, heading in titles:
        for body in bodies:
            text = heading + _join_sentences(body, values["note"])
            for text_values in _list_ways_to_split_text(text, template, note_start=len(heading + body)):
                yield values | {"title": title, "news": "", "note": ""} | text_values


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
        choices = (value, *stand_ins, *FILLERS, message.variables["time"])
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
