"""The stored files of all sets in a backup folder, each content once, even without hard links.

A file is cut into pieces, so that none nears the 4 GB of FAT32; a photo is one piece. A piece lies at
`sets/files/ab/<content>-<SHA-256 as stored>`. The first half of that name finds it again, although encrypting gives
other bytes each time, and the second half verifies it. FAT32 takes 7,000 such names in each of the 256 folders.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path, PureWindowsPath
from typing import NamedTuple

import pyrage

from mulin.operating_system import replace_path, retry_while_file_is_open, sync_to_disk
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.streams import write_backup_part

FILES = "files"
FILE_LIST = "files.jsonl"
PIECE_BYTES = 16 * 2**20
_PIECE_NAME = re.compile(r"[0-9a-f]{2}/(?P<content>[0-9a-f]{32})-(?P<sha256>[0-9a-f]{64})(?:\.age)?")


class Piece(NamedTuple):
    """A piece of a file as it is stored."""

    name: str
    size: int
    sha256: str


class ListedFile(NamedTuple):
    """A line of a set's file list; while the original has the same `stamp`, it is not read again."""

    name: str
    stamp: str
    pieces: list[Piece]


def format_file_list(files: Iterable[ListedFile]) -> bytes:
    """Return a set's file list. It is never encrypted, since pruning reads it; stored files have no telling names."""
    return "".join(f"{json.dumps(file)}\n" for file in files).encode()


def read_file_list(set_folder: Path) -> list[ListedFile]:
    """Return the files of a set of any format."""
    files = []
    for line in (set_folder / FILE_LIST).read_text(encoding="utf-8").splitlines():
        match json.loads(line):
            case [name, str(stamp), pieces]:
                files.append(ListedFile(name, stamp, [Piece(*piece) for piece in pieces]))
            case [name, size, sha256]:  # up to format 2, a set held each file whole and under its own name
                files.append(ListedFile(name.removesuffix(".age"), "", [Piece(name, size, sha256)]))
    return files


def require_names_inside_set(file: ListedFile) -> None:
    """Refuse a file whose name, or the name of a piece, leads out of its folder on any system."""
    for name in (file.name, *(piece.name for piece in file.pieces)):
        path = PureWindowsPath(name)
        if path.anchor or ".." in path.parts:
            raise Unusable(f"备份中的文件名无效：{name}。 The backup contains an invalid file name.")


def count_stored_bytes(files: Iterable[ListedFile]) -> int:
    """Return the room that the files take in a pool."""
    return sum(piece.size for piece in {piece for file in files for piece in file.pieces})


def link_pieces_into_set(set_folder: Path, files: Iterable[ListedFile]) -> None:
    """Where the disk has hard links, make a set's folder whole, so that a script can copy or archive it alone."""
    names = {piece.name for file in files for piece in file.pieces}
    own_folder = set_folder / FILES
    subfolders = {(own_folder / name).parent for name in names}
    try:
        for folder in (own_folder, *subfolders):
            folder.mkdir(mode=0o700)
        for name in names:
            os.link(set_folder.parent / FILES / name, own_folder / name)
        for folder in (*subfolders, own_folder):
            sync_to_disk(folder)
    except OSError:
        with suppress(FileNotFoundError):
            shutil.rmtree(own_folder)


def _scan_pool(folder: Path) -> Iterator[tuple[str, os.DirEntry[str]]]:
    for subfolder in folder.glob("[0-9a-f][0-9a-f]"):
        for entry in list(os.scandir(subfolder)):
            yield f"{subfolder.name}/{entry.name}", entry


