"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("takedowns", "0001_takedowns"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="takedown",
                    name="ground",
                    field=models.CharField(
                        choices=[
                            ("personal_data", "涉及个人信息"),
                            ("abuse", "有辱骂或人身攻击"),
                            ("wrong_file", "误传内容"),
                        ],
                        max_length=20,
                    ),
                ),
            ]
        )
    ]
