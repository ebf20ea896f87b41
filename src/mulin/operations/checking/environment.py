"""Checks of the settings and environment variables; none needs a database."""

from __future__ import annotations

import difflib
import os
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from django.conf import settings
from django.core import checks

from mulin.core.notifications import backends
from mulin.core.notifications.gateways import group_robot
from mulin.core.notifications.models import Channel
from mulin.core.parsing.phones import is_mobile_number
from mulin.operations.checking.finding import UNSAFE, WARNING, Finding
from mulin.operations.checking.variables import KNOWN_VARIABLES
from mulin.operations.upkeep.channels import list_alert_recipients

MIN_KEY_LENGTH = 50
MIN_DISTINCT_CHARACTERS = 12
OLDEST_PYTHON = (3, 14)
OLDEST_SQLITE = (3, 37)
# Covered by Mulin's own findings, or irrelevant: the site is one host and not on a browser's preload list.
IGNORED_DJANGO_CHECKS = frozenset(f"security.W{n:03}" for n in (4, 5, 8, 9, 10, 16, 18, 20, 21))


def check_environment(environ: Mapping[str, str] = os.environ) -> Iterator[Finding]:
    """Yield findings about the settings and the software versions."""
    yield from _check_production_mode()
    yield from _check_secret_key(settings.SECRET_KEY, "MULIN_SECRET_KEY")
    for former_key in settings.SECRET_KEY_FALLBACKS:
        yield from _check_secret_key(str(former_key), "MULIN_SECRET_KEY_FALLBACKS")

    yield from _check_hosts_and_https()
    yield from check_unknown_variables(environ)
    yield from _check_notification_gateways()
    yield from _check_group_robot()
    yield from _check_public_video_folder()
    yield from _check_alert_recipients()
    yield from _check_software_versions()
    yield from _run_django_checks()


def _check_production_mode() -> Iterator[Finding]:
    if settings.DEBUG:
        yield Finding(
            UNSAFE, "debug", "DEBUG 已开启，错误页面会泄露内部信息。",
            "DEBUG is on: error pages reveal internal details.",
            "请在 settings 中关闭。", "Turn it off in the settings.",
        )  # fmt: skip

    if not settings.PRODUCTION:
        yield Finding(
            UNSAFE, "mode", f"当前为 {settings.MULIN_MODE} 模式，非正式运行。", f"The mode is {settings.MULIN_MODE}.",
            "正式运行请设 MULIN_MODE=production。", "For live use, set MULIN_MODE=production.",
        )  # fmt: skip


def _check_secret_key(key: str, name: str) -> Iterator[Finding]:
    is_simple = len(key) < MIN_KEY_LENGTH or len(set(key)) < MIN_DISTINCT_CHARACTERS
    is_placeholder = key.startswith(("only-for-the-demo", "django-insec"))
    if is_simple or is_placeholder:
        command = "python3 -c 'import secrets; print(secrets.token_urlsafe(64))'"
        yield Finding(
            UNSAFE, "key", f"{name} 太短或太简单，会危及回执和登录的安全。",
            f"{name} is too short or too simple, which puts receipts and sessions at risk.",
            f"请改用随机密钥：{command}；将旧密钥填入 MULIN_SECRET_KEY_FALLBACKS，已发的回执仍可使用。",
            f"Generate a random key: {command}; "
            "add the old key to MULIN_SECRET_KEY_FALLBACKS so that existing receipts remain valid.",
        )  # fmt: skip


def _check_hosts_and_https() -> Iterator[Finding]:
    if not settings.ALLOWED_HOSTS or "*" in settings.ALLOWED_HOSTS:
        yield Finding(
            UNSAFE, "hosts", "未设置网址（MULIN_HOSTS 为空或为 *）。", "MULIN_HOSTS is empty or *.",
            "请填写访问网址，如 mulin.example.cn，多个用逗号分隔。",
            "List the host names that people use, separated by commas.",
        )  # fmt: skip

    if not settings.HTTPS:
        yield Finding(
            WARNING, "https", "未启用 HTTPS，密码和反映内容可能被同一网络内的人截获。",
            "HTTPS is off: anyone on the same network can read the traffic.",
            "仅适用于封闭的局域网。请用 deploy/Caddyfile 启用 HTTPS，并删除 MULIN_HTTPS=0。",
            "This is safe only on a closed network. Set up Caddy with deploy/Caddyfile and remove MULIN_HTTPS=0.",
        )  # fmt: skip


