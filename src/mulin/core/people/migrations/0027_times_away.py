import django.db.models.deletion
import mulin.core.db.choices
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('people', '0026_dwelling_changes'),
    ]

    operations = [
        migrations.CreateModel(
            name='TimeAway',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('reason', models.CharField(choices=mulin.core.db.choices.CurrentChoices(), max_length=8)),
                ('starts_on', models.DateField()),
                ('ends_on', models.DateField()),
                ('ended_at', models.DateTimeField(blank=True, null=True)),
                ('recorded_at', models.DateTimeField()),
                ('recorded_by', models.CharField(max_length=60)),
                ('person', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='+', to='people.person')),
            ],
        ),
    ]
