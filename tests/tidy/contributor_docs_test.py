"""What the contributors' documents say about the libraries and the linter is true."""
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ARCHITECTURE = (ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8")

# The first part of an included path, and the library's name in ARCHITECTURE.md.
LIBRARIES = {
    "Poco": "Poco", "absl": "Abseil", "boost": "Boost", "grpc": "gRPC", "grpcpp": "gRPC", "iconv": "iconv",
    "jemalloc": "jemalloc", "ldns": "ldns", "lua": "Lua", "lzma": "liblzma", "netlink": "libnl",
    "nghttp2": "nghttp2", "openssl": "OpenSSL", "prometheus": "prometheus-cpp", "re2": "RE2",
    "rocksdb": "RocksDB", "sqlite3": "SQLite", "zmq": "ZeroMQ",
}
OWN_OR_SYSTEM = set("""clusterkit arpa dirent dlfcn elf errno fcntl grp ifaddrs linux locale malloc net netdb netinet
    poll pthread pwd resolv signal spawn stddef stdint stdio stdlib sys termios time unistd wchar""".split())


def included_libraries() -> set[str]:
    sources = (file for directory in ("core", "cli", "clients/cpp", "plugins")
               for file in (ROOT / directory).rglob("*") if file.suffix in (".h", ".hpp", ".cpp"))
    names = {name for file in sources
             for name in re.findall(r"^#include <(\w+)[/.]", file.read_text(encoding="utf-8"), re.M)}
    return names - OWN_OR_SYSTEM


class ContributorDocs(unittest.TestCase):
    def test_the_architecture_has_at_most_200_lines(self) -> None:
        self.assertLessEqual(len(ARCHITECTURE.splitlines()), 200)

    def test_the_architecture_lists_every_library_that_the_product_includes(self) -> None:
        self.assertEqual(included_libraries(), set(LIBRARIES), "update LIBRARIES and ARCHITECTURE.md")
        table = ARCHITECTURE.split("### Libraries")[1].split("###")[0]
        listed = " ".join(re.findall(r"^\| (.*?) \|", table, re.M))
        self.assertEqual([name for name in LIBRARIES.values() if name not in listed], [])

    def test_the_lint_fails_when_git_does_not_know_which_files_are_new(self) -> None:
        with tempfile.TemporaryDirectory() as tree:
            Path(tree, "scripts").mkdir()
            for script in ("check", "new-sources"):
                shutil.copy(ROOT / "scripts" / script, Path(tree, "scripts"))
            result = subprocess.run([Path(tree, "scripts/check"), "--new"], text=True, capture_output=True)
        self.assertEqual(result.returncode, 1)
        self.assertIn("clang-tidy would check no file", result.stderr)


if __name__ == "__main__":
    unittest.main()
