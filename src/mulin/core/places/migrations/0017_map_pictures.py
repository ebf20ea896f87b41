import uuid

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("places", "0016_parent_areas"),
        ("records", "0012_shorter_search_keys"),
    ]

    operations = [
        migrations.CreateModel(
            name="DeclaredAbsence",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("place_path", models.CharField(db_index=True, max_length=120)),
                ("need", models.CharField(blank=True, max_length=20)),
                ("declared_on", models.DateField()),
            ],
        ),
        migrations.CreateModel(
            name="MapPicture",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("place_path", models.CharField(db_index=True, max_length=120)),
                ("name", models.CharField(blank=True, max_length=120)),
                ("source", models.CharField(blank=True, max_length=200)),
                ("review_number", models.CharField(blank=True, max_length=60)),
                ("width", models.PositiveIntegerField()),
                ("height", models.PositiveIntegerField()),
                ("origin_lon_e7", models.IntegerField(default=0)),
                ("origin_lat_e7", models.IntegerField(default=0)),
                ("metres_per_pixel", models.FloatField(blank=True, null=True)),
                ("rotation", models.FloatField(default=0)),
                ("scale_pixels", models.TextField(default="[]")),
                ("scale_metres", models.FloatField(blank=True, null=True)),
                ("is_aligned", models.BooleanField(default=False)),
                ("is_published", models.BooleanField(default=False)),
                ("first_published_on", models.DateField(blank=True, null=True)),
                ("added_at", models.DateTimeField()),
                (
                    "anchor",
                    models.ForeignKey(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="followers",
                        to="places.mappicture",
                    ),
                ),
                (
                    "file",
                    models.ForeignKey(
                        blank=True,
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to="records.attachment",
                    ),
                ),
            ],
            options={
                "ordering": ["pk"],
            },
        ),
        migrations.AddField(
            model_name="wayedit",
            name="picture",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.CASCADE,
                related_name="+",
                to="places.mappicture",
            ),
        ),
        migrations.CreateModel(
            name="PicturePin",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("subject", models.UUIDField(unique=True)),
                ("lon_e7", models.IntegerField()),
                ("lat_e7", models.IntegerField()),
                ("typed_lon_e7", models.IntegerField(blank=True, null=True)),
                ("typed_lat_e7", models.IntegerField(blank=True, null=True)),
                (
                    "picture",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE, related_name="pins", to="places.mappicture"
                    ),
                ),
            ],
        ),
    ]
