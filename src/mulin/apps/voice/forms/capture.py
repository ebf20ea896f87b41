"""The keys 录音 and 拍照 (`voice/capture_keys.html`), whose files stay when the form is shown again."""

from __future__ import annotations

import io
from collections.abc import Mapping
from typing import Any, NamedTuple

from django import forms
from django.core.files.uploadedfile import SimpleUploadedFile, UploadedFile
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _
from PIL import Image

from mulin.apps.voice.actions.photos import MAX_PHOTOS
from mulin.apps.voice.forms.fields import PhotosField
from mulin.core.forms import carried_uploads
from mulin.core.forms.fields import ManyFilesInput
from mulin.core.forms.recording_field import CompactRecordingInput, RecordingField
from mulin.core.records import attachments

# Three of these and the largest carried recording fit, in base64, into `DATA_UPLOAD_MAX_MEMORY_SIZE`.
MAX_KEPT_BYTES = 500_000
_KEPT_NAME = "kept-photo-"
_SHRINKING = 0.8
# Without a script, `:valid` is the only sign that a file was chosen. So the form must have `novalidate`.
_MARKED_WHEN_CHOSEN = {"required": True, "aria-required": "false"}


class KeptPhoto(NamedTuple):
    """A photo that a form carries: its file's name, and the name and value of its hidden field."""

    file_name: str
    field_name: str
    value: str


class _RecordingKey(CompactRecordingInput):
    stop_label = _("说完了")


class _PhotosKey(ManyFilesInput):
    def value_from_datadict(self, data: Mapping[str, Any], files: Any, name: str) -> list[UploadedFile[bytes]]:
        """Return the new and the carried photos, without those that were ticked for deletion."""
        uploads = super().value_from_datadict(data, files, name) or []
        return [upload for upload in uploads if f"{name}_without_{upload.name}" not in data]


def _shrink_for_carrying(upload: UploadedFile[bytes]) -> bytes:
    """Return a photo as a JPEG of at most `MAX_KEPT_BYTES`.

    Raises
    ------
    BadFile
        It cannot be stored, or is a document that is too large to carry.
    """
    upload.seek(0)
    original = upload.read()
    data, content_type, _width, _height = attachments.sanitize_upload(original)
    if len(original) <= MAX_KEPT_BYTES:  # each encoding loses some detail
        return bytes(original)
    if content_type != "image/jpeg":
        raise attachments.BadFile(gettext("刚才选择的照片或文件未保留，请重新选择。"))

    with Image.open(io.BytesIO(data)) as image:
        while len(data) > MAX_KEPT_BYTES:
            image.thumbnail((image.width * _SHRINKING, image.height * _SHRINKING))
            output = io.BytesIO()
            image.save(output, "JPEG", quality=80)
            data = output.getvalue()
    return data


class CaptureForm(forms.Form):
    """A form with a recording and photos; call `keep_photos` before it is shown again."""

    recording = RecordingField(widget=_RecordingKey(attrs=_MARKED_WHEN_CHOSEN), help_text="")
    photos = PhotosField(
        label=_("照片（最多 3 张）"),
        required=False,
        most=MAX_PHOTOS,
        widget=_PhotosKey(attrs={"accept": "image/*", **_MARKED_WHEN_CHOSEN}),
    )
    kept_photos: tuple[KeptPhoto, ...] = ()

    @property
    def has_files(self) -> bool:
        """Whether a recording or a photo was sent, valid or not."""
        return self.is_bound and (self["recording"].data is not None or bool(self["photos"].data))

    def keep_photos(self) -> None:
        """Carry the sent photos that can be stored, and say why any other is gone."""
        if not self.is_bound:
            return

        for number, upload in enumerate(self["photos"].data[:MAX_PHOTOS], start=1):
            try:
                photo = SimpleUploadedFile(f"{_KEPT_NAME}{number}", _shrink_for_carrying(upload))
            except attachments.BadFile as refusal:
                if not self.has_error("photos"):
                    self.add_error("photos", str(refusal))
                continue

            value = carried_uploads.encode_upload_as_base64(self.add_prefix("photos"), photo)
            self.kept_photos += (KeptPhoto(str(photo.name), f"{carried_uploads.PREFIX}photo{number}", value),)
