// Properties of the quick start, for a pasted cluster and for a new one.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { call, openDraft, page, skip } from "./state.mjs";

const RELEASE = { name: "prod", namespace: "data" };
const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const nightly = (more) => ({ scheduled: { schedule: "30 4 * * *", keep: 30, ...more } });
const bucket = { bucket: "company", region: "eu-west-1", credentialsSecret: { name: "keys" } };

/** Clusters that the quick start could have made. Every change that it offers for them must have a known effect. */
const USUAL = {
  "the defaults": {},
  "generated Secrets": { auth: { generate: true }, tls: { node: { generate: true } } },
  "users, a volume for backups and a host name": {
    formation: "parallel",
    auth: { existingSecret: "people" },
    backup: nightly(),
    ingress: { hosts: [{ host: "db.company.test" }], tls: [{ secretName: "web" }] },
  },
  "a bucket and a load balancer": {
    replicas: 5,
    auth: { existingSecret: "prod-users" },
    backup: nightly({ s3: bucket }),
    services: { client: { type: "LoadBalancer", loadBalancerSourceRanges: ["10.0.0.0/8"] } },
    tls: { client: { secretName: "prod-tls" } },
  },
};
const UNUSUAL = {
  "none of the answers": {
    replicas: 7,
    auth: { probePassword: "one", memberPassword: "two", users: [{ username: "ada", password: "correct-horse", permissions: ["all"] }] },
    backup: { automatic: { s3: { ...bucket, path: "prod.gz" } } },
    services: { client: { type: "NodePort" } },
  },
  "two ways in, and a small volume for backups": {
    storage: { size: "30Gi" },
    auth: { existingSecret: "people" },
    backup: nightly({ volume: { size: "1Gi" } }),
    services: { client: { type: "LoadBalancer" } },
    ingress: { className: "nginx", hosts: [{ host: "a.company.test" }, { host: "b.company.test" }] },
  },
};

/** Pastes a cluster into an empty page. Returns its objects and the values that the page has taken from them. */
async function pasteCluster(values) {
  openDraft(page.NEW_CLUSTER);
  const old = call("manifests", { release: RELEASE, text: JSON.stringify(values) }).stream;
  await page.openRunning(old);
  await page.whenChecked();
  return { old, pasted: page.values.value };
}

function planFrom(old) {
  assert.deepEqual(page.errors.value, []);
  return call("plan", { old, new: call("manifests", page.draft.value).stream, arguments: "" }).plan;
}

async function give(question, answer) {
  page.give(question, answer);
  await page.whenChecked();
  assert.equal(page.givenAnswer(question), answer, `${question.title} ${answer.title}`);
}

async function type(path, value) {
  page.followSetting(path, page.editTogether([{ path, value }]));
  await page.whenChecked();
}
const typeDiskSize = (value) => type(page.DISK_SIZE, value);

async function typeData(amount, options) {
  page.setData({ amount });
  page.followData(options);
  await page.whenChecked();
}

const at = (path) => page.valueAt(page.values.value, path);
const exposes = (answer) => answer.title.startsWith("Elsewhere");

