"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("groups", "0006_member_details"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="group",
                    name="level",
                    field=models.PositiveSmallIntegerField(
                        choices=[(0, "责任单位"), (1, "社区"), (2, "街道"), (3, "会议协商")], default=0
                    ),
                ),
            ]
        )
    ]
