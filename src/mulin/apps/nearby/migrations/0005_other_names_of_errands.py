from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('nearby', '0004_map_features'),
    ]

    operations = [
        migrations.AddField(
            model_name='errand',
            name='other_names',
            field=models.CharField(blank=True, db_default='', default='', max_length=200),
        ),
    ]
