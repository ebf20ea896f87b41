"""The parts of tools/cluster that start nothing: a machine's files, choosing a street, and counting.

The example file, deploy/cluster/cluster.env.example, lists three machines. The first two, 10.0.0.1 and 10.0.0.2, are
the `servers`, which run Mulin and PostgreSQL (managed by Patroni). The third, 10.0.0.3, runs only etcd, to give it a
majority. `config.configure` writes one machine's configuration files and returns their paths.
"""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from django.test import Client

from mulin.operations.checking.variables import KNOWN_VARIABLES
from mulin.operations.storage_settings import build_storage_settings
from mulin.project.settings import build_database_settings
from tools.cluster import config, streets
from tools.cluster.config import Cluster, ClusterError
from tools.cluster.counting import Receipt, Stored, count, find_forks, measure_pause
from tools.cluster.local import check_programs
from tools.cluster.streets import Street, choose_street, read_site

FILLED = {"CLUSTER_SECRET": "s" * 32, "STORE_ACCESS_KEY": "key", "STORE_SECRET_KEY": "a$b"}
BAIGUO = Street("baiguo", "https://baiguo.example.cn", port=8101)
RECEIPTS = [
    Receipt("灯", "GH-1", b"lamp", sent=1, answered=2),
    Receipt("门", "GH-2", b"door", sent=9, answered=11),
    Receipt("水", "GH-3", b"water", sent=29, answered=30),
]
STORED = [Stored(receipt.words, receipt.number, receipt.photo) for receipt in RECEIPTS]
REGISTER = [(1, "a"), (2, "b"), (3, "c")]


def read_example(folder: Path, **changes: str) -> tuple[Cluster, config.Machine]:
    """The example file, filled in."""
    text = (config.TEMPLATES / "cluster.env.example").read_text(encoding="utf-8")
    for name, value in (FILLED | changes).items():
        text = re.sub(rf"(?m)^{name}=.*", f"{name}={value}", text)
    (folder / "cluster.env").write_text(text, encoding="utf-8")
    return config.read_cluster(folder / "cluster.env")


@pytest.fixture
def cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    """The example's three machines, each with its files in a folder."""
    monkeypatch.setattr(config, "find_postgres", lambda: Path("/pg"))
    monkeypatch.setattr(config.shutil, "chown", lambda *_path, **_owner: None)
    example, _this_machine = read_example(tmp_path)
    machines = tuple(replace(machine, root=f"{tmp_path}/{machine.name}") for machine in example.machines)
    return replace(example, machines=machines)


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"MACHINES": "10.0.0.1 10.0.0.2"}, "must name three machines"),
        ({"MACHINES": "10.0.0.1 10.0.0.2 10.0.0.2"}, "must name three machines"),
        ({"MACHINES": "db1 db2 db3"}, "takes IPv4 addresses"),
        ({"THIS_MACHINE": "10.0.0.4"}, "must be one of MACHINES"),
        ({"CLUSTER_SECRET": "s" * 31}, "at least 32 characters"),
        ({"STORE_BUCKET": ""}, "lacks STORE_BUCKET"),
    ],
)
def test_a_wrong_line_of_the_clusters_file_is_named(tmp_path: Path, changes: dict[str, str], message: str) -> None:
    with pytest.raises(ClusterError, match=message):
        read_example(tmp_path, **changes)


def test_the_third_machine_gets_etcd_and_needs_no_secret(cluster: Cluster, tmp_path: Path) -> None:
    _example, this_machine = read_example(tmp_path, THIS_MACHINE="10.0.0.3", CLUSTER_SECRET="")
    assert this_machine.name == "machine3"

    # etcd needs two files: its settings, and a systemd drop-in that lets it talk only to the cluster's machines.
    etcd_settings, systemd_drop_in = config.configure(cluster, cluster.machines[2])
    assert config.read_env(etcd_settings)["ETCD_INITIAL_CLUSTER"] == (
        "machine1=http://10.0.0.1:2380,machine2=http://10.0.0.2:2380,machine3=http://10.0.0.3:2380"
    )
    assert "IPAddressAllow=localhost 10.0.0.1 10.0.0.2 10.0.0.3\n" in systemd_drop_in.read_text(encoding="utf-8")


