import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("imports", "0006_flat_changes_into_journal")]

    operations = [
        migrations.CreateModel(
            name="RememberedLayout",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("purpose", models.CharField(max_length=60)),
                ("place_path", models.CharField(blank=True, max_length=120)),
                ("headings", models.CharField(max_length=64)),
                ("choices", models.TextField()),
                ("at", models.DateTimeField()),
                (
                    "source",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="layouts",
                        to="imports.import",
                    ),
                ),
            ],
        ),
    ]