describe("a new cluster", { skip }, () => {
  const begin = () => {
    openDraft(page.NEW_CLUSTER);
    return page.whenChecked();
  };
  const backups = () => page.QUESTIONS.find(({ paths }) => paths.includes("/backup"));
  const backUp = (place) => give(backups(), backups().answers.find(({ title }) => title.endsWith(place)));

  it("has the same preview before and after the engine is loaded", () => {
    assert.deepEqual(page.about.value.preview, call("preview", page.NEW_CLUSTER));
  });

  it("has room for twice its data with each kind of backup, and loses the sizes with the answer", async () => {
    await begin();
    for (const megabytes of [300, 40_000, 1, 3000]) {
      await typeData(String(megabytes));
      for (const answer of backups().answers) {
        await give(backups(), answer);
        assert.ok(page.capacity.value.bytes >= 2e6 * megabytes, page.draft.value.text);
        const warnings = megabytes < 3000 ? [] : ["untested-size", ...(answer.title === "No" ? [] : ["large-local-disk"])];
        assert.deepEqual(page.findings.value.map(({ code }) => code), warnings, page.draft.value.text);
      }
    }
    // `status` warns if the job requests less than its five copies.
    assert.equal(at("/backup/scheduled/resources/requests/ephemeral-storage"), "18Gi");
    await backUp("volume");
    await type("/backup/scheduled/keep", 30);
    assert.ok(page.capacity.value.bytes >= 6e9);
    await backUp("No");
    await typeData("");
    assert.equal(page.draft.value.text, page.NEW_CLUSTER.text);
  });

  it("names the same tested size as the README", () => {
    assert.match(read("README.md"), new RegExp(`largest database [^.]* ${page.TESTED_GIGABYTES} GB`));
  });

  it("undoes the answer about size together with its sizes", async (test) => {
    // A pause ends an undo step. There must be one before the answer, and none during it.
    const later = Date.now() + 60_000;
    test.mock.method(Date, "now", () => later);
    await begin();
    await typeData("300");
    page.undo();
    assert.deepEqual([page.data.value.amount, page.text.value], ["", page.NEW_CLUSTER.text]);
    page.redo();
    await page.whenChecked();
    assert.deepEqual([page.data.value.amount, at(page.DISK_SIZE)], ["300", "5Gi"]);
    await typeData("");
  });

  it("has a field for the folder of an old backup, which doesn't follow the release name", async () => {
    await begin();
    page.setData({ source: "store" });
    await backUp("S3");
    assert.ok("/backup/scheduled/s3/folder" in page.givenAnswer(backups()).settings);
    page.renameRelease("shop");
    await page.whenChecked();
    assert.equal(at("/backup/scheduled/s3/folder"), "rqlite");
    page.setData({ source: "none" });
  });

  it("has the database of a link only while that link is open", async () => {
    await begin();
    page.setData({ source: "file", file: "mine.db" });
    const data = { ...page.NO_DATA, source: page.readChoices("?data=store").data };
    page.openLinked(page.newWork({ release: RELEASE, text: "" }, { kind: "link" }, { data }), "v=1");
    assert.deepEqual(page.source.value, { kind: "store", name: "" });
    page.restoreOwn();
    assert.deepEqual(page.source.value, { kind: "file", name: "mine.db" });
    page.setData({ source: "none" });
  });

  it("gets the two users of the manual", () => {
    const users = { secret: "users", logins: { username: "app", password: "a", adminPassword: "b" }, others: ["c", "d", "e"] };
    const secret = call("secrets", { namespace: "db", secrets: {}, users }).replaceAll(/[\s"\\]/g, "");
    const permissions = [...secret.matchAll(/username:(app|admin),[^[]*\[(.*?)\]/g)].map(([, name, list]) => `${name}=${list}`).join(" ");
    assert.equal(permissions, /rqchart users (app=.*?) -n /.exec(read("docs/users.md"))[1]);
  });

  it("gets the manual's files for Argo CD and Flux, with its own names", () => {
    const fileFor = (tool, release) => call("commands", { release, text: "" }).commands.find((command) => command.tool === tool).text;
    for (const [tool, name] of [["argo", "argocd"], ["flux", "flux"]]) {
      const example = read(`examples/${name}.yaml`);
      assert.ok(read("docs/gitops.md").includes(example));
      const own = fileFor(tool, { name: "rqdb", namespace: "db" }).replaceAll('"', "").replace("deploy/rqdb", "deploy");
      assert.equal(own, example.replaceAll("name: databases", "name: rqdb"));
      assert.doesNotMatch(fileFor(tool, RELEASE), /db\b/);
    }
  });

  it("keeps a size of the user until they ask for more", async () => {
    await begin();
    await typeDiskSize("2Gi");
    await typeData("300");
    assert.deepEqual(page.tasks.value.map(({ text }) => text), ["300 MB needs more room: storage.size allows at most 272 MB"]);
    await typeData("300", { isForced: true });
    assert.deepEqual([at(page.DISK_SIZE), page.tasks.value], ["5Gi", []]);
    await typeData("");
  });

  async function enter(question, answer, hasPassword) {
    await begin();
    if (hasPassword) await give(page.USERS, page.PASSWORD);
    await give(question, answer);
    for (const toggle of answer.switches ?? []) page.turn(toggle, true);
    for (const path of page.samples.value) await type(path, path.includes("Ranges") ? "10.0.0.0/8" : "mine");
    return page.values.value;
  }

  for (const hasPassword of [false, true]) {
    it(`gets its input back after any two other answers, ${hasPassword ? "with" : "without"} a password`, async () => {
      for (const question of page.QUESTIONS) {
        for (const own of question.answers) {
          const others = question.answers.filter((answer) => answer !== own);
          for (const detour of others.flatMap((one) => others.map((next) => [...new Set([one, next, own])]))) {
            const entered = await enter(question, own, hasPassword);
            for (const answer of detour) await give(question, answer);
            // An answer that exposes the database adds a password, which stays.
            const added = entered.auth === undefined && detour.some(exposes) ? { auth: { existingSecret: "rqlite-users" } } : {};
            assert.deepEqual(page.values.value, { ...entered, ...added }, detour.map(({ title }) => title).join());
          }
        }
      }
    });
  }

  it("renames the input that comes back, and forgets it with other values", async () => {
    await begin();
    await backUp("S3");
    await type("/backup/scheduled/s3/bucket", "mine");
    await backUp("No");
    page.renameRelease("shop");
    await backUp("S3");
    assert.deepEqual(at("/backup/scheduled/s3"), { bucket: "mine", folder: "shop", credentialsSecret: { name: "shop-s3" } });
    await backUp("No");
    await begin();
    await backUp("S3");
    assert.equal(at("/backup/scheduled/s3/bucket"), "my-bucket");
  });

  it("loads a file with any name", () => {
    for (const [name, meant = name] of [["it's $x; *.db"], ["~/my app.db", "/home/my app.db"], ["-a", "./-a"]]) {
      const script = `HOME=/home; rqchart() { printf %s "$6"; }; ${page.loadCommand("file", name, RELEASE)}`;
      assert.equal(String(execFileSync("sh", ["-c", script])), meant);
    }
  });
});

describe("who gets in", { skip }, () => {
  async function begin(values) {
    openDraft({ ...page.NEW_CLUSTER, text: JSON.stringify(values) });
    await page.whenChecked();
  }
  const choose = (question, title) => give(question, question.answers.find((answer) => answer.title.endsWith(title)));
  const clients = () => page.QUESTIONS.find(({ paths }) => paths.includes("/ingress"));
  async function turnOn(title) {
    page.turn(page.SWITCHES.find((toggle) => toggle.title === title), true);
    await page.whenChecked();
    assert.deepEqual(page.errors.value, []);
  }

  it("is the namespace without a password, and the users with one", async () => {
    for (const auth of [{ generate: true }, { existingSecret: "people" }]) {
      await begin({ auth });
      await choose(page.USERS, "No");
      assert.deepEqual(at("/auth"), { openTo: "namespace" });
      await choose(page.USERS, "Yes");
      assert.deepEqual(at("/auth"), auth);
    }
  });

  it("needs a password once an answer exposes a new cluster, unless the values are open to all", async () => {
    for (const title of ["by host name", "by IP address"]) {
      for (const [auth, expected] of [
        [{ openTo: "namespace" }, { existingSecret: "rqlite-users" }],
        [{ generate: true, openTo: "namespace" }, { generate: true }],
        [{ openTo: "all" }],
      ]) {
        await begin({ auth });
        await choose(clients(), title);
        assert.deepEqual([at("/auth"), page.errors.value], [expected ?? auth, []]);
      }
    }
  });

  it("is only a pod with the nodes' certificate, from any source", async () => {
    const issuer = { name: "internal", kind: "ClusterIssuer" };
    await begin({ tls: { client: { issuer } } });
    await turnOn("TLS between pods");
    assert.deepEqual(at("/tls/node"), { generate: true });
    const sources = { Generated: { generate: true }, "cert-manager": { issuer, commonName: "rqlite-node" }, Secret: { secretName: "my-certificate" } };
    for (const title of ["cert-manager", "Secret", "Generated", "Secret", "cert-manager", "Generated"]) {
      await choose(page.NODE_TLS.question, title);
      assert.deepEqual([at("/tls/node"), page.errors.value], [sources[title], []]);
    }
    for (const values of [{ tls: { node: { secretName: "own", mutual: false } } }, { tls: { node: { generate: true } }, image: { tag: "10.1.0" } }]) {
      await begin(values);
      await choose(page.NODE_TLS.question, "cert-manager");
      assert.deepEqual([at("/tls/node/commonName"), page.errors.value], [undefined, []]);
    }
  });

  it("is only Prometheus for an exporter with a password", async () => {
    const networkPolicy = { enabled: false };
    await begin({ networkPolicy, auth: { generate: true } });
    await turnOn("Monitoring");
    assert.deepEqual([at("/networkPolicy/enabled"), at(page.SCRAPER_NAMESPACE)], [true, "monitoring"]);
    await begin({ networkPolicy });
    await turnOn("Monitoring");
    assert.equal(at("/networkPolicy/enabled"), false);
    await choose(page.USERS, "Yes");
    assert.deepEqual([at(page.SCRAPER_NAMESPACE), page.errors.value], ["monitoring", []]);
  });

  // Last, because the pasted cluster stays in the page.
  it("is the user's decision if an answer exposes a running cluster", async () => {
    await pasteCluster({});
    await choose(clients(), "by host name");
    assert.equal(at("/auth"), undefined);
    assert.deepEqual(page.tasks.value[0], { text: "Require a password: ingress.hosts exposes the database", input: page.INPUTS.password });
    await choose(page.USERS, "Yes");
    assert.deepEqual(page.errors.value, []);
  });
});

describe("a pasted cluster", { skip }, () => {
  for (const [name, values] of Object.entries({ ...USUAL, ...UNUSUAL })) {
    it(`with ${name} is unchanged after any one or two other answers and its own`, async () => {
      const { old, pasted } = await pasteCluster(values);
      const first = planFrom(old).objects;
      // The passwords of auth.users stay in their Secret, which is no longer rendered.
      if (values.auth?.users === undefined) assert.deepEqual(first, []);
      for (const question of page.QUESTIONS) {
        const own = page.givenAnswer(question);
        const others = page.offeredAnswers(question).filter((answer) => answer !== own);
        const detours = others.flatMap((one) => others.map((next) => (next === one ? [one] : [one, next])));
        for (const detour of detours) {
          for (const answer of [...detour, own]) await give(question, answer);
          assert.deepEqual(page.values.value, pasted, `${question.title} ${detour.map(({ title }) => title)}`);
        }
      }
      for (const size of ["200Gi", "2x", "1Gi", pasted.storage?.size]) await typeDiskSize(size);
      // No disk shrinks for little data.
      for (const amount of ["50000", "1"]) await typeData(amount);
      assert.deepEqual(page.values.value, pasted);
      await typeData("");
      assert.deepEqual(planFrom(old).objects, first);
    });
  }

  for (const [name, values] of Object.entries(USUAL)) {
    it(`with ${name} gets a plan that knows the effect of each answer, and has room for its backups`, async () => {
      const { old } = await pasteCluster(values);
      // 30 backups outgrow the default volume. The page reports that, but only resizes what the user changes.
      const known = new Set(page.findings.value.map(({ message }) => message));
      const problems = [];
      const check = (change) => {
        const unknown = planFrom(old).consequences.filter(({ id }) => id === "unknown-effect");
        const tooSmall = page.findings.value.filter(({ code, message }) => code === "invalid-quantity" && !known.has(message));
        problems.push(...[...unknown, ...tooSmall].map(({ object, path, message }) => `${change}: ${object ?? path}: ${message}`));
      };
      for (const size of [undefined, "100Gi"]) {
        await typeDiskSize(size);
        check(`disk ${size}`);
        // The size of the disk only matters for backups.
        for (const question of page.QUESTIONS.filter(({ paths }) => size === undefined || paths.includes("/backup"))) {
          const own = page.givenAnswer(question);
          for (const answer of question.answers.filter((other) => other !== own)) {
            await give(question, answer);
            // An exposed database without a password has no plan, unless the user accepts that risk.
            const isExposed = page.QUESTIONS.map(page.givenAnswer).some(exposes);
            const isOpen = isExposed && page.givenAnswer(page.USERS) !== page.PASSWORD;
            assert.equal(page.tasks.value.some(({ input }) => input === page.INPUTS.password), isOpen, answer.title);
            const openTo = at("/auth/openTo");
            if (isOpen) await type("/auth/openTo", "all");
            check(`disk ${size}, ${question.title} ${answer.title}`);
            if (isOpen) await type("/auth/openTo", openTo);
            await give(question, own);
          }
        }
      }
      assert.deepEqual(problems, []);
    });
  }
});
