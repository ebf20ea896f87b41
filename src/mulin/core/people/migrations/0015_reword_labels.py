"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0014_contact_records"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="contactrecord",
                    name="finding",
                    field=models.CharField(
                        choices=[("reached", "已联系"), ("missed", "未联系上"), ("help", "需要帮助")], max_length=8
                    ),
                ),
                migrations.AlterField(
                    model_name="datarequest",
                    name="kind",
                    field=models.CharField(
                        choices=[("copy", "获取副本"), ("correction", "更正"), ("erasure", "删除")], max_length=12
                    ),
                ),
                migrations.AlterField(
                    model_name="datarequest",
                    name="proof",
                    field=models.CharField(
                        choices=[
                            ("identity", "已核验身份证件"),
                            ("card", "凭邻里卡和密码"),
                            ("known", "社工确认为本人"),
                            ("delegate", "受托人代办，已核验身份证件"),
                            ("kin", "本人已去世，近亲属申请，已核验证件和关系证明"),
                        ],
                        max_length=12,
                    ),
                ),
                migrations.AlterField(
                    model_name="datarequest",
                    name="state",
                    field=models.CharField(
                        choices=[("open", "待答复"), ("done", "已办理"), ("refused", "未同意")],
                        default="open",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="markkind",
                    name="type",
                    field=models.CharField(
                        choices=[("flag", "是 / 否"), ("text", "文字"), ("phone", "电话号码")],
                        default="flag",
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="recordreview",
                    name="reason",
                    field=models.CharField(
                        choices=[
                            ("left_alone", "户内仅剩一人"),
                            ("not_alone", "户内新增成员"),
                            ("no_head", "该户无户主"),
                            ("arrived", "档案从其他社区转来"),
                            ("claimed", "本人可能已搬到其他社区"),
                        ],
                        max_length=12,
                    ),
                ),
            ]
        )
    ]
