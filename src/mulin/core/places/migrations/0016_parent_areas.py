from django.db import migrations, models


def build_name_field(label):
    return models.CharField(blank=True, db_default="", default="", max_length=40, verbose_name=label)


class Migration(migrations.Migration):
    dependencies = [("places", "0015_temporary_closure")]

    operations = [
        migrations.AddField(model_name="place", name="province_name", field=build_name_field("所属省")),
        migrations.AddField(model_name="place", name="city_name", field=build_name_field("所属市")),
        migrations.AddField(model_name="place", name="district_name", field=build_name_field("所属区县")),
        migrations.AddField(model_name="place", name="street_name", field=build_name_field("所属街道")),
    ]
