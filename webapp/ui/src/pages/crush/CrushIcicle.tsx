import { useCallback, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import { useFormat } from "@/format/useFormat";
import { CellMap } from "@/maps/CellMap";
import { type MapTheme, mix } from "@/maps/colors";
import { type CrushTree, weightTree } from "@/maps/crushTree";
import { icicleLayout } from "@/maps/icicle";
import type { Look } from "@/maps/look";
import { useMapTheme } from "@/maps/theme";
import type { Size } from "@/maps/view";
import classes from "./Crush.module.css";
import type { TreeRow } from "./data";

interface Props {
  tree: CrushTree;
  rows: readonly TreeRow[];
  top: number | undefined;
  onTop: (id: number | undefined) => void;
}

const STEPS = 10;
/** More rows need more height. */
const MANY = 60;

/** What is empty looks empty. */
const fillColor = (share: number, theme: MapTheme) => mix(theme.background, theme.accent, 0.12 + 0.78 * share);

/** Buckets as wide as their weight, coloured by how full they are. A double click goes into one. */
export function CrushIcicle({ tree, rows, top, onTop }: Props) {
  const { t } = useTranslation("crush");
  const format = useFormat();
  const theme = useMapTheme();
  const [size, setSize] = useState<Size | null>(null);
  const known = useMemo(() => new Map(rows.map((row) => [String(row.id), row])), [rows]);
  const layout = useMemo(
    () => size && icicleLayout(weightTree(tree, top), size.width - 16, size.height - 16),
    [tree, top, size],
  );

  const look = useMemo<Look | null>(() => {
    if (!layout) return null;
    const palette = [...Array.from({ length: STEPS }, (_, at) => fillColor(at / (STEPS - 1), theme)), theme.line];
    const color = Uint8Array.from(layout.nodes, ({ key }) => {
      const row = known.get(key);
      if (!row?.size) return STEPS;
      return Math.min(STEPS - 1, Math.floor(((row.used ?? 0) / row.size) * STEPS));
    });
    return { palette, color, shape: new Uint8Array(color.length), entry: color, legend: [] };
  }, [layout, known, theme]);

  const describe = useCallback(
    (cell: number) => {
      const row = known.get(layout?.nodes[cell]?.key ?? "");
      if (!row) return "";
      const used = row.size ? format.percent((row.used ?? 0) / row.size) : t("unknown");
      return t("cell", { type: row.type, name: row.name, weight: format.number(row.weight), used });
    },
    [layout, known, format, t],
  );
  const text = useCallback((cell: number) => layout?.nodes[cell]?.label ?? "", [layout]);
  const open = (cell: number) => {
    const id = Number(layout?.nodes[cell]?.key);
    if (tree.buckets.has(id)) onTop(id === top ? tree.parents.get(id) : id);
  };

  return (
    <div>
      <CellMap
        scene={layout?.scene ?? null}
        look={look}
        theme={theme}
        label={t("icicle")}
        height={rows.length > MANY ? "14rem" : "8rem"}
        text={text}
        describe={describe}
        onSize={setSize}
        onOpen={open}
      />
      <p className={classes.scale} aria-hidden="true">
        <span>{t("scale", { share: format.percent(0) })}</span>
        <i style={{ background: `linear-gradient(90deg, ${fillColor(0, theme)}, ${fillColor(1, theme)})` }} />
        <span>{format.percent(1)}</span>
      </p>
      {top !== undefined && <CardButton run={() => onTop(undefined)}>{t("whole")}</CardButton>}
    </div>
  );
}
