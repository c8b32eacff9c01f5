import { keys } from "@/api/keys";
import { read, type Row } from "@/api/read";

export type UserRow = Row<"/api/v2/user">;
export type RoleRow = Row<"/api/v2/role">;
export type TokenRow = Row<"/api/v2/auth/token">;
export type TargetRow = Row<"/api/v2/notification_target">;

export const adminKeys = {
  users: ["user", "all"] as const,
  roles: ["role"] as const,
  tokens: ["auth", "token"] as const,
  targets: ["notification_target"] as const,
  me: keys.me(),
};

/** The stream does not cover these: they are fetched on opening and every minute; ms. */
export const EVERY = 60_000;
const always = { staleTime: 0 };

export const adminQueries = {
  users: () => ({ ...read("/api/v2/user", { key: adminKeys.users, every: EVERY }), ...always }),
  roles: () => ({ ...read("/api/v2/role", { key: adminKeys.roles, every: EVERY }), ...always }),
  tokens: (all: boolean) => ({
    ...read("/api/v2/auth/token", {
      query: { user: all ? "all" : undefined },
      key: [...adminKeys.tokens, all],
      every: EVERY,
    }),
    ...always,
  }),
  targets: () => ({ ...read("/api/v2/notification_target", { key: adminKeys.targets, every: EVERY }), ...always }),
};

const BUILT_IN = ["readonly", "read/write", "superuser", "none"] as const;

/** Their names and descriptions are in the catalogues; the other roles are custom. */
export function isBuiltIn(role: string): role is (typeof BUILT_IN)[number] {
  return (BUILT_IN as readonly string[]).includes(role);
}
