"""Settings of the first page of `mulin start`, which comes before any installation and has no database."""

from mulin.project import settings
from mulin.project.settings import *  # noqa: F403 - how Django extends settings

ALLOWED_HOSTS = ["127.0.0.1"]
ROOT_URLCONF = "mulin.operations.desktop.first_page"
MIDDLEWARE = [
    "django.middleware.security.SecurityMiddleware",
    "whitenoise.middleware.WhiteNoiseMiddleware",
    "django.middleware.csp.ContentSecurityPolicyMiddleware",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
    "mulin.portal.preferences.PreferencesMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
]
TEMPLATES = [{**settings.TEMPLATES[0], "OPTIONS": {**settings.TEMPLATES[0]["OPTIONS"], "context_processors": []}}]
CSRF_COOKIE_NAME = "first-page-csrf"  # a browser keeps one set of cookies for all ports
CSRF_FAILURE_VIEW = "django.views.csrf.csrf_failure"
