"""Types the manual's commands as a reader does: with their own values in place of the examples."""

import re

from machine import wait_until
from page import commands
from podman import Podman

PEOPLE = {"admin": "ops-1", "operator": "desk-1", "approver": "desk-2", "policy": "legal-1"}
FEDERATION, APPROVAL = "5d1e-77a0-c3b9-e2f4-861e-83c2-14c3-f466", "A-7K3M9QXT"
PROPOSAL = "FR-P-1AW2KAJC3WHEKR9W"
BACKUP = "comity-FR-20261227T031500Z.tar.age"


class Reader:
    def __init__(self, machines):
        self.machines, self.podman = machines, Podman(machines)
        self.values = {}

    def follow(self, page, heading):
        return "\n".join(self.type(command) for command in commands(page, heading))

    def type(self, command, member=None):
        """With `member`, that member types what the page shows for another."""
        text = command.text
        if member:
            text = re.sub(rf"\b{command.member}\b", member, re.sub(rf"\b{command.member.upper()}\b", member.upper(), text))
        member = member or command.member
        for example, value in self.values.items():
            text = text.replace(example, value)
        if text.startswith("podman "):
            return self.podman.type(self.machines[member], text)
        if command.role and text.startswith("comity "):
            # The recovery pages say to repeat such a command in a node's first minute.
            (printed,) = wait_until(text, lambda: [self.person(member, command.role, text, with_stderr=True)])
        else:
            printed = self.machines[member].run(text, with_stderr=True)
        self._note(printed)
        return printed

    def person(self, member, role, text, **options):
        contexts = f"/media/safe/{member}/people/{PEOPLE[role]}/contexts.toml"
        return self.machines[member].run(text, COMITY_CONFIG=contexts, **options)

    def two_people(self, member, text):
        """The operator requests something, and the approver approves it."""
        self._note(self.person(member, "operator", text, with_stderr=True))
        self.person(member, "approver", f"comity approve show {self.values[APPROVAL]}")
        return self.person(member, "approver", f"comity approve yes {self.values[APPROVAL]}", with_stderr=True)

    def _note(self, printed):
        for example, pattern in [(FEDERATION, r"(?:coalition|federation) +([0-9a-f]{32})"), (APPROVAL, r"\b(A-[0-9A-Z]{8})\b"), (PROPOSAL, r"(FR-P-\w{16})")]:
            if found := re.search(pattern, printed):
                self.values[example] = found[1]
