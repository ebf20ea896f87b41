"""Let the weekly reminder of an unsigned case run from its latest step's day, where it ran from the typing."""

import json
from collections import Counter
from datetime import date, timedelta
from zoneinfo import ZoneInfo

from django.db import migrations

ZONE = ZoneInfo("Asia/Shanghai")


def list_step_days(entries):
    days = {}  # by the entry's type and its ordinal among that type, as a correction names it
    counts = Counter()
    for entry in entries:
        payload = json.loads(entry.payload)
        if entry.verb == "day_corrected":
            if "on" in payload.get("set", {}):
                days[payload["verb"], payload["nth"]] = payload["set"]["on"]
        elif entry.verb != "redacted":
            days[entry.verb, counts[entry.verb]] = payload.get("on") or entry.at.astimezone(ZONE).date().isoformat()
            counts[entry.verb] += 1
    return [date.fromisoformat(day) for day in days.values()]


def recompute_reminders(apps, schema_editor):
    alias = schema_editor.connection.alias
    cases = apps.get_model("mediation", "Case").objects.using(alias)
    entries = apps.get_model("records", "Entry").objects.using(alias)
    for case in cases.filter(phase__in=("asking", "talking", "drafted")):
        days = list_step_days(entries.filter(thread_id=case.thread_id).order_by("seq"))
        if days:
            cases.filter(pk=case.pk).update(due_on=max(days) + timedelta(days=7))


class Migration(migrations.Migration):
    dependencies = [
        ("mediation", "0003_current_choices"),
        ("records", "0010_takedowns"),
    ]

    operations = [migrations.RunPython(recompute_reminders, migrations.RunPython.noop)]
