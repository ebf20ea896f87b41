"""Settings, read once from the environment; the defaults make the demo. docs/settings.md lists the variables."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.utils.csp import CSP

from mulin.operations import address_parsing, database_settings, settings_file, storage_settings

MULIN_MODE = os.environ.get("MULIN_MODE", "demo")
if MULIN_MODE not in {"demo", "production", "test"}:
    raise ImproperlyConfigured(
        f"MULIN_MODE 只能是 demo、production 或 test，不是 {MULIN_MODE}。 MULIN_MODE must be demo, production or test."
    )
PRODUCTION = MULIN_MODE == "production"
PACKAGE = Path(__file__).resolve().parent.parent
HOME = Path(os.environ.get("MULIN_HOME", ".mulin")).resolve()

SECRET_KEY = os.environ.get("MULIN_SECRET_KEY", "")
if not SECRET_KEY:
    if PRODUCTION:
        raise ImproperlyConfigured(
            "未设置 MULIN_SECRET_KEY。请生成密钥并写入设置："
            "python3 -c 'import secrets; print(secrets.token_urlsafe(64))'\n"
            "MULIN_SECRET_KEY is missing. Generate one with the command above and add it to the settings."
        )
    SECRET_KEY = settings_file.DEMO_SECRET_KEY
SECRET_KEY_FALLBACKS = [key for key in os.environ.get("MULIN_SECRET_KEY_FALLBACKS", "").split(",") if key]
DEBUG = False
MULIN_SMS = os.environ.get("MULIN_SMS", "")
MULIN_EMAIL = os.environ.get("MULIN_EMAIL", "")
MULIN_WECHAT = os.environ.get("MULIN_WECHAT", "")
MULIN_GATEWAYS = {
    name: text.strip()
    for name, text in os.environ.items()
    if name.startswith(("MULIN_SMS_", "MULIN_WECHAT_", "MULIN_EMAIL_", "MULIN_ROBOT_", "MULIN_SPEECH_"))
}

# For outside apps and gateways that use Django's `send_mail`.
_email_port = MULIN_GATEWAYS.get("MULIN_EMAIL_PORT", "")
_email_security = MULIN_GATEWAYS.get("MULIN_EMAIL_SECURITY", "").lower()
MAILERS = {
    "default": {
        "BACKEND": "django.core.mail.backends.smtp.EmailBackend",
        "OPTIONS": {
            "host": MULIN_GATEWAYS.get("MULIN_EMAIL_HOST", ""),
            "port": int(_email_port) if _email_port.isdecimal() else None,  # Django chooses it by the security
            "username": MULIN_GATEWAYS.get("MULIN_EMAIL_USER", ""),
            "password": MULIN_GATEWAYS.get("MULIN_EMAIL_PASSWORD", ""),
            "use_ssl": _email_security in ("", "ssl"),
            "use_tls": _email_security == "starttls",
            "timeout": 10,
        },
    }
}

MULIN_ICP = os.environ.get("MULIN_ICP", "").strip()
MULIN_POLICE = os.environ.get("MULIN_POLICE", "").strip()
MULIN_DISTRICT = os.environ.get("MULIN_DISTRICT", "").strip() == "1"
_default_hosts = [] if PRODUCTION else ["127.0.0.1", "localhost", "[::1]", "testserver"]
ALLOWED_HOSTS = address_parsing.parse_allowed_hosts(os.environ.get("MULIN_HOSTS", "")) or _default_hosts
HTTPS = os.environ.get("MULIN_HTTPS", "1" if PRODUCTION else "0") == "1"
# The origin is used for links in messages.
MULIN_ORIGIN = address_parsing.build_site_origin(os.environ.get("MULIN_HOSTS", ""), https=HTTPS)
# The demo shows its links although it runs on this computer only.
MULIN_PRIVATE_HOSTS = [host for host in ALLOWED_HOSTS if PRODUCTION and address_parsing.is_private_host(host)]
MULIN_PUBLIC_ORIGIN = address_parsing.find_public_origin(os.environ.get("MULIN_HOSTS", ""), https=HTTPS)
MULIN_SHARED_HOSTS: list[str] = []  # the allowed hosts that `SharingMiddleware` has added
MULIN_DESKTOP = os.environ.get("MULIN_DESKTOP") == "1"


def build_database_settings(url: str) -> dict[str, Any]:
    """Build Django's database settings from a URL; an empty URL means SQLite in the home folder."""
    return database_settings.build_database_entry(url, HOME)


DATABASES = {"default": build_database_settings(os.environ.get("DATABASE_URL", ""))}
AUTH_USER_MODEL = "access.Login"

