"""A hand-out holds all terms of the work, and a row knows since when it is asked and where it stands."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("rounds", "0020_templates_become_tables")]

    operations = [
        migrations.AddField(model_name="handout", name="asked_keys", field=models.TextField("要填的列", blank=True, db_default="", default="")
        ),
        migrations.AddField(model_name="handout", name="checks_safety", field=models.BooleanField("联系不上时预警", db_default=False, default=False)
        ),
        migrations.AddField(model_name="handout", name="takes_newcomers", field=models.BooleanField("新增的行一并分派", db_default=False, default=False)
        ),
        migrations.AddField(model_name="handout", name="ended_at", field=models.DateTimeField(blank=True, null=True)),
        migrations.AlterField(model_name="handout", name="due_on", field=models.DateField(blank=True, null=True)),
        migrations.AlterField(model_name="handout", name="number", field=models.PositiveSmallIntegerField("轮次", default=1)),
        migrations.AddField(model_name="row", name="asked_since", field=models.DateTimeField("分派时间", blank=True, null=True)),
        migrations.AddField(model_name="row", name="position", field=models.PositiveIntegerField("行序", blank=True, null=True)),
        migrations.AddField(model_name="row", name="former_hand_out", field=models.ForeignKey(
                "rounds.handout",
                models.SET_NULL,
                blank=True,
                null=True,
                related_name="former_rows",
                verbose_name="上一次分派",
            ),
        ),
        migrations.AlterField(model_name="row", name="hand_out", field=models.ForeignKey(
                "rounds.handout", models.SET_NULL, blank=True, null=True, related_name="rows", verbose_name="分派"
            ),
        ),
    ]
