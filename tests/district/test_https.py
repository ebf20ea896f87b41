"""A street's certificate is verified before the token is sent.

A `MockStreet` plays a street's server. Its `add()` makes the district connect to it and returns the district's row for
it, and its `tokens` are the Authorization headers that it has received.
"""

from __future__ import annotations

import ssl
from datetime import UTC, datetime
from ipaddress import ip_address

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from mulin.core.refusals import Refusal
from tests.district.mock_streets import MockStreet, serve_street


def write_certificate(path):
    """Write a self-signed certificate for 127.0.0.1 and its private key into one file."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string("CN=street")
    certificate = (
        x509.CertificateBuilder()
        .issuer_name(name)
        .subject_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(datetime(2000, 1, 1, tzinfo=UTC))
        .not_valid_after(datetime(2200, 1, 1, tzinfo=UTC))
        .add_extension(x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))]), critical=False)
        .sign(key, hashes.SHA256())
    )
    private_pem = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    path.write_bytes(certificate.public_bytes(Encoding.PEM) + private_pem)


@pytest.mark.usefixtures("start")  # only to set up a district installation; the test serves its own street, with TLS
def test_only_a_trusted_certificate_gets_the_token(tmp_path, monkeypatch):
    pem = tmp_path / "street.pem"
    write_certificate(pem)
    street = MockStreet("甲街道")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(pem)

    with serve_street(street, tls) as street.address:
        with pytest.raises(Refusal, match="证书验证失败"):
            street.add()
        assert street.tokens == []

        monkeypatch.setenv("SSL_CERT_FILE", str(pem))
        stored_street = street.add()
        assert stored_street.problem == ""
