"""Keep what a monthly report counted when it was handed in."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("reports", "0003_current_choices"),
    ]

    operations = [
        migrations.CreateModel(
            name="MonthSubmission",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("month", models.PositiveIntegerField()),
                ("place_path", models.CharField(max_length=120)),
                ("numbers", models.JSONField()),
                ("by", models.CharField(max_length=60)),
                ("at", models.DateTimeField()),
            ],
        ),
    ]
