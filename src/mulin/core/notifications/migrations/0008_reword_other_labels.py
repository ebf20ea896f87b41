"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("notifications", "0007_reword_more_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="setback",
                    name="cause",
                    field=models.CharField(
                        choices=[
                            ("room_closed", "场地已停用"),
                            ("room_hours", "开放时间已调整，届时场地不开放"),
                            ("room_small", "场地容量不足"),
                            ("seats", "名额少于同行报名人数"),
                            ("festival_day", "所属活动当天已取消，本项尚未调整"),
                            ("festival_hours", "所属活动已改期，本项时间需调整"),
                            ("no_leader", "带队人已卸任或不在本地"),
                            ("station_closed", "借用点已停用"),
                            ("station_shut", "交接当天借用点不开放"),
                            ("no_keeper", "借用点没有管理员"),
                            ("no_copy", "已损坏、遗失或剔除"),
                            ("elsewhere", "图书在其他借用点，需调回"),
                            ("not_back", "上一位借用人尚未归还"),
                            ("not_brought", "暂无人送书上门"),
                        ],
                        max_length=20,
                    ),
                ),
            ],
        ),
    ]
