from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('voice', '0051_deadlines_count_as_told'),
    ]

    operations = [
        migrations.CreateModel(
            name='ProblemKind',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('code', models.CharField(max_length=40, unique=True)),
                ('category', models.CharField(max_length=40)),
                ('name', models.CharField(max_length=20)),
                ('name_en', models.CharField(blank=True, max_length=60)),
                ('words', models.TextField(blank=True)),
                ('is_private', models.BooleanField(default=False)),
                ('in_use', models.BooleanField(default=True)),
                ('set_by', models.CharField(blank=True, max_length=60)),
                ('set_at', models.DateTimeField(blank=True, null=True)),
            ],
        ),
        migrations.AddField(
            model_name='matter',
            name='has_standard_title',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='matter',
            name='in_home',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='matter',
            name='problem_kind',
            field=models.CharField(blank=True, db_default='', default='', max_length=40),
        ),
    ]
