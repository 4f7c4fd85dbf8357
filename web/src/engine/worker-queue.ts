// A worker and the calls that wait for it. It works on one call at a time.
import { type Call, type CallReply, type CallRequest, type Calls, parseAnswer } from "./calls.ts";
import { Crashed, Superseded, TooCostly, Unavailable } from "./errors.ts";
import { answerTime, crash } from "./status.ts";

interface PendingCall extends CallRequest {
  resolve: (answer: unknown) => void;
  reject: (error: Error) => void;
  /** A call supersedes the earlier calls of its series. Calls without one are answered in turn. */
  series?: symbol | undefined;
  /** When it was sent to the worker. */
  sentAt: number;
}

/** After this many milliseconds a superseded call no longer blocks the worker: the worker is restarted. */
const MAX_WAIT = 3000;
/** After this many crashes without an answer in between, the worker isn't restarted any more. */
const MAX_CRASHES = 20;
/** A template can't be interrupted. So with a chart of the user's own, a call ends after this many milliseconds. */
const TIME_LIMIT = 5000;
/** These render or simulate many times. */
const LONG_CALLS: ReadonlySet<Call> = new Set<Call>(["origins", "diff", "scorecard", "play", "plan", "lint"]);
const LONG_TIME_LIMIT = 60_000;

let nextId = 1;

/** The requests that load the user's charts. Each worker gets them before its next call, also after a restart. */
export const chartRequests: string[] = [];
const runsChart = ({ call }: PendingCall): boolean => call === "load" || chartRequests.length > 0;
const supersedes = (later: PendingCall, earlier: PendingCall): boolean => later.series !== undefined && later.series === earlier.series;

export class WorkerQueue {
  #worker: Worker | null = null;
  #isReady = false;
  #crashes = 0;
  /** How many of `chartRequests` the worker has got. */
  #charts = 0;
  #current: PendingCall | null = null;
  #waiting: PendingCall[] = [];

  constructor(
    private readonly createWorker: () => Worker,
    private readonly onReady: () => void = () => undefined,
    private readonly onFailure: (message: string) => void = () => undefined,
  ) {}

  start(): void {
    this.#isReady = false;
    this.#charts = 0;
    const worker = this.createWorker();
    this.#worker = worker;
    worker.addEventListener("message", (event: MessageEvent<CallReply>) => this.#receive(event.data));
    worker.addEventListener("error", (event) => {
      event.preventDefault();
      this.#handleCrash(event.message || "worker");
    });
  }

  /** Calls the engine. The first call starts the worker. */
  async ask<C extends Call>(call: C, request: string, series?: symbol): Promise<Calls[C][1]> {
    return new Promise<Calls[C][1]>((resolve, reject) => {
      this.#enqueue({ id: nextId++, call, request, series, resolve: resolve as (answer: unknown) => void, reject, sentAt: 0 });
    });
  }

  #enqueue(pending: PendingCall): void {
    if (this.#worker === null) this.start();
    for (const earlier of this.#waiting) if (supersedes(pending, earlier)) earlier.reject(new Superseded());
    this.#waiting = this.#waiting.filter((earlier) => !supersedes(pending, earlier));
    if (this.#current !== null && supersedes(pending, this.#current)) this.#limitWait(this.#current);
    this.#waiting.push(pending);
    this.#sendNext();
  }

  /** Restarts the worker if a superseded call takes too long. */
  #limitWait(superseded: PendingCall): void {
    const remaining = superseded.sentAt + MAX_WAIT - performance.now();
    setTimeout(() => {
      if (this.#current === superseded) this.#restart(new Superseded());
    }, remaining);
  }

  #restart(reason: Error): void {
    this.#worker?.terminate();
    this.#current?.reject(reason);
    this.#current = null;
    this.start();
  }

  #handleCrash(message: string): void {
    if (this.#current !== null && runsChart(this.#current)) {
      this.#restart(new TooCostly());
      return;
    }
    this.#crashes += 1;
    // A worker that never became ready wouldn't become ready now either.
    if (this.#isReady && this.#crashes < MAX_CRASHES) {
      crash.value = message;
      this.#restart(new Crashed(message));
    } else {
      this.#stop();
      this.onFailure(message);
    }
  }

  /** Stops the worker and rejects all calls. The next call starts a new worker. */
  #stop(): void {
    this.#worker?.terminate();
    this.#worker = null;
    const pending = [this.#current, ...this.#waiting];
    this.#current = null;
    this.#waiting = [];
    for (const one of pending) one?.reject(new Unavailable());
  }

  #receive(reply: CallReply): void {
    if ("ready" in reply) {
      this.#isReady = true;
      this.onReady();
      this.#sendNext();
    } else if ("crash" in reply) this.#handleCrash(reply.crash);
    else if (reply.id === this.#current?.id) {
      this.#crashes = 0;
      this.#settle(this.#current, reply);
      this.#current = null;
      this.#sendNext();
    }
  }

  #settle(pending: PendingCall, reply: Exclude<CallReply, { ready: true } | { crash: string }>): void {
    if (this.#waiting.some((later) => supersedes(later, pending))) {
      pending.reject(new Superseded());
      return;
    }
    if ("answer" in reply && (pending.call === "preview" || pending.call === "edit")) answerTime.value = reply.milliseconds;
    if ("error" in reply) pending.reject(new Error(reply.error));
    else if (typeof reply.answer !== "string") pending.resolve(reply.answer);
    else {
      try {
        pending.resolve(parseAnswer(reply.answer));
      } catch (error) {
        pending.reject(error as Error);
      }
    }
  }

  #takeNext(): PendingCall | undefined {
    const request = chartRequests[this.#charts];
    const [next] = this.#waiting;
    if (request === undefined || next === undefined) return this.#waiting.shift();
    this.#charts += 1;
    // If a chart can't be loaded, the call fails. Otherwise the worker would be restarted for it again and again.
    const reject = (error: Error): void => {
      this.#waiting = this.#waiting.filter((other) => other !== next);
      next.reject(error);
    };
    return { id: nextId++, call: "load", request, resolve: () => undefined, reject, sentAt: 0 };
  }

  #limitTime(pending: PendingCall): void {
    setTimeout(() => {
      if (this.#current === pending) this.#restart(new TooCostly());
    }, LONG_CALLS.has(pending.call) ? LONG_TIME_LIMIT : TIME_LIMIT);
  }

  #sendNext(): void {
    if (!this.#isReady || this.#current !== null) return;
    const next = this.#takeNext();
    if (next === undefined) return;
    this.#current = next;
    if (runsChart(next)) this.#limitTime(next);
    next.sentAt = performance.now();
    const { id, call, request } = next;
    this.#worker?.postMessage({ id, call, request } satisfies CallRequest);
  }
}
