//! What `apply` and `rollback` share: show a change, ask, make it, and say how to connect.

use std::io;
use std::io::IsTerminal as _;
use std::ops::ControlFlow;
use std::ops::ControlFlow::{Break, Continue};
use std::path::PathBuf;

use clap::Args;
use rqchart::internal::connect;
use rqchart_core::internal::diagnostic::closest;
use rqchart_core::internal::plan::direct_text;
use rqchart_live::internal::{DROPPED_VALUES, FirstCopy, NO_PASSWORD};
use rqchart_live::{
    ApplyOptions, Change, Cluster, Desired, Problem, ProblemKind, Proposal, Revision, Status, Unfinished,
    WorkloadStatus,
};

use super::question::{ask, confirm, prompt};
use super::{allow, end_bar, name_cluster};
use crate::failure::Failure;
use crate::output::print_prose;
use crate::verdict::Verdict;
use crate::{output, plan, report};

pub(crate) const EXIT_CODES: &str = "If the command is interrupted, run it again.\n\n\
    Exit codes: 0 done, 1 refused by a preflight check, 2 could not run or a step has failed, 3 another tool manages the release.";

#[derive(Debug, Clone, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct ChangeArgs {
    /// Don't ask for confirmation, not even before manual steps
    #[arg(short, long)]
    yes: bool,
    /// Run the preflight checks and show the plan, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// Accept a risk or a failed preflight check that a message has named, or hide a warning about the values
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = allow::parse)]
    allow: Vec<String>,
    /// Take the objects of the manifests from Helm, Argo CD or Flux. Their other objects stay
    #[arg(long)]
    take_over: bool,
    /// Folder for the backups that steps take. With it, a backup is also saved before the hooks, unless the database is new [default: .]
    #[arg(long, value_name = "DIR")]
    backup_dir: Option<PathBuf>,
    /// Wait until the application's workloads are ready. rqchart always waits for the database
    #[arg(long, overrides_with = "wait")]
    wait: bool,
    /// Like --wait, and also until its Jobs have completed
    #[arg(long)]
    wait_for_jobs: bool,
    /// Like --wait, and revert the change if the application fails. A migration and a failed first install stay
    #[arg(long, alias = "rollback-on-failure", overrides_with = "atomic")]
    atomic: bool,
    /// Run no Helm hooks
    #[arg(long, overrides_with = "no_hooks")]
    no_hooks: bool,
}

impl ChangeArgs {
    /// Returns the ids of `--allow`.
    pub(crate) fn allowed(&self) -> &[String] {
        &self.allow
    }

    pub(crate) fn is_dry_run(&self) -> bool {
        self.dry_run
    }

    /// Installs a release, and loads a backup into it. `name` is the argument of `--from-copy`.
    pub(crate) async fn install_from_copy(
        &self,
        cluster: &Cluster,
        desired: &Desired,
        name: &str,
    ) -> Result<Verdict, Failure> {
        name_cluster(cluster);
        let backup = cluster.download_first_copy(desired, Some(name).filter(|name| *name != "latest")).await?;
        end_bar();
        if backup.was_loaded {
            print_prose(&format!("An earlier run has loaded {}, so it isn't loaded again.\n", backup.name))?;
            return self.run(cluster, desired, self.options(false), None, None).await;
        }
        backup.content.warnings().iter().for_each(|warning| report::warning(warning));
        let content = super::text::content(&backup.content);
        print_prose(&format!(
            "{} is good: {content}. The new release starts with it, and is closed to clients until then.\n",
            backup.name
        ))?;
        self.run(cluster, desired, self.options(false), Some(backup), None).await
    }

