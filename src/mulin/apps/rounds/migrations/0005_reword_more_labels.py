"""Reword labels; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0004_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="stop",
                    name="outcome",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("reached", "已完成"),
                            ("partial", "部分完成"),
                            ("missed", "无人在家"),
                            ("unanswered", "未接通"),
                            ("skipped", "无需上门"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
