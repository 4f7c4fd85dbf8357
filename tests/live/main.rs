//! Runs the commands for a cluster on a real one: `cargo xtask drills --kubernetes live::`.
//!
//! Most tests run with default values (`open`), and with users and mutual TLS (`secured`). See `../README.md`.

mod access;
mod after_failure;
mod application;
mod apply;
mod capacity;
mod causes;
mod certificates;
mod connection;
mod copied_disks;
mod damage;
mod data;
mod disaster;
mod disks;
mod equal_rows;
mod failures;
mod first_backup;
mod habits;
mod health;
mod like_helm;
mod losses;
mod manual;
mod mistakes;
mod moves;
mod neighbours;
mod old_upload;
mod operator;
mod others;
mod own_chart;
mod pause;
mod planned;
mod random_damage;
mod recovery;
mod release;
mod roles;
mod shared_uploads;
mod shipping;
mod sql;
mod status;
mod stores;
mod strain;
mod terminal;
mod trial;

use std::process::ExitCode;

use libtest_mimic::Arguments;
use rqchart_tests::drill::{Outcome, kubernetes};
use rqchart_tests::programs;
use rqchart_tests::proxy::Fault;
use rqchart_tests::skip::{self, When};
use rqchart_tests::version;
use rustix::process::Signal;

use damage::Damage;
use release::Release;
use stores::Kind;

type Test = fn(&Release) -> Outcome;

/// What is printed after a failure.
const REPORT: &str =
    "kubectl get pods,pvc; kubectl logs -l app.kubernetes.io/instance=rqdb --prefix || :; rqchart status";

const SMALL_DISK: &str = "{storage: {ephemeral: true}, patches: [{kind: StatefulSet, merge: {spec: {template: {spec: {
    volumes: [{name: data, emptyDir: {medium: Memory, sizeLimit: 100Mi}}]}}}}}]}";
const BUCKET: &str = "{backup: {scheduled: {schedule: '0 0 29 2 *', s3: {
    bucket: copies, endpoint: 'http://store:9000', forcePathStyle: true, credentialsSecret: {name: keys}}}}}";
const ON_A_VOLUME: &str = "{replicas: 1, backup: {scheduled: {schedule: '0 0 29 2 *'}}}";

const WITH_KEYS: &str = "{rqlite: {foreignKeys: true}}";

const AUTOSCALED_READERS: &str =
    "{readers: {autoscaling: {minReplicas: 2, maxReplicas: 3, targetCPUUtilizationPercentage: 80}}}";

const TO_PAUSE: &str = "{replicas: 5, readers: {replicas: 1}, membership: {grace: 30s, prune: true},
    backup: {scheduled: {schedule: '0 0 29 2 *'}}}";

