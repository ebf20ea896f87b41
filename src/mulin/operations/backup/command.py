"""The commands `mulin backup`, `mulin restore` and `mulin drill`."""

from __future__ import annotations

import argparse
import os
import shutil
import sqlite3
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

from mulin.core.storage import StorageUnavailable
from mulin.operations import command_errors, migrating
from mulin.operations.backup import object_store_restore, restore_marker
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.django_setup import NotReady, prepare

DONE = 0
WRONG = 1
REFUSED = 2


def add_backup_parsers(commands: Any) -> None:
    """Add the `backup`, `restore` and `drill` subcommands."""
    one = commands.add_parser("backup", help="keep everything as of now; the server may go on running")
    one.add_argument("--to", type=Path, metavar="DIR", help="another folder than MULIN_BACKUP_DIR")
    one.add_argument("--keep", type=int, metavar="N", help="keep the last set of each of N days")
    one.add_argument("--new-key", type=Path, metavar="FILE", help="only make an age key; its public half is printed")
    one.set_defaults(run=run_backup_command)
    one = commands.add_parser("restore", help="bring a backup back into a new home or an empty database")
    one.add_argument("source", type=Path, metavar="SET", help="folder of the set, a tar of it, or the backup folder")
    one.add_argument("--keys", type=Path, metavar="FILE", help="a keys file or its folder; else beside the set")
    one.add_argument("--identity", type=Path, metavar="FILE", help="the age key of an encrypted backup")
    one.add_argument("--to-home", type=Path, metavar="DIR", help="the new MULIN_HOME; else the one of the environment")
    one.add_argument("--without-films", action="store_true", help="check the films of lessons but do not unpack them")
    one.set_defaults(run=run_restore_command)
    one = commands.add_parser("drill", help="restore the last backup somewhere else and look whether it lives")
    one.add_argument("--identity", type=Path, metavar="FILE", help="the age key of an encrypted backup")
    one.add_argument("--set", default="", metavar="NAME", help="another set than the newest")
    one.set_defaults(run=run_restore_drill_command)


