"""Detecting the format of an OpenStreetMap extract, unpacking it, and reading its settlement names."""

from __future__ import annotations

import bz2
import gzip
import lzma
import re
import zlib
from pathlib import Path
from typing import IO, NamedTuple

import osmium
import osmium.filter
import osmium.osm

from mulin.engines.reach.errors import BadExtract

HEADER_BYTES = 4096
CHUNK = 2**20
MOST_BYTES = 2 * 2**30  # once unpacked
_FILE_SIGNATURES = (  # the first that fits; those after `opl` are files that people pick by mistake
    ("pbf", rb"(?s).{4}\n\tOSMHeader"),
    ("o5m", rb"\xff\xe0\x04o5m2"),
    ("osm", rb"(?s)(?:\xef\xbb\xbf)?\s*(?:<\?xml.*?\?>\s*)?(?:<!--.*?-->\s*)*<osm[\s>]"),
    ("opl", rb"n\d+ [vdcxT]"),
    ("empty", rb"\s*\Z"),
    ("zip", rb"PK\x03\x04|Rar!|7z\xbc\xaf"),
    ("picture", rb"\x89PNG|\xff\xd8\xff|%PDF|GIF8|(?s:.*?<svg)"),
    ("page", rb"(?is).*?<html|You requested too many"),
    ("other-map", rb"(?s)(?:\xef\xbb\xbf)?\s*\{|.*?<(?:kml|gpx)|\x00\x00\x27\x0a|SQLite format"),
)
_GZIP_SIGNATURE = b"\x1f\x8b"
_BZIP2_SIGNATURE = b"BZh"
_XZ_SIGNATURE = b"\xfd7zXZ\x00"
READABLE_FORMATS = frozenset({"pbf", "o5m", "osm", "opl"})
_SETTLEMENTS = frozenset({"city", "town", "borough", "suburb", "quarter", "neighbourhood", "village", "hamlet"})
_DECOMPRESSION_ERRORS = (EOFError, OSError, lzma.LZMAError, zlib.error)


class Settlement(NamedTuple):
    """A named town, quarter or village; WGS-84 in 1e-7 degree."""

    name: str
    lon7: int
    lat7: int


def _open_decompressed_file(file: IO[bytes]) -> IO[bytes] | gzip.GzipFile:
    file.seek(0)
    head = file.read(len(_XZ_SIGNATURE))  # the longest of the three
    file.seek(0)
    if head.startswith(_GZIP_SIGNATURE):
        return gzip.GzipFile(fileobj=file, mode="rb")
    if head.startswith(_BZIP2_SIGNATURE):
        return bz2.BZ2File(file)
    if head == _XZ_SIGNATURE:
        return lzma.LZMAFile(file)
    return file


def detect_map_file_format(file: IO[bytes]) -> str:
    """Detect a file's format from its first bytes, looking through gzip, bzip2 and xz compression.

    Returns
    -------
    str
        One of `READABLE_FORMATS`, or `empty`, `zip`, `picture`, `page`, `other-map`, `cut`, `unknown`.

    Examples
    --------
    >>> from io import BytesIO
    >>> detect_map_file_format(BytesIO(gzip.compress(b'<osm version="0.6">')))
    'osm'
    >>> detect_map_file_format(BytesIO(b"<html>"))
    'page'

    """
    try:
        head = _open_decompressed_file(file).read(HEADER_BYTES)
    except _DECOMPRESSION_ERRORS:
        return "cut"

    for name, signature in _FILE_SIGNATURES:
        if re.match(signature, head):
            return name
    return "unknown"


def unpack_osm_extract(file: IO[bytes], folder: Path) -> Path:
    """Unpack an OpenStreetMap extract into a folder, with the file extension of its format.

    Raises
    ------
    BadExtract
        It is no extract, is cut off, or unpacks to more than `MOST_BYTES`.

    """
    kind = detect_map_file_format(file)
    if kind not in READABLE_FORMATS:
        raise BadExtract("不是 OSM 数据")

    path = folder / f"map.{kind}"
    source = _open_decompressed_file(file)
    with path.open("wb") as target:
        while chunk := _read_chunk(source):
            # Check while unpacking: a small compressed file can expand to any size.
            if target.tell() + len(chunk) > MOST_BYTES:
                raise BadExtract("解压后文件过大")
            target.write(chunk)

    return path


def _read_chunk(source: IO[bytes] | gzip.GzipFile) -> bytes:
    try:
        return source.read(CHUNK)
    except _DECOMPRESSION_ERRORS as error:
        raise BadExtract("压缩文件不完整") from error


def read_town_and_village_names(path: Path) -> list[Settlement]:
    """Return an OSM extract's named towns and villages, once under the Chinese name and once under the local.

    Raises
    ------
    BadExtract
        The file is cut off or not an extract.

    """
    settlements = []
    try:
        for node in osmium.FileProcessor(str(path), osmium.osm.NODE).with_filter(osmium.filter.KeyFilter("place")):
            names = dict.fromkeys(node.tags.get(key) for key in ("name:zh", "name"))  # once if they are the same
            is_settlement = node.tags.get("place") in _SETTLEMENTS
            if is_settlement and isinstance(node, osmium.osm.Node) and node.location.valid():
                settlements += [Settlement(name, node.location.x, node.location.y) for name in names if name]
    except (RuntimeError, ValueError, osmium.InvalidLocationError) as error:
        raise BadExtract(f"{path.name} 无法完整读取：{error}") from error

    return settlements
