"""Reword the labels of choices; no table changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("culture", "0006_line_numbers_and_names"),
    ]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="activity",
                    name="stage",
                    field=models.CharField(
                        choices=[
                            ("open", "报名中"),
                            ("closed", "报名截止，待抽签"),
                            ("drawn", "已抽签"),
                            ("fits", "无需抽签"),
                        ],
                        default="fits",
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="association",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("idea", "筹备中"),
                            ("filed", "已在街道备案"),
                            ("registered", "已在民政部门登记"),
                            ("asleep", "暂停活动"),
                            ("closed", "已解散"),
                        ],
                        default="idea",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="lesson",
                    name="problem",
                    field=models.CharField(
                        blank=True,
                        choices=[
                            (
                                "hevc",
                                "该视频为苹果手机的“高效”格式（HEVC），部分手机无法播放。请在“设置—相机—格式”中选择“兼容性最佳”后重拍，"
                                "或请管理员安装 ffmpeg 后重新上传。",
                            ),
                            (
                                "format",
                                "服务器未安装 ffmpeg，仅支持 H.264 编码的 MP4 视频和 MP3 音频。请转换格式后上传。",
                            ),
                            ("broken", "文件无法播放，可能已损坏。请在手机或电脑上确认能播放后重新上传。"),
                        ],
                        max_length=8,
                    ),
                ),
                migrations.AlterField(
                    model_name="lesson",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("draft", "草稿"),
                            ("review", "待审核"),
                            ("published", "已发布"),
                            ("dropped", "已撤下"),
                        ],
                        default="draft",
                        max_length=10,
                    ),
                ),
                migrations.AlterField(
                    model_name="signup",
                    name="state",
                    field=models.CharField(
                        choices=[
                            ("entered", "已报名，待截止"),
                            ("in", "报名成功"),
                            ("waiting", "候补"),
                            ("offered", "已递补，待确认"),
                            ("gone", "已退出"),
                            ("lapsed", "逾期未确认，名额已顺延"),
                            ("pending", "已提交，待社区核对"),
                            ("declined", "核对未通过，报名未成功"),
                            ("double", "重复报名，以另一次为准"),
                            ("full", "名额已满，报名未成功"),
                        ],
                        max_length=8,
                    ),
                ),
            ]
        )
    ]
