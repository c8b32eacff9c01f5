import { Group, Text } from "@mantine/core";
import { type QueryKey, useMutation, useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { api, type Reply } from "@/api/client";
import { ApiProblem } from "@/api/problem";
import { useFormat } from "@/format/useFormat";
import { PageButton } from "./buttons";
import { problemText } from "./problemText";
import { toasts } from "./toasts";

interface Props {
  path: string;
  /** Of the queries that show the list. */
  queryKey: QueryKey;
  details: Reply<unknown>["details"];
}

/** For the toolbar of a list whose details follow its names: how many rows have them, and a button that reads all. */
export function FreshRead({ path, queryKey, details }: Props) {
  const { t } = useTranslation();
  const [format, client] = [useFormat(), useQueryClient()];
  const call = api.GET as (path: string, init: object) => Promise<unknown>;
  const read = useMutation({
    mutationFn: () => call(path, { params: { query: { fresh: true, limit: 1, fields: "id" } } }),
    // The server has waited for as long as one call may take, and goes on reading.
    retry: (_, error) => error instanceof ApiProblem && error.code === "still_reading",
    retryDelay: 0,
    onError: (error) => toasts.show({ tone: "bad", text: t("table.readFailed"), detail: problemText(error, t) }),
    onSettled: () => client.invalidateQueries({ queryKey }),
  });
  return (
    <Group gap="xs">
      <PageButton loading={read.isPending} run={() => read.mutate()}>
        {t("table.readAll")}
      </PageButton>
      {details && details.known < details.total && (
        <Text size="sm" c="dimmed">
          {t("table.detailsOf", { known: format.number(details.known), total: format.number(details.total) })}
        </Text>
      )}
    </Group>
  );
}
