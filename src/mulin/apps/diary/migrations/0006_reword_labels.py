"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("diary", "0005_private_contacts"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="diaryentry",
                    name="visit_result",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("seen", "见到了"),
                            ("missed", "没见到"),
                            ("called", "电话已接通"),
                            ("unanswered", "电话未接通"),
                            ("help", "急需帮助"),
                        ],
                        db_default="",
                        default="",
                        max_length=10,
                    ),
                ),
            ]
        )
    ]
