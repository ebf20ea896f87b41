from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("notifications", "0012_saved_channels"),
    ]

    operations = [
        migrations.AddField(model_name="channelhealth", name="refused_marks", field=models.JSONField(default=list)),
        migrations.AddField(model_name="channelhealth", name="lost_marks", field=models.JSONField(default=dict)),
        migrations.AddField(
            model_name="channelhealth", name="last_arrival_sent_at", field=models.DateTimeField(null=True)
        ),
    ]
