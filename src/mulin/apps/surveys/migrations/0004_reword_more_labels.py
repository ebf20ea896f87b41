"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("surveys", "0003_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="surveyanswer",
                    name="door",
                    field=models.CharField(
                        choices=[
                            ("web", "网上填写"),
                            ("paper", "纸质表"),
                            ("counter", "窗口"),
                            ("phone", "电话"),
                            ("open", "未抽中，自愿填写"),
                        ],
                        max_length=8,
                    ),
                ),
            ],
        ),
    ]
