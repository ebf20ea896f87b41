"""Add the journal of the roll, and a resident's arrival."""

import uuid

import django.db.models.deletion
from django.db import migrations, models

import mulin.core.db.choices


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0017_current_choices"),
    ]

    operations = [
        migrations.AddField(
            model_name="person",
            name="arrival",
            field=models.CharField(
                blank=True, choices=mulin.core.db.choices.CurrentChoices(), db_default="", default="", max_length=8
            ),
        ),
        migrations.AddField(
            model_name="person",
            name="arrived_on",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.CreateModel(
            name="Edit",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("at", models.DateTimeField()),
                ("by", models.CharField(blank=True, max_length=60)),
                (
                    "source",
                    models.CharField(choices=mulin.core.db.choices.CurrentChoices(), db_index=True, max_length=12),
                ),
            ],
        ),
        migrations.CreateModel(
            name="Change",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("field", models.CharField(max_length=60)),
                ("old", models.TextField(blank=True)),
                ("new", models.TextField(blank=True)),
                ("on", models.DateField(blank=True, null=True)),
                ("day_unknown", models.BooleanField(default=False)),
                ("old_key", models.CharField(blank=True, max_length=120, null=True)),
                ("undo_values", models.TextField(blank=True)),
                ("keeps_phone", models.BooleanField(default=False)),
                (
                    "edit",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE, related_name="changes", to="people.edit"
                    ),
                ),
                (
                    "person",
                    models.ForeignKey(
                        db_index=False,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="changes",
                        to="people.person",
                    ),
                ),
                (
                    "old_place",
                    models.ForeignKey(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to="places.place",
                    ),
                ),
                (
                    "new_place",
                    models.ForeignKey(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to="places.place",
                    ),
                ),
                (
                    "undone",
                    models.ForeignKey(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.PROTECT,
                        related_name="undone_changes",
                        to="people.edit",
                    ),
                ),
            ],
            options={
                "indexes": [
                    models.Index(fields=["person", "field", "on"], name="change_of_person"),
                    models.Index(fields=["field", "on"], name="change_by_day"),
                    models.Index(condition=models.Q(("old_key__isnull", False)), fields=["old_key"], name="change_old_key"),
                ],
            },
        ),
    ]
