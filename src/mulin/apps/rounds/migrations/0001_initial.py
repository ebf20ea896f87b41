"""Takes over tables that `care` made. In the database only the content types change."""

import uuid

import django.db.models.deletion
from django.db import migrations, models


def relabel(old, new):
    def change(apps, editor):
        types = apps.get_model("contenttypes", "ContentType").objects.using(editor.connection.alias)
        types.filter(app_label=old, model__in=["round", "stop"]).update(app_label=new)

    return change


class Migration(migrations.Migration):
    initial = True

    dependencies = [("contenttypes", "0002_remove_content_type_name"), ("care", "0016_rounds_move_out")]

    operations = [
        migrations.SeparateDatabaseAndState(state_operations=[
        migrations.CreateModel(
            name='Round',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('kind', models.CharField(choices=[('visit', '上门走访'), ('call', '电话联系'), ('pairing', '结对候选')], max_length=10)),
                ('title', models.CharField(max_length=40)),
                ('place_path', models.CharField(db_index=True, max_length=120)),
                ('due_on', models.DateField()),
                ('handler', models.CharField(blank=True, max_length=60)),
                ('made_at', models.DateTimeField()),
                ('made_by', models.CharField(max_length=60)),
                ('closed_at', models.DateTimeField(blank=True, null=True)),
            ],
            options={'db_table': 'care_round'},
        ),
        migrations.CreateModel(
            name='Stop',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('outcome', models.CharField(blank=True, choices=[('reached', '联系上了'), ('missed', '没联系上'), ('skipped', '不需要')], max_length=10)),
                ('noted_at', models.DateTimeField(blank=True, null=True)),
                ('noted_by', models.CharField(blank=True, max_length=60)),
                ('person', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='+', to='people.person')),
                ('round', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='stops', to='rounds.round')),
            ],
            options={
                'db_table': 'care_stop',
                'constraints': [models.UniqueConstraint(fields=('round', 'person'), name='once_in_a_round')],
            },
        ),
    ]),
        migrations.RunPython(relabel("care", "rounds"), relabel("rounds", "care")),
    ]
