"""The journal of the roll. Whatever writes a resident's record, tags, identity number or flat uses `record_edit`.

    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now, on=day):
        ...

The journal reads the records itself, before and after, so an action names no columns.
"""

from mulin.core.people.journal.recording import EditRecorder, get_open_edit, record_edit, require_past_day

__all__ = ["EditRecorder", "get_open_edit", "record_edit", "require_past_day"]
