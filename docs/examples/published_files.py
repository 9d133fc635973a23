"""The files of a published list of comity, rebuilt from what its proof proves, to the byte. Written from docs/spec/published-files.md."""

import hashlib
import json
import re
import struct
import zlib
from collections.abc import Callable
from datetime import datetime, timezone
from operator import itemgetter
from typing import Any

from published_links import Links

# What a merged entry supplies, and by what each value is recognised.
MERGED_FIELDS: dict[str, Callable[[Any], str]] = {
    "names": itemgetter("full"),
    "birth_dates": str,
    "identifiers": itemgetter("value"),
}
# What makes a name weak, and a number forged.
DOUBTS: dict[str, dict[str, str]] = {"names": {"quality": "weak"}, "identifiers": {"scheme": "false"}}
EIGHTH_SCHEMA_SHA256 = "d9722eddfff613d12f326bf823bb4d948f254db84a77b2e861588c506c82ae73"
SCHEMA_SHA256 = "5feb48925ef55a9788f6553d826c2a1e57d6e2318bcc2d30dc3578aa42a5f3d1"
OLDER_SCHEMA_SHA256 = "41012a5658eef81a10c82b0785c894df82c026fa3e72a5867f4b87dfdf77ab83"
SEPARATORS = "\v\f\r\x1c\x1d\x1e\x85\u2028\u2029"
ANNULLING = ("court_annulment", "mistaken_identity")
INVOLVEMENTS = "develops produces acquires stockpiles transfers uses assists associated".split()
MEASURES = (
    "aircraft_movement_restriction arms_embargo asset_freeze broadcasting_ban closure_of_representative_offices "
    "correspondent_banking_restriction crew_servicing_of_ships_and_aircraft debt_and_equity_restriction deflag "
    "director_disqualification director_disqualification_sanction export_restriction financial_restriction "
    "flight_ban funds_ban import_restriction investment_ban maritime_restriction port_entry_ban "
    "prevention_of_business_arrangements prevention_of_chartering_of_ships "
    "prevention_of_chartering_of_ships_and_aircraft procurement_ban prohibition_of_port_entry removal_from_register "
    "sectoral_restriction services_ban targeted_arms_embargo technical_assistance_related_to_aircraft "
    "trade_restriction transaction_ban transit_ban travel_ban trust_services_sanctions visa_restriction"
).split()
SCHEMAS = {"person": "Person", "organization": "Organization", "public_body": "PublicBody", "vessel": "Vessel", "aircraft": "Airplane"}
LEGAL, CRAFT = ("person", "organization", "public_body"), ("vessel", "aircraft")


def instant(time):
    """A time in UTC as something that can be compared: `2026-12-08T00:00:00.5Z`."""
    return time[:19], time[20:-1].ljust(9, "0")


def has_ended(value: Any, field: str, texts: list[list[Any]]) -> bool:
    """Whether one of an entry's own texts has a merged value and the next lacks it, or has the number otherwise."""
    key = MERGED_FIELDS[field]
    return any(
        (key(value) in map(key, old) and key(value) not in map(key, new))
        or (field == "identifiers" and value in old and value not in new)
        for old, new in zip(texts, texts[1:])
    )


def only_doubted(subject: dict, field: str) -> set[str]:
    """The names that a subject has only as weak ones, or the numbers that it has only as forged ones."""
    if field not in DOUBTS:
        return set()
    key, values = MERGED_FIELDS[field], subject.get(field, [])
    firm = {key(value) for value in values if {**value, **DOUBTS[field]} != value}
    return set(map(key, values)) - firm


class Proven:
    """A verified list, and the state of each entry at each position."""

    def __init__(self, genesis, federation, size, root, agreed, history, cosigned_seconds, contacts):
        self.genesis, self.federation, self.size, self.root = genesis, federation, size, root
        self.entries, self.time, self.is_annulled, self.history = agreed.entries, agreed.time, agreed.is_annulled, history
        self.cosigned_seconds, self.contacts = cosigned_seconds, contacts
        self.edition, self.rules_version = 1, agreed.version

    def is_forged(self, identifier):
        return self.edition >= 6 and identifier.get("scheme") == "false"

    def hides_texts(self, entry: str) -> bool:
        """Whether it is annulled, or from edition 9 on, wholly erased or merged into such an entry."""
        while self.entries[entry]["status"] == "merged":
            entry = self.entries[entry]["into"]
        texts = [p["text"] for _, p in self.entries[entry]["history"] if p["event"] in ("listed", "amended")]
        return self.is_annulled(entry) or (self.edition >= 9 and texts[-1] is None)

    def unsplit(self, text, instead):
        """A text in which each line separator is replaced. `instead` is a format for its code."""
        return text.translate({ord(c): instead.format(ord(c)) for c in SEPARATORS}) if self.edition >= 6 else text

    def ids(self):
        return sorted(self.entries, key=number)

    def listed(self):
        standing = (self.standing(entry, self.size) for entry in self.ids())
        return [entry for entry in standing if entry]

    def withheld(self) -> list[str]:
        return [entry for entry in self.ids() if self.entries[entry]["status"] == "withheld"]

    def changes(self, entry, size):
        """What changed an entry before the log was so long. Reviews and erasures change nothing."""
        history = self.entries[entry]["history"]
        return [(leaf, p) for leaf, p in history if leaf < size and p["event"] not in ("reviewed", "texts_erased")]

    def was_listed(self, entry, size):
        changes = self.changes(entry, size)
        left = [p for _, p in changes if p["event"] == "delisted" or (p["event"] == "merged" and p["about"]["entry"] == entry)]
        return bool(changes) and not left

    def standing(self, entry, size):
        """An entry's state at this size of the log; nothing where it was not listed, or its text is erased."""
        if not self.was_listed(entry, size) or self.hides_texts(entry):
            return None
        changes = self.changes(entry, size)
        part = [p["text"] for _, p in changes if p["event"] in ("listed", "amended")][-1]
        if part is None:
            return None
        listing = changes[0][1]
        by = listing["by"]["ballot"]
        return {
            "id": entry,
            "part": {**part, "subject": self.with_merged(part["subject"], entry, size)} if self.edition >= 9 else part,
            "measures": self.measures(entry, size),
            "proposer": by["proposer"],
            "consents": [consent["member"] for consent in by["consents"]],
            "silent": [consent["member"] for consent in by.get("silent", [])],
            "listed": listing["list_time"],
            "changed": changes[-1][1]["list_time"],
        }

    def texts(self, entry: str, size: int) -> list[dict]:
        """An entry's texts, the oldest first. An erased one is empty."""
        return [p["text"] or {} for _, p in self.changes(entry, size) if p["event"] in ("listed", "amended")]

    def from_merged(self, entry: str, size: int, field: str) -> list[Any]:
        """The values of the entries that were merged into one, except those that it has lost since their merger."""
        key = MERGED_FIELDS[field]
        values = []
        for leaf, publication in self.changes(entry, size):
            if publication["event"] == "merged" and publication["about"]["into"] == entry:
                gone = publication["about"]["entry"]
                since = self.texts(entry, size)[len(self.texts(entry, leaf)) - 1 :]
                *earlier, last = [set(map(key, text["subject"].get(field, []))) for text in since if text]
                removed = set().union(*earlier) - last
                had = self.texts(gone, leaf)[-1]["subject"].get(field, []) + self.from_merged(gone, leaf, field)
                *before, now = [only_doubted(text["subject"], field) for text in since if text]
                doubted = {it for it in now if self.edition >= 10 and any(it not in earlier for earlier in before)}
                left = [value for value in had if key(value) not in removed]
                if self.edition >= 10:
                    own = [text["subject"].get(field, []) for text in since if text]
                    left = [value for value in left if not has_ended(value, field, own)]
                values += [{**value, **DOUBTS[field]} if key(value) in doubted else value for value in left]
        return values

    def with_merged(self, subject: dict, entry: str, size: int) -> dict:
        """A subject with the names, dates of birth and identifiers that mergers have added to its entry."""
        subject = dict(subject)
        for field, key in MERGED_FIELDS.items():
            for value in self.from_merged(entry, size, field):
                known = subject.get(field, [])
                is_known = value in known
                if field == "names":
                    weak = value.get("quality") == "weak"
                    is_known = any(key(it) == key(value) and (it.get("quality") == "weak") == weak for it in known)
                    value = {**value, "kind": "alias"} if value.get("kind") == "primary" else value
                if not is_known:
                    subject[field] = [*known, value]
        return subject

    def measures(self, entry, size):
        """The measures on an entry, those of entries that were merged into it among them."""
        measures = []
        for leaf, publication in self.changes(entry, size):
            event, about = publication["event"], publication["about"]
            if event == "measure_attached":
                member = publication["by"]["member"]["member"]
                measures.append({**about["measure"], "member": member, "ended": None})
            elif event == "measure_ended":
                key = (publication["by"]["member"]["member"], about["measure"], None)
                ended = [m for m in measures if (m["member"], m["id"], m["ended"]) == key]
                for measure in ended[:1]:
                    measure["ended"] = about["ended"]
            elif event == "merged" and about["into"] == entry:
                measures += self.measures(about["entry"], leaf)
        return measures

    def replacement(self, leaf: int, publication: dict) -> dict | None:
        """The measure that takes the place of the one that this leaf ends."""
        about, time, member = publication["about"], publication["list_time"], publication["by"]["member"]["member"]
        own = [it for it in self.measures(about["entry"], leaf) if it["member"] == member and not it["ended"]]
        imposed = next(set(it["imposes"]) for it in own if it["id"] == about["measure"])
        first_day = tuple(([int(part) for part in about["ended"].rstrip("~").split("-")] + [1, 1])[:3])
        for other in reversed(own):
            has_begun = any(kind in MEASURES for kind in other["imposes"]) and not is_after(other["from"], time)
            lasts = not has_expired(other, time) and not is_over(other.get("until"), first_day)
            if other["id"] != about["measure"] and has_begun and lasts and imposed <= set(other["imposes"]):
                return other
        return None

    def touched(self, start, end):
        """The entries that the publications between two positions are about."""
        about = [publication["about"] for publication in self.history[start:end] if "entry" in publication["about"]]
        return sorted({a["entry"] for a in about} | {a["into"] for a in about if "into" in a}, key=number)


