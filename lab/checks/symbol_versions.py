#!/usr/bin/python3
"""symbol_versions.py FILE...: these programs, libraries or Debian packages need nothing newer than EL9 has."""

import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

# Any other family is refused: Debian adds some of its own, such as CURL_OPENSSL_4.
NEWEST: dict[str, tuple[int, ...]] = {
    "GLIBC": (2, 34),
    "GLIBCXX": (3, 4, 29),
    "CXXABI": (1, 3, 13),
    "GCC": (7, 0, 0),
    "LIBUDEV": (247,),
    "LIBXML2": (2, 9, 11),
}
# A library whose name differs between distributions, such as libsensors, has to be loaded with dlopen.
LIBRARIES: set[str] = {
    "libc.so.6",
    "libfreeipmi.so.17",
    "libgcc_s.so.1",
    "libipmimonitoring.so.6",
    "libm.so.6",
    "libsqlite3.so.0",
    "libstdc++.so.6",
    "libudev.so.1",
    "libxml2.so.2",
}


def is_available(version: str) -> bool:
    parts = re.fullmatch(r"(\w+)_([\d.]+)", version)
    return parts is not None and tuple(map(int, parts[2].split("."))) <= NEWEST.get(parts[1], ())


def problems(file: Path) -> Iterator[str]:
    text = subprocess.check_output(["objdump", "--private-headers", "--dynamic-syms", file], text=True)
    for library in re.findall(r"^ +NEEDED +(\S+)", text, re.M):
        if library not in LIBRARIES and not library.startswith(("ld-linux-", "libforewarn-")):
            yield f"{file.name} links {library}, which is not known to exist on EL9"
    versions = re.findall(r"^ +0x\w+ 0x\w+ \d+ (\S+)$", text, re.M)
    if not versions:
        yield f"objdump shows no symbol versions in {file.name}"
    for version in sorted(set(versions)):
        if not is_available(version):
            symbols = re.findall(rf"{re.escape(version)}\)? +(\S+)", text)
            yield f"{file.name} needs {version}: {', '.join(symbols)}"


def binaries(file: Path, scratch: Path) -> list[Path]:
    if file.suffix != ".deb":
        return [file]
    tree = scratch / file.name
    subprocess.run(["dpkg-deb", "--extract", file, tree], check=True)
    return [path for path in tree.rglob("*") if path.is_file() and path.read_bytes().startswith(b"\x7fELF")]


def main(names: list[str]) -> int:
    with tempfile.TemporaryDirectory() as scratch:
        files = [file for name in names for file in binaries(Path(name), Path(scratch))]
        if not files:
            sys.exit(__doc__)
        found = [problem for file in files for problem in problems(file)]
    print("\n".join(found) or f"symbol versions: {len(files)} files need nothing newer than EL9 has")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