const TWO_CLAIMS: &str = "{replicas: 1, storage: {retention: {whenDeleted: Delete}}, extraVolumeMounts: [{name: more, mountPath: /more}],
    extraVolumeClaimTemplates: [{name: more, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}";

/// The name, the values and the function of each test.
const TESTS: &[(&str, &str, Test)] = &[
    ("healthy", "{}", status::healthy),
    ("broken", "{}", status::broken),
    ("no-pod", "{replicas: 5, membership: {grace: null}}", status::member_without_pod),
    ("full-disk", SMALL_DISK, status::full_disk),
    ("two-clusters", "{}", status::two_clusters),
    ("rows", "{}", status::rows_under_load),
    ("rights", "{backup: {scheduled: {schedule: '0 0 29 2 *'}}}", status::rights),
    ("restore", "{}", data::back_up_and_restore),
    ("large", "{readers: {replicas: 1}}", data::restore_large_copy),
    ("killed-restore", "{}", data::kill_restore),
    ("scheduled", "{backup: {scheduled: {schedule: '0 0 29 2 *'}}}", data::scheduled_copies),
    ("bucket", BUCKET, data::copies_in_a_bucket),
    ("by-hand", "{}", data::with_kubectl_alone),
    ("command", "{}", sql::one_command),
    ("pipe", "{replicas: 1}", sql::from_a_pipe),
    ("init-sql", "{}", sql::runs_only_in_a_new_cluster),
    ("init-mistakes", "{}", sql::mistakes_can_be_corrected),
    ("lost-disks", "{}", recovery::lost_disks),
    ("waiting", "{}", recovery::waiting_pod),
    ("move", "{}", recovery::move_the_leader),
    ("damaged", "{replicas: 1, rqlite: {raft: {snapshotThreshold: 8}}}", recovery::only_node_does_not_start),
    ("moved", "{}", recovery::volumes_of_another_namespace),
    ("reader-left", "{readers: {replicas: 1}}", recovery::only_a_reader_is_left),
    ("diverged", "{}", recovery::diverged_node),
    ("apply-life", "{podAnnotations: {old: a}}", apply::from_takeover_to_deletion),
    ("apply-reuse", "{podAnnotations: {old: a}}", apply::reused_values),
    ("apply-refusals", "{}", apply::refusals),
    ("apply-failures", "{}", apply::failures),
    ("apply-alone", "{replicas: 1}", apply::failures_of_a_single_node),
    ("apply-killed", "{}", apply::two_runs),
    ("apply-rights", "{}", apply::rights),
    ("apply-scale-in", "{replicas: 5}", apply::five_to_one),
    ("trial", "{replicas: 1}", trial::passes_and_fails),
    ("silence", "{replicas: 1}", connection::silence),
];

/// The tests that run with only one kind of access.
const SINGLE: &[(&str, (&str, &str, Test))] = &[
    ("open", ("fault-no-answer", "{replicas: 1}", |it| connection::each_request_fails_once(it, Fault::NoAnswer))),
    ("open", ("fault-500", "{replicas: 1}", |it| connection::each_request_fails_once(it, Fault::Status500))),
    ("open", ("fault-reset-after", "{replicas: 1}", |it| connection::each_request_fails_once(it, Fault::ResetAfter))),
    (
        "secured",
        ("fault-reset-before", "{replicas: 1}", |it| connection::each_request_fails_once(it, Fault::ResetBefore)),
    ),
    ("open", ("room-400", "{replicas: 1}", |it| capacity::survives_with_the_size_that_fits(it, "400Mi"))),
    ("open", ("room-1200", "{replicas: 1}", |it| capacity::survives_with_the_size_that_fits(it, "1200Mi"))),
    ("open", ("room-twice", "{replicas: 1}", capacity::twice_the_size_needs_larger_volumes)),
    ("open", ("room-repair", "{replicas: 1}", capacity::volumes_grow_during_a_repair)),
    ("open", ("room-trial", "{replicas: 1}", capacity::recovery_without_room_for_its_trial)),
    ("open", ("room-log", "{replicas: 1}", capacity::the_log_is_shortened_in_time)),
    ("secured", ("start-large", "{readers: {replicas: 1}}", capacity::starts_from_a_large_backup)),
    ("secured", ("restore-uploads", "{replicas: 1}", capacity::restores_between_uploads)),
    ("secured", ("deadlock", capacity::DEADLOCK, capacity::deadlock)),
    ("secured", ("app-restore", "{}", application::restore)),
    ("open", ("app-lockout", "{replicas: 1, services: {perPod: {enabled: true}}}", application::lockout_ends)),
    ("open", ("app-change", "{}", application::change)),
    ("open", ("app-direct", "{}", application::direct_client)),
    ("open", ("app-from-copy", ON_A_VOLUME, application::from_copy)),
    ("open", ("first-early", ON_A_VOLUME, first_backup::interrupted_before_the_load)),
    (
        "secured",
        ("first-late", "{backup: {scheduled: {schedule: '0 0 29 2 *'}}}", first_backup::interrupted_during_the_load),
    ),
    ("open", ("first-job", ON_A_VOLUME, first_backup::interrupted_while_a_job_reads)),
    ("open", ("first-restore", "{replicas: 1}", first_backup::with_restore_in_the_values)),
    ("open", ("app-permission", "{replicas: 1}", application::without_permission)),
    ("secured", ("app-long-read", strain::WITH_BACKUPS, strain::long_read)),
    ("secured", ("app-transaction", ON_A_VOLUME, strain::open_transaction)),
    ("open", ("app-transaction-s3", BUCKET, strain::open_transaction)),
    ("open", ("app-recover", "{}", |it| strain::recovery_in_a_transaction(it, false))),
    ("open", ("app-recover-restarted", "{}", |it| strain::recovery_in_a_transaction(it, true))),
    ("secured", ("app-endless", strain::LIMITED, strain::endless_write)),
    ("open", ("app-overload", strain::LIMITED, strain::overload)),
    ("open", ("damage-1", "{replicas: 1}", |it| random_damage::run(it, 0))),
    ("open", ("damage-2", "{replicas: 1}", |it| random_damage::run(it, 1))),
    ("open", ("damage-3", "{replicas: 1}", |it| random_damage::run(it, 2))),
    ("open", ("damage-4", "{replicas: 1}", |it| random_damage::run(it, 3))),
    ("open", ("damage-stored", "{replicas: 1}", |it| random_damage::run_fixed(it, &[Some(Damage::Page); 3], true))),
    (
        "open",
        ("damage-no-logs", "{replicas: 1}", |it| {
            random_damage::run_fixed(it, &[Some(Damage::Emptied("raft.db")); 3], false)
        }),
    ),
    ("open", ("bad-looking", ON_A_VOLUME, damage::looking_changes_nothing)),
    ("open", ("bad-logs", "{formation: parallel}", damage::survivor_and_its_archive)),
    ("open", ("bad-index", "{replicas: 1}", |it| damage::only_an_index(it, Damage::IndexedValue))),
    ("open", ("bad-index-page", "{replicas: 1}", |it| damage::only_an_index(it, Damage::IndexPage))),
    ("open", ("bad-scaled-away", "{}", damage::disks_that_are_scaled_away)),
    ("open", ("bad-upload", "{replicas: 1}", old_upload::follows_a_repair)),
    ("open", ("bad-snapshot", "{}", damage::member_cannot_catch_up)),
    ("secured", ("bad-majority", "{}", damage::majority_is_repaired)),
    ("secured", ("undo", mistakes::SHOP, mistakes::undo)),
    ("open", ("undo-in-parts", mistakes::SMALL_SHOP, mistakes::rows_return_in_parts)),
    ("open", ("undo-int", "{}", |it| mistakes::interrupt_each_step(it, Signal::INT, true))),
    ("open", ("undo-int-again", "{}", |it| mistakes::interrupt_each_step(it, Signal::INT, false))),
    ("open", ("undo-hup", "{}", |it| mistakes::interrupt_each_step(it, Signal::HUP, true))),
    ("open", ("undo-hup-again", "{}", |it| mistakes::interrupt_each_step(it, Signal::HUP, false))),
    ("open", ("undo-term", "{}", |it| mistakes::interrupt_each_step(it, Signal::TERM, true))),
    ("open", ("undo-term-again", "{}", |it| mistakes::interrupt_each_step(it, Signal::TERM, false))),
    ("open", ("undo-kill", "{}", |it| mistakes::interrupt_each_step(it, Signal::KILL, true))),
    ("open", ("undo-kill-again", "{}", |it| mistakes::interrupt_each_step(it, Signal::KILL, false))),
    ("open", ("undo-readers", AUTOSCALED_READERS, mistakes::give_up_with_readers)),
    ("open", ("staged-wal", "{replicas: 1}", mistakes::staged_wal)),
    ("open", ("undo-uploads", "{replicas: 1}", mistakes::uploads_follow_each_load)),
    ("open", ("before-load", "{replicas: 1}", connection::failure_before_a_load)),
    ("open", ("slow", "{}", connection::slow_restore)),
    ("secured", ("slow-downloads", "{}", connection::slow_downloads)),
    (
        "open",
        ("disks-paused", "{replicas: 1, storage: {retention: {whenDeleted: Delete}}}", disks::changes_during_a_pause),
    ),
    ("open", ("disks-deleted", "{}", disks::install_after_a_deletion)),
    ("open", ("disks-unknown", "{}", disks::install_on_claims_without_a_note)),
    ("open", ("own-copy", "{replicas: 1, storage: {retention: {whenDeleted: Delete}}}", neighbours::copied_namespace)),
    ("open", ("own-successor", "{replicas: 1}", neighbours::successor_on_kept_claims)),
    ("open", ("own-product", "{replicas: 1}", neighbours::another_product)),
    ("open", ("own-extras", "{replicas: 1}", neighbours::same_extra_objects)),
    ("open", ("own-twin", "{replicas: 1}", neighbours::renamed_twin)),
    ("open", ("own-twin-store", "{replicas: 1}", neighbours::twin_with_the_same_store)),
    ("open", ("own-managed-by", "{replicas: 1}", neighbours::overwritten_managed_by)),
    ("open", ("own-claim", "{replicas: 1}", neighbours::claim_deleted_under_its_pod)),
    ("open", ("others-fields", "{replicas: 1}", others::fields_of_others)),
    ("open", ("others-unbound", "{replicas: 1}", others::claim_that_never_binds)),
    ("open", ("others-helm", "{replicas: 1}", others::helm_with_backups)),
    ("open", ("from-set", "{replicas: 1}", moves::from_a_stateful_set)),
    ("open", ("from-deployment", "{replicas: 1}", moves::from_a_deployment)),
    ("open", ("copied-disks", "{}", copied_disks::beside_the_original)),
    ("secured", ("copied-released", "{formation: parallel}", copied_disks::of_released_scripts)),
    ("open", ("copied-single", "{replicas: 1, rqlite: {foreignKeys: true}}", copied_disks::of_a_single_node)),
    ("open", ("upload-lost-namespace", "{}", old_upload::after_a_lost_namespace)),
    ("open", ("upload-other-start", "{replicas: 1}", old_upload::with_another_backup)),
    ("open", ("upload-older-disks", "{}", old_upload::after_older_disks)),
    ("secured", ("upload-older-disks", "{formation: parallel}", old_upload::after_older_disks)),
    ("secured", ("equal-statistics", "{}", equal_rows::statistics)),
    ("open", ("equal-pragma", "{}", equal_rows::pragma_of_a_client)),
    ("open", ("equal-recovery", WITH_KEYS, |it| equal_rows::recovery_with_foreign_keys(it, false))),
    ("open", ("equal-recovery-crashed", WITH_KEYS, |it| equal_rows::recovery_with_foreign_keys(it, true))),
    ("open", ("equal-replay", "{formation: parallel}", equal_rows::no_clients_before_the_log_is_applied)),
    ("secured", ("equal-replay", "{replicas: 1}", equal_rows::no_clients_before_the_log_is_applied)),
    ("open", ("apply-smaller", "{storage: {size: 1Gi}}", apply::smaller_disks)),
    ("open", ("operator", "{replicas: 5, storage: {size: 1Gi}}", operator::five_to_one)),
    ("open", ("shop-chart", "{replicas: 1}", own_chart::from_package_to_deletion)),
    ("open", ("cluster-facts", "{replicas: 1}", own_chart::facts_of_the_cluster)),
    ("open", ("copied-uploads-ordered", "{}", copied_disks::with_uploads)),
    ("open", ("copied-uploads-parallel", "{formation: parallel}", copied_disks::with_uploads)),
    ("open", ("roles-clone", "{replicas: 1}", roles::clone_with_a_renamed_service)),
    ("open", ("roles-label", "{replicas: 1}", roles::secret_of_a_hook)),
    ("open", ("roles-volume", "{replicas: 1}", roles::application_with_scripts)),
    ("open", ("roles-empty", "{replicas: 1}", roles::empty_values)),
    ("open", ("roles-everyday", "{replicas: 1}", roles::autoscaler_and_claim)),
    ("open", ("shop-life", ON_A_VOLUME, shipping::life_of_the_example)),
    ("open", ("shop-test", "{replicas: 1}", shipping::test_of_a_chart)),
    ("open", ("hooks-helm", "{replicas: 1}", shipping::order_of_helm)),
    ("open", ("like-helm-1", "{replicas: 1}", |it| like_helm::sequences(it, 0))),
    ("open", ("like-helm-2", "{replicas: 1}", |it| like_helm::sequences(it, 1))),
    ("open", ("like-helm-3", "{replicas: 1}", |it| like_helm::sequences(it, 2))),
    ("open", ("like-helm-4", "{replicas: 1}", |it| like_helm::sequences(it, 3))),
    ("open", ("like-helm-moves-1", "{replicas: 1}", |it| like_helm::moves::sequences(it, 0))),
    ("open", ("like-helm-moves-2", "{replicas: 1}", |it| like_helm::moves::sequences(it, 1))),
    ("open", ("after-stateful-set", "{replicas: 1}", after_failure::stateful_set)),
    ("open", ("after-deployment", "{replicas: 1}", after_failure::deployment)),
    ("open", ("after-new-selector", "{replicas: 1}", after_failure::new_selector_and_undo)),
    ("open", ("after-jobs", "{replicas: 1}", after_failure::jobs)),
    ("open", ("after-earlier-steps", "{replicas: 1}", after_failure::earlier_steps)),
    ("open", ("after-new-password", "{replicas: 1}", after_failure::new_password)),
    ("open", ("planned-disks", "{replicas: 1}", planned::disks_that_fit_stay)),
    ("open", ("planned-script", "{replicas: 1}", planned::script_of_another_state)),
    ("open", ("upload-clones", "{replicas: 1}", shared_uploads::clones)),
    ("open", ("upload-moved", "{}", shared_uploads::adopted_disks)),
    ("open", ("store-sftp", "{replicas: 1}", |it| stores::copies_in_a_store(it, Kind::Sftp, false))),
    ("open", ("store-sftp-key", "{replicas: 1}", |it| stores::copies_in_a_store(it, Kind::Sftp, true))),
    ("open", ("store-webdav", "{replicas: 1}", |it| stores::copies_in_a_store(it, Kind::WebDav, false))),
    ("open", ("store-webdav-key", "{}", |it| stores::copies_in_a_store(it, Kind::WebDav, true))),
    (
        "open",
        (
            "from-volume",
            "{replicas: 1, backup: {scheduled: {schedule: '0 0 29 2 *', keep: 1}}}",
            stores::copies_on_a_volume,
        ),
    ),
    ("open", ("fail-s3", "{replicas: 1}", |it| failures::store(it, "s3", "SignatureDoesNotMatch"))),
    ("open", ("fail-sftp", "{replicas: 1}", |it| failures::store(it, "sftp", "unable to authenticate"))),
    ("open", ("fail-webdav", "{replicas: 1}", |it| failures::store(it, "webdav", "401"))),
    ("open", ("fail-volume", ON_A_VOLUME, failures::volume)),
    ("open", ("fail-small-volume", "{replicas: 1}", failures::small_volume)),
    ("open", ("fail-full-volume", "{replicas: 1}", failures::full_volume)),
    ("open", ("fail-lost-data", "{replicas: 1}", |it| failures::lost_data(it, false))),
    ("open", ("fail-lost-data-s3", "{replicas: 1}", |it| failures::lost_data(it, true))),
    ("open", ("fail-uploads", "{replicas: 1}", failures::automatic_uploads)),
    ("secured", ("fail-secrets", ON_A_VOLUME, failures::secrets_of_the_database)),
    ("open", ("pause", TO_PAUSE, pause::pause_and_resume)),
    (
        "open",
        (
            "pause-commands",
            "{replicas: 1, backup: {scheduled: {schedule: '0 0 29 2 *'}}}",
            pause::commands_without_pods,
        ),
    ),
    ("open", ("init-killed", "{}", sql::runs_once_if_killed)),
    ("open", ("init-killed-parallel", "{formation: parallel}", sql::runs_once_if_killed)),
    ("open", ("scripts", "{replicas: 2}", sql::scripts_and_stored_values)),
    ("open", ("init-upload", "{replicas: 1}", sql::spares_an_upload)),
    ("open", ("init-ephemeral", "{replicas: 1, storage: {ephemeral: true}}", sql::first_rows_are_no_writes)),
    ("open", ("init-restore", "{replicas: 1, storage: {ephemeral: true}}", sql::restored_rows_are_no_writes)),
    ("open", ("init-claims", TWO_CLAIMS, sql::starting_over_keeps_claims)),
    ("open", ("init-helm", "{}", sql::runs_with_helm)),
    ("open", ("terminal", "{}", terminal::first_hour)),
    ("open", ("helm-pipeline", "{replicas: 1}", habits::helm_pipeline)),
    ("open", ("client-library", "{}", habits::client_library)),
    ("secured", ("interrupt", "{replicas: 1}", habits::watch_and_interrupt)),
    ("open", ("manual-tutorial", "{replicas: 1}", manual::tutorial)),
    ("open", ("manual-rescue", "{replicas: 1, rqlite: {raft: {snapshotThreshold: 8}}}", manual::rescue_a_single_node)),
    ("open", ("manual-git", "{}", manual::recover_through_git)),
    ("open", ("manual-bucket", "{}", manual::start_from_a_bucket)),
    ("open", ("manual-disaster", "{}", disaster::from_a_deleted_namespace)),
    ("secured", ("losses-left-out", ON_A_VOLUME, losses::each_input_is_left_out)),
    ("open", ("losses-script", "{}", losses::script_keeps_updates)),
    ("open", ("losses-script-ephemeral", "{replicas: 1, storage: {ephemeral: true}}", losses::script_keeps_updates)),
    ("secured", ("losses-newer-rows", "{}", losses::load_is_refused_after_a_write)),
    ("open", ("losses-outvoted", "{}", damage::change_keeps_the_right_rows)),
    ("open", ("losses-local-volumes", "{replicas: 1}", losses::local_volumes_need_nodes)),
    ("open", ("production", "{replicas: 1}", access::life_of_production)),
    ("open", ("secrets-lost", "{replicas: 1}", access::lost_secrets)),
    ("open", ("secrets-kubectl", "{replicas: 1}", access::secrets_for_kubectl_and_their_renewal)),
    ("open", ("no-password", "{replicas: 1}", access::first_install_asks)),
    ("open", ("manual-add-passwords", "{}", access::add_passwords)),
    ("open", ("policy-follows-users", "{}", access::policy_follows_users)),
    ("open", ("incomplete-user", "{replicas: 1}", access::incomplete_user)),
    ("open", ("mutual", "{}", access::mutual_tls_rolls)),
    ("open", ("mutual-ephemeral", "{formation: parallel, storage: {ephemeral: true}}", access::mutual_tls_rolls)),
    ("open", ("manual-ca", "{}", manual::replace_a_ca)),
    ("secured", ("manual-passwords", manual::ALL_POD_USERS, manual::rotate_passwords)),
    (
        "secured",
        ("manual-passwords-ephemeral", "{storage: {ephemeral: true}}", manual::rotate_passwords_without_claims),
    ),
    ("secured", ("tls-name-and-expiry", "{}", certificates::wrong_name_and_expiry)),
    ("secured", ("tls-lesser-flaws", "{}", certificates::lesser_flaws)),
    ("secured", ("tls-new-ca", "{}", certificates::replaced_ca)),
    ("open", ("tls-new-ca", "{}", certificates::replaced_ca)),
    ("open", ("tls-new-ca-ephemeral", "{storage: {ephemeral: true}}", certificates::replaced_ca)),
    ("secured", ("health-objects", health::EVERYTHING, health::each_object_is_taken_away)),
    ("open", ("health-kubectl", "{replicas: 1}", health::without_a_revision)),
    ("secured", ("health-users", "{}", health::removed_user)),
    (
        "open",
        ("health-memory", "{resources: {limits: {memory: 64Mi}, requests: {memory: 64Mi}}}", health::out_of_memory),
    ),
    ("open", ("cause-deep-write", causes::SMALL_STACKS, causes::deep_write)),
    ("open", ("cause-deep-default", "{}", causes::deep_sql_works)),
    ("secured", ("cause-deep-read", causes::WITH_A_VARIABLE, causes::deep_read)),
    ("open", ("cause-proxy", causes::BEHIND_A_PROXY, causes::out_of_memory_behind_a_proxy)),
    ("open", ("cause-job", causes::UNSCHEDULABLE_JOB, causes::backup_pod_without_a_node)),
    ("open", ("cause-download", "{replicas: 1}", causes::slow_download)),
    ("open", ("cause-full-disk", causes::ONE_SMALL_DISK, causes::full_disk_before_this_start)),
    ("open", ("cause-file", "{replicas: 1}", causes::file_of_an_application)),
    ("open", ("cause-pipe", "{replicas: 1}", causes::failures_in_a_pipe)),
    ("secured", ("cause-transaction", "{}", causes::transaction_of_another_client)),
    ("open", ("health-start", "{}", health::failed_first_start)),
    ("secured", ("expired", "{}", status::expired_certificate)),
];

fn main() -> ExitCode {
    let mut arguments = Arguments::from_args();
    arguments.test_threads.get_or_insert(2);
    let missing = kubernetes::missing_cluster().or_else(|| programs::find("SQLITE3", "sqlite3").err());
    let variants = ["open", "secured"].into_iter().flat_map(|access| TESTS.iter().map(move |test| (access, *test)));
    let trials = SINGLE.iter().copied().chain(variants).map(|(access, (name, values, test))| {
        skip::trial(
            "commands on Kubernetes",
            format!("live::{access}::{name}"),
            When::Always,
            missing.clone().or_else(|| match name {
                "others-fields" => others::growing_class().and_then(|_| others::policy_version()).err(),
                "fail-small-volume" | "fail-full-volume" => others::growing_class().err(),
                _ if name.starts_with("room-") => others::growing_class().err(),
                "others-helm" | "init-helm" | "hooks-helm" => programs::find("HELM", "helm").err(),
                _ if name.starts_with("like-helm-") => programs::find("HELM", "helm").err(),
                "production" | "losses-local-volumes" => access::three_nodes().err(),
                "client-library" => habits::client().err(),
                "operator" => operator::program().err(),
                _ => None,
            }),
            move || {
                let release =
                    Release::new(&format!("live-{access}-{name}"), &version::with_image(values), access == "secured")?;
                // Without the Secret of its store, a release isn't healthy.
                let store = if values == BUCKET { stores::serve_s3(&release).map(drop) } else { Ok(()) };
                store.and_then(|()| release.install()).and_then(|()| test(&release)).map_err(|failure| {
                    let message = format!("{failure}\n{}", release.run(REPORT).1);
                    eprintln!("{access}::{name}: {message}"); // at once, because a run takes long
                    message.into()
                })
            },
        )
    });
    libtest_mimic::run(&arguments, trials.collect()).exit_code()
}
