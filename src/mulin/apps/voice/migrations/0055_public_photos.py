from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("voice", "0054_shown_doors_are_at_home")]

    operations = [
        migrations.AddField(
            model_name="voice", name="photos_public", field=models.BooleanField(db_default=False, default=False)
        )
    ]
