"""From 0.2.0, installed by hand, to the package; then its upgrade, removal and purge. Germany and Canada stay with 0.2.0."""

import json
import lzma
import os
import re
import shutil

from machine import check, host, wait_until
from page import CHECKOUT, commands

RELEASED = "0f55eb7c"
MEMBERS = ["fr", "de", "ca"]
FOLDERS = "/etc/comity /var/lib/comity /var/backups/comity"


def test(machines, step):
    step("0.2.0, installed by its manual")
    install_released(machines)
    fr = machines["fr"]
    draft = json.loads(fr.run("comity proposal draft --example >case.yaml; comity -o json proposal draft -f case.yaml"))["id"]

    def serves():
        wait_until("the draft and the list", lambda: fr.run(f"comity proposal show {draft} && comity list status"))

    def typed(heading):
        return "\n".join(fr.run(command.text, with_stderr=True) for command in commands("docs/package.md", heading))

    step("from an installation by hand")
    printed = typed("From an installation by hand")
    check("used instead of the package's" in printed, f"the files of 0.2.0 are not named:\n{printed}")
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
    fr.run("umount comity_*.deb; rm comity_*.deb")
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


def released_file(path):
    return host("git", "-C", CHECKOUT, "show", f"{RELEASED}:{path}")


def install_released(machines):
    data = os.environ.get("COMITY_TEST_DATA", "")
    check(data, "set COMITY_TEST_DATA to the folder with the released programs: see tests/README.md")
    programs = CHECKOUT / data / "released" / RELEASED / "bin"
    check(programs.is_dir(), f"the released programs are not in {programs}")
    for member in MEMBERS:
        machine = machines.new(member)
        home = machine.root / "root"
        (home / "deploy").mkdir()
        (home / "target/release").mkdir(parents=True)
        for program in ["comity", "comity-node"]:
            with lzma.open(programs / f"{program}.xz") as packed, (home / "target/release" / program).open("wb") as file:
                shutil.copyfileobj(packed, file)
            (home / "target/release" / program).chmod(0o755)
        (home / "deploy/comity-node.service").write_text(released_file("deploy/comity-node.service"))
        # The manual sets these paths after the first start, which therefore fails.
        config = released_file("deploy/node.toml").replace('member = "FR"', f'member = "{member.upper()}"')
        config = re.sub(r'(?m)^(data_dir|policy_dir|key_file) = "', r"\g<0>/var/lib/comity/", config)
        (home / "deploy/node.toml").write_text(config)
        machine.run(f"""
            PATH=$PWD/target/release:$PATH
            comity pki init --member {member.upper()} --endpoint node.{member}.example:7443
            comity pki issue --member {member.upper()} --role node --name paris-1
            comity pki issue --member {member.upper()} --role operator --name desk-1
            cp pki/{member}/* .
            cp member.json /media/usb/{member}.json""")
    machines["fr"].run("target/release/comity member genesis /media/usb/??.json --name Test -O /media/usb/genesis.json")
    for member in MEMBERS:
        machines[member].run("cp /media/usb/genesis.json .")
        for command in commands("docs/operation.md", "Install", released_file("docs/operation.md")):
            machines[member].run(command.text)
    files = "--genesis genesis.json --certificate operator-desk-1.pem --key operator-desk-1.key"
    machines["fr"].run(f"comity context add fr --endpoint 127.0.0.1:7444 {files}")
    wait_until("the federation of 0.2.0", lambda: machines["fr"].run("comity list status"))


def later_version(package, later, unpacked):
    host("dpkg-deb", "--raw-extract", package, unpacked)
    control = unpacked / "DEBIAN/control"
    control.write_text(re.sub(r"(?m)^Version: .*", "Version: 9.0.0", control.read_text()))
    host("dpkg-deb", "-Znone", "--build", unpacked, later)
