from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('culture', '0005_sign_ups_without_a_card'),
    ]

    operations = [
        migrations.AddField(
            model_name='signup',
            name='line_name',
            field=models.CharField(blank=True, db_default='', default='', max_length=60),
        ),
        migrations.AddField(
            model_name='signup',
            name='line_number',
            field=models.PositiveSmallIntegerField(blank=True, null=True),
        ),
    ]
