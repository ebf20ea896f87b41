"""Everything that differs between Windows and Unix. No other module imports what only one of them has.

The libraries are imported where they are used, because most commands need none of them.
"""

from __future__ import annotations

import ctypes
import os
import shutil
import signal
import stat
import string
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from ipaddress import IPv4Address
from pathlib import Path

IS_WINDOWS = sys.platform == "win32"
BROKEN_PIPE_STATUS = 141  # as a shell reports SIGPIPE
BUSY_FILE_SECONDS = 5
PR_SET_PDEATHSIG = 1
WINDOWS_SYNCHRONIZE = 0x00100000
WINDOWS_WAIT_FOREVER = -1
WINDOWS_WRITABLE_DRIVE_TYPES = {2, 3, 4}  # removable, fixed, network
WINDOWS_CLOSING_EVENTS = {2, 5, 6}  # the console's X, signing out, shutting down
WINDOWS_SHUT_DOWN_FIRST = 0x3FF
WINDOWS_ADDRESS_ROW = struct.Struct("<4s18xH")  # MIB_IPADDRROW: the address and its state
WINDOWS_ADDRESS_GONE = 0x08 | 0x40  # disconnected, being deleted
WINDOWS_MOST_ADDRESSES = 256
INTERFACE_CONNECTED = 0x01 | 0x40  # IFF_UP, IFF_RUNNING
INTERFACE_TUNNEL = 0x10  # IFF_POINTOPOINT
IPV4_FAMILY = 2  # AF_INET
WM_ENDSESSION = 0x16
GWLP_WNDPROC = -4
MOUNT_PATTERNS = ("media/*", "media/*/*", "run/media/*/*", "mnt/*", "Volumes/*")


class LockBusyError(Exception):
    """Another process holds the lock."""


def get_data_folder() -> Path:
    """Return the user's folder for an installation's data."""
    import platformdirs

    former_folder = Path(os.environ.get("XDG_DATA_HOME") or Path.home() / ".local/share", "mulin")
    if os.access(former_folder, os.F_OK):
        return former_folder
    return platformdirs.user_data_path("mulin", appauthor=False)


def get_settings_folder() -> Path:
    """Return the user's folder for the settings file; on Windows it is the data folder."""
    import platformdirs

    former_folder = Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config", "mulin")
    if os.access(former_folder, os.F_OK):
        return former_folder
    return platformdirs.user_config_path("mulin", appauthor=False)


def list_other_disks() -> list[Path]:
    """List the attached disks other than the system's, such as a USB disk."""
    if sys.platform == "win32":
        roots = [f"{letter}:\\" for letter in string.ascii_uppercase if f"{letter}:" != os.environ.get("SYSTEMDRIVE")]
        writable_roots = [
            root for root in roots if ctypes.windll.kernel32.GetDriveTypeW(root) in WINDOWS_WRITABLE_DRIVE_TYPES
        ]
        return [Path(root) for root in writable_roots if os.access(root, os.F_OK)]

    disks: list[Path] = []
    for pattern in MOUNT_PATTERNS:
        with suppress(OSError):
            disks += [folder for folder in Path("/").glob(pattern) if os.path.ismount(folder)]
    return sorted(disks)


def find_program(name: str, windows_folder: str) -> str | None:
    """Return a program on the PATH, or in its folder below Program Files, which Windows leaves off the PATH."""
    search_path = os.environ.get("PATH", os.defpath)
    if IS_WINDOWS:
        roots = [os.environ[variable] for variable in ("PROGRAMFILES", "PROGRAMFILES(X86)") if variable in os.environ]
        search_path = os.pathsep.join([search_path, *(str(Path(root, windows_folder)) for root in roots)])
    return shutil.which(name, path=search_path)


@contextmanager
def lock_file(path: Path, *, wait: bool = True, poll_seconds: float = 0.05) -> Iterator[None]:
    """Hold an exclusive lock on a file, which is created if needed; a process that dies releases it.

    Raises
    ------
    LockBusyError
        Somebody else holds it and `wait` is false.
    """
    import filelock

    lock = filelock.FileLock(path, mode=0o600)
    try:
        lock.acquire(blocking=wait, poll_interval=poll_seconds)
    except filelock.Timeout as busy:
        raise LockBusyError(path) from busy

    try:
        yield
    finally:
        lock.release()


def is_file_locked(path: Path) -> bool:
    """Return whether somebody holds `lock_file` on a path."""
    if not path.exists():
        return False
    try:
        with lock_file(path, wait=False):
            return False
    except LockBusyError:
        return True


