//! Carries out the decision: approve or refuse exactly what was shown, or take back one's own request.

use comity_client::answer::Approval;
use comity_proto::v1;

use crate::page::Done;
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    choose: "Choose yes or no.", "Choisissez oui ou non.";
    why: "Say why, so that your colleague knows what to change.", "Dites pourquoi, pour que votre collègue sache quoi modifier.";
    changed: "What this is about has changed since you looked at it. Nothing was signed and nothing was done: read it again below.", "Ceci a changé depuis que vous l’avez consulté. Rien n’a été signé ni exécuté : relisez ci-dessous.";
    said_yes: "Approved and carried out: {}", "Approuvé et exécuté : {}";
    said_no: "Refused. Nothing was done: {}", "Refusé. Rien n’a été fait : {}";
    taken_back: "Taken back. Nobody decides it any more: {}", "Retiré. Personne n’en décide plus : {}";
    said_failed: "Approved, but it could not be carried out: {}", "Approuvé, mais l’exécution a échoué : {}";
} }

/// The value of the form that takes back one's own request.
pub(super) const TAKE_BACK: &str = "take_back";

async fn take_back(visit: &Visit) -> Result<Done, Problem> {
    let request = v1::WithdrawApprovalRequest { id: visit.id("id").to_owned(), request_id: visit.request_id() };
    let answer = visit.node().approvals().withdraw_approval(request).await?.into_inner();
    let approval = Approval::from(answer);
    let said = fill(Words::of(visit.language).taken_back, &[&visit.approval(&approval).await]);
    Ok(Done::new(format!("/approvals/{}", approval.id), said).marked(&approval.banner))
}

pub(super) async fn decide(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let approve = match visit.typed("approve") {
        "yes" => true,
        "no" => false,
        TAKE_BACK => return take_back(visit).await,
        _ => return Err(Problem::field("approve", words.choose)),
    };
    if !approve && visit.typed("reason").is_empty() {
        return Err(Problem::field("reason", words.why));
    }
    let id = visit.id("id").to_owned();
    let signature = if approve { signature(visit, &id).await? } else { None };
    let request = v1::DecideApprovalRequest {
        id,
        approve,
        reason: if approve { String::new() } else { visit.typed("reason").to_owned() },
        signature,
        etag: visit.typed("etag").to_owned(),
        request_id: visit.request_id(),
    };
    let answer = visit.node().approvals().decide_approval(request).await?.into_inner();
    let approval = Approval::from(answer);
    let what = visit.approval(&approval).await;
    let (to, said) = match approval.state.as_str() {
        // The page of the approval says why.
        "failed" => (format!("/approvals/{}", approval.id), fill(words.said_failed, &[&what])),
        "refused" => ("/".to_owned(), fill(words.said_no, &[&what])),
        _ => ("/".to_owned(), fill(words.said_yes, &[&what])),
    };
    Ok(Done::new(to, said).marked(&approval.banner))
}

/// The person's signature, if one is required, over exactly what was shown.
async fn signature(visit: &Visit, id: &str) -> Result<Option<v1::PersonalSignature>, Problem> {
    if visit.node().signing_key().is_none() {
        return Ok(None);
    }
    let approval = Approval::get(visit.node(), id).await?;
    match approval.to_sign(visit.node())? {
        // INVARIANT: nothing is signed that differs from what the person was shown.
        Some(_) if approval.etag != visit.typed("etag") || approval.digest_to_sign() != visit.typed("signs") => {
            Err(Problem::field("approve", Words::of(visit.language).changed))
        }
        Some(to_sign) => signatures::sign(visit, &to_sign).map(Some),
        None => Ok(None),
    }
}