def test_a_server_gets_a_synchronous_node_and_only_that_file_holds_passwords(cluster: Cluster) -> None:
    files = {path.name: path for path in config.configure(cluster, cluster.servers[1])}
    patroni_config = files["config.yml"]
    lines = {line.strip() for line in patroni_config.read_text(encoding="utf-8").splitlines()}

    assert "synchronous_mode: true" in lines
    assert "listen: 10.0.0.2:5432" in lines
    # Patroni's watchdog can reboot the computer, so it is off for a trial machine, whose files are in a folder.
    assert 'mode: "off"' in lines
    assert "hosts: 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379" in lines  # the three members of etcd

    password = cluster.derive("role postgres")
    assert [name for name, path in files.items() if password in path.read_text(encoding="utf-8")] == ["config.yml"]
    assert patroni_config.stat().st_mode & 0o777 == 0o640

    # The server also gets a systemd drop-in for Mulin's service. Its two variables must survive the filling in of the
    # template, because systemd takes them from each street's own settings.
    mulin_drop_in = files["cluster.conf"]
    assert "--bind ${ADDRESS}:${PORT}\n" in mulin_drop_in.read_text(encoding="utf-8")


def test_a_node_has_the_settings_that_a_split_network_needs(cluster: Cluster) -> None:
    """`make split` shows what they are for, but is not run with the tests."""
    files = {path.name: path for path in config.configure(cluster, cluster.servers[0])}
    lines = {line.strip() for line in files["config.yml"].read_text(encoding="utf-8").splitlines()}

    # Only through etcd's older API does Patroni compare the leader's key before it renews it.
    assert lines & {"etcd:", "etcd3:"} == {"etcd:"}
    assert config.read_env(files["etcd"])["ETCD_ENABLE_V2"] == "true"
    assert {"tcp_keepalives_idle: 5", "tcp_user_timeout: 20000"} <= lines


def test_both_servers_get_settings_that_mulin_reads_and_another_street_shares_no_secret(cluster: Cluster) -> None:
    district_street = Street("qu", "https://qu.example.cn", port=8102, is_district=True)
    environments = []
    for server, street in (
        (cluster.servers[0], BAIGUO),
        (cluster.servers[1], BAIGUO),
        (cluster.servers[0], district_street),
    ):
        streets.write_settings(cluster, server, street)
        environments.append(streets.build_environment(server, street))

    first, second, district = environments

    assert {name for name in first if name.startswith("MULIN_")} <= KNOWN_VARIABLES
    for name in ("MULIN_SECRET_KEY", "DATABASE_URL", "MULIN_MIGRATE_URL", "MULIN_S3_PREFIX"):
        assert first[name] == second[name] != district[name]

    entry = build_database_settings(first["DATABASE_URL"])
    assert (entry["HOST"], entry["USER"]) == ("10.0.0.1,10.0.0.2", "street_baiguo_app")
    assert entry["OPTIONS"]["target_session_attrs"] == "read-write"

    store = build_storage_settings(first)["OPTIONS"]
    assert (store["location"], store["secret_key"]) == ("baiguo/files", "a$b")
    assert first["MULIN_HTTPS"] == "1"
    assert first["MULIN_DISTRICT"] == "0"
    assert district["MULIN_DISTRICT"] == "1"
    assert cluster.servers[0].path("/etc/systemd/system/mulin@qu.service.d/outbound.conf").exists()


def test_the_proxy_has_both_servers_no_size_limit_and_keeps_the_operators_changes(cluster: Cluster) -> None:
    streets.write_settings(cluster, cluster.servers[0], BAIGUO)
    entry = cluster.servers[0].path("/etc/caddy/streets/baiguo.caddy")
    text = entry.read_text(encoding="utf-8")

    assert "reverse_proxy 10.0.0.1:8101 10.0.0.2:8101 {" in text
    assert not re.search(r"(?m)max_size|lb_try|lb_retries|^\s*log\b", text)

    entry.write_text("mine", encoding="utf-8")
    streets.write_settings(cluster, cluster.servers[0], BAIGUO)
    assert entry.read_text(encoding="utf-8") == "mine"


def test_the_proxys_check_passes_without_a_database_or_the_streets_name(client: Client, settings: Any) -> None:
    settings.SECURE_SSL_REDIRECT = True
    settings.SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
    text = (config.TEMPLATES / "street.caddy").read_text(encoding="utf-8")
    ((path, header, value),) = re.findall(r"health_uri (\S+)\s+health_headers \{\s+(\S+) (\S+)", text)
    response = client.head(path, headers={header: value, "Host": "10.0.0.2:8101"})

    assert response.status_code == 200


def test_a_street_is_found_again_and_a_new_one_gets_the_next_port() -> None:
    assert choose_street("baiguo", read_site(" Baiguo.example.cn/"), []) == BAIGUO
    assert choose_street("baiguo", BAIGUO.site, [BAIGUO]) == BAIGUO
    assert choose_street("xihe", "https://xihe.example.cn", [BAIGUO]).port == 8102


