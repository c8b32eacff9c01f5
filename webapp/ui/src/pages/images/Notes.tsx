/** What stands above the tabs of both pages. */

import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Reply } from "@/api/client";
import { useIsConnected } from "@/api/clusters";
import type { RequestRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { NeedsCap } from "@/components/NeedsNote";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { Progress } from "@/requests/Steps";
import { useLive } from "@/api/live";
import { openRequests } from "@/tray/data";
import type { NamespaceRow } from "./data";

/** A pool may not answer although the cluster does, which the page's banner does not cover. */
export function StaleNote({ reply }: { reply: Reply<unknown> | undefined }) {
  const { t } = useTranslation("images");
  const format = useFormat();
  const now = useNow();
  const fsid = useFsid();
  const lost = useLive().contacts[fsid]?.stale;
  if (!reply?.stale || lost) return null;
  return (
    <Alert role="note" color="orange" variant="light" icon={<Icon name="clock" />}>
      {t("note.stale", { age: format.age(reply.confirmedAt ?? reply.fetchedAt, now) })}
    </Alert>
  );
}

/** Why pools cannot be listed or changed, once for each cause, with the command that repairs it. */
export function AccessNotes({ namespaces }: { namespaces: readonly NamespaceRow[] }) {
  const { t } = useTranslation("images");
  const connected = useIsConnected(useFsid());
  const causeOf = ({ problem }: NamespaceRow) => problem?.fix || problem?.message;
  return [...new Set(namespaces.map(causeOf))].filter(Boolean).map((cause) => {
    const rows = namespaces.filter((row) => causeOf(row) === cause);
    const { code, message, fix } = rows[0]!.problem!;
    const title = t(code === "no_change_caps" ? "note.noChange" : "note.noList", {
      pools: rows.map(({ id }) => id).join(", "),
    });
    // The operator has chosen a connection's caps.
    if (connected && fix) return <NeedsCap key={cause} text={t("note.because", { title, message })} command={fix} />;
    return (
      <Alert key={cause} role="note" color="orange" variant="light" icon={<Icon name="warning" />} title={title}>
        <p>{message}</p>
        {fix && <CodeBlock text={fix} label={t("note.fix")} />}
      </Alert>
    );
  });
}

/** Running requests that report their progress: of one image, or of all. */
export function Running({ image }: { image?: string }) {
  const { t } = useTranslation("images");
  const fsid = useFsid();
  const requests = useQuery(openRequests(fsid)).data?.data.results ?? [];
  const concerns = ({ object_type: type, object_id: id }: RequestRow) =>
    type?.startsWith("rbd_") && (image === undefined || id?.split("@")[0] === image);
  const rows = requests.filter((row) => row.state !== "complete" && row.progress && concerns(row));
  if (rows.length === 0) return null;
  return (
    <Card title={t("note.running")}>
      <ul className="calamari-plain calamari-grid">
        {rows.map((row) => (
          <li key={row.id}>
            <PageLink page="requests" search={{ task: row.id }}>
              {row.headline}
            </PageLink>
            <Progress row={row} />
          </li>
        ))}
      </ul>
    </Card>
  );
}
