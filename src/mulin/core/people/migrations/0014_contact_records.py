import uuid

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0013_rural_or_urban_apart"),
    ]

    operations = [
        migrations.CreateModel(
            name="ContactRecord",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("at", models.DateTimeField(db_index=True)),
                (
                    "channel",
                    models.CharField(
                        choices=[
                            ("visit", "上门走访"),
                            ("call", "电话联系"),
                            ("helper", "帮扶人走访"),
                            ("message", "本人填写"),
                        ],
                        max_length=8,
                    ),
                ),
                (
                    "finding",
                    models.CharField(
                        choices=[("reached", "联系上了"), ("missed", "没联系上"), ("help", "需要帮助")], max_length=8
                    ),
                ),
                ("actor", models.CharField(blank=True, max_length=60)),
                ("source", models.CharField(max_length=20)),
                ("source_uuid", models.UUIDField()),
                ("checks_safety", models.BooleanField(default=False)),
                ("private", models.BooleanField(default=False)),
                (
                    "person",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE, related_name="+", to="people.person"
                    ),
                ),
            ],
            options={
                "constraints": [
                    models.UniqueConstraint(fields=("source_uuid", "person"), name="one_contact_of_a_source")
                ],
            },
        ),
    ]
