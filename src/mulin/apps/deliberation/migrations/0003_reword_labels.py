"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("deliberation", "0002_objections"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="motion",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("moved", "讨论中"),
                            ("closed", "待表决"),
                            ("passed", "通过"),
                            ("failed", "没有通过"),
                            ("withdrawn", "已撤回"),
                            ("void", "表决无效，下次重议"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="opinion",
                    name="answer",
                    field=models.CharField(
                        blank=True,
                        choices=[("adopted", "采纳"), ("partly", "部分采纳"), ("refused", "未采纳")],
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="opinion",
                    name="side",
                    field=models.CharField(
                        choices=[("for", "赞成"), ("against", "反对"), ("ask", "提问")], max_length=8
                    ),
                ),
                migrations.AlterField(
                    model_name="resolution",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("passed", "已通过，待公示"),
                            ("posted", "已张贴公示"),
                            ("in_force", "已生效，办理中"),
                            ("delivered", "已办结，待评议"),
                            ("evaluated", "已评议"),
                            ("revoked", "已撤销"),
                        ],
                        db_index=True,
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="resolutionobjection",
                    name="answer",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("rejected", "维持原决议"),
                            ("upheld", "异议成立，撤销决议，开会重议"),
                            ("moot", "决议已撤销"),
                        ],
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="resolutionobjection",
                    name="channel",
                    field=models.CharField(
                        choices=[("counter", "当面或电话"), ("paper", "书面"), ("web", "网上提交")], max_length=8
                    ),
                ),
                migrations.AlterField(
                    model_name="speech",
                    name="side",
                    field=models.CharField(
                        choices=[("for", "赞成"), ("against", "反对"), ("ask", "提问")], max_length=8
                    ),
                ),
                migrations.AlterField(
                    model_name="speech",
                    name="state",
                    field=models.CharField(
                        choices=[("asked", "待发言"), ("spoken", "已发言"), ("waived", "放弃发言")], max_length=8
                    ),
                ),
            ]
        )
    ]
