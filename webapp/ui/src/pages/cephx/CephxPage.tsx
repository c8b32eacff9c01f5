import { Switch, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { useIsConnected } from "@/api/clusters";
import { ApiProblem } from "@/api/problem";
import { useFsid } from "@/app/links";
import { flag, useUrlState } from "@/app/urlState";
import { Ago } from "@/components/Ago";
import { NewButton, PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Dialog } from "@/components/Dialog";
import { HostLink } from "@/components/ObjectLink";
import { Page } from "@/components/Page";
import { editAction, ifOffered, offered, removeAction, type RowAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { useStorageContext } from "@/storage/context";
import { cephxQueries, type UserRow } from "./data";
import { KeyDialog } from "@/storage/KeyDialog";
import { useCephxSheets } from "./sheets";

const SEARCH = { daemons: flag() };

export default function CephxPage() {
  const { t } = useTranslation("cephx");
  const fsid = useFsid();
  const canCreate = useCanWrite("cephx", "create");
  const sheets = useCephxSheets(fsid);
  const query = useQuery(cephxQueries.users(fsid));
  const connected = useIsConnected(fsid);
  const missing = query.error instanceof ApiProblem && query.error.code === "missing_cap" ? query.error.errors : null;
  return (
    <Page
      page="cephx"
      lead={t("lead")}
      actions={
        canCreate && !missing && <NewButton run={(from) => void sheets.create(from)}>{t("create.open")}</NewButton>
      }
    >
      {missing ? (
        <Card title={t(connected ? "missing.keyTitle" : "missing.title")}>
          <div className="calamari-stack">
            <Text>{t("missing.text", { cap: missing["cap"]?.[0] })}</Text>
            <CodeBlock text={missing["command"]?.[0] ?? ""} label={t("missing.command")} />
            <Text size="sm">{t(connected ? "missing.keyConsequence" : "missing.consequence")}</Text>
            <div>
              <PageButton run={() => void query.refetch()}>{t("missing.retry")}</PageButton>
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
  const context = useStorageContext("cephx", "cephx");
  const { t, can } = context;
  const sheets = useCephxSheets(fsid);
  const columns = useColumns();
  const [{ daemons }, set] = useUrlState(SEARCH);
  const [opened, setOpened] = useState<Opened | null>(null);
  const shown = useMemo(
    () =>
      rows
        .filter((user) => daemons || (user.protected !== "daemon" && user.protected !== "bootstrap"))
        .toSorted((a, b) => Number(!!a.protected) - Number(!!b.protected)),
    [rows, daemons],
  );

  function actions(user: UserRow): RowAction[] {
    const open = (kind: Opened["kind"]) => (returnTo: HTMLElement | null) => setOpened({ kind, user, returnTo });
    const may: typeof can = (...needed) => !user.protected && can(...needed);
    const [update, pending] = [may("cephx", "update"), user.pending_key_created !== null];
    return offered(context, [
      { key: "sessions", label: t("sessions.menu"), icon: "user", run: open("sessions") },
      { key: "key", label: t("key.menu"), icon: "download", when: may("cephx_key", "update"), run: open("key") },
      editAction(t("edit.menu"), (from) => sheets.edit(user, from), { when: update }),
      {
        key: "rotate",
        label: t("rotate.button"),
        when: update && user.supports_pending_key && !pending,
        run: (from) => sheets.plain("rotate", "rotate", user, from),
      },
      {
        key: "discard",
        label: t("discard.button"),
        when: update && pending,
        run: (from) => sheets.plain("discard", "discard_key", user, from),
      },
      {
        key: "commit",
        label: t("commit.button"),
        danger: true,
        when: update && pending,
        run: (from) => sheets.guarded("commit", "commit_key", user, from),
      },
      {
        key: "replace",
        label: t("replace.button"),
        danger: true,
        when: update,
        run: (from) => sheets.guarded("replace", "rotate", user, from),
      },
      removeAction(t("remove.button"), (from) => sheets.guarded("remove", "remove", user, from), {
        when: may("cephx", "delete"),
      }),
    ]);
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
        onOpen={(user) => setOpened({ kind: "sessions", user, returnTo: null })}
        actions={actions}
        bulk={ifOffered((users: UserRow[]) =>
          offered(context, [
            {
              key: "remove",
              label: t("remove.button"),
              icon: "trash",
              needs: "delete",
              run: (from) => sheets.removeAll(users, from),
            },
          ]),
        )}
        toolbar={
          <Switch
            size="xs"
            label={t("showDaemons")}
            checked={daemons}
            onChange={(event) => set({ daemons: event.currentTarget.checked })}
          />
        }
        empty={t("empty")}
      />
      {opened?.kind === "key" && (
        <KeyDialog fsid={fsid} user={opened.user} onClose={close} returnTo={opened.returnTo} />
      )}
      {opened?.kind === "sessions" && (
        <Dialog opened onClose={close} title={t("sessions.title", { name: opened.user.id })} returnTo={opened.returnTo}>
          <DataTable
            caption={t("sessions.menu")}
            columns={[
              {
                key: "address",
                title: t("sessions.address"),
                cell: ({ address }) => <span className="calamari-code">{address}</span>,
                sort: ({ address }) => address,
              },
              {
                key: "host",
                title: t("sessions.host"),
                cell: ({ host }) => <HostLink name={host} />,
                sort: ({ host }) => host,
              },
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

  return useMemo(
    () => [
      { key: "name", title: t("column.name"), cell: ({ id }) => <Cut title={id} />, sort: ({ id }) => id },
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
        cell: ({ in_use: used, sessions }) =>
          used === null ? <StateMark tone="quiet">{t("unknown")}</StateMark> : sessions.length,
        sort: ({ sessions }) => sessions.length,
        end: true,
      },
      {
        key: "key",
        title: t("column.key"),
        cell: ({ key_created: created, pending_key_created: pending }) =>
          pending ? (
            <StateMark tone="warn" icon="clock">
              {t("pending")}
            </StateMark>
          ) : (
            created && <Ago time={created} never="" />
          ),
        sort: ({ key_created: created }) => created ?? "",
        optional: true,
      },
      plainColumn("keyType", t("column.keyType"), (user) => user.key_type ?? "", { optional: true }),
      {
        key: "protected",
        title: t("column.protected"),
        cell: (user) =>
          user.protected && (
            <StateMark tone="quiet" icon="lock">
              {t(`protected.${user.protected}` as "protected.daemon")}
            </StateMark>
          ),
        sort: (user) => user.protected ?? "",
        optional: true,
      },
    ],
    [t],
  );
}