@pytest.mark.parametrize(
    ("key", "address", "is_district", "message"),
    [
        ("百果", "a.example.cn", False, "small letters and digits"),
        ("xihe", "a.example.cn {", False, "Write the address like"),
        ("xihe", "http://a.example.cn", False, "needs HTTPS"),
        ("xihe", "baiguo.example.cn", False, "baiguo already has the address"),
        ("baiguo", "a.example.cn", False, "baiguo already has the address"),
        ("baiguo", "baiguo.example.cn", True, "baiguo is already a street"),
        ("xihe", "a.example.cn", True, "qu is already the district"),
    ],
)
def test_a_street_that_would_clash_is_refused(key: str, address: str, message: str, *, is_district: bool) -> None:
    existing_streets = [BAIGUO, Street("qu", "https://qu.example.cn", port=8102, is_district=True)]
    with pytest.raises(ClusterError, match=message):
        choose_street(key, read_site(address), existing_streets, is_district=is_district)


def test_missing_programs_are_named_with_the_command_that_installs_them(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "")
    with pytest.raises(ClusterError, match=r"(?s)Missing: etcd, patroni, caddy.*deploy/install-cluster-packages"):
        check_programs()


def test_the_pause_ends_with_a_request_that_was_sent_after_the_kill() -> None:
    unanswered = Stored("路", "GH-4", b"")
    pauses = {"primary killed": measure_pause(RECEIPTS, 10)}
    outcome = count(RECEIPTS, [*STORED, unanswered], pauses=pauses, verified=True)

    # The kill is at 10. The second report was sent before it, so the pause ends with the third, at 30.
    assert outcome.describe().splitlines() == [
        "acknowledged writes: 3",
        "acknowledged writes lost: 0 (must be 0)",
        "doubled: 0 (must be 0)",
        "photos that came back byte for byte: 3 of 3",
        "seconds until writes work again, primary killed: 20.0 (goal 30)",
        "mulin verify: nothing wrong",
        "It held.",
    ]


@pytest.mark.parametrize(
    ("stored", "lost", "doubled", "photos"),
    [
        (STORED[:2], 1, 0, 2),
        ([*STORED[:2], Stored("路", "GH-3", b"water")], 1, 0, 2),
        ([*STORED, Stored("灯", "GH-4", b"lamp")], 0, 1, 3),
        ([*STORED[:2], Stored("水", "GH-3", b"")], 0, 0, 2),
        ([*STORED[:2], Stored("水", "GH-3", b"door")], 0, 0, 2),
    ],
    ids=["lost", "number_given_out_again", "doubled", "photo_lost", "another_photo"],
)
def test_a_lost_or_doubled_report_or_a_lost_photo_fails(
    stored: list[Stored], lost: int, doubled: int, photos: int
) -> None:
    outcome = count(RECEIPTS, stored, pauses={}, verified=True)

    assert (outcome.lost, outcome.doubled, outcome.photos) == (lost, doubled, photos)
    assert outcome.held is False


def test_run_without_writes_with_a_lasting_outage_or_a_broken_register_fails() -> None:
    assert not count([], [], pauses={}, verified=True).held
    pauses = {"server killed": measure_pause(RECEIPTS, 31)}  # after the last answer
    assert not count(RECEIPTS, STORED, pauses=pauses, verified=True).held
    assert not count(RECEIPTS, STORED, pauses={}, verified=False).held


@pytest.mark.parametrize(
    ("seen", "second_node", "forks"),
    [
        ([(1, "a"), (3, "c")], REGISTER, []),
        ([(2, "x"), (3, "c")], REGISTER, [2]),
        ([(4, "d")], REGISTER, [4]),
        ([], [(1, "a"), (2, "b"), (3, "x")], [3]),
        ([], [(1, "a")], [2, 3]),
    ],
    ids=["one_history", "shown_then_replaced", "shown_then_lost", "nodes_differ", "node_stays_behind"],
)
def test_an_entry_that_was_shown_or_is_held_must_be_on_both_nodes(
    seen: list[tuple[int, str]], second_node: list[tuple[int, str]], forks: list[int]
) -> None:
    assert find_forks(seen, [REGISTER, second_node]) == forks


def test_a_forked_register_fails_though_no_report_is_lost() -> None:
    outcome = count(RECEIPTS, STORED, pauses={}, verified=True)
    forked = replace(outcome, forks=1)

    assert replace(outcome, forks=0).held
    assert not forked.held
    assert "entries of the register with more than one history: 1 (must be 0)" in forked.describe().splitlines()
