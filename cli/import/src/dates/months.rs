//! The names of months, in the languages of members and their correspondents.

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

const ENGLISH: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// The months in other languages, each row from January on, as [`plain`] writes them. If dates use another form of the name than calendars
/// do, each form has a row.
///
/// Some words are ambiguous: `listopad` is October in Croatia, and November in Poland and Czechia.
static OTHER_LANGUAGES: [&str; 41] = [
    // French.
    "janvier fevrier mars avril mai juin juillet aout septembre octobre novembre decembre",
    // German.
    "januar februar marz april mai juni juli august september oktober november dezember",
    // In Austria.
    "janner feber marz april mai juni juli august september oktober november dezember",
    // Spanish.
    "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
    // Italian.
    "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre novembre dicembre",
    // Portuguese.
    "janeiro fevereiro marco abril maio junho julho agosto setembro outubro novembro dezembro",
    // Dutch.
    "januari februari maart april mei juni juli augustus september oktober november december",
    // Polish, in calendars and in dates.
    "styczen luty marzec kwiecien maj czerwiec lipiec sierpien wrzesien pazdziernik listopad grudzien",
    "stycznia lutego marca kwietnia maja czerwca lipca sierpnia wrzesnia pazdziernika listopada grudnia",
    // Czech.
    "leden unor brezen duben kveten cerven cervenec srpen zari rijen listopad prosinec",
    "ledna unora brezna dubna kvetna cervna cervence srpna zari rijna listopadu prosince",
    // Slovak.
    "januar februar marec april maj jun jul august september oktober november december",
    "januara februara marca aprila maja juna jula augusta septembra oktobra novembra decembra",
    // Slovene.
    "januar februar marec april maj junij julij avgust september oktober november december",
    "januarja februarja marca aprila maja junija julija avgusta septembra oktobra novembra decembra",
    // Croatian.
    "sijecanj veljaca ozujak travanj svibanj lipanj srpanj kolovoz rujan listopad studeni prosinac",
    "sijecnja veljace ozujka travnja svibnja lipnja srpnja kolovoza rujna listopada studenoga prosinca",
    // Romanian.
    "ianuarie februarie martie aprilie mai iunie iulie august septembrie octombrie noiembrie decembrie",
    // Hungarian.
    "januar februar marcius aprilis majus junius julius augusztus szeptember oktober november december",
    // Finnish.
    "tammikuuta helmikuuta maaliskuuta huhtikuuta toukokuuta kesakuuta heinakuuta elokuuta syyskuuta lokakuuta marraskuuta joulukuuta",
    // Swedish.
    "januari februari mars april maj juni juli augusti september oktober november december",
    // Danish.
    "januar februar marts april maj juni juli august september oktober november december",
    // Norwegian.
    "januar februar mars april mai juni juli august september oktober november desember",
    // Icelandic.
    "januar februar mars april mai juni juli agust september oktober november desember",
    // Estonian.
    "jaanuar veebruar marts aprill mai juuni juuli august september oktoober november detsember",
    // Latvian.
    "janvaris februaris marts aprilis maijs junijs julijs augusts septembris oktobris novembris decembris",
    "janvara februara marta aprila maija junija julija augusta septembra oktobra novembra decembra",
    // Lithuanian.
    "sausis vasaris kovas balandis geguze birzelis liepa rugpjutis rugsejis spalis lapkritis gruodis",
    "sausio vasario kovo balandzio geguzes birzelio liepos rugpjucio rugsejo spalio lapkricio gruodzio",
    // Turkish.
    "ocak subat mart nisan mayis haziran temmuz agustos eylul ekim kasim aralik",
    // Greek.
    "ιανουαριος φεβρουαριος μαρτιος απριλιος μαιος ιουνιος ιουλιος αυγουστος σεπτεμβριος οκτωβριος νοεμβριος δεκεμβριος",
    "ιανουαριου φεβρουαριου μαρτιου απριλιου μαιου ιουνιου ιουλιου αυγουστου σεπτεμβριου οκτωβριου νοεμβριου δεκεμβριου",
    // Bulgarian.
    "януари февруари март април маи юни юли август септември октомври ноември декември",
    // Russian.
    "январь февраль март апрель маи июнь июль август сентябрь октябрь ноябрь декабрь",
    "января февраля марта апреля мая июня июля августа сентября октября ноября декабря",
    // Ukrainian.
    "січень лютии березень квітень травень червень липень серпень вересень жовтень листопад грудень",
    "січня лютого березня квітня травня червня липня серпня вересня жовтня листопада грудня",
    // Arabic: of Egypt and the Gulf, the Levant, Tunisia and Morocco.
    "يناير فبراير مارس ابريل مايو يونيو يوليو اغسطس سبتمبر اكتوبر نوفمبر ديسمبر",
    "كانونالثاني شباط اذار نيسان ايار حزيران تموز اب ايلول تشرينالاول تشرينالثاني كانونالاول",
    "جانفي فيفري مارس افريل ماي جوان جويلية اوت سبتمبر اكتوبر نوفمبر ديسمبر",
    "يناير فبراير مارس ابريل ماي يونيو يوليوز غشت شتنبر اكتوبر نونبر دجنبر",
];

