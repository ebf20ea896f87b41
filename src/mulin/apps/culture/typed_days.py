"""Correction of an association's typed dates: the days of its steps, from founding to dissolution."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date, datetime
from operator import attrgetter
from typing import Any

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.associations import FILE, RUN, end_terms_by_last_day, require_steps_in_order
from mulin.apps.culture.models import Association
from mulin.core import gate
from mulin.core.dates import UNKNOWN_DAY, get_precision, to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import may_manage_group
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    list_entry_dates,
    parse_iso_date_or_datetime,
    register,
)
from mulin.core.records.writing import RegisterWriter, load_thread_entries
from mulin.core.refusals import require

# entry type: (the payload's key for the day, its label)
DAYS = {
    "association_begun": ("on", _("成立日期")),
    "association_filed": ("on", _("备案日期")),
    "association_registered": ("on", _("登记日期")),
    "association_asleep": ("on", _("暂停日期")),
    "association_woke": ("on", _("恢复日期")),
    "association_closed": ("on", _("解散日期")),
}


def _may_correct_days(association: Association, by: Viewer) -> bool:
    """Return whether the actor may correct the days; once an association is filed, only the sub-district may."""
    was_filed = association.filed_on or association.registered_on
    return gate.has_permission(by, FILE if was_filed else RUN, association)


def _list_association_days(association: Association) -> Iterator[CorrectableDate]:
    for day in list_entry_dates(load_thread_entries(association.thread), DAYS):
        yield replace(day, may_be_rough=day.name == "association_begun_0")


def _move_founding(association: Association, old_day: date, day: date, writer: RegisterWriter) -> None:
    """Move an association's beginning, with the offices and memberships that began then."""
    founding_entry = writer.list_thread_entries(association.thread)[0]
    precision = get_precision(day)
    writer.update_thread(
        association.thread, opened_at=founding_entry.at if precision else to_act_moment(day, writer.now)
    )
    if get_precision(old_day):  # nobody was entered as a founder
        return

    offices = association.group.offices.filter(starts_on=old_day)
    memberships = association.group.memberships.filter(starts_on=old_day)
    has_ended_earlier = offices.filter(ends_on__lte=day).exists() or memberships.filter(ends_on__lt=day).exists()
    require(not has_ended_earlier, _("此前已有负责人卸任或成员退出。"))

    leader_ids = list(offices.values_list("person", flat=True))
    offices.update(starts_on=day, start_precision=precision)
    # Of members who were entered without a day, it is not known that they were founders.
    founders = memberships.filter(Q(start_unknown=False) | Q(person__in=leader_ids))
    if day == UNKNOWN_DAY:
        founders.update(start_unknown=True)
    else:
        founders.update(starts_on=day, start_unknown=False, start_precision=precision)


def _move_dissolution(group: Group, old_day: date, day: date, now: datetime) -> None:
    """Move a group's end, with the offices and memberships that ended then."""
    if group.ended_on != old_day:  # the group had been dissolved on its own page
        return

    end_terms_by_last_day(group, day, now)
    group.memberships.filter(ends_on=old_day).update(ends_on=day)
    group.offices.filter(ends_on=old_day, starts_on__lt=day).update(ends_on=day)
    group.ended_on = day
    group.save(update_fields=["ended_on"])


def _apply_date_correction(association: Association, was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Copy the corrected days from the register to the association, or refuse the correction.

    This is called when a worker corrects a day, after the correction has been queued in `writer` as a new register
    entry. `writer.list_thread_entries` returns the original entries with such corrections already applied.
    """
    holds_office = may_manage_group(writer.by, association.group, to_local_date(writer.now))
    require(not holds_office, _("您在该社团任职，请交由其他同事办理。"))

    days_by_verb = {
        entry.verb: parse_iso_date_or_datetime(entry.payload["on"])
        for entry in writer.list_thread_entries(association.thread)
        if entry.verb in DAYS and "on" in entry.payload
    }
    filed_on = days_by_verb.get("association_filed")
    registered_on = days_by_verb.get("association_registered")
    association.filed_on = filed_on
    association.registered_on = registered_on
    if filed_on and registered_on:
        require(filed_on <= registered_on, _("登记日期不能早于备案日期。"))
    association.save(update_fields=["filed_on", "registered_on"])

    require_steps_in_order(writer, association)
    if old_day := was.get("association_begun_0"):
        _move_founding(association, old_day, days_by_verb["association_begun"], writer)
    if old_day := was.get("association_closed_0"):
        _move_dissolution(association.group, old_day, days_by_verb["association_closed"], writer.now)


register(
    Association,
    CorrectableDateSource(
        may_correct=_may_correct_days,
        list_days=_list_association_days,
        follow=_apply_date_correction,
        thread=attrgetter("thread"),
    ),
)
