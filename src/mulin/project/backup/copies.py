"""Copying backup sets and keys files to secondary locations, where the same retention rule applies.

The folders must exist beforehand. An unmounted disk or machine is then reported; otherwise the copy
would land on the first disk again.
"""

from __future__ import annotations

import os
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from mulin.project.backup import manifest, opening, order
from mulin.project.backup.backup_folder import MANIFEST, Shelf
from mulin.project.backup.making import FILES, Made
from mulin.project.backup.refusals import Unusable, why
from mulin.project.backup.status import Plan
from mulin.project.backup.streams import chunks, store, sync_folder


def send(made: Made, plan: Plan, *, now: datetime) -> list[Path]:
    """Copy a new backup set and its keys file to the configured secondary locations; return the copies.

    Raises
    ------
    Unusable
        A place is missing, full or another street's. The other place has been served all the same.
    """
    copies, failures = [], []
    for root, copy in ((plan.keys_copy, _copy_keys), (plan.sets_copy, _copy_set)):
        if root is None:
            continue
        shelf = Shelf(root)
        try:
            _need_usable(shelf, made)
            with shelf.lock_folder():
                if copy is _copy_set:  # makes room; old keys go only once the new ones are there
                    shelf.prune_expired(plan.rule, now, spare=made.folder.name)
                copies.append(copy(made, shelf))
                shelf.prune_expired(plan.rule, now, spare=made.folder.name)
        except (OSError, Unusable) as error:
            failures.append(
                f"备份做好了，但是没有抄到 {root}：{why(error) or error} The backup was made, but not copied there."
            )
    if failures:
        raise Unusable("\n".join(dict.fromkeys(failures)))
    return copies


def send_keys(keys: Path, plan: Plan, *, now: datetime) -> None:
    """Copy a keys file written without a set to its secondary location, and prune both such locations."""
    if plan.keys_copy and Shelf(plan.keys_copy).keys.is_dir():
        shelf = Shelf(plan.keys_copy)
        with shelf.lock_folder():
            shelf.prune_expired(plan.rule, now, newer_keys=_store_keys(keys, shelf))
    if plan.sets_copy and plan.sets_copy != plan.keys_copy and Shelf(plan.sets_copy).sets.is_dir():
        with Shelf(plan.sets_copy).lock_folder():
            Shelf(plan.sets_copy).prune_expired(plan.rule, now)


def _need_usable(shelf: Shelf, made: Made) -> None:
    if not shelf.root.is_dir():
        raise Unusable("没有这个文件夹，请看盘挂上了没有。 No such folder: is the disk mounted?")
    if shelf.sets == made.folder.parent:
        raise Unusable("这就是备份自己的文件夹，请另指一处。 This is the backup folder itself.")
    if {order.peek(one / MANIFEST)[0] for one in shelf.list_complete_sets()} - {"", made.manifest.first}:
        raise Unusable("那里放着别的街道的备份，请各用一个文件夹。 It holds the backups of another installation.")


def _copy_keys(made: Made, shelf: Shelf) -> Path:
    return _store_keys(made.keys, shelf)


def _store_keys(keys: Path, shelf: Shelf) -> Path:
    partial, target = shelf.keys / f".making-{keys.name}", shelf.keys / keys.name
    manifest.need_part(partial, *store(partial, chunks(keys), None))
    partial.replace(target)
    sync_folder(shelf.keys)
    return target


def _copy_set(made: Made, shelf: Shelf) -> Path:
    partial, target = shelf.sets / f".making-{made.folder.name}", shelf.sets / made.folder.name
    earlier = shelf.find_last_made_set()
    partial.mkdir(mode=0o700)
    store(partial / MANIFEST, chunks(made.folder / MANIFEST), None)
    parts = [(part.name, part.size, part.sha256) for part in made.manifest.parts]
    parts += [(f"{FILES}/{name}", size, sha) for name, size, sha in opening.listed(made.folder)]
    for name, size, sha in parts:
        (partial / name).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if earlier is not None and name.startswith(f"{FILES}/"):
            with suppress(OSError, Unusable):  # new, damaged, or a file system without hard links
                manifest.need_part(earlier / name, size, sha)
                os.link(earlier / name, partial / name)
                continue
        store(partial / name, chunks(made.folder / name), None)
        manifest.need_part(partial / name, size, sha)
    # The copy gets its real name last, so an interrupted copy is never taken for a set.
    partial.rename(target)
    sync_folder(shelf.sets)
    return target
