//! The commands and programs that the page shows for connecting, against a real rqlited.

use std::process::Command;

use rqchart::{Chart, Renderer, connect, objects, users};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::settings::{Auth, Password, Permission, User, Username};
use rqchart_tests::drill::http::Client;
use rqchart_tests::rqlited::Rqlited;
use serde_json::json;

const PASSWORD: &str = "s3cret";

#[test]
fn clients_connect_as_the_page_shows() {
    let password = Password::new(PASSWORD);
    let user = User {
        username: Username::new("app").unwrap(),
        password: password.clone().unwrap(),
        permissions: vec![Permission::All],
    };
    let auth = Auth {
        users: vec![user],
        probe_password: password.clone(),
        member_password: password,
        anonymous: vec![Permission::Ready],
        ..Auth::default()
    };
    let Some(node) = Rqlited::start(&[users::secret("people", None, &auth)], &["-auth=@/users.json"]) else { return };
    node.wait_ready(&Client::PLAIN);

    let release = Release::new("rqdb", "db", Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap();
    let values = json!({ "auth": { "existingSecret": "people" } });
    let rendering = Renderer::new(Chart::embedded()).unwrap().render(&values, &release).unwrap();
    let address = format!("http://{}", node.address);
    let mut ran = 0;
    for snippet in connect::snippets(&objects::parse(&rendering.documents).unwrap()) {
        let text =
            snippet.text.replace("http://rqdb-client.db.svc:4001", &address).replace("http://localhost:4001", &address);
        let (program, flag, text) = match snippet.title {
            "Python" => ("python3", "-c", text),
            "JavaScript" => ("node", "--eval", format!("(async () => {{ {text} }})()")),
            // The first line forwards a port in Kubernetes. Without a password, curl asks for it.
            "From your machine" => {
                let curl = text.lines().last().unwrap().replace("--user app", &format!("--user app:{PASSWORD}"));
                ("sh", "-c", curl)
            }
            _ => continue, // Go needs a module
        };
        let Ok(output) = Command::new(program).args([flag, &text]).env("RQLITE_PASSWORD", PASSWORD).output() else {
            eprintln!("skipped: {program} is not on PATH");
            continue;
        };
        let (answer, errors) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
        if errors.contains("No module named 'requests'") {
            eprintln!("skipped: Python has no module requests");
            continue;
        }
        assert!(
            answer.replace(char::is_whitespace, "").contains("[[1]]"),
            "{}: {answer}{errors}\n{text}",
            snippet.title
        );
        ran += 1;
    }
    assert!(ran > 0);
}
