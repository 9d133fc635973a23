"""The edges of a published list of comity, from edition 7 on. Written from "Edges" in docs/spec/published-files.md."""

import hashlib
import re
from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]

# Unicode's White_Space. Python's own `strip` also removes U+001C to U+001F.
WHITE_SPACE = "\t\n\v\f\r \x85\xa0\u1680\u2028\u2029\u202f\u205f\u3000" + "".join(map(chr, range(0x2000, 0x200B)))
PERSON, BODY, CRAFT = ("person",), ("organization", "public_body"), ("vessel", "aircraft")
LEGAL = (*PERSON, *BODY, "unknown")
SYNONYMS = {"owner_of": "owns", "employer_of": "employs", "represented_by": "acts_through", "acting_for_or_on_behalf_of": "acts_for"}
CONTROLS = "owns/owned_by controls/controlled_by owns_or_controls/owned_or_controlled_by commands/commanded_by subsidiary/parent_company"
SCHEMAS: list[tuple[str, str, tuple[str, ...], str, tuple[str, ...], str]] = [
    ("Ownership", "owner", LEGAL, "asset", CRAFT, "owns/owned_by"),
    ("Control", "controller", LEGAL, "controlled", LEGAL, CONTROLS),
    ("Directorship", "director", LEGAL, "organization", BODY, "director_of/directed_by"),
    ("Employment", "employee", PERSON, "employer", BODY, "employed_by/employs"),
    ("Membership", "member", LEGAL, "organization", BODY, "member_of/has_member part_of/includes"),
    ("Representation", "agent", LEGAL, "client", LEGAL, "acts_for/acts_through front_for/has_front procures_for/procures_through"),
]
SINCE_EIGHTH = [("Succession", "predecessor", LEGAL, "successor", LEGAL, "predecessor_of/successor_of")]
NUMBER = re.compile(r"[A-Z]{1,8}-[0-9]{4}-([0-9]{4}|[1-9][0-9]{4,6})")


@dataclass
class End:
    id: str
    status: str
    kind: str
    name: str
    referents: list[str]


@dataclass
class Edge:
    id: str
    relation: str
    schema: str
    properties: dict[str, str]
    end: End
    dates: list[str]


def key_of(link: Json) -> tuple[str, str]:
    record, typed = link.get("record"), link["name"].strip(WHITE_SPACE)
    if record and not (record["list"] == "agreed" and NUMBER.fullmatch(record["id"])):
        return "record", f"{record['list']}:{record['id']}"
    if typed.isascii() and NUMBER.fullmatch(typed.upper()):
        return "number", typed.upper()
    return ("number", record["id"]) if record else ("name", link["name"])


def rows_for(edition: int, kind: str, link: Json) -> list[tuple[str, str, str, str, tuple[str, ...]]]:
    """The rows that fit a link and its own entry: schema, role, own property, the other end's property and kinds."""
    relation, rows = SYNONYMS.get(link["relation"], link["relation"]), []
    for schema, source, sources, target, targets, pairs in [*SCHEMAS, *(SINCE_EIGHTH if edition >= 8 else [])]:
        for role, inverse in (pair.split("/") for pair in pairs.split()):
            if relation == role and kind in sources:
                rows.append((schema, role, source, target, targets))
            elif relation == inverse and kind in targets:
                rows.append((schema, role, target, source, sources))
    return rows


class Links:
    """The links of a proven list at one size of its log."""

    def __init__(self, proven: Any, size: int) -> None:
        self.proven = proven
        self.subjects: dict[str, Json] = {}
        self.merged: dict[str, str] = {}
        self.holders: dict[str, list[str]] = {}
        self.by_key: dict[tuple[str, str], list[tuple[str, Json]]] = {}
        self.had_links: set[str] = set()
        for entry in proven.ids():
            for _, change in [] if proven.is_annulled(entry) else proven.changes(entry, size):
                if change["event"] in ("listed", "amended"):
                    self.subjects[entry] = change["text"]["subject"] if change["text"] else {}
                    self.had_links |= {entry} if self.subjects[entry].get("links") else set()
                elif change["event"] == "merged":
                    self.merged[change["about"]["entry"]] = change["about"]["into"]
        self.listed = {entry for entry in self.subjects if proven.was_listed(entry, size)}
        for entry, subject in self.subjects.items():
            for record in subject.get("source_records", []):
                self.holders.setdefault(f"{record['list']}:{record['id']}", []).append(entry)
            for link in subject.get("links", []) if entry in self.listed else []:
                self.by_key.setdefault(key_of(link), []).append((subject["kind"], link))

    def after_merges(self, entry: str) -> str:
        while entry in self.merged:
            entry = self.merged[entry]
        return entry

    def end(self, how: str, what: str) -> End | None:
        if how == "number" and what in self.proven.entries and self.proven.is_annulled(what):
            return None
        named = {"number": [what], "record": self.holders.get(what, []), "name": []}[how]
        found = {self.after_merges(entry) for entry in named if entry in self.subjects}
        if len(found & self.listed) == 1:
            (entry,) = found & self.listed
            if not self.subjects[entry] or self.proven.hides_texts(entry):
                return None
            name = next(name["full"] for name in self.subjects[entry]["names"] if name.get("kind") == "primary")
            return End(entry, "listed", self.subjects[entry]["kind"], name, [])
        if found and not found & self.listed:
            entry = [entry for entry in self.subjects if entry in found][-1]
            if not self.subjects[entry] or self.proven.hides_texts(entry):
                return None
            return End(f"{entry}-delisted", "delisted", self.subjects[entry]["kind"], f"{entry} (delisted)", [])
        links = self.by_key[how, what]
        rows = (row for kind, link in links for row in rows_for(self.proven.edition, kind, link))
        implied = {row[4][0] for row in rows if row[4] in (PERSON, BODY)}
        digest = hashlib.sha256(f"{how} {what}".encode()).hexdigest()[:32]
        kind, referents = implied.pop() if len(implied) == 1 else "unknown", [what] if how == "record" else []
        return End(f"{self.proven.genesis['entry_prefix']}-unlisted-{digest}", "name_only", kind, links[0][1]["name"], referents)

    def edges(self, entry: str) -> list[Edge]:
        subject, edges = self.subjects[entry], []
        for serial, link in enumerate(subject.get("links", []), 1):
            end, stated = self.end(*key_of(link)), link["relation"]
            if end and end.id != entry:
                rows = rows_for(self.proven.edition, subject["kind"], link)
                fitting = (row[:4] for row in rows if end.kind in row[4])
                schema, role, own, other = next(fitting, ("UnknownLink", stated, "subject", "object"))
                dates = [link.get("from", ""), link.get("until", "")]
                dated = {name: it.rstrip("~") for name, it in zip(("startDate", "endDate"), dates, strict=True) if it}
                relation, properties = SYNONYMS.get(stated, stated), {own: entry, other: end.id, "role": role, **dated}
                edges.append(Edge(f"{entry}-link-{serial}", relation, schema, properties, end, dates))
        return edges
