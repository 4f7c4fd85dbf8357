//! `rqchart users`: the Secret for `auth.existingSecret`.

use insta::assert_snapshot;
use serde_json::Value;

use crate::workdir::Workdir;

const PASSWORDS: &str = "app:it's \"$HOME\" #1\nrqchart-probe:probe\nrqchart-member:member\nrqchart-backup:backup\n";

#[test]
fn the_secret_is_what_the_chart_renders_for_the_same_users() {
    let workdir = Workdir::with_values(
        r#"auth:
  users: [{ username: app, password: "it's \"$HOME\" #1", permissions: [execute, query] }]
  anonymous: [ready]
  probePassword: probe
  memberPassword: member
  backupPassword: backup
backup: { scheduled: { schedule: "@daily" } }
"#,
    );
    workdir.write("passwords", PASSWORDS);
    let users = "rqchart users app=execute,query '*=ready' --passwords";
    let file = workdir.run(&format!("{users} passwords -o secret.yaml -n db --secret users"));
    assert_eq!(file.success(), "");
    let text = workdir.read("secret.yaml");
    assert!(text.starts_with("apiVersion: v1\nkind: Secret\nmetadata:\n  name: users\n  namespace: db\n"), "{text}");
    let rendered = workdir.run("rqchart template -f values.yaml -s secret-auth.yaml").stdout().to_owned();
    let data = |text: &str| text.split_once("stringData:\n").unwrap().1.to_owned();
    let for_clients = data(&text).strip_prefix(&data(&rendered)).unwrap().to_owned();
    assert_eq!(for_clients, "  user.app.username: app\n  user.app.password: \"it's \\\"$HOME\\\" #1\"\n");
    let piped = workdir.run(&format!("{users} - -n db --secret users -o - < passwords"));
    assert_eq!(piped.success(), text);
}

#[test]
fn missing_passwords_are_random() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart users app=all -o a/one.yaml && rqchart users app=all -o two.yaml");
    assert!(run.failure(0).contains("shows the generated passwords: kubectl get secret rqlite-users -o"), "{run}");
    assert!(run.failure(0).contains("If it replaces one that is in use"), "{run}");
    let passwords = |path: &str| {
        let line = workdir.read(path).lines().find_map(|line| Some(line.split_once("users.json: ")?.1.to_owned()));
        let users: Value = serde_json::from_str(&serde_json::from_str::<String>(&line.unwrap()).unwrap()).unwrap();
        let users = users.as_array().unwrap().iter().map(|user| user["password"].as_str().unwrap().to_owned());
        users.collect::<Vec<_>>()
    };
    let mut all = [passwords("a/one.yaml"), passwords("two.yaml")].concat();
    assert!(all.iter().all(|password| password.len() == 40), "{all:?}");
    all.sort();
    all.dedup();
    assert_eq!(all.len(), 8);
    let modes = workdir.run("find . -name '*.yaml' -printf '%m\\n' | sort -u");
    assert_eq!(modes.success(), "600\n", "only the owner can read them");
}

