"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("meetings", "0009_recorded_meetings"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="attendance",
                    name="capacity",
                    field=models.CharField(
                        choices=[
                            ("resident", "居民"),
                            ("representative", "居民代表"),
                            ("unit", "责任单位"),
                            ("office", "任职人员"),
                            ("worker", "社区工作人员"),
                            ("member", "议事会成员"),
                            ("party", "党员"),
                            ("affected", "利害关系人"),
                            ("committee", "居（村）委会成员"),
                            ("supervisor", "监督委员会成员"),
                            ("owner", "业主"),
                            ("stakeholder", "集体经济组织成员"),
                            ("guest", "列席"),
                        ],
                        default="resident",
                        max_length=20,
                    ),
                ),
                migrations.AlterField(
                    model_name="invitation",
                    name="answer",
                    field=models.CharField(
                        blank=True,
                        choices=[("comes", "参加"), ("sends", "派人参加"), ("declines", "不参加")],
                        max_length=12,
                    ),
                ),
                migrations.AlterField(
                    model_name="listed",
                    name="capacity",
                    field=models.CharField(
                        choices=[
                            ("resident", "居民"),
                            ("representative", "居民代表"),
                            ("unit", "责任单位"),
                            ("office", "任职人员"),
                            ("worker", "社区工作人员"),
                            ("member", "议事会成员"),
                            ("party", "党员"),
                            ("affected", "利害关系人"),
                            ("committee", "居（村）委会成员"),
                            ("supervisor", "监督委员会成员"),
                            ("owner", "业主"),
                            ("stakeholder", "集体经济组织成员"),
                            ("guest", "列席"),
                        ],
                        max_length=20,
                    ),
                ),
                migrations.AlterField(
                    model_name="meeting",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("wanted", "待定时间"),
                            ("noticed", "已通知"),
                            ("open", "进行中"),
                            ("inquorate", "人数不足，改期"),
                            ("held", "已召开"),
                            ("minutes", "已召开，纪要已公布"),
                            ("confirmed", "已召开，纪要已确认"),
                            ("cancelled", "已取消"),
                        ],
                        default="wanted",
                        max_length=12,
                    ),
                ),
            ]
        )
    ]
