/** Sends each change with the ETag of the state that the operator saw. */

import type { Action, Outcome } from "./action";
import { api, type Reply } from "./client";
import { ApiProblem } from "./problem";
import { type Difference, differences, type Members, objectOf, rowOf } from "./shown";

interface State {
  row: Members;
  etag: string;
  /** The members that the ETag covers. */
  fields: string[];
}

/** The object is not as the operator saw it; without `present`, it is gone. */
export class Outdated extends ApiProblem {
  constructor(
    readonly object: string,
    readonly changes: Difference[] = [],
    readonly present?: State,
  ) {
    super(412, "precondition_failed", "");
  }

  /**
   * Whether the actions still mean what they did. Only settings may have changed, which are the form's own `fields`,
   * counts and switches, and the actions may overwrite none of them. Anything else may stand for another object.
   */
  allows(actions: readonly Action[], fields: readonly { name: string }[]): boolean {
    const isSetting = ({ field, before, now }: Difference) =>
      fields.some(({ name }) => name === field) ||
      (!/(id|inode)$/.test(field) && [before, now].every((one) => ["number", "boolean"].includes(typeof one)));
    const overwritten = ({ field }: Difference) =>
      actions.some(({ method, body }) => method === "PUT" || Object.hasOwn(body ?? {}, field.split(".")[0]!));
    return this.present !== undefined && this.changes.every((one) => isSetting(one) && !overwritten(one));
  }
}

/** The objects that the actions rely on. */
export function objectsOf(actions: readonly Action[]): string[] {
  return [...new Set(actions.flatMap((one) => one.parts ?? one).flatMap((one) => objectOf(one) ?? one.about ?? []))];
}

/**
 * Rows of lists have no ETag. So each object is read once, and its ETag is used only if the members that it covers
 * are those that the page showed.
 */
export class Seen {
  private readonly states = new Map<string, Promise<State | undefined>>();

  constructor(private readonly shown: readonly Reply<unknown>[] = []) {}

  /** Rejects with Outdated, or with why the object cannot be read; the next call then reads again. */
  stateOf(object: string): Promise<State | undefined> {
    let state = this.states.get(object);
    if (!state) {
      state = readUnchanged(object, rowOf(this.shown, object));
      this.states.set(object, state);
      state.catch(() => this.states.delete(object));
    }
    return state;
  }

  /** The operator has read what has changed. */
  accept({ object, present }: Outdated): void {
    this.states.set(object, Promise.resolve(present));
  }

  async run(action: Action): Promise<Outcome> {
    if (action.parts) {
      let outcome: Outcome = { requestId: null, unchanged: true, data: undefined };
      for (const part of action.parts) outcome = await this.run(part);
      return outcome;
    }
    if (action.about) await readUnchanged(action.about, (await this.stateOf(action.about))?.row);
    const object = objectOf(action);
    const state = object === undefined ? undefined : await this.stateOf(object);
    try {
      return await action.run(state?.etag);
    } catch (error) {
      if (object && state && error instanceof ApiProblem && [404, 412].includes(error.status)) {
        // If no member differs, the server's reason is shown, and another try has the new ETag.
        this.states.set(object, Promise.resolve((await readUnchanged(object, state.row)) ?? state));
      }
      throw error;
    }
  }
}

/** Undefined if there is nothing to compare: the object is new, or the role may change but not read it. */
async function readUnchanged(object: string, before: Members | undefined): Promise<State | undefined> {
  const get = api.GET as (path: string, init: object) => Promise<{ data?: Members; response: Response }>;
  const found = await get(object, { cache: "no-store" }).catch((error: unknown) => {
    const status = error instanceof ApiProblem ? error.status : 0;
    if (before && status === 404) throw new Outdated(object);
    if (before || ![400, 403, 404].includes(status)) throw error;
  });
  const etag = found?.response.headers.get("ETag");
  const fields = found?.response.headers.get("X-Calamari-ETag-Fields")?.split(",");
  if (!etag || !fields) return undefined;
  const state = { row: found!.data!, etag, fields };
  const changes = differences(fields, before ?? {}, state.row);
  if (changes.length > 0) throw new Outdated(object, changes, state);
  return state;
}
