"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("collective", "0002_households_and_amendments"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="amendment",
                    name="state",
                    field=models.CharField(
                        choices=[("draft", "草案，待会议决定"), ("applied", "已生效"), ("dropped", "已作废")],
                        default="draft",
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="contract",
                    name="state",
                    field=models.CharField(
                        choices=[("draft", "草案，未生效"), ("signed", "已签订"), ("dropped", "已作废")],
                        default="draft",
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="payout",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("draft", "方案待会议决定"),
                            ("decided", "已通过，待发放"),
                            ("paid", "已发放"),
                            ("dropped", "已作废"),
                        ],
                        default="draft",
                        max_length=8,
                    ),
                ),
            ]
        )
    ]
