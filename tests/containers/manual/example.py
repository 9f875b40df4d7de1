"""Runs the example as its page says."""
import os
import random

from reader import Reader, blocks
from waiting import run


def run_example(source, image, folder):
    """`source` stands for the package's folder of the example."""
    reader = Reader()
    start, kill, remove = blocks("start/example", "With Compose", {"/usr/share/fluxpg/example": source})
    network = folder / "network.yml"
    network.write_text(f"networks: {{default: {{ipam: {{config: [subnet: 198.18.{random.randrange(32, 64)}.0/24]}}}}}}")
    shell = (f"export FLUXPG_IMAGE={image} COMPOSE_PROJECT_NAME=fluxpg-test-example-{os.getpid()} no_proxy=127.0.0.1\n"
             f"export COMPOSE_FILE=docker-compose.yml:{network}\n"
             'command -v docker-compose > /dev/null || docker-compose() { docker compose "$@"; }')
    try:
        said = [reader.here(folder, start, shell, timeout=900), reader.here(folder / "visits", kill, shell)]
        reader.here(folder / "visits", remove, shell)
    finally:
        run("bash", "-c", f"{shell}\ndocker-compose down --volumes --timeout 1 --rmi local", cwd=folder / "visits", check=False)
    assert "visitor 1." in said[0] and "visitor 2." in said[1]
    reader.finish()
