//! What the commands for a running release share: their flags, the connection, and progress.

pub(crate) mod allow;
pub(crate) mod change;
pub(crate) mod debug;
mod question;
mod signals;
pub(crate) mod status_text;
pub(crate) mod text;
mod watch;

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use clap::{Args, ValueEnum};
use jiff::SignedDuration;
use rqchart_core::internal::diagnostic::printable;
use rqchart_live::{Cluster, Login, Options, Progress, Release, Source};

use crate::failure::Failure;
use crate::flags::{ContextArgs, helm_variables};
use crate::verdict::Verdict;
use crate::{report, runtime};

pub(crate) use question::confirm;
pub(crate) use signals::until_interrupted;

/// The variable with the password for `--user`.
const PASSWORD: &str = "RQLITE_PASSWORD";

// A release in a cluster.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Cluster")]
pub(crate) struct ClusterArgs {
    /// Name of the release [default: the only one in the namespace]
    #[arg(value_name = "RELEASE")]
    pub(crate) release: Option<String>,
    #[command(flatten)]
    connection: ConnectionArgs,
}

// A namespace in a cluster.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Cluster")]
pub(crate) struct ConnectionArgs {
    /// Namespace of the release [default: that of the context]
    #[arg(short, long)]
    pub(crate) namespace: Option<String>,
    #[command(flatten)]
    cluster: ContextArgs,
    /// User of rqlite; the password is read from `RQLITE_PASSWORD`, or from a prompt [default: users of the release's Secret]
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// Timeout for each wait, and for a silent connection: seconds, or a time such as 90s or 5m
    #[arg(long, value_name = "TIME", default_value_t = 600, value_parser = parse_seconds)]
    timeout: u32,
    /// Log each request to the API server and to rqlited, without bodies and credentials
    #[arg(long)]
    debug: bool,
    /// The ids of `--allow`, which only some commands have.
    #[arg(skip)]
    allowed: Vec<String>,
}

// The risks that a command may take.
#[derive(Debug, Clone, Args)]
pub(crate) struct RiskArgs {
    /// Accept a risk that a refusal has named
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = allow::parse_obstacle)]
    allow: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// For reading
    #[value(alias = "table")]
    Text,
    /// For programs
    Json,
}

pub(crate) fn parse_seconds(text: &str) -> Result<u32, &'static str> {
    let with_units = || text.parse::<SignedDuration>().ok()?.as_secs().try_into().ok();
    let seconds = text.parse().ok().or_else(with_units);
    seconds.filter(|seconds| *seconds > 0).ok_or("write a time of at least one second, such as 600, 90s, 5m or 1h30m")
}

impl ConnectionArgs {
    pub(crate) fn allowing(&self, ids: &[String]) -> Self {
        Self { allowed: ids.to_vec(), ..self.clone() }
    }

    /// Connects, and does some work. Ctrl-C ends it, removes its temporary files, and releases its lock.
    pub(crate) fn run(&self, work: impl AsyncFnOnce(Cluster) -> Result<Verdict, Failure>) -> Result<Verdict, Failure> {
        self.run_with(show, async |cluster| {
            let result = tokio::select! {
                result = until_interrupted(work(cluster.clone())) => result,
                never = Box::pin(watch::show_pods(&cluster, !self.debug)) => match never {},
            };
            match result {
                Ok(result) => result,
                Err(failure) => Err(watch::after_interruption(&cluster, &failure).await),
            }
        })
    }

    /// Connects, and does some work that handles Ctrl-C itself.
    pub(crate) fn run_with(
        &self,
        progress: fn(Progress<'_>),
        work: impl AsyncFnOnce(Cluster) -> Result<Verdict, Failure>,
    ) -> Result<Verdict, Failure> {
        let mut options = Options::default().with_progress(progress);
        options.kubeconfig.clone_from(&self.cluster.kubeconfig);
        options.context.clone_from(&self.cluster.context);
        options.namespace.clone_from(&self.namespace);
        options.login = self.user.as_deref().map(login).transpose()?;
        options.timeout = Duration::from_secs(self.timeout.into());
        options.allow.clone_from(&self.allowed);
        if self.debug {
            debug::enable();
        }
        let result = runtime::block_on(async {
            let cluster = Cluster::connect(options).await?;
            let context = || cluster.context().map(str::to_owned);
            helm_variables::check_target(&self.cluster, context, self.namespace.as_deref(), cluster.namespace())?;
            Box::pin(work(cluster)).await
        })?;
        end_bar();
        result
    }
}

impl ClusterArgs {
    pub(crate) fn allowing(&self, risks: &RiskArgs) -> Self {
        Self { release: self.release.clone(), connection: self.connection.allowing(&risks.allow) }
    }

    pub(crate) fn run(&self, work: impl AsyncFnOnce(Cluster) -> Result<Verdict, Failure>) -> Result<Verdict, Failure> {
        self.connection.run(work)
    }

