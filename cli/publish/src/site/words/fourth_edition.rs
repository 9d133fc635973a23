//! The texts that are different in the fourth edition of the site.

use super::texts::Words;
use super::{ar, en, fr};

pub(super) const EN: Words = Words {
    with_comity_steps: &[
        "Ask a member state for genesis.json and for comity. The program is free software (Apache 2.0): you may have its source code, too.",
        "Copy the whole folder of this site to your machine.",
        "Run the command below. “PROVEN” means that the members agreed on this list, and that every file and page here says what they agreed on.",
    ],
    without_comity_steps: &[
        "Compare the SHA-256 of genesis.json with its fingerprint on the page “How recent this list is, and who signs it”.",
        "Check that the files and pages are whole with the commands below.",
        "Check the signatures in proof.json with the verifier in Python that comes with comity’s source code (docs/examples/verify_list.py), or with one that you write by its page “The proof of the published list”.",
    ],
    ..en::WORDS
};

pub(super) const FR: Words = Words {
    with_comity_steps: &[
        "Demandez à un État membre le fichier genesis.json et le programme comity. C’est un logiciel libre (Apache 2.0) : vous pouvez aussi en obtenir le code source.",
        "Copiez le dossier entier de ce site sur votre machine.",
        "Exécutez la commande ci-dessous. « PROVEN » signifie que les membres ont approuvé cette liste, et que chaque fichier et chaque page dit ce qu’ils ont approuvé.",
    ],
    without_comity_steps: &[
        "Comparez le SHA-256 de genesis.json avec son empreinte à la page « Date de cette liste et signataires ».",
        "Vérifiez avec les commandes ci-dessous que les fichiers et les pages sont entiers.",
        "Vérifiez les signatures de proof.json avec le vérificateur en Python joint au code source de comity (docs/examples/verify_list.py), ou avec celui que vous écrirez d’après sa page « The proof of the published list ».",
    ],
    ..fr::WORDS
};

pub(super) const AR: Words = Words {
    with_comity_steps: &[
        "اطلب من دولة عضو الملف genesis.json وبرنامج comity. وهو برنامج حر (Apache 2.0)، فلك أن تحصل على شفرته المصدرية أيضًا.",
        "انسخ مجلد هذا الموقع كاملًا إلى جهازك.",
        "نفّذ الأمر أدناه. وتعني كلمة «PROVEN» أن الأعضاء وافقوا على هذه القائمة، وأن كل ملف وكل صفحة هنا يقول ما وافقوا عليه.",
    ],
    without_comity_steps: &[
        "قارن قيمة SHA-256 للملف genesis.json ببصمته في صفحة «مدى حداثة هذه القائمة ومن يوقّعها».",
        "تأكد من سلامة الملفات والصفحات بالأوامر أدناه.",
        "تحقق من التوقيعات في proof.json بأداة التحقق المكتوبة بلغة Python المرفقة بالشفرة المصدرية لبرنامج comity (docs/examples/verify_list.py)، أو بأداة تكتبها وفق صفحتها “The proof of the published list”.",
    ],
    ..ar::WORDS
};
