//! Random attempts by members that lie, repeat, reorder and do not answer, and the submissions for them.

use proptest::prelude::*;

use crate::list::{AttestTime, BallotId, Choice, Command, CommandId, EntryId, Ground, Motion, Submission};
use crate::members::member::MemberId;
use crate::members::rule::{BallotKind, Rule};
use crate::signatures::dsse::Envelope;
use crate::testing::{
    Federation, MemberKeys, Say, ballot_id, command_id, measure, member, proposal_id, public_text, roster_member,
    statement_text,
};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// The newest version of the rules that the second implementation knows.
pub(super) const NEWEST_RULES: u32 = 4;

/// Parties that can be admitted, and the numbers of their keys.
pub(super) const NEWCOMERS: [(&str, usize); 2] = [("NZ", 40), ("OPCW", 41)];

/// The rules that these federations start with and change to. Version 1 does not know the last one.
pub(super) const RULES: [&str; 7] = [
    "quorum(1/2)",
    "quorum(2/3)",
    "unanimity",
    "no_objection(period=2,notice=1)",
    "no_objection(period=3,notice=2,presence=1/2,closing=9,hold=1,extension=1)",
    "no_objection(period=4,notice=4,presence=1/1,closing=0,hold=2,extension=0)",
    "no_objection(period=2,notice=2,presence=1/2,off=2026-11-25+2026-11-28+2026-12-01)",
];

/// What a member tries. Numbers choose from a list, modulo its length.
#[derive(Debug, Clone)]
pub(super) enum Act {
    Table {
        who: usize,
        motion: Tried,
    },
    TableOfAnother {
        who: usize,
        proposal: u64,
    },
    Vote {
        who: usize,
        ballot: usize,
        choice: Choice,
        replaces: Replaces,
    },
    Withdraw {
        who: usize,
        ballot: usize,
    },
    Procedure {
        who: usize,
        ballot: usize,
        what: u8,
        other: usize,
    },
    Entry {
        who: usize,
        entry: u32,
        what: u8,
        name: u8,
    },
    Revoke {
        who: usize,
        decision: bool,
        node: bool,
    },
    /// One node attests a time this long after list time, and the newest rules that it supports.
    Attest {
        who: usize,
        seconds: i64,
        supports: u32,
    },
    /// All nodes attest that this much more time has passed.
    Pass {
        minutes: i64,
    },
    /// All nodes but some attest for this many hours, without a gap of two hours.
    Live {
        hours: i64,
        silent: u16,
    },
    /// Sends an earlier submission again, accepted or not.
    Repeat {
        which: usize,
    },
}

/// A motion that a member tables.
#[derive(Debug, Clone, Copy)]
pub(super) enum Tried {
    List(u64),
    Amend(u32, u64),
    Delist(u32, Ground),
    Merge(u32, u32),
    Erase(u32, u32),
    Suspend(usize),
    Readmit(usize),
    Expel(usize),
    Admit(usize),
    Rule(BallotKind, usize),
    Raise(u32),
}

/// The vote that a vote says it replaces.
#[derive(Debug, Clone, Copy)]
pub(super) enum Replaces {
    Nothing,
    /// The author's vote that counts, if there is one.
    Standing,
    /// Any command that was tried.
    Any(usize),
}

/// How an attempt is made invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    None,
    /// The right member's other key.
    OtherPurpose,
    /// Another member's key.
    OtherMember,
    /// A key that belongs to nobody.
    Stranger,
    /// The right key, and an unknown one.
    OneTooMany,
    /// One bit of the signature is changed.
    BentSignature,
    /// One bit of the payload is changed after signing.
    BentPayload,
    OtherFederation,
    /// The id of an earlier attempt.
    IdOf(usize),
    UnknownField,
    WrongText,
    SuperfluousOrMissingText,
}

impl Fault {
    /// Whether it is invalid whatever the state.
    pub(super) fn is_plain(self) -> bool {
        !matches!(self, Self::None | Self::IdOf(_))
    }
}

