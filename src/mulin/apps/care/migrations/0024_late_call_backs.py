from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("care", "0023_times_of_typing")]

    operations = [
        migrations.AddField(
            model_name="ask", name="answer_recorded_at", field=models.DateTimeField(blank=True, null=True)
        ),
    ]
