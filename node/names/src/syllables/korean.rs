//! The spellings of Korean syllables: the Revised Romanization of 2000, McCune-Reischauer without its marks, North
//! Korea's system of 1992, and what passports usually have.

use std::sync::LazyLock;

use super::romanisation::{Romanisation, Syllable};

const OF_FAMILY_NAMES: &str = "\
    김이리박최정강조윤장임림한오서신권황안송류유전홍고문양량손배백허남심노로하곽성차주우구민진지엄채원천방공현함변\
    염렴여려추도소석선설마길연위표명기반라나왕금옥육인맹제모탁국어은편용예봉경태계동승피";
/// Those that are usual in names. A spelling of any other is more likely a typing error.
const OF_NAMES: &str = "\
    가각간갑강건걸검겸경계고곤공곽관광교구국군권귀규균극근금기길김나낙난남내녀년노다단달담대덕도돈동두득라락란람래\
    량려력련렬렴령례로록룡류륜률름리린림립마만매맹면명모목몽묘무묵문미민박반발방배백범벽변별병보복본봉부분비빈사산\
    삼상새생서석선설섭성세소손솔송수숙순술숭슬승시식신실심아안암애양어언엄업여연열염엽영예오옥온완왕요용우욱운웅원\
    월위유육윤율융은을음응의이익인일임자장재전점정제조종주준중지직진차찬창채천철청초최추춘출충치칠탁태택판팔평표풍\
    필하학한함항해행향허헌혁현협형혜호홍화환활황회효후훈휘휴흠흥희";

// In the order of Unicode, from which the number of a syllable follows. The Revised spelling is the first.
const INITIALS: [&str; 19] = [
    "g k", "kk", "n", "d t", "tt", "r l rh", "m", "b p", "pp", "s sh", "ss", "", "j ch", "jj", "ch", "k kh", "t th",
    "p ph", "h",
];
#[rustfmt::skip]
const VOWELS: [&str; 21] = [
    "a", "ae ai", "ya", "yae", "eo o", "e ae", "yeo yo", "ye", "o", "wa", "wae", "oe oi", "yo", "u oo", "wo weo", "we",
    "wi", "yu yoo", "eu u", "ui eui i ee", "i ee",
];
#[rustfmt::skip]
const FINALS: [&str; 28] = [
    "", "g k ck", "", "", "n", "", "", "", "l r", "", "", "", "", "", "", "", "m", "b p", "", "", "", "ng", "", "", "", "",
    "", "",
];
/// Spellings by the ear of English, which follow no system.
const CUSTOMARY: &str = "박 park, 안 ahn, 한 hahn, 이 yi, 임 yim, 오 oh, 노 noh, 로 roh, 고 koh, 아 ah, 서 suh, 허 huh, \
    허 hur, 우 woo, 우 wu, 욱 wook, 운 woon, 웅 woong, 유 you, 윤 youn, 최 chwe, 손 sohn, 백 back, 택 tack";

const FIRST_SYLLABLE: u32 = '가' as u32;
const NIEUN: usize = 2;
const RIEUL: usize = 5;
const IEUNG: usize = 11;

/// As the letters of Hangul are transliterated here.
pub(super) static REVISED: LazyLock<Romanisation> = LazyLock::new(|| {
    let mut system = Romanisation::default();
    for letter in OF_NAMES.chars().chain(OF_FAMILY_NAMES.chars()) {
        system.add(&any_ascii::any_ascii_char(letter).to_lowercase(), Parts::of(letter).syllable());
    }
    system
});
pub(super) static FAMILY: LazyLock<Romanisation> = LazyLock::new(|| spellings(OF_FAMILY_NAMES));
pub(super) static ANY: LazyLock<Romanisation> = LazyLock::new(|| spellings(OF_NAMES));

/// Positions in the three tables.
#[derive(Clone, Copy)]
struct Parts {
    initial: usize,
    vowel: usize,
    last: usize,
}

impl Parts {
    fn of(letter: char) -> Self {
        let number = (u32::from(letter) - FIRST_SYLLABLE) as usize;
        let before_last = number / FINALS.len();
        Self { initial: before_last / VOWELS.len(), vowel: before_last % VOWELS.len(), last: number % FINALS.len() }
    }

    /// The South drops the ㄹ of `Ri` and `Ryong`, and makes it ㄴ in `Ro`.
    fn syllable(self) -> Syllable {
        let initial = match self.initial {
            RIEUL if row(&VOWELS, self.vowel).all(|vowel| vowel.starts_with(['y', 'i']) || vowel == "ee") => IEUNG,
            RIEUL => NIEUN,
            initial => initial,
        };
        ((initial * VOWELS.len() + self.vowel) * FINALS.len() + self.last) as Syllable
    }

    fn vowels(self) -> Vec<&'static str> {
        let mut vowels = Vec::from_iter(row(&VOWELS, self.vowel));
        match vowels.first().copied() {
            // `Chul`, `Kyung`, `Young`.
            Some("eo") if self.last > 0 => vowels.push("u"),
            Some("yeo") if self.last > 0 => vowels.extend(["yu", "you"]),
            _ => {}
        }
        vowels
    }
}

fn row(table: &[&'static str], at: usize) -> impl Iterator<Item = &'static str> {
    table.get(at).copied().unwrap_or_default().split(' ')
}

fn spellings(letters: &str) -> Romanisation {
    let mut system = Romanisation::default();
    for parts in letters.chars().map(Parts::of) {
        for initial in row(&INITIALS, parts.initial) {
            for vowel in parts.vowels() {
                row(&FINALS, parts.last)
                    .for_each(|last| system.add(&[initial, vowel, last].concat(), parts.syllable()));
            }
        }
    }
    for (letter, spelling) in CUSTOMARY.split(", ").filter_map(|pair| pair.split_once(' ')) {
        letter.chars().filter(|it| letters.contains(*it)).for_each(|it| system.add(spelling, Parts::of(it).syllable()));
    }
    system
}
