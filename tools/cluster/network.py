"""A network that exists only inside this process's own namespaces, and that nftables can cut.

Each machine has a namespace, and so has the switch between them. None has a name or a route to anywhere else, and the
kernel removes each with its last process. The computer's own interfaces, routes and firewall are never touched.
"""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from tools.cluster.config import ClusterError, Machine
from tools.cluster.streets import run

OWN_NAMESPACE = "/proc/thread-self/ns/net"
# The switch drops the packets, so that a sender gets no error, as with a broken cable.
CUT = """
table bridge split {{
    counter dropped {{}}
    chain forward {{
        type filter hook forward priority 0;
        iifname {machine} oifname {{ {others} }} counter name dropped drop
        oifname {machine} iifname {{ {others} }} counter name dropped drop
    }}
}}
"""


@contextmanager
def _keep_namespace() -> Iterator[None]:
    """Put this thread back into its present namespace after the block."""
    namespace = os.open(OWN_NAMESPACE, os.O_RDONLY)
    try:
        yield
    finally:
        if os.stat(OWN_NAMESPACE).st_ino != os.fstat(namespace).st_ino:  # noqa: PTH116
            os.setns(namespace, os.CLONE_NEWNET)
        os.close(namespace)


@contextmanager
def _create_namespace() -> Iterator[int]:
    """Yield a file descriptor that holds a new, empty namespace."""
    with _keep_namespace():
        try:
            os.unshare(os.CLONE_NEWNET)
        except OSError as fault:
            reason = f"This computer refuses network namespaces (unshare: {fault.strerror}). The trial needs root."
            raise ClusterError(reason) from fault

        namespace = os.open(OWN_NAMESPACE, os.O_RDONLY)

    try:
        yield namespace
    finally:
        os.close(namespace)


@contextmanager
def _enter_namespace(namespace: int) -> Iterator[None]:
    with _keep_namespace():
        os.setns(namespace, os.CLONE_NEWNET)
        yield


def _run_ip(namespace: int, *commands: str) -> None:
    with _enter_namespace(namespace):
        run(["ip", "-batch", "-"], given="\n".join(commands))


@dataclass(frozen=True)
class Network:
    switch: int
    namespaces: dict[str, int]  # by the machine's name, which is also that of its port on the switch

    @contextmanager
    def enter(self, machine: Machine) -> Iterator[None]:
        """The sockets, threads and processes that this thread makes in the block are on that machine, and stay."""
        with _enter_namespace(self.namespaces[machine.name]):
            yield

    def plug_in(self, machine: Machine) -> None:
        namespace = self.namespaces[machine.name]
        _run_ip(
            self.switch,
            f"link add name {machine.name} type veth peer name eth0 netns /proc/{os.getpid()}/fd/{namespace}",
            f"link set dev {machine.name} master switch up",
        )
        _run_ip(namespace, "link set dev lo up", "link set dev eth0 up")
        self.add_address(machine, machine.address)

    def add_address(self, machine: Machine, address: str) -> None:
        _run_ip(self.namespaces[machine.name], f"address add {address}/24 dev eth0")

    def cut(self, machine: Machine, others: Iterable[Machine]) -> None:
        self._run_nft(CUT.format(machine=machine.name, others=", ".join(other.name for other in others)))

    def heal(self) -> int:
        """End the cut, and return how many packets it dropped."""
        _about, listed = json.loads(self._run_nft("list counter bridge split dropped"))["nftables"]
        self._run_nft("delete table bridge split")
        return listed["counter"]["packets"]

    def _run_nft(self, script: str) -> str:
        with _enter_namespace(self.switch):
            return run(["nft", "--json", script])


@contextmanager
def build_network(machines: Sequence[Machine]) -> Iterator[Network]:
    if missing := [name for name in ("ip", "nft") if not shutil.which(name)]:
        raise ClusterError(f"Missing: {', '.join(missing)}. On Debian, as root: apt-get install iproute2 nftables")

    with ExitStack() as stack:
        switch = stack.enter_context(_create_namespace())
        network = Network(switch, {machine.name: stack.enter_context(_create_namespace()) for machine in machines})

        _run_ip(switch, "link add name switch type bridge", "link set dev switch up")
        for machine in machines:
            network.plug_in(machine)

        yield network