def delete_unlisted_pieces(sets: Path) -> None:
    """Delete the pieces that no set names; the caller must hold the backup folder's lock."""
    lines: set[str] = set()
    for set_folder in sets.iterdir():
        try:
            lines.update((set_folder / FILE_LIST).read_text(encoding="ascii", errors="replace").splitlines())
        except FileNotFoundError, NotADirectoryError:
            if (set_folder / "manifest.json").exists():  # a virus scanner may give the list back
                return
        except OSError:  # which pieces this set needs is unknown, until it can be read or expires
            return

    # Split, not parsed: a damaged list must not stop the deletion of erased files.
    listed_texts = {text for line in lines for text in line.split('"')}
    for name, entry in _scan_pool(sets / FILES):
        if name not in listed_texts and _PIECE_NAME.fullmatch(name):
            retry_while_file_is_open(Path(entry).unlink)


class FilePool:
    """The pool of a locked backup folder, while a set is written.

    A piece that is there already is read and verified before it is used again, or damage would pass from set to set.
    For the pieces of `trusted` files the right size is enough.
    """

    def __init__(self, sets: Path, public_key: pyrage.x25519.Recipient | None, trusted: Iterable[ListedFile]) -> None:
        self.folder = sets / FILES
        self.folder.mkdir(mode=0o700, exist_ok=True)
        self.public_key = public_key
        self.recipient = str(public_key or "")
        self.changed_folders: set[Path] = set()

        self.pieces_by_content: dict[str, list[Piece]] = {}
        for name, entry in _scan_pool(self.folder):
            if match := _PIECE_NAME.fullmatch(name):
                piece = Piece(name, entry.stat().st_size, match["sha256"])
                self.pieces_by_content.setdefault(match["content"], []).append(piece)

        self.present_pieces = {piece for pieces in self.pieces_by_content.values() for piece in pieces}
        self.intact_pieces = self.present_pieces & {piece for file in trusted for piece in file.pieces}

    def has_intact_piece(self, piece: Piece) -> bool:
        """Return whether a new set may name a piece."""
        if piece in self.present_pieces and piece not in self.intact_pieces:
            with suppress(OSError), (self.folder / piece.name).open("rb") as file:
                if hashlib.file_digest(file, "sha256").hexdigest() == piece.sha256:
                    self.intact_pieces.add(piece)
        return piece in self.intact_pieces

    def store_file(self, chunks: Iterable[bytes]) -> list[Piece]:
        """Cut a file into pieces and store them."""
        return [self.store_piece(hashlib.sha256(data).hexdigest(), [data]) for data in _join_into_pieces(chunks)]

    def store_piece(self, sha256: str, chunks: Iterable[bytes], *, is_encrypted: bool = False) -> Piece:
        """Return the piece for the content with this hash; `chunks` is read only if the pool lacks it."""
        content = hashlib.sha256(f"{self.recipient}{sha256}".encode()).hexdigest()[:32]
        candidates = self.pieces_by_content.setdefault(content, [])
        for candidate in candidates:
            if self.has_intact_piece(candidate):
                return candidate

        partial_path = self.folder.with_name(".making-piece")
        size, stored_sha256 = write_backup_part(partial_path, chunks, self.public_key)
        suffix = ".age" if self.public_key or is_encrypted else ""
        piece = Piece(f"{content[:2]}/{content}-{stored_sha256}{suffix}", size, stored_sha256)
        path = self.folder / piece.name
        path.parent.mkdir(mode=0o700, exist_ok=True)
        replace_path(partial_path, path)

        self.changed_folders |= {path.parent, self.folder}
        self.present_pieces.add(piece)
        candidates.append(piece)
        if not self.has_intact_piece(piece):
            raise Unusable("写入的文件无法正确读回，请更换磁盘。 A file did not read back intact. Replace the disk.")
        return piece

    def sync_folders(self) -> None:
        """Flush the new pieces' names to the disk, before a manifest relies on them."""
        for folder in self.changed_folders:
            sync_to_disk(folder)


def _join_into_pieces(chunks: Iterable[bytes]) -> Iterator[bytes]:
    pending = bytearray()
    for chunk in chunks:
        pending += chunk
        while len(pending) > PIECE_BYTES:
            yield bytes(pending[:PIECE_BYTES])
            del pending[:PIECE_BYTES]
    yield bytes(pending)
