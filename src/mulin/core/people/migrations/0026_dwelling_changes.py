"""Add the use and the owner of flats to the journal of the roll."""

import uuid

from django.db import migrations, models


def build_owner_field():
    return models.ForeignKey("people.person", models.SET_NULL, blank=True, null=True, related_name="+")


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0025_times_of_typing"),
    ]

    operations = [
        migrations.CreateModel(
            name="DwellingChange",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("edit", models.ForeignKey("people.edit", models.CASCADE, related_name="dwelling_changes")),
                ("dwelling", models.ForeignKey("people.dwelling", models.CASCADE, related_name="changes")),
                ("field", models.CharField(max_length=8)),
                ("old", models.CharField(blank=True, max_length=8)),
                ("new", models.CharField(blank=True, max_length=8)),
                ("old_owner", build_owner_field()),
                ("new_owner", build_owner_field()),
                ("on", models.DateField(blank=True, null=True)),
                ("day_unknown", models.BooleanField(default=False)),
                ("was_corrected_by_hand", models.BooleanField(default=False)),
                (
                    "undone",
                    models.ForeignKey(
                        "people.edit", models.PROTECT, blank=True, null=True, related_name="undone_dwelling_changes"
                    ),
                ),
            ],
        ),
    ]
