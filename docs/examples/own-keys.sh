# shellcheck shell=bash
# Four of France's people in the demonstration make a key, have it signed, and add a context. Their fingerprints go
# into pins.yaml. It needs jq.

demonstration=$(dirname "$COMITY_CONFIG")
endpoint=$(comity context show fr-admin-ops-1 -o json | jq -r .endpoint)

# own_key ROLE NAME
own_key() {
  local fingerprint who=(--member FR --role "$1" --name "$2")
  fingerprint=$(comity pki request "${who[@]}" -o json | jq -r .fingerprint)
  echo "  $2: {$1: [$fingerprint]}" >>pins.yaml
  comity pki sign "$1-$2.csr" "${who[@]}" --keys "$demonstration" --days 90
  cp "$demonstration/fr/$1-$2.pem" .
  comity context add "$2" --endpoint "$endpoint" --certificate "$1-$2.pem" --key "$1-$2.key" \
    --genesis "$demonstration/genesis.json"
}

printf 'enforced: true\nkeys:\n' >pins.yaml
own_key policy legal-7
own_key operator desk-7
own_key approver desk-8
own_key auditor audit-7
