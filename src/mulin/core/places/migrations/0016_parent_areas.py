from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("places", "0015_temporary_closure")]

    operations = [
        migrations.AddField(
            model_name="place",
            name="province_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=40, verbose_name="所属省"),
        ),
        migrations.AddField(
            model_name="place",
            name="city_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=40, verbose_name="所属市"),
        ),
        migrations.AddField(
            model_name="place",
            name="district_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=40, verbose_name="所属区县"),
        ),
        migrations.AddField(
            model_name="place",
            name="street_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=40, verbose_name="所属街道"),
        ),
    ]
