# yaml-language-server: $schema=incident.schema.json
# For your editor, put that file beside this one: comity incident add --schema > incident.schema.json
# An incident: an attack, as this member knows of it. Everything but title, marking, date and place may be left out.
title: Attack of 4 April 2017
marking:
  tier: restricted            # public, official, restricted, confidential, secret, top_secret
  releasable_to: [DE, CA]     # the parties it may go to at all; none: only this member
date: 2017-04-04              # or 2017-04, 2017, 2017-04~ (circa), 2017-04-04/2017-04-06
place: Khan Shaykhun
country: SY
agent: sarin
description: >
  What happened, in the words of whoever established it.
attributions:                 # who held whom responsible, and where they said so
  - by: OPCW-UN Joint Investigative Mechanism
    to: Syrian Arab Republic
    finding: Seventh report, S/2017/904, paragraph 46
    date: 2017-10-26
sources:                      # source-revealing: only for whom the policy permits read_sources
  - description: Interview with a witness
    reliability: B            # A (completely reliable) to F (cannot be judged)
    credibility: 2            # 1 (confirmed) to 6 (cannot be judged)
