# What the policies in force must decide: who, what, expected. `comity policy test FILE` decides each and says which do not hold.
cases:
  - name: Germany reads confidential proposals, without their sources
    party: DE
    record: {kind: proposal, tier: confidential}
    expect: read              # nothing, discover, read or read_sources
  - name: Germany is not shown compartment TIGER
    party: DE
    record: {kind: evidence, tier: restricted, compartments: [TIGER]}
    expect: nothing
    because: [de-no-tiger]    # the policies that decide; leave it out where that does not matter
  - name: What is not shared stays
    party: DE
    record: {kind: proposal, tier: public}
    shared: false
    expect: nothing
