// Properties of the quick start for a pasted cluster.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { call, page, skip } from "./state.mjs";

const RELEASE = { name: "prod", namespace: "data" };
const nightly = (more) => ({ scheduled: { schedule: "30 4 * * *", keep: 30, ...more } });
const bucket = { bucket: "company", region: "eu-west-1", credentialsSecret: { name: "keys" } };

/** Clusters that the quick start could have made. Every change that it offers for them must have a known effect. */
const USUAL = {
  "the defaults": {},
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
    backup: nightly({ volume: { size: "1Gi" } }),
    services: { client: { type: "LoadBalancer" } },
    ingress: { className: "nginx", hosts: [{ host: "a.company.test" }, { host: "b.company.test" }] },
  },
};

/** Pastes a cluster into an empty page. Returns its objects and the values that the page has taken from them. */
async function pasteCluster(values) {
  page.setDraft(page.EMPTY);
  const old = call("manifests", { release: RELEASE, text: JSON.stringify(values) }).stream;
  await page.openRunning(old);
  await page.whenChecked();
  return { old, pasted: page.values.value };
}

function planFrom(old) {
  assert.deepEqual(page.errors.value, []);
  return call("plan", { old, new: call("manifests", page.draft.value).stream, command: "rqchart template" }).plan;
}

async function give(question, answer) {
  page.give(question, answer);
  await page.whenChecked();
  assert.equal(page.givenAnswer(question), answer, `${question.title} ${answer.title}`);
}

async function typeDiskSize(value) {
  const change = { path: page.DISK_SIZE, value };
  page.editTogether([change, ...page.followingSizes([change])]);
  await page.whenChecked();
}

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
      assert.deepEqual(page.values.value, pasted);
      assert.deepEqual(planFrom(old).objects, first);
    });
  }

  for (const [name, values] of Object.entries(USUAL)) {
    it(`with ${name} gets a plan that knows the effect of each answer, and has room for its backups`, async () => {
      const { old } = await pasteCluster(values);
      const problems = [];
      const check = (change) => {
        const unknown = planFrom(old).consequences.filter(({ id }) => id === "unknown-effect");
        const tooSmall = page.findings.value.filter(({ code }) => code === "invalid-quantity");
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
            check(`disk ${size}, ${question.title} ${answer.title}`);
            await give(question, own);
          }
        }
      }
      assert.deepEqual(problems, []);
    });
  }
});
