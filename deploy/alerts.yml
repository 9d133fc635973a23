# Alert rules for Prometheus, whose job for the node must be named comity: see docs/how-to/monitor-node.md.
# After any alert, run `comity-node doctor` on the node's machine.
groups:
  - name: comity
    rules:
      - alert: ComityNodeDown
        expr: up{job="comity"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The node does not answer scrapes."
      - alert: ComityNotScraped
        expr: absent(up{job="comity"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no target in a job named comity, so no other alert of the node can fire."
      - alert: ComityNotServing
        expr: comity_serving == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The node runs, but does not serve."
      - alert: ComityAccessLogUnwritable
        expr: comity_access_log_writable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The access log cannot be written, so nobody is answered."
      - alert: ComityAccessLogUnconfirmed
        expr: comity_access_log_confirmed == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Too few members have confirmed the access log."
      - alert: ComityAccessLogUnwitnessed
        expr: comity_access_log_witnesses_working < comity_access_log_witnesses_needed
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Too few members cosign the access log."
      - alert: ComityListNotAgreed
        expr: comity_list_agreed == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "Too few nodes cosign the list, so nothing new is agreed."
      - alert: ComityQuorumAtRisk
        expr: comity_quorum_reachable_nodes == comity_quorum_needed_to_agree_nodes < comity_quorum_nodes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "If one more node fails, nothing new is agreed."
      - alert: ComityPartnerUnreachable
        expr: comity_partner_reachable == 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "The node of {{ $labels.partner }} does not answer."
      - alert: ComityClockWrong
        expr: comity_clock_correct == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The clock differs from most partners."
      - alert: ComityCertificateExpiresSoon
        expr: comity_certificate_expiry_timestamp_seconds{kind!="authority"} - time() < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.kind }} certificate expires within 7 days."
      - alert: ComityCertificateExpires
        expr: comity_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.kind }} certificate expires within 2 days."
      - alert: ComityAuthorityExpiresSoon
        expr: comity_certificate_expiry_timestamp_seconds{kind="authority"} - time() < 60 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The authority expires within 60 days."
      - alert: ComityPartnerCertificateExpires
        expr: comity_partner_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "The {{ $labels.kind }} certificate of {{ $labels.partner }} expires within 2 days."
      - alert: ComityDiskAlmostFull
        expr: comity_disk_free_bytes < 1024 * 1024 * 1024
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "Less than 1 GiB is free for {{ $labels.path }}."
      - alert: ComityBackupOld
        expr: time() - comity_backup_last_timestamp_seconds > comity_backup_max_age_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The newest backup is too old, or there is none."
      - alert: ComityNoBackups
        expr: comity_build_info unless on (job, instance) comity_backup_last_timestamp_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The node has no [backup] in its configuration."
      - alert: ComityStoreDamaged
        expr: comity_warning{code="STORE_DAMAGED"} == 1
        labels: {severity: critical}
        annotations:
          summary: "The national store is damaged. Restore it before the last good backup is deleted."
      - alert: ComityWarning
        expr: comity_warning{code!="STORE_DAMAGED"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The node warns with {{ $labels.code }}."
