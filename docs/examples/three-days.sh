# shellcheck shell=bash
# What the states do while a bank screens: they decide, and publish ./list once their nodes have cosigned.
# Source it from the checkout.

. docs/examples/four-states.sh

states_list_orlante() {
  approved fr proposal table "$(draft 'ORLANTE, Mira' | grep -o -m 1 'FR-P-[0-9A-Z]*')" || return
  all_vote --all-open || return
  until comity list publish ./list && grep -q ORLANTE list/proof.json; do sleep 1; done
}

states_annul_orlante() {
  local entry
  entry=$(comity list list --name ORLANTE -o json | jq -r '.entries[0].id')
  approved fr list delist "$entry" --ground mistaken_identity --statement 'A namesake.' || return
  approved de ballot vote "$(comity ballot list --open -o json | jq -r '.ballots[0].id')" yes || return
  until comity list publish ./list && ! grep -q ORLANTE list/proof.json; do sleep 1; done
}

comity list publish ./list
