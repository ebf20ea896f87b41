from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("sheets", "0005_counted_changes"),
    ]

    operations = [
        migrations.AddField(
            model_name="fill",
            name="handed_counts",
            field=models.TextField(blank=True, db_default="", default=""),
        ),
    ]
