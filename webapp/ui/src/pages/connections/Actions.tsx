import { Text } from "@mantine/core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { keys } from "@/api/keys";
import { Seen } from "@/api/seen";
import { shownReplies } from "@/api/shown";
import { PageButton } from "@/components/buttons";
import { Dialog } from "@/components/Dialog";
import { problemText } from "@/components/problemText";
import { type Focus, openSheet } from "@/components/sheets";
import { toasts } from "@/components/toasts";
import { AccessForm } from "@/connections/AccessForm";
import type { ConnectionRow } from "@/connections/data";
import type { Given } from "@/connections/input";

const PATH = "/api/v2/connection/{id}";
const CHANGED = [keys.connections(), keys.clusters()];

/** What a superuser can do with a connection: check, change and delete it. */
export function Actions({ row }: { row: ConnectionRow }) {
  const { t } = useTranslation("connections");
  const { t: common } = useTranslation();
  const client = useQueryClient();
  const navigate = useNavigate();
  /** The connection as it was shown when the dialog opened. */
  const [editing, setEditing] = useState<{ present: ConnectionRow; seen: Seen; returnTo: Focus } | null>(null);
  const { id, name, user } = row;
  const params = { id };
  const refresh = () => Promise.all(CHANGED.map((queryKey) => client.invalidateQueries({ queryKey })));

  const check = useMutation({
    mutationFn: async () => (await action("post", `${PATH}/check`, { params }).run()).data as ConnectionRow,
    onSuccess: ({ problems: { length: count } }) =>
      toasts.show(
        count > 0 ? { tone: "plain", text: t("check.found", { count }) } : { tone: "ok", text: t("check.none") },
      ),
    onError: (error) => toasts.show({ tone: "bad", text: t("check.failed"), detail: problemText(error, common) }),
    onSettled: refresh,
  });

  async function change(seen: Seen, body: Given) {
    const changes = Object.keys(body).length > 0;
    if (changes) await seen.run(action("patch", PATH, { params, body })).finally(refresh);
    toasts.show(changes ? { tone: "ok", text: t("change.done") } : { tone: "plain", text: common("toast.nothing") });
    setEditing(null);
  }

  const remove = (returnTo: Focus) =>
    openSheet({
      actions: [action("delete", PATH, { params, refresh: CHANGED })],
      title: t("remove.title", { name }),
      text: t("remove.text", { user }),
      button: t("remove.button"),
      danger: true,
      typed: name,
      always: true,
      onSent: () => void navigate({ to: "/connections" }),
      returnTo,
    });

  return (
    <>
      <PageButton icon="recovery" loading={check.isPending} run={() => check.mutate()}>
        {t("check.button")}
      </PageButton>
      <PageButton
        icon="edit"
        run={(returnTo) => setEditing({ present: row, seen: new Seen(shownReplies(client)), returnTo })}
      >
        {t("change.open")}
      </PageButton>
      <PageButton icon="trash" run={remove}>
        {t("remove.open")}
      </PageButton>
      {editing && (
        <Dialog opened onClose={() => setEditing(null)} title={t("change.title", { name })} returnTo={editing.returnTo}>
          <Text mb="sm">{t("change.text")}</Text>
          <AccessForm
            present={editing.present}
            button={t("change.button")}
            send={(body) => change(editing.seen, body)}
            onCancel={() => setEditing(null)}
          />
        </Dialog>
      )}
    </>
  );
}
