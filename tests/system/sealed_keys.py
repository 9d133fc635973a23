"""Keys as systemd credentials and in a token, under the real units: by the manual, and then on a new machine."""

import json

from installation import check_serves, declare_loss, found, new_machine
from machine import check, wait_until
from reader import BACKUP, Reader

SEAL, HSM = "docs/how-to/seal-keys.md", "docs/how-to/use-hsm.md"
SEALED_STORE_KEY = "systemd-creds decrypt --name key_store.key.cred /etc/comity/sealed/store.key.cred -"


def test(machines, step):
    reader = Reader(machines)
    step("found a federation")
    found(reader)
    fr = machines["fr"]
    draft = reader.person("fr", "operator", "comity proposal draft --example >case.yaml; comity -o json proposal draft -f case.yaml")
    draft = json.loads(draft)["id"]

    step("seal the keys")
    old_key = fr.run("tail -n 1 /var/lib/comity/keys/store.key")
    reader.follow(SEAL, "Steps")
    check(old_key not in fr.run(SEALED_STORE_KEY), "the store has its old key")
    check_sealed(reader, draft)
    refused = reader.person("fr", "admin", "! comity node rotate-store-key", with_stderr=True)
    check("comity-node seal --new-store-key" in refused, f"the refusal does not say what to do:\n{refused}")

    step("upgrade, and work while the node is down")
    before = fr.node_pid()
    fr.run("DPKG_MAINTSCRIPT_PACKAGE=comity /var/lib/dpkg/info/comity.postinst configure 0.5.0")
    check(fr.node_pid() not in (0, before), "the upgrade has not restarted the node")
    fr.run("systemctl stop comity-node && comity-node config check && comity-node backup && systemctl start comity-node")
    check(not fr.run("find /run -maxdepth 1 -name 'comity-keys-*'"), "a command has left its keys behind")
    fr.run("comity-node seal --undo")
    check_serves(reader, "fr")
    fr.run("comity-node seal")

    step("move the decision key into a token")
    reader.follow(HSM, "Prepare the token")
    wait_until("the node", lambda: reader.person("fr", "operator", "comity list status"))
    reader.follow(HSM, "Move the key into it")
    fr.run("systemctl restart comity-node")
    check_sealed(reader, draft)
    table(reader)

    step("restore on a new machine, with the token")
    reader.values[BACKUP] = fr.run("cd /var/backups/comity; cp *.age /media/backup/; ls *.age | tail -n 1")
    fr.run("tar -C /var/lib/softhsm/tokens -cf /media/usb/token.tar .")
    new_machine(reader, "fr")
    reader.follow("docs/how-to/recovery/machine.md", "Restore the backup")
    declare_loss(reader, draft)
    fr = machines["fr"]
    check("cannot sign" in fr.run("comity-node status"), "nothing says that the token is missing")
    reader.follow(HSM, "Prepare the token")
    # A node that looks for its key writes into the token's folder, which then cannot be removed.
    fr.run("systemctl stop comity-node")
    fr.run("cd /var/lib/softhsm/tokens && rm -r ./* && tar -xf /media/usb/token.tar")
    fr.run("systemctl start comity-node && comity-node seal")
    wait_until("the node", lambda: reader.person("fr", "operator", "comity list status"))
    table(reader)


def check_sealed(reader, draft):
    fr = reader.machines["fr"]
    plain = fr.run("find /var/lib/comity /etc/comity -name 'signing-*.key' -o -name store.key -o -name '*.pin'")
    check(not plain, f"these are not sealed:\n{plain}")
    wait_until("the record", lambda: reader.person("fr", "operator", f"comity proposal show {draft} && comity list status"))
    fr.run("systemctl start comity-backup.service && comity-node backup verify --keys /media/safe")
    findings = json.loads(wait_until("the doctor to find no fault", lambda: fr.run("comity-node doctor --json")))["findings"]
    wrong = [finding for finding in findings if finding["check"] in ("keys", "permissions") and finding["verdict"] != "ok"]
    check(not wrong, f"the doctor says {wrong}")


def table(reader):
    """Has the decision key sign."""
    reader.two_people("fr", "comity member suspend CA --statement 'A motion that the token signs.'")
    (ballot,) = json.loads(reader.person("de", "operator", "comity -o json ballot list --open"))["ballots"]
    reader.two_people("fr", f"comity ballot withdraw {ballot['id']} --yes")
