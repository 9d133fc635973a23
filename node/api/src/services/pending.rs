//! The answer to a request that waits for an approver.

use comity_app::ApprovalView;
use comity_core::audit::access::AccessedResource;
use comity_proto::v1;
use tonic::Response;

use crate::caller::AccessScope;
use crate::convert;

/// The access log names the approval.
pub(super) fn pending(asked: ApprovalView, scope: &AccessScope) -> Response<v1::Approval> {
    scope.touch(AccessedResource::resource(&asked.approval.id));
    Response::new(convert::approval(asked, true, scope))
}
