"""make_archive.py BUILD DIRECTORY: packs a build into a relocatable .tar.gz, and writes its checksum beside it.

With SOURCE_DATE_EPOCH set, the same build gives the same bytes.
"""
import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from libraries import PackagingError, bundle, newest_version, output_of

SOURCE = Path(__file__).resolve().parents[2]
PROGRAMS = ("bin/clusterkitd", "bin/clusterkit", "lib/clusterkit/clusterkit-sink", "lib/clusterkit/check-plugin")
HEADER_ONLY_LIBRARIES = (Path("/usr/include/boost/dll.hpp"), Path("/usr/include/zmq.hpp"))
SOURCES_NOTICE = """\
libstdc++ and libgcc_s are those of the GCC that built ClusterKit. Their license is in GPL-3 and gcc-runtime, and their
sources are at https://gcc.gnu.org/releases.html. The other libraries are from Debian, unmodified.

These commands get the sources of Debian's libraries:

"""


def install(build: Path, root: Path) -> None:
    for component in ("node", "development"):
        output_of("cmake", "--install", build, "--prefix", root, "--component", component, "--strip")
    # The C++ libraries link only against the build machine's Poco. Plugins need only the headers.
    for file in [*root.glob("lib/clusterkit/*.a"), *root.glob("lib/cmake/ClusterKit/ClusterKitTargets*")]:
        file.unlink()
    shutil.rmtree(root / "lib/pkgconfig")
    # The manual's commands name the samples as config/....
    shutil.copytree(SOURCE / "config", root / "config", ignore=shutil.ignore_patterns("*.md"))
    (root / "scripts").mkdir()
    for name in ("cluster", "cluster_node.bash"):
        shutil.copy(SOURCE / "scripts" / name, root / "scripts")
    for name in ("clusterkit.service", "sharded-server.conf"):
        unit = (SOURCE / "packaging/debian" / name).read_text()
        (root / "share/clusterkit" / name).write_text(unit.replace("/usr/bin/", "/opt/clusterkit/bin/"))


def add_licenses(files: list[Path], directory: Path) -> None:
    """Copies the license of the Debian package of each file, and lists the sources of those packages."""
    directory.mkdir()
    shutil.copyfile(SOURCE / "LICENSE", directory / "clusterkit")
    shutil.copyfile("/usr/share/doc/libstdc++6/copyright", directory / "gcc-runtime")
    shutil.copyfile("/usr/share/common-licenses/GPL-3", directory / "GPL-3")
    # dpkg knows some files below /usr by their older paths without it.
    patterns = ["*" + str(file.resolve()).removeprefix("/usr") for file in files]
    packages = sorted({line.split(": ")[0] for line in output_of("dpkg-query", "--search", *patterns).splitlines()})
    for package in packages:
        name = package.split(":")[0]
        notice = Path("/usr/share/doc", name, "copyright").read_bytes()
        (directory / name).write_bytes(notice)
        for text in Path("/usr/share/common-licenses").iterdir():
            if bytes(text) in notice:
                shutil.copyfile(text, directory / text.name)
    sources = output_of("dpkg-query", "--show", "--showformat",
                        "${Package}: apt-get source ${source:Package}=${source:Version}\n", *packages)
    (directory / "SOURCES").write_text(SOURCES_NOTICE + sources)


def pack(root: Path, archive: Path) -> None:
    modified = os.environ.get("SOURCE_DATE_EPOCH", str(int(time.time())))
    # A node refuses plugins that others can change, also when root has unpacked them.
    output_of("tar", "--create", "--file", archive, "--use-compress-program", "gzip -9n", "--sort=name", "--owner=0",
              "--group=0", "--mode=u=rwX,go=rX", f"--mtime=@{modified}", "--directory", root.parent, root.name)
    Path(f"{archive}.sha256").write_text(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {archive.name}\n")


def make_archive(build: Path, directory: Path) -> None:
    version = re.findall(r"^CMAKE_PROJECT_VERSION:STATIC=(.*)", (build / "CMakeCache.txt").read_text(), re.M)[0]
    name = f"clusterkit-{version}-linux-{platform.machine()}"
    with tempfile.TemporaryDirectory() as staging:
        root = Path(staging, name)
        install(build, root)
        private = root / "lib/clusterkit"
        programs, plugins = [root / program for program in PROGRAMS], sorted(private.glob("plugins/*.so"))
        add_licenses([*bundle(programs, plugins, private), *HEADER_ONLY_LIBRARIES], root / "licenses")
        loaded = [*programs, *plugins, *private.glob("bundled/*")]
        (root / "README.md").write_text(Path(__file__).with_name("README.md.in").read_text().format(
            version=version, glibc=newest_version(loaded, "GLIBC"),
            fallback_glibc=newest_version([*loaded, *private.glob("fallback/*")], "GLIBC")))
        directory.mkdir(parents=True, exist_ok=True)
        pack(root, directory / f"{name}.tar.gz")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        make_archive(Path(sys.argv[1]), Path(sys.argv[2]))
    except (PackagingError, subprocess.CalledProcessError, OSError) as error:
        sys.exit(f"make_archive.py: {error}")
