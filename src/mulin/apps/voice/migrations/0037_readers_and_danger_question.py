import mulin.core.db.choices
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('voice', '0036_current_choices'),
    ]

    operations = [
        migrations.AddField(
            model_name='sheet',
            name='words_for_unit',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='voice',
            name='danger_asked_at',
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name='voice',
            name='danger_question',
            field=models.CharField(blank=True, choices=mulin.core.db.choices.CurrentChoices(), db_default='', db_index=True, default='', max_length=10),
        ),
        migrations.AddField(
            model_name='voice',
            name='possible_danger',
            field=models.CharField(blank=True, db_default='', default='', max_length=12),
        ),
        migrations.AddField(
            model_name='voice',
            name='unit_may_call',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='voice',
            name='wants_sms',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='voice',
            name='words_for_unit',
            field=models.BooleanField(db_default=False, default=False),
        ),
    ]