def not_objecting(entry):
    return [member for member in entry["silent"] if member not in entry["consents"]]


def number(entry):
    _, year, serial = entry.split("-")
    return int(year), int(serial)


# Checking a folder


def check(folder, proven, read_json, need):
    """Holds every file of a folder against what follows from the proof; says how many there are."""
    for path in folder.rglob("*"):
        need(not path.is_symlink() and (path.is_file() or path.is_dir()), f"{path}: a symbolic link or a special file")
    found = read_json((folder / "index.json").read_bytes())
    proven.edition = found.get("edition", 1)
    need(proven.edition in (1, *range(5, 13)), f"index.json: edition {proven.edition} is not known here")
    need(proven.edition >= 8 or proven.rules_version < 4, "index.json: its edition is too old for the rules")
    positions = [delta["to"] for delta in found["deltas"]]
    in_order = positions == sorted(set(positions)) and positions[-1:] == [proven.size] == [found["size"]]
    need(in_order, "index.json: the deltas do not lead to the position that it names")

    made = {
        "entities.ftm.json": entities_file(proven),
        "targets.simple.csv": table(proven),
        "names.txt": names(proven),
        "list.xml": document(proven),
        "list.xlsx": workbook(proven),
        "feed.atom": feed(proven),
    }
    if proven.edition >= 7:
        made["links.csv"] = links_table(proven)
    if proven.contacts:
        made["contacts.json"] = pretty([{"member": member, **contact} for member, contact in proven.contacts])
    files, deltas = [], []
    for said in found["files"]:
        content = (folder / said["name"]).read_bytes()
        if said["name"] == "list.xsd":
            schema = SCHEMA_SHA256 if proven.edition >= 6 else OLDER_SCHEMA_SHA256
            schema = EIGHTH_SCHEMA_SHA256 if proven.edition >= 8 else schema
            need(hashlib.sha256(content).hexdigest() == schema, "list.xsd: not the schema of this edition")
        elif said["name"] != "proof.json":
            need(said["name"] in made, f"{said['name']}: no file of a published list")
            need(made.pop(said["name"]) == content, f"{said['name']}: not what follows from the proof")
        files.append({"name": said["name"], "title": said["title"], "media_type": said["media_type"], **measured(content)})
    need(not made, f"{', '.join(made)}: missing")
    for serial, (start, end) in enumerate(zip([0, *positions], positions), 1):
        name = f"delta-{serial}.json"
        content, counts = delta(proven, start, end)
        need((folder / name).read_bytes() == content, f"{name}: not what follows from the proof")
        deltas.append({"name": name, "from": start, "to": end, **counts, **measured(content)})
    need((folder / "index.json").read_bytes() == index(proven, files, deltas), "index.json: not what follows from the proof")
    names_of_all = {"index.json", *(file["name"] for file in files + deltas)}
    strangers = {path.name for path in folder.iterdir()} - names_of_all
    if "pages.sha256" in strangers and proven.edition > 1:
        strangers -= {"pages.sha256", "index.html", "assets", "en", "fr", "ar"}
        check_pages(folder, need)
    need(not strangers, f"{', '.join(strangers)}: no file of a published list")
    return len(names_of_all)


def check_pages(folder, need):
    """Holds the pages of the site against their hashes. That they say what the proof says is not shown by that: `comity list verify` does."""
    said = dict(reversed(line.split("  ")) for line in (folder / "pages.sha256").read_text().splitlines()[1:])
    tops = ("index.html", "assets/*", "en/**/*", "fr/**/*", "ar/**/*")
    found = {path.relative_to(folder).as_posix(): path for top in tops for path in folder.glob(top) if path.is_file()}
    need(said.keys() == found.keys(), "pages.sha256: not the pages that are there")
    for name, path in found.items():
        need(measured(path.read_bytes())["sha256"] == said[name], f"{name}: not the page that pages.sha256 names")


