"""namespaces_test.py [TEST...]: tests that the failover demonstration probes user namespaces before it installs."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from example import ROOT

FAILOVER = "examples/postgres/failover"
# As under Ubuntu's AppArmor profile, this creates the user namespace, but the process has no capabilities in it.
RESTRICTED_UNSHARE = f"""#!/bin/bash
for word; do [[ $word == --map-root-user || $word == --user ]] || words+=("$word"); done
exec {shutil.which("unshare")} --user {shutil.which("unshare")} "${{words[@]}}"
"""


class Probe(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / FAILOVER, self.root / FAILOVER)
        self.add_program("scripts/install-deps", "#!/bin/sh\necho installing; exit 3\n")

    def add_program(self, name, text):
        (self.root / name).parent.mkdir()
        (self.root / name).write_text(text)
        (self.root / name).chmod(0o755)

    def demonstrate(self):
        return subprocess.run([self.root / FAILOVER / "run.sh"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, env={**os.environ, "PATH": f"{self.root}/bin:{os.environ['PATH']}"})

    def test_names_the_remedy_and_installs_nothing_when_capabilities_are_denied(self):
        self.add_program("bin/unshare", RESTRICTED_UNSHARE)
        result = self.demonstrate()
        self.assertEqual(result.returncode, 77, result.stdout)
        self.assertRegex(result.stdout, r"\Askipped: .*kernel.apparmor_restrict_unprivileged_userns=0.*\n\Z")

    def test_installs_when_namespaces_work(self):
        if subprocess.run("unshare --map-root-user --net --pid --fork --mount-proc true".split()).returncode:
            self.skipTest("this machine allows no user namespaces")
        result = self.demonstrate()
        self.assertEqual((result.returncode, result.stdout), (3, "installing\n"))


if __name__ == "__main__":
    unittest.main(verbosity=2)  # This prints the reasons of skipped tests.
