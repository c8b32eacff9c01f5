import { Alert, Skeleton } from "@mantine/core";
import type { UseQueryResult } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import type { PageName } from "@/app/page";
import { Icon } from "@/icons";
import { NeedsNote } from "./NeedsNote";
import { isLacking, problemText } from "./problemText";

interface Props<T> {
  page: PageName;
  /** The object's name from the URL. */
  name: string;
  query: Pick<UseQueryResult<unknown>, "isPending" | "error">;
  found: T | undefined;
  children: (found: T) => ReactNode;
}

/** The page of one object: while it is loaded, when it cannot be, and when there is none. */
export function ObjectGate<T>({ page, name, query, found, children }: Props<T>) {
  const { t } = useTranslation();
  if (found !== undefined) return children(found);
  if (query.isPending) {
    return (
      <div role="status" aria-label={t("loading")}>
        <Skeleton height={36} mb="md" />
        <Skeleton height={220} />
      </div>
    );
  }
  if (isLacking(query.error)) return <NeedsNote problem={query.error} />;
  return (
    <Alert color="orange" variant="light" icon={<Icon name="question" />}>
      <p>{query.error ? problemText(query.error, t) : t("detail.gone", { name })}</p>
      <PageLink page={page}>{t("detail.back")}</PageLink>
    </Alert>
  );
}
