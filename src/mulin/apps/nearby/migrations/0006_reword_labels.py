"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("nearby", "0005_other_names_of_errands"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="report",
                    name="what",
                    field=models.CharField(
                        choices=[
                            ("closed", "已停业"),
                            ("hours", "开放时间有误"),
                            ("moved", "已搬迁"),
                            ("steps", "轮椅无法进入"),
                            ("other", "其他问题"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
