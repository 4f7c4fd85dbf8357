//! Commands that talk to rqlited, through rqlite's shell in a pod.
//!
//! That shell exits with 0 after errors, too. So each command looks for the words of success in its output.

use super::kubectl::namespace_flag;
use super::{Shell, quoted};
use crate::plan::judge::sqlite::{FIND_ALL_DAMAGE, FIND_DAMAGE, MISSING_EXTENSION};
use crate::plan::model::target::{Endpoint, ObjectRef};

/// The variable with the name and password of a user.
pub(in crate::plan) const LOGIN: &str = "RQLITE_LOGIN";

/// Prints `rows:NAME:COUNT` for each table, with the name in hexadecimal, and one such line without a name. `dbstat` counts the
/// rows of all tables in one statement, so no name is put into SQL. Of a table `WITHOUT ROWID` it counts those in the leaves.
const COUNT_ROWS: &str = "\"SELECT 'rows:'||hex(name)||':'||sum(ncell) n FROM dbstat JOIN sqlite_master USING(name) \
                          WHERE type='table' AND pagetype='leaf' GROUP BY name UNION ALL SELECT 'rows::0'\"";

/// A command that fails unless its input has this text. It passes on that line, and errors.
fn expect(text: &str) -> String {
    format!(r#"awk "/ERR/; /{text}/ {{ print; ok = 1 }} END {{ exit ok != 1 }}""#)
}

/// A command that reads several sets of row counts. It fails with a message unless `is_good` holds for each table `t`:
/// `n[t]` sets have it, with `c[t,1]`, `c[t,2]`, … rows.
fn compare(is_good: &str, message: &str) -> String {
    let read = "{ c[$2,++n[$2]] = $3 }";
    format!(
        r#"awk -F: '{read} END {{ for (t in n) if (!({is_good})) NR = 0; if (!NR) {{ print "{message}"; exit 1 }} }}'"#
    )
}

/// Followed by the size of the file. SQLite fills a last page that is cut off with zeros, which can pass the integrity check.
const FIND_CUT: &str =
    "SELECT 'the backup is cut off' FROM pragma_page_count, pragma_page_size WHERE page_count * page_size >";

/// Kubernetes can drop the output that is on its way when a command exits.
const DRAIN: &str = "sleep 3";

impl Shell<'_> {
    pub(super) fn remove_members(self, cluster: &Endpoint, members: &[String]) -> String {
        // The leader may have been among the deleted pods. Removing an unknown member succeeds, so it can be tried again.
        let remove = r#"echo ".remove $id" | shell 15 member "$(leader)" 2>&1"#;
        let is_done = "case $out in *ERR*) ;; *Connected*) continue 2 ;; esac";
        let tries =
            format!(r#"for _ in $(seq 30); do out=$({remove}) && {is_done}; sleep 1; done; echo "$out"; exit 1"#);
        let members: Vec<_> = members.iter().map(|member| quoted(member)).collect();
        format!("{} {}", self.exec(cluster, "", &format!("for id; do {tries}; done")), members.join(" "))
    }

    /// Any status counts, so this needs no user. A server with TLS answers a plain request, too, with the status 400.
    pub(super) fn answers(self, cluster: &Endpoint, service: &ObjectRef) -> String {
        let port = self.on_one("get", service, "-o jsonpath='{.spec.ports[0].port}'");
        let ask = r#"within 2 wget -S -O /dev/null "http://$1:$2/" 2>&1 | grep -q HTTP/1"#;
        let count = format!("if {ask}; then n=$((n + 1)); else n=0; sleep 1; fi");
        let tries = format!(
            r#"n=0; for _ in $(seq 25); do {count}; [ $n -lt 10 ] || exit 0; done; echo "$1 gives no answer"; exit 1"#
        );
        format!(r#"port=$({port}) && {} {} "$port""#, self.exec(cluster, "", &tries), quoted(&service.name))
    }

    /// The name of a backup's file, as a shell word.
    fn file(self, set: &ObjectRef, ending: &str) -> String {
        let plain = |name: &str| name.replace(|c: char| !c.is_ascii_alphanumeric(), "-").trim_matches('-').to_owned();
        let (namespace, name) = (plain(set.namespace.as_deref().unwrap_or("rqlite")), plain(&set.name));
        match self.script {
            None => format!("{name}.sqlite{ending}"),
            Some(_) => format!(r#""{namespace}-{name}-$started.sqlite{ending}""#),
        }
    }

    pub(super) fn back_up(self, cluster: &Endpoint, allows_writes: bool) -> Vec<String> {
        let [file, part, rows] = ["", ".part", ".rows"].map(|ending| self.file(&cluster.set, ending));
        let download = if cluster.authenticates || cluster.tls {
            // The shell prints its own messages to stdout.
            let check = expect("backup file written");
            self.in_pod(
                cluster,
                None,
                &format!("{{ echo .backup /dev/fd/3 | {} | {check} >&2; }} 3>&1 && {DRAIN}", shell(cluster)),
            )
        } else {
            self.in_pod(cluster, None, &format!(r#"wget -Y off -q -O - "http://$host:4001/db/backup" && {DRAIN}"#))
        };
        let is_good = if allows_writes {
            "n[t] == 3 && (c[t,3] - c[t,1]) * (c[t,2] - c[t,3]) >= 0"
        } else {
            "n[t] == 3 && c[t,1] == c[t,2] && c[t,2] == c[t,3]"
        };
        let compare =
            compare(is_good, "the backup has other tables or row counts than the cluster: are clients writing?");
        let count = self.count_rows(cluster);
        let find_damage = if cluster.has_no_extensions { FIND_ALL_DAMAGE } else { FIND_DAMAGE };
        let is_intact = format!(
            r#"! sqlite3 {part} "{FIND_CUT} $(wc -c <{part}); {find_damage}" 2>&1 | grep -Ev '{}'"#,
            MISSING_EXTENSION.join("|")
        );
        vec![
            format!("(if [ -e {file} ]; then echo {file} exists: move it away; exit 1; fi) && {count} >{rows}"),
            format!("{download} >{part}"),
            format!("{count} >>{rows}"),
            format!(
                "test -s {part} && {is_intact} && {} | cat {rows} - | {compare} && \
                 test ! -e {file} && mv {part} {file} && rm {rows}",
                count_file(&part)
            ),
        ]
    }

    /// `flags` begins with a space.
    pub(super) fn back_up_with_rqchart(self, Endpoint { set, .. }: &Endpoint, flags: &str) -> String {
        let (name, file) = (quoted(&set.name), self.file(set, ""));
        format!("rqchart backup {name} {}-o {file}{flags}{}", namespace_flag(set), self.context.flags())
    }

    pub(super) fn restore_if_unchanged(
        self,
        Endpoint { set, .. }: &Endpoint,
        backup: &ObjectRef,
        flag: &str,
    ) -> String {
        let (name, file) = (quoted(&set.name), self.file(backup, ""));
        format!(
            "rqchart restore {name} {}--from {file} --if-unchanged {flag}{}",
            namespace_flag(set),
            self.context.flags()
        )
    }

    pub(super) fn backup_fits(self, backup: &ObjectRef, bytes: u64) -> String {
        format!(r#"test "$(wc -c <{})" -le {bytes}"#, self.file(backup, ""))
    }

    pub(super) fn no_newer_rows(self, cluster: &Endpoint, backup: &ObjectRef) -> String {
        if cluster.has_scripts {
            // An interrupted step may have deleted the StatefulSet.
            let find = self.on_one("get", &cluster.set, "--ignore-not-found -o name");
            let check = self.restore_if_unchanged(cluster, backup, "--dry-run");
            return format!(r#"found=$({find}) && {{ [ -z "$found" ] || {check}; }}"#);
        }
        let file = self.file(backup, "");
        // The counts of the backup get another first field.
        let counts = format!("{{ {} | sed s/rows/backup/; {}; }}", count_file(&file), self.count_rows(cluster));
        let fail = r#"print "the cluster has rows that the backup lacks: are clients writing?"; exit 1"#;
        let check = format!(r#"awk -F: '$1 == "backup" {{ c[$2] = $3; next }} $3 > c[$2] + 0 {{ {fail} }}'"#);
        format!("test -s {file} && {counts} | {check}")
    }

    /// Prints the row counts of the leader, or the error.
    fn count_rows(self, cluster: &Endpoint) -> String {
        let counts = r#"awk '/ERR/ { print | "cat >&2" } match($0, /rows:[0-9A-F]*:[0-9]+/) { print substr($0, RSTART, RLENGTH); ok = 1 } END { exit !ok }'"#;
        format!("{} | {counts}", self.in_pod(cluster, Some(format!("echo {COUNT_ROWS}")), &shell(cluster)))
    }

    /// Runs a command in a pod, with the leader in `$host` and the user in `$login`. `input` is a local command that prints its input.
    ///
    /// The leader has no time limit. Other members pass a request on, and stop after 30 seconds.
    fn in_pod(self, cluster: &Endpoint, input: Option<String>, command: &str) -> String {
        // As an argument of kubectl, the password would be in the audit log of the API server.
        let login = cluster.authenticates.then(|| format!(r#"printf '%s\n' "${{{LOGIN}:-NAME:PASSWORD}}""#));
        let read = if cluster.authenticates { "read -r login && " } else { "" };
        let host = if cluster.has_scripts { "$(leader)" } else { "127.0.0.1" };
        let command = format!("{read}host={host} && {command}");
        match login.into_iter().chain(input).collect::<Vec<_>>().join("; ") {
            input if input.is_empty() => self.exec(cluster, "", &command),
            input => format!("{{ {input}; }} | {}", self.exec(cluster, "-i ", &command)),
        }
    }

    /// Runs a command that can use the functions of the chart's scripts, if the pod has them.
    fn exec(self, cluster: &Endpoint, flag: &str, command: &str) -> String {
        let (namespace, pod, container) =
            (namespace_flag(&cluster.set), quoted(&cluster.pod), quoted(&cluster.container));
        let script = if cluster.has_scripts {
            // env.sh finds the other scripts by the name of the running one.
            format!("{} /etc/rqlite/x", quoted(&format!(". /etc/rqlite/env.sh; {command}")))
        } else {
            quoted(command)
        };
        format!("{} exec {flag}{namespace}{pod} -c {container} -- sh -c {script}", self.kubectl())
    }
}

fn count_file(file: &str) -> String {
    format!("sqlite3 {file} {COUNT_ROWS}")
}

/// Starts rqlite's shell for [`Shell::in_pod`]. Pods can have a proxy for backups, which must not get this request.
fn shell(cluster: &Endpoint) -> String {
    let tls = match (cluster.tls, cluster.has_scripts) {
        (false, _) => "",
        (true, true) => " -s https -c $tls/ca.crt -d $tls/tls.crt -k $tls/tls.key",
        (true, false) => " -s https -i", // the CA's place is unknown, and the pod talks to itself
    };
    let user = if cluster.authenticates { r#" -u "$login""# } else { "" };
    format!(r#"NO_PROXY=* rqlite -H "$host" -t 24h{tls}{user}"#)
}
