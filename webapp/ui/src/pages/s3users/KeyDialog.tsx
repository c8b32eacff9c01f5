import { Alert, Button, Group, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { api } from "@/api/client";
import type { components } from "@/api/schema";
import { CodeBlock } from "@/components/CodeBlock";
import { Dialog } from "@/components/Dialog";
import { problemText } from "@/components/problemText";
import { s3Queries } from "@/s3/data";
import type { Offer, UserContext } from "./context";

type Key = components["schemas"]["S3Key"];

/** Milliseconds between two looks at the request that creates the key. */
const WAIT = 500;
const PARTS = ["endpoint", "access_key", "secret_key", "aws", "s3cmd"] as const;

/** Waits for a new key, as long as the dialog is open. */
async function accessKeyOf(
  { t, fsid, client }: UserContext,
  { user, key }: Offer,
  isOpen: () => boolean,
): Promise<string> {
  if ("accessKey" in key) return key.accessKey;
  while (isOpen()) {
    const request = (await api.GET("/api/v2/request/{id}", { params: { path: { id: key.requestId } } })).data!;
    if (request.error) throw new Error(request.error_message);
    if (request.state === "complete") {
      const { keys = [] } = (await client.fetchQuery(s3Queries.user(fsid, user))).data;
      const added = keys.find((each) => !key.known.includes(each.access_key));
      if (added) return added.access_key;
      break;
    }
    await new Promise((resolve) => setTimeout(resolve, WAIT));
  }
  throw new Error(t("key.gone"));
}

/** The secret is fetched only on request, and is in no query cache: it goes with the dialog. */
export function KeyDialog({ context, offer }: { context: UserContext; offer: Offer }) {
  const { t, fsid, setOffer } = context;
  const { t: common } = useTranslation();
  const [shown, setShown] = useState<Key | null>(null);
  const open = useRef(true);
  useEffect(() => {
    open.current = true;
    return () => void (open.current = false);
  }, []);
  const { mutate, isPending, error } = useMutation({
    mutationFn: async () => {
      const body = { user: offer.user, access_key: await accessKeyOf(context, offer, () => open.current) };
      setShown((await action("post", "/api/v2/cluster/{fsid}/s3_key", { params: { fsid }, body }).run()).data as Key);
    },
    gcTime: 0,
  });
  const title = t("requestId" in offer.key ? "key.newTitle" : "key.title", { name: offer.user });
  return (
    <Dialog opened onClose={() => setOffer(null)} title={title} returnTo={offer.returnTo}>
      <div className="calamari-stack">
        <Text>{t("key.text")}</Text>
        {error && (
          <Alert color="red" variant="light" role="alert">
            {problemText(error, common)}
          </Alert>
        )}
        {shown ? (
          PARTS.map((part) => (
            <div key={part}>
              <Text size="sm" fw={600}>
                {t(`key.${part}`)}
              </Text>
              <CodeBlock text={shown[part]} label={t(`key.${part}`)} />
            </div>
          ))
        ) : (
          <Group justify="flex-end">
            <Button loading={isPending} onClick={() => mutate()}>
              {t("key.show")}
            </Button>
          </Group>
        )}
      </div>
    </Dialog>
  );
}
