//! A reader with a memory, who is shown true and forged files.

use super::*;
use crate::Timestamp;
use crate::list::export::Older;

/// Verifies a history that these members have cosigned, and remembers it.
fn read(known: &mut KnownVoterRule, history: &History, cosigners: &[MemberId]) -> Result<VerifiedList, UnprovenExport> {
    let list = verify(history, &history.export(Depth::Public, cosigners), known)?;
    known.memory.remember(&list);
    Ok(list)
}

fn read_whole(known: &mut KnownVoterRule, history: &History) -> Result<VerifiedList, UnprovenExport> {
    read(known, history, &voters(history))
}

fn with_listings(history: &History, count: u64, first_text: u64) -> History {
    let mut history = history.clone();
    for n in first_text..first_text + count {
        history.list_text(voters(&history)[0], crate::testing::public_text(n).bytes);
    }
    history
}

/// Three founders at positions 1, 7 and 8, with five more members from the second; and forks from the first.
fn grown() -> ([History; 3], impl Fn(u64) -> History) {
    let first = with_listings(&founded(3, 3), 1, 0);
    let mut second = with_listings(&first, 1, 1);
    (3..8).for_each(|n| _ = admit(&mut second, n));
    let third = with_listings(&second, 1, 2);
    ([first.clone(), second, third], move |count| with_listings(&first, count, 100))
}

#[test]
fn an_older_file_must_be_a_part_of_the_verified_history() {
    let ([first, second, third], fork) = grown();
    let mut known = KnownVoterRule::FOUNDERS;
    assert_eq!([&first, &third].map(|it| read_whole(&mut known, it).unwrap().older), [None, None]);
    for older in [&first, &second] {
        assert_eq!(read_whole(&mut known, older).unwrap().older, Some(Older::Verified { position: 8, is_part: true }));
    }
    assert_eq!(read_whole(&mut known, &fork(1)).err(), Some(UnprovenExport::OtherThanVerified(digest(&third))));

    let mut known = positions([&third]);
    let unsure = Some(Older::Verified { position: 8, is_part: false });
    assert_eq!(read_whole(&mut known, &fork(1)).unwrap().older, unsure);
    assert_eq!(known, positions([&third]));
    read_whole(&mut known, &third).unwrap();
    assert!(read_whole(&mut known, &fork(1)).is_err());
}

#[test]
fn a_compared_digest_removes_only_what_it_contradicts() {
    let ([first, second, third], fork) = grown();
    let mut known = KnownVoterRule::compared([digest(&first)]);
    read_whole(&mut known, &third).unwrap();
    assert!(read_whole(&mut known, &fork(9)).is_err() && read_whole(&mut known, &third).unwrap().overruled.is_empty());

    let mut fooled = KnownVoterRule::FOUNDERS;
    read_whole(&mut fooled, &fork(9)).unwrap();
    fooled.compared = [digest(&first)].into();
    assert!(read_whole(&mut fooled, &third).is_err());
    let mut forgetful = fooled.clone();
    forgetful.memory.forget_after(digest(&second));
    assert_eq!(forgetful, fooled, "a mistyped digest destroys nothing");
    forgetful.memory.forget_after(digest(&first));
    assert_eq!(read_whole(&mut forgetful, &third).unwrap().older, None);
    fooled.compared = [digest(&second)].into();
    assert_eq!(read_whole(&mut fooled, &third).unwrap().overruled, [digest(&fork(9))]);
    assert_eq!(fooled.memory, known.memory);
}

