"""Reword labels; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("notifications", "0006_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="notification",
                    name="way",
                    field=models.CharField(
                        choices=[
                            ("call", "电话通知"),
                            ("visit", "上门通知"),
                            ("sms", "短信"),
                            ("email", "电子邮件"),
                            ("wechat", "微信"),
                            ("none", "不用通知，自行查询"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="wish",
                    name="way",
                    field=models.CharField(
                        choices=[
                            ("call", "电话通知"),
                            ("visit", "上门通知"),
                            ("sms", "短信"),
                            ("email", "电子邮件"),
                            ("wechat", "微信"),
                            ("none", "不用通知，自行查询"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
