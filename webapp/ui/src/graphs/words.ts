import { useCallback, useMemo } from "react";
import { useTranslation } from "react-i18next";

/** `waiting for disks` is a key of the catalogue as `waiting_for_disks`. */
const keyOf = (text: string) => text.replaceAll(/\W+/g, "_");

/** Translated graph titles and legends. The API returns English; unknown texts are shown unchanged. */
export function useGraphWords() {
  const { t } = useTranslation("graph");
  const say = useCallback(
    (group: "title" | "legend", key: string, otherwise: string): string =>
      (t as (key: string, options: object) => string)(`${group}.${key}`, { defaultValue: otherwise }),
    [t],
  );
  return useMemo(
    () => ({
      title: (graph: { id: string; title: string }) => say("title", graph.id, graph.title),
      legend: (text: string) => {
        const whole = say("legend", keyOf(text), "");
        if (whole) return whole;
        // `sda read`: the name of a disk, an interface or the like stands first.
        const [first, ...rest] = text.split(" ");
        const word = rest.length ? say("legend", keyOf(rest.join(" ")), "") : "";
        return word ? t("legendOf", { name: first, what: word }) : text;
      },
    }),
    [say, t],
  );
}
