# shellcheck shell=bash
# France registers vault/tape.wav as evidence on the demonstration's first entry. It needs jq.

mkdir vault && echo 'a recording' >vault/tape.wav
entry=$(comity list list -o json | jq -r '.entries[0].id')
comity evidence add --example | sed "s/FR-P-0000000000000000/$entry/" >tape.yaml
comity evidence add vault/tape.wav -f tape.yaml
