"""Let colleagues read a note; those that exist stay private."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("diary", "0008_fill_places"),
    ]

    operations = [
        migrations.AddField(
            model_name="diaryentry", name="is_shared", field=models.BooleanField(db_default=False, default=False)
        ),
    ]