#[test]
fn a_starting_point_gives_a_new_reader_its_voters_and_never_overrules_a_memory() {
    let ([first, second, third], fork) = grown();
    let mut known = KnownVoterRule { starting_point: Some(digest(&second)), ..KnownVoterRule::FOUNDERS };
    assert_eq!(read_whole(&mut known, &fork(9)).err(), Some(UnprovenExport::OtherThanStartingPoint(digest(&second))));
    assert_eq!(read_whole(&mut known, &fork(1)).unwrap().older, Some(Older::StartingPoint { position: 7 }));
    let without_founders =
        &voters(&third).into_iter().filter(|it| *it != voters(&first)[0] && *it != voters(&first)[1]);
    let cosigners = Vec::from_iter(without_founders.clone());
    let mut with_memory = KnownVoterRule { starting_point: known.starting_point, ..positions([&first]) };
    assert_eq!(too_few(read(&mut with_memory, &third, &cosigners)).known_as, KnownAs::Verified(1));
    assert_eq!(read(&mut known, &third, &cosigners).unwrap().known_signers.known_as, KnownAs::StartingPoint(7));

    let mut fooled = KnownVoterRule::FOUNDERS;
    read_whole(&mut fooled, &fork(9)).unwrap();
    let early = with_listings(&first, 1, 1);
    (fooled.starting_point, fooled.compared) = (known.starting_point, [digest(&early)].into());
    let refusal = read_whole(&mut fooled, &with_listings(&early, 9, 200)).err();
    assert_eq!(refusal, Some(UnprovenExport::OtherThanStartingPoint(digest(&second))));

    for length in [1, 9] {
        known.starting_point = Some(digest(&fork(length)));
        assert!(read_whole(&mut known, &fork(9)).is_err());
    }
}

/// Continues a history until only these members vote, as they can with true commands in another order.
fn left_to(history: &History, forgers: &[MemberId]) -> History {
    let mut forged = history.clone();
    for target in voters(history).into_iter().filter(|voter| !forgers.contains(voter)) {
        let all = voters(&forged);
        assert!(force(&mut forged, &[forgers, &all].concat(), Motion::Expel { target }));
    }
    forged
}

#[test]
fn a_later_starting_point_adds_its_voters_to_those_that_were_verified_or_compared() {
    let ([first, second, third], _) = grown();
    let founders = voters(&first);
    let forged = left_to(&second, &founders[..2]);
    let newcomers = Vec::from_iter(voters(&third).into_iter().filter(|it| !founders[..2].contains(it)));
    for earlier in [positions([&first]), KnownVoterRule::compared([digest(&first)])] {
        assert!(read_whole(&mut earlier.clone(), &forged).is_ok(), "two founders are enough without it");
        let mut known = KnownVoterRule { starting_point: Some(digest(&second)), ..earlier };
        let refusal = too_few(read_whole(&mut known, &forged)).to_string();
        assert!(
            refusal.starts_with("2 of the 8 voters at the trusted checkpoint 7 countersigned the list, and 3"),
            "{refusal}"
        );

        let refusal = too_few(read(&mut known, &third, &newcomers)).to_string();
        assert!(refusal.starts_with("1 of the 3 voters") && refusal.ends_with("with --compared"), "{refusal}");
        let mut confirmed = KnownVoterRule { compared: [digest(&second)].into(), ..known.clone() };
        assert_eq!(read(&mut confirmed, &third, &newcomers).unwrap().known_signers.known_as, KnownAs::Compared(7));

        let mut list = read_whole(&mut known, &third).unwrap();
        let time = |member: MemberId| (member, if founders[..2].contains(&member) { 900 } else { 100 });
        list.times = voters(&third).into_iter().map(time).collect();
        let fresh_as_of = list.fresh_as_of(Timestamp::from_micros(1_000_000_000).unwrap());
        assert_eq!(fresh_as_of.map(Timestamp::as_seconds), Some(100), "nor do two founders make it look fresh");
    }
}

#[test]
fn a_starting_point_that_comes_after_a_forgery_is_reported() {
    let ([first, second, third], fork) = grown();
    let forged = left_to(&second, &voters(&first)[..2]);
    for (history, is_unmet) in [(&forged, true), (&fork(9), true), (&third, false)] {
        let mut known = KnownVoterRule::FOUNDERS;
        read_whole(&mut known, history).unwrap();
        known.starting_point = Some(digest(&second));
        assert_eq!(read_whole(&mut known, history).unwrap().unmet_start(), is_unmet.then(|| digest(&second)));
    }
}

#[test]
fn a_withholding_is_known_until_a_later_list_without_it_is_compared() {
    let ([first, _, third], _) = grown();
    let mut known = KnownVoterRule::FOUNDERS;
    let entry = read_whole(&mut known, &first).unwrap().list.entries().next().unwrap().id.clone();
    known.memory.withheld.insert(entry.clone());
    known.compared = [digest(&first)].into();
    assert_eq!(read_whole(&mut known, &third).unwrap().older, Some(Older::Withholding { entry }));
    known.compared = [digest(&third)].into();
    assert_eq!((read_whole(&mut known, &third).unwrap().older, known.memory.withheld.len()), (None, 0));
}

