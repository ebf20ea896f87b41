"""The status of the last backup and the last restore drill, for the operator's page."""

from __future__ import annotations

import json
import os
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import date, datetime
from pathlib import Path
from typing import Any

from mulin.core.db import servers
from mulin.core.storage import StorageUnavailable
from mulin.operating_system import replace_path
from mulin.operations import server_reports
from mulin.operations.backup import choices, manifest
from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention, parse_backup_set_name
from mulin.operations.backup.refusals import Unusable

DRILL = "drill.json"
COPY_VARIABLE = "MULIN_BACKUP_COPY_DIR"


@dataclass(frozen=True)
class BackupSettings:
    """The backup settings: whether enabled, the folders, the retention rule and the encryption key."""

    on: bool
    root: Path
    rule: BackupRetention
    recipient: str
    sets_copy: Path | None = None
    keys_copy: Path | None = None
    is_copy_removable: bool = False  # any place chosen on the page, since a USB hard disk calls itself fixed
    is_key_kept: bool = False  # the recovery key is known to be on paper, so such a place may be encrypted


@dataclass(frozen=True)
class BackupSummary:
    """A summary of the last finished backup set; `keys_at` is None if its keys file is gone."""

    name: str
    at: datetime
    seconds: float
    size: int
    files: int
    sets: int
    encrypted: bool
    keys_at: datetime | None
    missing: int = 0  # attachments that were not on the disk
    overtaken_by: str = ""  # a set that was made earlier but has a longer register
    server: str = ""  # the other server in whose backup folder it lies
    server_id: str = ""
    copied_there: bool = True


@dataclass(frozen=True)
class DrillResult:
    """The result of a restore drill: the set tested, the duration, the checks made and the problems found."""

    name: str
    at: datetime
    seconds: float
    checked: tuple[str, ...]
    wrong: tuple[str, ...]

    @property
    def passed(self) -> bool:
        """Return whether the drill found no problems."""
        return not self.wrong


def read_backup_settings() -> BackupSettings:
    """Read the backup settings from the environment and the administrator's choices.

    Raises
    ------
    Unusable
        The rule cannot be read.
    """
    from django.conf import settings  # also read where Django is not set up yet

    default_switch = "on" if settings.MULIN_MODE == "production" else "off"
    second_place = _read_folder_setting(COPY_VARIABLE) or choices.find_second_place(settings.HOME)
    return BackupSettings(
        on=os.environ.get("MULIN_BACKUP", default_switch) == "on",
        root=Path(os.environ.get("MULIN_BACKUP_DIR") or settings.HOME / "backups").resolve(),
        rule=BackupRetention.parse_setting(os.environ.get("MULIN_BACKUP_KEEP", "14,8,3")),
        recipient=os.environ.get("MULIN_BACKUP_RECIPIENT", ""),
        sets_copy=second_place,
        keys_copy=_read_folder_setting("MULIN_BACKUP_KEYS_DIR") or second_place,
        is_copy_removable=second_place is not None and not os.environ.get(COPY_VARIABLE),
        is_key_kept=is_recovery_key_kept(),
    )


def find_place_apart_from_data() -> Path | None:
    """Return where backups lie outside the data folder, or None."""
    from django.conf import settings

    try:
        backup_settings = read_backup_settings()
    except Unusable:
        return None

    if backup_settings.sets_copy:
        return backup_settings.sets_copy
    return None if backup_settings.root.is_relative_to(settings.HOME) else backup_settings.root


def find_key_check_day() -> date | None:
    """Return the day on which the whole recovery key of the present secret key was last typed from paper."""
    from django.conf import settings

    stored = choices.read_backup_choices(settings.HOME)
    try:
        kept_on = date.fromisoformat(stored.kept_on)
    except ValueError:
        return None
    return kept_on if stored.kept_key == manifest.fingerprint_secret_key(settings.SECRET_KEY) else None


def is_recovery_key_kept() -> bool:
    """Return whether the recovery key is known to be on paper."""
    return find_key_check_day() is not None


def _read_folder_setting(name: str) -> Path | None:
    return Path(os.environ[name]).resolve() if os.environ.get(name) else None


def is_backup_set_in_all_mirrors(to: BackupSettings, name: str) -> bool:
    """Return whether a backup set and its keys file exist in every configured secondary location."""
    try:
        if to.sets_copy is not None and not (BackupFolder(to.sets_copy).sets / name).is_dir():
            return False
        return to.keys_copy is None or any(BackupFolder(to.keys_copy).keys.glob(f"{name}.keys*"))
    except OSError:
        return False


def is_backup_mirrored(to: BackupSettings, backup: BackupSummary) -> bool:
    """Return whether a backup was copied to every secondary location of the server that made it."""
    return backup.copied_there if backup.server else is_backup_set_in_all_mirrors(to, backup.name)


