from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("sheets", "0004_completed_files"),
    ]

    operations = [
        migrations.AddField(
            model_name="fill",
            name="counted_changes",
            field=models.TextField(blank=True, db_default="", default=""),
        ),
    ]
