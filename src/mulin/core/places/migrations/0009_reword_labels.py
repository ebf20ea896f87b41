"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("places", "0008_door_names"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="facility",
                    name="step_free",
                    field=models.CharField(
                        blank=True, choices=[("", "未核实"), ("yes", "轮椅进得去"), ("no", "门口有台阶")], max_length=3
                    ),
                ),
                migrations.AlterField(
                    model_name="wayedit",
                    name="kind",
                    field=models.CharField(
                        choices=[
                            ("gate", "出入口"),
                            ("path", "小路"),
                            ("ramp", "台阶旁有坡道"),
                            ("closed", "施工封闭"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
