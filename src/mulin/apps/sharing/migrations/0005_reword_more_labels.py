"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("sharing", "0004_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="loan",
                    name="why",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("taken", "该时段已被预约"),
                            ("turn", "多人预约同一天，今年借用较少者优先"),
                            ("earlier", "多人预约同一天，今年借用次数相同，先预约者优先"),
                            ("declined", "管理员未同意"),
                            ("lapsed", "已过期"),
                            ("silent", "未按季度确认续用，场地预约已取消"),
                            ("left", "已不在本地居住"),
                        ],
                        max_length=8,
                    ),
                ),
            ],
        ),
    ]
