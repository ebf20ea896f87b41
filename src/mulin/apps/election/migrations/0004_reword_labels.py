"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("election", "0003_rules_among_procedures"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="candidate",
                    name="proposer",
                    field=models.CharField(
                        choices=[
                            ("party", "党组织提名"),
                            ("voters", "选民联名提名"),
                            ("members", "党员推荐"),
                            ("residents", "居民推荐"),
                            ("self", "本人自荐"),
                            ("ballot", "另选他人"),
                        ],
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="election",
                    name="phase",
                    field=models.CharField(
                        choices=[
                            ("preparing", "筹备中"),
                            ("voting", "投票中"),
                            ("counting", "计票中"),
                            ("open", "待另行选举"),
                            ("elected", "已选出，待公告"),
                            ("done", "选举结束"),
                            ("cancelled", "已取消"),
                        ],
                        default="preparing",
                        max_length=12,
                    ),
                ),
                migrations.AlterField(
                    model_name="voter",
                    name="ground",
                    field=models.CharField(
                        choices=[
                            ("hukou", "户籍在本社区（村）"),
                            ("resident", "户籍不在本社区（村）的常住居民"),
                            ("worker", "在本社区工作六个月以上的社区工作者"),
                            ("away", "户籍在本村，不在本村居住，本人表示参加"),
                            ("admitted", "在本村居住或者工作一年以上，村民（代表）会议同意"),
                            ("member", "有选举权的党员"),
                        ],
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
