"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("reporting", "0001_initial"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="report",
                    name="kind",
                    field=models.CharField(
                        choices=[
                            ("child", "未成年人受到侵害或面临危险"),
                            ("violence", "无民事行为能力人、限制民事行为能力人遭受家庭暴力"),
                            ("hardship", "家庭生活困难，需要救助"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
