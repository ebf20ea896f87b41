"""Deciding where a restore goes and which settings it leaves, so that a new computer works after that one step.

A backup holds the installation's SECRET_KEY and its fallbacks, encrypted with a recovery key that the administrator
keeps on paper. The manifest's `secret` is only a fingerprint of that SECRET_KEY. A restore without the recovery key
still works, unless the whole set is encrypted under it, but staff have to set up their second factors again.
"""

from __future__ import annotations

import os
import secrets
import shutil
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from mulin import operating_system
from mulin.operations import settings_file
from mulin.operations.backup import choices, manifest, opening, recovery_key
from mulin.operations.backup.backup_folder import MANIFEST, format_backup_set_name
from mulin.operations.backup.manifest import Manifest, fingerprint_secret_key
from mulin.operations.backup.refusals import Unusable
from mulin.operations.installing import empty_home
from mulin.operations.installing.address import THIS_COMPUTER

CONFIGURING_VARIABLES = ("MULIN_HOME", "MULIN_MODE", "MULIN_SECRET_KEY", "DATABASE_URL")
NO_RECOVERY_PART = """该备份由旧版本生成，不支持恢复密钥。请改用原来的 mulin.env 文件。
This backup was made by a version without recovery keys. Specify the original mulin.env instead of the key."""


@dataclass
class RestorePlan:
    """The target of a restore, and the settings that are in force during it and written after it."""

    home: Path
    settings_path: Path
    is_new_computer: bool = False
    replaces_empty: bool = False  # an installation that was set up and never used is put aside
    new_settings: dict[str, str] = field(default_factory=dict)
    loses_key: bool = False  # the installation goes on under a new secret key
    is_key_overridden: bool = False  # the environment has another key, which wins over the settings file
    choices: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class BackupKeys:
    """A backup set's manifest and folder, and its secret keys if a recovery key was given."""

    manifest: Manifest
    folder: Path
    secret_keys: list[str]  # the SECRET_KEY at the time of the backup, then its fallbacks; [] without a recovery key
    is_key_typed: bool = False  # not read from a file, so somebody has it on paper


def _list_fallback_keys(stored_settings: Mapping[str, str]) -> list[str]:
    return [key for key in stored_settings.get("MULIN_SECRET_KEY_FALLBACKS", "").split(",") if key]


def _read_secret_keys(folder: Path, set_manifest: Manifest, typed: str) -> list[str]:
    """Return a set's secret keys; `typed` is the recovery key, or the path of a key file or former settings file."""
    recovery_key_text = typed
    path = Path(typed.strip().strip('"'))
    if os.access(path, os.R_OK) and path.is_file():
        former_settings = settings_file.read_settings_file(path)
        if secret_key := former_settings.get("MULIN_SECRET_KEY"):
            if fingerprint_secret_key(secret_key) != set_manifest.secret:
                raise Unusable(recovery_key.WRONG_KEY)
            return [secret_key, *_list_fallback_keys(former_settings)]
        recovery_key_text = path.read_text(encoding="utf-8-sig")

    part = next((part for part in set_manifest.parts if part.name == recovery_key.PART), None)
    if part is None:
        raise Unusable(NO_RECOVERY_PART)
    manifest.require_intact_backup_file(folder / part.name, part.size, part.sha256)
    return recovery_key.decrypt_secret_keys((folder / part.name).read_bytes(), recovery_key_text)


def read_backup_keys(source: Path, given: str) -> BackupKeys:
    """Read a backup's manifest and try the recovery key, before anything is written."""
    with tempfile.TemporaryDirectory(prefix="mulin-backup-") as scratch:
        folder = opening.locate_backup_set_folder(source, Path(scratch), only={MANIFEST, recovery_key.PART})
        set_manifest = manifest.read_manifest(folder)
        try:
            secret_keys = _read_secret_keys(folder, set_manifest, given) if given else []
        except UnicodeDecodeError as error:
            raise Unusable(recovery_key.WRONG_KEY) from error

    is_key_typed = bool(secret_keys) and recovery_key.is_recovery_key_of(secret_keys[0], given)
    return BackupKeys(set_manifest, folder, secret_keys, is_key_typed)


def is_configured() -> bool:
    """Return whether a settings file or the environment describes an installation."""
    return any(os.environ.get(name) for name in CONFIGURING_VARIABLES)


def _has_demo_secret_key(backup: BackupKeys) -> bool:
    return backup.manifest.secret == fingerprint_secret_key(settings_file.DEMO_SECRET_KEY)


def choose_restore_target(to_home: Path | None, settings_path: Path, backup: BackupKeys | None) -> RestorePlan:
    """Choose the folder and the settings file; a computer without settings gets those that `mulin init` would use.

    `backup` is None when the caller has not read it yet and only looks for an interrupted restore. A new computer is
    given production settings, which a backup of the demo does not need: the demo runs without any settings.
    """
    path = settings_path.resolve()
    is_new_computer = backup is not None and not is_configured() and not _has_demo_secret_key(backup)
    if is_new_computer:
        new_home = to_home or operating_system.get_data_folder()
        return RestorePlan(new_home.resolve(), path, is_new_computer=True)

    configured_home = Path(os.environ.get("MULIN_HOME", ".mulin")).resolve()
    home = to_home.resolve() if to_home else configured_home
    if home == configured_home:
        return RestorePlan(home, path)
    # The settings file at `path` describes the configured home, so a restore elsewhere leaves it alone.
    return RestorePlan(home, home / settings_file.NAME)


