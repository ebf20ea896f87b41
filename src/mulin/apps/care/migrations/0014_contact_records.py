import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("care", "0013_pinned_pairs_and_unbooked_visits"),
        ("people", "0014_contact_records"),
    ]

    operations = [
        migrations.AddField(
            model_name="followup",
            name="contact",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.CASCADE,
                related_name="+",
                to="people.contactrecord",
            ),
        ),
        migrations.AlterField(
            model_name="followup",
            name="kind",
            field=models.CharField(
                choices=[
                    ("danger", "走访时发现有危险"),
                    ("nobody", "上门没有见到人"),
                    ("unreached", "没联系上"),
                    ("help", "需要帮助"),
                    ("missing", "查找未果，已上报"),
                    ("open", "帮扶人到达后一直未签退"),
                    ("denied", "本人说没有人来过"),
                    ("found", "走访发现需社区处理的情况"),
                    ("ended", "结对已结束，需告知双方"),
                    ("resumed", "登记有误，结对照旧，需告知双方"),
                ],
                max_length=10,
            ),
        ),
        migrations.AlterField(
            model_name="followup",
            name="pair",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.CASCADE,
                related_name="follow_ups",
                to="care.pair",
            ),
        ),
        migrations.AlterField(
            model_name="followup",
            name="result",
            field=models.CharField(
                blank=True,
                choices=[
                    ("spoke", "都问过、说过了，没有别的事"),
                    ("went", "上门看过了，人平安"),
                    ("family", "家里人接手了"),
                    ("rescue", "叫了急救、消防或者警察"),
                    ("arranged", "社区另外作了安排"),
                    ("missing", "没有找到人，继续查找"),
                    ("escalated", "没有找到人，上报"),
                    ("hospital", "住院了，暂停走访"),
                    ("died", "已去世"),
                    ("reached", "后来联系上了"),
                    ("moot", "记录改过来了，不用再办"),
                ],
                max_length=10,
            ),
        ),
    ]
