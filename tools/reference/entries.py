"""The page of register entries: the verbs that each registered describer knows, with their sentences."""

from __future__ import annotations

import re
from collections import defaultdict

from mulin.core.records import entry_text
from tools.reference import markdown
from tools.reference.sentences import Expression, find_definition


def render_page() -> str:
    blocks = [markdown.read_details(entry_text)]

    rows = []
    for verb, describer in sorted(entry_text._describers_by_type.items()):  # noqa: SLF001
        rows.append(_format_row(verb, find_definition(describer)))
    blocks += ["## On any thread", markdown.format_table(["Verb", "Sentence"], rows)]

    kinds_by_describer = defaultdict(list)
    for kind, describer in sorted(entry_text._describers_by_kind.items()):  # noqa: SLF001
        kinds_by_describer[describer].append(kind)

    for describer, kinds in kinds_by_describer.items():
        rows = [_format_row(verb, wording) for verb, wording in find_definition(describer).list_verbs()]
        if not rows:
            raise LookupError(f"The describer of {kinds} must look up the entry's verb in a dict, for the reference.")

        source = markdown.link_to_source(markdown.get_source_path(describer), describer)
        blocks += [f"## {', '.join(kinds)}", f"In {source}.", markdown.format_table(["Verb", "Sentence"], rows)]
    return markdown.format_page("Register entries", "the functions that word the entries", blocks)


def _format_row(verb: str, wording: Expression) -> tuple[str, str]:
    sentences = dict.fromkeys(wording.list_sentences())  # without repeats, in their order
    if not sentences:
        raise LookupError(f"No translated sentence was found for the entry `{verb}`.")
    return f"`{verb}`", re.sub(r"%\((\w+)\)[sd]", r"{\1}", " / ".join(sentences))
