"""From the last release's package to today's, one member after the other; then a further upgrade, removal and purge."""

import json
import re
import shutil

from machine import check, host, wait_until
from page import commands
from reader import Reader

MEMBERS = ["fr", "de", "ca"]
FOLDERS = "/etc/comity /var/lib/comity /var/backups/comity"


def test(machines, step):
    step("the last release, installed by its manual")
    reader = Reader(machines)
    install_released(reader)
    fr = machines["fr"]
    draft = reader.person("fr", "operator", "comity proposal draft --example >case.yaml; comity -o json proposal draft -f case.yaml")
    draft = json.loads(draft)["id"]

    def serves():
        wait_until("the draft and the list", lambda: reader.person("fr", "operator", f"comity proposal show {draft} && comity list status"))

    def typed(heading, machine=fr):
        return "\n".join(machine.run(command.text, with_stderr=True) for command in commands("docs/how-to/manage-package.md", heading))

    step("from the last release's package")
    de = machines["de"]
    before = de.node_pid()
    bring(machines.package, de)
    typed("Upgrade", de)
    check(de.node_pid() not in (0, before), "the node was not restarted")
    check(f"_{de.run('comity-node --version').split()[-1]}_" in machines.package.name, "the package was not upgraded")
    wait_until("the list", lambda: reader.person("de", "operator", "comity list status"))

    step("from an installation by hand")
    fr.run("""
        cp /usr/bin/comity /usr/bin/comity-node /usr/local/bin
        sed s,/usr/bin/,/usr/local/bin/, /lib/systemd/system/comity-node.service >/etc/systemd/system/comity-node.service
        systemctl daemon-reload; systemctl reenable comity-node; systemctl restart comity-node""")
    bring(machines.package, fr)
    printed = typed("From an installation by hand")
    check("used instead of the package's" in printed, f"the files that were installed by hand are not named:\n{printed}")
    serves()
    check(fr.run(f"readlink /proc/{fr.node_pid()}/exe") == "/usr/bin/comity-node", "the old program still runs")
    check(fr.run("command -v comity") == "/usr/bin/comity", "the old command is still found first")
    fr.run("systemd-analyze verify --man=no comity-node.service comity-backup.service comity-backup.timer")
    fr.run("systemd-analyze verify --man=no comity-import.service comity-import.timer")
    fr.run("! systemctl is-enabled --quiet comity-import.timer")
    before = fr.node_pid()
    fr.run("systemctl reload comity-node")
    serves()
    check(fr.node_pid() == before, "the reload ended the node")

    step("an upgrade that would not start")
    fr.run("cp -p /etc/comity/node.toml good.toml; echo 'unknown = 1' >>/etc/comity/node.toml")
    printed = fr.run("apt install --reinstall ./comity_*.deb", with_stderr=True)
    check("was not restarted" in printed and fr.node_pid() == before, f"the node was stopped:\n{printed}")
    fr.run("cp -p good.toml /etc/comity/node.toml")

    step("upgrade")
    fr.run("rm comity_*.deb")
    later_version(machines.package, fr.root / "root/comity_9.0.0_amd64.deb", machines.folder / "unpacked")
    typed("Upgrade")
    check(fr.run("dpkg-query -W -f '${Version}' comity") == "9.0.0", "the package was not upgraded")
    check(fr.node_pid() not in (0, before), "the node was not restarted")
    serves()

    step("remove, and install again")
    typed("Remove")
    check(fr.node_pid() == 0, "the node still runs")
    fr.run("test ! -e /usr/bin/comity-node; apt install ./comity_*.deb")
    serves()

    step("purge")
    fr.run("systemctl enable comity-backup.timer; systemctl stop comity-node; touch /var/backups/comity/a-backup")
    listing = f"find {FOLDERS} -printf '%p %u %g %m\\n' | sort; find {FOLDERS} -type f -exec sha256sum {{}} + | sort"
    kept = fr.run(listing)
    typed("Purge")
    check(fr.run(listing) == kept, "purge changed keys, data or backups")
    left = fr.run("find /etc/systemd /var/lib/systemd /usr -name '*comity*'")
    check(not left, f"purge left:\n{left}")

    step("install and purge without a node")
    empty = machines.new("jp")
    empty.run("apt install ./comity_*.deb; systemctl start comity-node comity-backup")
    check(empty.node_pid() == 0 and not empty.run("systemctl list-units --failed --no-legend 'comity*'"), "a unit ran without a configuration")
    owners = empty.run(f"stat -c '%U:%G %a' {FOLDERS}").splitlines()
    check(owners == ["root:comity 750", "comity:comity 700", "comity:comity 700"], f"{FOLDERS}: {owners}")
    empty.run(f"apt purge comity; for folder in {FOLDERS}; do test ! -e $folder; done")


def install_released(reader):
    """Founds a federation with the package and the manual that tests/system/run has taken from the last release."""
    machines = reader.machines
    released = machines.folder.parent / "released"
    manual = (released / "checkout/docs/install.md").read_text()
    (package,) = released.glob("comity_*.deb")
    for member in MEMBERS:
        machines.new(member, package)
    for heading in ["Install the package", "Found a federation"]:
        for command in commands("docs/install.md", heading, manual):
            for member in [None] if command.text.startswith("comity member genesis") else MEMBERS:
                reader.type(command, member)
    wait_until("the federation of the last release", lambda: reader.person("fr", "operator", "comity list status"))


def bring(package, machine):
    """Makes this the only package in root's folder."""
    machine.run("umount comity_*.deb; rm comity_*.deb")
    shutil.copy(package, machine.root / "root")


def later_version(package, later, unpacked):
    host("dpkg-deb", "--raw-extract", package, unpacked)
    control = unpacked / "DEBIAN/control"
    control.write_text(re.sub(r"(?m)^Version: .*", "Version: 9.0.0", control.read_text()))
    host("dpkg-deb", "-Znone", "--build", unpacked, later)
