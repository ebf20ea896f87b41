"""A seeded simulation of two workers with stale forms, moves, deaths and old lists, against a plain dictionary."""

from __future__ import annotations

import random
from itertools import count

import pytest

from mulin.core.people.models import Person
from tests.new_street import finish_import, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import import_list, preview_list, read_columns, save_cell

NAMES = ("甄一心", "禹二喜", "冉三省", "柯四海", "祁五福")
WORKERS = ("worker", "colleague")
STEPS = 45


class Simulation:
    """The steps that the workers take, and what the roll must say after them."""

    def __init__(self, street, seed):
        self.street = street
        self.chance = random.Random(seed)
        self.counter = count(10)
        self.truth = {
            name: {
                "door": f"3幢50{number}",
                "phone": f"1380000000{number}",
                "birth_year": 1940 + number,
                "remark": "",
                "died": False,
            }
            for number, name in enumerate(NAMES, 1)
        }
        self.old_lists = [self.write_list()]
        self.open_forms = []
        self.stale_saves = 0
        import_list(street, self.old_lists[0])
        self.uuids = dict(Person.objects.values_list("name", "uuid"))

    def write_list(self):
        rows = (
            f"{name},{facts['door']},{facts['phone']},{facts['birth_year']},{facts['remark']}\n"
            for name, facts in self.truth.items()
            if not facts["died"]
        )
        return "姓名,门牌,电话,出生年份,备注\n" + "".join(rows)

    def open_page(self, name, page):
        return self.street.open(f"/desk/people/{self.uuids[name]}/{page}", self.chance.choice(WORKERS))

    def choose_living(self):
        return self.chance.choice([name for name, facts in self.truth.items() if not facts["died"]])

    def open_form(self):
        name = self.choose_living()
        self.open_forms.append((name, self.open_page(name, "edit/"), dict(self.truth[name])))

    def save_form(self):
        if not self.open_forms:
            return

        form_index = self.chance.randrange(len(self.open_forms))
        name, form, facts_when_opened = self.open_forms.pop(form_index)
        number = next(self.counter)
        changes = {"door": f"3幢7{number}", "phone": f"139000000{number}", "birth_year": 1940 + number}
        field = self.chance.choice(list(changes))

        page = form.send(**{field: changes[field]})

        is_conflict = facts_when_opened[field] != self.truth[name][field]
        shows_conflict = "同事刚将此项改为" in page.text
        assert shows_conflict == is_conflict
        assert page.status == (422 if is_conflict else 200)
        if facts_when_opened != self.truth[name]:
            self.stale_saves += 1

        if is_conflict:
            gives_up = self.chance.random() < 0.5
            if gives_up:
                return
            page.submit()
        self.truth[name][field] = changes[field]

    def edit_cell(self):
        name = self.choose_living()
        remark = f"第{next(self.counter)}次上门"
        page = self.street.open("/desk/people/", self.chance.choice(WORKERS))

        result = save_cell(page, name, "mark.remark", remark, was=self.truth[name]["remark"])

        assert result["value"] == remark
        self.truth[name]["remark"] = remark

    def record_death(self):
        death_count = sum(facts["died"] for facts in self.truth.values())
        if death_count < 2:
            name = self.choose_living()
            self.open_page(name, "left/").submit(died="on")
            self.truth[name]["died"] = True

    def import_old_list(self):
        """Import a list that was written earlier. This must change nothing, so `truth` stays as it is.

        Where such a list differs from a record that was edited since, the preview preselects keeping the record.
        """
        old_list = self.chance.choice(self.old_lists)
        preview = preview_list(self.street, old_list, self.chance.choice(WORKERS))
        can_confirm = preview.response.context["can_store"]  # false if a question is open or no row is valid
        if can_confirm:
            finish_import(preview)
        self.old_lists.append(self.write_list())

    def read_roll(self):
        roll = []
        for person in Person.records.filter(name__in=NAMES).order_by("pk"):
            facts = {
                "door": person.place.name,
                "phone": person.phone,
                "birth_year": person.birth_year,
                "remark": read_columns(person.name).get("remark", ""),
                "died": person.died,
            }
            roll.append((person.name, facts))
        return roll


@pytest.mark.parametrize("seed", [1, 2])
def test_no_edit_is_lost_and_nobody_is_doubled(street, seed):
    simulation = Simulation(street, seed)
    weights = {
        simulation.open_form: 8,
        simulation.save_form: 6,
        simulation.edit_cell: 2,
        simulation.record_death: 1,
        simulation.import_old_list: 3,
    }

    for step in simulation.chance.choices(list(weights), list(weights.values()), k=STEPS):
        step()
        assert simulation.read_roll() == list(simulation.truth.items()), step.__name__

    assert simulation.stale_saves >= 3
    assert len(simulation.old_lists) > 2
    assert list_verify_findings() == []
