"""The check of `mulin verify` for attachments whose files are not in the storage."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.core import storage
from mulin.core.records.checks import Finding
from mulin.core.records.models import Attachment


def verify_attachment_files() -> Iterator[Finding]:
    """Yield a note for each attachment file that is missing or of the wrong size; the register is still intact."""
    rows = list(Attachment.objects.order_by("pk").values_list("thread__number", "path", "size"))
    sizes = {file.name: file.size for file in storage.list_files()}
    for number, path, size in rows:
        is_missing_or_changed = sizes.get(path) != size
        # The row is looked up again because the attachment may have been erased since `rows` was read.
        if is_missing_or_changed and Attachment.objects.filter(path=path).exists():
            yield Finding(number, f"附件 {path} 缺失或已被改动，请从备份中恢复")