def _is_key_set_outside_settings_file(settings_path: Path) -> bool:
    """Return whether MULIN_SECRET_KEY comes from somewhere else, such as the shell, and so overrides the file.

    At start-up, the file's key is copied into the environment unless one is set there already. A key in the
    environment that is not the file's was therefore set elsewhere.
    """
    environment_key = os.environ.get("MULIN_SECRET_KEY")
    key_in_file = settings_file.read_settings_file(settings_path).get("MULIN_SECRET_KEY")
    return environment_key is not None and environment_key != key_in_file


def _plan_restored_secret_keys(plan: RestorePlan, backup: BackupKeys) -> None:
    """Put the secret keys that the recovery key opened into the plan, unless the environment already has them."""
    if backup.is_key_typed:  # whoever has just typed it need not be asked for the paper again
        plan.choices["kept_key"] = backup.manifest.secret
        plan.choices["kept_on"] = datetime.now(UTC).date().isoformat()

    backup_key, *backup_fallbacks = backup.secret_keys
    if backup_key == os.environ.get("MULIN_SECRET_KEY"):
        return

    plan.new_settings["MULIN_SECRET_KEY"] = backup_key
    plan.new_settings["MULIN_SECRET_KEY_FALLBACKS"] = ",".join(backup_fallbacks)
    plan.is_key_overridden = _is_key_set_outside_settings_file(plan.settings_path)


def _plan_further_backups(plan: RestorePlan, backup: BackupKeys) -> None:
    """Go on encrypting backups to the same key, and copying them to this disk if the administrator had chosen it."""
    if backup.manifest.recipient and not backup.manifest.needs_recovery_key:
        plan.new_settings["MULIN_BACKUP_RECIPIENT"] = backup.manifest.recipient

    backup_folder = backup.folder.parent.parent  # a set lies in <backup folder>/sets/
    is_on_chosen_disk = backup_folder.name.startswith(choices.FOLDER_PREFIX)
    if is_on_chosen_disk:
        plan.choices["folder"] = str(backup_folder.resolve())


def plan_settings(plan: RestorePlan, backup: BackupKeys) -> None:
    """Add to a plan the settings under which the restored installation works."""
    if plan.is_new_computer:
        plan.new_settings = {
            "MULIN_MODE": "production",
            "MULIN_HOME": str(plan.home),
            "MULIN_HOSTS": f"http://{THIS_COMPUTER}",
            "MULIN_HTTPS": "0",
            "MULIN_BIND": THIS_COMPUTER,
            "MULIN_SECRET_KEY": secrets.token_urlsafe(64),
        }

    if backup.secret_keys:
        _plan_restored_secret_keys(plan, backup)

    # On a new computer, over an unused installation and on the desktop, Mulin wrote the settings itself, so the
    # restore completes them. On any other server they are the operator's, who configures the backups and may still
    # add the backup's secret key by hand. There the key does not count as lost.
    has_generated_settings = plan.is_new_computer or plan.replaces_empty or os.environ.get("MULIN_DESKTOP")
    if has_generated_settings:
        secret_key = plan.new_settings.get("MULIN_SECRET_KEY") or os.environ.get("MULIN_SECRET_KEY", "")
        plan.loses_key = fingerprint_secret_key(secret_key) != backup.manifest.secret
        _plan_further_backups(plan, backup)


def apply_restore_plan(plan: RestorePlan) -> None:
    """Make room for a verified restore and write its settings."""
    if plan.replaces_empty:
        replaced_folder = plan.home / f"replaced-{format_backup_set_name(datetime.now(UTC))}"
        replaced_folder.mkdir(mode=0o700)
        if plan.settings_path.exists():
            shutil.copy(plan.settings_path, replaced_folder)
        for path in (
            *plan.home.glob(f"{empty_home.DATABASE}*"),
            *plan.home.glob("files"),
            *plan.home.glob(choices.FILE),
        ):
            operating_system.replace_path(path, replaced_folder / path.name)

    settings_file.update_settings_file(plan.settings_path, plan.new_settings)
    if plan.choices:
        choices.update_backup_choices(plan.home, **plan.choices)


def add_former_keys(plan: RestorePlan, backup: BackupKeys) -> bool:
    """Add a backup's secret keys as fallbacks to an installation that was restored earlier without them.

    Return whether any were added. None are if no recovery key was given, if the home does not hold the backup's
    installation, if the settings file has all the keys already, or if it is not where the secret key is set.
    """
    backup_installation_id = backup.manifest.first  # the hash of the first entry in the installation's audit log
    if not backup.secret_keys or empty_home.read_installation_id(plan.home) != backup_installation_id:
        return False

    stored_settings = settings_file.read_settings_file(plan.settings_path)
    fallbacks = _list_fallback_keys(stored_settings)
    stored_keys = {stored_settings.get("MULIN_SECRET_KEY"), *fallbacks}
    missing_keys = [key for key in backup.secret_keys if key not in stored_keys]
    if not missing_keys or "MULIN_SECRET_KEY" not in stored_settings:
        return False

    settings_file.update_settings_file(
        plan.settings_path, {"MULIN_SECRET_KEY_FALLBACKS": ",".join(fallbacks + missing_keys)}
    )
    return True
