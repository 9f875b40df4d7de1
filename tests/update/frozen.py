"""What clusters of the releases have left on their disks. freeze.py writes these archives, so that no test has to compile a release."""
import json
import pathlib

from waiting import run

FOLDER = pathlib.Path(__file__).resolve().with_name("frozen")


def releases_with(kind):
    return sorted(file.name.split("-")[0] for file in FOLDER.glob(f"*-{kind}.tar.xz"))


def facts(release, kind):
    """What freeze.py has noted about the cluster and its rows."""
    return json.loads((FOLDER / f"{release}-{kind}.json").read_text())


def unpack(release, kind, folder, *members):
    run("tar", "--extract", "--numeric-owner", f"--file={FOLDER}/{release}-{kind}.tar.xz", f"--directory={folder}", *members)


def thaw(make_cluster, release, kind, **options):
    """Returns a stopped cluster with these volumes. They hold the nodes' addresses, so it has the subnet in which they were made."""
    noted = facts(release, kind)
    cluster = make_cluster(noted["nodes"], start=False, subnets=[noted["subnet"]], **options)
    unpack(release, kind, cluster.folder)
    return cluster
