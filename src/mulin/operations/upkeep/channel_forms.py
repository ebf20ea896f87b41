"""The forms that set the outgoing channels. A field is named after its setting: `sms_sign` for MULIN_SMS_SIGN."""

from __future__ import annotations

import re
from typing import Any

from django import forms
from django.core.validators import RegexValidator, validate_email
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.core.forms.fields import MobileField, refusal_as_validation_error
from mulin.core.notifications.channel_settings import ALERTS, ROBOT, SPEECH, Values
from mulin.core.notifications.gateways import smtp, speech
from mulin.core.notifications.gateways.group_robot import clean_robot_url
from mulin.core.notifications.gateways.provider import parse_template_variables
from mulin.core.notifications.message import VARIABLES
from mulin.core.notifications.models import Channel
from mulin.core.notifications.template_fields import TemplateKind
from mulin.core.notifications.wechat_messages import AES_KEY

TEMPLATE_LABELS = {
    TemplateKind.NEWS: pgettext_lazy("template", "通用"),
    TemplateKind.DATE: pgettext_lazy("template", "日程通知"),
    TemplateKind.MOVED: pgettext_lazy("template", "变更通知"),
    TemplateKind.CANCELLED: pgettext_lazy("template", "取消通知"),
    TemplateKind.ANSWER: pgettext_lazy("template", "答复或领取提醒"),
    TemplateKind.DUE: pgettext_lazy("template", "归还提醒"),
    TemplateKind.DISPATCH: pgettext_lazy("template", "派单"),
    TemplateKind.ALARM: pgettext_lazy("template", "故障提醒"),
}
_VARIABLE_LABELS = {
    "title": pgettext_lazy("template", "事项名称"),
    "news": pgettext_lazy("template", "进展或结果"),
    "note": pgettext_lazy("template", "补充说明"),
    "event": pgettext_lazy("template", "事由，最多 5 字"),
    "when": pgettext_lazy("template", "约定时间"),
    "was": pgettext_lazy("template", "原定时间"),
    "place": pgettext_lazy("template", "地点"),
    "community": pgettext_lazy("template", "社区名称"),
    "phone": pgettext_lazy("template", "值班电话"),
    "number": pgettext_lazy("template", "编号"),
    "count": pgettext_lazy("template", "消息条数"),
    "time": pgettext_lazy("template", "通知时间"),
    "token": pgettext_lazy("template", "派单码"),
}
_MAX_LENGTH = 300
_HOST_NAME = re.compile(r"(?:[a-z0-9-]{1,63}\.)+[a-z][a-z0-9-]{1,62}", re.IGNORECASE)
_MAIL_PORTS = ("25", "465", "587", "994", "2525")


class _CopiedField(forms.CharField):
    """A value that is copied from a provider's console."""

    widget = forms.TextInput(attrs={"autocomplete": "off", "spellcheck": "false"})
    default_validators = [RegexValidator(r"\A[ -~]*\Z", gettext_lazy("不能含有汉字或全角字符，请重新复制。"))]

    def __init__(self, **options: Any) -> None:
        super().__init__(max_length=_MAX_LENGTH, **options)


class _SecretField(_CopiedField):
    """A value that is never sent back to the browser, not even by a refused form."""

    def __init__(self, **options: Any) -> None:
        super().__init__(widget=forms.PasswordInput({"autocomplete": "new-password"}), **options)


def _format_setting_name(field_name: str) -> str:
    return f"MULIN_{field_name.upper()}"


