"""Machines with real systemd: copies of one Debian root, booted by systemd-nspawn, on a network of their own."""

import os
import signal
import subprocess
import time
from pathlib import Path

MEMBERS = ["fr", "de", "ca", "jp", "au"]
PATIENCE_S = 180
COMMAND_TIME_LIMIT_S = 900


class Failed(Exception):
    pass


def check(condition, message):
    if not condition:
        raise Failed(message)


def host(*words, **options):
    """Runs a program outside the machines, and returns its output."""
    words = [str(word) for word in words]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, **options)
    check(done.returncode == 0, f"{' '.join(words)}: exit code {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def wait_until(what, attempt):
    """Returns the first true result of `attempt`, which may also fail."""
    deadline, last = time.monotonic() + PATIENCE_S, ""
    while time.monotonic() < deadline:
        try:
            if result := attempt():
                return result
        except Failed as failure:
            last = f"\n{failure}"
        time.sleep(0.5)
    raise Failed(f"waited {PATIENCE_S} s for {what}{last}")


def address(member):
    return f"192.0.2.{MEMBERS.index(member) + 1}"


def own_cgroups():
    """This process's folders in the hierarchies that systemd manages."""
    paths = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    mounts = [("", ""), ("unified", ""), ("systemd", "name=systemd")]
    folders = [Path("/sys/fs/cgroup", mount, paths[name].lstrip("/")) for mount, name in mounts if name in paths]
    return [folder for folder in folders if (folder / "cgroup.procs").exists()]


class Machine:
    """One member's server. /media/usb is the same on all; /media/safe and /media/backup are the member's, and outlast a machine."""

    count = 0

    def __init__(self, member, base, folder, package):
        Machine.count += 1
        self.member, self.name, self.folder = member, f"{member}-{Machine.count}", folder
        self.base, self.package = base, package
        self.root = folder / self.name / "root"
        self.media = {"usb": folder / "usb", "safe": folder / f"safe-{member}", "backup": folder / f"backup-{member}"}
        self.nspawn, self.pid, self.cgroups = None, None, []

    def boot(self):
        upper, work = self.root.with_name("upper"), self.root.with_name("work")
        for path in [self.root, upper, work, *self.media.values()]:
            path.mkdir(parents=True, exist_ok=True)
        host("mount", "-t", "overlay", "overlay", "-o", f"lowerdir={self.base},upperdir={upper},workdir={work}", self.root)
        names = "".join(f"{address(member)} node.{member}.example\n" for member in MEMBERS)
        (self.root / "etc/hosts").write_text(f"127.0.0.1 localhost {self.name}\n{names}")
        (self.root / "etc/hostname").write_text(self.name)
        (self.root / "etc/machine-id").write_text(os.urandom(16).hex() + "\n")
        (self.root / "etc/apt/apt.conf.d/yes").write_text('APT::Get::Assume-Yes "true";\nAPT::Install-Recommends "false";\n')

        # In one cgroup, the machines' systemds would stop each other's units.
        name = f"comity-{self.name}-{os.urandom(4).hex()}"
        self.cgroups = [folder / name for folder in own_cgroups()]
        for cgroup in self.cgroups:
            cgroup.mkdir()
        words = ["systemd-nspawn", "-D", self.root, "-M", self.name, "--private-network", "--register=no", "--keep-unit"]
        words += ["--console=passive", "--link-journal=no", "--boot", f"--bind-ro={self.package}:/root/{self.package.name}"]
        words += [f"--bind={path}:/media/{name}" for name, path in self.media.items()]
        log = self.root.with_name("nspawn.log")
        with log.open("w") as output:
            self.nspawn = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=output, stderr=output, preexec_fn=self._enter_cgroups)  # noqa: PLW1509 (no threads)
        self.pid = wait_until(f"systemd on {self.name}: see {log}", self._systemd)
        host("ip", "link", "add", "name", self.name, "type", "veth", "peer", "name", "host0", "netns", self.pid)
        host("ip", "link", "set", "dev", self.name, "master", "machines", "up")
        host("nsenter", "-t", self.pid, "-n", "ip", "address", "add", f"{address(self.member)}/24", "dev", "host0")
        # The same for a member's next machine, so that the others reach it at once.
        hardware = f"02:00:00:00:00:{MEMBERS.index(self.member) + 1:02}"
        host("nsenter", "-t", self.pid, "-n", "ip", "link", "set", "dev", "host0", "address", hardware, "up")
        wait_until(f"{self.name} to boot", lambda: self.run("systemctl is-active multi-user.target"))

    def _enter_cgroups(self):
        for cgroup in self.cgroups:
            (cgroup / "cgroup.procs").write_text("0")

    def _systemd(self):
        found = subprocess.run(["pgrep", "-P", str(self.nspawn.pid), "-x", "systemd"], capture_output=True, text=True, check=False)
        return int(found.stdout or 0)

    def attempt(self, command, **variables):
        """Runs a command as root in /root, without a terminal."""
        variables = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", **variables}
        words = ["nsenter", "-t", str(self.pid), "-a", "env", "-i", "-C", "/root", *(f"{k}={v}" for k, v in variables.items())]
        words += ["bash", "-e", "-o", "pipefail", "-c", command]
        return subprocess.run(
            words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=COMMAND_TIME_LIMIT_S, start_new_session=True
        )

    def run(self, command, with_stderr=False, **variables):
        done = self.attempt(command, **variables)
        check(done.returncode == 0, f"{self.member}# {command}\nexit code {done.returncode}\n{done.stdout}{done.stderr}")
        return (done.stdout + done.stderr if with_stderr else done.stdout).strip()

    def outside(self, path):
        """Where a path of this machine is for the test."""
        match Path(path).parts:
            case ("/", "media", medium, *rest):
                return self.media[medium].joinpath(*rest)
        return self.root / path.lstrip("/")

    def node_pid(self):
        """0 if the node does not run."""
        return int(self.run("systemctl show --value -p MainPID comity-node"))

    def switch_off(self):
        """As if the power failed. The journal is saved beside the root."""
        if self.pid:
            self.root.with_name("journal").write_text(self.attempt("journalctl --no-pager").stdout)
            os.kill(self.pid, signal.SIGKILL)
        elif self.nspawn:
            self.nspawn.kill()
        if self.nspawn:
            self.nspawn.wait()
        for cgroup in self.cgroups:
            wait_until(f"{cgroup} to be empty", lambda cgroup=cgroup: remove_cgroup(cgroup))
        self.nspawn, self.pid, self.cgroups = None, None, []


def remove_cgroup(cgroup):
    try:
        for folder, _, _ in os.walk(cgroup, topdown=False):
            os.rmdir(folder)
    except OSError as error:
        raise Failed(error) from error
    return True


class Machines(dict):
    """The machines of one test, by member."""

    def __init__(self, base, folder, package):
        super().__init__()
        self.base, self.folder, self.package = base, folder, package

    def new(self, member, package=None):
        """An empty machine, which replaces the member's present one. It has today's package, unless another is named."""
        if member in self:
            self[member].switch_off()
        self[member] = Machine(member, self.base, self.folder, package or self.package)
        self[member].boot()
        return self[member]

    def switch_off(self):
        for machine in self.values():
            machine.switch_off()
