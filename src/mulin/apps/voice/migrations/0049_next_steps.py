import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("groups", "0013_rough_dates"),
        ("voice", "0048_withdrawn_matters"),
    ]

    operations = [
        migrations.CreateModel(
            name="NextStep",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("party", models.CharField(max_length=10)),
                ("act", models.CharField(max_length=10)),
                ("task", models.CharField(blank=True, db_index=True, max_length=30)),
                ("due_at", models.DateTimeField(null=True)),
                ("since", models.DateTimeField(null=True)),
                ("barred", models.TextField(blank=True)),
                (
                    "commitment",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="+",
                        to="voice.commitment",
                        to_field="uuid",
                    ),
                ),
                (
                    "matter",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE, related_name="next_steps", to="voice.matter"
                    ),
                ),
                (
                    "unit",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="+",
                        to="groups.group",
                        to_field="uuid",
                    ),
                ),
            ],
        ),
    ]
