"""The commands `mulin backup`, `mulin restore` and `mulin drill`."""

from __future__ import annotations

import argparse
from pathlib import Path
from typing import TYPE_CHECKING, Any

from mulin.operations.backup import recovery_key
from mulin.operations.backup.console import DONE, WRONG, print_error, print_line
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.django_setup import prepare

if TYPE_CHECKING:
    from mulin.operations.backup.backup_folder import BackupFolder
    from mulin.operations.backup.creation import BackupResult


def add_backup_parsers(commands: Any) -> None:
    """Add the `backup`, `restore` and `drill` subcommands."""
    parser = commands.add_parser("backup", help="make a full backup; the server can keep running")
    parser.add_argument("--to", type=Path, metavar="DIR", help="folder to back up to (default: MULIN_BACKUP_DIR)")
    parser.add_argument("--keep", type=int, metavar="N", help="number of daily backups to keep")
    parser.add_argument(
        "--new-key", type=Path, metavar="FILE", help="create an age key in FILE, print its public key and exit"
    )
    parser.add_argument(
        "--recovery-key", action="store_true", help="print the recovery key, to be kept on paper, and exit"
    )
    parser.set_defaults(run=run_backup_command)

    parser = commands.add_parser("restore", help="restore a backup into a new data folder or an empty database")
    parser.add_argument(
        "source", type=Path, metavar="SET", help="one backup's folder, or all backups as a folder or tar archive"
    )
    parser.add_argument(
        "--keys", type=Path, metavar="FILE", help="keys file or its folder (default: look next to the backup)"
    )
    parser.add_argument("--identity", type=Path, metavar="FILE", help="private age key for an encrypted backup")
    parser.add_argument("--to-home", type=Path, metavar="DIR", help="data folder to restore into (default: MULIN_HOME)")
    parser.add_argument("--without-films", action="store_true", help="check lesson videos but do not unpack them")
    parser.add_argument(
        "--recovery-key",
        default="",
        metavar="KEY",
        help="the recovery key, a file containing it, the original mulin.env, or - for standard input",
    )
    parser.add_argument("--drill", action="store_true", help=argparse.SUPPRESS)  # nobody will work in the result
    parser.set_defaults(run=_run_restore_command)

    parser = commands.add_parser("drill", help="test the latest backup by restoring it to a temporary location")
    parser.add_argument("--identity", type=Path, metavar="FILE", help="private age key for an encrypted backup")
    parser.add_argument("--set", default="", metavar="NAME", help="backup to test (default: the latest)")
    parser.set_defaults(run=run_restore_drill_command)


def _run_restore_command(args: argparse.Namespace) -> int:
    from mulin.operations.backup.restore_command import run_restore_command  # it loads age

    return run_restore_command(args)


def _print_recovery_key() -> int:
    from django.conf import settings

    print_line(recovery_key.derive_recovery_key(settings.SECRET_KEY))
    print_line("请抄写在纸上，与备份分开保管。 Write it down and store it separately from the backups.")
    print_line("再到“开通清单”输入核对。 Then type it from the paper on the setup checklist.")
    print_line(recovery_key.LOST_WITHOUT_KEY)
    return DONE


def create_backup_key(path: Path) -> int:
    """Generate an age key pair: write the private key to a new file and print the public key."""
    import pyrage

    from mulin.operations.backup.streams import create_owner_only_file

    identity = pyrage.x25519.Identity.generate()
    try:
        with create_owner_only_file(path) as file:
            file.write(f"# public key: {identity.to_public()}\n{identity}\n".encode())
    except OSError as error:
        return print_error(
            f"私钥无法写入 {path}：{describe_system_error(error)}。 "
            f"Cannot write the private key to this file ({error.strerror})."
        )
    print_line(f"MULIN_BACKUP_RECIPIENT={identity.to_public()}")
    print_line(f"私钥在 {path}，请转移到本机以外保管。 Move the private key off this machine and keep it safe.")
    return DONE


