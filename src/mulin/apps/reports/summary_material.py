"""复制素材: a summary's facts without personal data, for the writer to paste into a writing aid."""

from __future__ import annotations

from typing import NamedTuple

from mulin.apps.reports.rules.rewriting import drop_small_groups
from mulin.apps.reports.summary_lines import DraftLine, remove_details_from_texts
from mulin.apps.reports.work_summary import WorkSummary, word_for_subject
from mulin.core.access.models import Login
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code

_INSTRUCTION = "请根据以下素材起草一份{}工作总结。数字照抄，不要添加素材里没有的事；“办结”不要写成“解决”。"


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

    rows = [("", _INSTRUCTION.format(whose + subject.period.name) + "\n")]
    for section in summary.sections:
        if section.is_printed:
            rows.append(("\n", section.label))
            rows += [("- ", texts_by_key[line.key]) for line in section.ticked_lines]

    staff_names = (
        Login.objects.filter(kind=Login.Kind.STAFF).exclude(display_name="").values_list("display_name", flat=True)
    )
    texts, details = remove_details_from_texts([text for _mark, text in rows], names=staff_names)
    material = "\n".join(mark + text for (mark, _text), text in zip(rows, texts, strict=True) if text)
    return Material(material, details, [line for line in lines if texts_by_key[line.key] != line.text])
