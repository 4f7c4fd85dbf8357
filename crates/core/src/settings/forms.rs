//! The table of all text forms: for each one its type, pattern, maximum length and an example.

use std::sync::OnceLock;

use regex_lite::Regex;

use super::names::{
    is_class_name, is_dns_label, is_dns_name, is_label_value, is_qualified_name, is_quantity, is_service_name,
};
use super::text::{Form, Text};

// Parts of patterns. They are macros because `concat!` accepts no constants.

macro_rules! ipv4 {
    () => {
        r"(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}"
    };
}

macro_rules! ipv6 {
    () => {
        concat!(
            r"(([0-9a-fA-F]{1,4}:){7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,7}:",
            r"|([0-9a-fA-F]{1,4}:){1,6}:[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}",
            r"|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){1,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}",
            r"|([0-9a-fA-F]{1,4}:){1,2}(:[0-9a-fA-F]{1,4}){1,5}|[0-9a-fA-F]{1,4}:(:[0-9a-fA-F]{1,4}){1,6}",
            r"|:((:[0-9a-fA-F]{1,4}){1,7}|:))"
        )
    };
}

/// A field of a cron schedule: items separated by commas.
macro_rules! cron_field {
    ($value:expr) => {
        concat!(cron_item!($value), "(,", cron_item!($value), ")*")
    };
}

/// An item of a cron schedule: `*`, `?`, a value or a range, with an optional step.
macro_rules! cron_item {
    ($value:expr) => {
        concat!("([*?]|", $value, "(-", $value, ")?)(/0?[1-9][0-9]{0,3})?")
    };
}

/// The prefix of a qualified name must be a DNS name. The patterns of qualified names only limit the lengths of its parts.
const PREFIX: &str = r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[^/]*$";

