from django.db import migrations, models


def name_festival_cause(apps, schema_editor):
    rows = apps.get_model('notifications', 'Setback').objects.using(schema_editor.connection.alias)
    rows.filter(cause='').update(cause='festival_day')


def clear_festival_causes(apps, schema_editor):
    rows = apps.get_model('notifications', 'Setback').objects.using(schema_editor.connection.alias)
    rows.filter(cause__in=['festival_day', 'festival_hours']).update(cause='')


class Migration(migrations.Migration):

    dependencies = [
        ('notifications', '0004_setback'),
    ]

    operations = [
        migrations.AlterField(
            model_name='setback',
            name='cause',
            field=models.CharField(choices=[('room_closed', '场地已停用'), ('room_hours', '开放时间改了，届时场地不开'), ('room_small', '场地坐不下'), ('seats', '名额少于一起报名的人数'), ('festival_day', '所属的活动那天不办了，这一项还没有跟着改'), ('festival_hours', '所属的活动改了时间，这一项落在了外面'), ('no_leader', '带队人已卸任或不在本地'), ('station_closed', '借用点已停用'), ('station_shut', '交接那天借用点不开门'), ('no_keeper', '借用点没有管理员'), ('no_copy', '已损坏、遗失或剔除'), ('elsewhere', '书在别的借用点，需要送回'), ('not_back', '上一位借用人还没有归还'), ('not_brought', '还没有人送书上门')], max_length=20),
        ),
        migrations.RunPython(name_festival_cause, clear_festival_causes),
    ]
