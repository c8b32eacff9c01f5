import { Age } from "./Age";
import type { Query } from "./Card";
import { ProblemNote } from "./ProblemNote";

export interface Part {
  /** What would be there. */
  what: string;
  query: Omit<Query<unknown>, "isPending">;
}

/** Parts of a card from calls of their own that failed, each with its reason: the rest is there without them. */
export function Missing({ parts }: { parts: Part[] }) {
  return parts.map(
    ({ what, query: { data, error, refetch } }) =>
      error && (
        <ProblemNote key={what} error={error} title={what} refetch={refetch}>
          {data && <Age reply={data} failed />}
        </ProblemNote>
      ),
  );
}
