"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("surveys", "0002_yearly"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="invitation",
                    name="outcome",
                    field=models.CharField(
                        choices=[
                            ("waiting", "未作答"),
                            ("answered", "已作答"),
                            ("refused", "拒绝作答"),
                            ("away", "多次上门无人"),
                            ("empty", "无人居住"),
                        ],
                        default="waiting",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="populationfigure",
                    name="counting",
                    field=models.CharField(
                        choices=[
                            ("household", "按户：每户填写一份"),
                            ("person", "按人：每户一人作答，按户内适龄人数加权"),
                        ],
                        default="person",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="survey",
                    name="counting",
                    field=models.CharField(
                        choices=[
                            ("household", "按户：每户填写一份"),
                            ("person", "按人：每户一人作答，按户内适龄人数加权"),
                        ],
                        default="household",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="survey",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("draft", "准备中"),
                            ("open", "调查中"),
                            ("closed", "统计中"),
                            ("published", "已公布"),
                        ],
                        default="draft",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="surveyanswer",
                    name="door",
                    field=models.CharField(
                        choices=[
                            ("web", "手机和网上"),
                            ("paper", "纸质表"),
                            ("counter", "窗口"),
                            ("phone", "电话"),
                            ("open", "未抽中，自愿填写"),
                        ],
                        max_length=8,
                    ),
                ),
            ]
        )
    ]
