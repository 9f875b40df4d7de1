"""Clients that test_security.py runs in a container of the test's network. usage: stranger.py FUNCTION ADDRESS..."""
import contextlib
import http.client
import json
import socket
import ssl
import sys
import time

PORTS = [5432, 5433, 5434, 8008, 2379, 2380, 7946]
TLS = ssl._create_unverified_context()


def read_patroni(address):
    """Prints the status code and the body of each page."""
    answers = []
    for path in ("/", "/cluster", "/patroni", "/config", "/history", "/metrics"):
        for connection in (http.client.HTTPConnection(address, 8008, timeout=60),
                           http.client.HTTPSConnection(address, 8008, timeout=60, context=TLS)):
            connection.request("GET", path)
            answer = connection.getresponse()
            answers.append([path, answer.status, answer.read().decode()])
    print(json.dumps(answers))


def stay_silent(*addresses):
    """Keeps 200 connections to each port, for 15 minutes at most. Half of those to PostgreSQL ask for TLS first."""
    hello = (8).to_bytes(4, "big") + (80877103).to_bytes(4, "big")
    sockets = {(address, port, number): None for address in addresses for port in PORTS for number in range(200)}
    greeted = set()
    end = time.monotonic() + 900
    while time.monotonic() < end:
        for key, connection in sockets.items():
            address, port, number = key
            if connection:
                try:
                    if number % 2 and port in PORTS[:3] and key not in greeted:
                        connection.send(hello)
                        greeted.add(key)
                    if connection.recv(4096):
                        continue
                except BlockingIOError:
                    continue
                except OSError:
                    pass  # the node has closed it
                connection.close()
                greeted.discard(key)
            sockets[key] = socket.socket()
            sockets[key].setblocking(False)
            sockets[key].connect_ex((address, port))
        print("all are open", flush=True)
        time.sleep(2)


def send_large_bodies(address):
    head = f"POST /mpp HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: {100 << 20}\r\n\r\n".encode()
    for port in PORTS:
        for encrypted in (False, True):
            connection = socket.create_connection((address, port), 3)
            with contextlib.suppress(OSError):  # the node may close the connection, or stop reading
                if encrypted:
                    connection = TLS.wrap_socket(connection)
                connection.sendall(head)
                for _ in range(100):
                    connection.sendall(bytes(1 << 20))
                connection.recv(1)
            connection.close()


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
