from typing import Any

from django.db import migrations
from django.db.models import F, OuterRef, Subquery
from django.utils import timezone

RUNNING_PHASES = ["open", "asked", "accepted", "returned", "promised", "planned", "meeting"]


def copy_deadlines(apps: Any, schema_editor: Any) -> None:
    """Let each speaker count as knowing her matter's deadline, and also that it has passed if it has."""
    alias = schema_editor.connection.alias
    links = apps.get_model("voice", "VoiceLink").objects.using(alias)
    running = links.filter(undone_at=None, matter__phase__in=RUNNING_PHASES)
    voices = apps.get_model("voice", "Voice").objects.using(alias)

    due = Subquery(running.filter(voice=OuterRef("pk")).values("matter__due_at")[:1])
    voices.filter(pk__in=running.values("voice")).update(shown_due_at=due)

    in_time = running.filter(matter__due_at__gt=timezone.now()).exclude(matter__phase="meeting")
    voices.filter(pk__in=in_time.values("voice")).update(overdue_notice_at=F("shown_due_at"))


def keep_typed_mobiles(apps: Any, schema_editor: Any) -> None:
    """Keep the number that a worker typed for one dispatch to a unit without a mobile, so that its news goes there."""
    alias = schema_editor.connection.alias
    with_mobile = apps.get_model("voice", "UnitContact").objects.using(alias).exclude(mobile="").values("unit")
    resent = apps.get_model("voice", "Dispatch").objects.using(alias).filter(ended_at=None, attempt__gt=1)
    resent.exclude(unit__in=with_mobile).exclude(mobile=F("unit__phone")).update(typed_mobile=F("mobile"))


class Migration(migrations.Migration):
    dependencies = [("voice", "0050_what_units_were_told")]

    operations = [
        migrations.RunPython(copy_deadlines, migrations.RunPython.noop),
        migrations.RunPython(keep_typed_mobiles, migrations.RunPython.noop),
    ]
