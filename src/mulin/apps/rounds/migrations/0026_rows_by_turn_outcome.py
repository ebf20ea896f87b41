from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0025_series_become_circulars"),
    ]

    operations = [
        migrations.AddIndex(
            model_name="row",
            index=models.Index(fields=["hand_out", "turn_outcome"], name="row_in_turn"),
        ),
    ]
