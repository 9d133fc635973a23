use super::*;
use crate::letters::tokens;

/// Each line has a listed name, and customers' names. Those after `!` are somebody else.
fn check(class: Class, lines: &[&str]) {
    let mut wrong = Vec::new();
    for (listed, customers) in lines.iter().map(|line| line.split_once(" = ").unwrap()) {
        for customer in customers.split(" | ") {
            let [a, b] = [customer, listed].map(|name| Name::new(tokens(name), class));
            let score = Comparison::new(&a, &b).score();
            if (score >= SCORE_AT_ALLOWANCE) == customer.starts_with('!') {
                wrong.push(format!("{customer} = {listed}: {score}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_changed_name_of_a_person_is_found_and_a_relative_is_not() {
    check(
        Class::Person,
        &[
            "DRAVENNE, Oskar Ivo = Oskar Dravenne | Dravenne Oskar Ivo | Oskar I. Dravenne | O. Dravenne | Prof. Dr. Oskar Dravenne Jr.",
            "DRAVENNE, Oskar Ivo = Oskar Darvenne | Oksar Ivo Dravene | Oskarivo Dravenne | Oskar Ivo Dra Venne | Oskar Ivo Karl Dravenne",
            "DRAVENNE, Oskar Ivo = 0skar 1vo Dr@venne | Оskаr Drаvеnnе | Ｏｓｋａｒ Dra\u{200b}ven\u{7}ne | Οskαr Dravenne",
            "DRAVENNE, Oskar Ivo = !Mira Dravenne | !Mira Ivo Dravenne | !Oskar Halden | !Dravenne | !O. I. D. | !M. Dravenne",
            "Maximiliano Orlante Quintanilla = Maximiliano Orlante Quin | Maximiliano Orlante",
            "AL-TARBUSHI, 'Abd al-Rahman = Abdulrahman Tarbushi | Abdel Rahman El Tarbouchi | Abdurrahman Altarbushi | !Abdul Karim Tarbushi",
            "Hassan Mahmoud = Hasan Mahmud | Hassn Mahmoud | !Hussein Mahmoud | !Hassan Mohammed",
            "TINT, Maung Maung = Mnaung Maung Tint",
            "ZHANG, Jian = Jian Zhang | !Yang Jian | !Zhang Yan",
        ],
    );
}

#[test]
fn other_romanisations_and_scripts_are_found() {
    check(
        Class::Person,
        &[
            "SHCHUKHOVIN, Yuriy Sergeyevich = Юрий Сергеевич Щуховин | Juri Sergejewitsch Schtschuchowin | Iurii Sergeevich Shchukhovin",
            "SHCHUKHOVIN, Yuriy Sergeyevich = Iouri Sergueievitch Chtchoukhovine | Jurij Siergiejewicz Szczuchowin | Юpий Щyxoвин",
            "Pyotr Korolyov = Пётр Королёв | !Павел Королёв",
            "Evangelos Bouloukakis = Ευάγγελος Μπουλουκάκης",
            "RI, Kwang Chol = 리광철 | 이광철 | Lee Gwang-cheol | Gwangcheol Lee | !이광수 | !Ri Yong Chol",
            "WANG, Zhiqiang = 王志强 | !王志明",
            "AL-TARBUSHI, Husayn 'Abd al-Rahman = حسين عبد الرحمن الطربوشي | حُسَيْن عبدالرحمن طربوشي | !خالد عبد الرحمن الطربوشي",
            "مصطفى نور الدين جمعة = Moustapha Noureddine Joumaa | Mustafa Nur al-Din Jum'ah | مصطفي نورالدين جمعه | !Mustafa Nur Jamal",
            "Gholamreza Pakchian = غلام‌رضا پاکچیان | غلام رضا پاکچیان",
        ],
    );
}

#[test]
fn companies_and_ships_are_told_apart_by_their_rare_words() {
    check(
        Class::Organization,
        &[
            "Halden International Industries, L.L.C. = Halden Intl Industry Limited Liability Company | The Halden Industries (HI) GmbH",
            "Halden International Industries, L.L.C. = Haldne International Industries | !Orlante International Industries LLC | !Industries LLC",
            "OOO Khimvolna = Общество с ограниченной ответственностью «Химволна» | Khim Volna JSC | Khimvolan | Khimvolna Dubai Branch | !Orlante Khimvolna Bakery",
            "Halden Scientific Instruments and Chemical Supplies Factory = Halden Scientific Instruments and C",
        ],
    );
    check(
        Class::Craft,
        &["SILVER TERN 2 = M/V Silver Tern II | MT Silvertern No. 02 | !Silver Tern 3 | !Golden Tern 2"],
    );
}

#[test]
fn korean_and_chinese_names_agree_in_their_syllables() {
    check(
        Class::Person,
        &[
            "PANG, Kyong Chun = Bang Gyeong Jun | Kyung-joon Bang | Mr Bang Gyeongjun | 방경준 | Pang Kyogn Chun",
            "PANG, Kyong Chun = !Pang Kyong Chin | !Pang Myong Chun | !Kang Kyong Chun | !방경진",
            "Ryu Tok Hui = Yoo Duk-hee | Yu Deokhui | 유덕희 | !Ryu Tok Hun",
            "KIM, Yong Su = Young-soo Kim | Kim Yong | Kim Y. S. | !Kim Seo Yeong | !Kim Yong Suk",
            "KIM, Chol = Gim Cheol | !김병철",
            "ZHOU, Jinghai = Chou Ching-hai | Jing Hai Zhou | 周静海 | Zhou Jinghia | !Zhou Jianhai | !Zhao Jinghai",
            "XIE, Zhiqiang = Hsieh Chih-ch'iang | Xie Zhiqing | !Xie Zhiqin",
            "CHEN, Quanguo = Chen Quangou",
            "LÜ, Bin = Lyu Bin | Lv Bin | !Lu Bing | !Liu Bin",
            "RYU, Jin = !Chen Liu",
        ],
    );
}

#[test]
fn a_long_rare_name_carries_one_unlike_word_but_no_other_given_name() {
    check(
        Class::Organization,
        &[
            "Zubayr ibn al-Qasrawi Brigade = Zubayr bin al-Qasrawi Brigade",
            "Orlante Halden S.L. = Orlante Halden Sociedad Limitada",
            "Verikadze Khimvolna Aviation Plant = Verikadze Khimvolna Aircraft Plant | !Orlante Halden Aviation Plant",
            "General International Trading Group = !General International Shipping Group",
        ],
    );
    check(
        Class::Person,
        &[
            "AL-TARBUSHI, Ghazi Fawzan Hishan = Ghazi Fawzan Khalil Tarbushi | غازي فوزان هاشم الطربوشي",
            "AL-TARBUSHI, Ghazi Fawzan Hishan = !Khalil Fawzan Hishan Tarbushi",
            "VERIKADZE, Tolan Emirovich = !Tolan Pavlovich Verikadze",
            "Abdul Wahid = Abdul Wahid Karimzai",
        ],
    );
}

#[test]
fn each_difference_is_a_reason() {
    let [asked, listed] =
        ["Dr Darvenne Oscar I", "Oskar Ivo van Dravenne"].map(|name| Name::new(tokens(name), Class::Person));
    let expected = [
        Reason::SimilarWord { customer: "Darvenne".into(), listed: "Dravenne".into() },
        Reason::OtherSpelling { customer: "Oscar".into(), listed: "Oskar".into() },
        Reason::ShortenedWord { customer: "I".into(), listed: "Ivo".into() },
        Reason::OtherOrder,
        Reason::MissingWords { listed: "van".into() },
        Reason::ExtraWords { customer: "Dr".into() },
    ];
    assert_eq!(Comparison::new(&asked, &listed).reasons(), expected);
    assert_eq!(Comparison::new(&listed, &listed).reasons(), [Reason::SameName]);
}
