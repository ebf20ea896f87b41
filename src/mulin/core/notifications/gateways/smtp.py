"""E-mail through SMTP.

Django's backend is not used. It asks for this computer's name, which fails on Windows if that is Chinese.
"""

from __future__ import annotations

import socket
from contextlib import ExitStack, closing, suppress
from email import policy
from email.utils import formataddr, parseaddr
from ipaddress import ip_address
from smtplib import SMTP, SMTP_SSL, SMTPDataError, SMTPRecipientsRefused, SMTPResponseException, SMTPServerDisconnected

from django.core.exceptions import ValidationError
from django.core.mail import EmailMessage
from django.core.validators import validate_email
from django.utils import timezone

from mulin.core.notifications.backends import SettingError
from mulin.core.notifications.channel_settings import Values, get_channel_settings, read_file_settings
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways.provider import TIMEOUT, get_required_gateway_setting, log_provider_refusal
from mulin.core.notifications.message import Message, RefusedError, UndeliverableError, build_text_message
from mulin.core.notifications.models import Channel
from mulin.core.tls import build_tls_context, is_certificate_error

PERMANENT = 500  # SMTP replies from here on mean that trying again will not help
DEFAULT_PORTS = {"ssl": "465", "starttls": "587", "none": "25"}
SECURITY = tuple(DEFAULT_PORTS)
_OWN_NAME = "[127.0.0.1]"  # for EHLO; what smtplib says for a computer without a name


def read_mail_security(values: Values) -> str:
    return values.get("MULIN_EMAIL_SECURITY", "ssl").lower()


def _read_host_and_port(values: Values) -> tuple[str, str]:
    default_port = DEFAULT_PORTS.get(read_mail_security(values), "")
    return values.get("MULIN_EMAIL_HOST", ""), values.get("MULIN_EMAIL_PORT", default_port)


def _is_public_address(text: str) -> bool:
    address = ip_address(text)
    return (getattr(address, "ipv4_mapped", None) or address).is_global


def _require_permitted_host(host: str, port: str) -> None:
    """Refuse a mail server on this computer or its network, unless the settings file names it.

    The page insists on TLS, so a name that leads elsewhere at the next look-up fails on its certificate.
    """
    if (host, port) == _read_host_and_port(read_file_settings(Channel.EMAIL)):
        return

    addresses = [str(answer[4][0]) for answer in socket.getaddrinfo(host, int(port), type=socket.SOCK_STREAM)]
    if not all(map(_is_public_address, addresses)):
        raise RefusedError.because(Failure.INTERNAL_HOST)


def _encode_address(text: str) -> str:
    """Return an address with a Chinese domain in its ASCII form, which every mail server takes."""
    name, address = parseaddr(text)
    mailbox, at_sign, domain = address.rpartition("@")
    return formataddr((name, mailbox + at_sign + domain.encode("idna").decode()))


class SmtpMail:
    """The e-mail gateway, selected by `MULIN_EMAIL=smtp`."""

    def __init__(self, _way: str) -> None:
        get_required_gateway_setting("MULIN_EMAIL_HOST")  # only to refuse a missing one
        self.sender = get_required_gateway_setting("MULIN_EMAIL_FROM")

        self.values = get_channel_settings(Channel.EMAIL)  # read at once, so that the password belongs to the host
        self.security = read_mail_security(self.values)
        if self.security not in SECURITY:
            choices = ", ".join(SECURITY)
            raise SettingError(f"MULIN_EMAIL_SECURITY 只能写 {choices}。", f"MULIN_EMAIL_SECURITY is one of {choices}.")

        self.host, self.port = _read_host_and_port(self.values)
        if not self.port.isdecimal():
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
            from_email=_encode_address(self.sender),
            to=[_encode_address(message.to)],
            # A repeat has the same ID, so that mail programs drop it.
            headers={"Message-ID": f"<{message.key}@mulin.invalid>", "Auto-Submitted": "auto-generated"},
        )
        try:
            self._transmit(mail)
        except SMTPRecipientsRefused as fault:
            code, reply = max(fault.recipients.values())
            failure = Failure.RATE_LIMITED if _is_rate_limit(reply) else None
            # The server's reply quotes the address.
            raise log_provider_refusal(code, final=code >= PERMANENT, failure=failure) from None
        except SMTPResponseException as fault:
            raise log_provider_refusal(fault.smtp_code, failure=_read_smtp_failure(fault)) from None

    def _transmit(self, mail: EmailMessage) -> None:
        content = mail.message(policy=policy.SMTP)
        _sender_name, sender = parseaddr(content["From"])
        with ExitStack() as cleanup:
            try:
                client = cleanup.enter_context(closing(self._connect()))
                if self.security == "starttls":
                    client.starttls(context=build_tls_context())
                self._sign_in(client)
            except RefusedError, SMTPResponseException:
                raise
            except OSError as fault:  # so far, it is certain that nothing was sent
                failure = Failure.CERTIFICATE if is_certificate_error(fault) else Failure.NO_ANSWER
                raise RefusedError.because(failure) from fault

            client.sendmail(sender, [content["To"]], content.as_bytes())
            with suppress(OSError):  # the server has taken the mail
                client.quit()

    def _connect(self) -> SMTP:
        _require_permitted_host(self.host, self.port)
        if self.security == "ssl":
            return SMTP_SSL(self.host, int(self.port), _OWN_NAME, timeout=TIMEOUT, context=build_tls_context())
        return SMTP(self.host, int(self.port), _OWN_NAME, timeout=TIMEOUT)

    def _sign_in(self, client: SMTP) -> None:
        user = self.values.get("MULIN_EMAIL_USER")
        password = self.values.get("MULIN_EMAIL_PASSWORD")
        if not (user and password):
            return

        client.ehlo_or_helo_if_needed()
        try:
            client.login(user, password)
        except (SMTPServerDisconnected, UnicodeError) as fault:
            if isinstance(fault.__context__, TimeoutError):
                raise
            # Some servers hang up on a wrong password, while smtplib tries its next way of signing in.
            raise RefusedError.because(Failure.ACCOUNT) from None


def _is_rate_limit(reply: bytes | str) -> bool:
    """Return whether a reply is like QQ Mail's "550 Sender frequency limited", which passes despite its code."""
    return "frequency" in str(reply).lower()


def _read_smtp_failure(fault: SMTPResponseException) -> Failure:
    if _is_rate_limit(fault.smtp_error):
        return Failure.RATE_LIMITED
    if fault.smtp_code < PERMANENT:
        return Failure.REFUSED
    if isinstance(fault, SMTPDataError):
        return Failure.CONTENT
    return Failure.ACCOUNT  # the server refuses the sign-in, the sender or this computer
