"""Runs the examples of docs/reference/drivers.md with the real drivers. Each then inserts orders, and prints their ids."""
import contextlib
import os
import re
import subprocess
import urllib.parse

from applications import APP
from cluster import ROOT
from waiting import run

JARS = ":".join(f"/usr/share/java/{name}.jar" for name in ("postgresql", "HikariCP", "slf4j-api", "slf4j-nop"))
MODULES = ROOT / "build/drivers"
LOOP = """
for n in range(FIRST, FIRST + 9999):
    run({})
    print(n, flush=True)
    time.sleep(0.1)
"""
DJANGO = """
import django
from django.conf import settings
from django.db import models
DATABASES["default"].update(HOST=os.environ["HOST"], PORT=os.environ["PORT"])
settings.configure(DATABASES=DATABASES)
django.setup()
class Order(models.Model):
    item = models.TextField()
    class Meta:
        app_label, db_table = "shop", "orders"
"""
NODE = """
;(async () => { for (let n = FIRST; n < FIRST + 9999; n++) {
  await run((session) => session.query({ name: 'add', text: 'INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', values: [n] }))
  console.log(n)
  await new Promise((done) => setTimeout(done, 100))
} })()
"""
JAVA = """import java.sql.*; import javax.sql.DataSource;
class Example { %s
  public static void main(String[] arguments) throws Exception {
    var pool = new com.zaxxer.hikari.HikariDataSource();
    pool.setJdbcUrl("jdbc:postgresql://" + System.getenv("HOST") + ":" + System.getenv("PORT") + "/appdb?sslmode=require");
    pool.setUsername("app");
    pool.setPassword(System.getenv("POSTGRES_PASSWORD"));
    pool.setAutoCommit(false);
    for (int i = FIRST; i < FIRST + 9999; i++) {
      int n = i;
      run(pool, session -> {
        var insert = session.prepareStatement("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING");
        insert.setInt(1, n);
        return insert.executeUpdate();
      });
      System.out.println(n);
      Thread.sleep(100);
    }
  }
}"""


def programs():
    """Returns {file name: (command, source)}."""
    page = (ROOT / "docs/reference/drivers.md").read_text()
    psycopg, settings, django, alchemy, node, java = re.findall(r"```(?:python|js|java)\n(.*?)```", page, re.DOTALL)
    python, insert = ["/usr/bin/python3"], "'INSERT INTO orders VALUES ({}) ON CONFLICT DO NOTHING'"
    return {"with_psycopg.py": (python, psycopg + LOOP.format(f"lambda c: c.execute({insert.format('%s')}, [n])")),
            "with_django.py": (python, settings + DJANGO + django + LOOP.format("lambda: Order.objects.get_or_create(id=n)")),
            "with_alchemy.py": (python, alchemy + LOOP.format(f"lambda c: c.execute(text({insert.format(':n')}), dict(n=n))")),
            "example.js": (["node"], node + NODE),
            "Example.java": (["java", "-XX:TieredStopAtLevel=1", "-cp", JARS], JAVA % java)}


@contextlib.contextmanager
def running(folder, host, port, attempts):
    """Yields a function that returns the ids of each program, and fails if one has ended."""
    def ids():
        assert [name for name, process in processes.items() if process.poll() is not None] == []
        return {name: [int(line) for line in (folder / f"{name}.out").read_text().split("\n")[:-1]] for name in processes}

    if not (MODULES / "node_modules/pg").exists():
        run("npm", "install", "--no-audit", "--no-fund", "--prefix", MODULES, "pg@8.16.3")
    folder.mkdir()
    url = f"postgresql://app:{urllib.parse.quote(APP['password'])}@{host}:{port}/appdb"
    processes = {}
    with contextlib.ExitStack() as at_end:
        for number, (name, (command, source)) in enumerate(programs().items()):
            source, count = re.subn(r"(attempts? ?=+ ?)60", rf"\g<1>{attempts}", source)
            assert count == 1
            (folder / name).write_text(source.replace("FIRST", str((port * 10 + number) * 10000)))
            env = {**os.environ, "DATABASE_URL": url, "HOST": host, "PORT": str(port),
                   "POSTGRES_PASSWORD": APP["password"], "NODE_PATH": str(MODULES / "node_modules")}
            with open(folder / f"{name}.out", "w") as output:
                processes[name] = at_end.enter_context(subprocess.Popen([*command, name], cwd=folder, env=env, stdout=output))
            at_end.callback(processes[name].kill)
        yield ids
