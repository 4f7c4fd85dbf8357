// Prints the usual report of `node --test`, and the time of each test file, which `cargo xtask test` reads.
import { basename } from "node:path";
import { Readable } from "node:stream";
import { spec } from "node:test/reporters";

async function* withTimes(events) {
  for await (const event of events) {
    yield event;
    const { type, data } = event;
    if (type !== "test:summary" || data.file === undefined) continue;
    const message = `test file ${basename(data.file)}; finished in ${(data.duration_ms / 1000).toFixed(2)}s\n`;
    yield { type: "test:stdout", data: { file: data.file, message } };
  }
}

export default async function* report(events) {
  yield* Readable.from(withTimes(events)).compose(spec());
}