def _print_line(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def _print_error(why: object, status: int = REFUSED) -> int:
    sys.stderr.write(f"✗ {why}\n")
    return status


def create_backup_key(path: Path) -> int:
    """Generate an age key pair: write the private key to a new file and print the public key."""
    import pyrage  # noqa: PLC0415

    from mulin.operations.backup.streams import create_owner_only_file  # noqa: PLC0415

    identity = pyrage.x25519.Identity.generate()
    try:
        with create_owner_only_file(path) as file:
            file.write(f"# public key: {identity.to_public()}\n{identity}\n".encode())
    except OSError as error:
        return _print_error(
            f"私钥写不进 {path}：{describe_system_error(error)}。 The key cannot be written there ({error.strerror})."
        )
    _print_line(f"MULIN_BACKUP_RECIPIENT={identity.to_public()}")
    _print_line(f"私钥在 {path}，请拿到这台机器以外的地方保存。 Keep the private key away from this machine.")
    return DONE


def run_backup_command(args: argparse.Namespace) -> int:
    """Run `mulin backup`: create a backup set and copy it to the secondary locations."""
    if args.new_key:
        return create_backup_key(args.new_key)
    prepare()
    from dataclasses import replace  # noqa: PLC0415

    from django.utils import timezone  # noqa: PLC0415

    from mulin.operations.backup import copies, creation  # noqa: PLC0415
    from mulin.operations.backup import status as backup_status  # noqa: PLC0415
    from mulin.operations.backup.backup_folder import BackupFolder  # noqa: PLC0415

    try:
        plan = backup_status.read_backup_settings()
        if args.keep is not None and args.keep < 1:
            return _print_error("--keep 至少是 1。 --keep is at least 1.")
        rule = replace(plan.rule, daily=args.keep) if args.keep else plan.rule
        shelf = BackupFolder((args.to or plan.root).resolve())
        made = creation.create_backup_set(shelf, rule, now=timezone.now(), recipient=plan.recipient)
    except Unusable as no:
        return _print_error(no)
    closed = made.manifest
    rows = sum(closed.counts.values())
    _print_line(
        f"✓ {made.folder}\n  {rows} 行 rows · {closed.files} 个附件 files · {closed.size / 1e6:.1f} MB · "
        f"{closed.seconds_ms / 1000:.1f} s\n  密钥另存 keys apart: {made.keys}"
    )
    if not closed.recipient:
        _print_line("  没有加密。 Not encrypted: see mulin backup --new-key.")
    if made.gone:
        _print_line(f"  过期清掉 removed: {' '.join(made.gone)}")
    for name in closed.missing:
        _print_line(
            f"! 附件 {name} 不在磁盘上，这一份里没有它。 This attachment is not on the disk, so not in the set."
        )
    if (newest := shelf.list_complete_sets()[-1]) != made.folder:
        _print_line(
            f"! {newest.name} 的台账比这一份长，不写明就会恢复它；是特意退回来的，请把它和它的密钥文件挪走。\n"
            "  That set has a longer register and is restored by default; if you went back on purpose, move it away."
        )
    try:
        for copy in [] if args.to else copies.copy_backup_to_mirrors(made, plan, now=timezone.now()):
            _print_line(f"  另抄一份 copied: {copy}")
    except Unusable as no:
        return _print_error(no, WRONG)
    return DONE


def _has_existing_installation(home: Path) -> bool:
    """Return whether a data folder holds an installation; an empty database left by `mulin check` is deleted."""
    database = home / "mulin.sqlite3"
    if database.exists():
        try:
            with closing(sqlite3.connect(f"{database.as_uri()}?mode=ro", uri=True)) as plain:
                if plain.execute("SELECT 1 FROM sqlite_master").fetchone():
                    return True
        except sqlite3.DatabaseError:
            return True
        for ending in ("-wal", "-shm", ""):
            Path(f"{database}{ending}").unlink(missing_ok=True)
    return (home / "files").exists()


def run_restore_command(args: argparse.Namespace) -> int:
    """Run `mulin restore`: restore a backup set into a new home or an empty database."""
    home = (args.to_home or Path(os.environ.get("MULIN_HOME", ".mulin"))).resolve()
    work = home / restore_marker.WORK_FOLDER
    role = migrating.switch_to_owner_role()
    store = object_store_restore.pop_object_store_settings()
    if (work / restore_marker.SETTLING).exists():
        return _resume_restore(work, home, store)
    if _has_existing_installation(home):
        return _print_error(
            f"{home} 里已经有一套睦邻，不会覆盖。请另给 --to-home。 An installation lives here; name a new --to-home."
        )
    shutil.rmtree(work, ignore_errors=True)  # left by a run that was killed
    try:
        home.mkdir(mode=0o700, parents=True, exist_ok=True)
        work.mkdir(mode=0o700)
    except OSError as error:
        return _print_error(
            f"{home} 写不进去：{describe_system_error(error)}。 The home cannot be written ({error.strerror})."
        )
    # Django is set up against the working folder; the files move into the home only after they are verified.
    os.environ["MULIN_HOME"] = str(work)
    if args.to_home and "DATABASE_URL" not in os.environ:
        os.environ["DATABASE_URL"] = ""
    try:
        prepare()
        from mulin.operations.backup import unpack  # noqa: PLC0415

        object_store_restore.require_empty_object_store(store)
        status = unpack.unpack_backup(
            args.source,
            keys=args.keys,
            identity=args.identity,
            films=not args.without_films,
            step=_print_line,
            refuse=_print_error,
        )
        if role and status == DONE:
            migrating.grant_application_privileges(role)
    except (Unusable, StorageUnavailable) as no:
        shutil.rmtree(work, ignore_errors=True)
        return _print_error(command_errors.explain_known_error(no))
    except Exception as error:
        shutil.rmtree(work, ignore_errors=True)
        if isinstance(error, NotReady) or not (said := describe_system_error(error)):
            raise
        return _print_error(
            f"没有恢复成：{said}。什么也没有留下，可以再来一次。 Nothing was restored, try again ({error})."
        )
    from mulin.operations.backup import unpack  # noqa: PLC0415

    unpack.finalize_restore(work, home, good=status == DONE, store=store)
    if status == DONE:
        _print_line(f"✓ 恢复好了 restored: {home}")
    else:
        _print_error(f"恢复的内容和备份不一致，没有启用，放在 {home}/faulty。 It differs from the backup: put aside.")
    return status


def _resume_restore(work: Path, home: Path, store: dict[str, Any] | None) -> int:
    """Finish a restore that was killed after verification, by moving the result into place."""
    os.environ["MULIN_HOME"] = str(work)
    prepare()
    object_store_restore.upload_restored_files(store, work)
    restore_marker.move_restored_files_into_place(work, home)
    _print_line(f"✓ 上次的恢复已经核对好，只差最后一步，现在做完了 the restore that was cut off is finished: {home}")
    return DONE


def run_restore_drill_command(args: argparse.Namespace) -> int:
    """Run `mulin drill`: restore a backup in a scratch location and smoke-test it."""
    prepare()
    from django.utils import timezone  # noqa: PLC0415

    from mulin.operations.backup import restore_drill  # noqa: PLC0415
    from mulin.operations.backup import status as backup_status  # noqa: PLC0415
    from mulin.operations.backup.backup_folder import BackupFolder  # noqa: PLC0415

    try:
        done = restore_drill.run_restore_drill(
            BackupFolder(backup_status.read_backup_settings().root),
            now=timezone.now(),
            identity=args.identity,
            name=args.set,
        )
    except Unusable as no:
        return _print_error(no)
    _print_line(f"{done.name} · {done.seconds:.1f} s · {', '.join(done.checked)}")
    if done.checked == (restore_drill.PARTS,) and done.good:
        _print_line(
            "加密的备份只核对了字节；完整演练要 --identity。 Only bytes were checked; give --identity for the rest."
        )
    for line in done.wrong:
        _print_error(line)
    _print_line("✓ 演练成功 · the drill went well" if done.good else "✗ 演练没有通过 · the drill failed")
    return DONE if done.good else WRONG
