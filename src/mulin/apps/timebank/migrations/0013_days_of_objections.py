from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("timebank", "0012_days_of_acts")]

    operations = [
        migrations.AddField(model_name="help", name="recorded_at", field=models.DateTimeField(blank=True, null=True)),
        migrations.AddField(model_name="help", name="objected_on", field=models.DateField(blank=True, null=True)),
        migrations.AddField(
            model_name="help", name="objection_recorded_at", field=models.DateTimeField(blank=True, null=True)
        ),
        migrations.AddField(model_name="help", name="answered_on", field=models.DateField(blank=True, null=True)),
        migrations.AddField(
            model_name="help", name="answer_recorded_at", field=models.DateTimeField(blank=True, null=True)
        ),
    ]
