# promtool test rules alerts_test.yml. The clock of a test begins at 0.
rule_files: [alerts.yml]
evaluation_interval: 5m
tests:
  - name: a healthy node raises no alert
    interval: 5m
    input_series:
      - {series: 'up{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_serving{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_access_log_writable{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_access_log_confirmed{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_access_log_witnesses_working{job="comity",instance="fr"}', values: 2+0x24}
      - {series: 'comity_access_log_witnesses_needed{job="comity",instance="fr"}', values: 2+0x24}
      - {series: 'comity_list_agreed{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_quorum_nodes{job="comity",instance="fr"}', values: 4+0x24}
      - {series: 'comity_quorum_needed_to_agree_nodes{job="comity",instance="fr"}', values: 3+0x24}
      - {series: 'comity_quorum_reachable_nodes{job="comity",instance="fr"}', values: 4+0x24}
      - {series: 'comity_partner_reachable{job="comity",instance="fr",partner="DE"}', values: 1+0x24}
      - {series: 'comity_clock_correct{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_certificate_expiry_timestamp_seconds{job="comity",instance="fr",kind="node"}', values: 691200+0x24}
      - {series: 'comity_certificate_expiry_timestamp_seconds{job="comity",instance="fr",kind="authority"}', values: 5270400+0x24}
      - {series: 'comity_partner_certificate_expiry_timestamp_seconds{job="comity",instance="fr",kind="node",partner="DE"}', values: 259200+0x24}
      - {series: 'comity_disk_free_bytes{job="comity",instance="fr",path="/data"}', values: 1073741824+0x24}
      - {series: 'comity_backup_last_timestamp_seconds{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_backup_max_age_seconds{job="comity",instance="fr"}', values: 172800+0x24}
      - {series: 'comity_warning{job="comity",instance="fr",code="FILE_REFUSED"}', values: 0+0x24}
      - {series: 'comity_build_info{job="comity",instance="fr"}', values: 1+0x24}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples: []
  - name: each problem raises its alert
    interval: 5m
    input_series:
      - {series: 'up{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_serving{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_access_log_writable{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_access_log_confirmed{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_access_log_witnesses_working{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_access_log_witnesses_needed{job="comity",instance="fr"}', values: 2+0x24}
      - {series: 'comity_list_agreed{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_quorum_nodes{job="comity",instance="fr"}', values: 4+0x24}
      - {series: 'comity_quorum_needed_to_agree_nodes{job="comity",instance="fr"}', values: 3+0x24}
      - {series: 'comity_quorum_reachable_nodes{job="comity",instance="fr"}', values: 3+0x24}
      - {series: 'comity_partner_reachable{job="comity",instance="fr",partner="DE"}', values: 0+0x24}
      - {series: 'comity_clock_correct{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_certificate_expiry_timestamp_seconds{job="comity",instance="fr",kind="node"}', values: 86400+0x24}
      - {series: 'comity_certificate_expiry_timestamp_seconds{job="comity",instance="fr",kind="authority"}', values: 5097600+0x24}
      - {series: 'comity_partner_certificate_expiry_timestamp_seconds{job="comity",instance="fr",kind="node",partner="DE"}', values: 86400+0x24}
      - {series: 'comity_disk_free_bytes{job="comity",instance="fr",path="/data"}', values: 536870912+0x24}
      - {series: 'comity_backup_last_timestamp_seconds{job="comity",instance="fr"}', values: 0+0x24}
      - {series: 'comity_backup_max_age_seconds{job="comity",instance="fr"}', values: 60+0x24}
      - {series: 'comity_warning{job="comity",instance="fr",code="FILE_REFUSED"}', values: 1+0x24}
      - {series: 'comity_warning{job="comity",instance="fr",code="STORE_DAMAGED"}', values: 1+0x24}
      - {series: 'comity_build_info{job="comity",instance="fr"}', values: 1+0x24}
      - {series: 'comity_build_info{job="comity",instance="other"}', values: 1+0x24}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ComityNodeDown"}', value: 1}
          - {labels: '{alertname="ComityNotServing"}', value: 1}
          - {labels: '{alertname="ComityAccessLogUnwritable"}', value: 1}
          - {labels: '{alertname="ComityAccessLogUnconfirmed"}', value: 1}
          - {labels: '{alertname="ComityAccessLogUnwitnessed"}', value: 1}
          - {labels: '{alertname="ComityListNotAgreed"}', value: 1}
          - {labels: '{alertname="ComityQuorumAtRisk"}', value: 1}
          - {labels: '{alertname="ComityPartnerUnreachable"}', value: 1}
          - {labels: '{alertname="ComityClockWrong"}', value: 1}
          - {labels: '{alertname="ComityCertificateExpiresSoon"}', value: 1}
          - {labels: '{alertname="ComityCertificateExpires"}', value: 1}
          - {labels: '{alertname="ComityAuthorityExpiresSoon"}', value: 1}
          - {labels: '{alertname="ComityPartnerCertificateExpires"}', value: 1}
          - {labels: '{alertname="ComityDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="ComityBackupOld"}', value: 1}
          - {labels: '{alertname="ComityNoBackups"}', value: 1}
          - {labels: '{alertname="ComityStoreDamaged"}', value: 1}
          - {labels: '{alertname="ComityWarning"}', value: 1}
  - name: a node that is not scraped raises an alert
    interval: 5m
    input_series:
      - {series: 'up{job="other",instance="fr"}', values: 1+0x24}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ComityNotScraped"}', value: 1}
