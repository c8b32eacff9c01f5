import { Button, CloseButton, Loader, Paper, Text } from "@mantine/core";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Icon } from "@/icons";
import classes from "./ToastRegion.module.css";
import { type Toast, toasts, useToasts } from "./toasts";

export function ToastRegion() {
  const { t } = useTranslation();
  const list = useToasts();

  useEffect(() => {
    toasts.setDescribe((row, { headline, requestIds: { length: total } }, failed) => {
      if (!row.error) {
        // The status ends with a remark in parentheses if the effect may not be the expected one
        const detail = total === 1 && row.status.endsWith(")") ? row.status : undefined;
        return { tone: "ok", text: t("toast.done", { headline }), detail };
      }
      const reason = row.error_message;
      return {
        tone: "bad",
        text: t("toast.failed", { headline }),
        detail: total > 1 ? t("toast.failedOf", { failed, total, reason }) : reason,
      };
    });
  }, [t]);

  return (
    <section className={classes.region} aria-label={t("toast.region")} aria-live="polite">
      {list.map((toast) => (
        <Paper key={toast.key} withBorder shadow="md" className={classes.toast} data-tone={toast.tone}>
          <ToneIcon tone={toast.tone} />
          <div className={classes.text}>
            <Text size="sm" fw={500}>
              {toast.text}
            </Text>
            {toast.detail && <Text size="sm">{toast.detail}</Text>}
            <div className={classes.links}>
              {toast.request?.fsid && (
                <PageLink page="requests" fsid={toast.request.fsid} search={{ task: toast.request.id }}>
                  {t("toast.request")}
                </PageLink>
              )}
              {/* No undo before the request ends: the server would treat it as a no-op, then apply the change anyway. */}
              {toast.undo && toast.tone === "ok" && (
                <Button
                  size="compact-xs"
                  variant="default"
                  leftSection={<Icon name="undo" size={12} />}
                  onClick={() => {
                    toast.undo?.run();
                    toasts.dismiss(toast.key);
                  }}
                >
                  {toast.undo.label}
                </Button>
              )}
            </div>
          </div>
          <CloseButton size="sm" aria-label={t("close")} onClick={() => toasts.dismiss(toast.key)} />
        </Paper>
      ))}
    </section>
  );
}

function ToneIcon({ tone }: { tone: Toast["tone"] }) {
  if (tone === "busy") return <Loader size={16} aria-hidden />;
  return <Icon name={tone === "bad" ? "error" : tone === "ok" ? "ok" : "info"} />;
}
