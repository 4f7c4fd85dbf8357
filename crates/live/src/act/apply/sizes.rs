//! Compares the sizes of claims with the wanted ones.

use rqchart::Manifest;
use rqchart_core::settings::Quantity;
use serde::Deserialize as _;
use serde_json::Value;

use crate::connect::kubernetes::{items, ordinal, replicas};

/// A claim whose volume is smaller than its template says.
pub(super) struct SmallVolume<'a> {
    pub(super) claim: &'a Manifest,
    pub(super) pod: String,
    pub(super) wanted: Quantity,
}

impl SmallVolume<'_> {
    pub(super) fn message(&self) -> String {
        let has = self.claim.text("/status/capacity/storage").unwrap_or_default();
        let reasons = items(&self.claim.object["status"]["conditions"]).filter(|it| it["status"] == "True");
        let reasons = reasons.filter_map(|it| Some(format!(": {}", it["message"].as_str()?)));
        format!("the volume of {} has {has} of {}{}", self.claim.name, self.wanted, reasons.collect::<String>())
    }
}

/// Returns the size that a claim, a template or a patch requests.
pub(super) fn request(claim: &Value) -> Option<Quantity> {
    Quantity::deserialize(&claim["spec"]["resources"]["requests"]["storage"]).ok()
}

/// Whether a patch is for a claim. A size is only for smaller claims, and Kubernetes refuses it until they are bound.
pub(super) fn needs_patch(claim: &Manifest, patch: &Value) -> bool {
    let Some((has, wanted)) = request(&claim.object).zip(request(patch)) else { return true };
    has.millis() < wanted.millis() && claim.text("/status/phase") == Some("Bound")
}

/// Returns the volumes of a StatefulSet's pods that have yet to grow.
pub(super) fn small_volumes<'a>(set: &Manifest, claims: &'a [Manifest]) -> Vec<SmallVolume<'a>> {
    let judge = |template: &Value, claim: &'a Manifest| {
        let prefix = format!("{}-{}", template["metadata"]["name"].as_str()?, set.name);
        let ordinal = ordinal(&prefix, &claim.name).filter(|ordinal| Some(*ordinal) < replicas(set))?;
        let has = Quantity::deserialize(&claim.object["status"]["capacity"]["storage"]).ok()?;
        let wanted = request(template).filter(|wanted| has.millis() < wanted.millis())?;
        Some(SmallVolume { claim, pod: format!("{}-{ordinal}", set.name), wanted })
    };
    let templates = &set.object["spec"]["volumeClaimTemplates"];
    claims.iter().filter_map(|claim| items(templates).find_map(|template| judge(template, claim))).collect()
}

#[cfg(test)]
mod tests {
    use rqchart::{Target, render};
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::{manifest, of_kind};

    #[test]
    fn only_smaller_claims_are_patched_and_only_those_with_pods_awaited() {
        let claim = |(ordinal, request, capacity): (u32, &str, Option<&str>)| {
            manifest(json!({
                "metadata": { "name": format!("data-rqlite-{ordinal}") },
                "spec": { "resources": { "requests": { "storage": request } } },
                "status": { "phase": capacity.map_or("Pending", |_| "Bound"), "capacity": { "storage": capacity } },
            }))
        };
        let claims =
            [(0, "2Gi", Some("1Gi")), (1, "10Gi", Some("10Gi")), (2, "1Gi", None), (3, "900Mi", Some("900Mi"))];
        let claims = claims.map(claim);
        assert_eq!(claims.each_ref().map(|it| needs_patch(it, &claims[0].object)), [false, false, false, true]);
        let objects = render("storage: {size: 2Gi}", &Target::default()).unwrap().objects();
        let small = small_volumes(of_kind(&objects, "StatefulSet")[0], &claims);
        let messages: Vec<_> = small.iter().map(SmallVolume::message).collect();
        assert_eq!(messages, ["the volume of data-rqlite-0 has 1Gi of 2Gi"]);
    }
}