fn tried() -> impl Strategy<Value = Tried> {
    let (entry, who) = (1..4_u32, 0..9_usize);
    let ground = prop::sample::select(Ground::ALL.to_vec());
    let kind = prop::sample::select(BallotKind::ALL.to_vec());
    prop_oneof![
        12 => (0..4_u64).prop_map(Tried::List),
        2 => (entry.clone(), 0..4_u64).prop_map(|(entry, proposal)| Tried::Amend(entry, proposal)),
        3 => (entry.clone(), ground).prop_map(|(entry, ground)| Tried::Delist(entry, ground)),
        1 => (entry.clone(), entry).prop_map(|(entry, into)| Tried::Merge(entry, into)),
        2 => who.clone().prop_map(Tried::Suspend),
        2 => who.clone().prop_map(Tried::Readmit),
        1 => who.clone().prop_map(Tried::Expel),
        1 => who.prop_map(Tried::Admit),
        1 => (kind, 0..RULES.len()).prop_map(|(kind, rule)| Tried::Rule(kind, rule)),
        1 => (2..=NEWEST_RULES + 1).prop_map(Tried::Raise),
    ]
}

pub(super) fn attempts() -> impl Strategy<Value = Vec<(Act, Fault)>> {
    let who = 0..9_usize;
    let ballot = prop_oneof![6 => 0..6_usize, 1 => any::<usize>()];
    let choice = prop_oneof![6 => Just(Choice::Yes), 2 => Just(Choice::No), 1 => Just(Choice::Abstain)];
    let replaces = prop_oneof![
        8 => Just(Replaces::Nothing),
        3 => Just(Replaces::Standing),
        1 => any::<usize>().prop_map(Replaces::Any),
    ];
    let minutes = prop_oneof![
        3 => 1..1_500_i64,
        3 => 1_500..9_000_i64,
        1 => 9_000..60_000_i64,
    ];
    // Up to ten years earlier or later, almost a minute, and about a day earlier.
    let seconds = prop_oneof![1 => -315_000_000..315_000_000_i64, 2 => -180..180_i64, 1 => -86_402..-86_398_i64];
    let act = prop_oneof![
        8 => (who.clone(), tried()).prop_map(|(who, motion)| Act::Table { who, motion }),
        1 => (who.clone(), 0..3_u64).prop_map(|(who, proposal)| Act::TableOfAnother { who, proposal }),
        20 => (who.clone(), ballot.clone(), choice, replaces)
            .prop_map(|(who, ballot, choice, replaces)| Act::Vote { who, ballot, choice, replaces }),
        14 => (who.clone(), ballot.clone(), 0..12_u8, who.clone())
            .prop_map(|(who, ballot, what, other)| Act::Procedure { who, ballot, what, other }),
        5 => (who.clone(), 1..4_u32, 0..6_u8, 0..3_u8)
            .prop_map(|(who, entry, what, name)| Act::Entry { who, entry, what, name }),
        1 => (who.clone(), any::<bool>(), any::<bool>())
            .prop_map(|(who, decision, node)| Act::Revoke { who, decision, node }),
        1 => (who.clone(), ballot).prop_map(|(who, ballot)| Act::Withdraw { who, ballot }),
        3 => (who, seconds, 1..=NEWEST_RULES)
            .prop_map(|(who, seconds, supports)| Act::Attest { who, seconds, supports }),
        4 => minutes.prop_map(|minutes| Act::Pass { minutes }),
        2 => (20..100_i64, any::<u16>(), any::<u16>())
            .prop_map(|(hours, one, other)| Act::Live { hours, silent: one & other }),
        3 => any::<usize>().prop_map(|which| Act::Repeat { which }),
    ];
    let fault = prop_oneof![
        60 => Just(Fault::None),
        1 => Just(Fault::OtherPurpose),
        1 => Just(Fault::OtherMember),
        1 => Just(Fault::Stranger),
        1 => Just(Fault::OneTooMany),
        1 => Just(Fault::BentSignature),
        1 => Just(Fault::BentPayload),
        1 => Just(Fault::OtherFederation),
        2 => any::<usize>().prop_map(Fault::IdOf),
        1 => Just(Fault::UnknownField),
        1 => Just(Fault::WrongText),
        1 => Just(Fault::SuperfluousOrMissingText),
    ];
    prop::collection::vec((act, fault), 1..90)
}

