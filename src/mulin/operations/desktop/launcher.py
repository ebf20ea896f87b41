"""The launcher: it opens the browser, runs what is chosen on the first page, and keeps the server running."""

from __future__ import annotations

import json
import os
import queue
import signal
import sys
import tempfile
import threading
import time
import webbrowser
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path

from mulin import operating_system
from mulin.operations import settings_file
from mulin.operations.backup import restore_marker
from mulin.operations.backup.console import print_line
from mulin.operations.backup.streams import create_owner_only_file
from mulin.operations.desktop.children import CommandFailedError, Server, run_command
from mulin.operations.django_setup import NotReady
from mulin.operations.installing import empty_home

LOCK = ".start.lock"
ADDRESSES = ".start.json"  # what a second double-click opens
POLL_SECONDS = 0.5
DEMO_PORT = 8100
STARTING = (
    "睦邻正在启动，请稍等。使用期间请不要关这个窗口。\nMulin is starting. Keep this window open while you use it."
)
RUNNING = """睦邻已经在运行。要换新版本，请先关掉原来的窗口。
Mulin is already running. To change to a new version, close its window first."""


@dataclass
class Task:
    """What was chosen on the first page, and how it ended: with the address to go on to, or with the cause."""

    name: str
    run: Callable[[], str]
    address: str = ""
    error: str = ""

    @property
    def has_ended(self) -> bool:
        """Whether it has succeeded or failed."""
        return bool(self.address or self.error)


class Launcher:
    """The state of one `mulin start`. Only the main thread starts processes, as they end with the thread that did."""

    def __init__(self) -> None:
        self.settings_path = settings_file.get_settings_path().resolve()
        self.environment = {**os.environ, "MULIN_DESKTOP": "1", "PYTHONIOENCODING": "utf-8"}
        self.default_home = operating_system.get_data_folder()
        self.tasks: queue.SimpleQueue[Task] = queue.SimpleQueue()
        self.servers: dict[str, Server] = {}
        self.addresses: dict[str, str] = {}
        self.addresses_lock = threading.Lock()

    def _read_setting(self, name: str) -> str:
        return self.environment.get(name) or settings_file.read_settings_file(self.settings_path).get(name, "")

    @property
    def home(self) -> Path:
        """The data folder, whether or not it exists."""
        return Path(self._read_setting("MULIN_HOME") or self.default_home)

    def is_in_use(self) -> bool:
        """Return whether the installation holds data; until then the first page offers a restore."""
        if (self.home / restore_marker.WORK_FOLDER).exists():
            return False
        return bool(self._read_setting("DATABASE_URL")) or empty_home.holds_data(self.home)

    def publish_address(self, name: str, address: str) -> None:
        """Note the address of the `server` or the `first_page` for a second double-click."""
        path = self.settings_path.with_name(ADDRESSES)
        with self.addresses_lock:
            self.addresses[name] = address
            draft = path.with_suffix(".part")
            draft.unlink(missing_ok=True)
            with create_owner_only_file(draft) as file:
                file.write(json.dumps(self.addresses).encode())
            operating_system.replace_path(draft, path)

    def _stop(self, name: str) -> None:
        if server := self.servers.pop(name, None):
            server.stop()

    def _start(self, name: str, words: list[str], environment: dict[str, str]) -> str:
        self._stop(name)
        self.servers[name] = Server(words, environment, self.settings_path.with_name(f"{name}.log"))
        try:
            return self.servers[name].wait_until_ready()
        except CommandFailedError:
            self._stop(name)
            raise

    def start_server(self) -> str:
        """Start the installation's server, and return the address to open."""
        address = self._start("server", ["start", "--server-of", str(os.getpid())], self.environment)
        # Somebody will have used the first administrator's link before a second double-click finds data.
        self.publish_address("server", address.partition("/in/")[0] + "/in/staff/")
        return address

    def create_installation(self, name: str) -> str:
        """Set up an installation for a community or sub-district, and start it."""
        run_command(["init", f"--street={name}"], self.environment)
        return self.start_server()

    def restore_installation(self, source: Path, key: str) -> str:
        """Restore a backup, with the recovery key unless that is empty, and start it."""
        self._stop("server")
        run_command(["restore", *(["--recovery-key", "-"] if key else []), "--", str(source)], self.environment, key)
        return self.start_server()

    def start_demo(self) -> str:
        """Build the demo in a folder of its own, start it, and return its address."""
        demo = self.servers.get("demo")
        if demo and demo.is_running():
            return demo.address

        ours = ("MULIN_", "DATABASE_URL")
        environment = {name: value for name, value in self.environment.items() if not name.startswith(ours)}
        environment["MULIN_HOME"] = str(self.default_home.with_name("mulin-demo"))
        return self._start("demo", ["demo", "--port", str(DEMO_PORT)], environment)

    def run_tasks_forever(self) -> None:
        """Do what the first page asks for, and start the server again whenever it has ended."""
        while True:
            with suppress(queue.Empty):
                task = self.tasks.get(timeout=POLL_SECONDS)
                try:
                    task.address = task.run()
                except CommandFailedError as error:
                    task.error = str(error) or task.name

            server = self.servers.get("server")
            if server and not server.is_running():
                self.start_server()

    def stop_servers(self) -> None:
        """End every process that was started, and forget their addresses."""
        for name in list(self.servers):
            self._stop(name)
        self.settings_path.with_name(ADDRESSES).unlink(missing_ok=True)


