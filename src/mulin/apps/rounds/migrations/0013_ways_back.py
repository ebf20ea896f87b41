from django.db import migrations, models
from django.db.models import Q


def keep_earlier_counts(apps, schema_editor):
    """Mark the departed rows that counted until now. The next tick clears the mark in the tables that still run."""
    stops = apps.get_model("rounds", "Stop").objects.using(schema_editor.connection.alias)
    was_counted = Q(receipt_count__gt=0) | Q(outcome__in=("reached", "skipped"), round__selection=None)
    stops.filter(was_counted, change__in=("left", "died", "merged")).update(counts_after_leaving=True)


class Migration(migrations.Migration):
    dependencies = [("rounds", "0012_fill_tables")]

    operations = [
        migrations.AddField(
            model_name="round",
            name="stored_deleted_columns",
            field=models.TextField(db_default="[]", default="[]", verbose_name="已删除的列"),
        ),
        migrations.AddField(
            model_name="handout",
            name="former_claims",
            field=models.TextField(db_default="[]", default="[]", verbose_name="原指派"),
        ),
        migrations.AddField(
            model_name="stop",
            name="counts_after_leaving",
            field=models.BooleanField(db_default=False, default=False, verbose_name="离开后仍计入"),
        ),
        migrations.AddField(
            model_name="doubt",
            name="stop",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=models.CASCADE,
                related_name="+",
                to="rounds.stop",
                verbose_name="所在行",
            ),
        ),
        migrations.RunPython(keep_earlier_counts, migrations.RunPython.noop),
    ]