INSTALLED_APPS = [
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django.contrib.messages",
    "django.contrib.staticfiles",
    "django_otp",
    "django_otp.plugins.otp_totp",
    "django_cotton.apps.SimpleAppConfig",
    "mulin.core.jobs",
    "mulin.core.records",
    "mulin.core.places",
    "mulin.core.people",
    "mulin.core.groups",
    "mulin.core.access",
    "mulin.core.notifications",
    "mulin.core.meetings",
    "mulin.core.worklog",
    "mulin.core.circulars",
    "mulin.core.takedowns",
    "mulin.core.imports",
    "mulin.apps.voice",
    "mulin.apps.surveys",
    "mulin.apps.diary",
    "mulin.apps.sheets",
    "mulin.apps.reports",
    "mulin.apps.deliberation",
    "mulin.apps.governance",
    "mulin.apps.mediation",
    "mulin.apps.election",
    "mulin.apps.collective",
    "mulin.apps.nearby",
    "mulin.apps.care",
    "mulin.apps.rounds",
    "mulin.apps.timebank",
    "mulin.apps.sharing",
    "mulin.apps.culture",
    "mulin.apps.press",
    "mulin.apps.privacy",
    "mulin.apps.reporting",
    "mulin.portal",
    "mulin.operations",
    "mulin.checklist",
    "mulin.district",
    *([] if PRODUCTION else ["mulin.demo"]),
    "mulin.project",
    "django.forms",  # last, so that our templates of fields and widgets win
]
MIDDLEWARE = [
    "mulin.operations.logs.RequestLogMiddleware",
    "django.middleware.security.SecurityMiddleware",
    "whitenoise.middleware.WhiteNoiseMiddleware",
    "mulin.operations.desktop.sharing.SharingMiddleware",  # before all that ask for the host
    "django.middleware.http.ConditionalGetMiddleware",
    "django.middleware.csp.ContentSecurityPolicyMiddleware",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
    *([] if PRODUCTION else ["mulin.demo.early_tour.EarlyTourMiddleware"]),  # before all that need the database
    "mulin.core.access.sessions.SessionMiddleware",
    "mulin.portal.preferences.PreferencesMiddleware",
    "django.middleware.common.CommonMiddleware",
    *([] if PRODUCTION else ["mulin.demo.english.SubtitleMiddleware"]),
    "mulin.portal.sitemaps.NoIndexMiddleware",
    "mulin.portal.microphone.MicrophonePolicyMiddleware",
    "mulin.portal.uploads.UploadLimitMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "mulin.portal.unsent_files.UnsentFilesMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "mulin.core.access.viewers.ViewerMiddleware",
    *([] if PRODUCTION else ["mulin.demo.tour_bar.TourBarMiddleware"]),
    "mulin.portal.backdating.BackdatingMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "mulin.portal.repeated_forms.middleware.RepeatedFormMiddleware",  # sees the redirects and cookies of those below
    "mulin.apps.voice.views.receipt_session.ReceiptMiddleware",
    "mulin.portal.handing_over.HandedStepMiddleware",
    "mulin.core.access.export_log.ExportLogMiddleware",
]
ROOT_URLCONF = "mulin.project.urls"
WSGI_APPLICATION = "mulin.project.wsgi.application"
TEMPLATES: list[dict[str, Any]] = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [],
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.template.context_processors.i18n",
                "django.contrib.messages.context_processors.messages",
                "mulin.portal.context_processors.build_layout_context",
                "mulin.checklist.context_processors.build_backup_context",
                "mulin.checklist.context_processors.build_sharing_context",
            ],
            "builtins": [
                "django_cotton.templatetags.cotton",
                "django.templatetags.static",
                "django.templatetags.i18n",
                "mulin.portal.templatetags.mulin",
                "mulin.portal.templatetags.workbench",
                "mulin.portal.templatetags.takedowns",
            ],
            "loaders": [
                (
                    "django.template.loaders.cached.Loader",
                    [
                        "django_cotton.cotton_loader.Loader",
                        "django.template.loaders.filesystem.Loader",
                        "django.template.loaders.app_directories.Loader",
                    ],
                )
            ],
        },
    }
]
FORM_RENDERER = "django.forms.renderers.TemplatesSetting"

