"""Reword labels; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("privacy", "0001_initial"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="controller",
                    name="contact",
                    field=models.CharField(max_length=120, verbose_name="联系人及电话"),
                ),
                migrations.AlterField(
                    model_name="controller",
                    name="name",
                    field=models.CharField(max_length=80, verbose_name="负责单位"),
                ),
                migrations.AlterField(
                    model_name="controller",
                    name="recipients",
                    field=models.TextField(blank=True, max_length=1000, verbose_name="其他接收单位及用途"),
                ),
            ]
        )
    ]
