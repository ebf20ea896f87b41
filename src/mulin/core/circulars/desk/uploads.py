"""Binding a form whose attachments must outlive a page that comes back."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cached_property
from typing import Any

from django.http import QueryDict
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.circulars.actions.files import hold_file, select_usable_files
from mulin.core.circulars.forms import FilesForm
from mulin.core.circulars.models import File
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.records import attachments
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request


def list_named_files(uuid_texts: Iterable[str], viewer: Viewer) -> list[File]:
    """Return the files that a form names, as far as the viewer may use them."""
    uuids = [uuid for uuid in map(parse_uuid, uuid_texts) if uuid]
    return list(select_usable_files(viewer).filter(uuid__in=uuids).defer("content").order_by("pk")) if uuids else []


class HeldUploads:
    """The attachments of one request. They are stored when first asked for, and `problems` says which were not."""

    def __init__(self, request: Request) -> None:
        self.request = request
        self.problems: dict[str, str] = {}

    @cached_property
    def uuids(self) -> list[str]:
        """The stored uploads."""
        uuids = []
        for upload in self.request.FILES.getlist("new_files"):
            with catch_refusal() as attempt:
                data = upload.read(attachments.BYTES + 1)  # one byte over the limit is enough to refuse a larger file
                uuids.append(str(hold_file(upload.name or "", data, self.request.viewer, timezone.now()).uuid))
            if attempt.refusal:
                self.problems["new_files"] = _("“%(file)s”未保存：%(why)s") % {"file": upload.name, "why": attempt.why}
        return uuids

    def add_ticks(self, data: QueryDict) -> QueryDict:
        """Return a copy of posted data in which the uploads are ticked to be kept."""
        ticked_data = data.copy()
        ticked_data.setlist("kept_files", list(dict.fromkeys([*data.getlist("kept_files"), *self.uuids])))
        return ticked_data

    def build_form[AnyForm: FilesForm](
        self, form_class: Callable[..., AnyForm], files: list[File], data: Any = None, _files: Any = None, **kwargs: Any
    ) -> AnyForm:
        """Return the form of something that has these files, bound if there is data."""
        initial = {**kwargs.pop("initial", {}), "kept_files": [str(file.uuid) for file in files]}
        if data is None:
            return form_class(kept_files=files, initial=initial, **kwargs)

        data = self.add_ticks(data)
        offered_files = dict.fromkeys([*files, *list_named_files(data.getlist("kept_files"), self.request.viewer)])
        return form_class(data, kept_files=list(offered_files), problems=self.problems, initial=initial, **kwargs)
