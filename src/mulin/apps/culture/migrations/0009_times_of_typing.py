from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("culture", "0008_current_choices")]

    operations = [
        migrations.AddField(model_name="signup", name="recorded_at", field=models.DateTimeField(blank=True, null=True)),
    ]
