"""Carrying an upload in a hidden field, because a file input cannot be filled in again.

`portal.unsent_files` turns such fields back into uploads before a view sees them.
"""

from __future__ import annotations

import base64
from urllib.parse import quote

from django.core.files.uploadedfile import UploadedFile

PREFIX = "unsent_file_"  # of the hidden field's name


def encode_upload_as_base64(name: str, file: UploadedFile[bytes]) -> str:
    """Pack an upload into the value of one hidden field: "<field>:<file name>:<content type>:<content>"."""
    file.seek(0)
    header_parts = (quote(part or "", safe="") for part in (name, file.name, file.content_type))
    return ":".join([*header_parts, base64.urlsafe_b64encode(file.read()).decode()])
