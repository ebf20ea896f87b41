"""Keep what the code of an earlier commit writes, for tests/promises: a small invented street on both databases.

    python tools/record_installation.py COMMIT --communities GH ZW HT --residents 2800 --backups

These communities and so many residents give every app some rows. With --backups there is a set for each database,
and a later keys file from after one survey answer was erased.
An archive is made once and never again: it stands for the installations of its day.
The programs below use today's names; for a commit with other names, run that commit's copy of this script.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT))

from tests.cluster import binaries, cluster  # noqa: E402

SETUP = "from mulin.operations.django_setup import prepare; prepare()\n"
BUILD = """
import sys
from django.core.management import call_command
from mulin.core.records import attachments
from mulin.demo import build
attachments.MAX_LONG_EDGE = 32  # photos would be half of the archive
call_command("migrate", verbosity=0)
options = build.DemoOptions(residents=int(sys.argv[1]), communities=sys.argv[2:])
build.seed_database(options)
"""
BACK_UP = """
import datetime, pathlib, shutil, sys
from mulin.apps.surveys.models import SurveyAnswer
from mulin.operations.backup.creation import create_backup_set
from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention
shelf, now = BackupFolder(pathlib.Path(sys.argv[1])), datetime.datetime(2026, 12, 16, 18, tzinfo=datetime.UTC)
create_backup_set(shelf, BackupRetention(), now=now)
SurveyAnswer.objects.filter(survey__closed_at=None).latest("pk").delete()
shutil.rmtree(create_backup_set(shelf, BackupRetention(), now=now + datetime.timedelta(days=1)).folder)
"""


def record(args: argparse.Namespace, work: Path, url: str) -> None:
    def run(*command: object, database: str = "") -> None:
        variables = {"PYTHONPATH": str(work / "src"), "MULIN_HOME": str(work / "home"), "DATABASE_URL": database}
        subprocess.run([*map(str, command)], env={**os.environ, **variables}, cwd=work, check=True)  # noqa: S603

    run("git", "-C", ROOT, "archive", "--output", work / "code.tar", args.commit, "src")
    run("tar", "xf", "code.tar")
    run(sys.executable, "-c", SETUP + BUILD, args.residents, *args.communities)
    run(sys.executable, "-m", "mulin", "move", "--to", url)

    output_folder = work / "out"
    shutil.copytree(work / "home", output_folder / "home")
    run(binaries() / "pg_dump", "--no-owner", "--no-privileges", "--file", output_folder / "postgresql.sql", url)
    if args.backups:
        for vendor, database in (("sqlite", ""), ("postgresql", url)):
            run(sys.executable, "-c", SETUP + BACK_UP, output_folder / f"backups-{vendor}", database=database)

    run("tar", "-C", output_folder, "-cJf", ROOT / "tests/promises/installations" / f"{args.commit}.tar.xz", ".")


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("commit")
parser.add_argument("--communities", nargs="+", default=["HB"])
parser.add_argument("--residents", type=int, default=100)
parser.add_argument("--backups", action="store_true")
with tempfile.TemporaryDirectory() as folder, cluster() as address:
    record(parser.parse_args(), Path(folder), address)
