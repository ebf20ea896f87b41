import django.db.models.deletion
import uuid
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('people', '0014_contact_records'),
        ('places', '0008_door_names'),
        ('rounds', '0001_initial'),
    ]

    operations = [
        migrations.AddField(
            model_name='round',
            name='areas',
            field=models.TextField(blank=True, db_default='', default=''),
        ),
        migrations.AddField(
            model_name='round',
            name='form_key',
            field=models.CharField(blank=True, db_default='', default='', max_length=64),
        ),
        migrations.AddField(
            model_name='round',
            name='form_url',
            field=models.CharField(blank=True, db_default='', default='', max_length=120),
        ),
        migrations.AddField(
            model_name='round',
            name='keep_months',
            field=models.PositiveSmallIntegerField(db_default=24, default=24),
        ),
        migrations.AddField(
            model_name='round',
            name='keep_until',
            field=models.DateField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name='round',
            name='link_code',
            field=models.CharField(blank=True, db_default='', default='', max_length=32),
        ),
        migrations.AddField(
            model_name='round',
            name='purpose',
            field=models.CharField(blank=True, db_default='', default='', max_length=60),
        ),
        migrations.AddField(
            model_name='round',
            name='selection',
            field=models.TextField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name='round',
            name='stored_questions',
            field=models.TextField(db_default='[]', default='[]'),
        ),
        migrations.AddField(
            model_name='round',
            name='target',
            field=models.CharField(choices=[('people', '人'), ('households', '户'), ('doors', '处房屋'), ('shops', '家商铺'), ('buildings', '幢楼')], db_default='people', default='people', max_length=10),
        ),
        migrations.AddField(
            model_name='stop',
            name='has_conflict',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='stop',
            name='household',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to='people.household'),
        ),
        migrations.AddField(
            model_name='stop',
            name='place',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name='+', to='places.place'),
        ),
        migrations.AddField(
            model_name='stop',
            name='prefilled',
            field=models.TextField(blank=True, db_default='', default=''),
        ),
        migrations.AddField(
            model_name='stop',
            name='receipt_count',
            field=models.PositiveSmallIntegerField(db_default=0, default=0),
        ),
        migrations.AlterField(
            model_name='round',
            name='kind',
            field=models.CharField(choices=[('check', '信息核对'), ('welfare', '寒潮叫应'), ('handout', '物资发放'), ('inspection', '安全检查'), ('form', '按上级表格'), ('visit', '上门走访'), ('call', '电话联系'), ('pairing', '结对候选')], max_length=10),
        ),
        migrations.AlterField(
            model_name='stop',
            name='outcome',
            field=models.CharField(blank=True, choices=[('reached', '已完成'), ('partial', '没问完'), ('missed', '没人'), ('unanswered', '没打通'), ('skipped', '不用去')], max_length=10),
        ),
        migrations.AlterField(
            model_name='stop',
            name='person',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name='+', to='people.person'),
        ),
        migrations.CreateModel(
            name='Attempt',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('visit', models.UUIDField(db_index=True)),
                ('at', models.DateTimeField()),
                ('channel', models.CharField(choices=[('visit', '上门走访'), ('call', '电话联系'), ('helper', '帮扶人走访'), ('message', '本人填写')], max_length=8)),
                ('outcome', models.CharField(choices=[('reached', '联系上了'), ('missed', '没联系上'), ('skipped', '不用去')], max_length=8)),
                ('recorded_by', models.CharField(max_length=60)),
                ('from_table', models.BooleanField(default=False)),
                ('stop', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='attempts', to='rounds.stop')),
            ],
        ),
        migrations.CreateModel(
            name='Answer',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('question', models.CharField(max_length=20)),
                ('value', models.TextField()),
                ('note', models.CharField(blank=True, max_length=200)),
                ('at', models.DateTimeField()),
                ('sealed', models.BinaryField(default=b'')),
                ('state', models.CharField(blank=True, choices=[('applied', '已更新档案'), ('conflict', '和档案不一致'), ('kept', '保留档案'), ('refused', '没能保存')], max_length=8)),
                ('problem', models.CharField(blank=True, max_length=200)),
                ('report_number', models.CharField(blank=True, max_length=40)),
                ('replaced', models.BooleanField(default=False)),
                ('attempt', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='answers', to='rounds.attempt')),
            ],
        ),
        migrations.CreateModel(
            name='Reply',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('name', models.CharField(max_length=120)),
                ('door', models.CharField(blank=True, max_length=60)),
                ('by_card', models.BooleanField(default=False)),
                ('needs_help', models.BooleanField(default=False)),
                ('sealed', models.BinaryField()),
                ('received_at', models.DateTimeField()),
                ('round', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='replies', to='rounds.round')),
                ('stop', models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name='replies', to='rounds.stop')),
            ],
        ),
    ]
