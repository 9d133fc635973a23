# yaml-language-server: $schema=evidence.schema.json
# For your editor, put that file beside this one: comity evidence add --schema > evidence.schema.json
# An evidence reference: a pointer to material that stays where it is. `comity evidence add MATERIAL -f FILE` adds its sha256 and its
# size. Where the material is on another network, write them here: sha256: "64 hexadecimal digits", bytes: 48211
title: Intercepted call of 4 April 2017
marking:
  tier: secret                # may be stricter than that of the proposal that it supports
  caveats: [orcon]
  releasable_to: [DE]
  handling: with_consent      # use in proceedings: free, with_consent, never
material: audio               # document, image, video, audio, sample, testimony, signals, ...
description: Two officers speak of the delivery.
reliability: B
credibility: 2
links:                        # proposals, incidents and entries that it bears on; shown only to whom those are
  - FR-P-0000000000000000
# From here on source-revealing: only for whom the policy permits read_sources.
holder: The service
collected:
  date: 2017-04-04
  by: Station 9
custody:                      # in order, only ever appended to: comity evidence custody
  - from: Station 9
    to: The service
    at: 2017-04-05T10:00:00Z
    seal: S-4471
    hash_checked: false       # true where whoever took it compared the sha256
# Stays on this node: it is never shared.
locator: vault/7/41
