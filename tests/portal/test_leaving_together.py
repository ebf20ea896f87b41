"""Several people leave a flat or a group in one form. In `street` it is 28 December 2026."""

from __future__ import annotations

from datetime import date

from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from tests.new_street import NewStreet, street

__all__ = ["street"]


def test_a_flats_tenants_leave_together_and_one_undo_brings_them_back(street: NewStreet) -> None:
    tenant = street.people["贺敏"]
    for name in ("周小军", "吴大勇"):
        add_person(name=name, place=tenant.place, by=SYSTEM, now=timezone.now())
    Person.objects.filter(name="周小军").update(arrival="moved_in", arrived_on=date(2026, 12, 10))
    departures = Person.objects.exclude(left_on=None).values_list("name", "left_on")
    form = street.open(f"/desk/people/{tenant.uuid}/left/", "worker")
    ticks = form.choose("周小军")

    assert "登记去世时不能勾选" in form.send(died="on", **ticks).text
    assert "周小军：迁出或去世日期不能早于" in form.send(on="2026-12-01", **ticks).text
    assert not departures.exists()

    record = form.submit(on="2026-12-20", **ticks)
    assert dict(departures.all()) == dict.fromkeys(("贺敏", "周小军"), date(2026, 12, 20))

    assert "76 岁" in record.open("/desk/people/?on=2026-12-19&q=贺敏").text

    record.follow("变动记录").follow("撤销").submit()
    assert not departures.exists()


def test_several_memberships_end_at_once_or_none_does(street: NewStreet) -> None:
    form = street.add_members("高立群\n贺敏\n段建军").follow("登记成员退出")
    memberships = street.branch.memberships
    memberships.filter(person__name="贺敏").update(starts_on=date(2026, 12, 10), start_unknown=False)
    ends = memberships.exclude(ends_on=None).values_list("person__name", "ends_on")
    ticks = form.choose("高立群", "贺敏")

    assert "贺敏：结束日期不能早于开始日期" in form.send(on="2026-12-01", **ticks).text
    assert not ends.exists()

    form.submit(on="2026-12-20", **ticks)
    assert dict(ends) == dict.fromkeys(("高立群", "贺敏"), date(2026, 12, 20))
