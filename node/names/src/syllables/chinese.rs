//! The spellings of Mandarin syllables: Hanyu Pinyin (ISO 7098), and Wade-Giles without its apostrophes. Neither has
//! tones here, and `ü` is `u`.

use std::sync::LazyLock;

use super::romanisation::Romanisation;

/// Without `fou`, which in a name is the French spelling of `fu`.
const SYLLABLES: &str = "\
    a ai an ang ao ba bai ban bang bao bei ben beng bi bian biao bie bin bing bo bu ca cai can cang cao ce cen ceng \
    cha chai chan chang chao che chen cheng chi chong chou chu chuai chuan chuang chui chun chuo ci cong cou cu cuan \
    cui cun cuo da dai dan dang dao de deng di dian diao die ding diu dong dou du duan dui dun duo e en er fa fan \
    fang fei fen feng fu ga gai gan gang gao ge gei gen geng gong gou gu gua guai guan guang gui gun guo ha hai \
    han hang hao he hei hen heng hong hou hu hua huai huan huang hui hun huo ji jia jian jiang jiao jie jin jing \
    jiong jiu ju juan jue jun ka kai kan kang kao ke ken keng kong kou ku kua kuai kuan kuang kui kun kuo la lai lan \
    lang lao le lei leng li lia lian liang liao lie lin ling liu long lou lu luan lue lun luo ma mai man mang mao me \
    mei men meng mi mian miao mie min ming miu mo mou mu na nai nan nang nao ne nei nen neng ni nian niang niao nie \
    nin ning niu nong nu nuan nue nuo o ou pa pai pan pang pao pei pen peng pi pian piao pie pin ping po pou pu qi \
    qia qian qiang qiao qie qin qing qiong qiu qu quan que qun ran rang rao re ren reng ri rong rou ru ruan rui run \
    ruo sa sai san sang sao se sen seng sha shai shan shang shao she shen sheng shi shou shu shua shuai shuan shuang \
    shui shun shuo si song sou su suan sui sun suo ta tai tan tang tao te teng ti tian tiao tie ting tong tou tu \
    tuan tui tun tuo wa wai wan wang wei wen weng wo wu xi xia xian xiang xiao xie xin xing xiong xiu xu xuan xue \
    xun ya yan yang yao ye yi yin ying yo yong you yu yuan yue yun za zai zan zang zao ze zei zen zeng zha zhai zhan \
    zhang zhao zhe zhen zheng zhi zhong zhou zhu zhuan zhuang zhui zhun zhuo zi zong zou zu zuan zui zun zuo";
const OF_FAMILY_NAMES: &str = "\
    ai an bai bao bi bian cai cao chai chang che chen cheng chi chu cong cui dai deng di diao ding dong dou du duan \
    fan fang fei feng fu gan gao ge geng gong gu guan guo han hao he hong hou hu hua huang huo ji jia jian jiang \
    jiao jin jing kang ke kong kuang lai lan lang lei leng li lian liang liao lin ling liu long lou lu luan luo ma \
    mao mei meng miao min mo mu ni nie ning niu ou pan pang pei peng piao pu qi qian qiao qin qiu qu quan ran rao \
    ren rong ruan shan shang shao shen sheng shi shu si song su sui sun tan tang tao teng tian tong tu wan wang wei \
    wen weng wu xi xia xiang xiao xie xin xing xiong xu xue yan yang yao ye yi yin you yu yuan yue zeng zhai zhan \
    zhang zhao zhen zheng zhong zhou zhu zhuang zhuo zou zuo";

pub(super) static PINYIN: LazyLock<Romanisation> = LazyLock::new(|| spellings(SYLLABLES, pinyin));
pub(super) static PINYIN_FAMILY: LazyLock<Romanisation> = LazyLock::new(|| spellings(OF_FAMILY_NAMES, pinyin));
pub(super) static WADE_GILES: LazyLock<Romanisation> = LazyLock::new(|| spellings(SYLLABLES, wade_giles));
pub(super) static WADE_GILES_FAMILY: LazyLock<Romanisation> = LazyLock::new(|| spellings(OF_FAMILY_NAMES, wade_giles));

fn spellings(wanted: &str, spell: fn(&str) -> Vec<String>) -> Romanisation {
    let wanted = Vec::from_iter(wanted.split(' '));
    let mut system = Romanisation::default();
    for (syllable, number) in SYLLABLES.split(' ').zip(0..).filter(|(syllable, _)| wanted.contains(syllable)) {
        spell(syllable).iter().for_each(|spelling| system.add(spelling, number));
    }
    system
}

/// Passports write `ü` as `yu`, and keyboards as `v`.
fn pinyin(syllable: &str) -> Vec<String> {
    match syllable {
        "lu" | "nu" => ["u", "yu", "v"].map(|vowel| syllable.replace('u', vowel)).into(),
        "li" => vec!["li".to_owned(), "lee".to_owned()],
        _ => vec![syllable.to_owned()],
    }
}

fn wade_giles(syllable: &str) -> Vec<String> {
    let (initial, rest) = syllable.split_at(syllable.find(['a', 'e', 'i', 'o', 'u']).unwrap_or_default());
    let initials: &[&str] = match (initial, rest) {
        ("z" | "c", "i") => &["tz"],
        ("s", "i") => &["ss", "sz"],
        ("y", "i") => &["y", ""],
        ("b", _) => &["p"],
        ("d", _) => &["t"],
        ("g", _) => &["k"],
        ("zh" | "j" | "q", _) => &["ch"],
        ("x", _) => &["hs"],
        ("z" | "c", _) => &["ts"],
        ("r", _) => &["j"],
        _ => &[initial],
    };
    let finals: &[&str] = match (initial, rest) {
        ("z" | "c" | "s", "i") => &["u"],
        ("zh" | "ch" | "sh" | "r", "i") => &["ih"],
        ("l", "i") => &["i", "ee"],
        ("g" | "k" | "h" | "", "e") => &["o", "e"],
        ("g" | "k" | "h" | "sh", "uo") => &["uo"],
        ("g" | "k", "ui") => &["uei"],
        ("y", "an") => &["en"],
        ("y", "e") => &["eh"],
        ("y", "ou") => &["u"],
        (_, "uo") => &["o"],
        (_, "ian") => &["ien"],
        (_, "ie") => &["ieh"],
        (_, "ue") => &["ueh"],
        (_, "ong") => &["ung"],
        (_, "iong") => &["iung"],
        (_, "er") => &["erh"],
        _ => &[rest],
    };
    initials.iter().flat_map(|initial| finals.iter().map(move |rest| [*initial, rest].concat())).collect()
}
