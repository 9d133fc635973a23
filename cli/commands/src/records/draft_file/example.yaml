# yaml-language-server: $schema=proposal.schema.json
# For your editor, put that file beside this one: comity proposal draft --schema > proposal.schema.json
# A proposal: a member's case for designating a subject. Only `title`, `marking`, `subject` and `statement_of_case` must
# be there. Keep it as draft.yaml, then: comity proposal draft -f draft.yaml
title: "QASRELI, Bahur Imdad"

# Who may have the record at all. tier: public, official, restricted, confidential, secret or top_secret.
marking:
  tier: restricted
  releasable_to: [DE, CA]        # empty: only your own ministry
  caveats: [orcon]               # no onward release without your consent
  handling: with_consent         # use in proceedings: free, with_consent or never

subject:
  kind: person                   # person, organization, vessel, aircraft or public_body
  names:
    - full: "QASRELI, Bahur Imdad"
      kind: primary              # exactly one; the others: alias, former, current
    - full: "بحور قصرلي"
      script: Arab               # ISO 15924
      language: ar
    - full: ABU SAHN
      quality: weak              # a hint only; strong where left out
  birth_dates: [1961, 1960-02, 1962~]   # 1961-02-07, 1961-02, 1961, 1961~ (circa), 1960/1962 (a range)
  birth_places: ["Homs, Syria"]
  nationalities: [SY]            # ISO 3166-1 alpha-2
  gender: male
  positions: [Brigadier General]
  identifiers:
    - kind: passport             # passport, national_id, tax_id, registration_number, imo_number, ...
      value: "000478882"
      country: SY
  addresses:
    - street: P.O. Box 1200
      city: Damascus
      country: SY
  contacts:
    - {kind: phone, value: "+963 11 000 0000"}
  programmes:
    - {authority: US-OFAC, code: NPWMD}
  links:
    - relation: linked_to
      name: MERIDAN CENTER FOR MATERIALS RESEARCH
      record: {list: us-ofac-sdn, id: "900001"}
      # from: 2013-05            # this and the other fields behind a # need version 4 of the rules
      # until: 2018
  notes:
    - What a source says and no other field holds.

# Written for publication: when it is tabled, all members get it, the subject, the measures and the incidents.
statement_of_case: |
  Brigadier General Qasreli directed production at the Meridan Center
  and signed for the precursors that were used on 4 April 2017.

# What the subject has to do with chemical weapons: develops, produces, acquires, stockpiles, transfers, uses, assists or
# associated. Nothing is tabled that has neither this nor an incident.
involvement: [produces, transfers]

measures:
  - kind: asset_freeze
  - {kind: travel_ban, note: "transit included"}

incidents:
  - date: 2017-04-04
    place: Tellban
    country: SY
    agent: sarin
    finding: "Report of the commission of inquiry, paragraph 12"
    # roles: [supplied]          # ordered, planned, carried_out, produced, supplied, transported, concealed, …
    # attributed_by: Commission of inquiry

# events:                        # warrant, indictment, conviction, acquittal, warrant_quashed, death, …
#   - {kind: warrant, date: 2023-11-14, authority: Court of Tellban, reference: 23/114}
# language: en                   # of the statement of case
# translations:
#   - language: fr
#     statement_of_case: Le général Qasreli a dirigé la production.

# Not published: for those who may read the record.
assessment: |
  He still holds the post.

# Not published, and kept from those who may not read sources.
sources:
  - description: Ministry of Foreign Affairs, note 12/2026
    reliability: B               # A (completely reliable) to F (cannot be judged)
    credibility: 2               # 1 (confirmed) to 6 (cannot be judged)
    locator: registry 12/2026