/// Defines a [`Form`] and a [`Text`] type for each entry:
///
/// `Type(Form) "name in messages": pattern, and another pattern; max length, example "text", options;`
///
/// The options are `integer true`, `number true` and `secret true` (see the constants of [`Form`]), and `check function`, which
/// replaces the regular expressions by a faster function with the same result.
macro_rules! forms {
    ($(
        $(#[$doc:meta])*
        $name:ident($form:ident) $what:literal: $pattern:expr $(, and $also:expr)?;
            max $max:literal, example $example:literal
            $(, integer $integer:literal)? $(, number $number:literal)? $(, secret $secret:literal)? $(, check $check:ident)?;
    )*) => {
        $(
            #[doc = concat!("The form of ", $what, ".")]
            #[derive(Debug, Clone, Copy)]
            #[allow(unreachable_pub, reason = "most of them are in public types")]
            pub struct $form;

            impl Form for $form {
                const WHAT: &'static str = $what;
                const PATTERN: &'static str = $pattern;
                $(const ALSO: Option<&'static str> = Some($also);)?
                const MAX: usize = $max;
                const EXAMPLE: &'static str = $example;
                $(const INTEGER: bool = $integer;)?
                $(const NUMBER: bool = $number;)?
                $(const SECRET: bool = $secret;)?

                fn regexes() -> &'static [Regex] {
                    static REGEXES: OnceLock<Vec<Regex>> = OnceLock::new();
                    let compile = |pattern| Regex::new(pattern).expect("a test compiles every pattern");
                    REGEXES.get_or_init(|| std::iter::once(Self::PATTERN).chain(Self::ALSO).map(compile).collect())
                }

                $(fn matches(text: &str) -> bool {
                    $check(text)
                })?
            }

            $(#[$doc])*
            #[allow(unreachable_pub, reason = "most of them are exported")]
            pub type $name = Text<$form>;
        )*

        /// The name, pattern and example of every form.
        #[cfg(test)]
        const FORMS: &[(&str, &str, &str)] = &[$(($what, $pattern, $example)),*];
    };
}

forms! {
    /// The name of a Service, and of everything that Services and pods are named after (RFC 1035 label).
    ServiceName(ServiceNameForm) "a DNS label that starts with a letter": r"^[a-z]([-a-z0-9]*[a-z0-9])?$";
        max 63, example "rqdb", check is_service_name;
    /// The name of a namespace, container or volume (RFC 1123 label).
    DnsLabel(DnsLabelForm) "a DNS label": r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$";
        max 63, example "data", check is_dns_label;
    /// The name of most other objects (RFC 1123 subdomain).
    DnsName(DnsNameForm) "a DNS name": r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";
        max 253, example "my-name", check is_dns_name;
    /// The name of a StorageClass, or an empty text for volumes without one.
    ClassName(ClassNameForm) "the name of a StorageClass": r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$";
        max 253, example "standard", check is_class_name;
    /// A search domain in resolv.conf.
    SearchDomain(SearchDomainForm) "a search domain": r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\.?$";
        max 253, example "example.com";
    /// The folder at which a volume is mounted. No script reads it.
    MountPath(MountPathForm) "a path from the root": r"^/[\x20-\x39\x3b-\x7e]*$";
        max 1024, example "/srv/rqlite";
    /// The key of a label or annotation, with an optional DNS prefix.
    QualifiedName(QualifiedNameForm) "a qualified name": r"^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$", and PREFIX;
        max 317, example "example.com/team", check is_qualified_name;
    /// The value of a label.
    LabelValue(LabelValueForm) "a label value": r"^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$";
        max 63, example "storage", check is_label_value;
    /// A Kubernetes quantity of bytes or cores.
    Quantity(QuantityForm) "a quantity": r"^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[mkMGTPE]|[eE][0-9]{1,2})?$";
        max 32, example "10Gi", number true, check is_quantity;
    /// A number or percentage of pods.
    Share(ShareForm) "a number of pods or a percentage of them": r"^([0-9]{1,16}|(100|[1-9]?[0-9])%)$";
        max 16, example "25%", integer true;
    /// A duration in Go's format.
    Duration(DurationForm) "a duration": r"^([0-9]{1,6}(\.[0-9]{1,3})?(ms|s|m)|[0-9]{1,5}(\.[0-9]{1,3})?h)+$";
        max 32, example "90s";
    /// The host of an image registry, with an optional port.
    Registry(RegistryForm) "an image registry": r"^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?(\.[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?)*(:[0-9]{1,5})?$";
        max 253, example "docker.io";
    /// The path of an image in its registry.
    Repository(RepositoryForm) "an image repository": r"^[a-z0-9]+((\.|__?|-+)[a-z0-9]+)*(/[a-z0-9]+((\.|__?|-+)[a-z0-9]+)*)*$";
        max 255, example "rqlite/rqlite";
    /// The tag of an image. Its digest can follow after `@`, as Renovate writes it.
    Tag(TagForm) "an image tag": r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}(@sha256:[a-f0-9]{64})?$";
        max 200, example "10.2.7";
    /// The digest of an image.
    Digest(DigestForm) "an image digest": r"^sha256:[a-f0-9]{64}$";
        max 71, example "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    /// The name of an environment variable.
    EnvName(EnvNameForm) "the name of an environment variable": r"^[\x20-\x3c\x3e-\x7e]+$";
        max 256, example "TZ";
    /// An absolute path in a container or on a node.
    AbsolutePath(AbsolutePathForm) "an absolute path": r"^/[A-Za-z0-9._/-]*$";
        max 1024, example "/srv/rqlite";
    /// The path of an Ingress. Some controllers read it as a regular expression.
    UrlPath(UrlPathForm) "a path that begins with a slash": r"^/[\x21-\x7e]*$";
        max 1024, example "/rqlite";
    /// A command line flag of rqlited. The flag and its value are one argument: `-raft-snap=16384`.
    Flag(FlagForm) "a flag of rqlited in the form -name or -name=value": r"^-[a-z][a-z0-9-]*(=[\x20-\x7e]*)?$";
        max 4096, example "-raft-log-level=INFO";
    /// The name of a user of the HTTP API.
    Username(UsernameForm) "a user name without a colon": r"^[\x21-\x39\x3b-\x7e]+$";
        max 255, example "app";
    /// A password that works in HTTP headers and in the pods' shell scripts.
    Password(PasswordForm) "a password of printable characters without a colon": r"^[\x20-\x39\x3b-\x7e]+$";
        max 1024, example "correct horse battery staple", secret true;
    /// The common name of a certificate.
    CommonName(CommonNameForm) "a common name": r"^[\x21-\x7e]([\x20-\x7e]*[\x21-\x7e])?$";
        max 64, example "rqlite";
    /// The value of an HTTP header, such as an origin.
    HeaderValue(HeaderValueForm) "a value of an HTTP header": r"^[\x21-\x7e]([\x20-\x7e]*[\x21-\x7e])?$";
        max 1024, example "https://app.example.com";
    /// An IPv4 or IPv6 address.
    Ip(IpForm) "an IP address": concat!("^(", ipv4!(), "|", ipv6!(), ")$");
        max 39, example "192.0.2.10";
    /// A range of IPv4 or IPv6 addresses.
    Cidr(CidrForm) "a range of IP addresses (CIDR)": concat!(
        "^(", ipv4!(), "/(3[0-2]|[12]?[0-9])|", ipv6!(), "/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))$"
    );
        max 43, example "192.0.2.0/24";
    /// A host and port for each pod, with the placeholders `{ordinal}` and `{pod}`.
    AddressTemplate(AddressTemplateForm) "a host and port with {ordinal} or {pod} in it": r"^([A-Za-z0-9.-]|\{(ordinal|pod)\})+:([0-9]|\{ordinal\})+$";
        max 253, example "db-{ordinal}.example.com:4001";
    /// A host name that isn't an IP address. `*.` matches any first label.
    HostPattern(HostPatternForm) "a host name": r"^(\*\.)?([a-z0-9]([-a-z0-9]*[a-z0-9])?\.)*[a-z]([-a-z0-9]*[a-z0-9])?$";
        max 253, example "db.example.com";
    /// An API version as in Helm's `--api-versions`: group, version and an optional kind.
    ApiVersion(ApiVersionForm) "an API version": r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?v[0-9]+((alpha|beta)[0-9]+)?(/[A-Z][A-Za-z0-9]*)?$";
        max 317, example "gateway.networking.k8s.io/v1";
    /// An HTTP or HTTPS URL.
    Url(UrlForm) "an HTTP URL": r"^https?://[\x21-\x7e]+$";
        max 2048, example "https://example.com/changes";
    /// A host and port.
    HostPort(HostPortForm) "a host and port": r"^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?:[0-9]{1,5}$";
        max 259, example "collector.monitoring.svc:4317";
    /// The name of a Prometheus label.
    MetricLabel(MetricLabelForm) "the name of a label of a metric": r"^[a-zA-Z_][a-zA-Z0-9_]{0,127}$";
        max 128, example "team";
    /// A key of a ConfigMap or Secret.
    ConfigKey(ConfigKeyForm) "a key of a ConfigMap or Secret": r"^([-A-Za-z0-9_]|\.[-A-Za-z0-9_])[-A-Za-z0-9_.]*$";
        max 253, example "crypto.so";
    /// A complete image reference.
    ImageReference(ImageReferenceForm) "an image reference": r"^[A-Za-z0-9][A-Za-z0-9._:/@-]*$";
        max 512, example "registry.example.com/extensions:1";
    /// The name of an option in resolv.conf.
    ResolverOption(ResolverOptionForm) "an option of the resolver": r"^[a-z][a-z0-9_-]*$";
        max 63, example "ndots";
    /// The value of an option in resolv.conf.
    ResolverValue(ResolverValueForm) "a number": r"^[0-9]{1,16}$";
        max 16, example "2", integer true;
    /// A part of an SELinux context.
    SeLinuxPart(SeLinuxPartForm) "a part of an SELinux context": r"^[A-Za-z0-9_.:,-]+$";
        max 253, example "s0:c123,c456";
    /// The name of a kernel parameter.
    SysctlName(SysctlNameForm) "the name of a sysctl": r"^[a-z0-9]([-_a-z0-9]*[a-z0-9])?([./][a-z0-9]([-_a-z0-9]*[a-z0-9])?)*$";
        max 253, example "net.ipv4.tcp_keepalive_time";
    /// A kind of Kubernetes objects.
    Kind(KindForm) "a kind": r"^[A-Z][A-Za-z0-9]*$";
        max 63, example "StatefulSet";
    /// A group and version of the Kubernetes API.
    GroupVersion(GroupVersionForm) "a group and version": r"^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?v[a-z0-9]+$";
        max 317, example "apps/v1";
    /// The name of any Kubernetes object. Names of roles may contain a colon.
    ObjectName(ObjectNameForm) "a name of an object": r"^[A-Za-z0-9]([-A-Za-z0-9._:]*[A-Za-z0-9])?$";
        max 253, example "rqdb-client";
    /// A place inside an object (RFC 6901). The empty pointer, which means the whole object, isn't allowed.
    JsonPointer(JsonPointerForm) "a JSON pointer": r"^(/([ -.0-}]|~[01])*)+$";
        max 1024, example "/metadata/annotations";
    /// The name of a bucket in an object store, or of a Google Cloud project.
    Bucket(BucketForm) "a bucket's name": r"^[A-Za-z0-9][A-Za-z0-9._-]*$";
        max 222, example "rqlite-backups";
    /// The name of an object in a bucket. rqlited expands variables in it and has no way to escape a dollar sign.
    ObjectKey(ObjectKeyForm) "an object's name without a dollar sign (rqlited expands $NAME)": r"^[\x21-\x23\x25-\x2e\x30-\x7e]([\x20-\x23\x25-\x7e]*[\x21-\x23\x25-\x2e\x30-\x7e])?$";
        max 1024, example "rqdb/db.sqlite.gz";
    /// A region of an object store.
    Region(RegionForm) "a region": r"^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$";
        max 63, example "eu-central-1";
    /// The address of an object store.
    Endpoint(EndpointForm) "an address of an object store": r"^(https?://)?([A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?(/[A-Za-z0-9._~-]+)*/?$";
        max 253, example "https://minio.example.com:9000";
    /// The name of a file, without its folder. rqlited expands variables in it.
    FileName(FileNameForm) "a file's name": r"^[A-Za-z0-9_][A-Za-z0-9_-]*(\.[A-Za-z0-9_-]+)*$";
        max 200, example "db.sqlite.gz";
    /// A key of a Secret.
    SecretKey(SecretKeyForm) "a key of a Secret": r"^\.?[A-Za-z0-9_-][-._A-Za-z0-9]*$";
        max 253, example "access-key-id";
    /// The schedule of a CronJob: five fields, or a word such as `@daily`.
    CronSchedule(CronScheduleForm) "a schedule of cron": concat!(
        r"^(@(yearly|annually|monthly|weekly|daily|midnight|hourly|every ([0-9]{1,5}(\.[0-9]{1,3})?[smh]){1,3})|[ \t]*",
        cron_field!("[0-5]?[0-9]"), r"[ \t]+",
        cron_field!("([01]?[0-9]|2[0-3])"), r"[ \t]+",
        cron_field!("(0?[1-9]|[12][0-9]|3[01])"), r"[ \t]+",
        cron_field!("(0?[1-9]|1[0-2]|[A-Za-z]{3})"), r"[ \t]+",
        cron_field!("(0?[0-6]|[A-Za-z]{3})"), r"[ \t]*)$"
    );
        max 255, example "30 3 * * *";
    /// The name of a time zone in the IANA database.
    TimeZone(TimeZoneForm) "a time zone": r"^[A-Z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+)*$";
        max 63, example "Europe/Berlin";
    /// The key of a taint in a toleration.
    TaintKey(TaintKeyForm) "a taint key": r"^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$", and PREFIX;
        max 317, example "dedicated", check is_qualified_name;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_pattern_compiles_is_anchored_and_accepts_its_example() {
        for (what, pattern, example) in FORMS {
            let regex = Regex::new(pattern).unwrap_or_else(|error| panic!("{what}: {error}"));
            assert!(pattern.starts_with('^') && pattern.ends_with('$'), "{what} is not anchored");
            assert!(regex.is_match(example), "{what} refuses its example {example:?}");
            assert!(!regex.is_match(&format!("{example}\n")), "{what} accepts a line break at the end");
        }
    }

    #[test]
    fn names_are_those_of_their_patterns() {
        fn assert_same<F: Form>(text: &str) {
            let said = F::regexes().iter().all(|regex| regex.is_match(text));
            assert_eq!(F::matches(text), said, "{}: {text:?}", F::WHAT);
        }
        let parts = [
            "", "a", "A", "-", ".", "_", "a-a", "a.a", "a..a", "a_a", "A-a", "a-", "-a", "a.", "ä", "a\n", "a b", "9",
            "9.a", "a.-a", "a-.a",
        ];
        let long = [62, 63, 64, 252, 253, 254].map(|length| "a".repeat(length));
        let parts: Vec<&str> = parts.into_iter().chain(long.iter().map(String::as_str)).collect();
        for name in &parts {
            let prefixed = parts.iter().flat_map(|prefix| [format!("{prefix}/{name}"), format!("{prefix}/{name}/a")]);
            for text in prefixed.chain([(*name).to_owned()]) {
                assert_same::<QualifiedNameForm>(&text);
                assert_same::<TaintKeyForm>(&text);
                assert_same::<ServiceNameForm>(&text);
                assert_same::<DnsLabelForm>(&text);
                assert_same::<DnsNameForm>(&text);
                assert_same::<ClassNameForm>(&text);
                assert_same::<LabelValueForm>(&text);
            }
        }
    }

    #[test]
    fn quantities_are_those_of_their_pattern() {
        let mut texts = vec![String::new()];
        for _ in 0..5 {
            texts = texts.iter().flat_map(|text| "01.eEikKmé".chars().map(move |c| format!("{text}{c}"))).collect();
            for text in &texts {
                assert_eq!(QuantityForm::matches(text), QuantityForm::regexes()[0].is_match(text), "{text:?}");
            }
        }
    }

    #[test]
    fn the_prefix_of_a_qualified_name_is_a_dns_name() {
        for prefix in ["a..b", "-a", "a-", "a.-b", "a-.b", ".a", "a.", "", "A", "a_b"] {
            assert_eq!(QualifiedName::new(format!("{prefix}/c")), None, "{prefix}");
            assert_eq!(TaintKey::new(format!("{prefix}/c")), None, "{prefix}");
        }
        assert!(QualifiedName::new("xn--a.b-c.9/D_e.f").is_some());
    }

    #[test]
    fn addresses_are_those_that_the_standard_library_reads() {
        let texts = "1.2.3.4 255.255.255.255 256.1.1.1 1.2.3 01.2.3.4 1.2.3.4.5 :: ::1 1:: 1::2 1:2:3:4:5:6:7:8 1:2:3:4:5:6:7:: \
            ::2:3:4:5:6:7:8 1:2:3:4:5:6:7 1:2:3:4:5:6:7:8:9 1::2::3 1:::2 : g::1 12345::1 fd00:10:96::80 FE80::1 ::1:2:3:4:5:6:7:8";
        for text in texts.split_whitespace() {
            assert_eq!(Ip::new(text).is_some(), text.parse::<std::net::IpAddr>().is_ok(), "{text}");
            for length in ["0", "32", "33", "128", "129", "01", ""] {
                let range = format!("{text}/{length}");
                let most = if text.contains(':') { 128 } else { 32 };
                let fits = length.parse().is_ok_and(|length: u8| length <= most) && length != "01";
                assert_eq!(Cidr::new(&*range).is_some(), fits && Ip::new(text).is_some(), "{range}");
            }
        }
    }
}
