"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("mediation", "0001_initial"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="case",
                    name="phase",
                    field=models.CharField(
                        choices=[
                            ("asking", "待各方同意"),
                            ("talking", "调解中"),
                            ("drafted", "协议待签字"),
                            ("signed", "协议待送达"),
                            ("performing", "履行中，待回访"),
                            ("kept", "已履行，归档"),
                            ("broken", "未履行，归档"),
                            ("ended", "调解终止"),
                        ],
                        max_length=12,
                    ),
                ),
            ]
        )
    ]