    /// Like [`run_on_release`](Self::run_on_release), but first says which cluster it is about to change.
    pub(crate) fn change_release(
        &self,
        work: impl AsyncFnOnce(Release) -> Result<Verdict, Failure>,
    ) -> Result<Verdict, Failure> {
        self.run(async |cluster| {
            name_cluster(&cluster);
            work(cluster.release(self.release.as_deref()).await?).await
        })
    }

    pub(crate) fn run_on_release(
        &self,
        work: impl AsyncFnOnce(Release) -> Result<Verdict, Failure>,
    ) -> Result<Verdict, Failure> {
        self.run(async |cluster| work(cluster.release(self.release.as_deref()).await?).await)
    }
}

/// Says which cluster a command is about to change.
pub(crate) fn name_cluster(cluster: &Cluster) {
    let context =
        cluster.context().map_or_else(|| "this pod's own cluster".to_owned(), |name| format!("the context {name}"));
    let (server, namespace) = (cluster.server().unwrap_or_default(), cluster.namespace());
    report::note(&format!("using {context} at {server}, namespace {namespace}"));
}

/// Returns a name, or else that of the only release. A release with revisions needn't have a StatefulSet.
pub(crate) async fn release_name(cluster: &Cluster, name: Option<&str>) -> Result<String, Failure> {
    match name {
        Some(name) => Ok(name.to_owned()),
        None => Ok(cluster.release(None).await?.name().to_owned()),
    }
}

/// Returns the backup that `--from` or `--from-copy` names.
pub(crate) fn backup_source<'a>(file: Option<&'a Path>, copy: Option<&'a str>) -> Source<'a> {
    match (file, copy) {
        (Some(file), _) => Source::File(file),
        (None, Some("latest") | None) => Source::LatestScheduled,
        (None, Some(name)) => Source::Scheduled(name),
    }
}

fn login(name: &str) -> Result<Login, Failure> {
    if name.contains(':') {
        return Err(Failure::new(format!(
            "--user takes only a name. Put the password into ${PASSWORD}, or type it when asked"
        )));
    }
    let password =
        std::env::var(PASSWORD).or_else(|_| rpassword::prompt_password(format!("Password of {}: ", printable(name))));
    let password =
        password.map_err(|_| Failure::new(format!("there is no terminal to ask for the password: set ${PASSWORD}")))?;
    Ok(Login::new(name, &password))
}

/// The megabytes that the progress bar shows, or 0 if there is none.
static SHOWN_MEGABYTES: AtomicU64 = AtomicU64::new(0);

pub(crate) fn show(progress: Progress<'_>) {
    match progress {
        Progress::Step(text) => show_step(&text.to_string()),
        Progress::Waiting(reason) => {
            if SHOWN_MEGABYTES.load(Ordering::Relaxed) > 0 {
                end_bar();
            }
            report::show_waiting(reason);
        }
        Progress::Copied { bytes, total, .. } => {
            let [done, all] = [bytes, total].map(|bytes| bytes / 1_000_000);
            if done > 0 && SHOWN_MEGABYTES.swap(done, Ordering::Relaxed) != done {
                report::clear_status();
                report::Progress::new("MB").show(done, all);
            }
        }
        _ => {}
    }
}

pub(crate) fn show_step(text: &str) {
    end_bar();
    report::lines(text);
}

/// Clears the progress bar and the states of the pods.
pub(crate) fn end_bar() {
    report::clear_status();
    if SHOWN_MEGABYTES.swap(0, Ordering::Relaxed) > 0 {
        report::Progress::new("MB").end();
    }
}

impl From<rqchart_live::Error> for Failure {
    fn from(error: rqchart_live::Error) -> Self {
        let text = error.findings().map_or_else(|| error.to_string(), ToString::to_string);
        let way_on = allow::way_on(error.obstacles(), &[]).unwrap_or_default();
        Self::list(&text.lines().chain(way_on.lines()).map(str::to_owned).collect::<Vec<_>>())
    }
}

#[cfg(test)]
mod tests {
    use super::parse_seconds;

    #[test]
    fn a_timeout_has_units_or_is_seconds() {
        assert_eq!(["600", "90s", "5m", "1h30m0s", "1.5m"].map(parse_seconds), [600, 90, 300, 5400, 90].map(Ok));
        for text in ["", "0", "0s", "m", "5ms", "1m30", "-5s", "1d", "9999999h"] {
            assert!(parse_seconds(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_failure_has_each_finding_of_invalid_values() {
        let layers = [rqchart::values::Layer::Set("replicas=no,storage.size=large")];
        let desired =
            rqchart_live::Desired::render(&rqchart::Renderer::built_in(), &rqchart::Target::default(), &layers);
        let text = super::Failure::from(desired.unwrap_err()).to_string();
        assert!(text.contains("replicas: expected a whole number") && text.contains("is not a quantity"), "{text}");
    }
}