AUTHENTICATION_BACKENDS = ["mulin.core.access.backend.LoginBackend"]
PASSWORD_HASHERS = [
    "django.contrib.auth.hashers.Argon2PasswordHasher",
    "django.contrib.auth.hashers.PBKDF2PasswordHasher",
]
AUTH_PASSWORD_VALIDATORS = [
    {"NAME": "django.contrib.auth.password_validation.UserAttributeSimilarityValidator"},
    {"NAME": "django.contrib.auth.password_validation.MinimumLengthValidator", "OPTIONS": {"min_length": 10}},
    {"NAME": "django.contrib.auth.password_validation.CommonPasswordValidator"},
    {"NAME": "mulin.core.access.password_validation.PredictablePasswordValidator"},
]
LOGIN_URL = "/in/"
OTP_TOTP_ISSUER = "Mulin"
MULIN_LANDING = {"staff": "/desk/", "unit": "/desk/"}  # where each kind of login lands after signing in
SESSION_ENGINE = "mulin.core.access.session_store"
SESSION_COOKIE_AGE = 14 * 24 * 3600
SESSION_COOKIE_HTTPONLY = True
SESSION_COOKIE_SAMESITE = "Lax"
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = HTTPS
SESSION_COOKIE_NAME = "__Host-session" if HTTPS else "session"
CSRF_COOKIE_NAME = "__Host-csrf" if HTTPS else "csrf"
CSRF_FAILURE_VIEW = "mulin.portal.errors.handle_csrf_failure"
SECURE_SSL_REDIRECT = HTTPS
SECURE_HSTS_SECONDS = 365 * 24 * 3600 if HTTPS else 0
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https") if HTTPS else None
SECURE_CONTENT_TYPE_NOSNIFF = True
SECURE_REFERRER_POLICY = "same-origin"
X_FRAME_OPTIONS = "DENY"
SECURE_CSP = {
    "default-src": [CSP.NONE],
    "script-src": [CSP.SELF],
    "style-src": [CSP.SELF],
    "img-src": [CSP.SELF],
    "font-src": [CSP.SELF],
    "connect-src": [CSP.SELF],
    "media-src": [CSP.SELF, "blob:"],  # a recording is heard before it is sent
    "manifest-src": [CSP.SELF],
    "worker-src": [CSP.SELF],
    "form-action": [CSP.SELF],
    "base-uri": [CSP.NONE],
    "frame-ancestors": [CSP.NONE],
}

LANGUAGE_CODE = "zh-hans"
LANGUAGES = [("zh-hans", "简体中文"), ("en", "English")]
LOCALE_PATHS = [PACKAGE / "locale"]
TIME_ZONE = "Asia/Shanghai"
USE_TZ = True
USE_I18N = True

STATIC_URL = "/static/"
STATIC_ROOT = HOME / "static" if PRODUCTION else None
STATICFILES_FINDERS = [
    "django.contrib.staticfiles.finders.FileSystemFinder",
    "mulin.portal.styles.finder.LoweringFinder",
]
MULIN_STYLES = HOME / "styles"  # the style sheets as that finder builds them
MEDIA_ROOT = HOME / "files"
MULIN_FILMS = os.environ.get("MULIN_FILMS", "").strip()
_minute = os.environ.get("MULIN_NIGHT_MINUTE", "").strip()
if _minute and not (_minute.isdecimal() and int(_minute) < 60):
    raise ImproperlyConfigured(
        "MULIN_NIGHT_MINUTE 须为 0 至 59 的整数。 MULIN_NIGHT_MINUTE must be a whole number from 0 to 59."
    )
MULIN_NIGHT_MINUTE = int(_minute) if _minute else None
WHITENOISE_USE_FINDERS = not PRODUCTION
if PRODUCTION:
    _static_backend = "whitenoise.storage.CompressedManifestStaticFilesStorage"
else:
    _static_backend = "mulin.portal.styles.storage.UrlCachingStorage"
STORAGES = {
    "default": storage_settings.build_storage_settings(os.environ),
    "staticfiles": {"BACKEND": _static_backend},
}
DATA_UPLOAD_MAX_MEMORY_SIZE = 5 * 1024 * 1024
FILE_UPLOAD_MAX_MEMORY_SIZE = 2 * 1024 * 1024
DATA_UPLOAD_MAX_NUMBER_FIELDS = 2000

LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {
        "line": {"format": "%(asctime)s %(levelname)s %(name)s %(message)s"},
        "json": {"()": "mulin.operations.log_format.JsonFormatter"},
    },
    "handlers": {"stderr": {"class": "logging.StreamHandler", "formatter": "json" if PRODUCTION else "line"}},
    "root": {"handlers": ["stderr"], "level": "WARNING"},
    # Django's own would mail, and colour a console; everything goes to the one handler
    "loggers": {
        "mulin": {"level": "INFO" if PRODUCTION else "WARNING"},
        "django": {"handlers": [], "level": "WARNING", "propagate": True},
        "django.request": {"level": "ERROR"},
        "gunicorn.http.wsgi": {"level": "ERROR"},  # a 404 to a HEAD is not worth a line
        "django.server": {"handlers": [], "level": "WARNING", "propagate": True},
    },
}