def _open_browser(address: str) -> None:
    print_line(f"浏览器没有自己打开的话，请打开 Open: {address}")
    # A browser that runs in the terminal would not return.
    threading.Thread(target=webbrowser.open, args=(address,), daemon=True).start()


def _open_running_installation(launcher: Launcher) -> None:
    print_line(RUNNING)
    with suppress(OSError, KeyError):  # it is still starting, and will open the browser itself
        addresses = json.loads(launcher.settings_path.with_name(ADDRESSES).read_bytes())
        _open_browser(addresses["server" if launcher.is_in_use() else "first_page"])
    time.sleep(3)  # for the browser to start and the words to be read


def run_launcher() -> int:
    """Run until the window is closed; a second start only opens the browser."""
    launcher = Launcher()
    launcher.settings_path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)

    with ExitStack() as cleanup:
        try:
            cleanup.enter_context(operating_system.lock_file(launcher.settings_path.with_name(LOCK), wait=False))
        except operating_system.LockBusyError:
            _open_running_installation(launcher)
            return 0

        print_line(STARTING)
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
        launcher.stop_servers()  # a closed window leaves its addresses behind
        cleanup.callback(launcher.stop_servers)
        try:
            _open_browser(launcher.start_server() if launcher.is_in_use() else _serve_first_page(launcher, cleanup))
            launcher.run_tasks_forever()
        except CommandFailedError as error:
            raise NotReady(f"睦邻没有启动。 Mulin did not start.\n{error}") from error
        except KeyboardInterrupt:
            pass
    return 0


def _serve_first_page(launcher: Launcher, cleanup: ExitStack) -> str:
    """Serve the first page from a thread, under settings that touch no installation; return its one-time link."""
    scratch = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="mulin-start-", ignore_cleanup_errors=True))
    for name in [name for name in os.environ if name.startswith(("MULIN_", "DATABASE_URL"))]:
        del os.environ[name]
    os.environ.update(MULIN_HOME=scratch, DJANGO_SETTINGS_MODULE="mulin.project.first_page_settings")

    from django.core.wsgi import get_wsgi_application  # noqa: PLC0415 - settings first

    application = get_wsgi_application()
    from mulin.operations.desktop import first_page  # noqa: PLC0415
    from mulin.operations.serving.one_process import create_server  # noqa: PLC0415
    from mulin.operations.serving.ports import LOOPBACK  # noqa: PLC0415

    site = first_page.Site(launcher)
    server = create_server(site.wrap(application), f"{LOOPBACK}:0", threads=2)
    site.origin = f"http://{LOOPBACK}:{server.effective_port}"
    threading.Thread(target=server.run, daemon=True).start()
    return site.issue_link()
