import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { action, type BodyOf } from "@/api/action";
import { queries } from "@/api/queries";
import { NewButton, PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { adminKeys, adminQueries, isBuiltIn, type RoleRow, type UserRow } from "./data";
import { roleName } from "./RolesCard";

type T = TFunction<"admin">;

const refresh = [[...adminKeys.users], [...adminKeys.me]];

export function UsersCard({ superuser }: { superuser: boolean }) {
  const { t } = useTranslation("admin");
  const query = useQuery(adminQueries.users());
  const roles = useQuery(adminQueries.roles()).data?.data;
  const me = useQuery(queries.me()).data?.data;
  const columns = useMemo<Column<UserRow>[]>(
    () => [
      plainColumn("name", t("users.name"), (row) => row.username),
      { key: "role", title: t("users.role"), cell: (row) => roleName(row.role, t), sort: (row) => row.role },
      plainColumn("source", t("users.source"), (row) => sourceName(row, t)),
      {
        key: "state",
        title: t("users.state"),
        cell: (row) => (
          <StateMark tone={row.active ? "ok" : "quiet"} icon={row.active ? "ok" : "lock"}>
            {t(row.active ? "users.active" : "users.disabled")}
          </StateMark>
        ),
        sort: (row) => Number(row.active),
      },
      plainColumn("email", t("users.email"), (row) => row.email, { optional: true }),
    ],
    [t],
  );
  return (
    <Card
      title={t("tab.users")}
      query={query}
      titleHidden
      actions={
        <>
          {me?.source === "local" && <PageButton run={(from) => ownPassword(t, from)}>{t("users.own")}</PageButton>}
          {superuser && roles && <NewButton run={(from) => create(roles, t, from)}>{t("users.create")}</NewButton>}
        </>
      }
    >
      {(rows) => (
        <DataTable
          main="users"
          caption={t("users.caption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.id}
          rowName={(row) => row.username}
          empty={t("users.empty")}
          actions={superuser && roles ? (row) => userActions(row, roles, t, row.id === me?.id) : undefined}
        />
      )}
    </Card>
  );
}

type UserChange = BodyOf<"/api/v2/user/{id}", "patch">;

function sourceName({ source }: UserRow, t: T): string {
  return source === "local" || source === "ldap" || source === "oidc" ? t(`users.from.${source}`) : source;
}

function choices(roles: RoleRow[], t: T) {
  return roles.map(({ name, description }) => {
    const help = isBuiltIn(name) ? t(`roleHelp.${name}`) : description;
    return { value: name, label: help ? `${roleName(name, t)} – ${help}` : name };
  });
}

function create(roles: RoleRow[], t: T, returnTo: Focus): void {
  openForm<BodyOf<"/api/v2/user", "post">>({
    title: t("users.createTitle"),
    button: t("users.createButton"),
    fields: [
      { name: "username", label: t("users.name"), required: true },
      { name: "role", label: t("users.role"), kind: "select", options: choices(roles, t) },
      { name: "password", label: t("users.password"), kind: "password", required: true },
      { name: "email", label: t("users.email") },
    ],
    initial: { username: "", role: "readonly", password: "", email: "" },
    action: (parsed) => action("post", "/api/v2/user", { body: parsed, refresh }),
    headline: ({ username }) => t("users.createHeadline", { name: String(username) }),
    returnTo,
  });
}

function ownPassword(t: T, returnTo: Focus): void {
  openForm<UserChange>({
    title: t("users.ownTitle"),
    button: t("users.save"),
    fields: [
      { name: "current_password", label: t("users.currentPassword"), kind: "password", required: true },
      { name: "password", label: t("users.newPassword"), kind: "password", required: true },
    ],
    initial: { current_password: "", password: "" },
    action: (parsed) => action("patch", "/api/v2/user/{id}", { params: { id: "me" }, body: parsed, refresh }),
    headline: () => t("users.ownHeadline"),
    returnTo,
  });
}

function userActions(row: UserRow, roles: RoleRow[], t: T, own: boolean): RowAction[] {
  const name = row.username;
  const change = (body: UserChange) =>
    action("patch", "/api/v2/user/{id}", { params: { id: row.id }, body: body, refresh });
  const edit = editAction(t("users.edit"), (returnTo) =>
    openForm<UserChange>({
      title: t("users.editTitle", { name }),
      button: t("users.save"),
      fields: [
        { name: "username", label: t("users.name"), required: true },
        { name: "role", label: t("users.role"), kind: "select", options: choices(roles, t) },
        { name: "email", label: t("users.email"), whenEmpty: "" },
        { name: "password", label: t("users.newPassword"), help: t("users.newPasswordHelp"), kind: "password" },
      ],
      initial: { username: name, role: row.role, email: row.email ?? "", password: "" },
      changesOnly: true,
      action: change,
      headline: () => t("users.editHeadline", { name }),
      returnTo,
    }),
  );
  // The identity provider decides on all that the form has.
  const edits = row.source === "local" ? [edit] : [];
  // Users cannot lock themselves out.
  if (own) return edits;
  const verb = row.active ? "disable" : "enable";
  return [
    ...edits,
    {
      key: verb,
      label: t(`users.${verb}`),
      icon: "lock",
      run: (returnTo) =>
        openSheet({
          actions: [change({ active: !row.active })],
          title: t(`users.${verb}Title`, { name }),
          text: t(`users.${verb}Text`),
          button: t(`users.${verb}Button`),
          danger: row.active,
          returnTo,
        }),
    },
    removeAction(t("users.remove"), (returnTo) =>
      openSheet({
        actions: [action("delete", "/api/v2/user/{id}", { params: { id: row.id }, refresh })],
        title: t("users.removeTitle", { name }),
        text: t(row.source === "local" ? "users.removeText" : "users.removeExternalText"),
        button: t("users.removeButton"),
        danger: true,
        returnTo,
      }),
    ),
  ];
}
