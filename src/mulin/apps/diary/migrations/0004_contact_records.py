from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("diary", "0003_recordings"),
    ]

    operations = [
        migrations.AddField(
            model_name="diaryentry",
            name="visit_result",
            field=models.CharField(
                blank=True,
                choices=[
                    ("seen", "见到了"),
                    ("missed", "没见到"),
                    ("called", "电话打通了"),
                    ("unanswered", "电话没打通"),
                    ("help", "急需帮助"),
                ],
                db_default="",
                default="",
                max_length=10,
            ),
        ),
    ]
