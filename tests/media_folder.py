"""The folder in which the running test stores its files."""

from pathlib import Path

from django.conf import settings


def get_media_folder() -> Path:
    return Path(settings.MEDIA_ROOT)
