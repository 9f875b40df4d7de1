"""Puts the nodes of a cluster far apart. It delays packets in user space, because not every kernel has netem."""
import collections
import contextlib
import select
import socket
import struct
import subprocess
import sys
import time

NETLINK_NETFILTER, QUEUE_SUBSYSTEM, QUEUE = 12, 3 << 8, 7
PACKET, VERDICT, CONFIG = 0, 1, 2  # messages
COMMAND, PARAMETERS, PACKET_HEADER, VERDICT_HEADER = 1, 2, 1, 2  # attributes
BIND, COPY_META, ACCEPT = 1, 1, 1
SO_RCVBUFFORCE = 33


def send(link, message, attribute, value):
    body = struct.pack(">BBH", 0, 0, QUEUE) + struct.pack("=HH", 4 + len(value), attribute) + value + bytes(-len(value) % 4)
    link.send(struct.pack("=IHHII", 16 + len(body), QUEUE_SUBSYSTEM | message, 1, 0, 0) + body)


def hold_packets(delay):
    link = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
    link.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 32 << 20)
    send(link, CONFIG, COMMAND, struct.pack(">BxH", BIND, 0))
    send(link, CONFIG, PARAMETERS, struct.pack(">IB", 0, COPY_META))
    held = collections.deque()
    while True:
        while held and held[0][0] <= time.monotonic():
            send(link, VERDICT, VERDICT_HEADER, struct.pack(">I", ACCEPT) + held.popleft()[1])
        if select.select([link], [], [], max(0, held[0][0] - time.monotonic()) if held else None)[0]:
            message = link.recv(8192)
            if struct.unpack_from("=4xH16xH", message) == (QUEUE_SUBSYSTEM | PACKET, PACKET_HEADER):
                held.append((time.monotonic() + delay, message[24:28]))


@contextlib.contextmanager
def apart(nodes, round_trip):
    """A round trip between any two of these running nodes takes so many seconds. The test's own clients are not delayed."""
    with contextlib.ExitStack() as at_end:
        for node in nodes:
            pid = subprocess.check_output(["docker", "inspect", "-f", "{{.State.Pid}}", node.container], text=True).strip()
            inside = ["nsenter", "-t", pid, "-n"]
            holder = at_end.enter_context(subprocess.Popen([*inside, sys.executable, __file__, str(round_trip / 2)]))
            at_end.callback(holder.kill)
            others = ",".join(other.address for other in nodes if other is not node)
            subprocess.check_call([*inside, *f"iptables -A INPUT -s {others} -j NFQUEUE --queue-num {QUEUE} --queue-bypass".split()])
        yield


if __name__ == "__main__":
    hold_packets(float(sys.argv[1]))
