"""Keep a meeting's opinions, votes and ratings with its write-up, and a deleted write-up for a while."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("worklog", "0002_current_choices"),
    ]

    operations = [
        migrations.AddField(
            model_name="writeup", name="proceedings", field=models.TextField(blank=True, default="", db_default="")
        ),
        migrations.AddField(
            model_name="writeup", name="deleted_facts", field=models.TextField(blank=True, default="", db_default="")
        ),
        migrations.AddField(model_name="writeup", name="deleted_at", field=models.DateTimeField(blank=True, null=True)),
    ]
