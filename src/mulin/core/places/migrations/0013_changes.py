"""Former names, the days on which a place began and ended, its successor, and the log of its changes."""

import django.db.models.deletion
import mulin.core.db.choices
import uuid
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('places', '0012_label_parts'),
    ]

    operations = [
        migrations.AddField(
            model_name='place',
            name='began_on',
            field=models.DateField(blank=True, null=True, verbose_name='划入日期'),
        ),
        migrations.AddField(
            model_name='place',
            name='ended_on',
            field=models.DateField(blank=True, null=True, verbose_name='停用日期'),
        ),
        migrations.AddField(
            model_name='place',
            name='former_names',
            field=models.TextField(blank=True, db_default='', default='', verbose_name='曾用名'),
        ),
        migrations.AddField(
            model_name='place',
            name='new_number',
            field=models.CharField(blank=True, db_default='', default='', max_length=20, verbose_name='重新编排的门牌号'),
        ),
        migrations.AddField(
            model_name='place',
            name='successor',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='predecessors', to='places.place', verbose_name='现地点'),
        ),
        migrations.CreateModel(
            name='PlaceChange',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('kind', models.CharField(choices=mulin.core.db.choices.CurrentChoices(), max_length=10, verbose_name='变更类别')),
                ('on', models.DateField(verbose_name='变更日期')),
                ('before', models.CharField(max_length=250, verbose_name='变更前')),
                ('after', models.CharField(blank=True, max_length=250, verbose_name='变更后')),
                ('steps', models.TextField(default='{}', verbose_name='撤销步骤')),
                ('at', models.DateTimeField(verbose_name='登记时间')),
                ('undone_at', models.DateTimeField(blank=True, null=True, verbose_name='撤销时间')),
                ('place', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='changes', to='places.place', verbose_name='地点')),
                ('target', models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name='+', to='places.place', verbose_name='去向')),
            ],
        ),
    ]
