from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('sheets', '0002_rural_or_urban_columns'),
    ]

    operations = [
        migrations.AddField(
            model_name='fill',
            name='kept_until',
            field=models.DateField(blank=True, null=True),
        ),
    ]