    fn options(&self, create_namespace: bool) -> ApplyOptions {
        let mut options = ApplyOptions::default();
        options.allow = allow::obstacles(&self.allow);
        options.allow.extend(self.asks_for_password().then(|| NO_PASSWORD.to_owned()));
        options.take_over = self.take_over;
        if let Some(folder) = &self.backup_dir {
            (options.backup_folder, options.back_up_before_hooks) = (folder.clone(), true);
        }
        (options.wait, options.wait_for_jobs) = (self.wait, self.wait_for_jobs);
        (options.atomic, options.no_hooks) = (self.atomic, self.no_hooks);
        options.create_namespace = create_namespace;
        options.accept_stranded_pods = true;
        if !self.yes {
            options = options.with_confirm(|_| ask());
        }
        options
    }

    /// Whether a person can accept a database without a password, so that it is a question instead of a refusal.
    fn asks_for_password(&self) -> bool {
        !self.yes && !self.dry_run && io::stdin().is_terminal() && !self.allow.iter().any(|id| id == NO_PASSWORD)
    }

    /// Returns the warnings about values that `--allow` leaves out.
    pub(crate) fn allowed_warnings(&self) -> Vec<&'static str> {
        allow::warnings(&self.allow)
    }

    /// `dropped_values` refuses the change, and says which stored values it would drop.
    pub(crate) async fn make(
        &self,
        cluster: &Cluster,
        desired: &Desired,
        create_namespace: bool,
        dropped_values: Option<&str>,
    ) -> Result<Verdict, Failure> {
        name_cluster(cluster);
        self.run(cluster, desired, self.options(create_namespace), None, dropped_values).await
    }

    /// Deploys the release, and reports the result. `backup` is the one that a new release starts from.
    async fn run(
        &self,
        cluster: &Cluster,
        desired: &Desired,
        options: ApplyOptions,
        backup: Option<FirstCopy>,
        dropped_values: Option<&str>,
    ) -> Result<Verdict, Failure> {
        let options = backup.iter().cloned().fold(options, ApplyOptions::with_first_copy);
        let ask = |proposal| async move {
            let answer = match proposal {
                Proposal::Finish(unfinished) => self.ask_to_finish(&unfinished).await,
                Proposal::Apply(change) => self.ask_to_apply(cluster, desired, &change, dropped_values).await,
                _ => unreachable!("the CLI and rqchart-live have the same version"),
            };
            answer.map_or_else(|failure| Break(Err(failure)), |answer| answer.map_break(Ok))
        };
        let deployed = match cluster.deploy_with(desired, &options, ask).await? {
            Continue(deployed) => deployed,
            Break(result) => return result,
        };
        end_bar();
        if let Some(backup) = backup {
            print_prose(&format!("Restored: each node has the rows of {}.", backup.name))?;
        }
        report_success(&cluster.without_stage(), desired, deployed.change.as_deref(), &deployed.revision).await
    }

    async fn ask_to_finish(&self, unfinished: &Unfinished) -> Result<Answer, Failure> {
        show_unfinished(unfinished)?;
        if self.dry_run {
            return Ok(Break(Verdict::Fine));
        }
        confirm(self.yes).await.map(Continue)
    }

    async fn ask_to_apply(
        &self,
        cluster: &Cluster,
        desired: &Desired,
        change: &Change,
        dropped_values: Option<&str>,
    ) -> Result<Answer, Failure> {
        end_bar();
        let refusal = show(cluster, desired, change, dropped_values)?;
        if change.is_install() {
            Box::pin(name_other_releases(cluster, desired.release())).await;
        }
        if let Some(verdict) = refusal {
            return Ok(Break(verdict));
        }
        if self.dry_run {
            print_prose("\nAll preflight checks have passed. Nothing was changed, because this is a dry run.")?;
            return Ok(Break(Verdict::Fine));
        }
        print_prose("\n")?;
        let no_password = change.allowed_obstacles().iter().find(|it| it.id == NO_PASSWORD);
        if let Some(obstacle) = no_password.filter(|_| self.asks_for_password()) {
            report::warning(&obstacle.message);
            let answer = tokio::task::spawn_blocking(|| prompt("Type open to install it without a password: ")).await;
            return match answer.as_deref() {
                Ok("open") => Ok(Continue(())),
                _ => Err(Failure::new("nothing was changed, because the answer wasn't open")),
            };
        }
        confirm(self.yes || change.plan.steps.is_empty() && !self.take_over).await.map(Continue)
    }
}

