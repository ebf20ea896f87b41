"""The systemd unit and the Caddyfile of deploy/, filled in for one installation."""

from __future__ import annotations

import re
import sys
from pathlib import Path

from mulin.operations.installing.address import SiteAddress

PACKAGE = Path(__file__).resolve().parents[2]
DEPLOY = PACKAGE / "deploy" if (PACKAGE / "deploy").is_dir() else PACKAGE.parents[1] / "deploy"  # wheel, or checkout


def render_systemd_unit(*, home: Path, settings: Path, address: SiteAddress) -> str:
    """Render the systemd unit, to be run as the owner of the data folder."""
    serves_directly = not address.bind.startswith(("127.", "[::1]"))
    overrides = {
        "User": home.owner(),
        "Group": home.group(),
        "Environment": "MULIN_CACHE=/var/cache/mulin",
        "EnvironmentFile": str(settings),
        "WorkingDirectory": str(home),
        "ExecStart": f'"{sys.executable}" -m mulin serve',
        "ProtectHome": f'read-only\nReadWritePaths="{home}"',  # program and data may lie in a user's folder
        "IPAddressAllow": "any" if serves_directly else "localhost",
    }
    unit_lines = []
    for line in (DEPLOY / "mulin.service").read_text(encoding="utf-8").splitlines():
        key, _equals, _value = line.partition("=")
        if key.startswith("StateDirectory"):  # the data lies in `home`, not in a folder that systemd makes
            continue

        if key in overrides:
            value = overrides[key].replace("%", "%%")  # systemd reads a single % as a specifier
            unit_lines.append(f"{key}={value}")
        else:
            unit_lines.append(line)

    return "\n".join(unit_lines) + "\n"


def render_caddyfile(address: SiteAddress) -> str:
    """Render the Caddyfile; for a private address, Caddy acts as its own certificate authority."""
    text = (DEPLOY / "Caddyfile").read_text(encoding="utf-8")
    site_line = f"{address.origin} {{"
    if address.private:
        site_line += "\n\ttls internal"

    text = re.sub(r"(?m)^mulin\.example\.cn \{", site_line, text)
    return text.replace("reverse_proxy 127.0.0.1:8000", f"reverse_proxy {address.bind}")


def write_service_files(*, home: Path, settings: Path, address: SiteAddress) -> list[str]:
    """Write the systemd and Caddy files into the home; return the commands with which root installs them."""
    folder = home / "deploy"
    folder.mkdir(exist_ok=True)
    (folder / "mulin.service").write_text(
        render_systemd_unit(home=home, settings=settings, address=address), encoding="utf-8"
    )
    commands = [
        f"install -b -m 0644 '{folder}/mulin.service' /etc/systemd/system/",
        "systemctl daemon-reload && systemctl enable --now mulin",
    ]
    if address.https:
        (folder / "Caddyfile").write_text(render_caddyfile(address), encoding="utf-8")
        commands.append(f"install -b -m 0644 '{folder}/Caddyfile' /etc/caddy/ && systemctl reload caddy")

    return commands