class ChannelForm(forms.Form):
    """A channel's settings. A secret that is left empty stays, as long as it goes to the same server."""

    gateway: Values = {}  # the setting that chooses the built-in gateway
    folded_names: tuple[str, ...] = ()  # the fields that few need

    def __init__(self, *args: Any, stored: Values, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        is_same_provider = self.gateway.items() <= stored.items()
        self.stored = stored if is_same_provider else {}
        self.adapt_fields()

        for name, field in self.fields.items():
            if not self.get_stored(name):
                continue
            if isinstance(field, _SecretField):
                field.required = False
                field.help_text = _("已设置。不填则不变，填写则更换")
            else:
                field.initial = self.get_stored(name)

        # A sent form is shown only if it was refused. Sent again as it stands, it would keep the old secret, or none.
        for name, field in self.fields.items():
            if isinstance(field, _SecretField) and self.data.get(name):
                field.help_text = _("刚才填写的内容未保存，为安全起见也不再显示，请重新填写")

    def adapt_fields(self) -> None:
        """Add or remove fields, before they are given the stored values."""

    def get_stored(self, field_name: str) -> str:
        """Return the value that a field's setting has now."""
        return self.stored.get(_format_setting_name(field_name), "")

    def keeps_secret(self, _field_name: str, /) -> bool:
        """Return whether a stored secret stays if its field is left empty."""
        return True

    def get_value(self, field_name: str) -> str:
        """Return the value that a field's setting will have."""
        typed_value: str = self.cleaned_data.get(field_name, "")
        if isinstance(self.fields[field_name], _SecretField) and self.keeps_secret(field_name):
            return typed_value or self.get_stored(field_name)
        return typed_value

    def build_settings(self) -> Values:
        """Return all the channel's new settings."""
        names = [name for name in self.fields if isinstance(self.cleaned_data[name], str)]
        return {**self.gateway, **{_format_setting_name(name): self.get_value(name) for name in names}}


class _TemplatesForm(ChannelForm):
    """A gateway with a general template, and an optional one for each other kind of message."""

    channel: str
    variable_labels = _VARIABLE_LABELS

    def _format_field_names(self, kind: TemplateKind) -> tuple[str, str]:
        suffix = "" if kind == TemplateKind.NEWS else f"_{kind}"
        return f"{self.channel}_template{suffix}", f"{self.channel}_variables{suffix}"

    def adapt_fields(self) -> None:
        for kind, label in TEMPLATE_LABELS.items():
            if kind == TemplateKind.NEWS:
                continue
            code_name, variables_name = self._format_field_names(kind)
            self.fields[code_name] = _CopiedField(label=_("%(kind)s：模板编号") % {"kind": label}, required=False)
            self.fields[variables_name] = forms.CharField(
                label=_("%(kind)s：模板变量") % {"kind": label}, required=False, max_length=_MAX_LENGTH
            )
            self.folded_names += (code_name, variables_name)

    @property
    def is_unfolded(self) -> bool:
        return any(self[name].value() or self[name].errors for name in self.folded_names)

    def clean(self) -> None:
        for kind in TEMPLATE_LABELS:
            code_name, variables_name = self._format_field_names(kind)
            if code_name not in self.errors and variables_name not in self.errors:
                self._check_template(code_name, variables_name)

    def _check_template(self, code_name: str, variables_name: str) -> None:
        typed_variables = self.cleaned_data[variables_name]
        gaps = re.findall(r"\$\{(\w+)\}", typed_variables)  # she pasted the text of an SMS template
        self.cleaned_data[variables_name] = ",".join(gaps) or typed_variables

        variables = parse_template_variables(self.cleaned_data[variables_name])
        unknown_names = [name or "?" for name in variables.values() if name not in VARIABLES]
        if unknown_names:
            message = _("睦邻没有这些变量：%(names)s。请对照“可用变量”，写成“模板中的名称：睦邻的变量”。")
            self.add_error(variables_name, message % {"names": _("、").join(unknown_names)})
        elif typed_variables and not self.cleaned_data[code_name]:
            self.add_error(code_name, _("模板编号和模板变量须一起填写。"))
        elif self.cleaned_data[code_name] and not variables:
            self.add_error(variables_name, _("模板编号和模板变量须一起填写。"))


class SmsForm(_TemplatesForm):
    """An account of Alibaba Cloud SMS."""

    channel = Channel.SMS
    gateway: Values = {"MULIN_SMS": "aliyun"}
    suggested_template = "关于${title}，社区通知您：${news}。补充说明：${note}。"

    sms_id = _CopiedField(label="AccessKey ID")
    sms_secret = _SecretField(label="AccessKey Secret")
    sms_sign = forms.CharField(label=gettext_lazy("短信签名"), max_length=40)
    sms_template = _CopiedField(label=gettext_lazy("模板编号"), help_text=gettext_lazy("即模板 CODE，以 SMS_ 开头"))
    sms_variables = forms.CharField(
        label=gettext_lazy("模板变量"),
        help_text=gettext_lazy("粘贴审核通过的模板内容，或列出变量，如 title,news,note"),
        max_length=_MAX_LENGTH,
    )

    def clean_sms_sign(self) -> str:
        """Drop the brackets in which a phone shows the name; the provider refuses them."""
        return str(self.fields["sms_sign"].clean(self.cleaned_data["sms_sign"].strip("【】")))


class WeChatForm(_TemplatesForm):
    """An official account, which sends with a template and receives with a token."""

    channel = Channel.WECHAT
    gateway: Values = {"MULIN_WECHAT": "official"}

    wechat_id = _CopiedField(label="AppID")
    wechat_secret = _SecretField(label="AppSecret")
    wechat_template = _CopiedField(
        label=gettext_lazy("模板编号"), help_text=gettext_lazy("即模板 ID；只收不发的订阅号不填"), required=False
    )
    wechat_variables = forms.CharField(
        label=gettext_lazy("模板变量"),
        help_text=gettext_lazy("如 thing1:title, thing2:news, thing3:note"),
        max_length=_MAX_LENGTH,
        required=False,
    )
    wechat_token = _SecretField(label="Token", help_text=gettext_lazy("用于接收居民发给公众号的消息"), required=False)
    wechat_aes_key = _SecretField(label="EncodingAESKey", required=False)
    stops_receiving = forms.BooleanField(label=gettext_lazy("删除已保存的 Token 和 EncodingAESKey"), required=False)

    def adapt_fields(self) -> None:
        """Offer to stop receiving only where the account receives."""
        super().adapt_fields()
        if not self.get_stored("wechat_token"):
            del self.fields["stops_receiving"]

    def keeps_secret(self, field_name: str, /) -> bool:
        """Drop the two secrets for receiving if she asks."""
        return field_name == "wechat_secret" or not self.cleaned_data.get("stops_receiving")

    def clean(self) -> None:
        """Refuse an account that could neither send nor receive."""
        super().clean()
        if self.errors:
            return

        token = self.get_value("wechat_token")
        aes_key = self.get_value("wechat_aes_key")
        if aes_key and not AES_KEY.fullmatch(aes_key):
            self.add_error("wechat_aes_key", _("须为 43 位字母和数字，请重新复制。"))
        if aes_key and not token:
            self.add_error("wechat_token", _("填写 EncodingAESKey 时，须一并填写 Token。"))

        receives_only = token and not any(self.cleaned_data[name] for name in self.folded_names)
        if not receives_only and not self.cleaned_data["wechat_template"]:
            self.add_error("wechat_template", _("发送通知须填写此模板；只接收消息的，请填写 Token，不填任何模板。"))


class MailForm(ChannelForm):
    """A mailbox on a public mail server, or on the one that the settings file names."""

    gateway: Values = {"MULIN_EMAIL": "smtp"}

    email_host = _CopiedField(label=gettext_lazy("发件服务器（SMTP）"), help_text=gettext_lazy("如 smtp.163.com"))
    email_security = forms.ChoiceField()
    email_port = _CopiedField(
        label=gettext_lazy("端口"), help_text=gettext_lazy("不填时，SSL 用 465，STARTTLS 用 587"), required=False
    )
    email_from = forms.CharField(label=gettext_lazy("发件邮箱"), max_length=254)
    email_user = _CopiedField(
        label=gettext_lazy("邮箱登录名"), help_text=gettext_lazy("与发件邮箱相同的，可以不填"), required=False
    )
    email_password = _SecretField(label=gettext_lazy("授权码或密码"))

    def adapt_fields(self) -> None:
        """Allow a server without encryption or password only if the settings file began with one."""
        security = smtp.read_mail_security(self.stored)
        choices = [("ssl", "SSL"), ("starttls", "STARTTLS")]
        if security == "none":
            choices.append(("none", _("不加密")))

        self.stored = {**self.stored, "MULIN_EMAIL_SECURITY": security}
        self.fields["email_security"] = forms.ChoiceField(label=_("加密方式"), choices=choices)
        self.fields["email_password"].required = not self.get_stored("email_host")

    def clean_email_from(self) -> str:
        """Take a plain address, or the stored one, which may come with a name."""
        sender: str = self.cleaned_data["email_from"]
        if sender != self.get_stored("email_from"):
            validate_email(sender)
        return sender

    def clean(self) -> None:
        """Check a changed server, which is not given the stored password."""
        if self.errors:
            return

        data = self.cleaned_data
        if self.get_value("email_password"):
            data["email_user"] = data["email_user"] or data["email_from"]
        if all(data[name] == self.get_stored(name) for name in ("email_host", "email_port", "email_security")):
            return

        if not _HOST_NAME.fullmatch(data["email_host"]):
            self.add_error("email_host", _("请填写邮箱服务商的服务器域名，如 smtp.163.com，不能填写 IP 地址或本机。"))
        if data["email_port"] not in ("", *_MAIL_PORTS):
            self.add_error("email_port", _("发件端口只能是 %(ports)s。") % {"ports": _("、").join(_MAIL_PORTS)})
        if not data["email_password"]:
            self.add_error("email_password", _("服务器、端口或加密方式已更改，请重新填写授权码或密码。"))


class RobotForm(ChannelForm):
    """A group robot, the staff's or a unit's."""

    robot_url = _SecretField(label=gettext_lazy("群机器人地址"), help_text=gettext_lazy("粘贴完整的 Webhook 地址"))
    robot_secret = _SecretField(
        label=gettext_lazy("加签密钥"),
        help_text=gettext_lazy("仅在钉钉开启加签或飞书开启签名校验时填写"),
        required=False,
    )

    def clean_robot_url(self) -> str:
        """Refuse an address that is no robot's."""
        with refusal_as_validation_error("robot"):
            return clean_robot_url(self.cleaned_data["robot_url"])

    def keeps_secret(self, _field_name: str, /) -> bool:
        """Keep nothing of the old robot once another address is typed."""
        return self.cleaned_data["robot_url"] in ("", self.get_stored("robot_url"))


class AlertsForm(ChannelForm):
    """Who is told of grave faults."""

    alert_to = forms.CharField(
        label=gettext_lazy("接收提醒的手机或邮箱"), help_text=gettext_lazy("多个用逗号隔开"), max_length=_MAX_LENGTH
    )

    def clean_alert_to(self) -> str:
        """Refuse anything but mobile numbers and e-mail addresses."""
        addresses = []
        for address in re.split(r"[,，、;；]+", self.cleaned_data["alert_to"].strip(",，、;；")):
            field = forms.EmailField() if "@" in address else MobileField(required=True)
            addresses.append(field.clean(address))
        return ",".join(addresses)


class SpeechForm(ChannelForm):
    """The server that transcribes recordings."""

    speech_url = _CopiedField(
        label=gettext_lazy("服务地址"),
        help_text=gettext_lazy("内网服务可用 http://，其他须用 https://；填到端口或 /v1 即可"),
    )
    speech_model = _CopiedField(label=gettext_lazy("模型名称"), help_text=gettext_lazy("如 FunASR 的 sensevoice"))
    speech_provider = forms.CharField(
        label=gettext_lazy("运行该服务的单位"),
        help_text=gettext_lazy("将写入隐私说明；自行部署的，填本单位名称"),
        max_length=80,
    )
    speech_secret = _SecretField(label="API Key", help_text=gettext_lazy("服务不要求的，可以不填"), required=False)
    speech_language = _CopiedField(
        label=gettext_lazy("录音的语言"), help_text=gettext_lazy("如 zh；不填则由服务自动识别"), required=False
    )

    def clean_speech_url(self) -> str:
        """Refuse an address to which nothing can be posted."""
        address: str = self.cleaned_data["speech_url"]
        with refusal_as_validation_error("speech"):
            speech.build_transcription_url(address)
        return address

    def keeps_secret(self, _field_name: str, /) -> bool:
        """Give the stored key to no other server."""
        return self.get_value("speech_url") == self.get_stored("speech_url")


CHANNEL_FORMS: dict[str, type[ChannelForm]] = {
    Channel.SMS.value: SmsForm,
    Channel.WECHAT.value: WeChatForm,
    Channel.EMAIL.value: MailForm,
    ROBOT: RobotForm,
    ALERTS: AlertsForm,
    SPEECH: SpeechForm,
}
