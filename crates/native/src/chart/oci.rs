//! The address of a chart in an OCI registry.

use std::fmt;

/// A chart in a registry: `oci://HOST/PATH:VERSION`, with an optional `@sha256:…`.
///
/// It always has an exact version or a digest. [`ChartReference`](super::ChartReference) parses it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct OciReference {
    host: String,
    repository: String,
    version: Option<String>,
    digest: Option<String>,
}

/// What is wrong with an address, and what to write instead. Neither repeats the address, which may have a password.
pub(super) type Mistake = (&'static str, &'static str);

const FORM: &str = "write oci://HOST/PATH:VERSION, such as oci://registry.example.com/charts/shop:1.1.0";
const MAX_LENGTH: usize = 512;

impl OciReference {
    /// Parses the text after `oci://`.
    pub(super) fn parse(text: &str) -> Result<Self, Mistake> {
        if text.len() > MAX_LENGTH {
            return Err(("the address has more than 512 characters", FORM));
        }
        let (name, digest) = text.split_once('@').map_or((text, None), |(name, digest)| (name, Some(digest)));
        if digest.is_some_and(|digest| !Self::is_digest(digest)) {
            return Err(("the digest is invalid", "write @sha256: and 64 digits, as `helm push` prints them"));
        }
        let (host, path) = name.split_once('/').ok_or(("the address has no path", FORM))?;
        let (repository, version) = path.split_once(':').map_or((path, None), |(path, version)| (path, Some(version)));
        if !is_host(host) {
            return Err(("the address has no valid host", FORM));
        }
        if !repository.split('/').all(is_path_segment) {
            return Err((
                "the path is invalid",
                "write lowercase letters and digits, with `.`, `_`, `-` or `/` between them",
            ));
        }
        if version.is_none() && digest.is_none() {
            return Err(("the address has no version, and rqchart doesn't choose one", FORM));
        }
        if version.is_some_and(|version| !Self::is_exact_version(version)) {
            return Err((
                "the version isn't exact",
                "write one version, such as 1.1.0, and neither a range nor `latest`",
            ));
        }
        Ok(Self {
            host: host.to_ascii_lowercase(),
            repository: repository.to_owned(),
            version: version.map(|version| version.replace('_', "+")),
            digest: digest.map(str::to_owned),
        })
    }

    /// Returns the registry's name, with its port if it has one.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Returns the path in the registry, such as `charts/shop`.
    pub fn repository(&self) -> &str {
        &self.repository
    }

    /// Returns the chart's version. Its tag in the registry has `_` for `+`.
    pub fn version(&self) -> Option<&str> {
        self.version.as_deref()
    }

    /// Returns the digest of the registry's manifest, with `sha256:` before it.
    pub fn digest(&self) -> Option<&str> {
        self.digest.as_deref()
    }

    /// Returns the same address with a digest.
    #[must_use]
    pub fn pinned(&self, digest: &str) -> Self {
        Self { digest: Some(digest.to_owned()), ..self.clone() }
    }

    /// Whether a text is `sha256:` and a hash.
    pub fn is_digest(text: &str) -> bool {
        let is_hash = |hash: &str| hash.len() == 64 && hash.bytes().all(|c| matches!(c, b'0'..=b'9' | b'a'..=b'f'));
        text.strip_prefix("sha256:").is_some_and(is_hash)
    }

    /// Whether a tag is one version. Helm takes all others, such as `1.x`, for ranges.
    pub fn is_exact_version(tag: &str) -> bool {
        let numbers = tag.strip_prefix('v').unwrap_or(tag).split(['-', '+', '_']).next().unwrap_or_default();
        let is_number = |part: &str| !part.is_empty() && part.bytes().all(|c| c.is_ascii_digit());
        numbers.split('.').all(is_number) && tag.chars().all(|c| c.is_ascii_alphanumeric() || "-+_.".contains(c))
    }
}

impl fmt::Display for OciReference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "oci://{}/{}", self.host, self.repository)?;
        self.version.iter().try_for_each(|version| write!(f, ":{version}"))?;
        self.digest.iter().try_for_each(|digest| write!(f, "@{digest}"))
    }
}

fn is_host(text: &str) -> bool {
    let has_port = |(_, port): &(&str, &str)| port.parse::<u16>().is_ok() && !port.starts_with('+');
    let name = text.rsplit_once(':').filter(has_port).map_or(text, |(name, _)| name);
    match name.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(address) => address.contains(':') && address.chars().all(|c| c.is_ascii_hexdigit() || c == ':'),
        None => !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-.".contains(c)),
    }
}

fn is_path_segment(text: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    text.starts_with(is_plain) && text.ends_with(is_plain) && text.chars().all(|c| is_plain(c) || "._-".contains(c))
}