def sync_to_disk(path: Path) -> None:
    """Flush a file's content, or a folder's entries, to the disk."""
    if IS_WINDOWS and path.is_dir():  # a folder cannot be opened there
        return

    handle = os.open(path, os.O_RDWR if IS_WINDOWS else os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def retry_while_file_is_open[Outcome](access: Callable[[], Outcome]) -> Outcome:
    """Read, rename or delete; Windows refuses that while a download or a virus scanner has the file open."""
    deadline = time.monotonic() + (BUSY_FILE_SECONDS if IS_WINDOWS else 0)
    while time.monotonic() < deadline:
        with suppress(PermissionError):
            return access()
        time.sleep(0.1)
    return access()  # the last attempt, and on Unix the only one; its error is raised


def replace_path(source: Path, target: Path) -> None:
    """Give a file or folder its final name in one step."""
    retry_while_file_is_open(lambda: source.replace(target))


def copy_owner_and_mode(original: os.stat_result, handle: int) -> None:
    """Give an open file the owner and the private mode of another; on Windows it inherits its folder's rights."""
    if sys.platform != "win32":
        os.fchown(handle, original.st_uid, original.st_gid)
        os.fchmod(handle, original.st_mode & 0o660)


def is_open_to_other_users(folder: Path) -> bool:
    """Return whether a folder's mode admits other accounts; Windows has no such mode."""
    return not IS_WINDOWS and bool(folder.stat().st_mode & (stat.S_IRWXG | stat.S_IRWXO))


class _InterfaceAddress(ctypes.Structure):
    """The beginning of Unix's `struct ifaddrs`."""

    _fields_ = (
        ("next", ctypes.c_void_p),
        ("name", ctypes.c_char_p),
        ("flags", ctypes.c_uint),
        ("address", ctypes.c_void_p),
    )


def list_interface_addresses() -> list[IPv4Address]:
    """List the IPv4 addresses of the connected network cards; this sends no packet and needs no route."""
    if sys.platform == "win32":
        table = ctypes.create_string_buffer(4 + WINDOWS_ADDRESS_ROW.size * WINDOWS_MOST_ADDRESSES)
        size = ctypes.c_ulong(len(table))
        error = ctypes.windll.iphlpapi.GetIpAddrTable(table, ctypes.byref(size), False)
        return [] if error else parse_windows_address_table(table.raw)

    libc = ctypes.CDLL(None)
    first_entry = ctypes.c_void_p()
    if libc.getifaddrs(ctypes.byref(first_entry)):
        return []
    try:
        return list(_read_interface_addresses(first_entry.value))
    finally:
        libc.freeifaddrs(first_entry)


def parse_windows_address_table(table: bytes) -> list[IPv4Address]:
    """Return the connected addresses in a MIB_IPADDRTABLE, which is a count and that many rows."""
    row_count = int.from_bytes(table[:4], "little")
    rows = WINDOWS_ADDRESS_ROW.iter_unpack(table[4 : 4 + row_count * WINDOWS_ADDRESS_ROW.size])
    return [IPv4Address(address) for address, state in rows if not state & WINDOWS_ADDRESS_GONE]


def _read_interface_addresses(pointer: int | None) -> Iterator[IPv4Address]:
    while pointer:
        entry = _InterfaceAddress.from_address(pointer)
        pointer = entry.next
        is_connected = entry.flags & INTERFACE_CONNECTED == INTERFACE_CONNECTED
        if not entry.address or not is_connected or entry.flags & INTERFACE_TUNNEL:
            continue

        # A `sockaddr_in` holds the family, the port and the address. Outside Linux, its length precedes the family.
        socket_address = ctypes.string_at(entry.address, 8)
        family = int.from_bytes(socket_address[:2], sys.byteorder) if sys.platform == "linux" else socket_address[1]
        if family == IPV4_FAMILY:
            yield IPv4Address(socket_address[4:])


def read_uptime() -> float:
    """Return the seconds since the computer started, including the time that it slept."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    if sys.platform == "darwin":
        return time.clock_gettime(time.CLOCK_MONOTONIC)
    return time.monotonic()


def measure_peak_memory_mb() -> float:
    """Return the peak resident memory of this process or of its largest finished child, on Unix."""
    import resource

    own_peak_kb = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    child_peak_kb = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss
    return max(own_peak_kb, child_peak_kb) / 1024


def measure_child_cpu_seconds() -> float:
    """Return the CPU time of this process's finished children, on Unix."""
    import resource

    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def set_alarm(seconds: float, interrupt: Callable[..., None]) -> None:
    """Have the main thread call a function after a time, whatever it is doing; Windows cannot, and never does."""
    if sys.platform != "win32":
        signal.signal(signal.SIGALRM, interrupt)
        signal.setitimer(signal.ITIMER_REAL, seconds)


def cancel_alarm() -> None:
    """Cancel what `set_alarm` has set."""
    if sys.platform != "win32":
        signal.setitimer(signal.ITIMER_REAL, 0)


def kill_process_tree(process: subprocess.Popen[bytes] | subprocess.Popen[str]) -> None:
    """Kill a process that was started with `start_new_session`, and the processes that it started."""
    if sys.platform == "win32":
        subprocess.run(["taskkill", "/F", "/T", "/PID", str(process.pid)], capture_output=True, check=False)  # noqa: S603, S607
        process.kill()
        return

    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


def exit_with_parent(parent: int) -> None:
    """Make this process end with its parent, even a killed one; an orphan would keep the port."""
    if sys.platform == "win32":
        kernel = ctypes.windll.kernel32
        handle = kernel.OpenProcess(WINDOWS_SYNCHRONIZE, False, parent)

        def wait_and_exit() -> None:
            kernel.WaitForSingleObject(handle, WINDOWS_WAIT_FOREVER)
            signal.raise_signal(signal.SIGTERM)

        threading.Thread(target=wait_and_exit, daemon=True).start()
        return

    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    if os.getppid() != parent:  # the parent has died already
        os.kill(os.getpid(), signal.SIGTERM)


def list_stop_signals() -> list[signal.Signals]:
    """List the signals that ask a program in a window to end."""
    if sys.platform == "win32":
        return [signal.SIGINT, signal.SIGTERM, signal.SIGBREAK]
    if signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:  # started with nohup
        return [signal.SIGINT, signal.SIGTERM]
    return [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]


def pass_on_interrupt(process: subprocess.Popen[str]) -> None:
    """Ask a child to end after Ctrl+C. On Windows it has had the key too, and terminating would kill it at once."""
    if not IS_WINDOWS:
        process.terminate()


def call_before_windows_ends_process(finish: Callable[[], object], reason: str) -> None:
    """Call a function, in another thread, when the console is closed or Windows shuts down; Unix sends signals.

    Closing the console leaves it five seconds. A shutdown waits longer, and shows `reason` meanwhile.
    """
    if IS_WINDOWS:
        threading.Thread(target=_listen_for_windows_closing, args=(finish, reason), daemon=True).start()


def _listen_for_windows_closing(finish: Callable[[], object], reason: str) -> None:
    if sys.platform == "win32":
        from ctypes import wintypes

        kernel = ctypes.WinDLL("kernel32")
        user = ctypes.WinDLL("user32")
        message_types = (wintypes.HWND, wintypes.UINT, wintypes.WPARAM, wintypes.LPARAM)
        user.DefWindowProcW.argtypes = message_types
        user.DefWindowProcW.restype = wintypes.LPARAM
        user.CreateWindowExW.restype = wintypes.HWND

        def on_console_event(event: int) -> bool:
            if event in WINDOWS_CLOSING_EVENTS:
                finish()
            return False  # the next handler ends the process, or raises Ctrl+C

        def on_message(handle: int, message: int, is_ending: int, flags: int) -> int:
            if message == WM_ENDSESSION and is_ending:
                finish()
            return int(user.DefWindowProcW(handle, message, is_ending, flags))

        # Windows calls these for as long as the loop below keeps them alive.
        console_handler = ctypes.WINFUNCTYPE(wintypes.BOOL, wintypes.DWORD)(on_console_event)
        window_handler = ctypes.WINFUNCTYPE(wintypes.LPARAM, *message_types)(on_message)
        kernel.SetConsoleCtrlHandler(console_handler, True)
        kernel.SetProcessShutdownParameters(WINDOWS_SHUT_DOWN_FIRST, 0)

        # A process that has loaded user32.dll hears of a shutdown only through a window, which may be hidden.
        window = wintypes.HWND(user.CreateWindowExW(0, "STATIC", "Mulin", 0, 0, 0, 0, 0, None, None, None, None))
        user.SetWindowLongPtrW(window, GWLP_WNDPROC, window_handler)
        user.ShutdownBlockReasonCreate(window, reason)
        next_message = ctypes.byref(wintypes.MSG())
        while user.GetMessageW(next_message, None, 0, 0) > 0:
            user.DispatchMessageW(next_message)
        kernel.SetConsoleCtrlHandler(console_handler, False)