/// Few ballots, much time, and most nodes run.
pub(super) fn days_of_silence() -> impl Strategy<Value = Vec<(Act, Fault)>> {
    let (who, ballot) = (0..5_usize, 0..3_usize);
    let choice = prop::sample::select(vec![Choice::Yes, Choice::Yes, Choice::No, Choice::Abstain]);
    let silent = prop_oneof![3 => Just(0_u16), 2 => (0..5_u16).prop_map(|who| 1 << who), 1 => any::<u16>()];
    let ground = prop::sample::select(Ground::ALL.to_vec());
    let act = prop_oneof![
        4 => (who.clone(), 0..9_u64).prop_map(|(who, n)| Act::Table { who, motion: Tried::List(n) }),
        2 => (who.clone(), 1..4_u32, ground)
            .prop_map(|(who, entry, ground)| Act::Table { who, motion: Tried::Delist(entry, ground) }),
        1 => (who.clone(), who.clone(), any::<bool>()).prop_map(|(who, other, back)| Act::Table {
            who,
            motion: if back { Tried::Readmit(other) } else { Tried::Suspend(other) },
        }),
        12 => (who.clone(), ballot.clone(), 0..11_u8, who.clone())
            .prop_map(|(who, ballot, what, other)| Act::Procedure { who, ballot, what, other }),
        3 => (who, ballot, choice)
            .prop_map(|(who, ballot, choice)| Act::Vote { who, ballot, choice, replaces: Replaces::Nothing }),
        7 => (10..100_i64, silent).prop_map(|(hours, silent)| Act::Live { hours, silent }),
        1 => (1..20_000_i64).prop_map(|minutes| Act::Pass { minutes }),
    ];
    prop::collection::vec((act, Just(Fault::None)), 1..30)
}

/// A submission that was sent.
#[derive(Debug, Clone)]
pub(super) struct Attempt {
    pub(super) command: Command,
    pub(super) fault: Fault,
    pub(super) submission: Submission,
}

/// Makes submissions from acts. Knows the earlier ones.
pub(super) struct Author<'a> {
    pub(super) federation: &'a Federation,
    pub(super) made: Vec<Attempt>,
    /// The ballots that somebody tried to table, with or without success.
    pub(super) ballots: Vec<BallotId>,
}

fn entry(number: u32) -> EntryId {
    format!("CW-2026-{number:04}").parse().unwrap()
}

