"""The form on a unit's page that says where it is sent its matters (派单方式)."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from functools import partial
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import unit_contacts
from mulin.apps.voice.actions.dispatch_queueing import TIME_TO_CONFIRM
from mulin.apps.voice.models import UnitContact
from mulin.core.forms.dependent_fields import DependentFieldsForm, Excludes, Needs
from mulin.core.forms.fields import PhoneField, refusal_as_validation_error
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.notifications import backends
from mulin.core.notifications.gateways.group_robot import clean_robot_url
from mulin.core.notifications.models import Channel
from mulin.core.notifications.sending import get_unit_robot
from mulin.core.workbench import Action

_UNREMEMBERED = forms.TextInput(attrs={"autocomplete": "off", "spellcheck": "false"})


class MobileField(PhoneField):
    """A telephone field for a number that gets SMS."""

    def read(self, text: str) -> str:
        """Normalise a mobile number, and refuse a landline."""
        with refusal_as_validation_error("mobile"):
            return unit_contacts.clean_mobile(super().read(text))


class UnitContactForm(DependentFieldsForm):
    """A unit's addresses. The stored robot is never shown: it can only be replaced or removed."""

    mobile = MobileField(
        label=gettext_lazy("接单手机"), help_text=gettext_lazy("不填时，如单位电话是手机号码，则发到该号码")
    )
    email = forms.EmailField(label=gettext_lazy("接单邮箱"), required=False, max_length=254)
    robot_url = forms.CharField(
        label=gettext_lazy("群机器人地址"),
        required=False,
        max_length=300,
        widget=_UNREMEMBERED,
        help_text=gettext_lazy("该单位企业微信（消息推送）、钉钉或飞书群的 Webhook 地址，保存后不再显示"),
    )
    robot_secret = forms.CharField(
        label=gettext_lazy("加签密钥"),
        required=False,
        max_length=120,
        widget=_UNREMEMBERED,
        help_text=gettext_lazy("仅在钉钉开启加签或飞书开启签名校验时填写"),
    )
    removes_robot = forms.BooleanField(label=gettext_lazy("不再发到该群"), required=False)
    field_conditions: Mapping[str, Needs | Excludes] = {"removes_robot": Excludes("robot_url")}

    def __init__(self, *args: Any, contact: UnitContact, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial = {"mobile": contact.mobile, "email": contact.email}
        if contact.robot_url or get_unit_robot(contact.unit.uuid).url:
            self.fields["robot_url"].help_text = _("已设置。不填则不变，填写则更换")
        else:
            del self.fields["removes_robot"]
            self.field_conditions = {"robot_secret": Needs("robot_url")}

        if backends.find_channel_backend(Channel.SMS) is None:
            self.fields["mobile"].help_text = _("尚未开通短信，该号码仅供社工致电")
        if backends.find_channel_backend(Channel.EMAIL) is None:
            self.fields["email"].help_text = _("尚未开通邮件，暂不会发送")

    def clean_robot_url(self) -> str:
        """Refuse an address that is no robot's."""
        with refusal_as_validation_error("robot"):
            return clean_robot_url(self.cleaned_data["robot_url"])

    def get_addresses(self) -> dict[str, str]:
        """Return the columns to set."""
        data = self.cleaned_data
        addresses = {"mobile": data["mobile"], "email": data["email"]}
        if data["robot_url"]:
            return addresses | {"robot_url": data["robot_url"], "robot_secret": data["robot_secret"]}
        if data.get("removes_robot"):
            return addresses | {"robot_url": "", "robot_secret": ""}
        if data["robot_secret"]:
            return addresses | {"robot_secret": data["robot_secret"]}
        return addresses


def _build_contact_form(unit: Group, *data: Any) -> UnitContactForm:
    contact = UnitContact.objects.filter(unit=unit).first() or UnitContact(unit=unit)
    return UnitContactForm(*data, contact=contact)


def build_unit_contact_actions(unit: Group, viewer: Viewer) -> dict[str, Action]:
    """Return the action that sets a unit's addresses, if it takes matters and the viewer may."""
    is_sent_matters = unit.answers and unit.ended_on is None and unit.kind != GroupKind.COMMITTEE
    if not is_sent_matters or not unit_contacts.may_set_unit_contact(viewer, unit):
        return {}

    note = _("以上内容不公开。派单消息只含标题、地点、时限和链接；发出 %(minutes)s 分钟后仍未确认送达的，列入待办。")
    action = Action(
        _("设置派单方式"),
        lambda form: unit_contacts.set_unit_contact(unit=unit, addresses=form.get_addresses(), by=viewer),
        partial(_build_contact_form, unit),
        note=note % {"minutes": TIME_TO_CONFIRM // timedelta(minutes=1)},
        button=_("保存"),
        icon="send",
        edits=True,
    )
    return {"contact": action}