#[test]
fn a_list_is_as_fresh_as_the_needed_number_of_known_voters_say() {
    let ([first, ..], _) = grown();
    let mut list = read_whole(&mut KnownVoterRule::FOUNDERS.clone(), &first).unwrap();
    let now = Timestamp::from_micros(10_000_000_000).unwrap();
    for (times, expected) in [
        ([100, 9_000, 200], Some(200)),
        ([100, 13_600, 9_000], Some(9_000)),
        ([100, 13_601, 9_000], Some(100)),
        ([100, 13_601, u64::MAX], None),
    ] {
        list.times = voters(&first).into_iter().zip(times).collect();
        assert_eq!(list.fresh_as_of(now).map(Timestamp::as_seconds), expected, "{times:?}");
    }
}

/// How a reader comes to know enough voters.
#[derive(Debug, Clone, Copy)]
enum FirstReading {
    True,
    /// It takes a forgery, and then compares a digest.
    Fooled,
    /// It verifies a true list of the founders, and then gets a starting point.
    Early,
}

/// A true or a forged history.
type Chosen = (bool, prop::sample::Index);

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tries(150)))]

    /// The forgers are all voters of an earlier position, which are at most a third of the later ones.
    #[test]
    #[ignore = "slow"]
    fn a_reader_with_a_memory_takes_no_false_file_never_goes_back_and_recovers(
        (founders, before, after) in (1_usize..4, 0_u64..3, 1_u64..4),
        forks in prop::collection::vec((any::<prop::sample::Index>(), 1_u64..14), 1..4),
        shown in prop::collection::vec(any::<(Chosen, Option<Chosen>, bool)>(), 1..12),
        first_reading in prop::sample::select(vec![FirstReading::True, FirstReading::Fooled, FirstReading::Early]),
    ) {
        let mut truth = vec![founded(founders, 3)];
        (0..before).for_each(|n| truth.push(with_listings(&truth[truth.len() - 1], 1, n)));
        let fork = |(from, count): &(prop::sample::Index, u64)| with_listings(from.get(&truth), *count, 100);
        let mut forged: Vec<History> = forks.iter().map(fork).collect();
        let mut grown = truth[truth.len() - 1].clone();
        (founders..3 * founders).for_each(|n| _ = admit(&mut grown, n));
        forged.push(left_to(&grown, &voters(&truth[0])));
        let first_safe = truth.len();
        truth.extend((0..=after).map(|count| with_listings(&grown, count, 50)));

        let mut known = KnownVoterRule::FOUNDERS;
        match first_reading {
            FirstReading::True => {}
            FirstReading::Fooled => {
                read_whole(&mut known, &forged[0]).unwrap();
                prop_assert!(read_whole(&mut known.clone(), &truth[first_safe]).is_err());
                known.compared = [digest(&truth[first_safe])].into();
            }
            FirstReading::Early => {
                read_whole(&mut known, &truth[first_safe - 1]).unwrap();
                known.starting_point = Some(digest(&truth[first_safe]));
                for history in &forged {
                    prop_assert!(!read_whole(&mut known, history).is_ok_and(|list| list.older.is_none()));
                }
            }
        }
        prop_assert_eq!(read_whole(&mut known, &truth[first_safe]).unwrap().older, None);
        let mut newest = digest(&truth[first_safe]);
        let chosen = |(is_true, which): Chosen| which.get(if is_true { &truth } else { &forged });
        for (file @ (is_true, _), start, has_old_digest) in shown {
            known.compared = has_old_digest.then(|| digest(&truth[0])).into_iter().collect();
            known.starting_point = start.map(|start| digest(chosen(start)));
            let size = digest(chosen(file)).size;
            let start_size = known.starting_point.map_or(0, |start| start.size);
            // A false starting point can keep a true list out, but only while it is there and is later than the memory.
            let is_kept_out = start.is_some_and(|(is_true, _)| !is_true) && (newest.size + 1..=size).contains(&start_size);
            let list = read_whole(&mut known, chosen(file));
            prop_assert_eq!(list.is_ok(), is_true && !is_kept_out);
            if let Ok(list) = list {
                prop_assert_eq!(list.older.is_some(), size < newest.size.max(start_size));
                newest = if list.older.is_some() { newest } else { list.digest() };
            }
            prop_assert_eq!(Vec::from_iter(known.memory.positions.keys().copied()), [newest]);
        }
    }
}
