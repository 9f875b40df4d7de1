"""What etcd, supervisord and PostgreSQL say about a node. Tests prefer this to the status of fluxpgd."""
import json

from waiting import wait_until

WRITE = "BEGIN; CREATE TABLE probe (); DROP TABLE probe; COMMIT; SELECT true"  # works again if an earlier attempt was only late


def etcd(node, *arguments):
    """Asks until there is an answer, because etcd may be electing a leader."""
    command = ("etcdctl", "--endpoints=http://localhost:2379", "--write-out=json", *arguments)
    return json.loads(wait_until(f"etcdctl {arguments[0]} answers", lambda: node.exec(*command).stdout, quiet=True))


def members(node):
    """Returns {member id: name}, with learners."""
    return {member["ID"]: member.get("name") for member in etcd(node, "member", "list")["members"]}


def voters(node):
    return {member.get("name") for member in etcd(node, "member", "list")["members"] if not member.get("isLearner")}


def names(nodes):
    return {node.name for node in nodes}


def removals(node):
    answer = wait_until("the decisions are listed", lambda: node.ctl_json("decisions"), quiet=True)
    return [decision for decision in answer["decisions"] if decision["kind"] == "remove"]


def pid(node, program):
    """Returns 0 if the program does not run."""
    return int(node.exec("supervisorctl", "pid", program, check=False).stdout)


def says(node, text):
    status = node.status()
    return any(text in sentence for sentence in status["problems"] + [f"{task['what']} {task['waits_for']}" for task in status["doing"]])


def wait_for_write(node, **parameters):
    wait_until(f"a write through {parameters.get('host', node)}", lambda: node.sql(WRITE, timeout=10, **{"port": 5433, **parameters}))


def wait_for_all_rows(writer, nodes):
    writer.stop()
    for node in nodes:
        wait_until(f"{node} has all {len(writer.acknowledged)} acknowledged rows", lambda: writer.missing(node) == [])


def rule_out_expiry(cluster):
    """Lets the leader key live for an hour. A new primary then proves that the key was deleted, however slow the machine is."""
    node = cluster.primary()
    wait_until("Patroni takes the setting", lambda: node.exec("patronictl", "edit-config", "--force", "-s", "ttl=3600"))

    def lives_long():
        keys = etcd(node, "get", f"/service/{node.env['APP_NAME']}/leader").get("kvs", [])
        return any(etcd(node, "lease", "timetolive", f"{key['lease']:x}")["granted-ttl"] == 3600 for key in keys)
    wait_until("the leader key has the long lease", lives_long)
