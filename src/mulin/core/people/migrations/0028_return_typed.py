from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("people", "0027_times_away")]

    operations = [
        migrations.AddField(
            model_name="timeaway", name="end_recorded_at", field=models.DateTimeField(blank=True, null=True)
        ),
    ]
