//! The parts of an image's name.

use rqchart_core::internal::rqlited::Version;
use rqchart_core::settings::{Registry, Repository, Tag};

/// The parts of `repository:tag@digest`.
#[derive(Debug, Clone, Copy)]
pub struct Image<'a> {
    /// The name with its registry.
    pub repository: &'a str,
    /// The text after the colon.
    pub tag: Option<&'a str>,
    /// The text after the `@`.
    pub digest: Option<&'a str>,
}

impl<'a> Image<'a> {
    /// Splits any text, and checks nothing.
    pub fn parse(image: &'a str) -> Self {
        let (name, digest) = image.split_once('@').map_or((image, None), |(name, digest)| (name, Some(digest)));
        // A colon before a slash belongs to the port of a registry.
        let tagged = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
        let (repository, tag) = tagged.map_or((name, None), |(repository, tag)| (repository, Some(tag)));
        Self { repository, tag, digest }
    }

    /// Returns why a kubelet can't parse it.
    pub(crate) fn mistake(self) -> Option<&'static str> {
        let is_host = |first: &str| first.contains(|it: char| matches!(it, '.' | ':') || it.is_ascii_uppercase());
        let (registry, path) = match self.repository.split_once('/') {
            Some((first, rest)) if is_host(first) => (Some(first), rest),
            _ => (None, self.repository),
        };
        let is_ipv6 = |host: &str| host.starts_with('[');
        let is_digest = |digest: &str| {
            digest
                .split_once(':')
                .is_some_and(|(_, hex)| hex.len() >= 32 && hex.bytes().all(|it| it.is_ascii_hexdigit()))
        };
        if self.tag == Some("") {
            Some("its tag is empty")
        } else if path.is_empty() {
            Some("it has no name")
        } else if path.contains(':') || registry.is_some_and(|host| !is_ipv6(host) && Registry::new(host).is_none()) {
            Some("it has a colon or another sign in the wrong place, as if its tag were a whole address")
        } else if Repository::new(path).is_none() {
            Some("its name can have only small letters and digits, with `.`, `_`, `-` or `/` between them")
        } else if self.tag.is_some_and(|tag| Tag::new(tag).is_none()) {
            Some("its tag can have only letters, digits, `.`, `_` and `-`")
        } else if self.digest.is_some_and(|digest| !is_digest(digest)) {
            Some("its digest isn't `sha256:` with 64 hexadecimal digits")
        } else {
            None
        }
    }

    /// Returns the version in the tag.
    pub(crate) fn version(self) -> Option<Version> {
        Version::from_tag(self.tag?)
    }

    /// Returns what follows the version in the tag, such as `alpine`.
    pub(crate) fn variant(self) -> Option<&'a str> {
        self.tag?.split_once(['-', '_']).map(|(_, variant)| variant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_images_that_a_kubelet_can_parse_have_no_mistake() {
        let pinned = format!("a/b:1@sha256:{}", "0".repeat(64));
        for image in ["nginx", "localhost/a:1", "Host:5000/a/b_c:V1.0-x", "[::1]:5000/a", &pinned] {
            assert_eq!(Image::parse(image).mistake(), None, "{image}");
        }
        for (image, expected) in [
            ("shop:", "tag is empty"),
            (":1", "no name"),
            ("", "no name"),
            ("shop:1 beta", "its tag can"),
            ("shop:1.0+build", "its tag can"),
            ("shop:ghcr.io/a/shop:1", "whole address"),
            ("ghcr.io/a/shop:ghcr.io/a/shop", "whole address"),
            ("https://ghcr.io/a", "whole address"),
            ("ghcr.io/Acme/shop", "its name"),
            ("shop@sha256:abc", "its digest"),
        ] {
            assert!(Image::parse(image).mistake().is_some_and(|it| it.contains(expected)), "{image}");
        }
    }
}
