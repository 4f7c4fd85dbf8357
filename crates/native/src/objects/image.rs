//! The parts of an image's name.

use rqchart_core::rqlited::Version;

/// The parts of `repository:tag@digest`.
#[derive(Clone, Copy)]
pub(crate) struct Image<'a> {
    pub(crate) repository: &'a str,
    pub(crate) tag: Option<&'a str>,
    pub(crate) digest: Option<&'a str>,
}

impl<'a> Image<'a> {
    pub(crate) fn parse(image: &'a str) -> Self {
        let (name, digest) = image.split_once('@').map_or((image, None), |(name, digest)| (name, Some(digest)));
        // A colon before a slash belongs to the port of a registry.
        let tagged = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
        let (repository, tag) = tagged.map_or((name, None), |(repository, tag)| (repository, Some(tag)));
        Self { repository, tag, digest }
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
