"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("sharing", "0003_imported_copies"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="copy",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("kept", "可借"),
                            ("travelling", "随书箱运送中"),
                            ("broken", "已损坏，待修"),
                            ("lost", "已遗失"),
                            ("withdrawn", "已剔除"),
                        ],
                        default="kept",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="loan",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("asked", "排队中"),
                            ("ready", "已预留"),
                            ("out", "已借出"),
                            ("back", "已归还"),
                            ("lost", "已遗失"),
                            ("missed", "预约未成功"),
                            ("dropped", "已取消"),
                        ],
                        max_length=8,
                    ),
                ),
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
                            ("silent", "一个季度未确认继续使用，场地已释放"),
                            ("left", "已不在本地居住"),
                        ],
                        max_length=8,
                    ),
                ),
            ]
        )
    ]
