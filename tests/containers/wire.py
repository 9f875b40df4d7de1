"""A client that speaks PostgreSQL's protocol itself, so that it can send what libpq will not."""
import base64
import contextlib
import hashlib
import hmac
import secrets
import socket
import ssl
import struct


class Refused(OSError):
    """An error of the server, or the end of the connection."""

    def __init__(self, state, text):
        super().__init__(f"{state} {text}")
        self.state = state


def string(text):
    return (text if isinstance(text, bytes) else text.encode()) + b"\0"


def mac(key, text):
    return hmac.digest(key, text, "sha256")


def message(kind, body=b""):
    return kind + struct.pack("!I", len(body) + 4) + body


class Wire:
    """`answer` is a mechanism, "plain" for the bare password, or "query" for none. Other keywords are start-up parameters."""

    def __init__(self, host, port, password, *, answer="SCRAM-SHA-256", tls=False, version=(3, 0), source="", before_proof=None,
                 timeout=60, **parameters):
        self.address, self.key, self.notices, self.parameters = (host, port), b"", [], {}
        self.socket = socket.create_connection(self.address, timeout, (source, 0))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # as libpq does
        try:
            if tls:
                self.socket.sendall(struct.pack("!II", 8, 80877103))
                assert self.socket.recv(1) == b"S"
                self.socket = ssl._create_unverified_context().wrap_socket(self.socket)
            pairs = b"".join(string(name) + string(value) for name, value in parameters.items() if value is not None)
            self.send(b"", struct.pack("!HH", *version) + pairs + b"\0")
            if self._request() != b"\0\0\0\0":
                self._prove(password, answer, before_proof)
            self.result()
        except BaseException:
            self.socket.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        with contextlib.suppress(OSError):
            self.send(b"X")
        self.socket.close()

    def send(self, kind, body=b""):
        self.socket.sendall(message(kind, body))

    def _read(self, size):
        data = b""
        while len(data) < size:
            try:
                part = self.socket.recv(size - len(data))
            except (ConnectionError, ssl.SSLError):
                part = b""
            if not part:
                raise Refused("closed", "the server has closed the connection")
            data += part
        return data

    def receive(self):
        kind, size = struct.unpack("!cI", self._read(5))
        body = self._read(size - 4)
        if kind == b"S":
            self.parameters.update([body.split(b"\0")[:2]])
        if kind not in b"EN":
            return kind, body
        fields = {field[:1]: field[1:].decode(errors="replace") for field in body.split(b"\0")}
        if kind == b"N":
            self.notices.append(fields[b"M"])
        elif fields[b"S"] != "ERROR":
            raise Refused(fields[b"C"], fields[b"M"])
        return kind, Refused(fields[b"C"], fields[b"M"])

    def _request(self):
        while True:
            kind, body = self.receive()
            if kind == b"R":
                return body

    def _prove(self, password, answer, before_proof):
        if answer == "plain":
            return self.send(b"p", string(password))
        if answer == "query":
            return self.send(b"Q", string("SELECT 1"))
        first = b"n=,r=" + secrets.token_hex(12).encode()
        self.send(b"p", string(answer) + struct.pack("!I", len(first) + 3) + b"n,," + first)
        challenge = self._request()[4:]
        fields = dict(field.split(b"=", 1) for field in challenge.split(b","))
        salt = base64.b64decode(fields[b"s"])
        key = mac(hashlib.pbkdf2_hmac("sha256", password.encode(), salt, int(fields[b"i"])), b"Client Key")
        last = b"c=biws,r=" + fields[b"r"]
        signature = mac(hashlib.sha256(key).digest(), b",".join([first, challenge, last]))
        if before_proof:
            before_proof(salt)
        self.send(b"p", last + b",p=" + base64.b64encode(bytes(a ^ b for a, b in zip(key, signature))))

    def result(self):
        """Reads until the server is ready. Returns the rows, as lists of texts."""
        rows, error = [], None
        while True:
            kind, body = self.receive()
            if kind == b"D":
                rows.append(list(columns(body)))
            elif kind == b"K":
                self.key = body
            elif kind == b"E":
                error = body
            elif kind == b"Z":
                if error:
                    raise error
                return rows

    def begin(self, statement):
        self.send(b"Q", string(statement))

    def sql(self, statement):
        """Returns the first column of the last row, or None."""
        self.begin(statement)
        rows = self.result()
        return rows[-1][0] if rows and rows[-1] else None

    def prepare(self, name, statement):
        self.send(b"P", string(name) + string(statement) + b"\0\0")
        self.send(b"S")
        self.result()

    def execute(self, name):
        self.send(b"B", b"\0" + string(name) + bytes(6))
        self.send(b"E", bytes(5))
        self.send(b"S")
        return self.result()

    def call(self, function):
        """Calls a function without arguments by its oid, as drivers do for large objects."""
        self.send(b"F", struct.pack("!IHHH", function, 0, 0, 0))
        self.result()

    def process_id(self):
        """The one that a driver knows."""
        return struct.unpack("!i", self.key[:4])[0]

    def cancel(self):
        with socket.create_connection(self.address, 60) as other:
            other.sendall(struct.pack("!II", 8 + len(self.key), 80877102) + self.key)
            with contextlib.suppress(ConnectionError):
                other.recv(1)


def columns(row):
    at = 2
    while at < len(row):
        size, = struct.unpack_from("!i", row, at)
        yield None if size < 0 else row[at + 4:at + 4 + size].decode()
        at += 4 + max(size, 0)
