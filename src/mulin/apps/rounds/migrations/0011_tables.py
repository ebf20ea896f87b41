import uuid

import django.db.models.deletion
from django.db import migrations, models

import mulin.core.db.choices


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0025_times_of_typing"),
        ("rounds", "0010_link_edits"),
    ]

    operations = [
        migrations.CreateModel(
            name="Doubt",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("wording", models.TextField(blank=True, verbose_name="名称、用途或列")),
                ("made_at", models.DateTimeField()),
                ("made_by", models.CharField(max_length=60)),
                ("passed_by", models.CharField(blank=True, max_length=60, verbose_name="复核人")),
                (
                    "answer",
                    models.OneToOneField(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="+",
                        to="rounds.answer",
                        verbose_name="填写内容",
                    ),
                ),
                (
                    "round",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="doubts",
                        to="rounds.round",
                        verbose_name="登记表",
                    ),
                ),
            ],
        ),
        migrations.AddField(
            model_name="answer",
            name="number",
            field=models.BigIntegerField(blank=True, null=True, verbose_name="排序值"),
        ),
        migrations.AddField(
            model_name="answer",
            name="calls_for_help",
            field=models.BooleanField(db_default=False, default=False, verbose_name="紧急"),
        ),
        migrations.AddField(
            model_name="stop",
            name="deleted_at",
            field=models.DateTimeField(blank=True, null=True, verbose_name="删除时间"),
        ),
        migrations.CreateModel(
            name="Photo",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("content", models.BinaryField(verbose_name="照片")),
                (
                    "answer",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="photo",
                        to="rounds.answer",
                        verbose_name="回答",
                    ),
                ),
            ],
        ),
        migrations.AddField(
            model_name="answer",
            name="person",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="+",
                to="people.person",
                verbose_name="居民",
            ),
        ),
        migrations.AddField(
            model_name="answer",
            name="shown_in",
            field=models.ForeignKey(
                blank=True,
                db_index=False,
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="cells",
                to="rounds.stop",
                verbose_name="所在行",
            ),
        ),
        migrations.AddField(
            model_name="round",
            name="matches_any",
            field=models.BooleanField(db_default=False, default=False, verbose_name="符合任一条件"),
        ),
        migrations.CreateModel(
            name="SavedTemplate",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("title", models.CharField(max_length=40, verbose_name="名称")),
                ("place_path", models.CharField(max_length=120)),
                ("is_shared", models.BooleanField(default=False, verbose_name="共享给全街道")),
                (
                    "target",
                    models.CharField(
                        choices=mulin.core.db.choices.CurrentChoices(), max_length=10, verbose_name="每行对应"
                    ),
                ),
                ("selection", models.TextField(blank=True, null=True)),
                ("matches_any", models.BooleanField(default=False, verbose_name="符合任一条件")),
                ("stored_questions", models.TextField(default="[]")),
                (
                    "way",
                    models.CharField(
                        choices=mulin.core.db.choices.CurrentChoices(), max_length=5, verbose_name="安排联系"
                    ),
                ),
                ("checks_safety", models.BooleanField(default=False, verbose_name="联系不上时预警")),
                ("purpose", models.CharField(max_length=60, verbose_name="用途")),
                ("keep_months", models.PositiveSmallIntegerField(default=12)),
            ],
        ),
        migrations.AddField(
            model_name="round",
            name="checks_safety",
            field=models.BooleanField(db_default=False, default=False, verbose_name="联系不上时预警"),
        ),
        migrations.AddField(
            model_name="round",
            name="review_due_on",
            field=models.DateField(blank=True, null=True, verbose_name="下次确认日期"),
        ),
        migrations.AddField(
            model_name="round",
            name="series",
            field=models.UUIDField(blank=True, db_index=True, null=True, verbose_name="下发批次"),
        ),
        migrations.AddField(
            model_name="round",
            name="way",
            field=models.CharField(
                choices=mulin.core.db.choices.CurrentChoices(),
                db_default="visit",
                default="visit",
                max_length=5,
                verbose_name="安排联系",
            ),
        ),
        migrations.AddField(
            model_name="stop",
            name="typed_door",
            field=models.CharField(blank=True, db_default="", default="", max_length=120, verbose_name="原表住址"),
        ),
        migrations.AddField(
            model_name="stop",
            name="typed_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=120, verbose_name="原表姓名"),
        ),
        migrations.AddField(
            model_name="round",
            name="followed_at",
            field=models.DateTimeField(blank=True, null=True, verbose_name="名单核对时间"),
        ),
        migrations.AddField(
            model_name="stop",
            name="matched_at",
            field=models.DateTimeField(blank=True, null=True, verbose_name="符合条件的时间"),
        ),
        migrations.AddField(
            model_name="stop",
            name="change",
            field=models.CharField(
                blank=True,
                choices=mulin.core.db.choices.CurrentChoices(),
                db_default="",
                default="",
                max_length=8,
                verbose_name="名单变动",
            ),
        ),
        migrations.AddField(
            model_name="stop",
            name="changed_at",
            field=models.DateTimeField(blank=True, null=True, verbose_name="变动时间"),
        ),
        migrations.AddField(
            model_name="stop",
            name="turn_outcome",
            field=models.CharField(
                blank=True,
                choices=mulin.core.db.choices.CurrentChoices(),
                db_default="",
                default="",
                max_length=10,
                verbose_name="本轮结果",
            ),
        ),
        migrations.CreateModel(
            name="HandOut",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("number", models.PositiveSmallIntegerField(verbose_name="轮次")),
                (
                    "way",
                    models.CharField(choices=mulin.core.db.choices.CurrentChoices(), max_length=5, verbose_name="方式"),
                ),
                ("handler", models.CharField(blank=True, max_length=60)),
                ("due_on", models.DateField()),
                ("made_at", models.DateTimeField()),
                ("made_by", models.CharField(max_length=60)),
                (
                    "previous",
                    models.ForeignKey(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to="rounds.handout",
                        verbose_name="上一轮",
                    ),
                ),
                (
                    "round",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="hand_outs",
                        to="rounds.round",
                        verbose_name="登记表",
                    ),
                ),
            ],
        ),
        migrations.AddField(
            model_name="stop",
            name="hand_out",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="stops",
                to="rounds.handout",
                verbose_name="轮次",
            ),
        ),
        migrations.AlterField(
            model_name="round",
            name="due_on",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.AddIndex(
            model_name="answer",
            index=models.Index(fields=["shown_in", "question", "number"], name="answer_in_cell"),
        ),
    ]
