"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("jobs", "0002_language"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="job",
                    name="state",
                    field=models.CharField(
                        choices=[("waiting", "排队中"), ("running", "进行中"), ("done", "已完成"), ("failed", "失败")],
                        default="waiting",
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
