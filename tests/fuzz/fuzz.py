#!/usr/bin/env python3
"""Runs one fuzzer that `tests/run weekly -k Fuzz` has built. It starts from the samples, and from what earlier runs kept.

An input that fails is saved as build/fuzz/NAME-crash-HASH. `build/fuzz/bin/NAME_fuzz FILE` plays it again.
"""
import argparse
import json
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SAMPLES = ROOT / "tests/compatibility/samples"


def api() -> list[bytes]:
    rows = [{"name": "orders", "ip": ip} for ip in ("198.18.0.11", "198.18.0.12:16137", "198.18.0.13:16127")]
    specification = {"name": "orders", "instances": 3, "compose": [{"environmentParameters": ["CLUSTER_SECRET=published"]}]}
    answers = [("success", rows), ("success", specification), ("success", {"ip": "198.18.0.11"}), ("error", {"message": "not found"})]
    return [json.dumps({"status": status, "data": data}).encode() for status, data in answers]


def codec() -> list[bytes]:
    return [bytes.fromhex(path.read_text()) for path in sorted(SAMPLES.glob("*/gossip/*.hex"))]


def router() -> list[bytes]:
    answer = b"SDrow\nSkr\0y12345678\nSZI\nw\n"
    prepared = b"Pkpstatement a\x0012345SELECT 1\0\nCB\0a\0\nCE\0\nCS\n"
    move = b"CQ-- fluxpg: next client\0\nChm\0\0\0\x0112345678settings\0\0\0\0\x01x\nCQBEGIN\0\nPkr\0y12345678\nPZI\n"
    return [b"CQSELECT 1\0\n" + answer, prepared + answer, move, b"CP\0SELECT 1\0\nCS\n" + answer + b"CB\0\0\nCS\nx\ntttttttt\ng\n",
            b"CQSELECT 1\0\nSDrow\n*123456789\n", b"\0\0\0\x10\x04\xd2\x16\x2e12345678"]


def settings() -> list[bytes]:
    variables = (b"APP_NAME=orders\nPOSTGRES_SUPERUSER_PASSWORD=a\nPOSTGRES_REPLICATION_PASSWORD=b\nABSENCE_WINDOW=90s\nGOSSIP_PORT=7000\n"
                 b"FLUX_API_URL=http://198.18.0.2/\nTRUSTED_NETWORKS=198.18.0.0/15\nCLUSTER_SECRET=0123456789abcdef,old\nSYNCHRONOUS=off")
    parameters = b"work_mem=8MB, search_path='a,b'\n# a comment\nmax_connections = 200"
    return [variables, parameters, *(path.read_bytes() for path in sorted(SAMPLES.glob("*/settings/*.yml")))]


def state() -> list[bytes]:
    states = [json.loads(path.read_text()) for path in sorted(SAMPLES.glob("*/state/*.json"))]
    return [json.dumps(one | {"app": "orders"}, separators=(",", ":")).encode() for one in states]


def status() -> list[bytes]:
    commands = ["status", "members", "matrix", "decisions", "metrics", "explain node-198-18-0-13", "evictions pause", "found 198.18.0.13",
                "leave", "recover", "recover --rejoin", "recover --app orders-db --although-they-may-live 198.18.0.13"]
    requests = [{"verb": verb, "args": args, "format": form, "width": 80, "color": True}
                for verb, *args in map(str.split, commands) for form in ("text", "json")]
    return [json.dumps(line).encode() for line in (*requests, {"exit": 0, "body": "HEALTHY\n"})]


SEEDS = {seeds.__name__: seeds for seeds in (api, codec, router, settings, state, status)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", choices=SEEDS)
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--build", type=Path, default=ROOT / "build/fuzz")
    options = parser.parse_args()
    program = options.build / "bin" / f"{options.name}_fuzz"
    if not program.exists():
        parser.error(f"{program} is missing: `tests/run weekly -k Fuzz` builds it")
    if options.seconds < 1:
        parser.error("--seconds must be 1 or more")
    corpus = options.build / "corpus" / options.name
    corpus.mkdir(parents=True, exist_ok=True)
    for number, seed in enumerate(SEEDS[options.name]()):
        (corpus / f"seed-{number}").write_bytes(seed)
    limits = [f"-max_total_time={options.seconds}", "-timeout=20", "-rss_limit_mb=2048", "-malloc_limit_mb=64",
              "-max_len=70000"]  # more than the longest gossip frame
    files = [f"-dict={ROOT}/tests/fuzz/words.dict", f"-artifact_prefix={options.build / options.name}-", corpus]
    return subprocess.call([program, *limits, "-print_final_stats=1", *files])


if __name__ == "__main__":
    sys.exit(main())
