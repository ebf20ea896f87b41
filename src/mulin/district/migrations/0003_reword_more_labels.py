"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("district", "0002_reword_labels"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="street",
                    name="problem",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            ("unreachable", "无法连接。请检查地址和网络，并确认街道的睦邻正在运行。"),
                            ("slow", "连接超时，未收到完整响应。"),
                            ("certificate", "对方的 HTTPS 证书验证失败，未发送密钥。"),
                            ("refused", "密钥无效或已被街道作废。请街道重新签发。"),
                            ("redirected", "该地址会跳转到其他地址，无法连接。请改用街道当前的地址。"),
                            ("wrong-host", "街道不接受该地址。请使用其 MULIN_HOSTS 中配置的地址。"),
                            ("too-old", "该地址没有区级接口。对方不是睦邻，或版本过旧需要升级。"),
                            ("too-new", "街道的版本较新，无法解析响应。请先升级区级睦邻。"),
                            ("busy", "街道的服务器出错或繁忙。"),
                            ("too-large", "响应数据过大，未采用。"),
                            ("invalid", "响应格式不正确，未采用。"),
                            ("key-lost", "无法解密已保存的密钥，MULIN_SECRET_KEY 可能已更换。请街道重新签发。"),
                            ("other", "该地址属于另一个街道，未采用。"),
                        ],
                        max_length=20,
                    ),
                ),
            ],
        ),
    ]
