"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0003_attempts_of_stops"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="answer",
                    name="state",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("applied", "已更新档案"),
                            ("conflict", "和档案不一致"),
                            ("kept", "保留档案"),
                            ("refused", "保存失败"),
                        ],
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="attempt",
                    name="outcome",
                    field=models.CharField(
                        choices=[("reached", "已联系"), ("missed", "未联系上"), ("skipped", "无需上门")], max_length=8
                    ),
                ),
                migrations.AlterField(
                    model_name="stop",
                    name="outcome",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("reached", "已完成"),
                            ("partial", "部分完成"),
                            ("missed", "没人"),
                            ("unanswered", "没打通"),
                            ("skipped", "无需上门"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
