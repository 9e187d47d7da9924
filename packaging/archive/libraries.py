"""Makes installed programs independent of the build machine's shared libraries, except for glibc.

It needs a Debian build machine, binutils and patchelf. A failure raises PackagingError or CalledProcessError.
"""
import os
import re
import shutil
import subprocess
from pathlib import Path

# glibc comes from the system, and the installation already has the C++ runtime.
NOT_COPIED = re.compile(r"ld-linux|lib(c|m|dl|pthread|resolv|rt|stdc\+\+|gcc_s)\.so")
# The system's own copies of these take precedence. They get security updates, and a user's plugin may need a
# newer version of them than the archive has.
FALLBACK = re.compile(r"lib(ssl|crypto|expat|z|zstd|lzma|nghttp2|gssapi_krb5|krb5\w*|k5crypto|com_err|keyutils)\.so")


class PackagingError(Exception):
    pass


def output_of(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, env={**os.environ, "LC_ALL": "C"})


def dependencies_of(file: Path) -> dict[str, Path]:
    listing = output_of("ldd", file)
    if missing := re.search(r"(\S+) => not found", listing):
        raise PackagingError(f"{file.name} needs {missing[1]}, which is not installed")
    return {name: Path(path) for name, path in re.findall(r"(\S+) => (/.*) \(0x", listing)}


def imports_of(file: Path) -> list[tuple[str, str]]:
    """Returns the name and version of each versioned symbol that `file` takes from another library."""
    return re.findall(r" UND (\w+)@([\w.]+)", output_of("readelf", "--dyn-syms", "--wide", file))


def newest_version(files: list[Path], prefix: str) -> str:
    """Returns the highest symbol version, such as 2.34 for GLIBC, that any of `files` needs."""
    versions = {match[1] for file in files for _, version in imports_of(file)
                if (match := re.fullmatch(prefix + r"_([\d.]+)", version))}
    return max(versions, key=lambda version: [int(part) for part in version.split(".")])


def bundle(programs: list[Path], plugins: list[Path], private: Path) -> list[Path]:
    """Copies the libraries to `bundled` and `fallback` below `private`, and returns the original files."""
    system = dependencies_of(programs[0])["libc.so.6"].parent
    libraries: dict[str, Path] = {}
    for file in [*programs, *plugins]:
        libraries.update({name: path for name, path in dependencies_of(file).items() if not NOT_COPIED.match(name)})
    for name, path in libraries.items():
        directory = private / ("fallback" if FALLBACK.match(name) else "bundled")
        directory.mkdir(exist_ok=True)
        shutil.copyfile(path, directory / name)
    for program in programs:
        own = "$ORIGIN/" + os.path.relpath(private, program.parent)
        search = [f"{own}/bundled", f"/usr/lib/{system.name}", "/usr/lib64", "/usr/lib", f"{own}/fallback"]
        # Unlike DT_RUNPATH, DT_RPATH also applies to plugins, which are loaded from a copy elsewhere.
        output_of("patchelf", "--force-rpath", "--set-rpath", ":".join(search), program)
    return list(libraries.values())
