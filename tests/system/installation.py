"""The life of a node by the manual: founding, joining, renewal, backup, two recoveries, and the image."""

import json
import re

from machine import check, host, wait_until
from page import commands
from reader import BACKUP, Reader

INSTALL, CONTAINER, DECLARE = "docs/guides/administrator.md", "docs/how-to/run-in-container.md", "docs/how-to/recovery/declare-loss.md"
FOUNDERS = ["fr", "de", "ca"]
NODE_FOLDERS = "/etc/comity /var/lib/comity /var/backups/comity"


def test(machines, step):
    reader = Reader(machines)
    step("found a federation")
    found(reader)
    step("sign in, and share a record")
    sign_in(reader)
    share(reader)
    step("import lists every day")
    daily_import(reader)
    step("join it")
    join(reader)
    step("renew")
    renew(reader)
    step("back up")
    draft = reader.person("fr", "operator", "comity proposal draft --example >case.yaml; comity -o json proposal draft -f case.yaml")
    draft = json.loads(draft)["id"]
    back_up(reader)

    step("recover from the loss of the store")
    reader.follow("docs/how-to/recovery/national-db.md", "Restore the database")
    declare_loss(reader, draft)
    step("recover from the loss of the machine")
    new_machine(reader, "fr")
    reader.follow("docs/how-to/recovery/machine.md", "Restore the backup")
    declare_loss(reader, draft)
    sign_in(reader)
    back_up(reader)

    step("build the image")
    reader.podman.check_ignore_file()
    reader.follow(CONTAINER, "Build the image")
    step("run the image with the folders of an installed node")
    reader.follow(CONTAINER, "With the folders of an installed node")
    wait_until("the node in the container", lambda: reader.person("fr", "operator", f"comity proposal show {draft} && comity list status"))
    step("set up a node in the image")
    set_up_in_image(reader)


def new_machine(reader, member):
    reader.machines.new(member)
    for command in commands(INSTALL, "Install the package"):
        reader.type(command, member)


def found(reader):
    for member in FOUNDERS:
        new_machine(reader, member)
    typed = commands(INSTALL, "Found a coalition")
    as_root = commands(INSTALL, "Install the package") + typed + commands(INSTALL, "Let people sign in")
    check(len(as_root) <= 6, "it takes more than six commands until a lawyer can sign in")
    for command in typed:
        for member in [None] if command.text.startswith("comity member genesis") else FOUNDERS:
            reader.type(command, member)
    for member in FOUNDERS:
        check_serves(reader, member)

    fr = reader.machines["fr"]
    listing = "find /etc/comity /var/lib/comity/keys /media/safe -type f -exec sha256sum {} + | sort"
    before = (fr.run(listing), fr.node_pid())
    reader.type(typed[-1])
    check((fr.run(listing), fr.node_pid()) == before, "a second setup changed a file or restarted the node")


def sign_in(reader):
    """The lawyer's browser has only what the administrator hands over."""
    fr = reader.machines["fr"]
    password = reader.follow(INSTALL, "Let people sign in")
    words = ["nsenter", "-t", fr.pid, "-n", "curl", "--silent", "--show-error", "--fail", "--noproxy", "*"]
    words += ["--resolve", "comity.fr.example:8443:127.0.0.1", "--cacert", fr.outside("/media/usb/console-ca.pem")]
    words += ["--cert-type", "P12", "--cert", fr.outside("/media/usb/operator-desk-1.p12"), "--pass", password]
    page = host(*words, "https://comity.fr.example:8443/")
    check("desk-1" in page and "Your work" in page, f"this is not the lawyer's start page:\n{page}")


def share(reader):
    policies = json.loads(reader.person("fr", "policy", "comity -o json policy list"))["policies"]
    check(not policies, f"the setup has installed policies: {policies}")
    # Its last command is repeated until Germany has the record.
    reader.follow("docs/how-to/test-first-share.md", "Steps")


def daily_import(reader):
    """The doctor notices a job that cannot call the node, and its fix works."""
    fr = reader.machines["fr"]
    person = "<INDIVIDUAL><REFERENCE_NUMBER>1</REFERENCE_NUMBER><FIRST_NAME>Mira ORLANTE</FIRST_NAME></INDIVIDUAL>"
    fr.run(f"""mkdir /srv/comity-lists && cd /srv/comity-lists && echo 'un-xml un.xml' >lists.txt
        echo '<CONSOLIDATED_LIST><INDIVIDUALS>{person}</INDIVIDUALS><ENTITIES/></CONSOLIDATED_LIST>' >un.xml""")
    # In one shell, because the first command changes its folder.
    fr.run("\n".join(command.text for command in commands("docs/how-to/import-daily.md", "Switch the timer on")))

    def job():
        findings = json.loads(fr.attempt("comity-node doctor --json").stdout)["findings"]
        (found,) = [finding for finding in findings if finding["check"] == "job"]
        return found

    check(job()["verdict"] == "ok", f"the job works, but the doctor says {job()}")
    fr.run("cp /media/usb/de.json /var/lib/comity-import/member.json")
    check(job()["verdict"] == "warning", f"the job does not know the authority, but the doctor says {job()}")
    fr.run(job()["fix"].replace("KEYS_FOLDER", "/media/safe"))
    check(job()["verdict"] == "ok", f"the fix has not worked: {job()}")