def measured(content):
    return {"size": len(content), "sha256": hashlib.sha256(content).hexdigest()}


def index(proven, files, deltas):
    listed = proven.listed()
    subjects = [entry["part"]["subject"] for entry in listed]
    day = tuple(int(part) for part in proven.time[:10].split("-"))
    in_force = [m for entry in listed for m in entry["measures"] if is_in_force(proven, m) and not is_over(m.get("until"), day)]
    return pretty(
        {
            "format": "comity-published-list/1",
            **({"edition": proven.edition} if proven.edition > 1 else {}),
            "federation": proven.federation,
            "name": proven.genesis["name"],
            "size": proven.size,
            "root": proven.root,
            "updated": proven.time,
            "cosigned": utc(proven.cosigned_seconds),
            "counts": {
                "entries": len(listed),
                "names": sum(len(subject["names"]) for subject in subjects),
                "identifiers": sum(len(subject.get("identifiers", [])) for subject in subjects),
                "addresses": sum(len(subject.get("addresses", [])) for subject in subjects),
                "measures": len(in_force),
                "left": sum(entry["status"] != "listed" for entry in proven.entries.values()),
            },
            **({"withheld": proven.withheld()} if proven.withheld() else {}),
            "files": files,
            "deltas": deltas,
        }
    )


def pretty(value):
    return (json.dumps(value, ensure_ascii=False, indent=2) + "\n").encode()


