import { Fragment } from "react";
import { useTranslation } from "react-i18next";
import type { CheckRow } from "@/health/data";

/** What a check means and what to do, in the page's language; in the server's words when it knows more codes. */
export function useExplanation() {
  const { t, i18n } = useTranslation(["healthCodes", "healthAdvice"]);
  return ({ id, meaning, advice }: Pick<CheckRow, "id" | "meaning" | "advice">) => ({
    meaning: i18n.exists(id, { ns: "healthCodes" }) ? t(id as "OSD_DOWN", { ns: "healthCodes" }) : meaning,
    advice: i18n.exists(id, { ns: "healthAdvice" }) ? t(id as "OSD_DOWN", { ns: "healthAdvice" }) : advice,
  });
}

/** A text in which `commands` stand between backticks. */
export function WithCode({ text }: { text: string }) {
  return text.split("`").map((part, at) =>
    at % 2 === 0 ? (
      // The parts of a text have no other name than their place in it.
      // oxlint-disable-next-line react/no-array-index-key
      <Fragment key={at}>{part}</Fragment>
    ) : (
      // oxlint-disable-next-line react/no-array-index-key
      <code key={at} className="calamari-code calamari-break">
        {part}
      </code>
    ),
  );
}
