from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("records", "0012_shorter_search_keys"),
    ]

    operations = [
        migrations.AddIndex(
            model_name="thread",
            index=models.Index(fields=["continues_in"], name="thread_continues_in"),
        ),
    ]
