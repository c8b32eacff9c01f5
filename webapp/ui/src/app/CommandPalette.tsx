import { Modal, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type KeyboardEvent, useEffect, useId, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { problemText } from "@/components/problemText";
import { queries } from "@/api/queries";
import { Icon, type IconName } from "@/icons";
import { openSection, type Section, useSections } from "@/manual/useSections";
import classes from "./CommandPalette.module.css";
import { type Scope, useCan } from "@/components/useCan";
import { runWhenOffered, useRegisteredCommands } from "./commands";
import type { PageName } from "./page";
import { pageHref } from "./pages";
import type { Place } from "./links";
import { type Hit, pageOf, placeOf, TABS, useSearched } from "./search";
import { useReadablePages } from "./useReadablePages";

type Kind = "page" | "action" | "object" | "cluster";

interface Item {
  key: string;
  kind: Kind;
  label: string;
  hint?: string;
  icon: IconName;
  /** It follows all other matches: there are hundreds of options. */
  isLast?: boolean;
  run: () => void;
}

/** Maximum number of results. */
const SHOWN = 40;
/** Maximum number of the manual's sections, which follow all other results. */
const SECTIONS_SHOWN = 8;
/** Of the parts that could not be searched. */
const GAPS_SHOWN = 3;

/** Actions available everywhere, by the id of the command that their page registers. */
const ANYWHERE: readonly {
  id: "pool.create" | "profile.create" | "flag.part" | "host.add";
  page: PageName;
  tab?: string;
  scope: Scope;
}[] = [
  { id: "pool.create", page: "pools", scope: "pool" },
  { id: "profile.create", page: "pools", scope: "pool" },
  { id: "flag.part", page: "configuration", tab: "flags", scope: "config" },
  { id: "host.add", page: "hosts", tab: "keys", scope: "key" },
];

/** Where every word of the query begins or lies in the label; beginnings come first. Null: not at all. */
export function rank(label: string, query: string): number | null {
  const text = label.toLowerCase();
  let sum = 0;
  for (const word of query.toLowerCase().split(/\s+/).filter(Boolean)) {
    const at = text.indexOf(word);
    if (at < 0) return null;
    sum += at === 0 ? 0 : /[\s./_-]/.test(text[at - 1]!) ? 1 : 2;
  }
  return sum + text.length / 1000;
}

interface Props {
  fsid: string | undefined;
  opened: boolean;
  onClose: () => void;
}

/** Ctrl-K: pages, tabs, the objects of all clusters, this page's actions, and the manual's sections. */
export default function CommandPalette({ fsid, opened, onClose }: Props) {
  const { t } = useTranslation();
  return (
    <Modal.Root opened={opened} onClose={onClose} size="lg" yOffset="10vh">
      <Modal.Overlay />
      <Modal.Content aria-label={t("palette.title")}>
        <Modal.Body p={0}>{opened && <Finder fsid={fsid} onClose={onClose} />}</Modal.Body>
      </Modal.Content>
    </Modal.Root>
  );
}

function Finder({ fsid, onClose }: { fsid: string | undefined; onClose: () => void }) {
  const { t } = useTranslation();
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const listId = useId();
  const options = useRef<HTMLDivElement>(null);
  const searched = useSearched(fsid, text.trim());
  const items = useItems(fsid, searched.result?.hits);

  const sections = useSections();
  const ofManual = useManualItems(sections.data, text.trim());

  const matches = useMemo(() => {
    const query = text.trim();
    if (!query) return items.filter(({ kind }) => kind !== "object").slice(0, SHOWN);
    return items
      .map((item) => ({
        item,
        rank:
          rank(item.label, query) ??
          (item.hint ? (rank(item.hint, query) ?? rank(`${item.hint} ${item.label}`, query)) : null),
      }))
      .filter((one) => one.rank !== null)
      .toSorted((a, b) => Number(a.item.isLast ?? false) - Number(b.item.isLast ?? false) || a.rank! - b.rank!)
      .slice(0, SHOWN)
      .map(({ item }) => item);
  }, [items, text]);
  const found = [...matches, ...ofManual];
  const active = Math.min(at, found.length - 1);

  useEffect(() => {
    options.current?.children[active]?.scrollIntoView({ block: "nearest" });
  }, [active]);

  function choose(item: Item | undefined) {
    if (!item) return;
    onClose();
    // After the dialog has given the focus back: what runs may open another.
    setTimeout(item.run, 0);
  }

  function key(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && found.length) {
      event.preventDefault();
      setAt((active + step + found.length) % found.length);
    } else if (event.key === "Enter") {
      event.preventDefault();
      choose(found[active]);
    }
  }

  return (
    <>
      <div className={classes.head}>
        <Icon name="search" size={18} />
        <input
          className={classes.input}
          role="combobox"
          aria-expanded="true"
          aria-controls={listId}
          aria-activedescendant={found[active] ? `${listId}-${active}` : undefined}
          aria-autocomplete="list"
          aria-label={t("palette.title")}
          placeholder={t("palette.placeholder")}
          value={text}
          autoComplete="off"
          spellCheck={false}
          data-autofocus
          onChange={(event) => {
            setText(event.currentTarget.value);
            setAt(0);
          }}
          onKeyDown={key}
        />
      </div>
      <div ref={options} id={listId} role="listbox" aria-label={t("palette.title")} className={classes.list}>
        {found.map((item, index) => (
          // The combobox above has the focus and the keys.
          // oxlint-disable-next-line jsx-a11y/click-events-have-key-events
          <div
            key={item.key}
            id={`${listId}-${index}`}
            role="option"
            tabIndex={-1}
            aria-selected={index === active}
            className={classes.item}
            onPointerMove={() => setAt(index)}
            onClick={() => choose(item)}
          >
            <Icon name={item.icon} />
            <span className={classes.label}>{item.label}</span>
            <span className={classes.hint}>{item.hint ?? t(`palette.kind.${item.kind}`)}</span>
          </div>
        ))}
      </div>
      <Gaps searched={searched} manual={sections} isEmpty={found.length === 0} />
      <span className="calamari-hidden" role="status">
        {t("palette.results", { count: found.length })}
      </span>
    </>
  );
}

