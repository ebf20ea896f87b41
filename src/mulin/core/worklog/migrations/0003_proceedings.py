"""Keep a meeting's opinions, votes and ratings with its write-up, and a deleted write-up for a while."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("worklog", "0002_current_choices"),
    ]

    operations = [
        migrations.AddField("writeup", "proceedings", models.TextField(blank=True, default="", db_default="")),
        migrations.AddField("writeup", "deleted_facts", models.TextField(blank=True, default="", db_default="")),
        migrations.AddField("writeup", "deleted_at", models.DateTimeField(blank=True, null=True)),
    ]
