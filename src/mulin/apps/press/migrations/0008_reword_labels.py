"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("press", "0007_praise"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="article",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("draft", "草稿"),
                            ("review", "待审核"),
                            ("scheduled", "定时发布"),
                            ("published", "已发布"),
                            ("withdrawn", "已撤下"),
                            ("dropped", "不予采用"),
                        ],
                        default="draft",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="issue",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("collect", "选稿中"),
                            ("layout", "排版中"),
                            ("proof", "已排版，待审校"),
                            ("printed", "已出版"),
                        ],
                        default="collect",
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="method",
                    name="state",
                    field=models.CharField(
                        choices=[("draft", "草稿"), ("shown", "已公开"), ("withdrawn", "已撤回")],
                        default="draft",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="photo",
                    name="people",
                    field=models.CharField(
                        choices=[("nobody", "无人物或无法辨认"), ("agreed", "可辨认的人均已同意")], max_length=8
                    ),
                ),
                migrations.AlterField(
                    model_name="review",
                    name="verdict",
                    field=models.CharField(choices=[("approved", "审核通过"), ("returned", "退回修改")], max_length=10),
                ),
                migrations.AlterField(
                    model_name="sign",
                    name="state",
                    field=models.CharField(
                        choices=[("planned", "待制作"), ("standing", "已安装"), ("gone", "已拆除")],
                        default="planned",
                        max_length=8,
                    ),
                ),
            ]
        )
    ]
