import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0018_table_row_column"),
    ]

    operations = [
        migrations.CreateModel(
            name="Reminder",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("column", models.CharField(max_length=20, verbose_name="列的代号")),
                ("label", models.TextField(verbose_name="列的名称")),
                ("days_before", models.PositiveSmallIntegerField(verbose_name="提前天数")),
                ("handler", models.CharField(blank=True, max_length=60)),
                ("done_column", models.CharField(blank=True, max_length=20, verbose_name="停止提醒的列")),
                ("done_value", models.TextField(blank=True, verbose_name="停止提醒的选项")),
                (
                    "table",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="reminders",
                        to="rounds.table",
                        verbose_name="登记表",
                    ),
                ),
            ],
        ),
        migrations.AddField(
            model_name="table",
            name="cleared_keys",
            field=models.TextField(blank=True, db_default="", default="", verbose_name="清空重填的列"),
        ),
        migrations.AddField(
            model_name="table",
            name="period_key",
            field=models.UUIDField(blank=True, db_index=True, null=True, verbose_name="各期共用的编号"),
        ),
        migrations.AddField(
            model_name="table",
            name="period_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=20, verbose_name="本期名称"),
        ),
        migrations.AddConstraint(
            model_name="reminder",
            constraint=models.UniqueConstraint(fields=("table", "column"), name="one_reminder_a_column"),
        ),
    ]