impl Author<'_> {
    fn member(&self, who: usize) -> MemberId {
        let voters = self.federation.voters();
        let everybody: Vec<MemberId> =
            voters.into_iter().chain(NEWCOMERS.iter().map(|(code, _)| member(code))).collect();
        everybody[who % everybody.len()]
    }

    fn ballot(&self, pick: usize) -> BallotId {
        let never = Hex32(crate::sha256(b"never tabled"));
        // The last ones first, because they are open more often.
        let count = self.ballots.len();
        if count == 0 { never } else { self.ballots[count - 1 - pick % count] }
    }

    fn motion(&self, who: MemberId, tried: Tried) -> Motion {
        match tried {
            Tried::List(proposal) => Motion::List { proposal: proposal_id(who, proposal) },
            Tried::Amend(id, proposal) => Motion::Amend { entry: entry(id), proposal: proposal_id(who, proposal) },
            Tried::Delist(id, ground) => Motion::Delist { entry: entry(id), ground },
            Tried::Merge(id, into) => Motion::Merge { entry: entry(id), into: entry(into) },
            Tried::Erase(id, count) => Motion::EraseTexts { entry: entry(id), count },
            Tried::Suspend(target) => Motion::Suspend { target: self.member(target) },
            Tried::Readmit(target) => Motion::Readmit { target: self.member(target) },
            Tried::Expel(target) => Motion::Expel { target: self.member(target) },
            Tried::Admit(which) => {
                let (code, n) = NEWCOMERS[which % NEWCOMERS.len()];
                let mut row = roster_member(n, member(code));
                row.voting = code != "OPCW";
                Motion::Admit { member: Box::new(row) }
            }
            Tried::Rule(kind, rule) => {
                let rule: Rule = RULES[rule].parse().unwrap();
                Motion::ChangeRule { kind, rule }
            }
            Tried::Raise(version) => Motion::RaiseVersion { version },
        }
    }

    /// `standing` tells a member's vote on a ballot, `now` is list time.
    pub(super) fn make(
        &mut self,
        act: &Act,
        fault: Fault,
        now: Timestamp,
        standing: impl Fn(MemberId, BallotId) -> Option<CommandId>,
    ) -> Vec<Attempt> {
        if let Act::Pass { minutes } = act {
            let time = Timestamp::from_micros(now.as_micros() + minutes * 60_000_000).unwrap();
            let everybody: Vec<MemberId> =
                (0..self.federation.voters().len() + NEWCOMERS.len()).map(|who| self.member(who)).collect();
            return everybody
                .into_iter()
                .map(|who| {
                    let serial = self.made.len() as u64 + 1;
                    self.finish(self.attestation(who, time, NEWEST_RULES, serial), Fault::None)
                })
                .collect();
        }
        if let Act::Live { hours, silent } = act {
            let (count, mut made) = (self.federation.voters().len() + NEWCOMERS.len(), Vec::new());
            for step in 1..=hours * 60 / 115 {
                let time = Timestamp::from_micros(now.as_micros() + step * 115 * 60_000_000).unwrap();
                for who in (0..count).filter(|who| silent >> who & 1 == 0) {
                    let serial = self.made.len() as u64 + 1;
                    made.push(self.finish(self.attestation(self.member(who), time, NEWEST_RULES, serial), Fault::None));
                }
            }
            return made;
        }
        if let Act::Repeat { which } = act
            && !self.made.is_empty()
        {
            return vec![self.made[which % self.made.len()].clone()];
        }
        let n = self.made.len() as u64 + 1;
        let serial = match fault {
            Fault::IdOf(earlier) if n > 1 => earlier as u64 % (n - 1) + 1,
            _ => n,
        };
        let federation = self.federation;
        let created = federation.genesis.document().created;
        let say = |who: MemberId, say: Say| say.command(federation.genesis.federation(), command_id(serial), who);
        let command = match *act {
            Act::Repeat { .. } | Act::Pass { .. } | Act::Live { .. } => {
                self.attestation(self.member(0), created, NEWEST_RULES, serial)
            }
            Act::Table { who, motion } => {
                let who = self.member(who);
                let motion = self.motion(who, motion);
                federation.motion_command(who, motion.clone(), &text_of(&motion, n), serial)
            }
            Act::TableOfAnother { who, proposal } => {
                let motion = Motion::List { proposal: proposal_id(member("GB"), proposal) };
                federation.motion_command(self.member(who), motion, &public_text(n), serial)
            }
            Act::Vote { who, ballot, choice, replaces } => {
                let (who, ballot) = (self.member(who), self.ballot(ballot));
                let replaces = match replaces {
                    Replaces::Nothing => None,
                    Replaces::Standing => standing(who, ballot),
                    Replaces::Any(any) => Some(command_id(any as u64 % n + 1)),
                };
                federation.vote_command(who, ballot, choice, replaces, serial)
            }
            Act::Withdraw { who, ballot } => federation.withdraw_command(self.member(who), self.ballot(ballot), serial),
            Act::Procedure { who, ballot, what, other } => {
                let (who, ballot) = (self.member(who), self.ballot(ballot));
                say(
                    who,
                    match what {
                        0..=5 => Say::Acknowledge(ballot),
                        6 | 7 => Say::Hold(ballot),
                        8 | 9 => Say::Extend(ballot, self.member(other)),
                        10 => Say::Lift(ballot),
                        _ => Say::Object(ballot),
                    },
                )
            }
            Act::Entry { who, entry: id, what, name } => {
                let (who, id, name) = (self.member(who), entry(id), format!("M{name}"));
                say(
                    who,
                    match what {
                        0 | 1 => Say::Attach(id, measure(&name)),
                        2 | 3 => Say::End(id, name),
                        4 => {
                            let mut odd = measure(&name);
                            odd.imposes = vec!["asset_freez".parse().unwrap()];
                            Say::Attach(id, odd)
                        }
                        _ => Say::Review(id),
                    },
                )
            }
            Act::Revoke { who, decision, node } => say(self.member(who), Say::Revoke(decision, node)),
            Act::Attest { who, seconds, supports } => {
                let time = Timestamp::from_micros(now.as_micros() + seconds * 1_000_000).unwrap();
                self.attestation(self.member(who), time, supports, serial)
            }
        };
        vec![self.finish(command, fault)]
    }

    fn finish(&mut self, command: Command, fault: Fault) -> Attempt {
        let n = self.made.len() as u64 + 1;
        let text = match &command {
            Command::Table(table) => {
                self.ballots.push(ballot_id(&command));
                Some(text_of(&table.motion, n))
            }
            _ => None,
        };
        let submission = spoil(self.federation, &command, text, fault);
        let attempt = Attempt { command, fault, submission };
        self.made.push(attempt.clone());
        attempt
    }

    fn attestation(&self, member: MemberId, time: Timestamp, supports: u32, serial: u64) -> Command {
        let (federation, command_id) = (self.federation.genesis.federation(), command_id(serial));
        Command::AttestTime(AttestTime { federation, command_id, member, time, supports })
    }
}

