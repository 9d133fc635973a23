"""Carries out the manual's `podman` commands with buildah, which needs no container runtime and no registry."""

import argparse
import gzip
import json
import shutil
import subprocess

from machine import MEMBERS, address, check, host, wait_until
from page import CHECKOUT


def run_options():
    parser = argparse.ArgumentParser("podman run")
    parser.add_argument("-v", action="append", default=[])
    parser.add_argument("-d", action="store_true")
    parser.add_argument("--network", choices=["host"], required=True)
    for option in ["--name", "--user", "--cap-drop"]:
        parser.add_argument(option)
    # buildah has nothing like these.
    for option in ["--restart", "--stop-timeout"]:
        parser.add_argument(option)
    for option in ["--rm", "-i", "-t", "--read-only"]:
        parser.add_argument(option, action="store_true")
    parser.add_argument("image")
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    return parser


class Podman:
    def __init__(self, machines):
        self.machines, self.folder = machines, machines.folder / "containers"
        self.folder.mkdir(parents=True)
        self.buildah = ["buildah", "--root", self.folder / "storage", "--runroot", self.folder / "run", "--storage-driver", "vfs"]
        # For each container by its machine and name: how to run a command in it.
        self.running = {}
        # buildah keeps a cache in /var/lib/containers, whatever its options say.
        host("mount", "-t", "tmpfs", "tmpfs", "/var/lib")

    def type(self, machine, text):
        # The machine's shell expands the words.
        words = machine.run(f"podman() {{ printf '%s\\0' \"$@\"; }}; {text}").split("\0")[:-1]
        return {"build": self._build, "run": self._run, "exec": self._exec}[words[0]](machine, words[1:])

    def _image_of(self, name, folder, path):
        container = host(*self.buildah, "from", "scratch").strip()
        host(*self.buildah, "copy", container, folder, path)
        host(*self.buildah, "commit", "--rm", container, name)

    def _build(self, _machine, words):
        unpacked = self.folder / "package"
        host("dpkg-deb", "--extract", self.machines.package, unpacked)
        notices = gzip.decompress((unpacked / "usr/share/doc/comity/third-party-licences.gz").read_bytes())
        (unpacked / "usr/bin/third-party-licences").write_bytes(notices)
        self._image_of("test-programs", unpacked / "usr/bin", "/out")
        self._image_of("test-base", self.machines.base, "/")
        images = ["--build-arg=BASE=localhost/test-base", "--build-arg=PROGRAMS=localhost/test-programs"]
        return host(*self.buildah, "bud", "--isolation=chroot", "--pull-never", *images, *words, cwd=CHECKOUT)

    def _run(self, machine, words):
        options = run_options().parse_args(words)
        config = json.loads(host(*self.buildah, "inspect", "--type=image", options.image))["OCIv1"]["config"]
        inside = ["nsenter", "-t", str(machine.pid), "-n", *self.buildah, "run", "--isolation=chroot", "--network=host"]
        for volume in options.v:
            source, target = volume.split(":", 1)
            inside.append(f"--volume={machine.outside(source)}:{target}")
        inside += [f"--{name}={value}" for name, value in [("user", options.user), ("cap-drop", options.cap_drop)] if value]
        # podman on the machine would copy these from its /etc/hosts.
        names = [f"--add-host=node.{member}.example:{address(member)}" for member in MEMBERS]
        inside += [host(*self.buildah, "from", "--pull-never", *names, options.image).strip(), "--"]
        command = inside + config["Entrypoint"] + (options.arguments or config["Cmd"])
        if not options.d:
            return host(*command)
        with machine.root.with_name("container.log").open("w") as log:
            # It ends with the test's namespace.
            subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.running[machine.name, options.name] = inside
        return wait_until("the node in the container", lambda: host(*inside, "comity-node", "status"))

    def _exec(self, machine, words):
        return host(*self.running[machine.name, words[0]], *words[1:])

    def check_ignore_file(self):
        context = self.folder / "context"
        kept = ["Cargo.lock", ".cargo/config.toml", "deploy/build-release", "node/bin/src/lib.rs"]
        for name in [*kept, "target/a", ".git/config", "pki/fr/ca.pem", "deploy/node.key", "node/data/national.db", "cli/import/fuzz/target/a"]:
            (context / name).parent.mkdir(parents=True, exist_ok=True)
            (context / name).touch()
        shutil.copy(CHECKOUT / ".containerignore", context)
        (context / "Containerfile").write_text("FROM scratch\nCOPY . /\n")
        host(*self.buildah, "bud", "--isolation=chroot", "-t", "test-context", context)
        root = host(*self.buildah, "mount", host(*self.buildah, "from", "test-context").strip()).strip()
        found = host("find", root, "-type", "f", "-printf", "%P\n").split()
        check(sorted(found) == sorted(kept), f".containerignore lets these into the build: {found}")
