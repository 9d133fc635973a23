"""Reads entities as FollowTheMoney's own tools do, and says what they would refuse, change or leave out."""

import json
import sys

from followthemoney import model, registry
from followthemoney.entity import ValueEntity

entities = [json.loads(line) for line in open(sys.argv[1], encoding="utf-8")]
schemata = {entity["id"]: model.get(entity["schema"]) for entity in entities}
problems = []
if len(schemata) != len({json.dumps(entity) for entity in entities}):
    problems.append("an id stands for two entities")
for entity in entities:
    schema, said = schemata[entity["id"]], entity["properties"]
    if not registry.entity.validate(entity["id"]):
        problems.append(f"{entity['id']}: the id is not valid")
    if schema is None:
        problems.append(f"{entity['id']}: there is no schema {entity['schema']}")
        continue
    problems += [f"{entity['id']}: {name} is missing" for name in schema.required if not said.get(name)]
    try:
        schema.validate(entity)
    except Exception as error:
        problems.append(f"{entity['id']}: {getattr(error, 'errors', error)}")
    read = ValueEntity.from_dict(dict(entity), cleaned=False)
    for name, values in said.items():
        prop = schema.get(name)
        if prop is None or prop.stub:
            problems.append(f"{entity['id']}: {entity['schema']} has no {name}")
            continue
        if len(read.get(name)) != len(values):
            problems.append(f"{entity['id']}: of {name} {values} is left {read.get(name)}")
        for value in values if prop.range else []:
            if schemata.get(value) is None or not schemata[value].is_a(prop.range):
                problems.append(f"{entity['id']}: {name} names {value}, which is no {prop.range.name}")
print("\n".join(problems) or f"{len(entities)} entities")
sys.exit(1 if problems else 0)
