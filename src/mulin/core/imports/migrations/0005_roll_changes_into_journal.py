"""Hand what earlier imports changed in residents' records to the roll's journal, so that they can still be undone.

An import made since the journal began has its changes there already, and only gets the link to them. An older one says
who replaced which value by which, but not on which day that happened, so its changes get no day.
"""

import json
import re
from collections import defaultdict
from datetime import date
from uuid import uuid5

from django.db import migrations

MODELS = ("people.Person", "people.Mark", "people.Household")
CHUNK = 500
PHONE = re.compile(r"(?<![\d-])(?!\d{4}-\d\d?-\d\d?(?!\d))\d(?:[ -]?\d){6,}")  # seven or more digits that are no date
# The columns of `Person` by fact; each other column is a fact of its own.
FACTS = {
    "name": ("name", "name_key"),
    "place": ("place_id", "place_path"),
    "household": ("household_id",),
    "source_key": ("source_key", "source_list"),
    "departure": ("left_on", "left_noted_at", "left_day_unknown"),
}
FACT_OF_COLUMN = {column: fact for fact, columns in FACTS.items() for column in columns}
LINKED_FACTS = ({"place", "household"}, {"birth_year", "birth_date"})
TIMELESS_FACTS = ("name", "birth_year", "birth_date", "sex", "ethnicity", "source_key")
MARK_CONTENT = ("id", "value", "starts_on", "ends_on")


def dump(values):
    return json.dumps(values, ensure_ascii=False, default=str)


def mask_phone(text):
    digits = re.sub(r"\D", "", text)
    if mobile := re.fullmatch(r"(?:0086|86)?(1\d\d)\d{4}(\d{4})", digits):
        return f"{mobile[1]}****{mobile[2]}"
    if len(digits) >= 7:
        return f"****{digits[-2:]}"
    return "****" if digits else ""


def mask_phones(text):
    return PHONE.sub(lambda number: mask_phone(number[0]), text)


def describe_departure(old, new, died):
    if old["left_on"] is None:
        cause = "died" if died else "moved"
        return {"new": cause, "on": new["left_on"], "day_unknown": new["left_day_unknown"], "undo_values": "{}"}
    return {
        "field": "return",
        "old": old["left_on"],
        "new": "undated" if old["left_day_unknown"] else "moved",
        "undo_values": dump({"columns": {"left_noted_at": old["left_noted_at"]}, "died": False}),
    }


def describe_column(fact, old, new):
    show = mask_phone if fact == "phone" else str
    return {
        "old": show(old[fact] or ""),
        "new": show(new[fact] or ""),
        "undo_values": dump({"columns": {column: old[column] for column in FACTS.get(fact, (fact,))}}),
        "keeps_phone": fact == "phone" and bool(old[fact]),
        "day_unknown": fact not in TIMELESS_FACTS,
    }


def describe_mark(old, new):
    def show(mark):
        return dump({column: mark[column] for column in MARK_CONTENT} | {"value": mask_phones(mark["value"])})

    restored = {column: value for column, value in old.items() if column != "person_id"}
    return {
        "field": f"mark.{old['kind']}",
        "old": show(old),
        "new": show(new),
        "undo_values": dump({"id": old["id"], "mark": restored}),
        "keeps_phone": mask_phones(old["value"]) != old["value"],
    }


