from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("people", "0028_return_typed")]

    operations = [
        migrations.AddField(
            model_name="datarequest", name="untold", field=models.BooleanField(db_default=False, default=False)
        ),
        migrations.AddField(
            model_name="datarequest", name="told_at", field=models.DateTimeField(blank=True, null=True)
        ),
        migrations.AddField(
            model_name="datarequest",
            name="told_by",
            field=models.CharField(blank=True, db_default="", default="", max_length=60),
        ),
    ]
