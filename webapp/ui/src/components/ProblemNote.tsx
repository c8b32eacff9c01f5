import { Alert, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { CardButton } from "./buttons";
import classes from "./Card.module.css";
import { NeedsNote } from "./NeedsNote";
import { isForbidden, isLacking, problemText } from "./problemText";

interface Props {
  error: Error;
  title?: string;
  refetch: () => unknown;
  /** Beside the reason: how old is what is shown instead. */
  children?: ReactNode;
}

/** Why data is missing, with a retry button. A missing permission, agent or cap is not styled as an error. */
export function ProblemNote({ error, title, refetch, children }: Props) {
  const { t } = useTranslation();
  const text = problemText(error, t);
  if (isLacking(error)) return <NeedsNote problem={error} title={title} />;
  if (isForbidden(error)) {
    return (
      <Text size="sm" className={`calamari-quiet ${classes.error}`} role="status">
        {title ? `${title}: ${text}` : text}
      </Text>
    );
  }
  return (
    <Alert color="orange" variant="light" className={classes.error} role="status" title={title}>
      <div className={classes.problem}>
        <Text size="sm">{text}</Text>
        {children}
        <CardButton run={() => void refetch()}>{t("retry")}</CardButton>
      </div>
    </Alert>
  );
}
