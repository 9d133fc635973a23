# shellcheck shell=bash
# Plays the people of the demonstration's four states. Source it from the checkout. It needs jq.

# approved STATE COMMAND...: the state's operator runs a command, and its approver approves it.
approved() {
  local state=$1 approvals id
  shift
  approvals=$(comity --context "$state-operator-desk-1" "$@" -o json) || return
  for id in $(jq -r '.id // .approvals[]' <<<"$approvals"); do
    approve_unread "$state" "$id" || return
  done
}

# approve_unread STATE APPROVAL: the approver agrees without reading it. Do that only in a demonstration.
approve_unread() {
  comity --context "$1-approver-desk-2" approve show "$2" --all &>/dev/null
  comity --context "$1-approver-desk-2" approve yes "$2" --yes
}

# all_vote BALLOTS...: all four states vote yes.
all_vote() {
  local state
  for state in fr de ca au; do approved "$state" ballot vote "$@" yes || return; done
}

# draft NAME: France drafts a proposal.
draft() {
  comity proposal draft -f - <<END
title: $1
marking: {tier: official}
subject: {kind: person, names: [{full: "$1", kind: primary}]}
statement_of_case: Directed the filling of munitions.
involvement: [produces]
END
}

# apply_policy STATE PARTNER FILE: the state puts a policy for a partner into force.
apply_policy() {
  local id
  id=$(comity --context "$1-policy-legal-1" policy apply --party "$2" "$3" -o json | jq -r .id)
  approve_unread "$1" "$id"
}

# example_policy STATE PARTNER: the same with the example policy.
example_policy() {
  comity policy check --example | sed "s/DE\"/$2\"/; s/\"de-/\"${2,,}-/" >"$2.cedar"
  apply_policy "$1" "$2" "$2.cedar"
}

# replace FILE OLD NEW: what a person does in an editor.
replace() {
  local text
  text=$(<"$1")
  printf '%s\n' "${text//"$2"/"$3"}" >"$1"
}
