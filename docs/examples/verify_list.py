"""Verifies a published list of comity from the genesis alone. Written from docs/spec/proof.md; uses nothing of comity's.

    python3 verify_list.py FOLDER genesis.json [SIZE:ROOT]

SIZE:ROOT is a position of this list that you verified earlier, or compared with a second member. Its voters then take the place of the
founders as the known voters. So do those of a starting point in genesis.json.start, outside FOLDER. If that is newer than
SIZE:ROOT, enough voters of both positions must have cosigned.

Needs Python 3.10, and the packages `cryptography` and `anyascii` 0.3.3.
Exit code 0: the folder is what the members agreed on. 1: it is not, and the last
line says why.
"""

import base64
import copy
import hashlib
import json
import re
import sys
from pathlib import Path

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

import published_files

KINDS = "list amend delist merge admit suspend expel replace_keys change_rule raise_version".split()
ANNULLING = published_files.ANNULLING
CHANGING_KEYS = ("decision_key", "node_key")
RULES_VERSION = 4


class Unproven(Exception):
    """A check failed."""


def need(holds, problem):
    if not holds:
        raise Unproven(problem)


# JSON, hashes and signatures


def read_json(text):
    """I-JSON: no name twice in one object, no fraction, no integer beyond 2^53 - 1."""

    def members(pairs):
        need(len(dict(pairs)) == len(pairs), "a name appears twice in one object")
        return dict(pairs)

    def integer(digits):
        need(abs(int(digits)) < 2**53, f"{digits} is beyond 2^53 - 1")
        return int(digits)

    def fraction(digits):
        raise Unproven(f"{digits} is not an integer")

    try:
        return json.loads(text, object_pairs_hook=members, parse_int=integer, parse_float=fraction)
    except ValueError as error:
        raise Unproven(f"not JSON: {error}") from error


def compact(value):
    """The one text of a document: no spaces, nothing escaped that need not be."""
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def sha256(*pieces):
    return hashlib.sha256(b"".join(pieces)).digest()


def leaf_hash(data):
    return sha256(b"\0", data)


def tree_hash(leaves):
    """The root over leaf hashes. RFC 9162, 2.1.1."""
    if not leaves:
        return sha256()
    complete = []  # Complete subtrees from the left, each smaller than the one before: (leaves, hash).
    for leaf in leaves:
        size = 1
        while complete and complete[-1][0] == size:
            leaf = sha256(b"\1", complete.pop()[1], leaf)
            size *= 2
        complete.append((size, leaf))
    _, root = complete.pop()
    while complete:
        root = sha256(b"\1", complete.pop()[1], root)
    return root


def is_signed(key, message, signature):
    try:
        Ed25519PublicKey.from_public_bytes(bytes.fromhex(key)).verify(signature, message)
        return True
    except (InvalidSignature, ValueError):
        return False


def from_base64(text):
    try:
        return base64.b64decode(text, validate=True)
    except ValueError as error:
        raise Unproven(f"not base64: {error}") from error


class Command:
    """A signed command: a DSSE envelope in its one text form, with one signature."""

    def __init__(self, text, federation):
        envelope = read_json(text)
        try:
            [signature] = envelope["signatures"]
            kind, payload = envelope["payloadType"], from_base64(envelope["payload"])
            self.keyid, self.signature = signature["keyid"], from_base64(signature["sig"])
        except (KeyError, TypeError, ValueError) as error:
            raise Unproven("not an envelope with one signature") from error
        only = {"payloadType": kind, "payload": envelope["payload"], "signatures": [{"keyid": self.keyid, "sig": signature["sig"]}]}
        need(compact(only) == text, "the envelope is not in its one text form")
        name = re.fullmatch(r"application/vnd\.comity\.list\.([a-z-]+)\.v1\+json", kind)
        need(name, f"{kind} is not a command")
        self.name, self.body = name[1], read_json(payload)
        self.leaf_hash, self.payload_hash = leaf_hash(text.encode()).hex(), sha256(payload).hex()
        self.message = b"DSSEv1 %d %s %d %s" % (len(kind.encode()), kind.encode(), len(payload), payload)
        need(self.body["federation"] == federation, "a command of another federation")

    def is_signed_with(self, keys):
        named = [key for key in keys if sha256(bytes.fromhex(key))[:8].hex() == self.keyid]
        return any(is_signed(key, self.message, self.signature) for key in named)