/// Abbreviations that are not a prefix of the name: German, Dutch, and Czech for June and July.
const SHORT: [(&str, i8); 4] = [("mrz", 3), ("mrt", 3), ("cvn", 6), ("cvc", 7)];

/// As in `4. III. 1961`.
const ROMAN: [&str; 12] = ["I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII"];

/// The number of a month, by its English name or the first three letters of it.
pub(crate) fn month(text: &str) -> Option<i8> {
    let text = text.to_ascii_lowercase();
    let at = ENGLISH.iter().position(|month| *month == text || (text.len() == 3 && month.starts_with(&text)))?;
    i8::try_from(at + 1).ok()
}

/// The number of a month, by its name or the beginning of its name in any of these languages. `None` if it is ambiguous.
pub(crate) fn any_month(text: &str) -> Option<i8> {
    const LETTERS_MIN: usize = 3;
    if let Some(month) = month(text) {
        return Some(month);
    }
    if let Some(at) = ROMAN.iter().position(|number| *number == text) {
        return i8::try_from(at + 1).ok();
    }
    let name = plain(text.trim_end_matches('.'));
    if name.chars().any(|c| !c.is_alphabetic()) || name.is_empty() {
        return None;
    }
    if let Some((_, month)) = SHORT.iter().find(|(short, _)| *short == name) {
        return Some(*month);
    }
    let names = || OTHER_LANGUAGES.iter().flat_map(|row| (1..).zip(row.split(' ')));
    // `cerven` is June, and the beginning of `cervence`, July.
    let is_whole = names().any(|(_, known)| known == name);
    let fits = |known: &str| if is_whole { known == name } else { known.starts_with(&name) };
    let mut months = names().filter(|(_, known)| fits(known)).map(|(month, _)| month);
    let first = months.next()?;
    let is_long = is_whole || name.chars().count() >= LETTERS_MIN;
    (is_long && months.all(|month| month == first)).then_some(first)
}

/// A word in lower case and without accents, which some people leave out.
fn plain(text: &str) -> String {
    let letters = text.to_lowercase();
    let letters = letters.nfd().filter(|c| !is_combining_mark(*c));
    let letters = letters.map(|c| match c {
        'ł' => 'l',
        'ı' => 'i',
        c => c,
    });
    letters.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_row_has_twelve_normalised_names() {
        for row in &OTHER_LANGUAGES {
            assert_eq!(row.split(' ').count(), 12, "{row}");
            assert_eq!(plain(row), *row);
        }
    }

    #[test]
    fn months_are_known_in_the_languages_of_members() {
        for (names, expected) in [
            ("January janv. Jänner enero gennaio janeiro stycznia ledna siječnja ianuarie tammikuuta sausio ocak", 1),
            ("févr. Feber lutego února veljače vasaris Şubat лютого Φεβρουαρίου شباط", 2),
            ("März Mrz mrt märts maaliskuuta března ožujak březen kovo березня آذار", 3),
            ("avr. kwietnia dubna travnja huhtikuuta balandžio Nisan квітня", 4),
            ("mai maj mei května svibnja toukokuuta gegužės MAYIS травень μαΐου", 5),
            ("juin czerwca červen června čvn lipanj kesäkuuta birželis Haziran червня", 6),
            ("juil. lipca červenec července čvc srpanj heinäkuuta liepos Temmuz липня", 7),
            ("août sierpnia srpna kolovoz elokuu rugpjūčio Ağustos серпня", 8),
            ("set. września září rujna syyskuuta rugsėjo Eylül вересень", 9),
            ("out października října lokakuuta spalio Ekim жовтня octombrie", 10),
            ("listopadu studenoga marraskuuta lapkričio Kasım листопада", 11),
            ("déc. Dez grudnia prosince prosinac joulukuuta gruodžio Aralık грудня", 12),
        ] {
            for name in names.split(' ') {
                assert_eq!(any_month(name), Some(expected), "{name}");
            }
        }
    }

    #[test]
    fn ambiguous_month_names_are_refused() {
        // October or November, July or August, June or July.
        for name in ["listopad", "listopada", "lis", "srp", "lip", "jui", "ma", "foo", "", "4", "v"] {
            assert_eq!(any_month(name), None, "{name}");
        }
    }
}
