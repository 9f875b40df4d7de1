"""A value that fluxpg or pgBackRest refuses is reported with its variable and the reason."""
from waiting import run

POSIX = "BACKUP_TYPE=posix"
S3 = ("BACKUP_TYPE=s3 BACKUP_S3_KEY=k BACKUP_S3_KEY_SECRET=very-secret BACKUP_S3_REGION=r BACKUP_S3_BUCKET=b "
      "BACKUP_S3_ENDPOINT=127.0.0.1")
AZURE = "BACKUP_TYPE=azure BACKUP_AZURE_ACCOUNT=a BACKUP_AZURE_CONTAINER=c BACKUP_AZURE_ENDPOINT=127.0.0.1"
ANSWERS = {
    "BACKUP_TYPE=minio": "BACKUP_TYPE is not allowed: 'minio' is not allowed (allowed values are 'azure', ",
    f"{POSIX} BACKUP_PATH=backups": "BACKUP_PATH is not allowed: 'backups' must begin with /",
    f"{POSIX} BACKUP_CIPHER_TYPE=rot13": "BACKUP_CIPHER_TYPE is not allowed: 'rot13'",
    f"{POSIX} RESTORE_FROM=/store//shop/": "the repository has no backup in /store/shop, ",
    "BACKUP_TYPE=s3": "BACKUP_S3_BUCKET is missing",
    f"{S3} BACKUP_S3_BUCKET=a.b": "BACKUP_S3_BUCKET is not allowed: 'a.b' is not valid (RFC-2818 forbids dots",
    f"{S3} BACKUP_S3_ENDPOINT=127.0.0.1:abc": "BACKUP_S3_ENDPOINT is not allowed: ",
    f"{S3} BACKUP_STORAGE_PORT=0": "BACKUP_STORAGE_PORT is not allowed: '0' is out of range (allowed range is 1 to 65535",
    f"{S3} BACKUP_STORAGE_VERIFY_TLS=maybe": "BACKUP_STORAGE_VERIFY_TLS is not allowed: it must be 'y' or 'n'",
    f"{AZURE} BACKUP_AZURE_KEY=very-secret": "BACKUP_AZURE_KEY is not allowed: "}


def test_refused_value_names_its_variable(image):
    script = 'for each; do env $each backup extract --at latest 2>&1 > /dev/null; rm /etc/pgbackrest/fluxpg.json; done'
    said = run("docker", "run", "--rm", "--network=none", "--no-healthcheck", "--env=APP_NAME=shop", "--env=BACKUP_CIPHER_PASS=key", image,
               "sh", "-c", script, "-", *ANSWERS).stdout
    assert [line[:len(answer)] for line, answer in zip(said.splitlines(), ANSWERS.values(), strict=True)] == list(ANSWERS.values()), said
    assert "very-secret" not in said