interface GapsProps {
  searched: ReturnType<typeof useSearched>;
  manual: ReturnType<typeof useSections>;
  isEmpty: boolean;
}

/** What the list lacks. "Nothing matches" is said only if everything was searched. */
function Gaps({ searched, manual, isEmpty }: GapsProps) {
  const { t } = useTranslation();
  const { result, error, isPending } = searched;
  const gaps = result?.gaps ?? [];
  const lines = gaps.slice(0, GAPS_SHOWN).map(({ cluster, resource, reason }) => {
    const what = resource ? `${cluster}, ${t(`nav.page.${pageOf(resource)}`)}` : cluster;
    return t("palette.gap", { what, reason });
  });
  if (gaps.length > GAPS_SHOWN) lines.push(t("palette.moreGaps", { number: gaps.length - GAPS_SHOWN }));
  if (manual.error) lines.push(t("palette.gap", { what: t("manual.name"), reason: manual.error.message }));
  if (error) lines.push(t("palette.failed", { reason: problemText(error, t) }));
  else if (isPending || (isEmpty && manual.isPending)) lines.unshift(t("palette.searching"));
  else if (isEmpty) lines.unshift(t(lines.length ? "palette.emptySoFar" : "palette.empty"));
  if (lines.length === 0) return null;
  return (
    <div className={classes.empty} role="status">
      {[...new Set(lines)].map((line) => (
        <Text key={line} size="sm">
          {line}
        </Text>
      ))}
    </div>
  );
}

/** Returns the manual itself and its sections, as far as their titles match. */
function useManualItems(sections: Section[] | undefined, query: string): Item[] {
  const { t } = useTranslation();
  const start: Section = { title: t("manual.open"), page: "", location: "" };
  return [start, ...((query && sections) || [])]
    .map((section) => ({ section, rank: rank(section.title, query) }))
    .filter((one) => one.rank !== null)
    .toSorted((a, b) => a.rank! - b.rank!)
    .slice(0, SECTIONS_SHOWN)
    .map(({ section: { title, page, location } }) => ({
      key: `manual ${location}`,
      kind: "page",
      label: title,
      hint: location.includes("#") ? `${t("manual.name")} · ${page}` : t("manual.name"),
      icon: "question",
      run: () => openSection(location),
    }));
}

function useItems(fsid: string | undefined, hits: Hit[] | undefined): Item[] {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const commands = useRegisteredCommands();
  const can = useCan();
  const pages = useReadablePages();
  const clusters = useQuery(queries.clusters()).data?.data;

  return useMemo(() => {
    const go = (to: string | undefined) => () => to && void navigate({ to });
    const items: Item[] = commands
      .flat()
      .map((command) => ({
        key: `action ${command.id}`,
        kind: "action",
        label: command.label,
        icon: command.icon ?? "play",
        run: command.run,
      }));
    const offered = new Set(commands.flat().map(({ id }) => id));
    for (const { id, page, tab, scope } of ANYWHERE) {
      const definition = pages.find(({ name }) => name === page);
      const to = definition && pageHref(definition, fsid);
      if (!to || offered.has(id) || !can(scope, "create", "update")) continue;
      const run = () => {
        if (id !== "host.add") runWhenOffered(id);
        void navigate({ to, search: () => ({ tab }) });
      };
      items.push({
        key: `action ${id}`,
        kind: "action",
        label: t(`palette.do.${id.replace(".", "_") as "pool_create"}`),
        icon: "plus",
        run,
      });
    }
    for (const page of pages) {
      const to = pageHref(page, fsid);
      if (to) {
        items.push({
          key: `page ${page.name}`,
          kind: "page",
          label: t(`nav.page.${page.name}`),
          icon: page.icon,
          run: go(to),
        });
      }
    }
    if (clusters && clusters.length > 1) {
      for (const { id, name } of clusters) {
        const label = clusterLabel({ id, name }, clusters);
        items.push({
          key: `cluster ${id}`,
          kind: "cluster",
          label,
          hint: id.slice(0, 8),
          icon: "clusters",
          run: go(`/cluster/${id}`),
        });
      }
    }
    const addPlace = (
      { page, id, search }: Place,
      of: string | undefined,
      shown: Pick<Item, "label" | "hint" | "isLast">,
    ) => {
      const definition = pages.find(({ name }) => name === page);
      const to = definition && pageHref(definition, of, id?.toString());
      if (!to) return;
      const run = () => void navigate({ to, search: () => search ?? {} });
      items.push({ ...shown, key: `object ${to} ${shown.label}`, kind: "object", icon: definition.icon, run });
    };
    for (const [tab, page] of Object.entries(TABS)) {
      const label = t(`palette.tab.${tab as keyof typeof TABS}`);
      addPlace({ page, search: { tab } }, fsid, { label, hint: t(`nav.page.${page}`) });
    }
    for (const hit of hits?.filter(({ resource }) => resource !== "cluster") ?? []) {
      const about = hit.hint || t(`nav.page.${pageOf(hit.resource)}`);
      const hint = clusters && clusters.length > 1 ? `${hit.cluster} · ${about}` : about;
      addPlace(placeOf(hit), hit.fsid, { label: hit.name, hint, isLast: hit.resource === "config_option" });
    }
    return items;
  }, [commands, clusters, fsid, t, navigate, hits, can, pages]);
}
