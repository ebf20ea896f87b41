from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("reporting", "0004_days_of_acts")]

    operations = [
        migrations.AddField(model_name="report", name="checked_on", field=models.DateField(blank=True, null=True)),
    ]
