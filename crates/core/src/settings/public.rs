//! The forms of text that are known to be no secret, such as names, hosts and amounts.
//!
//! All other text in the settings is free text, which can be a password. So a new form is free text until it is listed here.

use super::forms;
use super::text::{Form, Text};

macro_rules! public_forms {
    ($($form:ident)*) => {
        /// Whether a text has a form that is known to be no secret. `form` is the name that the schema has in `x-form`.
        pub(crate) fn has_public_form(form: &str, text: &str) -> bool {
            let checks: &[(&str, fn(&str) -> bool)] =
                &[$((forms::$form::WHAT, |text| Text::<forms::$form>::new(text).is_some())),*];
            checks.iter().any(|(name, fits)| *name == form && fits(text))
        }
    };
}

public_forms! {
    AbsolutePathForm AddressTemplateForm BucketForm CidrForm ClassNameForm CommonNameForm ConfigKeyForm CronScheduleForm
    DigestForm DnsLabelForm DnsNameForm DurationForm EndpointForm EnvNameForm FileNameForm GroupVersionForm HostPatternForm
    HostPortForm ImageReferenceForm IpForm JsonPointerForm KindForm LabelValueForm MetricLabelForm MountPathForm ObjectKeyForm
    ObjectNameForm QualifiedNameForm QuantityForm RegionForm RegistryForm RepositoryForm ResolverOptionForm ResolverValueForm
    SearchDomainForm SecretKeyForm SeLinuxPartForm ServiceNameForm ShareForm SysctlNameForm TagForm TaintKeyForm TimeZoneForm
    UrlPathForm UsernameForm
}
