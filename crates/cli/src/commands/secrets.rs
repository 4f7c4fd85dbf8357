//! `rqchart secrets`: the generated Secrets of a release, for tools other than `rqchart apply`.

use clap::Args;
use rqchart::internal::{generated_secrets, yaml_document};
use rqchart_live::internal::generate_secret;

use crate::failure::Failure;
use crate::flags::{ReleaseArgs, ValueArgs};
use crate::release::{Operation, Releases};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(after_help = "Example: rqchart secrets rqdb -n db -f values.yaml -o - | kubectl create -f -\n\n\
    Each run makes new passwords and keys. So run it once, and create the Secrets: kubectl apply would overwrite them.")]
pub(crate) struct SecretsArgs {
    /// New file for the Secrets, readable for you only, or - for standard output
    #[arg(short, long, value_name = "FILE")]
    output: String,
    /// URL for the key `address` that applications read [default: that of the release's client Service]
    #[arg(long, value_name = "URL")]
    address: Option<String>,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    release: ReleaseArgs,
    #[command(flatten)]
    values: ValueArgs,
}

pub(crate) fn run(args: &SecretsArgs) -> Result<Verdict, Failure> {
    let releases = Releases::read(&args.release.place, &args.values)?;
    let mut rendered = releases.single(args.release.name.as_deref())?.run(Operation::Render)?;
    // Warnings are about the manifests, which this command doesn't write.
    rendered.findings.retain(rqchart::Finding::is_error);
    report::findings(&rendered.findings);
    let Some(topology) = rendered.topology.filter(|_| rendered.findings.is_empty()) else {
        return Ok(Verdict::Findings);
    };
    let secrets = generated_secrets::in_documents(&topology, &rendered.documents);
    if secrets.is_empty() {
        return Err(Failure::new(
            "these values ask for no generated Secret: set auth.generate or tls.node.generate to true",
        ));
    }
    let mut text = String::new();
    for mut secret in secrets {
        secret.address = args.address.clone().or(secret.address);
        text.push_str(&format!("---\n{}", yaml_document(&generate_secret(&secret)?)));
    }
    output::write_secrets(&args.output, &text).map(|()| Verdict::Fine)
}
