from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("reports", "0005_day_of_submission"),
    ]

    operations = [
        migrations.CreateModel(
            name="SummaryLine",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("place_path", models.CharField(max_length=120)),
                ("author", models.CharField(blank=True, max_length=60, verbose_name="撰稿人")),
                ("first_day", models.DateField(verbose_name="开始日期")),
                ("last_day", models.DateField(verbose_name="结束日期")),
                ("key", models.CharField(max_length=16)),
                ("is_ticked", models.BooleanField(null=True, verbose_name="写入总结")),
                ("heading", models.CharField(blank=True, max_length=60, verbose_name="标题")),
                ("position", models.PositiveIntegerField(blank=True, null=True)),
                ("text", models.TextField(blank=True)),
                ("former_text", models.TextField(blank=True, verbose_name="上一次的文字")),
                ("wording", models.TextField(blank=True, verbose_name="改写时的原文")),
                ("continues", models.BooleanField(default=False, verbose_name="接续上一条")),
                ("by", models.CharField(max_length=60)),
                ("at", models.DateTimeField()),
            ],
            options={
                "constraints": [
                    models.UniqueConstraint(
                        fields=("place_path", "author", "first_day", "last_day", "key"), name="line_of_summary"
                    )
                ],
            },
        ),
        migrations.CreateModel(
            name="SummaryOutline",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("place_path", models.CharField(max_length=120)),
                ("author", models.CharField(blank=True, max_length=60, verbose_name="撰稿人")),
                ("text", models.TextField(blank=True, verbose_name="提纲")),
                ("successors", models.JSONField(default=dict, verbose_name="原标题对应的标题")),
                ("categories", models.JSONField(default=dict, verbose_name="各类内容对应的标题")),
                ("signature", models.CharField(blank=True, max_length=40, verbose_name="落款")),
                ("has_letterhead", models.BooleanField(default=False, verbose_name="加红头")),
            ],
            options={
                "constraints": [models.UniqueConstraint(fields=("place_path", "author"), name="outline_of_place")],
            },
        ),
    ]