def join(reader):
    new_machine(reader, "jp")
    reader.person("fr", "admin", "comity member invite -O /media/usb/invite.json")
    reader.follow(INSTALL, "Join a coalition")
    admit(reader, "JP", "/media/usb/jp.json", ["fr", "de"])
    check_serves(reader, "jp")


def admit(reader, code, file, voters):
    tabled = reader.two_people("fr", f"comity member admit {file} --statement '{code} has applied.'")
    ballot = re.search(r"ballot ([0-9a-f]{64})", tabled)
    check(ballot, f"no ballot was tabled:\n{tabled}")
    for member in voters:
        wait_until("the ballot", lambda member=member: reader.person(member, "operator", f"comity ballot show {ballot[1]}"))
        reader.two_people(member, f"comity ballot vote {ballot[1]} yes")


def check_serves(reader, member):
    """The node serves from the layout of the manual, and has no key that belongs elsewhere."""
    machine = reader.machines[member]
    wait_until(f"the node of {member}", lambda: reader.person(member, "operator", "comity list status"))
    machine.run("systemctl is-enabled --quiet comity-node && systemctl is-active --quiet comity-backup.timer")
    wrong = machine.run(f"""
        find /etc/comity ! -user root -o ! -group comity ! -name sealed -o -name '*.key'
        find /var/lib/comity /var/backups/comity ! -user comity
        find {NODE_FOLDERS} /media/safe -name '*.key' -perm /077""")
    check(not wrong, f"{member}: in the wrong place, or with the wrong owner or mode:\n{wrong}")
    keys = sorted(machine.run(f"find {NODE_FOLDERS} -name '*.key' -printf '%f\\n'").split())
    check(keys == ["node.key", "server-console.key", "signing-decision.key", "signing-node.key", "store.key"], f"{member}: the node has the keys {keys}")


def renew(reader):
    fr = reader.machines["fr"]

    def valid_until():
        return re.search(r"valid until (\S+)", fr.run("comity-node status"))[1]

    before = (valid_until(), fr.node_pid())
    for command in commands(INSTALL, "Renew certificates"):
        reader.type(command)
        # Nothing is due yet.
        fr.run(f"{command.text} --all")
    wait_until("the new certificate", lambda: valid_until() > before[0])
    check(fr.node_pid() == before[1], "the renewal restarted the node")
    fr.run("systemctl restart comity-node")
    check_serves(reader, "fr")


def back_up(reader):
    fr = reader.machines["fr"]
    # What the timer starts. This also waits for the backup that the setup began.
    fr.run("systemctl start comity-backup.service && comity-node backup verify --keys /media/safe")
    reader.follow(INSTALL, "Copy and rehearse a backup")
    reader.values[BACKUP] = fr.run("cd /var/backups/comity; cp *.age /media/backup/; ls *.age | tail -n 1")
    check_serves(reader, "fr")
    wait_until("the doctor to find no fault", lambda: fr.run("comity-node doctor"))


def declare_loss(reader, draft):
    fr = reader.machines["fr"]
    wait_until("the node to be behind", lambda: json.loads(fr.run("comity-node status --json"))["standing"] == "behind")
    shown = fr.attempt(f"comity proposal show {draft}", COMITY_CONFIG="/media/safe/fr/people/desk-1/contexts.toml")
    check(shown.returncode != 0, "the node serves before the loss is declared")
    reader.follow(DECLARE, "Declare the loss")
    reader.follow(DECLARE, "Confirm the people and the policies")
    reader.follow(DECLARE, "Check the node")
    check_serves(reader, "fr")
    reader.person("fr", "operator", f"comity proposal show {draft}")


def set_up_in_image(reader):
    """Australia does what the page shows for Japan, on a machine without the package."""
    machine = reader.machines.new("au")
    reader.person("de", "admin", "comity member invite -O /media/usb/invite.json --force")

    def follow(heading):
        for command in commands(CONTAINER, heading):
            command.member = "jp"
            reader.type(command, "au")

    follow("Set up a node")
    follow("Run the node")
    machine.run("cp /media/safe/comity/au/member.json /media/usb/au.json")
    admit(reader, "AU", "/media/usb/au.json", FOUNDERS)
    status = "podman exec node comity-node status --json"
    wait_until("the node of au", lambda: json.loads(reader.podman.type(machine, status))["standing"] == "serving")
    follow("Back up")
    machine.run("ls /srv/comity/backups/*.age")