# The members, as the publications tell them


class Roster:
    def __init__(self, genesis):
        self.rules = {kind: [genesis["rules"][kind]] for kind in KINDS}
        self.reverse_silence_days = genesis["rules"]["reverse_silence_days"]
        self.rows, self.status, self.decision_keys, self.revoked = {}, {}, {}, set()
        self.keys, self.revoked_decision_keys = set(), set()
        for member in genesis["members"]:
            self.put(published(member))
        self.electorates = [self.voting()]

    def put(self, row):
        self.rows[row["member"]] = row
        self.status[row["member"]] = "active"
        self.keys |= {(row["member"], row[key]) for key in CHANGING_KEYS}
        self.decision_keys.setdefault(row["member"], []).append(row["decision_key"])

    def voting(self):
        return {member for member, row in self.rows.items() if row["voting"] and self.status[member] == "active"}

    def follow(self, event, about):
        if event == "admitted":
            self.put(about["member"])
            self.revoked.discard(about["member"]["member"])
        elif event in ("keys_replaced", "keys_rotated", "node_replaced"):
            row = about["member"]
            member = row["member"]
            status, before = self.status[member], self.rows[member]
            self.put(row)
            self.status[member] = status
            if before["node_key"] != row["node_key"]:
                self.revoked.discard(member)
        elif event == "contact_changed":
            self.rows[about["member"]] = {**self.rows[about["member"]], "contact": about["contact"]}
        elif event in ("suspended", "readmitted", "expelled"):
            self.status[about["member"]] = "active" if event == "readmitted" else event
        elif event == "keys_revoked":
            if about["node"]:
                self.revoked.add(about["member"])
            if about["decision"]:
                self.revoked_decision_keys.add(self.rows[about["member"]]["decision_key"])
        elif event == "rule_changed":
            self.rules[about["kind"]].append(about["rule"])
        if self.electorates[-1] != self.voting():
            self.electorates.append(self.voting())

    def had_electorate(self, electorate, excluded):
        """The voters of some time, without those that left since and without the one that it is about."""
        stayed = None
        for voters in reversed(self.electorates):
            stayed = voters if stayed is None else stayed & voters
            if stayed - {excluded} == set(electorate):
                return len(set(electorate)) == len(electorate)
        return False


