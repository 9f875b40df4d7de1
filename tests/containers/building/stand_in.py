"""A folder that stands in for Debian's archives. Its packages have a changelog, and hardly anything else."""
import gzip
import hashlib
import io
import tarfile

from waiting import run


def changelog(name, entries):
    """`entries` has the text of each version, the newest first."""
    return "".join(f"{name} ({version}) trixie; urgency=medium\n\n  * {text}\n\n" for version, text in entries.items())


def pack(file, contents):
    """The same contents give the same bytes, because revisions share their upstream archive."""
    with gzip.GzipFile(file, "w", mtime=0) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for name, text in contents.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(text.encode())
            archive.addfile(entry, io.BytesIO(text.encode()))
    return file


def sha256(file):
    return hashlib.sha256(file.read_bytes()).hexdigest()


class StandIn:
    """apt sees only what is `offered`. The other files lie there as in the snapshot archive."""

    def __init__(self, folder, mounted_at):
        self.folder, self.mounted_at = folder, mounted_at
        folder.mkdir()
        (folder / "Packages").touch()
        (folder / "Sources").touch()
        (folder / "stand-in.list").write_text(f"deb [trusted=yes] copy:{mounted_at} ./\n")

    def _offer(self, index, text):
        with open(self.folder / index, "a") as file:
            file.write(text + "\n")

    def source(self, name, entries, offered=True):
        """Debian's patch turns the file `text` from "upstream" into the version."""
        version = next(iter(entries))
        patch = f"--- a/text\n+++ b/text\n@@ -1 +1 @@\n-upstream\n+{version}\n"
        files = [pack(self.folder / f"{name}_{version.partition('-')[0]}.orig.tar.gz", {f"{name}/text": "upstream\n"}),
                 pack(self.folder / f"{name}_{version}.debian.tar.gz", {
                     "debian/changelog": changelog(name, entries), "debian/patches/series": "# a comment\nown\n",
                     "debian/patches/own": patch})]
        if offered:
            sums = "".join(f" {sha256(file)} {file.stat().st_size} {file.name}\n" for file in files)
            self._offer("Sources", f"Package: {name}\nBinary: {name}\nVersion: {version}\nDirectory: .\nChecksums-Sha256:\n{sums}")
        return files

    def package(self, name, entries, offered=True):
        version = next(iter(entries))
        tree, file = self.folder / f"{name}-{version}", self.folder / f"{name}_{version}_all.deb"
        control = f"Package: {name}\nVersion: {version}\nArchitecture: all\nMaintainer: -\nDescription: -\n"
        for path, data in {"DEBIAN/control": control.encode(),
                           f"usr/share/doc/{name}/changelog.Debian.gz": gzip.compress(changelog(name, entries).encode())}.items():
            (tree / path).parent.mkdir(parents=True, exist_ok=True)
            (tree / path).write_bytes(data)
        (tree / "DEBIAN").chmod(0o755)
        run("dpkg-deb", "-Zgzip", "--build", tree, file)
        if offered:
            self._offer("Packages", f"{control}Filename: ./{file.name}\nSize: {file.stat().st_size}\nSHA256: {sha256(file)}\n")
        return [file]

    def entry(self, name, version, files, suite="own"):
        """For docker/sources/tested."""
        rows = "".join(f"  {file.name} {sha256(file)} file:{self.mounted_at}/{file.name}\n" for file in files)
        return f"{name} {version} {suite}\n{rows}"
