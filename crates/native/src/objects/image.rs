//! The parts of an image's name.

use rqchart_core::rqlited::Version;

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

    /// Returns the version in the tag.
    pub(crate) fn version(self) -> Option<Version> {
        Version::from_tag(self.tag?)
    }

    /// Returns what follows the version in the tag, such as `alpine`.
    pub(crate) fn variant(self) -> Option<&'a str> {
        self.tag?.split_once(['-', '_']).map(|(_, variant)| variant)
    }
}
