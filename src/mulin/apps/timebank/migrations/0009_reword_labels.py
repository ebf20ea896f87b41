"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("timebank", "0008_unbooked_help"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="application",
                    name="kind",
                    field=models.CharField(
                        choices=[
                            ("grant", "申请公益时间池资助"),
                            ("gift", "转给亲属"),
                            ("redeem", "兑换服务"),
                            ("writeoff", "减免所欠时长"),
                            ("lapse", "清除过期时长"),
                            ("close", "注销储蓄卡"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="application",
                    name="state",
                    field=models.CharField(
                        choices=[("asked", "待审核"), ("done", "已办理"), ("refused", "未同意")],
                        default="asked",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="help",
                    name="objection",
                    field=models.CharField(
                        blank=True, choices=[("no", "未提供服务"), ("other", "服务情况与记录不符")], max_length=10
                    ),
                ),
                migrations.AlterField(
                    model_name="help",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("asked", "请人帮忙"),
                            ("offered", "愿意帮忙"),
                            ("planned", "已约好"),
                            ("given", "服务结束，待确认"),
                            ("confirmed", "待审核"),
                            ("held", "待复核"),
                            ("credited", "已记入时长"),
                            ("refused", "审核未通过"),
                            ("dropped", "不再需要"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
