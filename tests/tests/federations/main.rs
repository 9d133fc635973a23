//! What federations of real nodes do, also under faults: a file or a folder for each subject. They are one program, so that
//! it is linked once and other tests run while one waits.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test that cannot go on fails")]
#![allow(unreachable_pub, reason = "the modules of one program")]

mod any_client;
mod asked_again;
mod audit;
mod audit_bundle;
mod audit_retention;
mod audit_review;
mod audit_split;
mod audit_witnesses;
mod bad_input;
mod canaries;
mod certificates;
mod client;
mod clocks;
mod contact;
mod decided_meanwhile;
mod delistings;
mod demo;
mod entries;
mod exchange_bad_input;
mod exchange_bulk;
mod exchange_kills;
mod exchange_lies;
mod exchange_oracle;
mod far;
mod foreign_stores;
mod gaps;
mod hidden;
mod histories;
mod keys;
mod kill_loop;
mod known_members;
mod list_faults;
mod log_faults;
mod log_kills;
mod losses;
mod majority_only;
mod match_sets;
mod membership;
mod next_commands;
mod notified;
mod onward;
mod pages;
mod partitions;
mod personal_signatures;
mod postgres;
mod proof_forms;
mod proxies;
mod publication;
#[path = "../../../cli/publish/tests/support/mod.rs"]
mod published_lists;
mod quorum;
mod real_input;
mod recipients;
mod records;
mod records_bad_input;
mod replaced_node;
mod restored;
mod restored_with_partners;
mod running;
mod served_site;
mod shown_before;
mod silence;
mod site_in_browser;
mod snapshots;
mod suggested_commands;
#[path = "../support/mod.rs"]
mod support;
mod two_people;
mod unfit_keys;
mod watch;
mod withdrawn_before_a_loss;
