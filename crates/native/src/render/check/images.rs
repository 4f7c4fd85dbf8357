//! Checks the images of containers. The API server accepts any text there, and the pods then wait with `InvalidImageName`.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::diagnostic::Blocker;
use rqchart_core::internal::rules::elsewhere::INVALID_IMAGE;

use crate::Manifest;
use crate::objects::image::Image;
use crate::objects::views::{ContainerView, PodView};

pub(super) fn check(manifests: &[Manifest]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for manifest in manifests {
        for container in PodView(manifest.pod()).all_containers().map(ContainerView::json) {
            // A webhook or an operator can add a missing image.
            let Some(mistake) = container["image"].as_str().and_then(|image| Image::parse(image).mistake()) else {
                continue;
            };
            let name = container["name"].as_str().unwrap_or_default();
            let message = format!("the container {name} can't start, because its image is invalid: {mistake}");
            let warning = Finding::warning(Code::InvalidManifest, &manifest.path, message).with_hint(
                "an image looks like ghcr.io/acme/shop:1.2.0. Its tag is only the part after the last colon",
            );
            findings.push(
                warning.about(&manifest.kind, &manifest.name).with_rule(&INVALID_IMAGE).blocking(Blocker::Certain),
            );
        }
    }
    findings
}
