# How far this member's own people are cleared, whatever their role. Nobody sees above it, on own records and on received ones.
default:                      # everybody who is not named
  tier: restricted
people:                       # by the name in the certificate: desk-7 of spiffe://fr.comity.example/operator/desk-7
  desk-7:
    tier: secret
    compartments: [TIGER]     # need to know: a record in two compartments needs both
  desk-8:
    tier: confidential
    # display_name: Claire Martin   # what colleagues see in the console
    # sees_titles: true             # as an auditor, the titles of records within this clearance