/// Whether to go on. A command that stops has a verdict.
type Answer = ControlFlow<Verdict>;

fn show_unfinished(unfinished: &Unfinished) -> Result<(), Failure> {
    let steps: String = unfinished.steps.iter().map(|step| format!("  - {step}\n")).collect();
    let first = if unfinished.is_desired { "" } else { " They come before any other change." };
    print_prose(&format!("Revision {} was interrupted, and these steps are left.{first}\n{steps}", unfinished.revision))
}

/// Prints the plan. Returns a verdict if it can't be applied.
fn show(
    cluster: &Cluster,
    desired: &Desired,
    change: &Change,
    dropped_values: Option<&str>,
) -> Result<Option<Verdict>, Failure> {
    let release = format!("{} in {}", desired.release(), cluster.namespace());
    if let Some(owner) = &change.owner {
        if let Some(objects) = change.describe_other_tool() {
            print_prose(&format!(
                "{owner} manages some of these objects, so rqchart changes nothing: {objects}.\n\
                 To move them to rqchart, add --take-over. With --dry-run, that shows the plan first.\n\
                 To leave them there, apply the database's values alone: without their manifests, --reuse-values and \
                 --reuse-application."
            ))?;
            return Ok(Some(Verdict::NeedsSteps));
        }
        if desired.objects().iter().any(rqchart::Manifest::is_prerendered) {
            print_prose(&format!(
                "{owner} manages some objects of {release}, so rqchart changes nothing. To move them to rqchart, add --take-over. \
                 With --dry-run, that shows the plan first."
            ))?;
            return Ok(Some(Verdict::NeedsSteps));
        }
        print_prose(&format!(
            "{owner} manages {release}, so rqchart changes nothing. This is the way with {owner}:\n\n"
        ))?;
        let mut steps = change.plan.clone();
        plan::text::write_commands(&mut steps, &cluster.printed_context());
        output::print(&plan::text::for_stdout(&steps))?;
        print_prose(&format!("\nIf {owner} has only left its marks behind, add --take-over."))?;
        return Ok(Some(Verdict::NeedsSteps));
    }
    print_prose(&format!("Plan for {release}\n{}", direct_text(&change.plan)))?;
    if let Some(sentence) = change.describe_application() {
        print_prose(&format!("\n{sentence}\n"))?;
    }
    let secrets: Vec<_> = change.new_secrets().iter().map(|secret| format!("Secret/{}", secret.name)).collect();
    if !secrets.is_empty() {
        print_prose(&format!("\nBefore these steps, rqchart generates {}.\n", secrets.join(" and ")))?;
    }
    let risks: String =
        desired.features().iter().filter(|it| it.is_risk).map(|it| format!("  ! {}\n", it.text)).collect();
    if change.is_install() && !risks.is_empty() {
        print_prose(&format!("\nBefore it gets production data:\n{risks}"))?;
    }
    change.warnings.iter().for_each(|warning| report::warning(warning));
    if change.obstacles.is_empty() && dropped_values.is_none() {
        return Ok(None);
    }
    print_prose("\n")?;
    dropped_values.inspect(|message| report::error(DROPPED_VALUES, message));
    change.obstacles.iter().for_each(|obstacle| report::error(obstacle.id, &obstacle.message));
    let flags = Vec::from_iter(dropped_values.map(|_| "--reset-values"));
    allow::way_on(&change.obstacles, &flags).inspect(|sentence| report::lines(sentence));
    print_prose("Nothing was changed.").map(|()| Some(Verdict::Findings))
}