def _check_public_video_folder() -> Iterator[Finding]:
    """Check that the video folder is writable and apart from the data, because the proxy serves it publicly."""
    if not settings.MULIN_FILMS:
        return

    folder = Path(settings.MULIN_FILMS).resolve()
    if folder.is_relative_to(settings.HOME) or settings.HOME.is_relative_to(folder):
        yield Finding(
            UNSAFE, "films", "MULIN_FILMS 是公开文件夹，不能与数据存放在一起。",
            "MULIN_FILMS is public, and shares a folder with the data.",
            "请另建文件夹，如 /srv/mulin-films。", "Give it a folder of its own, such as /srv/mulin-films.",
        )  # fmt: skip
    elif not folder.is_dir() or not os.access(folder, os.W_OK):
        yield Finding(
            WARNING,
            "films",
            f"无法写入 {folder}，空中课堂无法存放视频。",
            f"{folder} is not writable, so videos cannot be shown.",
            f"请创建：install -d -m 0755 -o mulin {folder}",
            f"Create it: install -d -m 0755 -o mulin {folder}",
        )


def check_unknown_variables(environ: Mapping[str, str]) -> Iterator[Finding]:
    """Warn about MULIN* environment variables that nothing reads, which are probably mistyped."""
    for name in sorted(environ):
        if name.startswith("MULIN") and name not in KNOWN_VARIABLES:
            similar_names = difflib.get_close_matches(name, KNOWN_VARIABLES, n=1)
            guess_zh = f"是不是 {similar_names[0]}？" if similar_names else ""
            guess_en = f"Did you mean {similar_names[0]}?" if similar_names else ""
            yield Finding(
                WARNING, "unknown", f"设置项 {name} 不存在。{guess_zh}", f"Unknown setting {name}. {guess_en}".strip(),
                "请修改或删除。", "Correct or remove it.",
            )  # fmt: skip


def _check_notification_gateways() -> Iterator[Finding]:
    """Report notification gateways that are configured but cannot be used."""
    for channel, setting in backends.GATEWAY_SETTINGS.items():
        name = backends.get_backend_setting(channel)
        if remedy := backends.find_gateway_setting_error(channel):
            yield Finding(
                UNSAFE, "port", f"{setting}={name} 不完整，{channel.label}无法发送。",
                f"{setting}={name} is incomplete.", *remedy,
            )  # fmt: skip
        elif name and backends.load_backend(channel) is None:
            yield Finding(
                UNSAFE, "port", f"{setting}={name} 不可用，{channel.label}无法发送。",
                f"{setting}={name} is not an available gateway.",
                "请填写 file、console、aliyun（短信）、official（微信）、smtp（邮件）或自定义的 package.module:Class。",
                "Use file, console, aliyun (SMS), official (WeChat), smtp (e-mail) or package.module:Class.",
            )  # fmt: skip


def _check_group_robot() -> Iterator[Finding]:
    try:
        group_robot.find_group_robot()
    except backends.SettingError as fault:
        yield Finding(
            UNSAFE, "robot", "群机器人配置有误，提醒无法发送。", "The group robot cannot be used.", *fault.args
        )


def _check_alert_recipients() -> Iterator[Finding]:
    if any(channel == Channel.SMS and not is_mobile_number(to) for channel, to in list_alert_recipients()):
        yield Finding(
            WARNING, "alerts", "MULIN_ALERT_TO 中有号码收不到短信。", "A number in MULIN_ALERT_TO cannot get an SMS.",
            "请填写手机号码或邮箱。", "Use a mobile number or an e-mail address.",
        )  # fmt: skip

    unconfigured_channels = {
        channel for channel, _to in list_alert_recipients() if not backends.get_backend_setting(channel)
    }
    for channel in sorted(unconfigured_channels):
        setting = backends.GATEWAY_SETTINGS[channel]
        yield Finding(
            WARNING, "alerts", "MULIN_ALERT_TO 中有人无法收到提醒。", "Somebody in MULIN_ALERT_TO cannot be reached.",
            f"请配置 {setting}。", f"Set {setting}.",
        )  # fmt: skip


def _check_software_versions() -> Iterator[Finding]:
    import sqlite3  # only its version is asked

    if sys.version_info < OLDEST_PYTHON:
        yield Finding(
            UNSAFE,
            "python",
            "Python 版本过低。",
            "This Python is too old.",
            "请使用 3.14 及以上版本。",
            "Use 3.14 or newer.",
        )
    uses_sqlite = settings.DATABASES["default"]["ENGINE"].endswith("sqlite3")
    if uses_sqlite and sqlite3.sqlite_version_info < OLDEST_SQLITE:
        yield Finding(
            UNSAFE, "sqlite", f"SQLite {sqlite3.sqlite_version} 过旧。", f"SQLite {sqlite3.sqlite_version} is too old.",
            "请使用 3.37 及以上版本（Debian 12 自带版本即可）。", "Use 3.37 or newer, as in Debian 12.",
        )  # fmt: skip


def _run_django_checks() -> Iterator[Finding]:
    """Yield the messages of Django's `check --deploy` that Mulin's own checks do not cover."""
    for message in checks.run_checks(include_deployment_checks=True):
        if message.id not in IGNORED_DJANGO_CHECKS and not message.is_silenced():
            level = UNSAFE if message.level >= checks.ERROR else WARNING
            yield Finding(
                level,
                str(message.id),
                f"Django 提示：{message.msg}",
                "This was reported by Django's own checks.",
                str(message.hint or ""),
                "",
            )
