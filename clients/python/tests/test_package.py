import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent.parent


class PackageTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="clusterkit-python-"))
        self.addCleanup(shutil.rmtree, self.folder)

    def run_python(self, python: Path | str, *words: str) -> str:
        clean = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
        done = subprocess.run([python, *words], cwd=self.folder, env=clean, text=True, capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_installs_into_a_venv_without_network(self) -> None:
        source = shutil.copytree(PACKAGE, self.folder / "source")  # setuptools writes into it
        self.run_python(sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "venv")
        python = self.folder / "venv/bin/python"
        self.run_python(python, "-m", "pip", "install", "--no-index", "--no-build-isolation", str(source))
        installed = Path(
            self.run_python(python, "-c", "import clusterkit; print(clusterkit.__file__)").strip()
        )
        self.assertTrue(installed.is_relative_to(self.folder / "venv"), installed)
        self.assertTrue((installed.parent / "py.typed").exists())
        [metadata] = installed.parent.parent.glob("clusterkit-*.dist-info")
        [license_file] = metadata.rglob("LICENSE")
        self.assertEqual(license_file.read_text(), (PACKAGE.parent.parent / "LICENSE").read_text())
        self.assertIn((PACKAGE / "README.md").read_text(), (metadata / "METADATA").read_text())


if __name__ == "__main__":
    unittest.main()
