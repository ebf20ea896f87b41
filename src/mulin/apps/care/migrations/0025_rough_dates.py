from datetime import timedelta

from django.db import migrations, models
from django.db.models import F, Q
from django.utils import timezone

from mulin.core.db.choices import CurrentChoices


def forget_invented_days(apps, schema_editor):
    """Clear the start, training and assessment that earlier versions filled in when a pair or a visit was typed."""
    Assessment = apps.get_model("care", "Assessment")
    Helper = apps.get_model("care", "Helper")
    entered_pairs = apps.get_model("care", "Pair").objects.filter(pinned=True, run=None)
    entered_pairs.filter(began_at=F("made_at")).update(start_precision="unknown")

    never_enlisted = Helper.objects.filter(Q(pairs__made_at=F("added_at")) | Q(left_at=F("added_at")))
    for helper_id, added_at in never_enlisted.values_list("pk", "added_at"):
        Helper.objects.filter(pk=helper_id, trained_until=timezone.localdate(added_at)).update(trained_until=None)

    for person_id, made_at in entered_pairs.values_list("person", "made_at"):
        day = timezone.localdate(made_at)
        Assessment.objects.filter(
            Q(recorded_at=made_at) | Q(recorded_at=None),
            person=person_id,
            needs="company",
            risk=1,
            assessed_on=day,
            expires_on=day + timedelta(days=30),
        ).update(needs="", expires_on=None)


class Migration(migrations.Migration):
    dependencies = [
        ("care", "0024_late_call_backs"),
    ]

    operations = [
        migrations.AddField(
            model_name="pair",
            name="start_precision",
            field=models.CharField(blank=True, choices=CurrentChoices(), db_default="", default="", max_length=7),
        ),
        migrations.AlterField(
            model_name="assessment",
            name="expires_on",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.AlterField(
            model_name="helper",
            name="trained_until",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.RunPython(forget_invented_days, migrations.RunPython.noop),
    ]
