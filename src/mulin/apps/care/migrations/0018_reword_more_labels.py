"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("care", "0017_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="assessment",
                    name="only_sex",
                    field=models.CharField(blank=True, choices=[("f", "仅限女性"), ("m", "仅限男性")], max_length=1),
                ),
                migrations.AlterField(
                    model_name="visit",
                    name="service",
                    field=models.CharField(
                        choices=[
                            ("company", "陪伴聊天"),
                            ("errands", "买菜买药"),
                            ("clinic", "陪同就医"),
                            ("papers", "读信、协助办手续"),
                            ("phone", "指导使用手机"),
                            ("repairs", "小修小补"),
                            ("cleaning", "打扫卫生"),
                            ("washing", "洗头洗澡"),
                            ("lessons", "辅导功课"),
                        ],
                        max_length=20,
                    ),
                ),
            ],
        ),
    ]
