"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("imports", "0002_remembered_choices"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="import",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("writing", "导入中"),
                            ("done", "已导入"),
                            ("undoing", "撤销中"),
                            ("partly", "部分撤销"),
                            ("undone", "已全部撤销"),
                        ],
                        default="writing",
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
