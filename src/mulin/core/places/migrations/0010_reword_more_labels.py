"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("places", "0009_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="facility",
                    name="step_free",
                    field=models.CharField(
                        blank=True, choices=[("", "未核实"), ("yes", "轮椅可通行"), ("no", "门口有台阶")], max_length=3
                    ),
                ),
            ],
        ),
    ]
