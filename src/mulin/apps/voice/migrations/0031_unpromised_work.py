import django.db.models.manager
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("voice", "0030_official_account"),
    ]

    operations = [
        migrations.AlterModelManagers(
            name="commitment",
            managers=[
                ("with_unpromised", django.db.models.manager.Manager()),
            ],
        ),
        migrations.AlterField(
            model_name="commitment",
            name="promised_at",
            field=models.DateTimeField(null=True),
        ),
    ]
