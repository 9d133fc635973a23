//! The texts that are different in the third edition of the site.

use super::texts::Words;
use super::{ar, en, fourth_edition, fr};

pub(super) const EN: Words = Words {
    files: &en::files("Every change with its names, for feed readers"),
    search_hint: "In any script and spelling. A number may be that of a passport, a ship or an entry; a place, that of an attack.",
    one_entry_note: "Verify the folder as above, then look for the entry’s number in what is printed, or in list.xml. An entry that is not there is not on the list now.",
    since_note: "Each entry in entities.ftm.json has the time of its last change. The command below names those that changed since the date in it. Programs that hold an older list need less: index.json names files delta-1.json, delta-2.json and so on, each with the position at which it begins and ends. Apply those after the position that you hold. Each line adds (ADD), replaces (MOD) or deletes (DEL) one entry. The page Changes tells the same to people.",
    ..fourth_edition::EN
};

pub(super) const FR: Words = Words {
    files: &fr::files("Chaque modification avec les noms, pour les lecteurs de flux"),
    search_hint: "Dans toute écriture et toute orthographe. Un numéro peut être celui d’un passeport, d’un navire ou d’une inscription, un lieu celui d’une attaque.",
    one_entry_note: "Vérifiez le dossier comme ci-dessus, puis cherchez le numéro de l’inscription dans ce qui s’affiche, ou dans list.xml. Une inscription qui n’y est pas ne figure pas sur la liste actuelle.",
    since_note: "Dans entities.ftm.json, chaque inscription porte l’heure de sa dernière modification. La commande ci-dessous nomme celles qui ont changé depuis la date indiquée. Aux programmes qui détiennent une liste plus ancienne, il en faut moins : index.json nomme les fichiers delta-1.json, delta-2.json, etc., chacun avec la position où il commence et celle où il finit. Appliquez ceux qui suivent la position que vous détenez. Chaque ligne ajoute (ADD), remplace (MOD) ou supprime (DEL) une inscription. La page Modifications dit la même chose aux lecteurs.",
    ..fourth_edition::FR
};

pub(super) const AR: Words = Words {
    files: &ar::files("كل تغيير مع الأسماء، لقارئات الخلاصات"),
    search_hint: "بأي كتابة وأي تهجئة. وقد يكون الرقم رقم جواز سفر أو سفينة أو قيد، والمكان مكان هجوم.",
    one_entry_note: "تحقق من المجلد كما سبق، ثم ابحث عن رقم القيد فيما يُعرض أو في list.xml. والقيد الذي لا يرد هناك ليس مدرجًا في القائمة حاليًا.",
    since_note: "يحمل كل قيد في entities.ftm.json وقت آخر تغيير له. ويعرض الأمر أدناه القيود التي تغيّرت منذ التاريخ المذكور فيه. أما البرامج التي لديها قائمة أقدم فيكفيها أقل من ذلك: يذكر index.json الملفات delta-1.json و delta-2.json وما يليها، ولكل منها الوضع الذي يبدأ منه والذي ينتهي إليه. طبّق ما يلي الوضع الذي لديك. ويضيف كل سطر قيدًا (ADD) أو يستبدله (MOD) أو يحذفه (DEL). ويجد القراء الشيء نفسه في صفحة التغييرات.",
    confirmed_where: "«cosigned» في index.json",
    ..fourth_edition::AR
};
