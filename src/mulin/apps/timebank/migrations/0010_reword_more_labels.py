"""Reword labels; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("timebank", "0009_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="application",
                    name="service",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("visit", "上门看望"),
                            ("company", "陪伴聊天、读报"),
                            ("errands", "跑腿、买菜"),
                            ("clinic", "陪着看病"),
                            ("papers", "念信、办手续"),
                            ("phone", "教用手机"),
                            ("repairs", "小修小补"),
                            ("cleaning", "打扫"),
                            ("washing", "洗头洗澡"),
                            ("lessons", "辅导功课"),
                            ("meal", "送饭、做饭"),
                            ("hair", "理发"),
                            ("activity", "协助社区活动"),
                        ],
                        max_length=12,
                    ),
                ),
                migrations.AlterField(
                    model_name="help",
                    name="service",
                    field=models.CharField(
                        choices=[
                            ("visit", "上门看望"),
                            ("company", "陪伴聊天、读报"),
                            ("errands", "跑腿、买菜"),
                            ("clinic", "陪着看病"),
                            ("papers", "念信、办手续"),
                            ("phone", "教用手机"),
                            ("repairs", "小修小补"),
                            ("cleaning", "打扫"),
                            ("washing", "洗头洗澡"),
                            ("lessons", "辅导功课"),
                            ("meal", "送饭、做饭"),
                            ("hair", "理发"),
                            ("activity", "协助社区活动"),
                        ],
                        max_length=12,
                    ),
                ),
                migrations.AlterField(
                    model_name="skill",
                    name="service",
                    field=models.CharField(
                        choices=[
                            ("visit", "上门看望"),
                            ("company", "陪伴聊天、读报"),
                            ("errands", "跑腿、买菜"),
                            ("clinic", "陪着看病"),
                            ("papers", "念信、办手续"),
                            ("phone", "教用手机"),
                            ("repairs", "小修小补"),
                            ("cleaning", "打扫"),
                            ("washing", "洗头洗澡"),
                            ("lessons", "辅导功课"),
                            ("meal", "送饭、做饭"),
                            ("hair", "理发"),
                            ("activity", "协助社区活动"),
                        ],
                        max_length=12,
                    ),
                ),
            ]
        )
    ]
