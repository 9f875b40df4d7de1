"""fluxpgd knows a damaged control file by the words of pg_controldata: see supervisor/daemon/probes/diagnosis/data_directory.cpp."""
import pytest

from waiting import run

SCRIPT = """PATH=/usr/lib/postgresql/{}/bin:$PATH; cd /tmp; initdb --no-sync data > /dev/null; cp data/global/pg_control sound
judge() {{ pg_controldata data 2>&1 > /dev/null | tr '\\n' ' '; echo; cp sound data/global/pg_control; }}
write() {{ printf "$2" | dd of=data/global/pg_control bs=1 seek=$1 conv=notrunc status=none; }}
judge; write 40 xxxx; judge; write 8 '\\0\\0x'; judge; truncate -s 200 data/global/pg_control; judge"""


@pytest.mark.parametrize("major", [17, 18])
def test_pg_controldata_names_each_damage(both_majors, major):
    done = run("docker", "run", "--rm", "--no-healthcheck", "--network=none", "--user=postgres", "--env=LANG=C", both_majors,
               "sh", "-ec", SCRIPT.format(major))
    sound, changed, of_no_version, short = done.stdout.splitlines()
    assert sound == ""
    assert "CRC checksum does not match" in changed
    assert "byte ordering mismatch" in of_no_version
    assert 'pg_control": read ' in short
