import { CopyButton, UnstyledButton } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { Icon } from "@/icons";
import classes from "./CodeBlock.module.css";

/** Text to be copied: a command, a program, a fingerprint. With `wrap`, long lines do not scroll. */
export function CodeBlock({ text, label, wrap }: { text: string; label: string; wrap?: boolean }) {
  const { t } = useTranslation();
  return (
    <div className={classes.block}>
      {/* Focusable, so that a long line can be scrolled with the keyboard. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
      <pre className={classes.code} tabIndex={0} role="group" aria-label={label} data-wrap={wrap || undefined}>
        {text}
      </pre>
      <CopyButton value={text}>
        {({ copied, copy }) => (
          <UnstyledButton
            className={classes.copy}
            onClick={copy}
            aria-label={t(copied ? "copied" : "copy")}
            title={t("copy")}
          >
            <Icon name={copied ? "ok" : "copy"} size={14} />
          </UnstyledButton>
        )}
      </CopyButton>
    </div>
  );
}
