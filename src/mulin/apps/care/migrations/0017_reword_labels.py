"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("care", "0016_rounds_move_out"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="ban",
                    name="side",
                    field=models.CharField(
                        choices=[("helper", "帮扶人"), ("home", "帮扶对象"), ("office", "社区")], max_length=10
                    ),
                ),
                migrations.AlterField(
                    model_name="emergency",
                    name="reason",
                    field=models.CharField(
                        choices=[
                            ("silent", "敲门、打电话均无人应答"),
                            ("hurt", "有人受伤或发病"),
                            ("danger", "火灾、漏气或漏水"),
                            ("lost", "找到走失人员"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="followup",
                    name="kind",
                    field=models.CharField(
                        choices=[
                            ("danger", "走访发现险情"),
                            ("nobody", "上门未见到人"),
                            ("unreached", "未联系上"),
                            ("help", "需要帮助"),
                            ("missing", "查找未果，已上报"),
                            ("open", "帮扶人到达后一直未签退"),
                            ("denied", "本人反映无人上门"),
                            ("found", "走访发现需社区处理的情况"),
                            ("ended", "结对已结束，需告知双方"),
                            ("resumed", "登记有误，结对照旧，需告知双方"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="followup",
                    name="result",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("spoke", "已核实、已告知，无其他情况"),
                            ("went", "已上门查看，本人平安"),
                            ("family", "已由家属照料"),
                            ("rescue", "已联系急救、消防或公安"),
                            ("arranged", "社区已另行安排"),
                            ("missing", "未找到人，继续查找"),
                            ("escalated", "未找到人，上报"),
                            ("hospital", "已住院，暂停走访"),
                            ("died", "已去世"),
                            ("reached", "后续已联系上"),
                            ("moot", "记录已更正，无需办理"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="pair",
                    name="end",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("declined", "一方不同意"),
                            ("replaced", "更换帮扶人"),
                            ("urgent", "帮扶人调配给更急需的居民"),
                            ("helper", "帮扶人已退出"),
                            ("home", "不再需要"),
                            ("consent", "本人撤回同意"),
                            ("banned", "双方不再结对"),
                            ("covered", "替班结束"),
                            ("withdrawn", "社区取消邀请"),
                            ("once", "单次走访"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="pair",
                    name="state",
                    field=models.CharField(
                        choices=[("proposed", "待双方确认"), ("active", "结对中"), ("ended", "已结束")],
                        default="proposed",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="visit",
                    name="how",
                    field=models.CharField(
                        blank=True,
                        choices=[("code", "扫门卡二维码"), ("phone", "电话告知社区"), ("slip", "纸质回条")],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="visit",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("planned", "已约好"),
                            ("begun", "正在走访"),
                            ("ended", "待核实"),
                            ("confirmed", "已核实"),
                            ("denied", "未上门"),
                            ("cancelled", "走访未成"),
                        ],
                        default="planned",
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