/// Names the releases that the namespace has besides a new one, whose name may be a typo.
async fn name_other_releases(cluster: &Cluster, name: &str) {
    const MAX_NAMES: usize = 10;
    let releases = cluster.list(false).await.unwrap_or_default(); // the install doesn't depend on it
    let others: Vec<_> = releases.iter().map(|release| release.name.as_str()).filter(|other| *other != name).collect();
    let names = match others.len() {
        0 => return,
        1..=MAX_NAMES => others.join(", "),
        count => format!("{} and {} more", others[..MAX_NAMES].join(", "), count - MAX_NAMES),
    };
    let guess = closest(name, others.iter().copied()).map(|other| format!(". Did you mean {other}?"));
    let (namespace, guess) = (cluster.namespace(), guess.unwrap_or_default());
    report::note(&format!("{name} is a new release. The namespace {namespace} already has {names}{guess}"));
}

/// Prints the result, and whether backups arrive in a new or changed store.
async fn report_success(
    cluster: &Cluster,
    desired: &Desired,
    change: Option<&Change>,
    revision: &Revision,
) -> Result<Verdict, Failure> {
    end_bar();
    let introduction = async {
        print_prose(&summary(desired, revision, cluster.query_user(desired.objects()).await.as_deref()))?;
        let checks = Box::pin(cluster.check_backup_stores(desired, change)).await;
        for check in &checks {
            if check.has_failed { report::warning(&check.message) } else { print_prose(&check.message)? }
        }
        Ok::<_, Failure>(!checks.is_empty())
    };
    let (has_checked_stores, mut found) = tokio::join!(introduction, status(cluster, desired, change));
    // The test of a store can take minutes.
    if has_checked_stores? {
        found = status(cluster, desired, change).await;
    }
    let Status { problems, workloads, .. } = found;
    if !problems.is_empty() {
        print_prose(&format!("\nrqchart status reports:\n{}", super::status_text::list(&Vec::from_iter(&problems))))?;
    }
    let unready = |it: &WorkloadStatus| Some(format!("  {}/{}: {}\n", it.kind, it.name, it.reason.as_ref()?));
    let unready: String = workloads.iter().filter_map(unready).collect();
    if !unready.is_empty() {
        print_prose(&format!(
            "\nThe application isn't ready yet:\n{unready}rqchart status shows it later, and --wait waits for it."
        ))?;
    }
    for reminder in revision.reminders() {
        print_prose(&format!("\n{reminder}"))?;
    }
    Ok(Verdict::Fine)
}

/// Returns what `status` finds. The change has succeeded also if it can't run.
async fn status(cluster: &Cluster, desired: &Desired, change: Option<&Change>) -> Status {
    let status = Box::pin(async {
        match change.and_then(Change::unchanged_database) {
            Some(release) => release.status().await,
            None => cluster.release(Some(desired.release())).await?.status().await,
        }
    });
    let status = status.await;
    let mut status = status.unwrap_or_default();
    let is_noise = |it: &Problem| match it.id {
        ProblemKind::NotChecked => !it.hides_workloads,
        id => id == ProblemKind::KnownBugs,
    };
    status.problems.retain(|problem| !is_noise(problem));
    status
}

fn summary(desired: &Desired, revision: &Revision, user: Option<&str>) -> String {
    let (state, objects) = (format!("{} has revision {}", desired.release(), revision.number), desired.objects());
    if !revision.stranded_pods.is_empty() {
        let pods = revision.stranded_pods.join("\n  ");
        return format!("{state}, but isn't healthy:\n  {pods}\nrqchart status says what to do next.");
    }
    if objects.iter().any(rqchart::Manifest::is_paused) {
        return format!("Done: {state}, and is paused.");
    }
    let mut text = format!("Done: {state}, and all its pods are working members.\n");
    // For later revisions, the plan has listed the changes.
    if revision.number == 1 || revision.is_install {
        text.push('\n');
        for line in desired.features() {
            text.push_str(&format!("  {} {}\n", if line.is_risk { '!' } else { '-' }, line.text));
        }
    }
    if let Some((address, snippet)) = connect::address(objects).zip(connect::snippets_for(objects, user).first()) {
        let commands: String = snippet.text.lines().map(|line| format!("  {line}\n")).collect();
        text.push_str(&format!("\nPods reach it at {address}. {}:\n{commands}", snippet.title));
    }
    text
}
