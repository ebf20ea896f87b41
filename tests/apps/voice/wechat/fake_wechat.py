"""WeChat as its documents describe it: its API on loopback, and a follower's phone. It shares no code with ours."""

from __future__ import annotations

import base64
import hashlib
import json
import re
import struct
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import count
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from django.test import Client
from django.utils import timezone

APP = "wx0123456789abcdef"
TOKEN = "token0"
KEY = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG"
SETTINGS = {
    "MULIN_WECHAT_ID": APP,
    "MULIN_WECHAT_SECRET": "secret",
    "MULIN_WECHAT_TEMPLATE": "template",
    "MULIN_WECHAT_VARIABLES": "thing1:news",
    "MULIN_WECHAT_TOKEN": TOKEN,
}
AES = base64.b64decode(KEY + "=")
CIPHER = Cipher(algorithms.AES(AES), modes.CBC(AES[:16]))
ids = count(24086087575195331)


def compute_signature(*parts: str) -> str:
    return hashlib.sha1("".join(sorted(parts)).encode(), usedforsecurity=False).hexdigest()


def encrypt(message: bytes, app: str = APP) -> str:
    """Encrypt 16 random bytes, the message's length in four, the message and the app's id, padded to 32."""
    plaintext = b"0123456789abcdef" + struct.pack("!I", len(message)) + message + app.encode()
    padding_length = 32 - len(plaintext) % 32
    padded = plaintext + bytes([padding_length]) * padding_length
    return base64.b64encode(CIPHER.encryptor().update(padded)).decode()


def decrypt(text: str) -> str:
    """Undo `encrypt`, and check the padding and the app's id."""
    plaintext = CIPHER.decryptor().update(base64.b64decode(text))
    (length,) = struct.unpack("!I", plaintext[16:20])
    message_end = 20 + length
    padding_length = plaintext[-1]

    assert len(plaintext) % 32 == 0
    assert plaintext[message_end:-padding_length] == APP.encode()

    return plaintext[20:message_end].decode()


def parse_xml_fields(xml: str) -> dict[str, str]:
    fields = re.findall(r"<(\w+)>(?:<!\[CDATA\[(.*?)]]>|(\d+))<", xml, re.DOTALL)
    return {name: text or number for name, text, number in fields}


class Api(HTTPServer):
    """`media` by MediaId; `troubles` replace the next answers about media, None by a broken connection."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.media: dict[str, bytes] = {}
        self.codes: dict[str, str] = {}
        self.troubles: list[object] = []
        self.asked: list[str] = []
        self.token = "first"

    def answer(self, path: str, query: dict[str, str]) -> object:
        self.asked.append(path)
        if path == "/cgi-bin/stable_token":
            return {"access_token": self.token, "expires_in": 7200}
        if path == "/sns/oauth2/access_token":
            assert (query["appid"], query["secret"], query["grant_type"]) == (APP, "secret", "authorization_code")
            if query["code"] not in self.codes:
                return {"errcode": 40029}  # invalid code
            return {"openid": self.codes.pop(query["code"])}
        if path != "/cgi-bin/media/get" or query["access_token"] != self.token:
            return {"errcode": 40001}  # invalid token

        if self.troubles:
            return self.troubles.pop(0)
        return self.media.get(query["media_id"], {"errcode": 40007})  # invalid media id


class Handler(BaseHTTPRequestHandler):
    server: Api

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, _mark, query = self.path.partition("?")
        answer = self.server.answer(path, dict(parse_qsl(query)))
        if answer is not None:
            body = answer if isinstance(answer, bytes) else json.dumps(answer).encode()
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def do_POST(self) -> None:
        self.do_GET()


class Phone:
    """One follower: the messages that WeChat posts for them, and their browser inside WeChat."""

    def __init__(self, letter: str = "A", *, safe: bool = False) -> None:
        self.openid = "o" + letter * 27
        self.safe = safe
        self.browser = Client()

    def compose(self, kind: str, **fields: str) -> bytes:
        fields = {"ToUserName": "gh_97417a04a28d", "FromUserName": self.openid, "MsgType": kind, **fields}
        texts = "".join(f"<{name}><![CDATA[{text}]]></{name}>\n" for name, text in fields.items())
        message_id = "" if kind == "event" else f"<MsgId>{next(ids)}</MsgId>"
        xml = f"<xml>{texts}<CreateTime>{int(timezone.now().timestamp())}</CreateTime>{message_id}</xml>"
        return xml.encode(errors="ignore")

    def post(self, body: bytes, *, token: str = TOKEN, age: int = 0, app: str = APP) -> Any:
        """Post a message as WeChat does, signed `age` seconds ago."""
        timestamp = int(timezone.now().timestamp()) - age
        query = {"timestamp": str(timestamp), "nonce": "486452656", "openid": self.openid}
        query["signature"] = compute_signature(token, query["timestamp"], query["nonce"])
        if self.safe:
            encrypted = encrypt(body, app)
            query |= {
                "encrypt_type": "aes",
                "msg_signature": compute_signature(token, query["timestamp"], query["nonce"], encrypted),
            }
            body = f"<xml><ToUserName>gh_1</ToUserName><Encrypt><![CDATA[{encrypted}]]></Encrypt></xml>".encode()
        return Client(enforce_csrf_checks=True).post(f"/wechat/?{urlencode(query)}", body, content_type="text/xml")

    def deliver(self, body: bytes) -> str:
        """Post a message, and return the text that the follower is shown."""
        response = self.post(body)

        assert response.status_code == 200

        reply = parse_xml_fields(response.content.decode())
        if self.safe:
            signature = compute_signature(TOKEN, reply["TimeStamp"], reply["Nonce"], reply["Encrypt"])
            assert reply["MsgSignature"] == signature
            reply = parse_xml_fields(decrypt(reply["Encrypt"]))

        assert reply["ToUserName"] == self.openid
        assert reply["FromUserName"] == "gh_97417a04a28d"
        assert reply["MsgType"] == "text"
        assert reply["CreateTime"].isdecimal()
        assert len(reply["Content"].encode()) <= 2048

        return reply["Content"]

    def write(self, text: str) -> str:
        return self.deliver(self.compose("text", Content=text))

    def send(self, kind: str, media_id: str) -> str:
        return self.deliver(self.compose(kind, MediaId=media_id))

    def authorise(self, api: Api, address: str = "/in/wechat/") -> str:
        """Open an address that leads to WeChat, and return the one that WeChat redirects back to."""
        wechat_url = urlsplit(self.browser.get(address)["Location"])
        query = dict(parse_qsl(wechat_url.query))

        assert (wechat_url.netloc, wechat_url.path) == ("open.weixin.qq.com", "/connect/oauth2/authorize")
        assert list(query) == ["appid", "redirect_uri", "response_type", "scope", "state"]
        assert (query["appid"], query["scope"], wechat_url.fragment) == (APP, "snsapi_base", "wechat_redirect")
        assert re.fullmatch(r"[A-Za-z0-9]{1,128}", query["state"])

        code = f"code{next(ids)}"
        api.codes[code] = self.openid
        return f"{query['redirect_uri']}?code={code}&state={query['state']}"

    def sign_in(self, api: Api, address: str = "/in/wechat/") -> Any:
        """Come with a fresh browser."""
        self.browser = Client()
        return self.browser.get(self.authorise(api, address), follow=True)

    def link(self, api: Api) -> Any:
        self.browser.get(self.authorise(api, "/in/wechat/?link=1"))
        return self.browser.post("/me/wechat/", {"do": "link"}, follow=True)
