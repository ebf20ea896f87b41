"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("voice", "0034_assistance"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="decision",
                    name="kind",
                    field=models.CharField(
                        choices=[("accepted", "采用推荐"), ("chosen", "手动选择"), ("corrected", "事后修改")],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="petition",
                    name="stage",
                    field=models.CharField(
                        choices=[
                            ("petition_received", "已登记，待告知是否受理"),
                            ("petition_accepted", "已受理，办理中"),
                            ("petition_extended", "已延期，办理中"),
                            ("petition_declined", "不予受理"),
                            ("petition_answered", "已书面答复"),
                        ],
                        max_length=20,
                    ),
                ),
                migrations.AlterField(
                    model_name="sheet",
                    name="form",
                    field=models.CharField(
                        choices=[("say", "有事找社区"), ("judge", "请您评价"), ("own", "补充、确认或撤回反映")],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="voice",
                    name="channel",
                    field=models.CharField(
                        choices=[
                            ("counter", "窗口"),
                            ("phone", "电话"),
                            ("visit", "上门"),
                            ("diary", "民情日记"),
                            ("talk", "恳谈会"),
                            ("box", "意见箱"),
                            ("paper", "纸质表格"),
                            ("web", "网上"),
                            ("survey", "问卷留言"),
                            ("import", "导入"),
                            ("open311", "系统对接"),
                            ("group", "微信群"),
                            ("account", "公众号"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="voice",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("waiting", "待受理"),
                            ("linked", "已受理"),
                            ("answered", "已当场答复"),
                            ("referred", "已转交其他部门"),
                            ("withdrawn", "本人已撤回"),
                            ("mistake", "录入有误"),
                        ],
                        default="waiting",
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
