"""Every environment variable that Mulin reads, with its meaning for `mulin check` and docs/settings.md.

Settings are environment variables. Commands also read them from the settings file that `mulin init` writes, and the
environment wins. `mulin check` names one that is unsafe, missing or mistyped. Without any, Mulin runs as the demo.
"""

from __future__ import annotations

from itertools import chain, product

from mulin.core.notifications.template_fields import TemplateKind

_OWN_GATEWAY = "`file`, `console` or `package.module:Class`; empty (default): this way is not offered"

MEANINGS_BY_SUBJECT = {
    "The installation": {
        "MULIN_MODE": "`demo` (default), `production` or `test`",
        "MULIN_HOME": "the folder of the database and the files; default: `.mulin` in the working directory",
        "MULIN_SETTINGS": "the settings file, in place of `mulin.env` in the home folder or the user's settings folder",
        "MULIN_SECRET_KEY": "required in production",
        "MULIN_SECRET_KEY_FALLBACKS": "former keys, comma-separated; what was issued under them stays valid",
        "MULIN_HOSTS": "host names or addresses as typed in a browser, comma-separated; required in production",
        "MULIN_HTTPS": "`1` (default in production), or `0` on a closed network without HTTPS",
        "MULIN_ICP": "the ICP 备案号 as issued, shown at the foot of every page",
        "MULIN_POLICE": "the police's filing number, shown beside it",
        "MULIN_DISTRICT": "`1` for [a district's installation](district.md)",
    },
    "Serving": {
        "MULIN_BIND": "the address or `unix:/path` to listen on; default: `127.0.0.1:8000`",
        "MULIN_WORKERS": "web processes; default: one for each core, at most 4",
        "MULIN_THREADS": "threads of each web process; default: 8",
        "MULIN_FILMS": "the folder from which the proxy serves `/films/`; empty (default): Mulin serves them",
        "MULIN_NIGHT_MINUTE": "minutes after their hours at which nightly jobs begin, to keep sub-districts apart",
        "MULIN_SHARED": "`1` opens an office computer's installation to its network; set on the page",
        "MULIN_SHARED_ADDRESS": "the address that colleagues were last told; set on the page",
        "MULIN_DESKTOP": "`1`, set by `mulin start` for the server that it runs",
    },
    "The database": {
        "DATABASE_URL": "`postgresql://user:password@host:port/name?schema=…&sslmode=…`; default: SQLite in the home",
        "MULIN_MIGRATE_URL": "the same database as the role that owns the tables, for `migrate`, `restore` and `move`",
    },
    "Backups": {
        "MULIN_BACKUP": "`on` (default in production) or `off`, for automatic backups and drills",
        "MULIN_BACKUP_DIR": "where sets are written, best on another disk; default: `backups` in the home folder",
        "MULIN_BACKUP_COPY_DIR": "an existing folder to which every set is copied",
        "MULIN_BACKUP_KEYS_DIR": "an existing folder to which every keys file is copied; default: the one above",
        "MULIN_BACKUP_KEEP": "days of daily sets, weeks of weekly ones and days of keys files; default: `14,8,3`",
        "MULIN_BACKUP_RECIPIENT": "the age public key to which sets are encrypted, from `mulin backup --new-key`",
    },
    "An object store": {
        "MULIN_S3_ENDPOINT": "[a store](storage.md) in place of the home's `files`, as `https://store.example.cn:8333`",
        "MULIN_S3_BUCKET": "private, and without versioning, which would keep erased photos",
        "MULIN_S3_ACCESS_KEY": "no other source of credentials is asked",
        "MULIN_S3_SECRET_KEY": "that key's secret",
        "MULIN_S3_PREFIX": "optional; each sub-district of a bucket needs its own",
        "MULIN_S3_REGION": "default: `us-east-1`",
        "MULIN_S3_ADDRESSING": "`path` (default) or `virtual`",
        "MULIN_S3_CA_FILE": "a private certificate authority, in place of certifi's roots",
    },
    "Alerts": {
        "MULIN_ALERT_TO": "mobile numbers and email addresses that hear of faults; needs SMS or email",
        "MULIN_ROBOT_URL": "the webhook of a WeCom, DingTalk or Feishu group robot, for faults and urgent tasks",
        "MULIN_ROBOT_SECRET": "DingTalk's or Feishu's secret for 加签",
    },
    "SMS": {
        "MULIN_SMS": f"[the gateway](gateways.md): `aliyun`, {_OWN_GATEWAY}",
        "MULIN_SMS_ID": "Alibaba Cloud's AccessKey ID",
        "MULIN_SMS_SECRET": "its AccessKey secret",
        "MULIN_SMS_SIGN": "the approved 签名 that names the sender",
        "MULIN_SMS_TEMPLATE": "the code of the general template; [a form](gateways.md#templates) may have its own",
        "MULIN_SMS_VARIABLES": "comma-separated `template_name:variable`, or one name where both are equal",
    },
    "WeChat": {
        "MULIN_WECHAT": f"`official`, {_OWN_GATEWAY}",
        "MULIN_WECHAT_ID": "the account's AppID",
        "MULIN_WECHAT_SECRET": "its AppSecret",
        "MULIN_WECHAT_TEMPLATE": "the code of the general template, as for SMS",
        "MULIN_WECHAT_VARIABLES": "the template's variables, as for SMS",
        "MULIN_WECHAT_TOKEN": "the Token of 消息与事件推送 for [receiving](practices/wechat.md#official-account)",
        "MULIN_WECHAT_AES_KEY": "the EncodingAESKey; with it, unencrypted messages are refused",
    },
    "Email": {
        "MULIN_EMAIL": f"`smtp`, {_OWN_GATEWAY}",
        "MULIN_EMAIL_HOST": "the mail server",
        "MULIN_EMAIL_FROM": "the sender's address",
        "MULIN_EMAIL_USER": "the account, if the server asks for one",
        "MULIN_EMAIL_PASSWORD": "its password",
        "MULIN_EMAIL_SECURITY": "`ssl` (default), `starttls` or `none`",
        "MULIN_EMAIL_PORT": "default: 465, 587 or 25, in the order above",
    },
    "Transcription": {
        "MULIN_SPEECH_URL": "[the server](transcription.md) that transcribes residents' recordings; default: none",
        "MULIN_SPEECH_MODEL": "the model's name on that server, such as `sensevoice`",
        "MULIN_SPEECH_SECRET": "its API key, if it asks for one",
        "MULIN_SPEECH_LANGUAGE": "such as `zh`; default: the server detects it",
        "MULIN_SPEECH_PROVIDER": "who runs the server, for the privacy notice",
    },
    "Development": {
        "MULIN_TRACEBACK": "`1` lets a command that fails print its traceback",
        "MULIN_KERNEL": "`0` turns off the compiled loops of [site selection](engines/siting.md)",
        "MULIN_CACHE": "where those loops are compiled to; default: the user's cache folder",
        "MULIN_DATA": "the folder of real data for benchmarks and tests",
        "MULIN_SOAK": "`1` makes the tests run their long forms",
    },
}

_FORM_VARIABLES = [
    f"MULIN_{way}_{name}_{form.name}"
    for way, name, form in product(("SMS", "WECHAT"), ("TEMPLATE", "VARIABLES"), TemplateKind)
    if form is not TemplateKind.NEWS
]
KNOWN_VARIABLES = frozenset(chain(*MEANINGS_BY_SUBJECT.values(), _FORM_VARIABLES))
