//! The sources of values, as the user gives them.

use std::borrow::Cow;

use crate::encoding::decode;

/// One source of values: a file, or a flag's argument.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub enum Layer<'a> {
    /// A values file.
    File {
        /// The file's name in findings: its path as the user wrote it, or `<stdin>`.
        name: &'a str,
        /// The file's bytes: UTF-8, or UTF-16 with a byte order mark.
        text: &'a [u8],
    },
    /// `--set-json 'a=[1,2]'`, which replaces `a`, or `--set-json '{"a": [1,2]}'`, which is merged like a file.
    SetJson(&'a str),
    /// `--set a=1`. Whole numbers, booleans and null are recognised; everything else is text.
    Set(&'a str),
    /// `--set-string a=1`. The value is text.
    SetString(&'a str),
    /// `--set-file a=PATH`. The value is the text of a file.
    SetFile {
        /// The flag's argument.
        argument: &'a str,
        /// The bytes of the files, in the order in which the argument names them.
        contents: &'a [Vec<u8>],
    },
    /// `--set-literal a=x,y`. The value is the rest of the argument, without escapes.
    SetLiteral(&'a str),
}

/// The flags, by the rank of their layers.
const FLAGS: [&str; 6] = ["--values", "--set-json", "--set", "--set-string", "--set-file", "--set-literal"];

impl<'a> Layer<'a> {
    /// Returns the rank of this kind of layer. Higher ranks win, as in Helm.
    pub(super) fn rank(&self) -> usize {
        match self {
            Self::File { .. } => 0,
            Self::SetJson(_) => 1,
            Self::Set(_) => 2,
            Self::SetString(_) => 3,
            Self::SetFile { .. } => 4,
            Self::SetLiteral(_) => 5,
        }
    }

    /// Returns the text of the file or argument. That of a file with invalid bytes is empty.
    pub(crate) fn text(&self) -> Cow<'a, str> {
        match *self {
            Self::File { text, .. } => decode(text).unwrap_or_default(),
            Self::SetJson(argument)
            | Self::Set(argument)
            | Self::SetString(argument)
            | Self::SetFile { argument, .. }
            | Self::SetLiteral(argument) => argument.into(),
        }
    }
}

/// Returns each layer with its name in findings: that of the file or flag. A flag that is used several times is numbered.
pub(super) fn with_names<'a>(layers: &[Layer<'a>]) -> Vec<(String, Layer<'a>)> {
    let mut totals = [0; FLAGS.len()];
    for layer in layers {
        totals[layer.rank()] += 1;
    }
    let mut counts = [0; FLAGS.len()];
    let name = |layer: &Layer<'a>| {
        let rank = layer.rank();
        counts[rank] += 1;
        let name = match layer {
            Layer::File { name, .. } => (*name).to_owned(),
            _ if totals[rank] == 1 => FLAGS[rank].to_owned(),
            _ => format!("{} #{}", FLAGS[rank], counts[rank]),
        };
        (name, *layer)
    };
    layers.iter().map(name).collect()
}
