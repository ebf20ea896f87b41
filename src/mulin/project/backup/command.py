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
from mulin.project import faults, migrating
from mulin.project.backup import into_store, unfinished
from mulin.project.backup.refusals import Unusable, why
from mulin.project.ready import NotReady, prepare

DONE, WRONG, REFUSED = 0, 1, 2


def add_parser(commands: Any) -> None:
    """Add the `backup`, `restore` and `drill` subcommands."""
    one = commands.add_parser("backup", help="keep everything as of now; the server may go on running")
    one.add_argument("--to", type=Path, metavar="DIR", help="another folder than MULIN_BACKUP_DIR")
    one.add_argument("--keep", type=int, metavar="N", help="keep the last set of each of N days")
    one.add_argument("--new-key", type=Path, metavar="FILE", help="only make an age key; its public half is printed")
    one.set_defaults(run=backup)
    one = commands.add_parser("restore", help="bring a backup back into a new home or an empty database")
    one.add_argument("source", type=Path, metavar="SET", help="folder of the set, a tar of it, or the backup folder")
    one.add_argument("--keys", type=Path, metavar="FILE", help="a keys file or its folder; else beside the set")
    one.add_argument("--identity", type=Path, metavar="FILE", help="the age key of an encrypted backup")
    one.add_argument("--to-home", type=Path, metavar="DIR", help="the new MULIN_HOME; else the one of the environment")
    one.add_argument("--without-films", action="store_true", help="check the films of lessons but do not unpack them")
    one.set_defaults(run=restore)
    one = commands.add_parser("drill", help="restore the last backup somewhere else and look whether it lives")
    one.add_argument("--identity", type=Path, metavar="FILE", help="the age key of an encrypted backup")
    one.add_argument("--set", default="", metavar="NAME", help="another set than the newest")
    one.set_defaults(run=drill)


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def _refuse(why: object, status: int = REFUSED) -> int:
    sys.stderr.write(f"✗ {why}\n")
    return status


def new_key(path: Path) -> int:
    """Generate an age key pair: write the private key to a new file and print the public key."""
    import pyrage  # noqa: PLC0415

    from mulin.project.backup.streams import private  # noqa: PLC0415

    identity = pyrage.x25519.Identity.generate()
    try:
        with private(path) as file:
            file.write(f"# public key: {identity.to_public()}\n{identity}\n".encode())
    except OSError as error:
        return _refuse(f"私钥写不进 {path}：{why(error)}。 The key cannot be written there ({error.strerror}).")
    _say(f"MULIN_BACKUP_RECIPIENT={identity.to_public()}")
    _say(f"私钥在 {path}，请拿到这台机器以外的地方保存。 Keep the private key away from this machine.")
    return DONE


def backup(args: argparse.Namespace) -> int:
    """Run `mulin backup`: create a backup set and copy it to the secondary locations."""
    if args.new_key:
        return new_key(args.new_key)
    prepare()
    from dataclasses import replace  # noqa: PLC0415

    from django.utils import timezone  # noqa: PLC0415

    from mulin.project.backup import copies, making  # noqa: PLC0415
    from mulin.project.backup import status as backup_status  # noqa: PLC0415
    from mulin.project.backup.backup_folder import Shelf  # noqa: PLC0415

    try:
        plan = backup_status.plan()
        if args.keep is not None and args.keep < 1:
            return _refuse("--keep 至少是 1。 --keep is at least 1.")
        rule = replace(plan.rule, daily=args.keep) if args.keep else plan.rule
        shelf = Shelf((args.to or plan.root).resolve())
        made = making.make(shelf, rule, now=timezone.now(), recipient=plan.recipient)
    except Unusable as no:
        return _refuse(no)
    closed = made.manifest
    rows = sum(closed.counts.values())
    _say(
        f"✓ {made.folder}\n  {rows} 行 rows · {closed.files} 个附件 files · {closed.size / 1e6:.1f} MB · "
        f"{closed.seconds_ms / 1000:.1f} s\n  密钥另存 keys apart: {made.keys}"
    )
    if not closed.recipient:
        _say("  没有加密。 Not encrypted: see mulin backup --new-key.")
    if made.gone:
        _say(f"  过期清掉 removed: {' '.join(made.gone)}")
    for name in closed.missing:
        _say(f"! 附件 {name} 不在磁盘上，这一份里没有它。 This attachment is not on the disk, so not in the set.")
    if (newest := shelf.list_complete_sets()[-1]) != made.folder:
        _say(
            f"! {newest.name} 的台账比这一份长，不写明就会恢复它；是特意退回来的，请把它和它的密钥文件挪走。\n"
            "  That set has a longer register and is restored by default; if you went back on purpose, move it away."
        )
    try:
        for copy in [] if args.to else copies.send(made, plan, now=timezone.now()):
            _say(f"  另抄一份 copied: {copy}")
    except Unusable as no:
        return _refuse(no, WRONG)
    return DONE