class KnownVoters:
    """The voters that the reader knows, and which of them still have keys that they chose themselves."""

    def __init__(self, roster: Roster, position: int) -> None:
        self.position = position
        self.voters: set[str] = roster.voting()
        self.with_own_keys: set[str] = roster.voting()

    def follow(self, roster: Roster, event: str, about: dict, evidence: list[str], federation: str) -> None:
        """To be called before the roster follows the publication."""
        if event not in ("admitted", "keys_replaced", "keys_rotated", "node_replaced"):
            return
        row = about["member"]
        is_own = event in ("keys_rotated", "node_replaced")
        if is_own:
            before = roster.rows[row["member"]]
            is_own = all(row[key] == before[key] or (row["member"], row[key]) not in roster.keys for key in CHANGING_KEYS)
        if is_own and event == "keys_rotated":
            is_own = Command(evidence[0], federation).is_signed_with({before["decision_key"]} - roster.revoked_decision_keys)
        if not is_own:
            self.with_own_keys.discard(row["member"])

    def check(self, cosigners: dict[str, int], what: str) -> int:
        """Returns how many of them cosigned, if they are enough."""
        found, needed = len(self.with_own_keys & cosigners.keys()), max(len(self.voters) // 3 + 1, min(len(self.voters), 2))
        advice = "ask a second member for its digest, and give that as SIZE:ROOT"
        need(found >= needed, f"{found} of the {len(self.voters)} trusted members countersigned {what}, {needed} are needed: {advice}")
        return found


def published(row):
    """A member's row as far as it is published."""
    names = "member trust_domain voting decision_key node_key recovery_key".split()
    return {name: row[name] for name in names + ["contact"] if name in names or name in row}


# The evidence of one publication


def check_own(roster, federation, event, about, consent, publication):
    """What one member did on its own authority."""
    need(len(publication["evidence"]) == 1, "a member that acts alone signs one command")
    need("text" not in publication, "a publication without a ballot has a text")
    command = evidence(roster, federation, publication["evidence"][0], consent)
    body, name = command.body, command.name
    if event == "measure_attached":
        says_so = name == "attach-measure" and (body["entry"], body["measure"]) == (about["entry"], about["measure"])
    elif event == "measure_ended":
        says_so = name == "end-measure" and all(body[field] == about[field] for field in ("entry", "measure", "ended"))
    elif event == "reviewed":
        says_so = name == "review" and body["entry"] == about["entry"]
    elif event == "keys_revoked":
        says_so = name == "revoke-keys" and all(body[field] == about[field] for field in ("member", "decision", "node"))
    elif event == "keys_rotated":
        changed = {key: body[key] for key in ("decision_key", "node_key") if key in body}
        says_so = name == "rotate-keys" and {**roster.rows[body["member"]], **changed} == about["member"]
    elif event == "node_replaced":
        changed = {key: body[key] for key in ("decision_key", "node_key") if key in body}
        says_so = name == "replace-node" and {**roster.rows[body["member"]], **changed} == about["member"]
    elif event == "contact_changed":
        says_so = name == "change-contact" and all(body[field] == about[field] for field in ("member", "contact"))
    else:
        says_so = False
    need(says_so, f"the command of {consent['member']} does not say so")


def evidence(roster, federation, text, consent):
    """A member's command: with a key of its own, and the one that the leaf names."""
    command, member = Command(text, federation), consent["member"]
    need(command.body["member"] == member, f"a command of {command.body['member']} is given as that of {member}")
    if command.name in ("revoke-keys", "replace-node"):
        keys = [roster.rows[member]["recovery_key"]] if member in roster.rows else []
    else:
        keys = roster.decision_keys.get(member, [])
    need(command.is_signed_with(keys), f"the command of {member} is not signed with a key of its own")
    need(command.leaf_hash == consent["command"], f"the command of {member} is not the one that was published")
    return command


def check_decided(roster, agreed, federation, event, about, decided, publication, is_agreed):
    """What the members decided by a ballot."""
    consents, silent = decided["consents"], decided.get("silent", [])
    commands = publication["evidence"]
    need(len(commands) == 1 + len(consents) + len(silent), "a command is missing, or one too many")
    table = Command(commands[0], federation)
    need(table.name == "table" and table.payload_hash == decided["ballot"], "it was not tabled by the command that it names")
    proposer = table.body["member"]
    need((proposer, table.body["public_part"]) == (decided["proposer"], decided["public_part"]), "another text or proposer")
    need(table.is_signed_with(roster.decision_keys.get(proposer, [])), f"the tabling is not signed by {proposer}")
    [(motion, of)] = table.body["motion"].items()
    need(proposes(roster, motion, of, event, about), f"it was tabled to {motion}, which is not what is published")
    needed = max(table.body["text_version"], 3) if "text_version" in table.body else 1
    need(needed <= decided.get("rules_version", 1), "its rules did not know such a text")
    if is_agreed:
        check_text(publication.get("text"), decided, is_about_subject(event, about))

    for text, consent in zip(commands[1:], consents):
        vote = evidence(roster, federation, text, consent)
        is_yes = vote.name == "vote" and vote.body["choice"] == "yes" and vote.body["ballot"] == decided["ballot"]
        need(is_yes, f"the vote of {consent['member']} is not a consent to this")
    for text, consent in zip(commands[1 + len(consents) :], silent):
        notice = evidence(roster, federation, text, consent)
        acknowledges = {
            "table": notice.payload_hash == decided["ballot"],
            "acknowledge": notice.body.get("ballot") == decided["ballot"],
            "hold": notice.body.get("ballot") == decided["ballot"],
            "vote": notice.body.get("ballot") == decided["ballot"] and notice.body.get("choice") != "no",
        }
        need(acknowledges.get(notice.name), f"the command of {consent['member']} does not show that it acknowledged the ballot")
    said_yes, said_nothing = {c["member"] for c in consents}, {c["member"] for c in silent}
    need(len(said_yes) == len(consents) and len(said_nothing) == len(silent), "a member is counted twice")
    check_enough(roster, agreed, event, about, decided, (motion, of), said_yes, said_nothing)


def proposes(roster, motion, of, event, about):
    """Whether carrying out the motion is what was published."""
    results = {"list": "listed", "amend": "amended", "delist": "delisted", "merge": "merged", "admit": "admitted"}
    results |= {"suspend": "suspended", "readmit": "readmitted", "expel": "expelled", "replace_keys": "keys_replaced"}
    results |= {"change_rule": "rule_changed", "raise_version": "version_raised", "erase_texts": "texts_erased"}
    if results.get(motion) != event:
        return False
    if motion == "list":
        return True
    if motion == "admit":
        return published(of["member"]) == about["member"]
    if motion in ("suspend", "readmit", "expel"):
        return of["target"] == about["member"]
    if motion == "replace_keys":
        keys = {name: of["keys"][name] for name in ("decision_key", "node_key", "recovery_key")}
        return of["target"] in roster.rows and {**roster.rows[of["target"]], **keys} == about["member"]
    return all(of[field] == about[field] for field in about)


def is_about_subject(event: str, about: dict) -> bool:
    """Whether an annulment erases the text of this event."""
    is_mere_delisting = event == "delisted" and about["ground"] not in ANNULLING
    return event in ("listed", "amended", "merged", "texts_erased") or is_mere_delisting


def check_text(text, decided, may_be_missing):
    if text is None:
        # Whether it may be missing shows at the end: only what was annulled since has none.
        need(may_be_missing, "its statement is missing")
        return
    digest = sha256(b"comity-public-part/1\0", bytes.fromhex(text["salt"]), text["text"].encode())
    need(digest.hex() == decided["public_part"], "the text is not the one that was agreed")


def check_enough(roster, agreed, event, about, decided, motion, consents, silent):
    """Whether those who could decide did."""
    electorate, (motion, of) = set(decided["electorate"]), motion
    excluded = of["target"] if motion in ("suspend", "expel") else None
    need(roster.had_electorate(decided["electorate"], excluded), "its electorate never existed")
    need(consents | silent <= electorate, "somebody decided who could not")
    if decided["procedure"] == "early_delisting" or "reverse_silence" in decided["procedure"]:
        check_delisting(roster, agreed, event, about, decided, consents)
        return
    rule = decided["procedure"]["rule"]
    kind = {"readmit": "admit", "erase_texts": "amend"}.get(motion, motion)
    need(rule in roster.rules[kind], f"ballots of kind {kind} were never decided by {rule}")
    if "no_objection" in rule:
        absent = set(decided.get("absent", []))
        need(silent | absent == electorate and not silent & absent, "somebody was neither silent nor absent")
        needed, found = share(rule["no_objection"]["presence"], electorate), len(silent)
    else:
        need(not silent, "silence decides nothing here")
        needed = len(electorate) if rule == "unanimity" else share(rule["quorum"], electorate)
        found = len(consents)
    need(found >= max(needed, 1), f"{found} agreed, {max(needed, 1)} are needed")


def check_delisting(roster, agreed, event, about, decided, consents):
    """A delisting that waits for nobody's yes: when its days have passed, or from version 2 on as soon as enough members voted yes."""
    need(event == "delisted" and about["entry"] in agreed.entries, "reverse silence does not decide this")
    entry = agreed.entries[about["entry"]]
    proposer, electorate, version = decided["proposer"], set(decided["electorate"]), decided.get("rules_version", 1)
    others = any(measure["member"] != proposer for measure in entry["measures"])
    all_ended = entry["status"] == "listed" and others and all(measure["ended"] for measure in entry["measures"])
    need(entry["proposer"] == proposer or all_ended, "reverse silence is not for this proposer")
    if decided["procedure"] == "early_delisting":
        own_mistake = about["ground"] in ANNULLING and agreed.proposers(about["entry"]) == {proposer}
        enough = len(consents) * 2 > len(electorate) or own_mistake and consents - {proposer}
        need(version >= 2 and enough, "too few consents to delist before its time")
        return
    need(decided["procedure"]["reverse_silence"]["days"] == roster.reverse_silence_days, "another time of reverse silence")
    if version >= 2:
        absent = set(decided.get("absent", []))
        need(absent <= electorate and not absent & consents, "somebody is absent who cannot be")
        need(electorate <= {proposer} or electorate - absent - {proposer}, "nobody was left who could agree")


def share(fraction, electorate):
    return -(-len(electorate) * fraction["numerator"] // fraction["denominator"])


# The list, as the publications tell it


class List:
    """The entries, each with its status and history."""

    def __init__(self, genesis):
        self.prefix, self.time, self.version = genesis["entry_prefix"], genesis["created"], genesis.get("rules_version", 1)
        self.first_version = self.version
        self.numbers, self.ballots, self.entries, self.without_text = {}, set(), {}, []

    def follow(self, leaf, publication):
        event, about, by = publication["event"], publication["about"], publication["by"]
        need(self.version <= RULES_VERSION, f"it is decided by rules of version {self.version}")
        time = publication["list_time"]
        need(published_files.instant(time) >= published_files.instant(self.time), "it is dated before the one before it")
        self.time = time
        if "ballot" in by:
            need(by["ballot"]["ballot"] not in self.ballots, "its ballot was published before")
            self.ballots.add(by["ballot"]["ballot"])
            decided_by = by["ballot"].get("rules_version", 1)
            need(self.first_version <= decided_by <= self.version, f"version {decided_by} of the rules was never in force before it")
        if event == "listed":
            self.numbers[time[:4]] = self.numbers.get(time[:4], 0) + 1
            expected = f"{self.prefix}-{time[:4]}-{self.numbers[time[:4]]:04}"
            need(about["entry"] == expected, f"the next number is {expected}")
            self.entries[expected] = {"status": "listed", "proposer": by["ballot"]["proposer"], "measures": [], "history": []}
        elif event == "version_raised":
            self.version = about["version"]
        elif event == "measure_ended":
            need(about["entry"] in self.entries, f"there is no entry {about['entry']}")
            in_force = [
                measure
                for measure in self.entries[about["entry"]]["measures"]
                if (measure["member"], measure["id"], measure["ended"]) == (by["member"]["member"], about["measure"], None)
            ]
            need(in_force, f"no measure {about['measure']} is in force")
            in_force[0]["ended"] = about["ended"]
        elif event == "delisted" and decided_by >= 4 and self.entries[about["entry"]]["status"] == "delisted":
            need(about["ground"] in ANNULLING and not self.is_annulled(about["entry"]), "it is no longer listed")
            self.entries[about["entry"]]["ground"] = about["ground"]
        elif event == "texts_erased":
            need(decided_by >= 4 and not self.is_annulled(about["entry"]), "its texts cannot be erased")
            self.erase(self.entries[about["entry"]], about["count"])
        elif "entry" in about:
            entry = self.listed(about["entry"])
            if event == "measure_attached":
                entry["measures"].append({"member": by["member"]["member"], "id": about["measure"]["id"], "ended": None})
            elif event == "delisted":
                entry["status"], entry["ground"] = "delisted", about["ground"]
            elif event == "merged":
                into = self.listed(about["into"])
                need(into is not entry, "it is merged into itself")
                entry["status"], entry["into"] = "merged", about["into"]
                into["measures"] += entry["measures"]
                into["history"].append((leaf, publication))
                entry["measures"] = []
        if "entry" in about:
            self.entries[about["entry"]]["history"].append((leaf, publication))
            if is_about_subject(event, about) and publication["text"] is None:
                self.without_text.append((leaf, about["entry"]))

    def erase(self, entry: dict, count: int) -> None:
        """Accounts for the first texts of an entry, which must be missing."""
        texts = [(leaf, p["text"]) for leaf, p in entry["history"] if p["event"] in ("listed", "amended")]
        have_ended = all(m["ended"] and not published_files.is_after(m["ended"], self.time) for m in entry["measures"])
        most = len(texts) if entry["status"] == "delisted" and have_ended else len(texts) - 1
        need(entry.get("erased", 0) < count <= most, "these texts cannot be erased")
        erased, entry["erased"] = dict(texts[:count]), count
        need(all(text is None for text in erased.values()), "a text is present that the members have erased")
        self.without_text = [missing for missing in self.without_text if missing[0] not in erased]

    def listed(self, entry):
        need(entry in self.entries, f"there is no entry {entry}")
        need(self.entries[entry]["status"] == "listed", f"{entry} is no longer listed")
        return self.entries[entry]

    def proposers(self, entry):
        """Who proposed an entry, and those that were merged into it."""

        def stands_for(other):
            while other != entry and self.entries[other]["status"] == "merged":
                other = self.entries[other]["into"]
            return other == entry

        return {row["proposer"] for other, row in self.entries.items() if stands_for(other)}

    def is_annulled(self, entry):
        while self.entries[entry]["status"] == "merged":
            entry = self.entries[entry]["into"]
        return self.entries[entry].get("ground") in ANNULLING or self.entries[entry]["status"] == "withheld"


# The proof


def one_text(export):
    """The one text of a proof: the fields that the page names, in its order, and no others."""

    def only(value, *names):
        return {name: value[name] for name in names if name in value}

    publications = [only(publication, "leaf", "text", "evidence") for publication in export["publications"]]
    for publication in publications:
        if "text" in publication:
            publication["text"] = only(publication["text"], "salt", "text")
    later = only(export, "annulments")
    if later:
        annulling = [only(publication, "leaf", "evidence") for publication in later["annulments"]["publications"]]
        later["annulments"] = {**only(later["annulments"], "checkpoint", "leaf_hashes"), "publications": annulling}
    return compact({**only(export, "format", "federation", "checkpoint"), "publications": publications, **later})


def read_checkpoint(note, origin):
    """The size and root of a signed note, its text, and its signatures by key name and key id."""
    text, _, signatures = note.rpartition("\n\n")
    text += "\n"
    lines = text.split("\n")
    need(signatures.endswith("\n"), "not a signed note")
    need(len(lines) == 4 and lines[0] == origin, "not a checkpoint of this list")
    need(lines[1] == str(int(lines[1])) if lines[1].isdecimal() else False, "the checkpoint has no size")
    by_key = {}
    for line in signatures.splitlines():
        match = re.fullmatch(r"\u2014 (\S+) (\S+)", line)
        need(match, "not a signed note")
        signature = from_base64(match[2])
        by_key.setdefault((match[1], signature[:4]), signature[4:])
    return int(lines[1]), from_base64(lines[2]), text, by_key


def cosigned_at(text, signatures, trust_domain, key):
    """When a member's node says that it cosigned; nothing where it did not."""
    name = f"{trust_domain}/node"
    keyid = sha256(name.encode(), b"\n\x04", bytes.fromhex(key))[:4]
    signature = signatures.get((name, keyid))
    if signature is None:
        return None
    seconds = int.from_bytes(signature[:8], "big")
    message = f"cosignature/v1\ntime {seconds}\n{text}".encode()
    need(is_signed(key, message, signature[8:]), f"the cosignature of {name} is wrong")
    return seconds


def follow(publications: list, roster: Roster, agreed: List, federation: str, known: list[KnownVoters]) -> list:
    """Checks and applies publications in order, and returns them parsed. Without `known` they are annulments, and not agreed."""
    is_agreed = bool(known)
    history, kind = [], "publication" if is_agreed else "annulment"
    for number, exported in enumerate(publications):
        try:
            leaf = read_json(exported["leaf"])
            [(event, about)] = leaf["event"].items()
            [(authority, by)] = leaf["by"].items()
            need(is_agreed or "text" not in exported, "it has a text, which is not agreed")
            if authority == "member":
                check_own(roster, federation, event, about, by, exported)
            else:
                check_decided(roster, agreed, federation, event, about, by, exported, is_agreed)
            if event == "listed" and not is_agreed:  # The listings before it may be left out.
                _, year, count = about["entry"].rsplit("-", 2)
                agreed.numbers[year] = max(agreed.numbers.get(year, 0), int(count) - 1)
            text_of = read_json(exported["text"]["text"]) if "text" in exported else None
            publication = {"event": event, "about": about, "by": leaf["by"], "list_time": leaf["list_time"], "text": text_of}
            agreed.follow(number, publication)
            for voters in known:
                voters.follow(roster, event, about, exported["evidence"], federation)
            roster.follow(event, about)
            for voters in known:
                if voters.position == number + 1:
                    voters.voters, voters.with_own_keys = roster.voting(), roster.voting()
            history.append(publication)
        except (KeyError, TypeError, ValueError, AttributeError) as error:
            raise Unproven(f"{kind} {number}: a field is missing or of another form: {error!r}") from error
        except Unproven as problem:
            raise Unproven(f"{kind} {number}: {problem}") from problem
    return history


def cosigned_times(text: str, signatures: dict, roster: Roster) -> dict[str, int]:
    """When each voter cosigned a checkpoint, for those that did."""
    rows = [roster.rows[member] for member in sorted(roster.voting() - roster.revoked)]
    times = {row["member"]: cosigned_at(text, signatures, row["trust_domain"], row["node_key"]) for row in rows}
    return {member: time for member, time in times.items() if time is not None}


def withhold(annulments: dict, leaves: list[bytes], roster: Roster, agreed: List, federation: str, known: list[KnownVoters]) -> None:
    """Marks the entries that were annulled after the agreed leaves. Nothing else of the list changes."""
    size, root, text, signatures = read_checkpoint(annulments["checkpoint"], f"comity/{federation}/public")
    need(all(re.fullmatch("[0-9a-f]{64}", leaf) for leaf in annulments["leaf_hashes"]), "a later leaf hash is not hex")
    later_leaves = [bytes.fromhex(leaf) for leaf in annulments["leaf_hashes"]]
    log = leaves + later_leaves
    need((len(log), tree_hash(log)) == (size, root), "the later leaves are not those of their checkpoint")
    times, needed = cosigned_times(text, signatures, roster), len(roster.voting()) // 2 + 1
    need(len(times) >= needed, f"{len(times)} members countersigned the annulments, {needed} are needed")
    for voters in known:
        voters.check(times, "the annulments")
    remaining = iter(later_leaves)
    in_order = all(leaf_hash(publication["leaf"].encode()) in remaining for publication in annulments["publications"])
    need(in_order, "an annulment is not in the log that the members countersigned")
    later = copy.deepcopy(agreed)
    follow(annulments["publications"], copy.deepcopy(roster), later, federation, known=[])
    annulled = [entry for entry in agreed.entries if later.is_annulled(entry) and not agreed.is_annulled(entry)]
    need(annulled, "its annulments annul no entry of the agreed list")
    for entry in annulled:
        row = agreed.entries[entry]
        texts = [p["text"] for _, p in row["history"] if is_about_subject(p["event"], p["about"])]
        need(all(text is None for text in texts), f"a text of {entry} is present, but it was annulled since")
        if row["status"] != "merged":
            row["status"] = "withheld"


def position_of(digest: str, leaves: list[bytes]) -> int:
    """The size of a position that the proof must have."""
    need(re.fullmatch("[0-9]+:[0-9a-f]{64}", digest), f"{digest} is not SIZE:ROOT")
    position = int(digest.split(":")[0])
    has_it = position <= len(leaves) and digest.endswith(tree_hash(leaves[:position]).hex())
    need(has_it, f"it does not have the digest {digest}: it is older, or forged")
    return position


def drop_annulled_texts(agreed: List) -> None:
    """Whoever passes a proof on can put back a text that an annulment has erased."""
    for entry in filter(agreed.is_annulled, agreed.entries):
        kept = [p for _, p in agreed.entries[entry]["history"] if is_about_subject(p["event"], p["about"]) and p["text"]]
        if kept:
            print(f"warning: proof.json still has a text of {entry}, which was annulled: delete this copy", file=sys.stderr)
        for publication in kept:
            publication["text"] = None


def prove(proof, genesis_file, compared=None, start=None):
    """The list that a proof proves, and how many known voters cosigned it. `compared` and `start` are digests."""
    genesis, export = read_json(genesis_file), read_json(proof)
    need(genesis["format"] == "comity-genesis/1", "the genesis is of another format")
    need(export["format"] == "comity-list-export/1", "the proof is of another format")
    federation = sha256(genesis_file).hex()
    need(export["federation"] == federation, f"the list is of federation {export['federation']}, the genesis is {federation}")
    publications = export["publications"]
    size, root, text, signatures = read_checkpoint(export["checkpoint"], f"comity/{federation}/public")
    leaves = [leaf_hash(publication["leaf"].encode()) for publication in publications]
    need((len(leaves), tree_hash(leaves)) == (size, root), "the publications are not those of the checkpoint")

    roster, agreed = Roster(genesis), List(genesis)
    positions = [position_of(digest, leaves) for digest in (compared, start) if digest is not None] or [0]
    # Nobody signs a starting point, so a later one adds a condition and removes none.
    known = [KnownVoters(roster, position) for position in sorted({positions[0], max(positions)})]
    history = follow(publications, roster, agreed, federation, known)
    if "annulments" in export:
        withhold(export["annulments"], leaves, roster, agreed, federation, known)
    for _, entry in agreed.without_text:
        need(agreed.is_annulled(entry), f"the text of {entry} is missing, and it was not annulled")
    drop_annulled_texts(agreed)

    voters = roster.voting()
    needed = (len(voters) + max(len(voters) - 1, 0) // 3 + 2) // 2
    times = cosigned_times(text, signatures, roster)
    need(len(times) >= needed, f"{len(times)} members countersigned this version, {needed} are needed")
    cosigned = " and ".join(f"{it.check(times, 'the list')} of the {len(it.voters)} trusted members" for it in known) + " countersigned it"
    contacts = [(member, roster.rows[member]["contact"]) for member in sorted(voters) if "contact" in roster.rows[member]]
    return published_files.Proven(genesis, federation, size, root.hex(), agreed, history, max(times.values()), contacts), cosigned


def main():
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    folder, genesis = Path(sys.argv[1]), Path(sys.argv[2])
    try:
        proof = (folder / "proof.json").read_bytes()
        file = Path(f"{genesis}.start")
        has_start = file.exists() and folder.resolve() not in file.resolve().parents
        start = read_json(file.read_bytes())["digest"] if has_start else None
        proven, cosigned = prove(proof, genesis.read_bytes(), sys.argv[3] if len(sys.argv) == 4 else None, start)
        need(one_text(read_json(proof)).encode() == proof, "proof.json is not in its one text form")
        files = published_files.check(folder, proven, read_json, need)
    except (Unproven, OSError) as problem:
        sys.exit(f"NOT PROVEN: {problem}")
    except (KeyError, TypeError) as problem:
        sys.exit(f"NOT PROVEN: a field is missing or of another form: {problem!r}")
    print(f"PROVEN: {proven.genesis['name']}, {proven.size} publications, {len(proven.listed())} entries, {files} files")
    print(f"{cosigned}. Its digest is {proven.size}:{proven.root}")
    print("Its age was not checked: index.json says when it was countersigned, and a mirror may hold back a newer list.")
    if proven.withheld():
        print(f"Annulled and withheld, not yet agreed: {', '.join(proven.withheld())}")
    if (folder / "pages.sha256").exists():
        print("The pages of the site are whole. That they say what the files say is shown by comity list verify alone.")


if __name__ == "__main__":
    main()
