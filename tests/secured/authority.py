"""Certificates with any subject and any dates, by the command openssl."""

import subprocess
import time

DAY = 86400
SETTINGS = """[ca]
default_ca = own
[own]
database = index
rand_serial = yes
new_certs_dir = .
default_md = sha256
unique_subject = no
preserve = yes
policy = any
[any]
commonName = optional
[req]
distinguished_name = any
string_mask = {strings}
"""


class Authority:
    def __init__(self, directory, name="root", begins=-DAY, ends=400 * DAY, parent=None):
        self.folder = directory
        self.name = name
        (directory / "index").touch()
        signer = ["-cert", f"{parent.name}.pem", "-keyfile", f"{parent.name}.key"] if parent else []
        signer = signer or ["-selfsign", "-keyfile", f"{name}.key"]
        self.file, _ = self._sign(name, f"/CN={name}", "basicConstraints = CA:true", begins, ends, signer)

    def issue(self, name, subject=None, begins=-DAY, ends=300 * DAY, hosts="IP:127.0.0.1", strings="utf8only"):
        """The files of certificate and key. `begins` and `ends`: seconds from now."""
        signer = ["-cert", f"{self.name}.pem", "-keyfile", f"{self.name}.key"]
        return self._sign(name, subject or f"/CN={name}", f"subjectAltName = {hosts}", begins, ends, signer, strings)

    def _sign(self, name, subject, extension, begins, ends, signer, strings="utf8only"):
        (self.folder / "settings").write_text(SETTINGS.format(strings=strings))
        (self.folder / "extensions").write_text(extension)
        if not (self.folder / f"{name}.key").exists():
            self._openssl("genpkey", "-algorithm", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", f"{name}.key")
        self._openssl("req", "-config", "settings", "-new", "-utf8", "-key", f"{name}.key", "-subj", subject,
                      "-out", "request")
        first, last = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + one)) for one in (begins, ends))
        self._openssl("ca", "-config", "settings", "-batch", "-notext", *signer, "-in", "request", "-out", "signed",
                      "-extfile", "extensions", "-startdate", first, "-enddate", last)
        (self.folder / "signed").replace(self.folder / f"{name}.pem")
        return str(self.folder / f"{name}.pem"), str(self.folder / f"{name}.key")

    def _openssl(self, *arguments):
        done = subprocess.run(["openssl", *arguments], cwd=self.folder, capture_output=True, text=True)
        if done.returncode != 0:
            raise AssertionError(done.stderr)
