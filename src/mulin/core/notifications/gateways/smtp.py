"""E-mail through Django's mail backend, which is SMTP unless the settings name another."""

from __future__ import annotations

from smtplib import SMTPDataError, SMTPRecipientsRefused, SMTPResponseException

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.mail import EmailMessage
from django.core.validators import validate_email
from django.utils import timezone

from mulin.core.notifications.backends import SettingError
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways.provider import get_required_gateway_setting, log_provider_refusal
from mulin.core.notifications.message import Message, UndeliverableError, build_text_message

PERMANENT = 500  # SMTP replies from here on mean that trying again will not help
SECURITY = ("ssl", "starttls", "none")


class SmtpMail:
    """The e-mail gateway, selected by `MULIN_EMAIL=smtp`."""

    def __init__(self, _way: str) -> None:
        get_required_gateway_setting("MULIN_EMAIL_HOST")  # only to refuse a missing one; Django's backend connects
        self.sender = get_required_gateway_setting("MULIN_EMAIL_FROM")

        security = settings.MULIN_GATEWAYS.get("MULIN_EMAIL_SECURITY")
        if security and security.lower() not in SECURITY:
            choices = ", ".join(SECURITY)
            raise SettingError(f"MULIN_EMAIL_SECURITY 只能写 {choices}。", f"MULIN_EMAIL_SECURITY is one of {choices}.")

        port = settings.MULIN_GATEWAYS.get("MULIN_EMAIL_PORT")
        if port and not port.isdecimal():
            raise SettingError("MULIN_EMAIL_PORT 须为数字。", "MULIN_EMAIL_PORT must be a number.")

    def send(self, *, to: str, text: str, key: str) -> None:
        """Send free text, or raise OSError."""
        self.send_message(build_text_message(to, text, key, timezone.now()))

    def send_message(self, message: Message) -> None:
        """Send the whole text and its link. The subject names only the community, as others may see it."""
        try:
            validate_email(message.to)
        except ValidationError as fault:
            raise UndeliverableError("not an e-mail address") from fault

        mail = EmailMessage(
            subject=f"{message.variables['community'] or '睦邻'}的消息",
            body="\n\n".join(filter(None, (message.text, message.link))),
            from_email=self.sender,
            to=[message.to],
            # A repeat has the same ID, so that mail programs drop it.
            headers={"Message-ID": f"<{message.key}@mulin.invalid>", "Auto-Submitted": "auto-generated"},
        )
        try:
            mail.send()
        except SMTPRecipientsRefused as fault:
            code = max(code for code, _text in fault.recipients.values())
            raise log_provider_refusal(code, final=code >= PERMANENT) from None  # the server's text quotes the address
        except SMTPResponseException as fault:
            raise log_provider_refusal(fault.smtp_code, failure=_read_smtp_failure(fault)) from None


def _read_smtp_failure(fault: SMTPResponseException) -> Failure:
    if fault.smtp_code < PERMANENT:
        return Failure.REFUSED
    if isinstance(fault, SMTPDataError):
        return Failure.CONTENT
    return Failure.ACCOUNT  # the server refuses the sign-in, the sender or this computer
