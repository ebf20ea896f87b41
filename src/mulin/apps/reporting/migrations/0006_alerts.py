from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("reporting", "0005_day_of_check")]

    operations = [
        migrations.AddField(
            model_name="report", name="duty_alerted_at", field=models.DateTimeField(blank=True, null=True)
        ),
        migrations.AddField(
            model_name="report", name="secretary_alerted_at", field=models.DateTimeField(blank=True, null=True)
        ),
    ]
