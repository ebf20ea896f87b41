"""The stored versions of election rules move to the table of procedures, where they have no kind of meeting."""

import json
from datetime import timedelta

from django.db import migrations

CODES = ["residents", "households", "representatives", "villagers", "party"]


def dumps(value):
    return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


def tables(apps, editor):
    models = apps.get_model("election", "RuleVersion"), apps.get_model("meetings", "ProcedureVersion")
    return [model.objects.using(editor.connection.alias) for model in models]


def forwards(apps, editor):
    old, new = tables(apps, editor)
    last_day = {}
    for row in old.order_by("-starts_on").values("code", "starts_on", "facts", "set_by", "set_at"):
        facts = json.loads(row.pop("facts"))
        sources = facts.pop("sources")
        new.create(facts=dumps(facts), sources=dumps(sources), ends_on=last_day.get(row["code"]), **row)
        last_day[row["code"]] = row["starts_on"] - timedelta(days=1)


def backwards(apps, editor):
    """A community's own figures stay where they are: the older code does not read them."""
    old, new = tables(apps, editor)
    moved = new.filter(code__in=CODES)
    for row in moved.values("code", "starts_on", "facts", "sources", "set_by", "set_at"):
        facts = json.loads(row.pop("facts")) | {"sources": json.loads(row.pop("sources"))}
        old.create(facts=dumps(facts), **row)
    moved.delete()


class Migration(migrations.Migration):
    dependencies = [("election", "0002_one_device_a_seat"), ("meetings", "0007_collectives")]

    operations = [
        migrations.RunPython(code=forwards, reverse_code=backwards),
        migrations.DeleteModel(name="RuleVersion"),
    ]
