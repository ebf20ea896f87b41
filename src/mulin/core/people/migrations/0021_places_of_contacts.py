from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0020_delete_former_values"),
        ("places", "0001_initial"),
    ]

    operations = [
        migrations.AddField(
            model_name="contactrecord",
            name="place",
            field=models.ForeignKey(
                blank=True, null=True, on_delete=models.PROTECT, related_name="+", to="places.place"
            ),
        ),
        migrations.AddField(
            model_name="contactrecord",
            name="recorded_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="consent",
            name="recorded_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.CreateModel(
            name="ContactCount",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("place_path", models.CharField(max_length=120)),
                ("at", models.DateTimeField()),
                ("actor", models.CharField(blank=True, max_length=60)),
                ("visits", models.PositiveIntegerField(default=0)),
                ("calls", models.PositiveIntegerField(default=0)),
            ],
        ),
    ]
