import { Alert, Button, Group, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { create } from "@/api/resources";
import { CodeBlock } from "@/components/CodeBlock";
import { Dialog } from "@/components/Dialog";
import { problemText } from "@/components/problemText";
import { Icon } from "@/icons";
import { tar } from "./tar";

interface Key {
  user: string;
  keyring: string;
  conf: string;
}

interface Props {
  fsid: string;
  user: { id: string; pending_key_created?: string | null };
  /** What to do with the key. */
  children?: ReactNode;
  onClose: () => void;
  returnTo: HTMLElement | null;
}

/** The key is fetched only on request, and is in no query cache: it goes with the dialog. */
export function KeyDialog({ fsid, user, onClose, returnTo, children }: Props) {
  const { t } = useTranslation("cephx");
  const { t: common } = useTranslation();
  const [shown, setShown] = useState<Key | null>(null);
  const { mutate, isPending, error } = useMutation({
    mutationFn: async (then: (key: Key) => void) =>
      then((await create(fsid, "cephx_key", { user: user.id }).run()).data as Key),
    gcTime: 0,
  });
  return (
    <Dialog opened onClose={onClose} title={t("key.title", { name: user.id })} returnTo={returnTo}>
      <div className="calamari-stack">
        <Text>{t("key.text")}</Text>
        {user.pending_key_created && (
          <Alert color="orange" variant="light" role="status">
            {t("key.pending")}
          </Alert>
        )}
        {error && (
          <Alert color="red" variant="light" role="alert">
            {problemText(error, common)}
          </Alert>
        )}
        {shown && <CodeBlock text={shown.keyring} label={t("key.keyring")} />}
        {shown && <CodeBlock text={shown.conf} label={t("key.conf")} />}
        {children}
        <Group justify="flex-end">
          {!shown && (
            <Button variant="default" loading={isPending} onClick={() => mutate(setShown)}>
              {t("key.show")}
            </Button>
          )}
          <Button
            loading={isPending}
            leftSection={<Icon name="download" size={14} />}
            onClick={() => (shown ? download(shown) : mutate(download))}
          >
            {t("key.download")}
          </Button>
        </Group>
      </div>
    </Dialog>
  );
}

function download({ user, keyring, conf }: Key): void {
  const name = user.replaceAll("/", "_");
  const archive = tar([
    { name: "ceph.conf", text: conf, mode: 0o644 },
    { name: `ceph.${name}.keyring`, text: keyring, mode: 0o600 },
  ]);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(archive);
  link.download = `${name}.tar`;
  link.click();
  URL.revokeObjectURL(link.href);
}
