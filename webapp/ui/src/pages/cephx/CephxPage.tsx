import { Button, Switch, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiProblem } from "@/api/problem";
import { useFsid } from "@/app/links";
import { flag, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Dialog } from "@/components/Dialog";
import { CodeBlock } from "@/components/Equivalent";
import { Page } from "@/components/Page";
import type { RowAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { useCan, useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { Icon } from "@/icons";
import { cephxQueries, type UserRow } from "./data";
import { KeyDialog } from "./KeyDialog";
import { useCephxSheets } from "./sheets";

const SEARCH = { daemons: flag() };

export default function CephxPage() {
  const { t } = useTranslation("cephx");
  const fsid = useFsid();
  const canCreate = useCanWrite("cephx", "create");
  const sheets = useCephxSheets(fsid);
  const query = useQuery(cephxQueries.users(fsid));
  const missing = query.error instanceof ApiProblem && query.error.code === "missing_cap" ? query.error.errors : null;
  return (
    <Page
      page="cephx"
      lead={t("lead")}
      actions={
        canCreate &&
        !missing && (
          <Button size="xs" leftSection={<Icon name="plus" size={14} />} onClick={(event) => void sheets.create(event.currentTarget)}>
            {t("create.open")}
          </Button>
        )
      }
    >
      {missing ? (
        <Card title={t("missing.title")}>
          <div className="calamari-stack">
            <Text>{t("missing.text", { cap: missing["cap"]?.[0] })}</Text>
            <CodeBlock text={missing["command"]?.[0] ?? ""} label={t("missing.command")} />
            <Text size="sm">{t("missing.consequence")}</Text>
            <div>
              <Button size="xs" variant="default" onClick={() => void query.refetch()}>
                {t("missing.retry")}
              </Button>
            </div>
          </div>
        </Card>
      ) : (
        <Card title={t("caption")} titleHidden query={query} lines={8}>
          {(rows) => <Users fsid={fsid} rows={rows} />}
        </Card>
      )}
    </Page>
  );
}

interface Opened {
  kind: "key" | "sessions";
  user: UserRow;
  returnTo: HTMLElement | null;
}

function Users({ fsid, rows }: { fsid: string; rows: UserRow[] }) {
  const { t } = useTranslation("cephx");
  const can = useCan();
  const sheets = useCephxSheets(fsid);
  const columns = useColumns();
  const [{ daemons }, set] = useUrlState(SEARCH);
  const [opened, setOpened] = useState<Opened | null>(null);
  const shown = useMemo(() => rows.filter((user) => daemons || (user.protected !== "daemon" && user.protected !== "bootstrap")), [rows, daemons]);

  function actions(user: UserRow): RowAction[] {
    const open = (kind: Opened["kind"]) => (returnTo: HTMLElement | null) => setOpened({ kind, user, returnTo });
    const may: typeof can = (...needed) => !user.protected && can(...needed);
    const [update, pending] = [may("cephx", "update"), user.pending_key_created !== null];
    const offered: [boolean, RowAction][] = [
      [true, { key: "sessions", label: t("sessions.menu"), icon: "user", run: open("sessions") }],
      [may("cephx_key", "update"), { key: "key", label: t("key.menu"), icon: "download", run: open("key") }],
      [update, { key: "edit", label: t("edit.menu"), icon: "edit", run: (from) => sheets.edit(user, from) }],
      [update && user.supports_pending_key && !pending, { key: "rotate", label: t("rotate.button"), run: (from) => sheets.plain("rotate", "rotate", user, from) }],
      [update && pending, { key: "discard", label: t("discard.button"), run: (from) => sheets.plain("discard", "discard_key", user, from) }],
      [update && pending, { key: "commit", label: t("commit.button"), danger: true, run: (from) => sheets.guarded("commit", "commit_key", user, from) }],
      [update, { key: "replace", label: t("replace.button"), danger: true, run: (from) => sheets.guarded("replace", "rotate", user, from) }],
      [may("cephx", "delete"), { key: "remove", label: t("remove.button"), icon: "trash", danger: true, run: (from) => sheets.guarded("remove", "remove", user, from) }],
    ];
    return offered.filter(([allowed]) => allowed).map(([, action]) => action);
  }

  const close = () => setOpened(null);
  return (
    <>
      <DataTable
        main="cephx"
        caption={t("caption")}
        columns={columns}
        rows={shown}
        rowKey={(user) => user.id}
        rowName={(user) => user.id}
        onOpen={(user) => setOpened({ kind: "sessions", user, returnTo: null })}
        actions={actions}
        toolbar={<Switch size="xs" label={t("showDaemons")} checked={daemons} onChange={(event) => set({ daemons: event.currentTarget.checked })} />}
        empty={t("empty")}
      />
      {opened?.kind === "key" && <KeyDialog fsid={fsid} user={opened.user} onClose={close} returnTo={opened.returnTo} />}
      {opened?.kind === "sessions" && (
        <Dialog opened onClose={close} title={t("sessions.title", { name: opened.user.id })} returnTo={opened.returnTo}>
          <DataTable
            caption={t("sessions.menu")}
            columns={[
              { key: "address", title: t("sessions.address"), cell: ({ address }) => <span className="calamari-code">{address}</span>, sort: ({ address }) => address },
              { key: "host", title: t("sessions.host"), cell: ({ host }) => host, sort: ({ host }) => host },
            ]}
            rows={opened.user.sessions}
            rowKey={({ address }) => address}
            empty={t(opened.user.in_use === null ? "check.unknown" : "check.unused")}
          />
        </Dialog>
      )}
    </>
  );
}

function useColumns(): Column<UserRow>[] {
  const { t } = useTranslation("cephx");
  const format = useFormat();
  return useMemo(
    () => [
      { key: "name", title: t("column.name"), cell: ({ id }) => <span className="calamari-code">{id}</span>, sort: ({ id }) => id },
      {
        key: "caps",
        title: t("column.caps"),
        cell: ({ caps }) =>
          Object.entries(caps).map(([service, cap]) => (
            <div key={service} className="calamari-code calamari-break" style={{ whiteSpace: "normal" }}>
              <span className="calamari-quiet">{service}</span> {cap}
            </div>
          )),
        sort: ({ caps }) => Object.entries(caps).flat().join(" "),
        optional: true,
      },
      {
        key: "sessions",
        title: t("column.sessions"),
        cell: ({ in_use: used, sessions }) => (used === null ? <StateMark tone="quiet" icon="question">{t("unknown")}</StateMark> : sessions.length),
        sort: ({ sessions }) => sessions.length,
        end: true,
      },
      {
        key: "key",
        title: t("column.key"),
        cell: ({ key_created: created, pending_key_created: pending }) =>
          pending ? <StateMark tone="warn" icon="clock">{t("pending")}</StateMark> : created && format.full(created),
        sort: ({ key_created: created }) => created ?? "",
        optional: true,
      },
      {
        key: "protected",
        title: t("column.protected"),
        cell: (user) => user.protected && <StateMark tone="quiet" icon="lock">{t(`protected.${user.protected}` as "protected.daemon")}</StateMark>,
        sort: (user) => user.protected ?? "",
        optional: true,
      },
    ],
    [t, format],
  );
}
