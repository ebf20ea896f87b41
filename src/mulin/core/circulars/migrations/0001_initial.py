import uuid

import django.db.models.deletion
from django.db import migrations, models

import mulin.core.db.choices


class Migration(migrations.Migration):

    initial = True

    dependencies = [
        ('places', '0015_temporary_closure'),
    ]

    operations = [
        migrations.CreateModel(
            name='Circular',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('place_path', models.CharField(db_index=True, max_length=120)),
                ('kind', models.CharField(choices=mulin.core.db.choices.CurrentChoices(), max_length=10)),
                ('title', models.CharField(max_length=120)),
                ('text', models.TextField(blank=True)),
                ('due_on', models.DateField(blank=True, null=True)),
                ('last_day', models.DateField(verbose_name='自动结束日期')),
                ('filled_column_count', models.PositiveSmallIntegerField(default=0, verbose_name='自动填好的列数')),
                ('added_column_count', models.PositiveSmallIntegerField(default=0, verbose_name='要补的列数')),
                ('sent_by', models.CharField(max_length=60, verbose_name='下发人')),
                ('sent_at', models.DateTimeField()),
                ('corrected_at', models.DateTimeField(blank=True, null=True, verbose_name='修改时间')),
                ('reminded_on', models.DateField(blank=True, null=True, verbose_name='提醒日期')),
                ('downloaded_at', models.DateTimeField(blank=True, null=True, verbose_name='汇总时间')),
                ('ended_at', models.DateTimeField(blank=True, null=True)),
                ('is_withdrawn', models.BooleanField(default=False, verbose_name='已撤销')),
            ],
        ),
        migrations.CreateModel(
            name='Answer',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('place_path', models.CharField(db_index=True, max_length=120)),
                ('state', models.CharField(choices=mulin.core.db.choices.CurrentChoices(), default='unread', max_length=10)),
                ('due_on', models.DateField(blank=True, null=True)),
                ('first_row_count', models.PositiveIntegerField(default=0, verbose_name='下发时的行数')),
                ('is_nil', models.BooleanField(default=False, verbose_name='无此情况')),
                ('words', models.CharField(blank=True, max_length=500, verbose_name='想说明的')),
                ('told_by', models.CharField(blank=True, max_length=40, verbose_name='告知人')),
                ('returned_for', models.CharField(blank=True, max_length=200)),
                ('changed_by', models.CharField(blank=True, max_length=60, verbose_name='经办人')),
                ('changed_at', models.DateTimeField(blank=True, null=True, verbose_name='变动时间')),
                ('version', models.PositiveIntegerField(default=0)),
                ('reminded_on', models.DateField(blank=True, null=True, verbose_name='提醒日期')),
                ('place', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='+', to='places.place')),
                ('circular', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='answers', to='circulars.circular', verbose_name='报表')),
            ],
        ),
        migrations.CreateModel(
            name='File',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('name', models.CharField(max_length=120)),
                ('content', models.BinaryField()),
                ('made_by', models.CharField(max_length=60)),
                ('made_at', models.DateTimeField()),
                ('answer', models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name='files', to='circulars.answer')),
                ('circular', models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name='files', to='circulars.circular', verbose_name='街道下发')),
            ],
        ),
        migrations.AddConstraint(
            model_name='answer',
            constraint=models.UniqueConstraint(fields=('circular', 'place'), name='one_answer_to_a_circular'),
        ),
    ]
