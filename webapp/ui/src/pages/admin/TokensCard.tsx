import { Button, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { action, type BodyOf } from "@/api/action";
import { queries } from "@/api/queries";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Dialog } from "@/components/Dialog";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { useFormat } from "@/format/useFormat";
import { limitValues, type LimitValues, useClusterChooser, withClusters } from "./clusterChooser";
import { adminKeys, adminQueries, type TokenRow } from "./data";

const refresh = [[...adminKeys.tokens]];

export function TokensCard({ superuser }: { superuser: boolean }) {
  const { t } = useTranslation("admin");
  const format = useFormat();
  const query = useQuery(adminQueries.tokens(superuser));
  const me = useQuery(queries.me()).data?.data;
  // A user of single sign-on has no password here: the session is enough.
  const local = me?.source === "local";
  const chooser = useClusterChooser();
  const [fresh, setFresh] = useState<string | null>(null);
  const columns = useMemo<Column<TokenRow>[]>(() => {
    const moment = (time: string | null | undefined) => (time ? format.full(time) : t("tokens.never"));
    return [
      plainColumn("name", t("tokens.name"), (row) => row.name || row.id),
      plainColumn("user", t("tokens.user"), (row) => row.user),
      {
        key: "kind",
        title: t("tokens.kind"),
        cell: (row) => t(row.read_only ? "role.readonly" : "tokens.readWrite"),
        sort: (row) => Number(row.read_only),
      },
      {
        key: "clusters",
        title: t("limit.clusters"),
        cell: (row) => (row.clusters ? chooser.label(row.clusters) : t("tokens.readWrite")),
        sort: (row) => chooser.label(row.clusters),
      },
      {
        key: "used",
        title: t("tokens.used"),
        cell: (row) => moment(row.last_used),
        sort: (row) => row.last_used ?? "",
      },
      { key: "expiry", title: t("tokens.expiry"), cell: (row) => moment(row.expiry), sort: (row) => row.expiry ?? "~" },
      {
        key: "created",
        title: t("tokens.created"),
        cell: (row) => moment(row.created),
        sort: (row) => row.created,
        optional: true,
      },
    ];
  }, [t, format, chooser]);

  function create(returnTo: Focus) {
    openForm<LimitValues & Omit<BodyOf<"/api/v2/auth/token", "post">, "username" | "clusters">>({
      title: t("tokens.createTitle"),
      button: t("tokens.createButton"),
      fields: [
        { name: "name", label: t("tokens.name"), help: t("tokens.nameHelp"), required: true },
        { name: "expiry_hours", label: t("tokens.hours"), kind: "integer", required: true },
        {
          name: "password",
          label: t("tokens.password"),
          help: t("tokens.passwordHelp"),
          kind: "password",
          required: true,
          when: () => local,
        },
        { name: "read_only", label: t("tokens.readOnly"), kind: "switch" },
        ...chooser.fields(null),
      ],
      initial: { name: "", expiry_hours: "720", password: "", read_only: true, ...limitValues(null) },
      action: (parsed) =>
        action("post", "/api/v2/auth/token", {
          body: { username: me?.username ?? "", ...withClusters(parsed) },
          refresh,
        }),
      headline: () => t("tokens.createHeadline"),
      onSent: ([outcome]) => setFresh((outcome?.data as { token?: string } | undefined)?.token ?? null),
      returnTo,
    });
  }

  return (
    <Card
      title={t("tab.tokens")}
      query={query}
      summary={<Text size="sm">{t("tokens.lead")}</Text>}
      titleHidden
      actions={
        <NewButton disabled={!me} run={create}>
          {t("tokens.create")}
        </NewButton>
      }
    >
      {(rows) => (
        <>
          <DataTable
            main="tokens"
            caption={t("tokens.caption")}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.id}
            rowName={(row) => row.name || row.id}
            empty={t("tokens.empty")}
            actions={(row) => [
              {
                key: "revoke",
                label: t("tokens.revoke"),
                icon: "trash",
                danger: true,
                run: (returnTo) =>
                  openSheet({
                    actions: [action("delete", "/api/v2/auth/token/{id}", { params: { id: row.id }, refresh })],
                    title: t("tokens.revokeTitle", { name: row.name || row.id }),
                    text: t("tokens.revokeText"),
                    button: t("tokens.revokeButton"),
                    danger: true,
                    returnTo,
                  }),
              },
            ]}
          />
          <Dialog opened={fresh !== null} onClose={() => setFresh(null)} title={t("tokens.shownTitle")}>
            <div className="calamari-stack">
              <Text>{t("tokens.shownText")}</Text>
              <CodeBlock text={fresh ?? ""} label={t("tokens.token")} />
              <Button onClick={() => setFresh(null)}>{t("tokens.close")}</Button>
            </div>
          </Dialog>
        </>
      )}
    </Card>
  );
}
