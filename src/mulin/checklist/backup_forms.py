"""The forms that take the recovery key from paper and the second place for backups."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from django import forms
from django.conf import settings
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin import canon
from mulin.core.access.forms import IdempotentForm
from mulin.operations.backup.recovery_key import GROUP, LENGTH, derive_recovery_key, is_recovery_key_of


def _list_wrong_groups(code: str) -> list[str]:
    """List the numbers of the groups in which a normalised code differs from the recovery key."""
    groups = derive_recovery_key(settings.SECRET_KEY).split("-")
    typed_groups = [code[start : start + GROUP] for start in range(0, LENGTH, GROUP)]
    pairs = zip(groups, typed_groups, strict=True)
    return [str(number) for number, (group, typed_group) in enumerate(pairs, start=1) if group != typed_group]


class KeyCheckForm(IdempotentForm):
    """A form for the whole recovery key, which shows that it is on paper and can be read.

    `names_wrong_groups` is only for somebody who may see the key, since it would let others guess a group at a time.
    """

    recovery_key = forms.CharField(
        label=gettext_lazy("纸上的恢复密钥"),
        help_text=gettext_lazy("共 24 位，不区分大小写，短横线可不输入。"),
        max_length=200,
        widget=forms.TextInput(attrs={"autocomplete": "off", "spellcheck": "false"}),
    )

    def __init__(self, *args: Any, names_wrong_groups: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.names_wrong_groups = names_wrong_groups

    def clean_recovery_key(self) -> str:
        """Require a text that a restore would take."""
        code = canon.normalize_typed_code(self.cleaned_data["recovery_key"])
        if is_recovery_key_of(settings.SECRET_KEY, code):
            return code

        if len(code) != LENGTH:
            raise forms.ValidationError(_("恢复密钥共 24 位，您输入了 %(n)s 位。请核对。") % {"n": len(code)})
        if not self.names_wrong_groups:
            raise forms.ValidationError(_("恢复密钥不正确，请核对后重新输入。"))

        message = _("第 %(groups)s 组不正确。请对照纸张检查；纸上有误的，请重新打印或抄写。")
        raise forms.ValidationError(message % {"groups": _("、").join(_list_wrong_groups(code))})


class SecondPlaceForm(KeyCheckForm):
    """A form for one of the attached disks or a typed folder, with the recovery key unless that was typed lately."""

    disk = forms.ChoiceField(label=gettext_lazy("选择磁盘"), widget=forms.RadioSelect, required=False)
    folder = forms.CharField(
        label=gettext_lazy("或输入文件夹路径"),
        help_text=gettext_lazy("插入 U 盘后刷新页面，即可直接选择。"),
        max_length=200,
        required=False,
    )

    field_order = ("disk", "folder")  # reloading the page for a disk would lose a typed key

    def __init__(self, *args: Any, disks: list[Path], asks_key: bool, **kwargs: Any) -> None:
        super().__init__(*args, names_wrong_groups=True, **kwargs)
        if not asks_key:
            del self.fields["recovery_key"]

        self.fields["disk"].choices = [(str(disk), str(disk)) for disk in disks]  # type: ignore[attr-defined]
        if not disks:
            del self.fields["disk"]
            self.fields["folder"].label = _("文件夹")
            self.fields["folder"].required = True
