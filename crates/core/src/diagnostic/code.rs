//! The macro that generates [`Code`](super::Code) from the table in `codes.rs`.

use super::Severity;

/// The smallest input that produces a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Example {
    /// The finding's severity for this input.
    pub severity: Severity,
    /// The input.
    pub input: Input,
}

/// The input of an [`Example`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Input {
    /// A values file.
    Values(&'static str),
    /// A shell command.
    Command(&'static str),
}

/// Defines `Code` and its methods from the table.
macro_rules! codes {
    ($(
        $variant:ident $name:literal {
            because $cause:literal
            fix $fix:literal
            $($severity:ident $input:ident $example:literal)+
        }
    )*) => {
        /// The stable name of a kind of finding.
        ///
        /// Scripts rely on these names, so a name never gets another meaning.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[non_exhaustive]
        pub enum Code {
            $(#[doc = $cause] $variant,)*
        }

        impl Code {
            /// Every code, in the order of the stages that report them.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// Returns the printed name, such as `unknown-key`.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// Finds a code by its printed name.
            pub fn from_name(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|code| code.name() == name)
            }

            /// Returns why this is reported.
            pub const fn cause(self) -> &'static str {
                match self { $(Self::$variant => $cause,)* }
            }

            /// Returns how to fix it.
            pub const fn fix(self) -> &'static str {
                match self { $(Self::$variant => $fix,)* }
            }

            /// Returns one example for each severity that the finding can have.
            #[doc(hidden)]
            pub fn examples(self) -> &'static [$crate::diagnostic::Example] {
                use $crate::diagnostic::{Example, Input, Severity};
                match self {
                    $(Self::$variant => &[$(
                        Example { severity: Severity::$severity, input: Input::$input($example) }
                    ),+],)*
                }
            }
        }

        impl serde::Serialize for Code {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(self.name())
            }
        }

        impl std::fmt::Display for Code {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.name())
            }
        }
    };
}
pub(super) use codes;

#[cfg(test)]
mod tests {
    use crate::diagnostic::Code;

    #[test]
    fn codes_are_unique_kebab_case_and_explained() {
        for code in Code::ALL {
            assert_eq!(Code::from_name(code.name()), Some(*code), "two codes have the name {code}");
            assert!(code.name().bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-'), "{code}");
            assert!([code.cause(), code.fix()].iter().all(|text| text.ends_with('.')), "{code}");
        }
    }
}
