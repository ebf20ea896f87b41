from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("groups", "0011_times_of_typing")]

    operations = [
        migrations.AddField(
            model_name="group", name="end_recorded_at", field=models.DateTimeField(blank=True, null=True)
        ),
    ]
