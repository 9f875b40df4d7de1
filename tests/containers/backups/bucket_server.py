"""An S3 server with the bucket `backups`: Moto, behind a layer that counts requests and misbehaves on demand. See stores.py.

It runs in a container: bucket_server.py [KEY SECRET]. With a key, it checks each request's signature and rights.
"""
import json
import logging
import re
import sys
import threading
import time

from moto import settings
from moto.core import DEFAULT_ACCOUNT_ID
from moto.iam.access_control import S3IAMRequest
from moto.iam.models import iam_backends
from moto.moto_server.werkzeug_app import create_backend_app
from moto.s3.models import s3_backends
from werkzeug.serving import run_simple
from werkzeug.wrappers import Request, Response

BUCKET = "backups"
# As the manual advises, the key cannot delete old versions.
RIGHTS = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"},
                                                 {"Effect": "Deny", "Action": "s3:DeleteObjectVersion", "Resource": "*"}]}
WELL = {"delay": 0, "every": 0, "answer": 429, "only": ""}

s3 = s3_backends[DEFAULT_ACCOUNT_ID]["aws"]
moto = create_backend_app("s3")
lock, current = threading.Lock(), threading.local()
behaviour, requests, matched = dict(WELL), [], []
quirks = set()


def require_key(name, secret):
    iam = iam_backends[DEFAULT_ACCOUNT_ID]["aws"]
    iam.create_user("us-east-1", "node")
    iam.put_user_policy("node", "rights", json.dumps(RIGHTS))
    key = iam.create_access_key("node")
    key.access_key_id, key.secret_access_key = name, secret
    settings.INITIAL_NO_AUTH_ACTION_COUNT = 0
    # Moto checks the signature of a decoded address, and so refuses a right one for a query with a slash.
    original = S3IAMRequest.__init__
    S3IAMRequest.__init__ = lambda self, **given: original(self, **{**given, "path": current.address})


def control(verb, given):
    bucket = s3.get_bucket(BUCKET)
    if verb == "behave":
        behaviour.update({**WELL, **given})
        matched.clear()
    elif verb == "requests":
        seen = list(requests)
        requests.clear()
        return seen
    elif verb == "version":
        s3.put_bucket_versioning(BUCKET, "Enabled")
        quirks.update(name for name, is_on in given.items() if is_on)
    elif verb == "delete":
        for name in control("names", given):
            s3.delete_object(BUCKET, name)
    elif verb == "put":
        for _ in range(given["times"]):
            s3.put_object(BUCKET, given["name"], given["content"].encode())
    elif verb == "names":
        return [name for name in sorted(bucket.keys) if re.search(given["pattern"], name) and s3.get_object(BUCKET, name)]
    return None


def is_folder(request):
    folder = request.path.removeprefix(f"/{BUCKET}/") + "/"
    return any(name.startswith(folder) for name in s3.get_bucket(BUCKET).keys)


def answer(request):
    current.address = request.environ["RAW_URI"]
    line = f"{request.method} {current.address}"
    with lock:
        if request.path.startswith("/_test/"):
            return Response(json.dumps(control(request.path.removeprefix("/_test/"), json.loads(request.data))))
        fails = False
        if behaviour["every"] and re.search(behaviour["only"], line):
            matched.append(line)
            fails = len(matched) % behaviour["every"] == 0
        how = behaviour["answer"] if fails else None
        requests.append(line + (f" -> {how}" if how else ""))
    time.sleep(behaviour["delay"])
    if how not in (None, "cut"):
        request.get_data()
        return Response("<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>", how)
    with lock:  # Moto's objects are not made for several threads
        if "folders_are_objects" in quirks and request.method == "HEAD" and is_folder(request):
            return Response(headers={"Last-Modified": "Thu, 01 Jan 2026 00:00:00 GMT", "Content-Length": "0"})
        response = Response.from_app(moto, request.environ, buffered=True)
    if how == "cut":
        body = response.get_data()
        response.response = [body[:len(body) // 2]]
    return response


if __name__ == "__main__":
    logging.getLogger("werkzeug").setLevel(logging.WARNING)
    s3.create_bucket(BUCKET, "us-east-1")
    if sys.argv[1:]:
        require_key(*sys.argv[1:])
    run_simple("127.0.0.1", 5000, Request.application(answer), threaded=True)
