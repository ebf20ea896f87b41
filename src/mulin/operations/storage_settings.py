"""Conversion of the MULIN_S3_* settings into a Django STORAGES entry; invalid ones are refused by name."""

from __future__ import annotations

import re
from collections.abc import Mapping
from importlib.util import find_spec
from pathlib import Path
from typing import Any, NoReturn
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

FILE_SYSTEM: dict[str, Any] = {"BACKEND": "mulin.core.storage.filesystem.DurableFileSystemStorage"}
REQUIRED = ("MULIN_S3_ENDPOINT", "MULIN_S3_BUCKET", "MULIN_S3_ACCESS_KEY", "MULIN_S3_SECRET_KEY")
S3_VARIABLES = (*REQUIRED, "MULIN_S3_PREFIX", "MULIN_S3_REGION", "MULIN_S3_ADDRESSING", "MULIN_S3_CA_FILE")
FOLDER = "files"  # below the prefix, so that a street without a prefix does not list the others' files
# By setting, the pattern that its value must match and an example for the error message.
VALUE_PATTERNS = {
    "MULIN_S3_BUCKET": (r"[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]", "mulin-files"),
    # Empty, or folder names joined by slashes, none of which is `FOLDER`.
    "MULIN_S3_PREFIX": (rf"(?!(.*/)?{FOLDER}(/|$))([\w-]+(/[\w-]+)*)?", "beigang"),
    "MULIN_S3_REGION": (r"([a-zA-Z0-9]+(-[a-zA-Z0-9]+)*)?", "cn-north-1"),
    "MULIN_S3_ADDRESSING": (r"(path|virtual)?", "path / virtual"),
}


def build_storage_settings(environ: Mapping[str, str]) -> dict[str, Any]:
    """Build the default storage's settings: the file system, unless an object store is configured.

    Raises
    ------
    ImproperlyConfigured
        A setting is missing, unknown or unreadable, or the extra is not installed. No value is quoted.
    """
    given_values = {
        name: text.strip() for name, text in environ.items() if name.startswith("MULIN_S3") and text.strip()
    }
    if not given_values:
        return FILE_SYSTEM

    if unknown_names := ", ".join(sorted(set(given_values) - set(S3_VARIABLES))):
        _raise_config_error(
            f"设置项 {unknown_names} 不存在。",
            f"Unknown setting {unknown_names}. Valid settings are: {', '.join(S3_VARIABLES)}.",
        )

    if missing_names := ", ".join(name for name in REQUIRED if name not in given_values):
        _raise_config_error(
            f"对象存储配置不完整，缺少 {missing_names}。", f"The object store also needs {missing_names}."
        )

    values = dict.fromkeys(S3_VARIABLES, "") | given_values
    values["MULIN_S3_PREFIX"] = values["MULIN_S3_PREFIX"].strip("/")
    _validate_s3_values(values)
    if not (find_spec("storages") and find_spec("boto3")):
        _raise_config_error(
            "已配置对象存储，但未安装所需的库。请运行：pip install 'mulin[s3]'",
            "An object store is configured, but its libraries are missing. Run: pip install 'mulin[s3]'",
        )

    return {
        "BACKEND": "mulin.core.storage.s3.ObjectStorage",
        "OPTIONS": {
            "endpoint_url": values["MULIN_S3_ENDPOINT"].rstrip("/"),
            "bucket_name": values["MULIN_S3_BUCKET"],
            "location": f"{values['MULIN_S3_PREFIX']}/{FOLDER}".lstrip("/"),
            "access_key": values["MULIN_S3_ACCESS_KEY"],
            "secret_key": values["MULIN_S3_SECRET_KEY"],
            "region_name": values["MULIN_S3_REGION"] or "us-east-1",
            "addressing_style": values["MULIN_S3_ADDRESSING"] or "path",
            "verify": values["MULIN_S3_CA_FILE"] or True,
        },
    }


def _validate_s3_values(values: Mapping[str, str]) -> None:
    invalid_settings = [
        (name, example)
        for name, (pattern, example) in VALUE_PATTERNS.items()
        if not re.fullmatch(pattern, values[name], re.ASCII)
    ]
    if not _is_valid_endpoint(values["MULIN_S3_ENDPOINT"]):
        invalid_settings.append(("MULIN_S3_ENDPOINT", "https://store.example.cn:8333"))

    if invalid_settings:
        name, example = invalid_settings[0]
        _raise_config_error(f"{name} 格式有误，应如 {example}。", f"{name} is not valid. Use the form {example}.")

    for name in ("MULIN_S3_ACCESS_KEY", "MULIN_S3_SECRET_KEY"):
        if not re.fullmatch(r"[!-~]+", values[name]):  # printable ASCII without spaces
            _raise_config_error(
                f"{name} 中含有空格或全角字符，请重新填写。", f"{name} contains a space or a non-ASCII character."
            )

    if values["MULIN_S3_CA_FILE"] and not Path(values["MULIN_S3_CA_FILE"]).is_file():
        _raise_config_error(
            "MULIN_S3_CA_FILE 指定的文件不存在。", "The file specified in MULIN_S3_CA_FILE does not exist."
        )


def _is_valid_endpoint(text: str) -> bool:
    host = r"(\[[0-9a-fA-F:]+\]|[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?)"  # an IPv6 address, or a name
    if not re.fullmatch(rf"https?://{host}(:\d+)?/?", text):
        return False

    try:
        return urlsplit(text).port != 0
    except ValueError:  # the port is out of range, or the address in brackets is invalid
        return False


def _raise_config_error(chinese: str, english: str) -> NoReturn:
    raise ImproperlyConfigured(f"{chinese}\n{english}")