def find_latest_backup(root: Path | None = None) -> BackupSummary | None:
    """Return the last readable backup made in a folder or, without a folder, by any server."""
    if root is not None:
        return _summarize_last_made_set(root)

    local_root = read_backup_settings().root
    backups = [_summarize_last_made_set(local_root)]
    backups += [
        _parse_other_server_backup_status(report, BackupFolder(local_root))
        for report in server_reports.load_other_server_reports()
    ]
    return max(filter(None, backups), key=lambda backup: backup.at, default=None)


def _summarize_last_made_set(root: Path) -> BackupSummary | None:
    backup_folder = BackupFolder(root)
    try:
        sets = backup_folder.list_complete_sets()
        longest_set = backup_folder.find_longest_set()
        folder = backup_folder.find_last_made_set()
        if folder is None:
            return None
        set_manifest = manifest.read_manifest(folder)
    except OSError, Unusable:
        return None

    has_keys_file = any(backup_folder.keys.glob(f"{folder.name}.keys*"))
    keys_at = parse_backup_set_name(folder.name) if has_keys_file else None
    overtaken_by = longest_set.name if longest_set and longest_set != folder else ""
    return BackupSummary(
        name=folder.name,
        at=set_manifest.moment,
        seconds=set_manifest.seconds_ms / 1000,
        size=set_manifest.size,
        files=set_manifest.files,
        sets=len(sets),
        encrypted=bool(set_manifest.recipient),
        keys_at=keys_at,
        missing=len(set_manifest.missing),
        overtaken_by=overtaken_by,
    )


def find_latest_restore_drill(root: Path | None = None) -> DrillResult | None:
    """Return the last restore drill of a folder or, without a folder, of any server."""
    if root is not None:
        return _read_restore_drill_result(root)

    drills = [_read_restore_drill_result(read_backup_settings().root)]
    drills += [
        _parse_restore_drill_result(report.get("drill")) for report in server_reports.load_other_server_reports()
    ]
    return max(filter(None, drills), key=lambda drill: drill.at, default=None)


def _read_restore_drill_result(root: Path) -> DrillResult | None:
    try:
        return _parse_restore_drill_result(json.loads((root / DRILL).read_bytes()))
    except OSError, ValueError:
        return None


def _parse_restore_drill_result(fields: Any) -> DrillResult | None:
    try:
        return DrillResult(
            name=fields["name"],
            at=datetime.fromisoformat(fields["at"]),
            seconds=fields["seconds_ms"] / 1000,
            checked=tuple(fields["checked"]),
            wrong=tuple(fields["wrong"]),
        )
    except ValueError, KeyError, TypeError:
        return None


def save_restore_drill_result(root: Path, drill: DrillResult) -> None:
    """Save a restore drill's result as JSON in the backup folder."""
    partial = root / f".{DRILL}"
    partial.write_text(json.dumps(_serialize_restore_drill_result(drill), ensure_ascii=False), encoding="utf-8")
    replace_path(partial, root / DRILL)


def _serialize_restore_drill_result(drill: DrillResult) -> dict[str, Any]:
    fields = asdict(drill) | {"at": drill.at.isoformat(), "seconds_ms": int(drill.seconds * 1000)}
    del fields["seconds"]
    return fields


def _parse_other_server_backup_status(report: dict[str, Any], local_folder: BackupFolder) -> BackupSummary | None:
    """Parse another server's report of its last backup; return None if that set is also in the local folder."""
    try:
        fields = report["backup"] | {"server": report["server"], "server_id": report["id"]}
        for name in ("at", "keys_at"):
            if fields[name]:
                fields[name] = datetime.fromisoformat(fields[name])

        backup = BackupSummary(**fields)
        return None if (local_folder.sets / backup.name).is_dir() else backup
    except OSError, ValueError, KeyError, TypeError:
        return None


def _serialize_backup_summary(backup: BackupSummary, backup_settings: BackupSettings) -> dict[str, Any]:
    fields = asdict(backup)
    fields["at"] = backup.at.isoformat()
    fields["keys_at"] = backup.keys_at.isoformat() if backup.keys_at else None
    fields["copied_there"] = is_backup_set_in_all_mirrors(backup_settings, backup.name)
    return fields


def publish_backup_status(now: datetime) -> None:
    """Publish this server's last backup and drill to the other servers; the worker repeats it each minute."""
    if not servers.supports_multiple_servers():
        return

    backup_settings = read_backup_settings()
    backup = find_latest_backup(backup_settings.root)
    drill = find_latest_restore_drill(backup_settings.root)
    backup_fields = _serialize_backup_summary(backup, backup_settings) if backup else None
    drill_fields = _serialize_restore_drill_result(drill) if drill else None

    with suppress(StorageUnavailable, OSError):
        server_reports.publish_server_report(now, backup=backup_fields, drill=drill_fields)
