"""Runs the tests. tests/system/run starts it in namespaces of its own: main.py DEBIAN_ROOT WORK_FOLDER [TEST...]"""

import importlib
import os
import signal
import sys
import time
from pathlib import Path

from machine import Failed, Machines, check, host

TESTS = ["installation", "upgrade", "sealed_keys"]


def main(base, work, *names):
    check(os.getpid() == 1, "start this with tests/system/run")
    check(set(names) <= set(TESTS), f"the tests are: {' '.join(TESTS)}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    os.umask(0o022)
    # nspawn keeps its locks and mounts in /run.
    host("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
    host("ip", "link", "add", "name", "machines", "up", "type", "bridge")
    (package,) = Path(work, "packages").glob("comity_*.deb")
    began = time.monotonic()
    for name in names or TESTS:
        machines = Machines(Path(base), Path(work, name), package)
        try:
            importlib.import_module(name).test(machines, lambda step, name=name: print(f"{name}: {step} ({time.monotonic() - began:.0f} s)", flush=True))
        except Failed as failure:
            raise Failed(f"{failure}\nThe machines' files and journals are in {machines.folder}") from failure
        finally:
            machines.switch_off()
    print(f"passed ({time.monotonic() - began:.0f} s)")


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except Failed as failure:
        sys.exit(f"FAILED: {failure}")
