"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("governance", "0001_initial"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="demand",
                    name="state",
                    field=models.CharField(
                        choices=[("open", "联名中"), ("reached", "已达法定人数，须召开会议"), ("closed", "联名已终止")],
                        default="open",
                        max_length=8,
                    ),
                ),
            ]
        )
    ]