class Converter:
    """The converter of `Changed` rows, newest first, which steps each record back to what the import had left."""

    def __init__(self, apps, database):
        self.select = lambda label: apps.get_model(label)._base_manager.using(database)
        self.began_at = self.select("people.Edit").filter(source="upgrade").values_list("at", flat=True).first()
        self.states = {}

    def read_state(self, row):
        if (row.model, row.key) not in self.states:
            values = self.select(row.model).filter(pk=row.key).values().first() or {}
            self.states[row.model, row.key] = {
                column: value.isoformat() if isinstance(value, date) else value for column, value in values.items()
            }
        return self.states[row.model, row.key]

    def list_changes(self, row):
        """Yield the values of each change that a row stands for, and whether the record still has what it wrote."""
        state = self.read_state(row)
        if not state:
            return

        old = json.loads(row.old)
        new = json.loads(row.new)
        columns_by_fact = defaultdict(list)
        for column in new:
            columns_by_fact[FACT_OF_COLUMN.get(column, column) if row.model == "people.Person" else ""].append(column)

        edited = {
            fact for fact, columns in columns_by_fact.items() if any(state[name] != new[name] for name in columns)
        }
        for linked in LINKED_FACTS:
            if linked & edited:
                edited |= linked

        for fact, columns in columns_by_fact.items():
            if all(state[column] == old[column] for column in columns):  # an earlier undo has restored it
                continue
            for values in self.describe_fact(row, fact, state | old, state | new):
                yield {"field": fact, "day_unknown": True, **values}, fact not in edited
            if fact not in edited:
                state.update({column: old[column] for column in columns})

    def describe_fact(self, row, fact, old, new):
        if row.model == "people.Mark":
            return [{"person_id": old["person_id"], **describe_mark(old, new)}]
        if row.model == "people.Person":
            return [{"person_id": row.key, **self.describe_fact_of_person(fact, old, new)}]

        members = self.select("people.Person").filter(household=row.key, left_on=None, merged_into=None)
        values = {"old": old["number"], "new": new["number"], "undo_values": dump({"household": row.key})}
        return [{"person_id": member.pk, "field": "household_number", **values} for member in members]

    def describe_fact_of_person(self, fact, old, new):
        if fact == "place":
            places = self.select("places.Place").in_bulk([old["place_id"], new["place_id"]])
            homes = {"old_place": places.get(old["place_id"]), "new_place": places.get(new["place_id"])}
            return {**homes, "undo_values": "{}"}
        if fact == "household":
            households = {"old": str(old["household_id"] or ""), "new": str(new["household_id"] or "")}
            return {**households, "undo_values": dump({"number": ""})}
        if fact == "departure":
            died = self.select("people.Departure").filter(person=old["id"], died=True).exists()
            return describe_departure(old, new, died)
        return describe_column(fact, old, new)

    def save_changes(self, source, changes):
        """Yield the key of each of an import's changes in the journal."""
        is_journalled = self.began_at is None or source.at > self.began_at
        journal = self.select("people.Change")
        edit = None
        for row, values, is_undoable in changes:
            of_fact = journal.filter(person=values["person_id"], field=values["field"]).order_by("pk")
            imported = of_fact.filter(edit__source="import", edit__at__gte=source.at)
            if is_journalled and values["field"] != "source_key":
                yield from imported.filter(edit__by=source.by).values_list("pk", flat=True)[:1]
                continue

            if not is_undoable:
                if of_fact.filter(edit__at__gt=source.at).exclude(edit__by="").exists():
                    continue  # a line after that one would stand in the way of its undo
                values["undo_values"] = ""
            elif former_value := imported.filter(edit__by="").first():  # the same change, without its new value
                values |= {"uuid": former_value.uuid, "old_key": former_value.old_key}
                former_value.delete()

            # A restore knows by the uuid that a row was not erased, so every run gives the same one.
            values.setdefault("uuid", uuid5(row.uuid, f"{values['person_id']} {values['field']}"))
            edit = edit or self.select("people.Edit").create(source="import", by=source.by, at=source.at)
            yield journal.create(edit=edit, **values).pk


def move_roll_changes(apps, schema_editor):
    converter = Converter(apps, schema_editor.connection.alias)
    rows = converter.select("imports.Changed").filter(model__in=MODELS)
    changes_by_import = defaultdict(list)
    for row in rows.order_by("-pk"):
        for values, is_undoable in converter.list_changes(row):
            changes_by_import[row.source_id].append((row, values, is_undoable))

    for source in converter.select("imports.Import").filter(pk__in=changes_by_import).order_by("pk"):
        keys = list(converter.save_changes(source, reversed(changes_by_import[source.pk])))
        for start in range(0, len(keys), CHUNK):
            batch = {key: ["", ""] for key in keys[start : start + CHUNK]}
            converter.select("imports.Made").create(source=source, model="people.Change", rows=json.dumps(batch))
    rows.delete()


class Migration(migrations.Migration):
    dependencies = [
        ("imports", "0004_current_choices"),
        ("people", "0020_delete_former_values"),
    ]

    operations = [migrations.RunPython(move_roll_changes, migrations.RunPython.noop)]
