from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("reports", "0004_month_submissions")]

    operations = [
        migrations.AddField(
            model_name="monthsubmission", name="submitted_on", field=models.DateField(blank=True, null=True)
        ),
        migrations.CreateModel(
            name="SummaryDownload",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("first_day", models.DateField()),
                ("last_day", models.DateField()),
                ("place_path", models.CharField(blank=True, max_length=120)),
                ("sentences", models.JSONField()),
                ("by", models.CharField(max_length=60)),
                ("at", models.DateTimeField()),
            ],
        ),
    ]
