from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0006_current_choices"),
        ("places", "0001_initial"),
    ]

    operations = [
        migrations.AddField(
            model_name="stop",
            name="noted_place",
            field=models.ForeignKey(
                blank=True, null=True, on_delete=models.PROTECT, related_name="+", to="places.place"
            ),
        ),
    ]
