"""promtool plays states of a cluster against the alert rules, as Prometheus sees them from the nodes and from fluxpgctl."""
import json
import pathlib
import re
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[5]
RULES = ROOT / "docker/prometheus/alerts.yml"
MINUTES = 90
LAG, SESSIONS, NEWEST = 'member_lag_seconds member="c"', 'sessions state="active"', "backup_newest_timestamp_seconds"
WELL = {"info": 1, "health": 0, "writable": 1, "commits_waiting": 0, "commits_on_one_disk": 0, "failures_survivable": 1, "fast_failover": 1,
        LAG: 0, 'disk_bytes path="/"': 100, 'disk_free_bytes path="/"': 50, SESSIONS: 5, 'sessions state="idle"': 50, "sessions_max": 100,
        "pool_pinned_clients": 59, "pool_pinned_clients_limit": 60,
        "pool_wait_seconds": 0, "transaction_id_age": 1000, NEWEST: f"0+60x{MINUTES}", "backup_interval_seconds": 600, "backup_problems": 0}
FRAIL = {"health": 1, "failures_survivable": 0}
LOST = {"health": 2, "failures_survivable": 0, "writable": 0, "fast_failover": 0, "commits_waiting": 1}

# What each node reports differently, or None if it is silent; then the alerts, each of which fires once.
CASES = {
    "healthy": ([{}, {}, {}], ""),
    "a single node": ([{"failures_survivable": 0, "fast_failover": 0}], ""),
    "a failover at this moment": ([{"writable": f"1x{MINUTES - 1} 0", "health": f"0x{MINUTES - 1} 2"}] * 3, ""),
    "one is dead": ([FRAIL, FRAIL, None], "NodeUnreachable NoFailureSurvivable Degraded"),
    "one is cut off": ([FRAIL, FRAIL, LOST], "NoFailureSurvivable Degraded"),
    "no majority": ([LOST, LOST, None], "MajorityLost NodeUnreachable"),
    "all are dead": ([None] * 3, "ClusterUnreachable"),
    "no primary": ([{"writable": 0}] * 3, "NotWritable"),
    "a port fails": ([{'port_works port="5433"': 0}, {}, {}], "PortFails"),
    "commits wait": ([{"commits_waiting": 1}] * 3, "CommitsWait"),
    "one disk": ([{"commits_on_one_disk": 1}] * 3, "CommitsOnOneDisk"),
    "slow failover": ([{"fast_failover": 0}] * 3, "SlowFailover"),
    "lag": ([{LAG: 61}] * 3, "StandbyLags"),
    "disk": ([{'disk_free_bytes path="/"': 19}, {}, {}], "DiskFills"),
    "sessions": ([{SESSIONS: 41}, {}, {}], "SessionsRunOut"),
    "pool": ([{"pool_wait_seconds": 6}, {}, {}], "PoolWaits"),
    "pinned": ([{"pool_pinned_clients": 60}, {}, {}], "PoolPinned"),
    "no vacuum": ([{"transaction_id_age": 1100000000}] * 3, "TransactionIdsRunOut"),
    "no backup": ([{NEWEST: 0}] * 3, "BackupOld"),
    "a standby has an old report": ([{NEWEST: 0}, {}, {}], ""),
    "the repository is away": ([{"backup_problems": 1}] * 3, "BackupsFail"),
}


def scraped(job, nodes, directly):
    series = {}
    members = {f'member_alive member="{name}"': int(node is not None) for name, node in zip("abc", nodes)}
    for name, node in zip("abc", nodes):
        target = f'job="{job}",instance="{name if directly else "fluxpgctl"}"'
        series[f"up{{{target}}}"] = int(node is not None or not directly)
        values = {} if node is None else {**WELL, **members, **node}
        for key, value in (values if directly else {**values, "up": int(node is not None)}).items():
            metric, _, label = key.partition(" ")
            series[f'fluxpg_{metric}{{{target},by="{name}",{label}}}'] = value
    return [{"series": key, "values": value if isinstance(value, str) else f"{value}x{MINUTES}"} for key, value in series.items()]


@pytest.mark.parametrize("directly", [True, False])
def test_each_cluster_gets_exactly_its_alerts(directly, tmp_path):
    series = [each for case, (nodes, _) in CASES.items() for each in scraped(f"fluxpg {case}", nodes, directly)]
    checks = [{"expr": f'count by (alertname) (ALERTS{{alertstate="firing",job="fluxpg {case}"}})', "eval_time": f"{MINUTES}m",
               "exp_samples": [{"labels": f'{{alertname="Fluxpg{name}"}}', "value": 1} for name in alerts.split()]}
              for case, (_, alerts) in CASES.items()]
    file = tmp_path / "test.yml"
    file.write_text(json.dumps({"rule_files": [str(RULES)],
                                "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": checks}]}))
    subprocess.run(["promtool", "test", "rules", file], check=True)


def test_each_rule_has_a_case_and_uses_metrics_that_exist():
    rules = RULES.read_text()
    assert set(re.findall(r"alert: Fluxpg(\w+)", rules)) == {name for _, alerts in CASES.values() for name in alerts.split()}
    sources = "".join((ROOT / "supervisor" / name).read_text()
                      for name in ("daemon/output/report/metrics.cpp", "daemon/output/metrics/gauges.cpp", "cli/exporter.cpp"))
    assert set(re.findall(r"fluxpg_\w+", rules)) <= set(re.findall(r"fluxpg_\w+", sources))
