from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0023_plain_tables"),
    ]

    operations = [
        migrations.AddField(
            model_name="handout",
            name="repeat_months",
            field=models.PositiveSmallIntegerField(db_default=0, default=0, verbose_name="每隔几个月重复"),
        ),
    ]
