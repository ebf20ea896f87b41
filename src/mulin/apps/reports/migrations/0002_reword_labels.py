"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("reports", "0001_initial"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="brief",
                    name="state",
                    field=models.CharField(
                        choices=[("draft", "草稿"), ("published", "已公布，待答复"), ("answered", "已答复")],
                        default="draft",
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
