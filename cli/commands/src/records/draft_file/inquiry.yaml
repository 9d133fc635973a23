# yaml-language-server: $schema=inquiry.schema.json
# For your editor, put that file beside this one: comity inquiry add --schema > inquiry.schema.json
# A request for assistance. It needs at least one entry, subject or incident.
case: IIT 2027/14             # your own reference
marking:
  tier: restricted            # public, official, restricted, confidential, secret, top_secret
  releasable_to: [FR, DE]     # the parties that may be asked
entries: [CW-2026-0001]       # numbers on the agreed list
subjects:                     # people and bodies that are not on it
  - The commander of the air base in April 2017
incidents:                    # attacks; country, agent and finding may be left out
  - date: 2017-04-04          # or 2017-04, 2017, 2017-04-04/2017-04-06
    place: Khan Shaykhun
    country: SY
wanted: >
  Flight records and intercepted orders of that morning.
use: lead                     # lead (to direct an inquiry), or proceedings (as evidence)
due: 2030-03-01               # the last day for a reply