fn text_of(motion: &Motion, n: u64) -> crate::list::PublicText {
    if motion.has_subject() { public_text(n) } else { statement_text(n) }
}

fn spoil(
    federation: &Federation,
    command: &Command,
    mut text: Option<crate::list::PublicText>,
    fault: Fault,
) -> Submission {
    let right = |keys: &MemberKeys| match command {
        Command::AttestTime(_) => keys.node.clone(),
        Command::RevokeKeys(_) => keys.recovery.clone(),
        _ => keys.decision.clone(),
    };
    let own = federation.keys(command.member());
    let mut payload = String::from_utf8(command.to_payload()).unwrap();
    let key = match fault {
        Fault::OtherPurpose if matches!(command, Command::AttestTime(_)) => own.decision.clone(),
        Fault::OtherPurpose => own.node.clone(),
        Fault::OtherMember => right(&MemberKeys::of(usize::from(command.member() == member("FR")))),
        Fault::Stranger => right(&MemberKeys::of(90)),
        _ => right(own),
    };
    match fault {
        Fault::OtherFederation => {
            payload = payload.replace(&federation.genesis.federation().to_string(), &Hex32([3; 32]).to_string());
        }
        Fault::UnknownField => payload = payload.replacen('{', r#"{"urgent":true,"#, 1),
        Fault::WrongText => match &mut text {
            Some(text) => text.bytes.push(b' '),
            None => text = Some(public_text(0)),
        },
        Fault::SuperfluousOrMissingText => text = if text.is_some() { None } else { Some(public_text(0)) },
        _ => {}
    }
    let mut envelope = Envelope::sign(command.payload_type(), payload.into_bytes(), &key);
    match fault {
        Fault::OneTooMany => envelope.add_signature(&MemberKeys::of(91).decision),
        Fault::BentSignature => envelope.signatures[0].sig[7] ^= 4,
        Fault::BentPayload => envelope.payload.push(b' '),
        _ => {}
    }
    Submission { envelope: envelope.to_bytes(), public_text: text }
}
