"""Correction of an association's typed dates: the days of its filing and registration."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.associations import FILE
from mulin.apps.culture.models import Association
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.groups.queries import may_manage_group
from mulin.core.records.day_corrections import CorrectableDateSource, list_entry_dates, register
from mulin.core.records.writing import RegisterWriter, load_thread_entries
from mulin.core.refusals import require

# entry type: (the payload's key for the day, its label)
DAYS = {"association_filed": ("on", _("备案日期")), "association_registered": ("on", _("登记日期"))}


def _apply_filing_date_correction(association: Association, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Copy the corrected days from the register to the association, or refuse the correction.

    This is called when a worker corrects a day, after the correction has been queued in `writer` as a new register
    entry. `writer.list_thread_entries` returns the original entries with such corrections already applied.
    """
    holds_office = may_manage_group(writer.by, association.group, to_local_date(writer.now))
    require(not holds_office, _("您在该社团任职，请交由其他同事办理。"))

    days_by_verb = {
        entry.verb: date.fromisoformat(entry.payload["on"])
        for entry in writer.list_thread_entries(association.thread)
        if entry.verb in DAYS
    }
    filed_on = days_by_verb.get("association_filed")
    registered_on = days_by_verb.get("association_registered")
    association.filed_on = filed_on
    association.registered_on = registered_on
    if filed_on and registered_on:
        require(filed_on <= registered_on, _("登记日期不能早于备案日期。"))
    association.save(update_fields=["filed_on", "registered_on"])


register(
    Association,
    CorrectableDateSource(
        may_correct=lambda row, by: gate.has_permission(by, FILE, row),
        list_days=lambda row: list_entry_dates(load_thread_entries(row.thread), DAYS),
        follow=_apply_filing_date_correction,
        thread=attrgetter("thread"),
    ),
)