def _occupied(home: Path) -> bool:
    """Return whether a home holds an installation; a table-less database left by `mulin check` is deleted."""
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


def restore(args: argparse.Namespace) -> int:
    """Run `mulin restore`: restore a backup set into a new home or an empty database."""
    home = (args.to_home or Path(os.environ.get("MULIN_HOME", ".mulin"))).resolve()
    work, role = home / unfinished.WORK, migrating.become_owner()
    store = into_store.set_aside()
    if (work / unfinished.SETTLING).exists():
        return _go_on(work, home, store)
    if _occupied(home):
        return _refuse(
            f"{home} 里已经有一套睦邻，不会覆盖。请另给 --to-home。 An installation lives here; name a new --to-home."
        )
    shutil.rmtree(work, ignore_errors=True)  # left by a run that was killed
    try:
        home.mkdir(mode=0o700, parents=True, exist_ok=True)
        work.mkdir(mode=0o700)
    except OSError as error:
        return _refuse(f"{home} 写不进去：{why(error)}。 The home cannot be written ({error.strerror}).")
    # Django is set up against the working folder; the files move into the home only after they are verified.
    os.environ["MULIN_HOME"] = str(work)
    if args.to_home and "DATABASE_URL" not in os.environ:
        os.environ["DATABASE_URL"] = ""
    try:
        prepare()
        from mulin.project.backup import bringing  # noqa: PLC0415

        into_store.need_empty(store)
        status = bringing.bring(
            args.source, keys=args.keys, identity=args.identity, films=not args.without_films, step=_say, refuse=_refuse
        )
        if role and status == DONE:
            migrating.grant(role)
    except (Unusable, StorageUnavailable) as no:
        shutil.rmtree(work, ignore_errors=True)
        return _refuse(faults.explain(no))
    except Exception as error:
        shutil.rmtree(work, ignore_errors=True)
        if isinstance(error, NotReady) or not (said := why(error)):
            raise
        return _refuse(f"没有恢复成：{said}。什么也没有留下，可以再来一次。 Nothing was restored, try again ({error}).")
    from mulin.project.backup import bringing as moved  # noqa: PLC0415

    moved.settle(work, home, good=status == DONE, store=store)
    if status == DONE:
        _say(f"✓ 恢复好了 restored: {home}")
    else:
        _refuse(f"恢复的内容和备份不一致，没有启用，放在 {home}/faulty。 It differs from the backup: put aside.")
    return status


def _go_on(work: Path, home: Path, store: dict[str, Any] | None) -> int:
    """Finish a restore that was killed after verification, by moving the result into place."""
    os.environ["MULIN_HOME"] = str(work)
    prepare()
    into_store.send_files(store, work)
    unfinished.settle(work, home)
    _say(f"✓ 上次的恢复已经核对好，只差最后一步，现在做完了 the restore that was cut off is finished: {home}")
    return DONE


def drill(args: argparse.Namespace) -> int:
    """Run `mulin drill`: restore a backup in a scratch location and smoke-test it."""
    prepare()
    from django.utils import timezone  # noqa: PLC0415

    from mulin.project.backup import drilling  # noqa: PLC0415
    from mulin.project.backup import status as backup_status  # noqa: PLC0415
    from mulin.project.backup.backup_folder import Shelf  # noqa: PLC0415

    try:
        done = drilling.drill(
            Shelf(backup_status.plan().root), now=timezone.now(), identity=args.identity, name=args.set
        )
    except Unusable as no:
        return _refuse(no)
    _say(f"{done.name} · {done.seconds:.1f} s · {', '.join(done.checked)}")
    if done.checked == (drilling.PARTS,) and done.good:
        _say("加密的备份只核对了字节；完整演练要 --identity。 Only bytes were checked; give --identity for the rest.")
    for line in done.wrong:
        _refuse(line)
    _say("✓ 演练成功 · the drill went well" if done.good else "✗ 演练没有通过 · the drill failed")
    return DONE if done.good else WRONG
