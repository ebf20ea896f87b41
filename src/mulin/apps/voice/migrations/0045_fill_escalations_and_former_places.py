import json
from datetime import datetime, time
from typing import Any
from zoneinfo import ZoneInfo

from django.db import migrations


def copy_escalations(apps: Any, schema_editor: Any) -> None:
    """Keep the figures of the past: each escalation that was made counts when it was made."""
    alias = schema_editor.connection.alias
    Escalation = apps.get_model("voice", "Escalation")
    entries = apps.get_model("records", "Entry").objects.using(alias).filter(verb="late_told")
    rows = entries.filter(thread__matter__isnull=False).order_by("seq").values_list("thread__matter", "payload", "at")
    Escalation.objects.using(alias).bulk_create(
        (Escalation(matter_id=matter, step=json.loads(payload)["step"], at=at) for matter, payload, at in rows),
        batch_size=500,
    )


def copy_former_places(apps: Any, schema_editor: Any) -> None:
    """Read from the steps of each move and merger which reports and matters went along."""
    alias = schema_editor.connection.alias
    FormerPlace = apps.get_model("voice", "FormerPlace")
    changes = apps.get_model("places", "PlaceChange").objects.using(alias).filter(kind__in=["moved", "merged"])
    for change in changes.order_by("pk"):
        paths: dict[int, str] = {}
        for label, key, old, _new in json.loads(change.steps).get("rows", []):
            if label not in {"voice.Matter", "voice.Voice"} or "place_path" not in old:
                continue
            thread_id = apps.get_model(label).objects.using(alias).get(pk=key).thread_id
            if label == "voice.Matter":
                paths[thread_id] = old["place_path"]
            else:
                paths.setdefault(thread_id, "/".join(old["place_path"].split("/")[:2]) + "/")

        until = datetime.combine(change.on, time(), ZoneInfo("Asia/Shanghai"))
        FormerPlace.objects.using(alias).bulk_create(
            FormerPlace(thread_id=thread_id, change=change, place_path=path, until=until)
            for thread_id, path in paths.items()
        )


class Migration(migrations.Migration):
    dependencies = [("voice", "0044_escalations_and_former_places")]

    operations = [
        migrations.RunPython(copy_escalations, migrations.RunPython.noop),
        migrations.RunPython(copy_former_places, migrations.RunPython.noop),
    ]
