"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("collective", "0004_reword_more_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="books",
                    name="months",
                    field=models.PositiveSmallIntegerField(
                        choices=[(3, "每季度"), (1, "每月（收支较多时）")], default=3
                    ),
                ),
                migrations.AlterField(
                    model_name="contract",
                    name="ground",
                    field=models.CharField(
                        choices=[
                            ("resolution", "决议"),
                            ("minutes", "理事会或业委会的纪要"),
                            ("before", "此前签订，无决议记录"),
                            ("households", "家庭承包，仅登记"),
                        ],
                        default="resolution",
                        max_length=12,
                    ),
                ),
            ],
        ),
    ]