#[test]
fn mistakes_are_reported_without_passwords() {
    let workdir = Workdir::new();
    workdir.write("passwords", "app:hid:den\nother:hidden\nhidden\nadmin:hidden\nadmin:hidden\n");
    workdir.write("mine.yaml", "mine");
    assert_snapshot!(workdir.session(&[
        "rqchart users app=hidden app:hidden=all rqchart-probe=all hidden -o secret.yaml --secret My_Users -n DB",
        "rqchart users app=all admin=all admin=query --passwords passwords -o secret.yaml",
        "rqchart users app=all -o mine.yaml; cat mine.yaml; ls",
    ]), @r#"
    $ rqchart users app=hidden app:hidden=all rqchart-probe=all hidden -o secret.yaml --secret My_Users -n DB
    ! error: "My_Users" can't be the name of a Secret: use lower-case letters, digits and dashes
    !        "DB" can't be the name of a namespace: use lower-case letters, digits and dashes
    !        user 1: an unknown permission; there are all, join, join-read-only, remove, execute, query, status, ready, backup, load, snapshot, leader-ops, ui
    !        user 2: a name has no spaces and no colon, and only ASCII characters; passwords belong into the file of --passwords
    !        user 3: rqchart-probe is always there, with the permissions that pods need
    !        user 4: write USER=PERMISSION, with one or more of all, join, join-read-only, remove, execute, query, status, ready, backup, load, snapshot, leader-ops, ui
    exit 2
    $ rqchart users app=all admin=all admin=query --passwords passwords -o secret.yaml
    ! error: the user admin is named twice
    !        passwords, line 1: a password has up to 1024 printable ASCII characters, without a colon
    !        passwords, line 2: no argument names this user
    !        passwords, line 3: write USER:PASSWORD
    !        passwords, line 5: this user has a password already
    exit 2
    $ rqchart users app=all -o mine.yaml; cat mine.yaml; ls
    minemine.yaml
    passwords
    ! error: mine.yaml exists already, and its passwords would be lost: write to another file
    "#);
}

#[test]
fn the_keys_of_a_user_clash_with_no_others() {
    let line = "rqchart users backup=all a.b=all a@b=all a.40b=all --address http://db:4001 -o - 2>/dev/null";
    let run =
        Workdir::new().run(&format!(r"{line} | sed -n '/^stringData/,$s/^  \([^:]*\):.*/\1/p' | grep -v username"));
    assert_snapshot!(run.success(), @r"
    users.json
    probe-password
    member-password
    backup-password
    user.a.2e40b.password
    user.a.2eb.password
    user.a.40b.password
    user.backup.password
    address
    ");
}

#[test]
fn mistakes_in_an_edit_are_reported_before_it_connects() {
    let run = Workdir::new()
        .run("KUBECONFIG=missing rqchart users edit a=all --remove a --new-password b:hidden --passwords - 2>&1");
    assert_snapshot!(run.stdout(), @r"
    error: --new-password takes a name without spaces or a colon; passwords belong into the file of --passwords
           the user a can't be both changed and removed
           --passwords is empty; for random passwords, leave it out
    ");
}

#[test]
fn access_to_the_data_without_a_password_gets_a_warning() {
    for (permissions, is_open) in [("all", true), ("status,query", true), ("ready,status,ui", false)] {
        let run = Workdir::new().run(&format!("rqchart users '*={permissions}' -o secret.yaml"));
        assert_eq!(run.failure(0).contains("warning: whoever can connect"), is_open, "{run}");
    }
}

#[test]
fn an_upload_beside_encrypted_backups_is_an_error() {
    let workdir = Workdir::with_values(
        "backup:
  scheduled: {schedule: '@daily', s3: {bucket: copies}, encryption: {secretName: key}}
  automatic: {s3: {bucket: uploads, path: db}}
",
    );
    let code = |flag: &str| workdir.run(&format!("rqchart lint -f values.yaml --set backup.{flag}")).code;
    let flags = [
        "suspendAutomatic=false",
        "suspendAutomatic=true",
        "scheduled.encryption=null",
        "scheduled.encryption.allowPlainUploads=true",
    ];
    assert_eq!(flags.map(code), [1, 0, 0, 0]);
}

/// Earlier versions gave all passwords to the backup job and to the pruner.
#[test]
fn fewer_passwords_for_helpers_are_safe_unless_one_is_needed() {
    let workdir = Workdir::with_values(
        "{auth: {existingSecret: users}, membership: {prune: true}, backup: {scheduled: {schedule: '@daily'}}}",
    );
    let new = workdir.run("rqchart template -f values.yaml").stdout().to_owned();
    let is_kept = |line: &&str| line.trim() != "items:" && !line.trim_end_matches('"').ends_with("-password");
    workdir.write("old.yaml", new.lines().filter(is_kept).collect::<Vec<_>>().join("\n"));
    workdir.write("wrong.yaml", new.replace("backup-password", "member-password"));
    workdir.write("new.yaml", new);
    for (arguments, is_safe) in
        [("old.yaml new.yaml", true), ("new.yaml old.yaml", true), ("old.yaml wrong.yaml", false)]
    {
        let run = workdir.run(&format!("rqchart plan {arguments}"));
        assert!(run.stdout().contains("volumes[auth]") && (run.code == 0) == is_safe, "{run}");
    }
}

#[test]
fn a_file_of_passwords_may_have_a_byte_order_mark_and_a_hash_gets_a_warning() {
    let (workdir, hash) = (Workdir::new(), format!("$2b$10${}", "x".repeat(53)));
    workdir.write("passwords", format!("\u{feff}ada:correct horse\r\nbob:{hash}\r\n"));
    let run = workdir.run("rqchart users ada=all bob=query --passwords passwords -o - 2>&1 >secret.yaml");
    assert!(
        run.success().contains("the password of bob looks like a bcrypt hash") && !run.stdout().contains(&hash),
        "{run}"
    );
    assert!(workdir.read("secret.yaml").contains("correct horse"));
}
