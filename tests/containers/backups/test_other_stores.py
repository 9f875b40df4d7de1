"""Backups go to OpenSSH's SFTP server and to Microsoft's emulator of Azure, set up as the manual says, and restore from there."""
import base64
import shutil

import pytest

from stores import INSTALL, STORE, archive, configure, numbers, restored, server_image, start_with_backup, with_certificate
from waiting import run, wait_until

PACKAGES = ("azurite@3.35.0", "@azure/storage-blob@12.26.0")
AZURE_KEY = base64.b64encode(b"key of the test").decode()
MAKE_CONTAINER = f"""
const {{ BlobServiceClient, StorageSharedKeyCredential }} = require('/azurite/node_modules/@azure/storage-blob');
new BlobServiceClient('https://127.0.0.1/shop', new StorageSharedKeyCredential('shop', '{AZURE_KEY}')).createContainer('backups')"""


def sftp_store(cluster):
    image = server_image("sftp", f"{INSTALL} openssh-server && useradd -m -p '*' saver && install -d /run/sshd")
    server = cluster.run_beside(STORE, "/usr/sbin/sshd", "-De", image=image)
    key = run("docker", "exec", "-u", "saver", server, "sh", "-ec",
              "cd; mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -C '' -f key; cp key.pub .ssh/authorized_keys; cat key").stdout
    fingerprint = run("docker", "exec", server, "sh", "-c", "cut -d' ' -f2 /etc/ssh/ssh_host_ecdsa_key.pub | base64 -d | sha256sum")
    configure(cluster, {"BACKUP_TYPE": "sftp", "BACKUP_SFTP_HOST": f"{cluster.subnet}.{STORE}", "BACKUP_SFTP_HOST_USER": "saver",
                        "BACKUP_SFTP_PRIVATE_KEY_FILE": key.strip().replace("\n", "\\n"), "BACKUP_SFTP_HOST_KEY_HASH_TYPE": "sha256",
                        "BACKUP_SFTP_HOST_KEY_CHECK_TYPE": "fingerprint", "BACKUP_SFTP_HOST_FINGERPRINT": fingerprint.stdout.split()[0],
                        "BACKUP_PATH": "/home/saver/shop"})


def azure_store(cluster):
    folder = cluster.folder / "azurite"
    assert shutil.which("npm"), "`tests/run backups` installs npm"
    run("npm", "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--no-fund", *PACKAGES, timeout=900)
    command = "node /azurite/node_modules/.bin/azurite-blob --disableTelemetry --inMemoryPersistence --skipApiVersionCheck " \
              "--disableProductStyleUrl --blobHost 0.0.0.0 --blobPort 443 --cert /certificate --key /key"
    server = cluster.run_beside(STORE, *with_certificate(command), image=server_image("azure", f"{INSTALL} nodejs openssl"),
                                args=[f"--volume={folder}:/azurite:ro", f"--env=AZURITE_ACCOUNTS=shop:{AZURE_KEY}"])
    wait_until("the container is made", lambda: run("docker", "exec", "-eNODE_TLS_REJECT_UNAUTHORIZED=0", server, "node", "-e",
                                                    MAKE_CONTAINER), step=2)
    configure(cluster, {"BACKUP_TYPE": "azure", "BACKUP_AZURE_ACCOUNT": "shop", "BACKUP_AZURE_CONTAINER": "backups",
                        "BACKUP_AZURE_KEY": AZURE_KEY, "BACKUP_AZURE_URI_STYLE": "path",
                        "BACKUP_STORAGE_HOST": f"{cluster.subnet}.{STORE}", "BACKUP_STORAGE_VERIFY_TLS": "n"})


@pytest.mark.parametrize("store", [sftp_store, azure_store])
def test_backup_is_restored(make_cluster, store):
    cluster = make_cluster(1, start=False)
    store(cluster)
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t SELECT generate_series(1, 1000)")
    archive(node)
    assert "pages are right" in node.exec("fluxpgctl", "backup", "check", "--restore").stdout
    assert len(numbers(restored(cluster))) == 1000
