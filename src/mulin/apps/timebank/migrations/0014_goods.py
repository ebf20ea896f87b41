import uuid

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("timebank", "0013_days_of_objections")]

    operations = [
        migrations.CreateModel(
            name="Goods",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("uuid", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("name", models.CharField(max_length=30, verbose_name="物品名称")),
                ("minutes", models.PositiveIntegerField(verbose_name="每份所需分钟数")),
                ("source", models.CharField(max_length=100, verbose_name="依据")),
                ("set_by", models.CharField(max_length=60)),
                ("set_at", models.DateTimeField()),
                ("withdrawn_on", models.DateField(blank=True, null=True, verbose_name="下架日期")),
                ("place", models.ForeignKey(on_delete=models.PROTECT, related_name="+", to="places.place")),
            ],
        ),
    ]
