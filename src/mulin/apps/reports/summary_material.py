"""复制素材: a summary's facts without personal data, for the writer to paste into a writing aid."""

from __future__ import annotations

from typing import NamedTuple

from mulin.apps.reports.rules.rewriting import drop_small_groups
from mulin.apps.reports.summary_lines import DraftLine
from mulin.apps.reports.work_summary import WorkSummary, word_for_subject
from mulin.core.access.models import Login
from mulin.core.parsing.personal_details import remove_details
from mulin.core.people.queries.details_in_text import find_details_of_texts
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code

_INSTRUCTION = "请根据以下素材起草一份{}工作总结。数字照抄，不要添加素材里没有的事；“办结”不要写成“解决”。"
# Put before a heading while it is checked: at the start of a line, 平安建设 would be taken for a resident 平安.
_ABOUT = "关于"


class Material(NamedTuple):
    """The text to copy, the personal details taken out of it, and the lines of which less or nothing is given."""

    text: str
    details: list[str]
    shortened_lines: list[DraftLine]


def _choose_text(line: DraftLine, summary: WorkSummary) -> str:
    # A rewriting may hold the small figure in any words, so the record's own short form is given instead.
    if line.result and line.result.material_text != line.result.text:
        return word_for_subject(line.result.material_text, line.result, summary.subject)
    return line.text


def build_material(summary: WorkSummary) -> Material:
    """Return the ticked lines under their headings."""
    subject = summary.subject
    whose = "个人" if subject.author else subject.place.name

    mark_names = [kind.name for kind in get_resident_mark_kinds_by_code().values()]
    lines = [line for line in summary.lines if line.is_ticked]
    texts_by_key = {line.key: drop_small_groups(_choose_text(line, summary), mark_names) for line in lines}

    sections = [section for section in summary.sections if section.is_printed]
    texts = [*(_ABOUT + section.name for section in sections), *texts_by_key.values()]
    staff_names = Login.objects.filter(kind=Login.Kind.STAFF).values_list("display_name", flat=True)
    details_by_text = dict(zip(texts, find_details_of_texts(texts, names=filter(None, staff_names)), strict=True))
    clean_texts = {text: remove_details(text, details) for text, details in details_by_text.items()}

    paragraphs = [_INSTRUCTION.format(whose + subject.period.name)]
    for section in sections:
        heading = section.number + clean_texts[_ABOUT + section.name].removeprefix(_ABOUT)
        points = filter(None, (clean_texts[texts_by_key[line.key]] for line in section.ticked_lines))
        paragraphs.append("\n- ".join([heading, *points]).strip())

    return Material(
        text="\n\n".join(paragraphs),
        details=list(dict.fromkeys(detail.text for details in details_by_text.values() for detail in details)),
        shortened_lines=[line for line in lines if texts_by_key[line.key] != line.text],
    )
