"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0015_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="consent",
                    name="purpose",
                    field=models.CharField(
                        choices=[
                            ("words", "公开我的原话"),
                            ("contact", "用电话联系我"),
                            ("photo", "公开我的照片"),
                            ("care", "登记我的情况用于帮扶"),
                            ("news", "在社区报上报道我"),
                        ],
                        max_length=12,
                    ),
                ),
            ],
        ),
    ]
