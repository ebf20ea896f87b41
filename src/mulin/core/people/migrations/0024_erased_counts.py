"""Keeps the numbers of erased residents' visits and calls in the table that all figures share."""

from zoneinfo import ZoneInfo

from django.db import migrations, models


def copy_contact_counts(apps, schema_editor):
    database = schema_editor.connection.alias
    erased_count = apps.get_model("people", "ErasedCount")

    rows = []
    for old in apps.get_model("people", "ContactCount").objects.using(database).order_by("pk"):
        day = old.at.astimezone(ZoneInfo("Asia/Shanghai")).date()
        for kind, count in (("contacts.visits", old.visits), ("contacts.calls", old.calls)):
            if count:
                rows.append(erased_count(kind=kind, place_path=old.place_path, day=day, actor=old.actor, count=count))
    erased_count.objects.using(database).bulk_create(rows)


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0023_days_of_acts"),
    ]

    operations = [
        migrations.AddField(
            model_name="departure",
            name="died_on",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.CreateModel(
            name="ErasedCount",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("kind", models.CharField(max_length=30)),
                ("place_path", models.CharField(max_length=120)),
                ("day", models.DateField()),
                ("actor", models.CharField(blank=True, max_length=60)),
                ("other_path", models.CharField(blank=True, max_length=120)),
                ("previous_on", models.DateField(blank=True, null=True)),
                ("count", models.IntegerField()),
            ],
            options={
                "indexes": [models.Index(fields=["kind", "day"], name="erased_count_by_day")],
            },
        ),
        migrations.RunPython(copy_contact_counts, migrations.RunPython.noop),
        migrations.DeleteModel(
            name="ContactCount",
        ),
    ]
