"""A unit's texts on a matter are published without personal details, and a worker reads what it typed.

The unit is not asked, as a warning would tell it who is on the roll, and its answer counts at once. What it typed is
kept only until a worker has read it, and never enters the register.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter, Voice
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.queries.details_in_text import remove_personal_details
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Changed

NOTHING_LEFT = "（个人信息已略去）"  # stored in place of a text that held nothing else
_SHORTEST_COLUMN = 200  # 某居民 may be longer than the name, and the text must still fit where it is stored


def is_writing_as_unit(author: Viewer, matter: Matter) -> bool:
    """Return whether somebody acts on a matter for a unit, and is not among the staff who know its residents."""
    return bool(author.groups) and not author.can("voice.read", matter.place_path)


def _list_speaker_names(matter: Matter) -> list[str]:
    voices = Voice.objects.filter(links__matter=matter, links__undone_at=None, speaker_group=None)
    return list(voices.values_list("speaker_name", flat=True))


def withhold_personal_details(matter: Matter, text: str, *, author: Viewer, now: datetime) -> str:
    """Return what becomes public of a text on a locked matter; a unit's full text is put before a worker."""
    if not text or not is_writing_as_unit(author, matter):
        return text

    public_text = remove_personal_details(text, names=_list_speaker_names(matter))
    if public_text == text:
        return text

    unread_texts = [matter.withheld_text.text] if matter.withheld_text else []
    since = matter.withheld_since or now
    erase_withheld_texts([matter], now=now)
    matter.withheld_text, _reference = store_sealed_text("\n".join([*unread_texts, text]))
    matter.withheld_since = since
    matter.save(update_fields=["withheld_text", "withheld_since"])
    return public_text[: max(len(text), _SHORTEST_COLUMN)] or NOTHING_LEFT


def erase_withheld_texts(matters: Iterable[Matter], *, now: datetime) -> None:
    """Erase what units typed on these matters beyond what was published, which ends the task to read it."""
    for matter in matters:
        if matter.withheld_text:
            erase_sealed_text(matter.withheld_text, now=now)
            matter.withheld_text = None
            matter.withheld_since = None
            matter.save(update_fields=["withheld_text", "withheld_since"])


def confirm_withheld_text_read(*, number: str, seen: str, by: Viewer, now: datetime) -> None:
    """Record that a worker has read a unit's full text; `seen` is the uuid of the sealed text that she was shown."""
    with write_to_register(by=by, now=now):
        matter = lock_row_or_404(Matter, "thread", "holder", thread__number=number)
        gate.require_permission(by, "matter.open", matter)
        if matter.withheld_text and str(matter.withheld_text.uuid) != seen:
            raise Changed(_("单位又填写了新的内容，请核对后再次提交。"))
        erase_withheld_texts([matter], now=now)