def utc(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def is_over(until, day):
    """Whether the last day of a date that may lack month and day is before a day."""
    if until is None:
        return False
    parts = [int(part) for part in until.rstrip("~").split("-")]
    return tuple(parts + [12, 31][len(parts) - 1 :]) < day


def is_after(date, time):
    """Whether the first day of a date that may lack month and day is after the day of a time."""
    parts = [int(part) for part in date.rstrip("~").split("-")]
    return tuple(parts + [1, 1][len(parts) - 1 :]) > tuple(int(part) for part in time[:10].split("-"))


def has_expired(measure, time):
    return is_over(measure.get("until"), tuple(int(part) for part in time[:10].split("-")))


def is_in_force(proven, one):
    """Whether a measure counts as in force now."""
    if proven.edition == 1:
        return not one["ended"]
    day = tuple(int(part) for part in proven.time[:10].split("-"))
    has_ended = one["ended"] and not is_after(one["ended"], proven.time)
    can_be = any(kind in MEASURES for kind in one["imposes"])
    return can_be and not has_ended and not is_over(one.get("until"), day) and not is_after(one["from"], proven.time)


def status(proven, one, time):
    """A measure's status at a time, in words that stay true whenever they are read."""
    is_later = proven.edition > 1
    is_announced = bool(one["ended"]) and is_later and is_after(one["ended"], time)
    if (one["ended"] and not is_announced) or (proven.edition >= 5 and has_expired(one, time)):
        return "ended"
    if is_later and not any(kind in MEASURES for kind in one["imposes"]):
        return "names nothing that a measure can impose"
    last = one["ended"] or one.get("until")
    begins = f" from {one['from']}" if is_later and is_after(one["from"], time) else ""
    return "in force" + begins + (f" until {last}" if last else "")


# entities.ftm.json and the deltas

# Kind of identifier, its property, and the kinds of subject that have the property.
PROPERTIES = [
    ("passport", "passportNumber", ("person",)),
    ("national_id", "idNumber", LEGAL),
    ("other_id", "idNumber", LEGAL),
    ("tax_id", "taxNumber", LEGAL),
    ("vat_number", "vatCode", LEGAL),
    ("registration_number", "registrationNumber", LEGAL + CRAFT),
    ("tail_number", "registrationNumber", ("aircraft",)),
    ("duns_number", "dunsCode", LEGAL),
    ("licence", "licenseNumber", LEGAL),
    ("imo_number", "imoNumber", ("vessel",)),
    ("imo_company_number", "imoNumber", ("organization", "public_body")),
    ("mmsi", "mmsi", ("vessel",)),
    ("mode_s_code", "icaoCode", ("aircraft",)),
    ("construction_number", "serialNumber", ("aircraft",)),
    ("serial_number", "serialNumber", ("aircraft",)),
]


class Entity:
    def __init__(self, name, schema, caption=""):
        self.id, self.schema, self.caption = name, schema, caption
        self.referents, self.properties, self.target = [], {}, False

    def add(self, name, *values):
        for value in values:
            known = self.properties.setdefault(name, [])
            if value not in known:
                known.append(value)

    def as_json(self, proven, entry):
        fields = {
            "id": self.id,
            "caption": self.caption,
            "schema": self.schema,
            "referents": self.referents,
            "datasets": [proven.genesis["entry_prefix"].lower()],
            "first_seen": entry and entry["listed"][:19],
            "last_change": entry and entry["changed"][:19],
        }
        fields = {name: value for name, value in fields.items() if value}
        return {**fields, "target": self.target, "properties": dict(sorted(self.properties.items()))}


def compact(value):
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def entities_file(proven):
    links = Links(proven, proven.size)
    return json_lines(proven, (compact(entity) for entry in proven.listed() for entity in entities(proven, links, entry)))


def json_lines(proven, lines):
    return proven.unsplit("".join(line + "\n" for line in lines), "\\u{:04x}").encode()


def delta(proven, start, end):
    """What changed between two positions, and how much."""
    lines, counts = [], {"added": 0, "modified": 0, "deleted": 0}
    old, new = Links(proven, start), Links(proven, end)
    linked = new.had_links if proven.edition >= 7 else set()
    annuls = any(p["event"] == "delisted" and p["about"]["ground"] in ANNULLING for p in proven.history[start:end])
    erased = [p["about"]["entry"] for p in proven.history[start:end] if p["event"] == "texts_erased"]
    # An erasure no longer counts once its entry is annulled, so the annulment also changes older deltas.
    erases = annuls or any(not proven.is_annulled(entry) for entry in erased)
    for entry in sorted(linked.union(proven.touched(start, end)), key=number):
        was, stands = proven.was_listed(entry, start), proven.was_listed(entry, end)
        if was and not stands:
            counts["deleted"] += 1
            lines.append(compact({"op": "DEL", "entity": {"id": entry}}))
            continue
        now, before = proven.standing(entry, end), proven.standing(entry, start) if was else None
        if now is None:
            continue
        now, before = entities(proven, new, now), entities(proven, old, before) if before else None
        if now == before and not (erases and entry in linked):
            continue
        counts["modified" if before else "added"] += 1
        lines.append(compact({"op": "MOD" if before else "ADD", "entity": now[0], "adjacent": now[1:]}))
    return json_lines(proven, lines), counts


def entities(proven, links, entry):
    part = entry["part"]
    if proven.edition >= 6:
        members = {"Agreed by": entry["consents"], "No objection from": not_objecting(entry)}
    else:
        members = {"Agreed by": entry["consents"] + entry["silent"]}
    made = subject(proven, entry["id"], part["subject"])
    stubs = {}
    for edge in links.edges(entry["id"]) if proven.edition >= 7 else []:
        made.append(Entity(edge.id, edge.schema))
        made[-1].properties = {name: [value] for name, value in edge.properties.items()}
        if edge.end.status != "listed":
            stub = stubs[edge.end.id] = Entity(edge.end.id, SCHEMAS.get(edge.end.kind, "LegalEntity"), edge.end.name)
            stub.referents = edge.end.referents
            stub.add("name", edge.end.name[:384])
    made.append(decision(entry["id"], proven.genesis["name"], members, entry["listed"][:10], part))
    made += incidents(proven, entry["id"], part)
    made += proceedings(made[0], part)
    made += [measure(proven.edition, entry["id"], one, status(proven, one, entry["changed"])) for one in entry["measures"]]
    return [entity.as_json(proven, entry) for entity in made] + [stub.as_json(proven, None) for stub in stubs.values()]


def subject(proven, name, of):
    """A subject's entity, then those of its papers, addresses and links."""
    kind = of["kind"]
    is_person, is_craft = kind == "person", kind in CRAFT
    main, others = Entity(name, SCHEMAS[kind], primary_name(of)), []
    main.target = True
    main.add("topics", "sanction")
    main.referents = [record_name(record) for record in of.get("source_records", [])]

    def note(what, text):
        main.add("notes", f"{what}: {text}")

    def other(schema, word, caption):
        serial = 1 + sum(entity.schema == schema for entity in others)
        others.append(Entity(f"{name}-{word}-{serial}", schema, caption))
        return others[-1]

    for one in of["names"]:
        which, is_weak = one.get("kind", "alias"), one.get("quality") == "weak"
        by_kind = {"primary": "name", "former": "previousName"}.get(which, "alias")
        if len(one["full"]) > 384:
            note("whole name", one["full"])
        main.add("weakAlias" if is_weak and which != "primary" else by_kind, one["full"][:384])
    born = "birthDate" if is_person else "buildDate" if is_craft else "incorporationDate"
    for date in map(str, of.get("birth_dates", [])):
        main.add(born, *(end.rstrip("~") for end in date.split("/")))
        if "/" in date or "~" in date:
            note(born, date)
    for place in of.get("birth_places", []):
        main.add("birthPlace", place) if is_person else note("birth place", place)
    for country in of.get("nationalities", []):
        main.add("nationality" if is_person else "country", country.lower())
    if "gender" in of:
        known = {"male": "male", "m": "male", "female": "female", "f": "female", "other": "other"}.get(ascii_lower(of["gender"]))
        main.add("gender", known) if known and is_person else note("gender", of["gender"])
    for position in of.get("positions", []):
        main.add("position", position) if is_person else note("position", position)

    for one in of.get("identifiers", []):
        identifier(main, note, other, kind, one, proven.is_forged(one))
    for one in of.get("addresses", []):
        entity = other("Address", "address", one_line(one))
        for part, name_of in (("street", "street"), ("city", "city"), ("region", "region"), ("postal_code", "postalCode")):
            entity.add(name_of, *values(one, part))
        entity.add("remarks", *values(one, "remark"))
        entity.add("country", *(country.lower() for country in values(one, "country")))
        # A country alone is no address.
        if any(part in one for part in ("street", "city", "region", "postal_code")) and len(entity.caption) <= 250:
            entity.add("full", entity.caption)
            main.add("address", entity.caption)
        main.add("addressEntity", entity.id)
    for one in of.get("contacts", []):
        value, digits = one["value"], sum(c in "0123456789" for c in one["value"])
        fits = {
            "phone": value.startswith("+") and 8 <= digits <= 15,
            "email": "." in value.partition("@")[2],
            "website": "." in value and not any(c.isspace() for c in value),
        }
        main.add(one["kind"], value) if fits.get(one["kind"]) and not is_craft else note(one["kind"], value)
    for one in of.get("programmes", []):
        main.add("program", f"{one['authority']}: {one['code']}")
    for one in of.get("links", []) if proven.edition < 7 else []:
        tie = other("UnknownLink", "link", "")
        end = Entity(f"{tie.id}-subject", "LegalEntity", one["name"])
        others.append(end)
        end.add("name", one["name"][:384])
        end.referents = [record_name(record) for record in values(one, "record")]
        tie.add("subject", name)
        tie.add("object", end.id)
        tie.add("role", one["relation"])
    for field, what, has_property in (
        ("call_sign", "call sign", "callSign" if kind == "vessel" else None),
        ("craft_type", "type", "type" if is_craft else None),
        ("tonnage", "tonnage", "deadweightTonnage" if kind == "vessel" else None),
        ("gross_tonnage", "gross tonnage", "grossRegisteredTonnage" if kind == "vessel" else None),
        ("flag", "flag", None),
        ("owner", "owner", None),
    ):
        for text in values(of.get("craft", {}), field):
            main.add(has_property, text) if has_property and len(text) <= 64 else note(what, text)
    main.add("notes", *of.get("notes", []))
    return [main, *others]


def identifier(main, note, other, subject_kind, one, is_forged):
    kind, value, fits = one["kind"], one["value"], len(one["value"]) <= 64
    caption, scheme = (f"{value} (forged)", []) if is_forged else (value, values(one, "scheme"))
    more = values(one, "country") + scheme
    as_note = caption + "".join(f" ({text})" for text in more)
    found = [name for of, name, subjects in PROPERTIES if of == kind and subject_kind in subjects and not is_forged]
    if found == ["imoNumber"]:
        plain = "".join(c for c in value if c.isalnum()).upper()
        while plain.startswith("IMO"):
            plain = plain[3:]
        found = found if len(plain.encode()) == 7 else []
    if found and fits:
        main.add(found[0], value)
    if kind == "digital_currency_address" and subject_kind in LEGAL:
        paper = other("CryptoWallet", "wallet", caption)
        paper.add("publicKey", value)
        paper.add("currency", *scheme)
    elif subject_kind in LEGAL and fits:
        paper = other("Passport", "passport", caption) if kind == "passport" else other("Identification", "id", caption)
        paper.add("number", value)
        paper.add("type", kind)
        paper.add("authority", *scheme)
    else:
        if not (found and fits) or more:
            note(kind, as_note)
        return
    if is_forged:
        paper.add("description", "Forged document. Its number may belong to somebody else.")
        note(kind, as_note)
    paper.add("holder", main.id)
    paper.add("country", *(country.lower() for country in values(one, "country")))


def decision(name, members_name, members, listed_on, part):
    """The members' decision to list a subject."""
    made = Entity(f"{name}-listing", "Sanction", members_name)
    made.add("summary", *(f"{words} {', '.join(codes)}" for words, codes in members.items() if codes))
    made.add("entity", name)
    made.add("authority", members_name)
    made.add("recordId", name)
    made.add("reason", part["statement_of_case"])
    made.add("listingDate", listed_on)
    for sought in part.get("measures", []):
        made.add("provisions", sought["kind"])
        made.add("summary", *(f"{sought['kind']}: {note}" for note in values(sought, "note")))
    made.add("summary", *(f"Involvement in chemical weapons: {one}" for one in involvement(part)))
    if part["subject"]["kind"] in CRAFT:
        for one in part.get("incidents", []):
            made.add("summary", ": ".join([what_happened(one), *values(one, "finding")]))
    made.add("summary", *(f"Language of the reasons: {one}" for one in values(part, "language")))
    for one in part.get("translations", []):
        made.add("summary", f"Translation ({one['language']}), not authentic: {one['statement_of_case']}")
    return made


def incidents(proven, name, part):
    made = []
    is_craft = part["subject"]["kind"] in CRAFT
    for serial, one in enumerate(part.get("incidents", []), 1):
        if is_craft and not (roles(one) or values(one, "attributed_by")):
            continue
        event = Entity(f"{name}-incident-{serial}", "Event", what_happened(one))
        first, _, last = str(one["date"]).partition("/")
        event.add("name", event.caption[:384])
        if not is_craft:
            event.add("involved", name)
        event.add("startDate", first.rstrip("~"))
        event.add("endDate", (last or first).rstrip("~"))
        event.add("location", one["place"][:250])
        event.add("country", *(country.lower() for country in values(one, "country")))
        event.add("keywords", *values(one, "agent"))
        event.add("description", *values(one, "finding"))
        if proven.edition >= 8:
            event.add("recordId", attack_key(one))
        event.add("summary", *(f"Attributed by {body}" for body in values(one, "attributed_by")))
        made.append(event)
        if is_craft or roles(one):
            made.append(Entity(f"{event.id}-role", "UnknownLink"))
            made[-1].add("subject", name)
            made[-1].add("object", event.id)
            made[-1].add("role", *roles(one))
    return made


def roles(incident: dict[str, Any]) -> list[str]:
    return sorted(set(incident.get("roles", [])))


def events_in_order(part: dict[str, Any]) -> list[dict[str, str]]:
    rest, found = list(part.get("events", [])), []
    while rest:
        # A colon sorts after the month and the day of any more precise date.
        first_end = min(one["date"].rstrip("~") + ":" for one in rest)
        found.append(next(one for one in rest if one["date"].rstrip("~") < first_end))
        rest.remove(found[-1])
    return found


def event_source(event: dict[str, str]) -> list[str]:
    return [*values(event, "authority"), *values(event, "reference")]


def event_line(event: dict[str, str]) -> str:
    return f"{event['date']}: {', '.join([event['kind'], *event_source(event)])}"


def proceedings(main: Entity, part: dict[str, Any]) -> list[Entity]:
    """A subject's court cases, then their steps. Other events are added to its own entity."""
    cases: dict[object, Entity] = {}
    steps = []
    for serial, one in enumerate(events_in_order(part), 1):
        if one["kind"] not in ("warrant", "warrant_quashed", "indictment", "conviction", "acquittal"):
            if one["kind"] == "death" and part["subject"]["kind"] == "person":
                main.add("deathDate", one["date"].rstrip("~"))
            main.add("notes", f"event: {event_line(one)}")
            continue
        caption = ", ".join(["Proceedings", *event_source(one)])
        key = (one.get("authority"), one.get("reference") or serial)
        case = cases.setdefault(key, Entity(f"{main.id}-case-{serial}", "CourtCase", caption))
        case.add("name", caption[:384])
        case.add("court", *values(one, "authority"))
        case.add("caseNumber", *(text for text in values(one, "reference") if len(text) <= 64))
        case.add("summary", event_line(one))
        step = Entity(f"{main.id}-event-{serial}", "CourtCaseParty")
        step.add("party", main.id)
        step.add("case", case.id)
        step.add("status", one["kind"])
        step.add("date", one["date"].rstrip("~"))
        steps.append(step)
    return [*cases.values(), *steps]


def attack_key(incident: dict[str, str]) -> str:
    """The key that the events of one attack have in common."""
    place = hyphenated(incident["place"])
    if not 0 < len(place) <= 48:
        place = f"{place[:48]}-{hashlib.sha256(incident['place'].encode()).hexdigest()[:8]}"
    return "-".join([hyphenated(str(incident["date"])), *values(incident, "country"), place]).lower()


def hyphenated(text: str) -> str:
    """The runs of letters and digits in a text's transliteration, with hyphens between them."""
    if not text.isascii():
        try:
            from anyascii import anyascii
        except ImportError:
            raise SystemExit("NOT CHECKED: this list needs one more package: pip install anyascii==0.3.3") from None
        text = anyascii(text)
    return "-".join(re.findall("[A-Za-z0-9]+", text))


def measure_id(edition: int, name: str, member: str, own: str) -> str:
    if edition < 9 or re.fullmatch("[A-Za-z0-9.-]*[A-Za-z0-9]", own):
        return f"{name}-{member.lower()}-{own}"
    return f"{name}--{member.lower()}-" + "".join(c if c.isalnum() else f"-{ord(c):02x}" for c in own)


def measure(edition, name, one, status):
    """A member's measure."""
    made = Entity(measure_id(edition, name, one["member"], one["id"]), "Sanction", one["programme"])
    made.add("entity", name)
    made.add("country", *([one["member"].lower()] if len(one["member"]) == 2 else []))
    made.add("authority", one["member"])
    made.add("program", one["programme"])
    made.add("description", one["legal_act"])
    made.add("recordId", *values(one, "reference"))
    made.add("provisions", *one["imposes"])
    made.add("startDate", one["from"].rstrip("~"))
    made.add("endDate", *(date.rstrip("~") for date in [one["ended"] or one.get("until")] if date))
    made.add("status", status)
    return made


def values(of, field):
    return [of[field]] if field in of else []


def ascii_lower(text):
    return "".join(c.lower() if c.isascii() else c for c in text)


def primary_name(of):
    return next(name["full"] for name in of["names"] if name.get("kind") == "primary")


def record_name(record):
    return f"{record['list']}:{record['id']}"


def one_line(address):
    return ", ".join(address[part] for part in ("street", "city", "region", "postal_code", "country") if part in address)


def what_happened(incident):
    return f"Chemical attack, {incident['place']}, {incident['date']}"


def involvement(part):
    return [one for one in INVOLVEMENTS if one in part.get("involvement", [])]


# names.txt and targets.simple.csv


def names(proven):
    of_entries = (unique(proven.unsplit(n["full"], " ") for n in entry["part"]["subject"]["names"]) for entry in proven.listed())
    return "".join(f"{name}\n" for of_entry in of_entries for name in of_entry).encode()


def unique(items):
    return list(dict.fromkeys(items))


def table(proven):
    columns = "id schema name aliases birth_date countries addresses identifiers sanctions phones emails dataset first_seen last_seen last_change"
    columns += " program_ids" if proven.edition >= 5 else ""
    rows = [columns.split()] + [table_row(proven, entry) for entry in proven.listed()]
    return csv_file(proven, rows)


def links_table(proven: Proven) -> bytes:
    links, rows = Links(proven, proven.size), ["source_id source_name relation target_id target_name target_status schema id".split()]
    for entry in proven.listed():
        own = [entry["id"], primary_name(entry["part"]["subject"])]
        for e in links.edges(entry["id"]):
            rows.append([*own, e.relation, e.end.id, e.end.name, e.end.status, e.schema, e.id, *e.dates])
    rows[0] += ["from", "until"]
    rows = [row if proven.rules_version >= 4 else row[:-2] for row in rows]
    return "\ufeff".encode() + csv_file(proven, [[guarded(cell) for cell in row] for row in rows])


def csv_file(proven: Proven, rows: list[list[str]]) -> bytes:
    text = "".join(",".join('"' + cell.replace('"', '""') + '"' for cell in row) + "\n" for row in rows)
    return proven.unsplit(text, " ").encode()


def table_row(proven, entry):
    of, dataset = entry["part"]["subject"], proven.genesis["name"]
    measures = [
        f"{m['member']} - {m['programme']} - {m['from']}" + (f" to {m['ended'] or m['until']}" if m["ended"] or "until" in m else "")
        for m in entry["measures"]
    ]
    countries = {a["country"] for a in of.get("addresses", []) if "country" in a} | set(of.get("nationalities", []))
    contacts = {kind: [c["value"] for c in of.get("contacts", []) if c["kind"] == kind] for kind in ("phone", "email")}
    programmes = [f"{p['authority']}-{p['code']}" for p in of.get("programmes", [])]
    programmes += [f"{m['member']}-{m['programme']}" for m in entry["measures"] if is_in_force(proven, m)]
    are_numbers = all(not n.startswith("-") and all(c in "0123456789+ ()-./" for c in n) for n in contacts["phone"])
    return [
        entry["id"],
        SCHEMAS[of["kind"]],
        guarded(primary_name(of)),
        joined(name["full"] for name in of["names"] if name.get("kind") != "primary"),
        joined(end.rstrip("~") for date in of.get("birth_dates", []) for end in str(date).split("/")),
        joined(country.lower() for country in sorted(countries)),
        joined(one_line(address) for address in of.get("addresses", [])),
        joined(one["value"] + (" (forged)" if proven.is_forged(one) else "") for one in of.get("identifiers", [])),
        joined([f"{dataset} - {entry['listed'][:10]}", *measures]),
        joined(contacts["phone"], (lambda text: text) if are_numbers else guarded),
        joined(contacts["email"]),
        guarded(dataset),
        entry["listed"][:19],
        proven.time[:19],
        entry["changed"][:19],
        *([joined(programmes)] if proven.edition >= 5 else []),
    ]


def guarded(text):
    """A spreadsheet takes what begins with one of these for a formula, unless an apostrophe precedes it."""
    return "'" + text if text.lstrip("'").startswith(("=", "+", "-", "@", "\t")) else text


def joined(items, written=guarded):
    cells = unique(written(item) for item in items)
    return ";".join('"' + cell.replace('"', '""') + '"' if ";" in cell or '"' in cell else cell for cell in cells)


# list.xml and feed.atom


def escaped(text):
    def one(c):
        special = {"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;"}.get(c)
        return special or (c if c in "\n\t" or " " <= c <= "\ufffd" or c >= "\U00010000" else "\ufffd")

    return "".join(one(c) for c in text)


class Xml:
    """Elements, each on a line of its own."""

    def __init__(self):
        self.lines = ['<?xml version="1.0" encoding="UTF-8"?>']

    def open(self, name, /, **attributes):
        self.lines.append(f"<{name}{self.attributes(attributes)}>")

    def close(self, name):
        self.lines.append(f"</{name}>")

    def text(self, name, text, /, **attributes):
        self.lines.append(f"<{name}{self.attributes(attributes)}>{escaped(text)}</{name}>")

    def optional(self, of, **elements):
        for name, field in elements.items():
            for text in values(of, field):
                self.text(name, text)

    @staticmethod
    def attributes(of):
        return "".join(f' {name.rstrip("_")}="{escaped(value)}"' for name, value in of.items() if value is not None)

    def encoded(self, proven):
        return proven.unsplit("".join(line + "\n" for line in self.lines), "&#x{:X};").encode()


def document(proven):
    xml = Xml()
    about = {"name": proven.genesis["name"], "federation": proven.federation, "size": str(proven.size), "root": proven.root}
    xml.open("list", xmlns="urn:comity:list:1", **about, updated=proven.time)
    for entry in proven.listed():
        part, of = entry["part"], entry["part"]["subject"]
        times = {"listed": entry["listed"], "changed": entry["changed"]}
        xml.open("entry", id=entry["id"], kind=of["kind"], **times, proposer=entry["proposer"])
        subject_elements(proven, xml, of)
        xml.text("reasons", part["statement_of_case"])
        xml.optional(part, reasonsLanguage="language")
        for one in part.get("translations", []):
            xml.text("translation", one["statement_of_case"], language=one["language"])
        for one in involvement(part):
            xml.text("involvement", one)
        for one in part.get("incidents", []):
            xml.open("incident", date=str(one["date"]))
            xml.optional(one, place="place", country="country", agent="agent", finding="finding")
            for role in roles(one):
                xml.text("role", role)
            xml.optional(one, attributedBy="attributed_by")
            xml.close("incident")
        for one in events_in_order(part):
            xml.open("event", kind=one["kind"], date=one["date"])
            xml.optional(one, authority="authority", reference="reference")
            xml.close("event")
        for one in part.get("measures", []):
            xml.text("sought", one.get("note", ""), kind=one["kind"])
        for member in entry["consents"]:
            xml.text("consent", member, by="vote")
        for member in not_objecting(entry):
            if proven.edition >= 6:
                xml.text("noObjection", member)
            else:
                xml.text("consent", member, by="silence")
        for one in entry["measures"]:
            xml.open("measure", member=one["member"], id=one["id"], from_=one["from"], until=one.get("until"), ended=one["ended"])
            xml.optional(one, programme="programme", legalAct="legal_act", reference="reference")
            for imposed in one["imposes"]:
                xml.text("imposes", imposed)
            xml.close("measure")
        xml.close("entry")
    xml.close("list")
    return xml.encoded(proven)


def subject_elements(proven, xml, of):
    for one in of["names"]:
        more = {"quality": one.get("quality", "strong"), "script": one.get("script"), "language": one.get("language")}
        xml.text("name", one["full"], kind=one.get("kind", "alias"), **more)
    for element, field in (("birthDate", "birth_dates"), ("birthPlace", "birth_places"), ("nationality", "nationalities")):
        for text in of.get(field, []):
            xml.text(element, str(text))
    xml.optional(of, gender="gender")
    for position in of.get("positions", []):
        xml.text("position", position)
    for one in of.get("identifiers", []):
        forged = "true" if proven.is_forged(one) else None
        xml.text("identifier", one["value"], kind=one["kind"], country=one.get("country"), scheme=one.get("scheme"), forged=forged)
    for one in of.get("addresses", []):
        xml.open("address")
        xml.optional(one, street="street", city="city", region="region", postalCode="postal_code", country="country", remark="remark")
        xml.close("address")
    for one in of.get("contacts", []):
        xml.text("contact", one["value"], kind=one["kind"])
    for one in of.get("programmes", []):
        xml.text("programme", one["code"], authority=one["authority"])
    for one in of.get("links", []):
        record = record_name(one["record"]) if "record" in one else None
        dates = {end: one.get(end) for end in ("from", "until")}
        xml.text("link", one["name"], relation=one["relation"], record=record, **dates)
    if "craft" in of:
        xml.open("craft")
        xml.optional(of["craft"], callSign="call_sign", type="craft_type", tonnage="tonnage", grossTonnage="gross_tonnage")
        xml.optional(of["craft"], flag="flag", owner="owner")
        xml.close("craft")
    for one in of.get("source_records", []):
        xml.text("sourceRecord", one["id"], list=one["list"])
    for note in of.get("notes", []):
        xml.text("note", note)


def feed(proven):
    xml, name = Xml(), proven.genesis["name"]
    feed_id = f"urn:comity:{proven.federation}"
    xml.open("feed", xmlns="http://www.w3.org/2005/Atom")
    xml.text("id", feed_id)
    xml.text("title", f"{name}: changes of the list")
    xml.text("updated", proven.time)
    xml.open("author")
    xml.text("name", name)
    xml.close("author")
    texts = {entry["id"]: entry["part"] for entry in proven.listed()}
    if proven.edition >= 5:  # Whoever left the list keeps the name, unless it is erased.
        for entry in proven.ids():
            if not proven.hides_texts(entry):
                texts[entry] = [p["text"] for _, p in proven.entries[entry]["history"] if p["event"] in ("listed", "amended")][-1]
    called = {entry: f"{entry} ({primary_name(text['subject'])})" for entry, text in texts.items() if text}
    told = [(leaf, publication, sentence(proven, leaf, publication, called)) for leaf, publication in enumerate(proven.history)]
    for leaf, publication, title in [one for one in reversed(told) if one[2]][:100]:
        xml.open("entry")
        xml.text("id", f"{feed_id}:{leaf}")
        xml.text("title", title)
        xml.text("updated", publication["list_time"])
        xml.text("content", title, type="text")
        xml.close("entry")
    xml.close("feed")
    return xml.encoded(proven)


def sentence(proven, leaf, publication, called):
    def announced(word, date):
        return f", {word} {date}" if proven.edition > 1 and is_after(date, publication["list_time"]) else ""

    event, about, by = publication["event"], publication["about"], publication["by"]
    named = {field: called.get(about[field], about[field]) for field in ("entry", "into") if field in about}
    if event in ("listed", "amended"):
        return f"{named['entry']} was {event}"
    if event == "delisted":
        first = next(p for _, p in proven.entries[about["entry"]]["history"] if p["event"] == "delisted")
        what = "left the list" if first == publication else "was annulled"
        return f"{named['entry']} {what}: {about['ground'].replace('_', ' ')}"
    if event == "merged":
        return f"{named['entry']} is one subject with {named['into']}"
    if event == "measure_attached":
        measure = about["measure"]
        standing = announced("in force from", measure["from"])
        if proven.edition >= 5 and has_expired(measure, publication["list_time"]):
            standing = f", which ended {measure['until']}"
        elif proven.edition >= 5 and not any(kind in MEASURES for kind in measure["imposes"]):
            standing = ", which names nothing that a measure can impose"
        return f"{named['entry']}: {by['member']['member']} attached its measure {measure['id']}{standing}"
    if event == "measure_ended":
        ends = announced("as of", about["ended"])
        if proven.edition == 10 and (new := proven.replacement(leaf, publication)):
            return f"{named['entry']}: {by['member']['member']} replaced its measure {about['measure']} by {new['id']}{ends}"
        return f"{named['entry']}: {by['member']['member']} ended its measure {about['measure']}{ends}"
    return None


# list.xlsx

SPREADSHEET = "application/vnd.openxmlformats-officedocument.spreadsheetml"
MAIN = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
RELATIONS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
PACKAGE = "http://schemas.openxmlformats.org/package/2006"
HEAD = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
STYLES = (
    f'<styleSheet xmlns="{MAIN}"><fonts count="2"><font><sz val="11"/><name val="Calibri"/></font>'
    '<font><b/><sz val="11"/><name val="Calibri"/></font></fonts>'
    '<fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>'
    '<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>'
    '<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>'
    '<cellXfs count="2"><xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>'
    '<xf numFmtId="0" fontId="1" fillId="0" borderId="0" xfId="0" applyFont="1"/></cellXfs>'
    '<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>'
)


def workbook(proven):
    sheets = [
        ("Entries", ENTRY_COLUMNS + (" No_objection_from:24" if proven.edition >= 6 else ""), lambda entry: [entry_row(proven, entry)]),
        ("Names", "Entry:14 Name:60 Which:12 Quality:10 Script:8 Language:10", name_rows),
        ("Identifiers", "Entry:14 Kind:24 Number:40 Country:8 Scheme:20", lambda entry: identifier_rows(proven, entry)),
        ("Addresses", "Entry:14 Street:50 City:24 Region:20 Postal_code:12 Country:8 Remark:40", address_rows),
        ("Measures", MEASURE_COLUMNS, measure_rows),
        ("Details", "Entry:14 What:24 Text:120", detail_rows),
    ]
    numbered = list(enumerate(sheets, 1))
    types = "".join(
        f'<Override PartName="/xl/worksheets/sheet{n}.xml" ContentType="{SPREADSHEET}.worksheet+xml"/>' for n, _ in numbered
    )
    relations = "".join(
        f'<Relationship Id="rId{n}" Type="{RELATIONS}/worksheet" Target="worksheets/sheet{n}.xml"/>' for n, _ in numbered
    )
    named = "".join(f'<sheet name="{name}" sheetId="{n}" r:id="rId{n}"/>' for n, (name, _, _) in numbered)
    parts = {
        "[Content_Types].xml": f'<Types xmlns="{PACKAGE}/content-types">'
        '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
        f'<Override PartName="/xl/workbook.xml" ContentType="{SPREADSHEET}.sheet.main+xml"/>'
        f'<Override PartName="/xl/styles.xml" ContentType="{SPREADSHEET}.styles+xml"/>{types}</Types>',
        "_rels/.rels": f'<Relationships xmlns="{PACKAGE}/relationships"><Relationship Id="rId1" Type="{RELATIONS}/officeDocument" '
        'Target="xl/workbook.xml"/></Relationships>',
        "xl/workbook.xml": f'<workbook xmlns="{MAIN}" xmlns:r="{RELATIONS}"><sheets>{named}</sheets></workbook>',
        "xl/_rels/workbook.xml.rels": f'<Relationships xmlns="{PACKAGE}/relationships">{relations}'
        f'<Relationship Id="rId0" Type="{RELATIONS}/styles" Target="styles.xml"/></Relationships>',
        "xl/styles.xml": STYLES,
    }
    for n, (_, columns, rows) in numbered:
        parts[f"xl/worksheets/sheet{n}.xml"] = worksheet(proven, columns, rows)
    return archive({name: (HEAD + text).encode() for name, text in parts.items()})


def worksheet(proven, columns, rows):
    titles = [column.replace("_", " ").split(":") for column in columns.split()]
    widths = "".join(f'<col min="{n}" max="{n}" width="{width}" customWidth="1"/>' for n, (_, width) in enumerate(titles, 1))
    lines = [row_xml([title for title, _ in titles], ' s="1"')]
    all_rows = [cells for entry in proven.listed() for cells in rows(entry)]
    lines += [row_xml(cells) for cells in all_rows[:1_048_574]]
    if len(all_rows) > 1_048_574:
        lines.append(row_xml(["A sheet holds no more rows: the whole list is in list.xml."]))
    return (
        f'<worksheet xmlns="{MAIN}"><sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" '
        f'activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>{widths}</cols><sheetData>\n'
        + "".join(lines)
        + "</sheetData></worksheet>"
    )


def row_xml(cells, style=""):
    written = [f'<c t="inlineStr"{style}><is><t xml:space="preserve">{cell_text(c)}</t></is></c>' if c else "<c/>" for c in cells]
    return f"<row>{''.join(written)}</row>\n"


def cell_text(text):
    """At most 32,767 UTF-16 units; `_x0041_` would be read as `A`, so its underscore is written as such a thing itself."""

    def units(text):
        return len(text.encode("utf-16-le")) // 2

    if units(text) > 32_767:
        cut = " … (cut: the whole text is in list.xml)"
        fitting = text.encode("utf-16-le")[: 2 * (32_767 - units(cut))].decode("utf-16-le", "ignore")
        text = fitting + cut
    first, *pieces = escaped(text).split("_x")
    is_code = [len(p) >= 5 and p[4] == "_" and all(c in "0123456789abcdefABCDEF" for c in p[:4]) for p in pieces]
    return first + "".join(("_x005F_x" if code else "_x") + piece for code, piece in zip(is_code, pieces))


ENTRY_COLUMNS = (
    "Entry:14 Name:40 Kind:14 Born_or_founded:16 Nationality:12 Listed:12 Changed:12 Proposed_by:12 Agreed_by:24 "
    "Measures_in_force_of:24 Reasons:100"
)
MEASURE_COLUMNS = "Entry:14 Member:8 Measure:24 Programme:40 Legal_act:60 Reference:24 Imposes:30 From:12 Until:12 Ended:12"


def entry_row(proven, entry):
    of = entry["part"]["subject"]
    is_separate = proven.edition >= 6
    return [
        entry["id"],
        primary_name(of),
        of["kind"].replace("_", " "),
        ", ".join(map(str, of.get("birth_dates", []))),
        ", ".join(of.get("nationalities", [])),
        entry["listed"][:10],
        entry["changed"][:10],
        entry["proposer"],
        ", ".join(entry["consents"] + ([] if is_separate else not_objecting(entry))),
        ", ".join(sorted({one["member"] for one in entry["measures"] if is_in_force(proven, one)})),
        entry["part"]["statement_of_case"],
        *([", ".join(not_objecting(entry))] if is_separate else []),
    ]


def name_rows(entry):
    which = {"primary": "primary", "alias": "also", "former": "formerly", "current": "now"}
    return [
        [entry["id"], n["full"], which[n.get("kind", "alias")], n.get("quality", "strong"), n.get("script", ""), n.get("language", "")]
        for n in entry["part"]["subject"]["names"]
    ]


def identifier_rows(proven, entry):
    rows = []
    for one in entry["part"]["subject"].get("identifiers", []):
        kind, scheme = (f"forged {one['kind']}", "") if proven.is_forged(one) else (one["kind"], one.get("scheme", ""))
        rows.append([entry["id"], kind, one["value"], one.get("country", ""), scheme])
    return rows


def address_rows(entry):
    fields = ("street", "city", "region", "postal_code", "country", "remark")
    return [[entry["id"], *(one.get(field, "") for field in fields)] for one in entry["part"]["subject"].get("addresses", [])]


def measure_rows(entry):
    return [
        [entry["id"], m["member"], m["id"], m["programme"], m["legal_act"], m.get("reference", ""), ", ".join(m["imposes"])]
        + [m["from"], m.get("until", ""), m["ended"] or ""]
        for m in entry["measures"]
    ]


def detail_rows(entry):
    part, of = entry["part"], entry["part"]["subject"]
    rows = [("place of birth", place) for place in of.get("birth_places", [])]
    rows += [("gender", text) for text in values(of, "gender")]
    rows += [("position", text) for text in of.get("positions", [])]
    rows += [(one["kind"], one["value"]) for one in of.get("contacts", [])]
    rows += [("programme", f"{one['authority']}: {one['code']}") for one in of.get("programmes", [])]
    for one in of.get("links", []):
        name = one["name"] + "".join(f" ({record_name(r)})" for r in values(one, "record"))
        dates = [(end, date) for end in ("from", "until") for date in values(one, end)]
        period = "".join(f" {end} {'about ' * date.endswith('~')}{date.rstrip('~')}" for end, date in dates)
        rows.append((one["relation"].replace("_", " "), f"{name},{period}" if period else name))
    for field in ("call_sign", "craft_type", "tonnage", "gross_tonnage", "flag", "owner"):
        rows += [(field.replace("craft_", "").replace("_", " "), text) for text in values(of.get("craft", {}), field)]
    rows += [(one["list"], one["id"]) for one in of.get("source_records", [])]
    rows += [("involvement", one) for one in involvement(part)]
    for one in part.get("incidents", []):
        said = [one[field] for field in ("place", "country", "agent", "finding") if field in one]
        rows.append(("incident", f"{one['date']}: {', '.join(said)}"))
        rows += [("role", f"{one['date']}, {one['place']}: {role}") for role in roles(one)]
        rows += [("attributed by", f"{one['date']}, {one['place']}: {body}") for body in values(one, "attributed_by")]
    rows += [("event", event_line(one)) for one in events_in_order(part)]
    rows += [("language of the reasons", one) for one in values(part, "language")]
    for one in part.get("translations", []):
        rows.append((f"translation ({one['language']}), not authentic", one["statement_of_case"]))
    rows += [("asked of the members", ": ".join([one["kind"], *values(one, "note")])) for one in part.get("measures", [])]
    rows += [("note", text) for text in of.get("notes", [])]
    return [[entry["id"], *row] for row in rows]


def archive(parts):
    """A ZIP archive, stored and dated 1980-01-01."""
    out, directory = b"", b""
    for name, content in parts.items():
        name = name.encode()
        common = struct.pack("<5H3I2H", 20, 0x0800, 0, 0, 0x0021, zlib.crc32(content), len(content), len(content), len(name), 0)
        directory += b"PK\1\2" + struct.pack("<H", 20) + common + bytes(10) + struct.pack("<I", len(out)) + name
        out += b"PK\3\4" + common + name + content
    end = b"PK\5\6" + bytes(4) + struct.pack("<2H2IH", len(parts), len(parts), len(directory), len(out), 0)
    return out + directory + end
