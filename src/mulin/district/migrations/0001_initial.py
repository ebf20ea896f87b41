"""The tables of the district's view."""

import django.db.models.deletion
import uuid
from django.db import migrations, models


class Migration(migrations.Migration):
    """New tables."""


    initial = True

    dependencies = [
    ]

    operations = [
        migrations.CreateModel(
            name='Offer',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('place_path', models.CharField(max_length=120)),
                ('card', models.UUIDField(unique=True)),
                ('revision', models.PositiveSmallIntegerField()),
                ('title', models.CharField(max_length=40)),
                ('file', models.TextField()),
                ('state', models.CharField(choices=[('queued', '待送达'), ('waiting', '等街道决定'), ('taken', '已导入'), ('declined', '未采用'), ('unreadable', '街道没有收下')], default='waiting', max_length=12)),
                ('received_at', models.DateTimeField()),
            ],
        ),
        migrations.CreateModel(
            name='Street',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('identity', models.CharField(max_length=64, unique=True)),
                ('name', models.CharField(max_length=200)),
                ('name_en', models.CharField(blank=True, max_length=200)),
                ('address', models.CharField(max_length=200)),
                ('token', models.TextField(blank=True)),
                ('position', models.PositiveIntegerField(default=0)),
                ('added_at', models.DateTimeField()),
                ('removed_at', models.DateTimeField(null=True)),
                ('revision', models.PositiveIntegerField(default=0)),
                ('tried_at', models.DateTimeField(null=True)),
                ('answered_at', models.DateTimeField(null=True)),
                ('problem', models.CharField(blank=True, choices=[('unreachable', '连不上。请检查地址、网络，以及街道的睦邻是否在运行。'), ('slow', '等了太久，没有收到完整的回答。'), ('certificate', '对方的 HTTPS 证书没有通过验证，密钥没有发出。'), ('refused', '密钥不对，或者已被街道作废。请街道另发一把。'), ('redirected', '这个地址转到了别处，密钥没有跟过去。请改用街道现在的地址。'), ('wrong-host', '街道不认这个地址。请用它的 MULIN_HOSTS 里写的地址。'), ('too-old', '这个地址没有区级接口：不是睦邻，或者版本太旧，要先升级。'), ('too-new', '街道的版本太新，回答读不懂。请先升级区里的睦邻。'), ('busy', '街道的服务器出错或者正忙。'), ('too-large', '回答太大，没有采用。'), ('invalid', '回答的内容不合规格，没有采用。'), ('key-lost', '保存的密钥解不开，MULIN_SECRET_KEY 可能换过。请街道另发一把。'), ('other', '这个地址回答的是另一个街道，没有采用。')], max_length=20)),
                ('status', models.TextField(blank=True)),
                ('figures', models.TextField(blank=True)),
                ('distances', models.TextField(blank=True)),
                ('head_seq', models.PositiveBigIntegerField(default=0)),
                ('head_hash', models.CharField(blank=True, max_length=64)),
            ],
        ),
        migrations.CreateModel(
            name='MethodCard',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('card', models.UUIDField()),
                ('revision', models.PositiveSmallIntegerField()),
                ('title', models.CharField(max_length=40)),
                ('home', models.CharField(max_length=120)),
                ('file', models.TextField()),
                ('street', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='cards', to='district.street')),
            ],
        ),
        migrations.CreateModel(
            name='Delivery',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('revision', models.PositiveSmallIntegerField()),
                ('state', models.CharField(choices=[('queued', '待送达'), ('waiting', '等街道决定'), ('taken', '已导入'), ('declined', '未采用'), ('unreadable', '街道没有收下')], default='queued', max_length=12)),
                ('asked_at', models.DateTimeField()),
                ('card', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='deliveries', to='district.methodcard')),
                ('street', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='deliveries', to='district.street')),
            ],
        ),
        migrations.CreateModel(
            name='Alarm',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('uuid', models.UUIDField(default=uuid.uuid4, unique=True)),
                ('kind', models.CharField(choices=[('changed', '历史记录被改动'), ('shortened', '历史记录变短'), ('replaced', '台账整个被更换'), ('unverified', '街道自己的核对发现问题')], max_length=20)),
                ('raised_at', models.DateTimeField()),
                ('first_day', models.DateField(null=True)),
                ('days', models.PositiveIntegerField(default=0)),
                ('entries_before', models.PositiveBigIntegerField(default=0)),
                ('entries_after', models.PositiveBigIntegerField(default=0)),
                ('acknowledged_at', models.DateTimeField(null=True)),
                ('acknowledged_by', models.CharField(blank=True, max_length=60)),
                ('reason', models.CharField(blank=True, max_length=500)),
                ('street', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='alarms', to='district.street')),
            ],
        ),
        migrations.CreateModel(
            name='WitnessedCode',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('day', models.DateField()),
                ('code', models.CharField(blank=True, max_length=20)),
                ('seen_at', models.DateTimeField()),
                ('street', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='codes', to='district.street')),
            ],
        ),
        migrations.AddConstraint(
            model_name='methodcard',
            constraint=models.UniqueConstraint(fields=('street', 'card'), name='district_card_once'),
        ),
        migrations.AddConstraint(
            model_name='delivery',
            constraint=models.UniqueConstraint(fields=('card', 'street'), name='district_delivery_once'),
        ),
    ]