def run_backup_command(args: argparse.Namespace) -> int:
    """Run `mulin backup`: create a backup set and copy it to the secondary locations."""
    if args.new_key:
        return create_backup_key(args.new_key)
    prepare()
    if args.recovery_key:
        return _print_recovery_key()
    return _create_and_copy_backup(args)


def _create_and_copy_backup(args: argparse.Namespace) -> int:
    from dataclasses import replace

    from django.utils import timezone

    from mulin.operations.backup import copies, creation
    from mulin.operations.backup import status as backup_status
    from mulin.operations.backup.backup_folder import BackupFolder

    try:
        backup_settings = backup_status.read_backup_settings()
        if args.keep is not None and args.keep < 1:
            return print_error("--keep 不能小于 1。 --keep must be at least 1.")
        rule = replace(backup_settings.rule, daily=args.keep) if args.keep else backup_settings.rule  # of retention
        backup_folder = BackupFolder((args.to or backup_settings.root).resolve())
        options = creation.SetOptions(copies.read_last_copied_sequence(backup_settings))
        backup = creation.create_backup_set(
            backup_folder, rule, now=timezone.now(), recipient=backup_settings.recipient, options=options
        )
    except Unusable as error:
        return print_error(error)

    _print_backup_summary(backup, backup_folder)
    if args.to:  # only a backup in the usual folder is copied to the secondary locations
        return DONE

    try:
        for copy in copies.copy_backup_to_mirrors(backup, backup_settings, now=timezone.now()):
            print_line(f"  已复制副本 copied: {copy}")
    except Unusable as error:
        return print_error(error, WRONG)
    return DONE


def _print_backup_summary(backup: BackupResult, backup_folder: BackupFolder) -> None:
    manifest = backup.manifest
    row_count = sum(manifest.counts.values())
    print_line(
        f"✓ {backup.folder}\n  {row_count} 行 rows · {manifest.files} 个附件 files · {manifest.size / 1e6:.1f} MB · "
        f"{manifest.seconds_ms / 1000:.1f} s\n  密钥另存 keys stored separately: {backup.keys}"
    )
    if not manifest.recipient:
        print_line("  未加密。 Not encrypted: see mulin backup --new-key.")
    if backup.pruned:
        print_line(f"  已清理过期备份 removed: {' '.join(backup.pruned)}")
    for name in manifest.missing:
        print_line(
            f"! 附件 {name} 不在磁盘上，本次未备份。 This attachment is missing from the disk and was not backed up."
        )

    default_set = backup_folder.list_complete_sets()[-1]  # the one that `mulin restore` would take
    if default_set != backup.folder:
        print_line(
            f"! 备份 {default_set.name} 的台账记录多于本次备份，恢复时将默认使用该备份；"
            "如属有意回退，请移走该备份及其密钥文件。\n"
            "  That backup has more register entries than this one, so it will be restored by default. "
            "If you rolled back on purpose, move it and its keys file elsewhere."
        )


def run_restore_drill_command(args: argparse.Namespace) -> int:
    """Run `mulin drill`: restore a backup in a scratch location and smoke-test it."""
    prepare()
    from django.utils import timezone

    from mulin.operations.backup import restore_drill
    from mulin.operations.backup import status as backup_status
    from mulin.operations.backup.backup_folder import BackupFolder

    try:
        drill = restore_drill.run_restore_drill(
            BackupFolder(backup_status.read_backup_settings().root),
            now=timezone.now(),
            identity=args.identity,
            name=args.set,
        )
    except Unusable as error:
        return print_error(error)

    print_line(f"{drill.name} · {drill.seconds:.1f} s · {', '.join(drill.checked)}")
    if drill.checked == (restore_drill.PARTS,) and drill.passed:
        print_line(
            "加密备份仅校验了文件完整性；完整演练需提供 --identity。 "
            "The backup is encrypted, so only file integrity was checked. Use --identity for a full drill."
        )
    for problem in drill.wrong:
        print_error(problem)

    if not drill.passed:
        print_line("✗ 演练未通过 · the drill failed")
        return WRONG

    print_line("✓ 演练成功 · the drill passed")
    return DONE
