"""The columns of a door's label; `PlacesConfig` fills them once the migrations have run."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("places", "0011_current_choices")]

    operations = [
        migrations.AddField(
            model_name="place",
            name="area_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=80, verbose_name="所在小区"),
        ),
        migrations.AddField(
            model_name="place",
            name="area_name_en",
            field=models.CharField(
                blank=True, db_default="", default="", max_length=120, verbose_name="所在小区的英文名"
            ),
        ),
        migrations.AddField(
            model_name="place",
            name="needs_area",
            field=models.BooleanField(db_default=False, default=False, verbose_name="须注明小区"),
        ),
    ]
