import { useCallback, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { CellMap } from "@/maps/CellMap";
import type { MapTheme } from "@/maps/colors";
import { type CrushTree, groupOsds } from "@/maps/crushTree";
import { hexLayout } from "@/maps/hexLayout";
import type { Look } from "@/maps/look";
import { type OsdMode, osdMapState, type OsdWords } from "@/maps/osdLook";
import type { Size } from "@/maps/view";
import type { OsdView } from "./data";

interface Props {
  osds: readonly OsdView[];
  /** In the order of `osds`. */
  look: Look;
  theme: MapTheme;
  tree: CrushTree;
  /** Type of CRUSH bucket; `""`: one group. */
  level: string;
  mode: OsdMode;
  words: OsdWords;
  /** Ids of those that a filter shows; null: all. */
  bright: ReadonlySet<number> | null;
  selected: ReadonlySet<string>;
  onPick: (id: number, more: boolean) => void;
  onOpen: (id: number) => void;
  onClear: () => void;
}

/** All OSDs as cells of a map, those of a host (or rack, …) together. */
export function OsdMap(props: Props) {
  const { osds, look, theme, tree, level, mode, words, bright, selected, onPick, onOpen, onClear } = props;
  const { t } = useTranslation("osds");
  const [size, setSize] = useState<Size | null>(null);

  const places = useMemo(() => new Map(osds.map(({ id }, at) => [id, at])), [osds]);
  // What is drawn where changes only when OSDs come, go or are moved, not with each of their states.
  const ids = useStable(useMemo(() => osds.map(({ id }) => id), [osds]));
  const groups = useMemo(() => groupOsds(tree, ids, level, t("notInCrush")), [tree, ids, level, t]);
  const order = useMemo(() => groups.flatMap((group) => group.osds), [groups]);
  const scene = useMemo(
    () =>
      size &&
      hexLayout(
        groups.map(({ key, label, osds: inside }) => ({ key, label, count: inside.length })),
        size.width / size.height,
      ),
    [groups, size],
  );

  const cellLook = useMemo<Look>(() => {
    const color = new Uint8Array(order.length);
    const shape = new Uint8Array(order.length);
    const entry = new Uint8Array(order.length);
    order.forEach((id, cell) => {
      const at = places.get(id);
      if (at === undefined) return;
      color[cell] = look.color[at]!;
      shape[cell] = look.shape[at]!;
      entry[cell] = look.entry[at]!;
    });
    return { ...look, color, shape, entry };
  }, [look, order, places]);
  const dimmed = useMemo(() => bright && Uint8Array.from(order, (id) => (bright.has(id) ? 0 : 1)), [bright, order]);
  const marked = useMemo(
    () => new Set(order.flatMap((id, cell) => (selected.has(String(id)) ? [cell] : []))),
    [order, selected],
  );

  const describe = useCallback(
    (cell: number) => {
      const osd = osds[places.get(order[cell]!) ?? -1];
      if (!osd) return "";
      const state = words.state(osdMapState(osd));
      const value = mode === "fill" || mode === "pgs" || mode === "latency" ? osd[mode] : null;
      const parts = { osd: `osd.${osd.id}`, host: osd.row.server ?? t("unknown"), state };
      if (mode === "class") return t("cell.class", { ...parts, class: osd.deviceClass ?? words.noClass });
      if (mode === "state") return t("cell.plain", parts);
      return t(`cell.${mode}`, { ...parts, value: value === null ? words.unknown : words.value(mode, value) });
    },
    [osds, places, order, words, mode, t],
  );
  const text = useCallback((cell: number) => String(order[cell] ?? ""), [order]);

  return (
    <CellMap
      scene={scene}
      look={cellLook}
      theme={theme}
      dimmed={dimmed}
      selected={marked}
      label={t("mapLabel", { count: order.length })}
      height={
        order.length > 400
          ? "clamp(20rem, 52dvh, 40rem)"
          : order.length > 60
            ? "22rem"
            : order.length > 12
              ? "15rem"
              : "9.5rem"
      }
      text={text}
      describe={describe}
      onSize={setSize}
      onPick={(cell, more) => onPick(order[cell]!, more)}
      onOpen={(cell) => onOpen(order[cell]!)}
      onClear={onClear}
    />
  );
}

/** The same array as before while it has the same numbers in it. */
function useStable(next: readonly number[]): readonly number[] {
  const [kept, keep] = useState(next);
  const same = kept.length === next.length && kept.every((one, at) => one === next[at]);
  if (!same) keep(next);
  return same ? kept : next;
}
