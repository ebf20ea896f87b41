from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("reports", "0004_month_submissions")]

    operations = [
        migrations.AddField(
            model_name="monthsubmission", name="submitted_on", field=models.DateField(blank=True, null=True)
        ),
    ]
