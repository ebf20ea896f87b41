"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("access", "0012_code_sheet"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="apikey",
                    name="scope",
                    field=models.CharField(
                        choices=[
                            ("open311.post", "提交诉求"),
                            ("open311.test", "仅测试，不保存数据"),
                            ("district.read", "供区级读取统计数据"),
                        ],
                        max_length=20,
                    ),
                ),
            ]
        )
    ]
