import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import type { Permission, Scope } from "@/components/useCan";
import { type Chooser, limitValues, type LimitValues, useClusterChooser, withClusters } from "./clusterChooser";
import { adminKeys, adminQueries, isBuiltIn, type RoleRow } from "./data";

type T = TFunction<"admin">;
type Grants = RoleRow["grants"];

/** In the order of the columns. */
const PERMISSIONS: Permission[] = ["read", "create", "update", "delete"];
const refresh = [[...adminKeys.roles], [...adminKeys.users], [...adminKeys.me]];

export function RolesCard({ superuser }: { superuser: boolean }) {
  const { t } = useTranslation("admin");
  const query = useQuery(adminQueries.roles());
  const chooser = useClusterChooser();
  const columns = useMemo<Column<RoleRow>[]>(
    () => [
      plainColumn("name", t("roles.name"), (row) => roleName(row.name, t)),
      {
        key: "description",
        title: t("roles.description"),
        cell: (row) => (isBuiltIn(row.name) ? t(`roleHelp.${row.name}`) : row.description),
        sort: (row) => row.description,
      },
      {
        key: "kind",
        title: t("roles.kind"),
        cell: (row) => t(row.built_in ? "roles.builtIn" : "roles.made"),
        sort: (row) => Number(row.built_in),
      },
      plainColumn("clusters", t("limit.clusters"), (row) => chooser.label(row.clusters)),
      plainColumn("users", t("roles.users"), (row) => row.users, { end: true }),
    ],
    [t, chooser],
  );
  return (
    <Card
      title={t("tab.roles")}
      query={query}
      summary={<Text size="sm">{t("roles.lead")}</Text>}
      titleHidden
      actions={
        superuser &&
        query.data && (
          <NewButton run={(from) => create(query.data.data, { grants: {}, clusters: null }, chooser, t, from)}>
            {t("roles.create")}
          </NewButton>
        )
      }
    >
      {(rows) => (
        <DataTable
          main="roles"
          caption={t("roles.caption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.name}
          rowName={(row) => roleName(row.name, t)}
          empty={t("roles.empty")}
          actions={superuser ? (row) => roleActions(row, rows, chooser, t) : undefined}
        />
      )}
    </Card>
  );
}

/** Built-in roles have a name in each language, the others the one that they were given. */
export function roleName(name: string, t: T): string {
  return isBuiltIn(name) ? t(`role.${name}`) : name;
}

type RoleValues = LimitValues & { name: string; description?: string; grants: string[] };

function fields(roles: RoleRow[], limit: FormField<LimitValues>[], t: T): FormField<RoleValues>[] {
  // A superuser has every permission: those are the cells of the matrix.
  const all = roles.find(({ name }) => name === "superuser")?.grants ?? {};
  return [
    { name: "name", label: t("roles.name"), required: true },
    { name: "description", label: t("roles.description"), whenEmpty: "" },
    ...limit,
    {
      name: "grants",
      label: t("roles.grants"),
      help: t("roles.grantsHelp"),
      kind: "matrix",
      options: PERMISSIONS.flatMap((right) =>
        Object.keys(all)
          .filter((scope) => all[scope]?.includes(right))
          .map((scope) => ({
            value: `${scope}:${right}`,
            label: t(`roles.right.${right}`),
            group: t(`roles.scope.${scope as Scope}`),
          })),
      ),
    },
  ];
}

function written(grants: Grants): string {
  return Object.entries(grants)
    .flatMap(([scope, permissions]) => permissions.map((right) => `${scope}:${right}`))
    .join(" ");
}

/** The API expects permissions grouped by scope. */
function grantsOf(chosen: string[]) {
  const grants: Record<string, Permission[]> = {};
  for (const [scope = "", right] of chosen.map((one) => one.split(":"))) {
    (grants[scope] ??= []).push(...PERMISSIONS.filter((known) => known === right));
  }
  return grants;
}

function create(
  roles: RoleRow[],
  { grants, clusters }: Pick<RoleRow, "grants" | "clusters">,
  chooser: Chooser,
  t: T,
  returnTo: Focus,
): void {
  openForm<RoleValues>({
    title: t("roles.createTitle"),
    button: t("roles.createButton"),
    fields: fields(roles, chooser.fields(clusters), t),
    initial: { name: "", description: "", grants: written(grants), ...limitValues(clusters) },
    action: (parsed) =>
      action("post", "/api/v2/role", { body: { ...withClusters(parsed), grants: grantsOf(parsed.grants) }, refresh }),
    headline: ({ name }) => t("roles.createHeadline", { name: String(name) }),
    returnTo,
  });
}

function roleActions(row: RoleRow, roles: RoleRow[], chooser: Chooser, t: T): RowAction[] {
  const { name } = row;
  const copy: RowAction = {
    key: "copy",
    label: t("roles.copy"),
    icon: "plus",
    run: (returnTo) => create(roles, row, chooser, t, returnTo),
  };
  if (row.built_in) return [copy];
  return [
    editAction(t("roles.edit"), (returnTo) =>
      openForm<Partial<RoleValues>>({
        title: t("roles.editTitle", { name }),
        text: row.users > 0 ? t("roles.editText", { count: row.users }) : undefined,
        button: t("roles.save"),
        fields: fields(roles, chooser.fields(row.clusters), t),
        initial: { name, description: row.description, grants: written(row.grants), ...limitValues(row.clusters) },
        changesOnly: true,
        action: (parsed) =>
          action("patch", "/api/v2/role/{id}", {
            params: { id: name },
            body: { ...withClusters(parsed), grants: parsed.grants && grantsOf(parsed.grants) },
            refresh,
          }),
        headline: () => t("roles.editHeadline", { name }),
        returnTo,
      }),
    ),
    copy,
    removeAction(t("roles.remove"), (returnTo) =>
      openSheet({
        actions: [action("delete", "/api/v2/role/{id}", { params: { id: name }, refresh })],
        title: t("roles.removeTitle", { name }),
        text: t("roles.removeText"),
        button: t("roles.removeButton"),
        danger: true,
        returnTo,
      }),
    ),
  ];
}
