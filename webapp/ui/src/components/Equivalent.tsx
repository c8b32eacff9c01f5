import { Button, Text } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Action, asCurl, asPython } from "@/api/action";
import { usePlanOf } from "@/api/commands";
import { withoutSecrets } from "@/api/recorder";
import { isDemand } from "@/api/risks";
import { serverUrl } from "@/base";
import { Icon } from "@/icons";
import { CodeBlock } from "./CodeBlock";
import classes from "./Equivalent.module.css";
import { Hint } from "./Hint";
import { problemText } from "./problemText";

const LANGUAGES = ["curl", "python"] as const;
type Language = (typeof LANGUAGES)[number];

interface Props {
  actions: Action[];
  /** Commands that already ran; without them, the server's plan is fetched. */
  ran?: readonly string[];
}

/** Shows actions as shell commands on a Ceph host. The same as API calls is folded away. */
export function Equivalent({ actions, ran }: Props) {
  const { t } = useTranslation();
  const asked = usePlanOf(ran ? [] : actions);
  const commands = ran ?? asked?.data?.commands;
  const hasCommands = Boolean(asked || ran?.length);
  const [unfolded, setUnfolded] = useState<Language | null>(null);
  const waitsForRisks = isDemand(asked?.error);
  const failure = waitsForRisks ? t("confirm.acceptFirst") : asked?.error ? problemText(asked.error, t) : null;
  return (
    <section aria-label={t("confirm.equivalent")}>
      <div className={classes.head}>
        <Text size="sm" fw={600}>
          {t("confirm.equivalent")}
        </Text>
        {LANGUAGES.map((language) => (
          <Button
            key={language}
            size="compact-xs"
            variant="default"
            leftSection={<Icon name="rightward" size={10} />}
            aria-expanded={language === unfolded}
            onClick={() => setUnfolded(language === unfolded ? null : language)}
          >
            {t(`confirm.${language}`)}
          </Button>
        ))}
      </div>
      {hasCommands &&
        (commands?.length && !asked?.error ? (
          <CodeBlock text={commands.join("\n")} label={t("confirm.cli")} />
        ) : (
          <Hint role="status">{failure ?? t(commands ? "confirm.noCommand" : "loading")}</Hint>
        ))}
      {unfolded && (
        <div key={unfolded} ref={scrollIntoSight} className={classes.example}>
          <CodeBlock text={exampleOf(actions, unfolded)} label={t(`confirm.${unfolded}`)} />
        </div>
      )}
    </section>
  );
}

function exampleOf(actions: readonly Action[], language: Language): string {
  const origin = serverUrl();
  const calls = actions.map(({ method, path, body }) => ({ method, path, body: withoutSecrets(body) }));
  if (language === "python") return asPython(calls, origin);
  return calls.map((call) => asCurl(call, origin)).join("\n");
}

function scrollIntoSight(example: HTMLElement | null): void {
  example?.scrollIntoView({ block: "nearest" });
}
