"""The commands behind deploy/configure-cluster, deploy/add-street, `make cluster`, `split` and `streets`."""

from __future__ import annotations

import argparse
import os
import sys
from pathlib import Path

import psycopg

from tools.cluster.config import ClusterError, configure, read_cluster
from tools.cluster.idle import measure_streets
from tools.cluster.split import CUTS, run_split
from tools.cluster.streets import Order, add_street, connect_district, start_service
from tools.cluster.trial import run_trial

SETTINGS = Path("/etc/mulin-cluster.env")
CACHE = Path("/var/cache/mulin_cluster")


def build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="cluster")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("configure-cluster", help=f"write this machine's files from {SETTINGS}")

    street_parser = commands.add_parser("add-street", help="add a street, or do what is still missing of it")
    street_parser.add_argument("key", help="small letters and digits, like baiguo")
    street_parser.add_argument("name", help="like 百果街道")
    street_parser.add_argument("address", help="what people open, like baiguo.example.cn")
    street_parser.add_argument("--code", default="", help="2 to 8 capital letters; else the initials of the name")
    street_parser.add_argument(
        "--district", action="store_true", help="the district's own installation, which reads the streets"
    )

    commands.add_parser("trial", help="lose the primary and a server on loopback, and count")

    split_parser = commands.add_parser("split", help="cut a network of namespaces, heal it, and count; as root")
    split_parser.add_argument("--cut", action="append", choices=CUTS, help="only this one; may be repeated")

    idle_parser = commands.add_parser("idle", help="measure idle streets on loopback")
    idle_parser.add_argument("--streets", type=int, default=25, choices=range(1, 31), metavar="1..30")
    return parser


def run_add_street(order: Order) -> None:
    cluster, machine = read_cluster(SETTINGS)
    street, link = add_street(cluster, machine, order, cache=CACHE)
    start_service(machine, street)
    print(
        f"管理员打开这个链接，以前给的作废。 The administrator opens this; earlier links are void.\n{link}", flush=True
    )
    for line in connect_district(cluster, machine):
        print(line, flush=True)


def main(argv: list[str] | None = None) -> int:
    args = build_parser().parse_args(argv)
    os.umask(0o022)  # the services' users must get through the folders; secret files get modes of their own
    try:
        if args.command == "trial":
            run_trial()
        elif args.command == "split":
            run_split(args.cut or list(CUTS))
        elif args.command == "idle":
            measure_streets(args.streets)
        elif args.command == "configure-cluster":
            print(*configure(*read_cluster(SETTINGS)), sep="\n")
        else:
            run_add_street(Order(args.key, args.name, args.address, args.code, args.district))
    except (ClusterError, psycopg.Error) as error:
        print(error, file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("Interrupted.", file=sys.stderr)
        return 130

    return 0


if __name__ == "__main__":
    raise SystemExit(main())
